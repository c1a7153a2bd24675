package phrase

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// A Mood is what a node is worth for the recovery. It is the consequence that
// counts: the node to use is good although its server may refuse to start as it
// is, and a node that starts happily and loses data is a trap.
type Mood string

// The moods.
const (
	Good     Mood = "good"
	Plain    Mood = "plain"
	Doubtful Mood = "doubtful"
	Trap     Mood = "bad"
)

// A State is one line about a node.
type State struct {
	Reach string // "seqno 711"
	Data  string // "235 transactions behind"
	Next  string // "ready after the edit"
	Mood  Mood
}

// StateOf returns the line about n.
func StateOf(c *analyze.Cluster, n *analyze.Node) State {
	s := State{Reach: Reach(c, n), Data: data(c, n), Mood: Plain}
	for _, never := range c.Answer.Never {
		if never.On(n.Name) {
			s.Mood = Trap
		}
	}
	outcome := n.Start.Outcome
	base := c.Verdict.Recommended
	isChosen := base == "" && c.Answer.Kind != analyze.Choose
	isRebuilt := len(c.Plans) > 0 && (c.Plans[0].Replay != nil || c.Answer.Kind == analyze.Repair && c.Plans[0].Base != "") // from another node's log
	if len(c.Plans) > 0 && isChosen || isRebuilt {
		base = c.Plans[0].Base
	}
	edited := changes(&c.Answer, n.Name)
	startsAlone := outcome == analyze.Clean && !n.Start.Closed() && !prepared(&c.Answer, n.Name)
	switch {
	case s.Mood == Trap && c.Answer.Kind == analyze.Restore: // what it lacks is looked for first
		s.Next = "do not start it yet"
	case n.Name == base:
		if s.Mood = Good; c.Answer.Kind == analyze.Wait {
			s.Mood = Plain
		}
		switch {
		case n.Running:
			s.Next = "running"
		case c.Units.Seqnos && bootstraps(&c.Answer, n.Name) && c.Answer.Kind != analyze.Repair:
			s.Next = prose.Either(c.Answer.Kind == analyze.Edit && edited, "edit, then bootstrap", "bootstrap here")
		case leads(&c.Answer, n.Name) && (edited || outcome != analyze.Clean) && c.Answer.Kind == analyze.Edit:
			s.Next = "fix, then start first"
		case leads(&c.Answer, n.Name):
			s.Next = "start first"
		case outcome == analyze.Clean && News(&c.Answer) == Trap: // nobody is to start it yet
		case (outcome == analyze.Clean || c.Units.Bootstrap) && startsWithOthers(&c.Answer, n.Name): // a label would single it out
		case startsAlone && !gains(c, n) && !edited:
			s.Next = "start normally"
		case len(c.Nodes) > 1 && (c.Answer.Kind == analyze.Begin || c.Answer.Kind == analyze.Fine):
			s.Next = "start with the others"
		case c.Answer.Kind == analyze.Edit:
			s.Next = "fix, then start"
		case outcome == analyze.Clean && c.Answer.Kind == analyze.Repair:
			s.Next = "repair, then start"
		case outcome == analyze.Clean: // nobody is to start it yet
		case outcome == analyze.Refuses && c.Units.Bootstrap: // it may well join the others
			s.Next = prose.Either(c.Answer.Kind == analyze.Wait, "do not bootstrap it yet", "a bootstrap would fail")
		default:
			s.Next = startProblem(&n.Start)
		}
	case n.Observed.IsUp():
		s.Next = "running"
	case outcome != analyze.Clean && outcome != analyze.Unknown && !n.Start.Joins && !c.Units.Seqnos:
		s.Next = startProblem(&n.Start)
	}
	return s
}

// startProblem describes a start that fails or loses data, for a column that also has instructions.
func startProblem(s *analyze.Start) string {
	switch s.Outcome {
	case analyze.Discards:
		if s.Discards == nil {
			return "drops entries if started now"
		}
		return ShortOutcome(s) + " if started now"
	case analyze.Crashes, analyze.Hangs:
		return ShortOutcome(s) + " at startup"
	case analyze.Unknown:
		return ""
	}
	return ShortOutcome(s)
}

// startsWithOthers reports whether one command of the answer starts n and other nodes.
func startsWithOthers(a *analyze.Answer, n string) bool {
	return slices.ContainsFunc(a.Now, func(c analyze.Command) bool { return server(c) == analyze.Starts && c.On(n) && len(nodesOf(c)) > 1 })
}

// gains reports whether the first plan gives n more than it holds.
func gains(c *analyze.Cluster, n *analyze.Node) bool {
	return len(c.Plans) > 0 && slices.ContainsFunc(c.Plans[0].Promise, func(p analyze.Promise) bool {
		return p.Node == n.Name && p.Index > n.Position.Index && n.Position.Bound == analyze.Exact
	})
}

// changes reports whether files of n are to be changed before a start.
func changes(a *analyze.Answer, n string) bool {
	return slices.ContainsFunc(a.Now, func(c analyze.Command) bool {
		return c.Changes && c.On(n)
	})
}

// prepared reports whether a person has something to do on n before a start. To start or
// stop a server by hand is not meant.
func prepared(a *analyze.Answer, n string) bool {
	return slices.ContainsFunc(a.Now, func(c analyze.Command) bool {
		files := c.Work != nil && c.Work.Server == analyze.Untouched
		return c.Task() != "" && files && c.On(n)
	})
}

// bootstraps reports whether the answer forms the cluster on n.
func bootstraps(a *analyze.Answer, n string) bool {
	return slices.ContainsFunc(a.Now, func(c analyze.Command) bool { return c.Work != nil && c.Work.Server == analyze.Forms && c.On(n) })
}

// hasOtherHistory reports whether a node with a position has another cluster UUID than n.
func hasOtherHistory(c *analyze.Cluster, n *analyze.Node) bool {
	return slices.ContainsFunc(c.Nodes, func(o *analyze.Node) bool {
		return HasPosition(o) && o.Position.History != "" && o.Position.History != n.Position.History
	})
}

// leads reports whether n has to serve before others are started.
func leads(a *analyze.Answer, n string) bool {
	last := len(a.Now) - 1
	return last >= 0 && a.Now[last].Node == n && slices.ContainsFunc(a.Then, func(c analyze.Command) bool { return c.Node != n })
}

// data says how much of the cluster's data n has.
func data(c *analyze.Cluster, n *analyze.Node) string {
	v := &c.Verdict
	switch {
	case n.Member == "no":
		return "not a member"
	case n.Role == "arbitrator":
		return "arbitrator, holds no data"
	case n.Empty:
		return "empty: is its disk mounted?"
	case n.Role == "spare":
		return "spare (does not replicate)"
	case !HasPosition(n):
		return "position unknown"
	case !v.Decided && c.Units.Seqnos && n.Position.History != "" && hasOtherHistory(c, n): // the seqnos are no ranking
		prefix, _, _ := strings.Cut(n.Position.History, "-")
		return "with cluster UUID " + prefix
	case !v.Decided:
		return ""
	case slices.Contains(v.MostRecent, n.Name) && v.Provisional:
		return "most advanced so far"
	case slices.Contains(v.MostRecent, n.Name):
		return "most advanced"
	}
	best := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == v.Recommended })
	switch {
	case best == nil:
		return ""
	case best.Position.History != n.Position.History && best.Position.History != "" && n.Position.History != "":
		return prose.Either(n.Position.Term < best.Position.Term, "last entries are from an older term", "different history")
	case n.Lacks != "":
		return n.Lacks
	case n.Position.Index < best.Position.Index && n.Position.Bound == analyze.Exact:
		return prose.Count(best.Position.Index-n.Position.Index, c.Units.Entry) + " behind"
	case len(n.Damage) > 0:
		return "damaged"
	case n.Position.Index >= best.Position.Index && n.Position.Term < best.Position.Term:
		return "last entries are from an older term"
	case n.Position.Index >= best.Position.Index && n.Position.Bound == analyze.Exact:
		return "incomplete files"
	}
	return "behind"
}

// Reach returns how far n goes, in words.
func Reach(c *analyze.Cluster, n *analyze.Node) string {
	if !HasPosition(n) {
		return "-"
	}
	text := prose.Entry(n.Position.Term, n.Position.Index)
	switch {
	case c.Units.Seqnos:
		text = prose.Seqno(n.Position.Index)
	case n.Position.Term == 0 && n.Position.Index == 0 && n.Position.Bound == analyze.Exact:
		text = "no entries"
	case n.Position.Term == 0: // only names of files were given
		text = "entry " + prose.Number(n.Position.Index)
	}
	if n.Position.Bound == analyze.AtLeast {
		text += " or more"
	}
	return text
}
