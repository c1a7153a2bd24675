package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A recovery changes the voters without the consent of a majority. The voters that it leaves out
// still have the old configuration, and can elect a leader of their own. So the role that one side gives
// to a member of the other says nothing about its log, and a higher term on one side refutes nothing.

func serverIn(c *cowsql.Configuration, id uint64) *cowsql.Server {
	if c != nil {
		if i := slices.IndexFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == id }); i >= 0 {
			return &c.Servers[i]
		}
	}
	return nil
}

func isVoterIn(c *cowsql.Configuration, id uint64) bool {
	s := serverIn(c, id)
	return s != nil && isVoter(*s)
}

// knows reports whether the member's own files have ever listed the other one.
func (m *member) knows(o *member) bool {
	return slices.ContainsFunc(m.everyConfiguration(), func(c cowsql.Configuration) bool { return serverIn(&c, o.ID) != nil })
}

// separation returns the fork between a member that has run on after a recovery, and one that was left out and may have
// acknowledged other writes. Equal entries after the first difference do not end it: in equal terms, Raft splices the two logs.
func (g *register) separation(recovered, leftOut *member) (f fork, ok bool) {
	r := g.relation(recovered, leftOut)
	if r.Shift != 0 || r.Equal == 0 || len(r.Diffs) == 0 {
		return f, false
	}
	first := r.Diffs[0].First
	excludes := func(c configurationAt) bool {
		isOwnToo := slices.ContainsFunc(leftOut.Log.configurations(), func(own configurationAt) bool { // as after "cluster edit" on a standby
			return own.Index >= first && leftOut.Log.madeBy(own.Index) && serversChanged(own.Configuration, c.Configuration) == 0
		})
		return c.Index >= first && recovered.Log.madeBy(c.Index) && !isVoterIn(&c.Configuration, leftOut.ID) && !isOwnToo
	}
	hasWrites := func(m *member) bool { return m.Log.commandsIn(first, m.Log.End) > 0 }
	bothWrote := hasWrites(recovered) && hasWrites(leftOut)
	ok = slices.ContainsFunc(recovered.Log.configurations(), excludes) && bothWrote &&
		(leftOut.committed() >= first || g.mayBeOnOwnMajority(leftOut, first))
	f = fork{Kind: splitBrain, Diff: span{first, r.To}}
	walkBoth(recovered.Log, leftOut.Log, first, r.To, func(_ uint64, x, y digest) {
		f.IsSpliced = f.IsSpliced || x.Type == cowsql.Command && x.Size >= leastPage && x.same(y)
	})
	return f, ok
}

// mayBeOnOwnMajority reports whether a majority of the voters in the member's own configuration may hold its entry at an index.
func (g *register) mayBeOnOwnMajority(m *member, index uint64) bool {
	c := m.votesIn()
	if c == nil {
		return false
	}
	want, _, _ := m.Log.at(index)
	holders := lists.Where(c.Servers, func(s cowsql.Server) bool {
		o := g.owner(s)
		if o == nil {
			return isVoter(s)
		}
		d, _, ok := o.Log.at(index)
		return isVoter(s) && ok && d.same(want)
	})
	return len(holders) > c.Voters()/2
}

// missedConfiguration returns the fork between logs that snapshots have left without a common entry: a has committed
// a configuration at an index up to which b has committed too, and b still has an older one.
func missedConfiguration(a, b *member) (f fork, ok bool) {
	index, ofA := a.configuration()
	older, ofB := b.configuration()
	differ := ofA != nil && ofB != nil && older < index && !ofA.Equal(*ofB)
	hasWholeLog := b.Load.starts() && b.Load.LastIndex >= index && b.Log.Floating == "" && len(b.Log.Holes) == 0
	ok = differ && min(a.committed(), b.committed()) >= index &&
		hasWholeLog && b.knows(a)
	return fork{Kind: otherVoters, Diff: span{index, index}}, ok
}

// separateClusters returns the fork between two members that have run in clusters of their own.
func (g *register) separateClusters(a, b *member) (fork, bool) {
	for _, pair := range [][2]*member{{a, b}, {b, a}} {
		f, ok := g.separation(pair[0], pair[1])
		if !ok && g.relation(a, b).Equal == 0 {
			f, ok = missedConfiguration(pair[0], pair[1])
		}
		if ok {
			f.A = a
			f.B = b
			return f, true
		}
	}
	return fork{}, false
}

// seatOtherSide gives the members of the other side of a split brain the roles that they have there.
func (g *parting) seatOtherSide() {
	for _, m := range g.members {
		isSplit := func(f fork) bool { return f.isSplitBrain() && f.Loser != m && f.between(m, g.refNode) }
		if !m.isSpare() && m.Node.Member != "no" || !slices.ContainsFunc(g.forks, isSplit) {
			continue
		}
		_, own := m.configuration()
		if s := serverIn(own, m.ID); s != nil {
			m.Server = s
			m.OwnMembers = own
			m.Node.Member = "yes"
			m.Node.Role = s.Role.String()
		}
	}
}

// isLeftOut reports whether a recovery took the vote of a server, and it has not replicated since. Its old directory still
// makes it a voter. Incus lists such a server as a spare again, after some time.
func (g *register) isLeftOut(s cowsql.Server) bool {
	if g.refNode == nil || !g.refNode.Log.reconfigured() {
		return false
	}
	wasVoter := false
	if snapshot := g.refNode.newestSnapshot(); snapshot != nil {
		wasVoter = isVoterIn(&snapshot.Meta.Meta.Configuration, s.ID)
	}
	isLeftOut := false
	for _, c := range g.refNode.Log.configurations() {
		listed := serverIn(&c.Configuration, s.ID)
		replicates := listed != nil && listed.Role != cowsql.Spare
		isLeftOut = !replicates && (isLeftOut || wasVoter && g.refNode.Log.madeBy(c.Index))
		wasVoter = isVoterIn(&c.Configuration, s.ID)
	}
	return isLeftOut
}

// termGap is more elections than the voters that a recovery leaves out will hold by themselves.
const termGap = 1000

// recoveryTerm returns the term of a new configuration. Servers that keep their old directories can hold elections without the
// others. If they reached the same term, Raft would take their entries for those of the repaired log, and splice the two.
func (g *register) recoveryTerm() uint64 {
	keepOldLogs := g.reference != nil &&
		len(lists.Where(g.reference.Servers, func(s cowsql.Server) bool { return isVoter(s) && g.owner(s) == nil })) > g.reference.Voters()/2
	keepOldLogs = keepOldLogs || g.isRestore() && !g.isSoleVoter() // the hosts have had elections since the backup
	return g.highestTerm() + 1 + uint64(rank.Int(keepOldLogs)*(termGap-1))
}
