package analyze

import (
	"cmp"
	"hash/crc32"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A LossKind is the form of a loss statement.
type LossKind string

// The forms.
const (
	LosesNothing LossKind = "nothing" // perhaps on a condition
	LosesData    LossKind = "data"
	LossUnstated LossKind = "other" // it is unknown, depends on a choice, or includes an unfinished recovery
)

// Losses sum up what an answer gives up.
type Losses struct {
	Known   bool       `json:"known"` // proven: everybody who could be ahead was read
	Entries uint64     `json:"entries"`
	Text    prose.Text `json:"text"`

	Kind   LossKind `json:"kind,omitempty" redact:"keep"`
	Amount string   `json:"amount,omitempty"` // LosesData: what is lost, as in "5 transactions"
	Caveat string   `json:"caveat,omitempty"` // the end of Text: its conditions and risks

	// Discards and Earlier divide the statement if something was, or may have been, lost before the plan. Both are sentences.
	Discards prose.Text `json:"discards,omitempty"`
	Earlier  prose.Text `json:"earlier,omitempty"`

	// Settled has a dated sentence for each proven loss of an earlier incident or a finished recovery. It changes neither Kind nor Known.
	Settled []string `json:"settled,omitempty"`

	// Keys are the values that Text words. A statement that was read from a report has none.
	Keys []LossKey `json:"-"`
	// IsLeftRunning says that the plan changes nothing, and that the statement is about this alone.
	IsLeftRunning bool `json:"-"`
	// Notes are further sentences for the label Loss: what to set again, and the last write.
	// They change neither Kind nor Known.
	Notes []string `json:"-"`
}

// A LossKey identifies one loss by its cause, node, range and event.
type LossKey = nodestate.LossKey

// LossKeys returns all that a plan gives up, doubts, or announces about the past.
func (c *Cluster) LossKeys(p *Plan) (keys []LossKey) {
	for _, l := range p.Loses {
		if !l.isOfEvent() { // the finding has the key of its event
			keys = append(keys, LossKey{Cause: cmp.Or(l.Cause, nodestate.LostData), Node: l.Node, From: l.From, To: l.To})
		}
	}

	for _, x := range p.Basis {
		if x.Support == Unsupported {
			keys = append(keys, LossKey{Cause: nodestate.LossDoubt, Node: x.Subject, Event: int64(crc32.ChecksumIEEE([]byte(string(x.ID) + x.Finding)))})
		}
	}

	for _, f := range c.Findings {
		keys = append(keys, lists.Where(f.Events, func(event LossKey) bool { return p.announces(f, event) })...)
	}

	// A statement without keys would pass for one of an earlier release.
	if len(keys) == 0 && (len(p.Loses) > 0 || p.Unproven != "") {
		keys = append(keys, LossKey{Cause: nodestate.LossDoubt})
	}
	return lists.Distinct(keys, func(key LossKey) LossKey { return key })
}

func (l Loss) isOfEvent() bool {
	return l.Cause == nodestate.Overwrite || l.Cause == nodestate.Quarantine
}

// announces reports whether the plan's statement has an event of a finding, as a loss or as a doubt.
func (p *Plan) announces(f Finding, event LossKey) bool {
	// Nodes that have lost the same branch share one loss.
	isItsLoss := func(l Loss) bool {
		return l.Cause == event.Cause && (l.Node == event.Node || l.From > 0 && l.From == event.From)
	}
	isItsDoubt := func(x Premise) bool {
		return x.Finding == f.ID && x.Support == Unsupported && (f.Node == "" || x.Subject == f.Node)
	}
	return slices.ContainsFunc(p.Loses, isItsLoss) || slices.ContainsFunc(p.Basis, isItsDoubt)
}
