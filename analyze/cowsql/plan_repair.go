package cowsql

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A fix is what one member needs before it starts.
type fix struct {
	*member
	From  *member           // whose data it gets, nil if it keeps its own
	Whole bool              // the whole directory is replaced
	Edits []edit            // else these changes are enough
	Fixes []recovery.Action // of its problems
	Lists []correction
}

func (f fix) needed() bool {
	return f.Whole || len(f.Edits)+len(f.Fixes)+len(f.Lists) > 0 || f.home() != f.Data
}

// draftRepairInPlace keeps every node's own directory and repairs what stops or harms it:
// the cluster comes back as it was, without a new configuration.
func draftRepairInPlace(g *group, w *member) (plan.Draft, bool) {
	if w.leftOthers(g.members) {
		return plan.Draft{}, false
	}

	// Logs agree again only without their recovery entries, and that would undo the operator's configuration.
	if g.referenceReconfiguration() != nil && !g.isEquallyReconfigured() {
		return plan.Draft{}, false
	}

	p := newDraft(g, "mend", w)
	p.Strategy = "repair-in-place"
	p.KeepsMembership = true
	voters := 0
	whole := 0 // voters that hold all that w has
	var fixes []fix
	for _, m := range g.members {
		switch {
		case m.waitsToJoin() && m.Server == nil: // it needs nothing but the others
			p.Nodes = append(p.Nodes, plan.Node{Name: m.name(), Fate: analyze.FateKept, Comparison: g.compareWithBase(m, w, w.Best)})
			p.started[m.name()] = treatment{member: m}
		case m.Layout.Link != "": // its data is not here, which is no reason to replace it
			p.Nodes = append(p.Nodes, plan.Node{Name: m.name(), Fate: analyze.FateKept, Comparison: g.compareWithBase(m, w, w.Best)})
			p.started[m.name()] = treatment{member: m}
			fixes = append(fixes, fix{member: m})
			voters++
		case !m.takesPart():
			p.Steps = append(p.Steps, analyze.Step{Op: analyze.LeaveOut, Node: m.name(), File: ".", Because: g.whyNoTarget(m)})
			g.discard(p, m, w.Best)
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
	if g.reference != nil {
		need = g.reference.Voters()/2 + 1
	}
	if voters < need {
		return p.Draft, false
	}
	if unnamed := g.sameIdentity(); len(unnamed) > 0 && !slices.ContainsFunc(unnamed, func(m *member) bool { return m.ID != 0 }) {
		return draftOwnIdentities(g, p, fixes)
	}
	if !w.hasData(w.Best) {
		return askForFreshCopy(w, p.KnownLosses()), true
	}
	g.word(p, fixes)
	p.Never = g.traps(p, fixes)
	g.offerStartWithoutMissing(p)
	if g.verdict.Provisional && len(g.removedVoters()) == 0 && !p.NeedsOnlyMajority {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%s %s not provided. A member that is ahead wins the election "+
			"when it returns.", prose.Join(g.verdict.Missing), prose.Verb(len(g.verdict.Missing), "was", "were")))
	}
	if c, ok := g.commit(w); ok && whole < need && c.Possible < w.Best.End {
		n := w.Best.End - c.Possible
		p.Warnings = append(p.Warnings, fmt.Sprintf("Whether %s of %s survive%s depends on the election; no client received an acknowledgement for %s. "+
			"The plan continue-from-%s keeps %s.",
			prose.Range("index", c.Possible+1, w.Best.End), w.name(),
			prose.Verb(n, "s", ""), prose.Verb(n, "it", "them"), w.name(), prose.Verb(n, "it", "them")))
	}
	g.protectAbsent(p)
	return p.complete()
}

// repairMember adds the repair of one member to the plan: of its own directory where
// that keeps all that it had, else a copy of the base's.
func repairMember(g *group, p *draft, m *member) (f fix, dir *repairedDirectory, ok bool) {
	w := p.base
	f = fix{member: m, Fixes: plan.Fixes(m.Problems, m.host()), Lists: g.corrections(m)}
	dir, ok = g.repairKeepingMembers(m)
	falls := ok && (dir.End < m.Node.Position.Index || g.setAside(m) > 0 && dir.End < w.Best.End) // short of what it had
	needsCopy := len(plan.NeedsResync(p.byNode[m.name()], w.Problems)) > 0
	unfit := !ok || falls || needsCopy
	// A spare needs no data, unless its own log would let it stand for election with outdated voters.
	isCutShort, isOtherSpare := ok && dir.End < m.Node.Position.Index, m != w && m.isSpare()
	mayElect := isOtherSpare && (isCutShort || g.votesOfThePast(m) || needsCopy)
	unfit = unfit || mayElect
	needsNoData := m.isSpare() && !mayElect || m.isEmptyStandby()
	if m != w && !needsNoData && unfit {
		if dir, ok = g.repairKeepingMembers(w); !ok {
			return f, nil, false
		}
		f.From, f.Whole = w, true
		dir.Steps = slices.DeleteFunc(dir.Steps, func(s analyze.Step) bool { return s.Op == analyze.LeaveOut })
	}
	dir = cmp.Or(dir, &repairedDirectory{}) // of a member without data
	if f.Whole || !g.startsWithoutMetadata(m) {
		dir.metadata(m, g.highestTerm(), f.Whole)
	}
	switch {
	case needsNoData:
		f.Whole = slices.ContainsFunc(m.Problems.With(needsRebuild), isError)
	case !f.Whole:
		f.Edits, ok = m.edits(dir)
		f.Whole = !ok
	}
	f.Whole = f.Whole || m.isBackup()
	f.Whole = f.Whole || m.RunsShort && f.needed() // its stop renames the files that edits would refer to
	written := g.addDirectory(&p.Draft, m, dir, nil)
	if g.referenceReconfiguration() != nil { // the daemon updates the addresses in its database from these
		for _, patch := range m.Layout.Patches {
			p.Steps = append(p.Steps, m.copyOf(patch.File))
		}
	}
	written = append(written, lists.Map(f.Lists, func(c correction) string { return c.For })...)
	p.started[m.name()] = treatment{member: m, Rebuilt: f.Whole || !needsNoData, Replaced: f.Whole, Rewritten: written}
	if f.From != nil {
		g.discard(p, m, &dir.mending)
	} else {
		g.keep(p, m, &dir.mending)
	}
	return f, dir, true
}

// traps are starts that would come up without complaint and lose what the plan
// keeps.
func (g *group) traps(p *draft, fixes []fix) []analyze.Command {
	w := p.base
	var out []recovery.Action
	trap := func(m *member, within, why string) {
		out = append(out, do.Start{Within: within, Why: why}.On(m.host()))
	}
	var others []*member // voters that elect a leader without w
	isBaseRepaired := false
	for _, f := range fixes {
		switch {
		case f.member == w:
			isBaseRepaired = f.needed()
		case f.needed() || f.Best == nil:
		case f.Server != nil && isVoter(*f.Server) && f.keepsMore(w) < 0:
			others = append(others, f.member)
		}
	}
	if isBaseRepaired && g.reference != nil && len(others) > g.reference.Voters()/2 {
		best := slices.MaxFunc(others, (*member).keepsMore)
		for _, m := range others {
			trap(m, "before "+w.name()+" is repaired",
				fmt.Sprintf("that node has up to %s more", prose.Count(w.Best.End-min(w.Best.End, best.Best.End), "entry")))
		}
	}
	for _, m := range g.members {
		if m.IsHalfJoined {
			trap(m, "", "its join did not finish, so the daemon exits")
		} else if g.hasJoinedAfterLogEnd(m) {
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
func (g *group) votesOfThePast(m *member) bool {
	c := m.votesIn()
	if c == nil || len(c.Servers) == 1 {
		return false
	}
	if m.Server != nil && g.isLeftOut(*m.Server) { // the others that were left out may not have been provided
		return true
	}
	same := lists.Where(g.members, func(o *member) bool {
		return o.Copy == "" && o.votesIn() != nil && o.compare(m) <= 0 &&
			slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == o.ID && isVoter(s) })
	})
	return len(same) > c.Voters()/2
}
