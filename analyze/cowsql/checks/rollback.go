package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkRolledBackVoters reports voters that are older than the crash left them, and
// enough to elect a leader without the base.
func checkRolledBackVoters(g *state.Group, w *state.Member) check.Problems {
	o := outvoted(g, w)
	if o == nil || w.Best == nil {
		return nil
	}
	n, old := w.Node.Position.Index-o.First+1, prose.Join(state.Names(o.Old))
	p := check.New("LWC084", "", w.EntryAt(o.First),
		"%s %s %s of %s (%s). %s. These directories are therefore older than the crash: "+
			"a backup or disk snapshot was restored, or a disk lost acknowledged writes. Raft cannot detect that. "+
			"If started unchanged, %s can elect a leader, which erases the entries on %s too.",
		old, prose.Verb(len(o.Old), "is missing", "are missing"), prose.Count(n, "entry"), w.Name(), prose.Range("index", o.First, w.Node.Position.Index),
		prose.Sentence(o.Why), old, w.Name())
	if g.RolledBack(w) == "" && w.HasCurrentOpenSegment() { // heartbeats add entries every few seconds
		p.Detail += " Copies of running members that were made one after another look the same. If the cluster runs, use lastwrite collect instead."
	}
	if serving := state.Names(PossibleMajority(g, w)); len(serving) > 0 {
		flags := lists.Map(serving, func(name string) string { return recovery.Line("--running %s", name) })
		p.Lead = fmt.Sprintf("%s may have been serving while they were copied, so check that first. If they serve, leave them running, "+
			"and analyze again with %s. The rest applies only if all members are down.", prose.Join(serving), strings.Join(flags, " "))
	}
	start := do.Start{Within: "before the rebuild from " + w.Name(), Why: "a node with stale data could win " +
		"the election"}.On(nil)
	return check.Problems{p.With(check.NeedsResync).On(state.Names(o.Old)...).Forbids(start)}
}

// UnseenMajority names the members that may still serve, if the plan would rebuild one of them.
func UnseenMajority(g *state.Group) []string {
	w := g.Member(g.Verdict.Recommended)
	if w == nil || w.Best == nil || outvoted(g, w) == nil {
		return nil
	}
	return state.Names(PossibleMajority(g, w))
}

// PossibleMajority returns the voters whose copies look like those of a serving majority that were made one after another, nil if there is none.
func PossibleMajority(g *state.Group, w *state.Member) []*state.Member {
	mayServe := func(m *state.Member) bool {
		isIntact := m.Node.Start.Outcome == analyze.Clean && m.HasCurrentOpenSegment()
		wasSeen := m.Node.Observed.Stopped || m.Node.Observed.Running
		votes := m.Server != nil && state.IsVoter(*m.Server)
		return isIntact && !wasSeen && votes && m.Log.EndTerm == w.Log.EndTerm
	}

	voters := lists.Where(g.Members, mayServe)
	if !mayServe(w) || g.RolledBack(w) != "" || len(voters) < 2 || len(voters) <= g.Reference.Voters()/2 {
		return nil
	}
	return voters
}

// RollbackCondition returns the condition under which w has all that a restored majority committed, "" if no
// majority was restored. That majority may have continued after w went down, and no file would show it.
func RollbackCondition(g *state.Group, w *state.Member) string {
	isRestored := func(m *state.Member) bool {
		_, isDamaged := UnreadableTail(m)
		return !isDamaged
	}
	o := outvoted(g, w)
	if o == nil || !slices.ContainsFunc(o.Old, isRestored) {
		return ""
	}
	if isStandby := w.Server != nil && !state.IsVoter(*w.Server); g.Reference.Voters() == 1 && !isStandby { // two copies of one server
		return ""
	}
	return w.Name() + " was up to date when the cluster went down"
}

// An outvote is a majority that would go on without committed entries: its members
// are older than the crash left them.
type outvote struct {
	Old   []*state.Member // voters that lack them
	First uint64          // the first entry that all of them lack
	Why   prose.Text      // what proves that it was committed, or may have been
}

// outvoted returns the voters that would elect a leader without what w has, nil if
// a start as they are loses nothing that anybody was promised.
func outvoted(g *state.Group, w *state.Member) *outvote {
	if g.Reference == nil || w == nil || w.LeftOthers(g.Members) { // they lack what came after a recovery
		return nil
	}
	sure := min(w.Committed(), w.Node.Position.Index)
	out := outvote{Why: fmt.Sprintf("%s can have written its last entries only after the earlier ones were committed", w.Name())}
	if why := g.RolledBack(w); why != "" {
		sure, out.Why = w.Node.Position.Index, why
	}
	for _, s := range g.Reference.Servers {
		m := g.Owner(s)
		if w.ID == s.ID { // also if another copy of w was given
			continue
		}
		if m == nil || m == w || !state.IsVoter(s) || m.Node.Position.Index == 0 { // an empty one knows no members, and neither votes nor stands
			continue
		}
		isReadEarlier := len(g.Serving) > 0 || m.Node.Running && w.Node.Running // heartbeats add entries between two bundles
		if common := followsUpTo(g, w, m); common < sure && !isReadEarlier {
			out.Old = append(out.Old, m)
			out.First = max(out.First, common+1)
		}
	}
	if len(out.Old) <= g.Reference.Voters()/2 {
		return nil
	}
	return &out
}

// followsUpTo is agreesUpTo without the single entries that recovery commands made the members skip, and without renumbered
// copies of the entries of w: those are no sign of an older state.
func followsUpTo(g *state.Group, w, m *state.Member) uint64 {
	r := g.Relation(w, m)
	if r.Shift != 0 {
		return 0
	}
	for _, d := range r.Diffs {
		if d.Last == r.To || !state.IsSkip(w, m, d) && !m.HasRenumberedRun(w, d, w.Log.End) {
			return d.First - 1
		}
	}
	return min(m.Node.Position.Index, w.Node.Position.Index)
}

// UnreadableTail returns the entries that a damaged closed segment held after the last readable one of the member.
func UnreadableTail(m *state.Member) (state.Span, bool) {
	tail := state.Span{First: m.Node.Position.Index + 1}
	for _, x := range m.Log.Holes {
		if !m.OnlyPromised(x) {
			tail.Last = max(tail.Last, x.Last)
		}
	}
	return tail, tail.Last >= tail.First
}
