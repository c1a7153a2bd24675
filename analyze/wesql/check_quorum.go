package wesql

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkForcedLeaders warns of the old members of a node that was forced to lead alone.
func checkForcedLeaders(g *group) (found check.Problems) {
	for _, m := range lists.Where(g.servers(), (*model).forced) {
		found = append(found, g.rivals(m, len(g.addr)-1)...)
	}
	return found
}

// rivals warns of members that are a majority without the node that leads alone, or has to.
func (g *group) rivals(alone *model, others int) check.Problems {
	if others < g.need() || alone.Layout == layoutStore {
		return nil
	}
	return check.Problems{check.New("LWW059", alone.Name, alone.membersEvidence(),
		"If %s is forced to be the only member, the other members must never start from their old directories. "+
			"Any %d of them could elect a second leader, so fence them first.", alone.Name, g.need()).With(hasRivals)}
}

// checkQuorum counts the usable copies against the number of members.
func checkQuorum(g *group) (found check.Problems) {
	top := g.top()
	if top == nil || len(g.addr) < 2 || top.Problems.Has(noTables) {
		return found
	}
	need := g.need()
	agrees := map[*model]uint64{} // how far the log of a voter is that of the newest one
	voters := lists.Where(g.servers(), func(m *model) bool {
		agrees[m] = m.position().Index
		if f := g.fork(m, top); f != nil { // it votes, and deletes what was never committed
			agrees[m] = f.Index - 1
			if g.loser(m, top, f) != m {
				return false
			}
		}
		return m.wholeLog() && g.votes(m) && (m.fit() || g.replaceable(m))
	})
	if len(voters) < need {
		found = g.rivals(top, len(g.addr)-len(voters))
		withoutVote := names(lists.Where(g.servers(), func(m *model) bool { return m.Node.Role == roleLearner }))
		found = append(found, check.New("LWW026", "", top.membersEvidence(),
			"The cluster has %d voting members, so a quorum needs %d, but only %d of the analyzed nodes can vote%s. %s"+
				"No leader can be elected, and the most advanced log may be missing committed entries.",
			len(g.addr), need, len(voters), prose.If(len(voters) > 0, " (%s)", prose.Join(names(voters))),
			prose.If(len(withoutVote) > 0, "%s %s no vote. ", prose.Join(withoutVote),
				prose.Verb(len(withoutVote), "is a learner and has", "are learners and have"))).With(lacksQuorum))
		return found
	}
	voters = lists.Where(voters, (*model).fit)
	if len(voters) < need {
		return found // the plan makes a majority of copies
	}
	if !slices.Contains(voters, top) || g.further(top) {
		return found // it does not lead with the log that it has
	}
	slices.SortStableFunc(voters, func(a, b *model) int { return cmp.Compare(agrees[b], agrees[a]) })
	certain := agrees[voters[need-1]]
	isReplicating := top == g.leader() // its followers were read at other times
	if p := top.position(); p.Index > certain && top.Layout == layoutServer && !isReplicating {
		holders := lists.Where(voters, func(m *model) bool { return agrees[m] > certain })
		found = append(found, check.New("LWW023", top.Name, top.end(),
			"Only %s %s %s, but a quorum needs %d nodes. The entries may have been committed together with a missing member. "+
				"They survive if %s leads first.",
			prose.Join(names(holders)), prose.Verb(len(holders), "has", "have"), prose.Range("entry", certain+1, p.Index), need, top.Name))
	}
	rest := names(lists.Where(voters, func(m *model) bool { return m != top }))
	found = append(found, check.New("LWW027", "", top.end(),
		"Start %s and any %d of %s: they form a quorum of the %d members. No log is ahead of that of %s, so let it become the leader.",
		top.Name, need-1, prose.Join(rest), len(g.addr), top.Name))
	return found
}

// wholeLog reports whether a node has entries, and all of them can be read.
func (m *model) wholeLog() bool { return m.log.HasEntries && m.sound() }

// fit reports whether a node can serve with the tables that it has.
func (m *model) fit() bool { return !m.Problems.Has(missingCommits | noTables) }

// replaceable reports whether a node can become a copy of another one, and vote.
func (g *group) replaceable(m *model) bool {
	return slices.ContainsFunc(g.servers(), func(o *model) bool {
		return o != m && o.wholeLog() && o.fit() && g.copies(m, o)
	})
}

// further reports whether another log of the same history goes on after that of a
// node.
func (g *group) further(top *model) bool {
	return slices.ContainsFunc(g.servers(), func(m *model) bool {
		return m.wholeLog() && order(m, top) > 0 && g.fork(m, top) == nil
	})
}
