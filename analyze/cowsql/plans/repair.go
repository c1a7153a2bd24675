package plans

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A fix is what one member needs before it starts.
type fix struct {
	*state.Member
	From  *state.Member     // whose data it gets, nil if it keeps its own
	Whole bool              // the whole directory is replaced
	Edits []edit            // else these changes are enough
	Fixes []recovery.Action // of its problems
	Lists []correction
}

func (f fix) needed() bool {
	return f.Whole || len(f.Edits)+len(f.Fixes)+len(f.Lists) > 0 || f.Home() != f.Data
}

// draftRepairInPlace keeps every node's own directory and repairs what stops or harms it:
// the cluster comes back as it was, without a new configuration.
func draftRepairInPlace(g *state.Group, w *state.Member) (plan.Draft, bool) {
	if w.LeftOthers(g.Members) {
		return plan.Draft{}, false
	}

	// Logs agree again only without their recovery entries, and that would undo the operator's configuration.
	if g.ReferenceReconfiguration() != nil && !g.IsEquallyReconfigured() {
		return plan.Draft{}, false
	}

	p := newDraft(g, "mend", w)
	p.Strategy = "repair-in-place"
	p.KeepsMembership = true
	voters := 0
	whole := 0 // voters that hold all that w has
	var fixes []fix
	for _, m := range g.Members {
		switch {
		case m.WaitsToJoin() && m.Server == nil: // it needs nothing but the others
			p.Nodes = append(p.Nodes, plan.Node{Name: m.Name(), Fate: analyze.FateKept, Comparison: compareWithBase(g, m, w, w.Best)})
			p.started[m.Name()] = treatment{Member: m}
		case m.Layout.Link != "": // its data is not here, which is no reason to replace it
			p.Nodes = append(p.Nodes, plan.Node{Name: m.Name(), Fate: analyze.FateKept, Comparison: compareWithBase(g, m, w, w.Best)})
			p.started[m.Name()] = treatment{Member: m}
			fixes = append(fixes, fix{Member: m})
			voters++
		case !m.TakesPart():
			p.Steps = append(p.Steps, analyze.Step{Op: analyze.LeaveOut, Node: m.Name(), File: ".", Because: whyNoTarget(g, m)})
			discard(g, p, m, w.Best)
		default:
			f, dir, ok := repairMember(g, p, m)
			if !ok {
				return p.Draft, false
			}
			fixes = append(fixes, f)
			if m.Server == nil || m.Server.Role == cowsql.Voter {
				voters++
				whole += rank.Int(dir.EndTerm == w.Best.EndTerm && dir.End == w.Best.End)
			}
		}
	}
	need := 1
	if g.Reference != nil {
		need = g.Reference.Voters()/2 + 1
	}
	if voters < need {
		return p.Draft, false
	}
	if unnamed := g.SameIdentity(); len(unnamed) > 0 && !slices.ContainsFunc(unnamed, func(m *state.Member) bool { return m.ID != 0 }) {
		return draftOwnIdentities(g, p, fixes)
	}
	if !w.HasData(w.Best) {
		return askForFreshCopy(w, p.KnownLosses()), true
	}
	word(g, p, fixes)
	p.Never = traps(g, p, fixes)
	offerStartWithoutMissing(g, p)
	if g.Verdict.Provisional && len(g.RemovedVoters()) == 0 && !p.NeedsOnlyMajority {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s %s not provided. A member that is ahead wins the election "+
			"when it returns.", prose.Join(g.Verdict.Missing), prose.Verb(len(g.Verdict.Missing), "was", "were")))
	}
	if c, ok := g.Commit(w); ok && whole < need && c.Possible < w.Best.End {
		n := w.Best.End - c.Possible
		p.Warnings = append(p.Warnings, fmt.Sprintf("Whether %s of %s survive%s depends on the election; no client received an acknowledgement for %s. "+
			"The plan continue-from-%s keeps %s.",
			prose.Range("index", c.Possible+1, w.Best.End), w.Name(),
			prose.Verb(n, "s", ""), prose.Verb(n, "it", "them"), w.Name(), prose.Verb(n, "it", "them")))
	}
	protectAbsent(g, p)
	return p.complete()
}

// repairMember adds the repair of one member to the plan: of its own directory where
// that keeps all that it had, else a copy of the base's.
func repairMember(g *state.Group, p *draft, m *state.Member) (f fix, dir *repairedDirectory, ok bool) {
	w := p.base
	f = fix{Member: m, Fixes: plan.Fixes(m.Problems, m.Host()), Lists: corrections(g, m)}
	dir, ok = repairKeepingMembers(&g.Parting, m)
	falls := ok && (dir.End < m.Node.Position.Index || g.SetAside(m) > 0 && dir.End < w.Best.End) // short of what it had
	needsCopy := len(plan.NeedsResync(p.byNode[m.Name()], w.Problems)) > 0
	unfit := !ok || falls || needsCopy
	// A spare needs no data, unless its own log would let it stand for election with outdated voters.
	isCutShort, isOtherSpare := ok && dir.End < m.Node.Position.Index, m != w && m.IsSpare()
	mayElect := isOtherSpare && (isCutShort || votesOfThePast(g, m) || needsCopy)
	unfit = unfit || mayElect
	needsNoData := m.IsSpare() && !mayElect || m.IsEmptyStandby()
	if m != w && !needsNoData && unfit {
		if dir, ok = repairKeepingMembers(&g.Parting, w); !ok {
			return f, nil, false
		}
		f.From, f.Whole = w, true
		dir.Steps = slices.DeleteFunc(dir.Steps, func(s analyze.Step) bool { return s.Op == analyze.LeaveOut })
	}
	dir = cmp.Or(dir, &repairedDirectory{}) // of a member without data
	if f.Whole || !g.StartsWithoutMetadata(m) {
		dir.metadata(m, g.HighestTerm(), f.Whole)
	}
	switch {
	case needsNoData:
		f.Whole = slices.ContainsFunc(m.Problems.With(checks.NeedsRebuild), checks.IsError)
	case !f.Whole:
		f.Edits, ok = edits(m, dir)
		f.Whole = !ok
	}
	f.Whole = f.Whole || m.IsBackup()
	f.Whole = f.Whole || m.RunsShort && f.needed() // its stop renames the files that edits would refer to
	written := addDirectory(g, &p.Draft, m, dir, nil)
	if g.ReferenceReconfiguration() != nil { // the daemon updates the addresses in its database from these
		for _, patch := range m.Layout.Patches {
			p.Steps = append(p.Steps, copyOf(m, patch.File))
		}
	}
	written = append(written, lists.Map(f.Lists, func(c correction) string { return c.For })...)
	p.started[m.Name()] = treatment{Member: m, Rebuilt: f.Whole || !needsNoData, Replaced: f.Whole, Rewritten: written}
	if f.From != nil {
		discard(g, p, m, &dir.Mending)
	} else {
		keep(g, p, m, &dir.Mending)
	}
	return f, dir, true
}

// traps are starts that would come up without complaint and lose what the plan
// keeps.
func traps(g *state.Group, p *draft, fixes []fix) []analyze.Command {
	w := p.base
	var out []recovery.Action
	trap := func(m *state.Member, within, why string) {
		out = append(out, do.Start{Within: within, Why: why}.On(m.Host()))
	}
	var others []*state.Member // voters that elect a leader without w
	isBaseRepaired := false
	for _, f := range fixes {
		switch {
		case f.Member == w:
			isBaseRepaired = f.needed()
		case f.needed() || f.Best == nil:
		case f.Server != nil && state.IsVoter(*f.Server) && f.KeepsMore(w) < 0:
			others = append(others, f.Member)
		}
	}
	if isBaseRepaired && g.Reference != nil && len(others) > g.Reference.Voters()/2 {
		best := slices.MaxFunc(others, (*state.Member).KeepsMore)
		for _, m := range others {
			trap(m, "before "+w.Name()+" is repaired",
				fmt.Sprintf("that node has up to %s more", prose.Count(w.Best.End-min(w.Best.End, best.Best.End), "entry")))
		}
	}
	for _, m := range g.Members {
		if m.IsHalfJoined {
			trap(m, "", "its join did not finish, so the daemon exits")
		} else if g.HasJoinedAfterLogEnd(m) {
			trap(m, "", "the remaining log ends before it joined, so it has to join again")
		} else if m.Node.Member == "no" {
			trap(m, "", "a member that was removed from the cluster must stay down")
		}
	}
	return recovery.Commands(out)
}

// votesOfThePast reports whether a spare still has the log of a time when it was a
// voter, and could be elected with the votes of others who have such a log. Whoever
// knows a newer entry does not vote for it.
func votesOfThePast(g *state.Group, m *state.Member) bool {
	c := m.VotesIn()
	if c == nil || len(c.Servers) == 1 {
		return false
	}
	if m.Server != nil && g.IsLeftOut(*m.Server) { // the others that were left out may not have been provided
		return true
	}
	same := lists.Where(g.Members, func(o *state.Member) bool {
		return o.Copy == "" && o.VotesIn() != nil && o.Compare(m) <= 0 &&
			slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == o.ID && state.IsVoter(s) })
	})
	return len(same) > c.Voters()/2
}
