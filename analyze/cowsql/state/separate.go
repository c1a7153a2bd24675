package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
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

func IsVoterIn(c *cowsql.Configuration, id uint64) bool {
	s := serverIn(c, id)
	return s != nil && IsVoter(*s)
}

// knows reports whether the member's own files have ever listed the other one.
func (m *Member) knows(o *Member) bool {
	return slices.ContainsFunc(m.EveryConfiguration(), func(c cowsql.Configuration) bool { return serverIn(&c, o.ID) != nil })
}

// separation returns the fork between a member that has run on after a recovery, and one that was left out and may have
// acknowledged other writes. Equal entries after the first difference do not end it: in equal terms, Raft splices the two logs.
func (g *Register) separation(recovered, leftOut *Member) (f Fork, ok bool) {
	r := g.Relation(recovered, leftOut)
	if r.Shift != 0 || r.Equal == 0 || len(r.Diffs) == 0 {
		return f, false
	}
	first := r.Diffs[0].First
	excludes := func(c ondisk.ConfigurationAt) bool {
		isOwnToo := slices.ContainsFunc(leftOut.Log.Configurations(), func(own ondisk.ConfigurationAt) bool { // as after "cluster edit" on a standby
			return own.Index >= first && leftOut.Log.MadeBy(own.Index) && ondisk.ServersChanged(own.Configuration, c.Configuration) == 0
		})
		return c.Index >= first && recovered.Log.MadeBy(c.Index) && !IsVoterIn(&c.Configuration, leftOut.ID) && !isOwnToo
	}
	hasWrites := func(m *Member) bool { return m.Log.CommandsIn(first, m.Log.End) > 0 }
	bothWrote := hasWrites(recovered) && hasWrites(leftOut)
	ok = slices.ContainsFunc(recovered.Log.Configurations(), excludes) && bothWrote &&
		(leftOut.Committed() >= first || g.mayBeOnOwnMajority(leftOut, first))
	f = Fork{Kind: SplitBrain, Diff: Span{first, r.To}}
	walkBoth(recovered.Log, leftOut.Log, first, r.To, func(_ uint64, x, y ondisk.Digest) {
		f.IsSpliced = f.IsSpliced || x.Type == cowsql.Command && x.Size >= leastPage && x.Same(y)
	})
	return f, ok
}

// mayBeOnOwnMajority reports whether a majority of the voters in the member's own configuration may hold its entry at an index.
func (g *Register) mayBeOnOwnMajority(m *Member, index uint64) bool {
	c := m.VotesIn()
	if c == nil {
		return false
	}
	want, _, _ := m.Log.At(index)
	holders := lists.Where(c.Servers, func(s cowsql.Server) bool {
		o := g.Owner(s)
		if o == nil {
			return IsVoter(s)
		}
		d, _, ok := o.Log.At(index)
		return IsVoter(s) && ok && d.Same(want)
	})
	return len(holders) > c.Voters()/2
}

// missedConfiguration returns the fork between logs that snapshots have left without a common entry: a has committed
// a configuration at an index up to which b has committed too, and b still has an older one.
func missedConfiguration(a, b *Member) (f Fork, ok bool) {
	index, ofA := a.Configuration()
	older, ofB := b.Configuration()
	differ := ofA != nil && ofB != nil && older < index && !ofA.Equal(*ofB)
	hasWholeLog := b.Load.Starts() && b.Load.LastIndex >= index && b.Log.Floating == "" && len(b.Log.Holes) == 0
	ok = differ && min(a.Committed(), b.Committed()) >= index &&
		hasWholeLog && b.knows(a)
	return Fork{Kind: OtherVoters, Diff: Span{index, index}}, ok
}

// separateClusters returns the fork between two members that have run in clusters of their own.
func (g *Register) separateClusters(a, b *Member) (Fork, bool) {
	for _, pair := range [][2]*Member{{a, b}, {b, a}} {
		f, ok := g.separation(pair[0], pair[1])
		if !ok && g.Relation(a, b).Equal == 0 {
			f, ok = missedConfiguration(pair[0], pair[1])
		}
		if ok {
			f.A = a
			f.B = b
			return f, true
		}
	}
	return Fork{}, false
}

// seatOtherSide gives the members of the other side of a split brain the roles that they have there.
func (g *Parting) seatOtherSide() {
	for _, m := range g.Members {
		isSplit := func(f Fork) bool { return f.isSplitBrain() && f.Loser != m && f.Between(m, g.RefNode) }
		if !m.IsSpare() && m.Node.Member != "no" || !slices.ContainsFunc(g.Forks, isSplit) {
			continue
		}
		_, own := m.Configuration()
		if s := serverIn(own, m.ID); s != nil {
			m.Server = s
			m.OwnMembers = own
			m.Node.Member = "yes"
			m.Node.Role = s.Role.String()
		}
	}
}

// IsLeftOut reports whether a recovery took the vote of a server, and it has not replicated since. Its old directory still
// makes it a voter. Incus lists such a server as a spare again, after some time.
func (g *Register) IsLeftOut(s cowsql.Server) bool {
	if g.RefNode == nil || !g.RefNode.Log.Reconfigured() {
		return false
	}
	wasVoter := false
	if snapshot := g.RefNode.NewestSnapshot(); snapshot != nil {
		wasVoter = IsVoterIn(&snapshot.Meta.Meta.Configuration, s.ID)
	}
	isLeftOut := false
	for _, c := range g.RefNode.Log.Configurations() {
		listed := serverIn(&c.Configuration, s.ID)
		replicates := listed != nil && listed.Role != cowsql.Spare
		isLeftOut = !replicates && (isLeftOut || wasVoter && g.RefNode.Log.MadeBy(c.Index))
		wasVoter = IsVoterIn(&c.Configuration, s.ID)
	}
	return isLeftOut
}

// termGap is more elections than the voters that a recovery leaves out will hold by themselves.
const termGap = 1000

// RecoveryTerm returns the term of a new configuration. Servers that keep their old directories can hold elections without the
// others. If they reached the same term, Raft would take their entries for those of the repaired log, and splice the two.
func (g *Register) RecoveryTerm() uint64 {
	keepOldLogs := g.Reference != nil &&
		len(lists.Where(g.Reference.Servers, func(s cowsql.Server) bool { return IsVoter(s) && g.Owner(s) == nil })) > g.Reference.Voters()/2
	keepOldLogs = keepOldLogs || g.IsRestore() && !g.IsSoleVoter() // the hosts have had elections since the backup
	return g.HighestTerm() + 1 + uint64(rank.Int(keepOldLogs)*(termGap-1))
}
