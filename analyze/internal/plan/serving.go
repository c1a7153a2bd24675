package plan

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func nodeNames(nodes []*analyze.Node) string {
	return prose.Join(lists.Map(nodes, func(n *analyze.Node) string { return n.Name }))
}

// AskToWait returns the draft that leaves starts and transfers in progress alone, and false if there are none. The nodes need their Status.
func AskToWait(base string, nodes []*analyze.Node) (Draft, bool) {
	busy := lists.Where(nodes, func(n *analyze.Node) bool { return n.Status.IsInProgress() })
	names := nodeNames(busy)
	d := Ask("wait", "Wait until any state transfer has ended and the start of "+names+" is complete, then analyze again", "a start is still in progress")
	d.Base, d.Sought = base, true
	d.Never = []analyze.Command{{Why: "stop " + names + " while data arrives: the transfer would start again from the beginning"}}
	if stalled := lists.Where(busy, func(n *analyze.Node) bool { return n.Status.IsStalled() }); len(stalled) > 0 {
		if len(stalled) == len(busy) {
			d.Title.Lead, d.Never = "Find out whether "+names+" is busy or hangs", nil
		}
		hosts := strings.Join(lists.Map(stalled, func(n *analyze.Node) string { return n.Name }), ", ")
		d.Preface = []analyze.Command{{Node: hosts, Does: "watch the server's process", Run: analyze.Task("While it uses CPU or disk, wait. " +
			"Otherwise read the logs of the other members, and restart it with verbose logging" + recovery.StopAdvice(stalled...) +
			". Then collect and analyze again.")}}
	}
	return d, len(busy) > 0
}

// SetIdleTitle completes the draft for a serving cluster in which no analyzed node has to be started. absent are its other members.
func (d *Draft) SetIdleTitle(up []*analyze.Node, absent []string) {
	cutOff := lists.Where(up, func(n *analyze.Node) bool {
		return n.Observed.State() == analyze.StateNoQuorum || n.Observed.IsStalled()
	})
	witnesses := analyze.Basis(lists.Map(up, (*analyze.Node).WitnessPremise))
	d.Witnesses = witnesses
	lost := analyze.DeclaredLost(up)

	// The steps for an error that no plan repairs may need a restart or a restore.
	hasOwnSteps := slices.ContainsFunc(d.Problems, func(p check.Problem) bool { return p.Severity == analyze.Error && p.Remedy == "" })
	hasLoggedHarm := slices.ContainsFunc(up, func(n *analyze.Node) bool { return n.HasLostHistory() || n.HasLoggedCorruption() })
	if hasOwnSteps || hasLoggedHarm {
		d.Never = []analyze.Command{{Why: "stop a server or force a new cluster, unless the steps for an error say so"}}
	}

	switch {
	case len(cutOff) > 0:
		d.Title.Suffix = ". Check the network to " + nodeNames(cutOff) + ", which " + prose.Verb(len(cutOff), "does", "do") + " not serve"
	case len(absent) > 0 && len(lost) > 0:
		d.Title.Suffix = ". The recovery declared " + prose.Join(lost) + " lost: do not start a server on " + prose.Verb(len(lost), "its", "their") + " old data" +
			prose.If(len(absent) > len(lost), ". Any other member that is down needs a normal start")
	case len(absent) > 0:
		d.Title.Suffix = ". The data of " + prose.Join(absent) + " was not analyzed. A member that is down needs a normal start"
	case hasLoggedHarm, len(witnesses.Texts(analyze.Contradicted)) > 0: // a finding leads the headline
	case slices.ContainsFunc(d.Problems, func(p check.Problem) bool { return p.Severity == analyze.Error }):
		d.Title.Suffix = ". Fix the errors below before the next restart"
	case !witnesses.Holds():
		d.Title.Suffix = ". If clients get answers, there is nothing to recover"
	case !d.isOneHistory():
		d.Title.Suffix = ". The files do not show that all nodes are in one history: compare them with lastwrite diff"
	default:
		d.Kind, d.Never = analyze.Fine, nil
		d.Title = Title{Lead: "The cluster is healthy: it is up on " + nodeNames(up) + ". There is nothing to recover"}
	}
}

func (d *Draft) isOneHistory() bool {
	return !slices.ContainsFunc(d.Nodes, func(n Node) bool {
		isDoubted := slices.ContainsFunc(n.Comparison.Premises, func(p analyze.Premise) bool { return !p.Holds() })
		return n.Name != d.Base && (n.Comparison.Relation != Contained || isDoubted)
	})
}
