package analyze

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A check only states what has happened before the present outage. This file decides whether that is still open.
// People who are alarmed at every outage learn to type yes.

// PossibleLossNotice is how long the mere sign of a loss stays open if nothing settles it. Recoveries by hand leave no record.
const PossibleLossNotice = 7 * 24 * time.Hour

// UnflushedLossNotice is the same for a crash under settings that may lose the last commits. The settings are the only sign of that.
const UnflushedLossNotice = 24 * time.Hour

// A PastKind says what can settle an event.
type PastKind uint8

// The kinds.
const (
	// Trouble is a failed start or transfer, or a forced Primary Component. Only later evidence ends it, never time.
	Trouble PastKind = iota
	// PossibleLoss is a sign that writes were erased. That all members were Synced settles nothing: a stale bootstrap ends that way too.
	PossibleLoss
	// UnflushedLoss is the restart after a crash of all members, which may have cost the last commits.
	UnflushedLoss
	// ProvenLoss is one whose remains are in the node's files, so that every later plan states it. No time settles it.
	ProvenLoss
)

// A PastEvent is something that has happened to one node.
type PastEvent struct {
	Kind PastKind
	Node *Node

	// The times of its parts. Either may be zero.
	Logged time.Time // by the clock of the node's log
	UTC    time.Time

	EndedBy string // the later evidence that shows its end or explains it, as a sentence; "" if there is none
	Words   string // with which the loss statement of a plan announces it; a ProvenLoss that is only counted there has none
}

// Settlement returns why the event no longer concerns the operator, as a sentence. It is "" while the event is open.
func (e PastEvent) Settlement() string {
	switch {
	case e.EndedBy != "" || e.Kind == Trouble:
		return e.EndedBy
	case e.wasAnnounced() && e.Words == "": // the record has the loss statement, which names no file
		return "A recover.sh has finished since, and the loss that its plan stated was accepted."
	case e.wasAnnounced():
		return "A recover.sh that announced it has finished since."
	case e.Kind == ProvenLoss:
		return ""
	case e.isPartOfRecovery():
		return "That was a step of recover.sh, whose plan had compared the nodes and stated its loss."
	case e.IsLongAgo():
		return "That was more than " + prose.Either(e.Kind == UnflushedLoss, "a day", "a week") + " ago."
	}
	return ""
}

// IsLongAgo reports whether the node was observed after the notice for a loss of that kind had ended.
func (e PastEvent) IsLongAgo() bool {
	at := cmp.Or(e.Logged, e.UTC)
	if at.IsZero() {
		return false
	}

	seen := &e.Node.Observed
	times := []time.Time{seen.History.Last().End}
	if seen.Last != nil {
		times = append(times, seen.Last.End)
	}
	if seen.Facts != nil {
		times = append(times, seen.Facts.Time)
	}

	age := slices.MaxFunc(times, time.Time.Compare).Sub(at)
	if e.Kind == UnflushedLoss {
		return age > UnflushedLossNotice
	}
	return age >= PossibleLossNotice
}

// isPartOfRecovery reports whether all known times of the event lie within finished scripts on the node's host.
func (e PastEvent) isPartOfRecovery() bool {
	isWithinRun := func(at time.Time) bool {
		return slices.ContainsFunc(e.Node.finishedRecords(), func(r nodestate.Record) bool {
			return !at.Before(r.Begun) && !at.Truncate(time.Second).After(r.Finished)
		})
	}

	if !e.UTC.IsZero() && !isWithinRun(e.UTC) {
		return false
	}
	if e.Logged.IsZero() {
		return !e.UTC.IsZero()
	}
	return slices.ContainsFunc(e.Node.possibleUTC(e.Logged), isWithinRun)
}

// wasAnnounced reports whether the operator has accepted the loss, and has finished that recovery.
func (e PastEvent) wasAnnounced() bool {
	times := e.Node.possibleUTC(e.Logged)
	if !e.UTC.IsZero() {
		times = append(times, e.UTC)
	}
	if len(times) == 0 || e.Words == "" && e.Kind != ProvenLoss {
		return false
	}

	// A script that began before the event has announced an older one.
	latest := slices.MaxFunc(times, time.Time.Compare)
	return slices.ContainsFunc(e.Node.finishedRecords(), func(r nodestate.Record) bool {
		return r.Begun.After(latest) && r.Loss != "" && strings.Contains(r.Loss, e.Words)
	})
}

func (n *Node) finishedRecords() []nodestate.Record {
	return lists.Where(n.records(), func(r nodestate.Record) bool { return !r.Finished.IsZero() })
}

// possibleUTC converts a time of the node's log. The journal has the host's zone, and a server can write its own file in either.
func (n *Node) possibleUTC(logged time.Time) []time.Time {
	seen := &n.Observed
	switch {
	case logged.IsZero() || seen.Facts == nil:
		return nil
	case seen.Last != nil && seen.Last.File == JournalLog:
		return []time.Time{seen.inUTC(logged)}
	}
	return []time.Time{seen.inUTC(logged), logged}
}

// MayHaveRecoveredSince reports whether a script has finished on the node's host after a time of its log, in any zone that this can have.
func (n *Node) MayHaveRecoveredSince(logged time.Time) bool {
	return slices.ContainsFunc(n.finishedRecords(), func(r nodestate.Record) bool {
		return slices.ContainsFunc(n.possibleUTC(logged), func(at time.Time) bool { return !at.Truncate(time.Second).After(r.Finished) })
	})
}

// HasSettledLeftover reports whether a finished script has set a directory aside, and so has stated what it has. A later
// script appends a time to its name. After an unfinished one, it may have the only copy of writes.
func (n *Node) HasSettledLeftover(l Leftover) bool {
	hasName := func(dir string) bool { return strings.HasPrefix(l.Name, path.Base(dir)) }
	makers := lists.Where(n.records(), func(r nodestate.Record) bool { return slices.ContainsFunc(r.Aside, hasName) })
	isUnfinished := func(r nodestate.Record) bool { return r.Finished.IsZero() }
	return len(makers) > 0 && !slices.ContainsFunc(makers, isUnfinished) && !n.HoldsNoData()
}

// Settle turns the finding about an event into a note, unless the event is open.
func (f *Finding) Settle(e PastEvent) {
	if why := e.Settlement(); why != "" {
		f.Severity, f.Impact, f.Lead = Info, Impact{}, ""
		f.Detail += " " + why
	}
}

// DestroysData reports whether the plan's own steps give up writes, or may. A loss before them counts only if they can destroy its last remains.
func (p *Plan) DestroysData() bool {
	own, past := p.Divided()
	if len(own.Loses) > 0 || own.Unproven != "" {
		return true
	}
	if past == nil || len(past.Loses) == 0 && past.Unproven == "" {
		return false
	}

	canBeSaved := func(l Loss) bool { return !l.Unextractable }
	isOverwritten := func(f NodeFate) bool { return f.Fate != FateKept && f.Fate != FateUnused }

	// A donor can decide on a full transfer, which would copy the damage of its tables over another node.
	isOfNode := func(x Premise) bool { return x.Subject != "" && !x.Holds() }
	return slices.ContainsFunc(past.Loses, canBeSaved) || slices.ContainsFunc(p.Fates, isOverwritten) || slices.ContainsFunc(past.Basis, isOfNode)
}
