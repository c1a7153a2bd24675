package checks

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkForcedLeaders warns of the old members of a node that was forced to lead alone.
func checkForcedLeaders(g *state.Group) (found check.Problems) {
	for _, m := range lists.Where(g.Servers(), (*ondisk.Model).Forced) {
		found = append(found, rivals(g, m, len(g.Addr)-1)...)
	}
	return found
}

// rivals warns of members that are a majority without the node that leads alone, or has to.
func rivals(g *state.Group, alone *ondisk.Model, others int) check.Problems {
	if others < g.Need() || alone.Layout == ondisk.LayoutStore {
		return nil
	}
	return check.Problems{check.New("LWW059", alone.Name, alone.MembersEvidence(),
		"If %s is forced to be the only member, the other members must never start from their old directories. "+
			"Any %d of them could elect a second leader, so fence them first.", alone.Name, g.Need()).With(ondisk.HasRivals)}
}

// checkQuorum counts the usable copies against the number of members.
func checkQuorum(g *state.Group) (found check.Problems) {
	top := g.Top()
	if top == nil || len(g.Addr) < 2 || top.Problems.Has(ondisk.NoTables) {
		return found
	}
	need := g.Need()
	agrees := map[*ondisk.Model]uint64{} // how far the log of a voter is that of the newest one
	voters := lists.Where(g.Servers(), func(m *ondisk.Model) bool {
		agrees[m] = m.Position().Index
		if f := g.Fork(m, top); f != nil { // it votes, and deletes what was never committed
			agrees[m] = f.Index - 1
			if g.Loser(m, top, f) != m {
				return false
			}
		}
		return wholeLog(m) && g.Votes(m) && (fit(m) || replaceable(g, m))
	})
	if len(voters) < need {
		found = rivals(g, top, len(g.Addr)-len(voters))
		withoutVote := state.Names(lists.Where(g.Servers(), func(m *ondisk.Model) bool { return m.Node.Role == ondisk.RoleLearner }))
		found = append(found, check.New("LWW026", "", top.MembersEvidence(),
			"The cluster has %d voting members, so a quorum needs %d, but only %d of the analyzed nodes can vote%s. %s"+
				"No leader can be elected, and the most advanced log may be missing committed entries.",
			len(g.Addr), need, len(voters), prose.If(len(voters) > 0, " (%s)", prose.Join(state.Names(voters))),
			prose.If(len(withoutVote) > 0, "%s %s no vote. ", prose.Join(withoutVote),
				prose.Verb(len(withoutVote), "is a learner and has", "are learners and have"))).With(ondisk.LacksQuorum))
		return found
	}
	voters = lists.Where(voters, fit)
	if len(voters) < need {
		return found // the plan makes a majority of copies
	}
	if !slices.Contains(voters, top) || further(g, top) {
		return found // it does not lead with the log that it has
	}
	slices.SortStableFunc(voters, func(a, b *ondisk.Model) int { return cmp.Compare(agrees[b], agrees[a]) })
	certain := agrees[voters[need-1]]
	isReplicating := top == g.Leader() // its followers were read at other times
	if p := top.Position(); p.Index > certain && top.Layout == ondisk.LayoutServer && !isReplicating {
		holders := lists.Where(voters, func(m *ondisk.Model) bool { return agrees[m] > certain })
		found = append(found, check.New("LWW023", top.Name, top.End(),
			"Only %s %s %s, but a quorum needs %d nodes. The entries may have been committed together with a missing member. "+
				"They survive if %s leads first.",
			prose.Join(state.Names(holders)), prose.Verb(len(holders), "has", "have"), prose.Range("entry", certain+1, p.Index), need, top.Name))
	}
	rest := state.Names(lists.Where(voters, func(m *ondisk.Model) bool { return m != top }))
	found = append(found, check.New("LWW027", "", top.End(),
		"Start %s and any %d of %s: they form a quorum of the %d members. No log is ahead of that of %s, so let it become the leader.",
		top.Name, need-1, prose.Join(rest), len(g.Addr), top.Name))
	return found
}

// wholeLog reports whether a node has entries, and all of them can be read.
func wholeLog(m *ondisk.Model) bool { return m.Log.HasEntries && m.Sound() }

// fit reports whether a node can serve with the tables that it has.
func fit(m *ondisk.Model) bool { return !m.Problems.Has(ondisk.MissingCommits | ondisk.NoTables) }

// replaceable reports whether a node can become a copy of another one, and vote.
func replaceable(g *state.Group, m *ondisk.Model) bool {
	return slices.ContainsFunc(g.Servers(), func(o *ondisk.Model) bool {
		return o != m && wholeLog(o) && fit(o) && g.Copies(m, o)
	})
}

// further reports whether another log of the same history goes on after that of a
// node.
func further(g *state.Group, top *ondisk.Model) bool {
	return slices.ContainsFunc(g.Servers(), func(m *ondisk.Model) bool {
		return wholeLog(m) && state.Order(m, top) > 0 && g.Fork(m, top) == nil
	})
}
