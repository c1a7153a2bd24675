package phrase

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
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

// objectStore is the role of a WeSQL archive, which is analyzed like a node.
const objectStore = "objectstore"

const damaged = "damaged"

// A State is one line about a node.
type State struct {
	Reach string // "seqno 711"
	Data  string // "235 transactions behind"
	Mood  Mood

	Plan     string // what the answer does with it: "bootstrap node"
	Forecast string // what a start would do without the answer: "cannot start until repaired"
}

// StateOf returns the line about n.
func StateOf(c *analyze.Cluster, n *analyze.Node) State {
	s := State{Reach: Reach(c, n), Data: data(c, n), Mood: Plain}
	for _, never := range c.Answer.Never {
		if never.On(n.Name) {
			s.Mood = Trap
		}
	}
	base := c.Verdict.Recommended
	isChosen := base == "" && c.Answer.Kind != analyze.Choose
	isRebuilt := len(c.Plans) > 0 && (c.Plans[0].Replay != nil || c.Answer.Kind == analyze.Repair && c.Plans[0].Base != "") // from another node's log
	if len(c.Plans) > 0 && isChosen || isRebuilt {
		base = c.Plans[0].Base
	}
	isBase, isRepair := n.Name == base, c.Answer.Kind == analyze.Edit || c.Answer.Kind == analyze.Repair
	mustWait := s.Mood == Trap && c.Answer.Kind == analyze.Restore // what it lacks is looked for first
	if isBase && !mustWait {
		s.Mood = Good
		if c.Answer.Kind == analyze.Wait {
			s.Mood = Plain
		}
	}
	fate := fateOf(c, n)
	startsFirst := leads(&c.Answer, n.Name) && !startsWithOthers(&c.Answer, n.Name)

	// Instructions belong to the block and the steps.
	running := ""
	switch outcome := n.Start.Outcome; {
	case mustWait:
		s.Plan = "do not start it yet"
	case fate.IsReplaced():
		s.Plan = prose.If(isDamaged(n) && s.Data != damaged, damaged+", ") + "will be " + string(fate)
		s.Plan += prose.If(c.Units.Seqnos && fate != analyze.FateRebuilt, " for an SST")
	case fate == analyze.FateResynced:
		s.Plan = "will get an SST"
	case isBase && n.Running, !isBase && n.Observed.IsUp():
		running = n.Status.RunningLabel()
	case isBase && c.Units.Seqnos && bootstraps(&c.Answer, n.Name):
		s.Plan = "bootstrap node"
	case isBase && startsFirst && outcome == analyze.Clean && !c.Units.Bootstrap:
		s.Plan = "starts first"
	case outcome == analyze.Clean:
	case isBase && c.Units.Bootstrap: // a node that refuses a bootstrap may well join the others
		isGivenUp := !slices.Contains([]analyze.AnswerKind{analyze.Wait, analyze.Edit, analyze.Begin}, c.Answer.Kind) && !leads(&c.Answer, n.Name)
		s.Forecast = prose.If(outcome == analyze.Refuses && isGivenUp, "cannot be bootstrapped")
	case isBase || !n.Start.Joins && !c.Units.Seqnos:
		s.Forecast = startProblem(&n.Start, c.Units.Entry, isRepair)
	}

	// Otherwise the answer would name a node that looks healthy.
	if s.Plan+s.Forecast+running == "" && isRepair && !c.Units.Seqnos && isRepaired(&c.Answer, n.Name) {
		s.Plan = "needs repair"
	}
	return s
}

// fateOf returns what the answer does with the data of n, "" while it follows no plan.
func fateOf(c *analyze.Cluster, n *analyze.Node) analyze.Fate {
	if len(c.Plans) == 0 || News(&c.Answer) == Trap {
		return ""
	}
	return c.Plans[0].FateOf(n.Name)
}

// startProblem describes a start that fails or loses data. hasRepair tells that the steps prevent this.
func startProblem(s *analyze.Start, unit string, hasRepair bool) string {
	problem := ShortOutcome(s)
	switch {
	case s.Outcome == analyze.Unknown:
		return ""
	case s.Outcome == analyze.Refuses:
		return "cannot start" + prose.If(hasRepair, " until repaired")
	case s.Outcome == analyze.Discards && s.Discards == nil:
		problem = "drops data"
	case s.Outcome == analyze.Discards:
		problem = "drops " + prose.Count(s.Discards.Entries, unit)
	}
	return problem + prose.Either(hasRepair, " if not repaired", " if started now")
}

// isRepaired reports whether the answer stops n and changes its files. A step that only backs up a file needs no stop.
func isRepaired(a *analyze.Answer, n string) bool {
	own := lists.Where(slices.Concat(a.Now, a.Then), func(c analyze.Command) bool { return c.On(n) })
	return slices.ContainsFunc(own, func(c analyze.Command) bool { return c.Changes }) &&
		slices.ContainsFunc(own, func(c analyze.Command) bool { return server(c) == analyze.Stops })
}

// startsWithOthers reports whether one command of the answer starts n and other nodes.
func startsWithOthers(a *analyze.Answer, n string) bool {
	return slices.ContainsFunc(a.Now, func(c analyze.Command) bool { return server(c) == analyze.Starts && c.On(n) && len(c.Hosts()) > 1 })
}

// bootstraps reports whether the answer forms the cluster on n.
func bootstraps(a *analyze.Answer, n string) bool {
	return slices.ContainsFunc(a.Now, func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Forms && c.On(n) })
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

// isDamaged does not count the files of a newer format.
func isDamaged(n *analyze.Node) bool { return len(n.Damage) > len(n.NewerFormats()) }

const zeroUUID = "00000000-0000-0000-0000-000000000000"

// data says how much of the cluster's data n has.
func data(c *analyze.Cluster, n *analyze.Node) string {
	v := &c.Verdict
	switch {
	case n.Role == objectStore:
		return "object store, not a node"
	case n.Role == "replica":
		return "asynchronous replica, not a member"
	case n.Holds != "":
		return n.Holds
	case n.Member == "no" && n.System == "galera" && HasPosition(n): // its host is a member, and has run on since
		return "stale copy"
	case n.Member == "no":
		return prose.Either(n.Standalone, "belongs to no cluster", "not a member")
	case n.Role == "arbitrator":
		return "arbitrator, holds no data"
	case n.Standalone:
		return prose.Either(c.ShowsNoCluster, "has tables, and belongs to no cluster", "has tables, but no cluster position")
	case n.Empty && n.Observed.HasUnfinishedTransfer():
		return "empty after a failed state transfer"
	case n.Empty && n.Role != "spare":
		return "empty: is its disk mounted?"
	case n.HasLoggedCorruption() && (n.Observed.IsUp() || fateOf(c, n).IsReplaced()):
		return damaged
	case n.Role == "spare":
		return "spare (does not replicate)"
	case !HasPosition(n) && c.System == "manticore" && len(c.Nodes) > 1 && slices.Contains(v.MostRecent, n.Name):
		return "most advanced" + prose.If(v.Provisional, " so far") + " (by its tables)"
	case !HasPosition(n):
		return cmp.Or(n.Lacks, "position unknown")
	case !v.Decided && c.Units.Seqnos && n.Position.History != "" && hasOtherHistory(c, n): // the seqnos are no ranking
		prefix, _, _ := strings.Cut(n.Position.History, "-")
		return "data of cluster UUID " + prefix
	case !v.Decided && fateOf(c, n) != "":
		return prose.Either(fateOf(c, n) == analyze.FateKept, "data is kept", "data is discarded")
	case !v.Decided:
		isOnSide := func(s analyze.ForkSide) bool { return slices.Contains(s.Nodes, n.Name) }
		return prose.If(len(c.Sides) > 0 && !slices.ContainsFunc(c.Sides, isOnSide), "on neither side")
	case slices.Contains(v.MostRecent, n.Name):
		return firstRank(c, n)
	}
	best := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == v.Recommended })
	switch {
	case best == nil:
		return ""
	case best.Position.History == zeroUUID && n.Lacks != "": // its seqnos began again, on the same data
		return n.Lacks
	case c.Units.Seqnos && !best.Observed.IsUp() && n.Lacks != "": // the analysis has compared them across their UUIDs
		return n.Lacks
	case best.Position.History != n.Position.History && best.Position.History != "" && n.Position.History != "":
		return prose.Either(n.Position.Term < best.Position.Term, "last entries are from an older term", "different history")
	case n.Lacks != "":
		return n.Lacks
	case n.Position.Index < best.Position.Index && n.Position.Bound == analyze.Exact:
		return lag(c, best.Position.Index-n.Position.Index)
	case isDamaged(n):
		return damaged
	case n.Position.Index >= best.Position.Index && n.Position.Term < best.Position.Term:
		return "last entries are from an older term"
	case n.Position.Bound == analyze.Exact && best.Position.Bound == analyze.AtLeast && c.Units.Bootstrap:
		return "may be ahead or behind"
	case n.Position.Bound != analyze.Exact:
		return "exact position unknown"
	case n.Gaps || hasErrorInFiles(c, n):
		return "incomplete files"
	case !HasPosition(best):
		return "behind (by its tables)"
	}
	return prose.Either(n.Position.Index == best.Position.Index, "same position as ", "higher position than ") + best.Name
}

func hasErrorInFiles(c *analyze.Cluster, n *analyze.Node) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool {
		return f.Node == n.Name && f.Severity == analyze.Error && f.Impact.Harmless == "" && !f.Impact.Editable
	})
}

// firstRank describes a node that the verdict ranks first. The members of a running cluster share that rank, and so do
// nodes whose bounds overlap, although their positions may differ.
func firstRank(c *analyze.Cluster, n *analyze.Node) string {
	peers := lists.Where(c.Nodes, func(o *analyze.Node) bool { return o != n && slices.Contains(c.Verdict.MostRecent, o.Name) })
	furthest := n.Position.Index
	for _, o := range peers {
		furthest = max(furthest, o.Position.Index)
	}
	isEqualBase := func(o *analyze.Node) bool {
		return o.Name == c.Plans[0].Base && o.Position.Index == n.Position.Index && n.Position.Bound == analyze.Exact
	}

	switch {
	case c.IsSingleServer():
		return ""
	case n.Position.History == zeroUUID && n.Observed.IsUp() && n.Lacks != "": // equal seqnos say nothing there
		return n.Lacks
	case furthest > n.Position.Index && len(analyze.HealthEvidence(n)[0].CheckSync()) > 0:
		return "desynced, " + prose.Number(furthest-n.Position.Index) + " lower"
	case n.Observed.IsUp() && furthest > n.Position.Index: // running members are read at different moments
		return prose.Number(furthest-n.Position.Index) + " lower when it was read"
	case fateOf(c, n).IsReplaced() && slices.ContainsFunc(peers, isEqualBase): // "most advanced" would read as a loss
		return "same position as " + c.Plans[0].Base
	case c.Verdict.Provisional:
		return "most advanced so far"
	case hasHigherPosition(c, n):
		return prose.Either(c.Units.Seqnos, "best data, despite its lower seqno", "most advanced usable node")
	case n.Position.Bound == analyze.AtLeast && len(peers) > 0 && !n.Observed.IsUp():
		return "may be the most advanced"
	}
	return "most advanced"
}

// lag describes a distance between positions whose content is unknown. In Galera, any of these seqnos may be a view change.
func lag(c *analyze.Cluster, distance uint64) string {
	switch {
	case !c.Units.Bootstrap:
		return prose.Count(distance, c.Units.Entry) + " behind"
	case distance == 1:
		return "1 seqno behind"
	}
	return "up to " + prose.Count(distance, c.Units.Entry) + " behind"
}

// hasHigherPosition reports whether a node of the same history shows a higher position than n, although it ranks lower.
func hasHigherPosition(c *analyze.Cluster, n *analyze.Node) bool {
	return n.Position.Bound == analyze.Exact && slices.ContainsFunc(c.Nodes, func(o *analyze.Node) bool {
		ranksLower := (o.Lacks != "" || !c.Units.Seqnos) && o.Member != "no" && !slices.Contains(c.Verdict.MostRecent, o.Name)
		return ranksLower && o.Position.History == n.Position.History && o.Position.Term >= n.Position.Term && o.Position.Index > n.Position.Index
	})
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

// Rank returns a rank, or "-" where there is none.
func Rank(rank int) string {
	if rank == 0 {
		return "-"
	}
	return strconv.Itoa(rank)
}
