package cowsql

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A member is a node while its cluster is judged.
type member struct {
	*model
	Server   *cowsql.Server // in the newest configuration, nil if not there
	Wrong    string         // why its data must not be trusted, "" if it may
	Branch   int            // number of its history
	Conflict uint64         // first index at which a newer term refutes its tail, 0 if none
	Copy     string         // name of the node that this is an older or equal copy of
	Dump     *dump          // once it was looked for
	Best     *mending       // the most that can be made of it, nil if nothing can
	Problems check.Problems // found by the node checks, before the verdict

	ReceivesNothing      bool // it answers through the leader, but its own log stands still
	HasMalformedDatabase bool // see markMalformedMembers
	IsRenumbered         bool // see hasRenumberedTail
	AwaitsReadmission    bool // see isReadmitted

	RunsShort bool // see runsWithoutStoredWrites

	IsHalfJoined  bool    // Raft lists it, but its daemon does not start: see hasFailedToJoin
	IsBeforeStart bool    // it stands for the directory as it was before a start that dropped entries
	AsFound       *member // with IsBeforeStart: the directory as it is
	HasLaterDump  bool    // with IsBeforeStart: a later run has overwritten db.bin

	OwnMembers *cowsql.Configuration // on the other side of a split brain, where the newest configuration does not apply
	Original   *member               // in a plan: whose files a member on a new host gets
}

func (m *member) name() string { return m.Node.Name }

// less orders by what was written last: term of the last entry, then index
// (src/election.c electionVote).
func (m *member) compare(o *member) int {
	return cmp.Or(cmp.Compare(m.Node.Position.Term, o.Node.Position.Term), cmp.Compare(m.Node.Position.Index, o.Node.Position.Index))
}

// keepsMore orders by how far the directories reach that can be made of two
// members: their own files, and what others have in place of what is damaged.
func (m *member) keepsMore(o *member) int {
	return cmp.Or(cmp.Compare(m.Best.EndTerm, o.Best.EndTerm), cmp.Compare(m.Best.End, o.Best.End))
}

// isSpare reports whether the member gets no data in its cluster.
func (m *member) isSpare() bool { return m.Server != nil && m.Server.Role == cowsql.Spare }

// isEmptyStandby reports whether the member has no entry and no vote, as right after it
// joined. The leader sends it all data.
func (m *member) isEmptyStandby() bool {
	return m.Server != nil && m.Server.Role == cowsql.Standby && m.Node.Position.Index == 0
}

// takesPart reports whether the directory is that of a member, and not an older
// copy of another one that was given.
func (m *member) takesPart() bool { return m.Copy == "" && m.Node.Member != "no" }

// candidate reports whether the node's data may be continued from at all.
func (m *member) candidate() bool {
	return !m.Problems.Has(check.BlocksStart) && m.Node.Position.Index > 0
}

// A cluster is judged in four stages. Each is a type that has the one before in it,
// and a question is a method of the first stage that can answer it, so that none can
// be asked too early.
//
//	comparison  every entry has its index, and the logs are compared
//	register    which server each directory is, and who is not there
//	parting     where the logs part, and whose entries do not count
//	group       who is newest, and what there is to say about it

// A comparison knows how any two logs of a cluster compare. Nothing changes a log
// after it.
type comparison struct {
	options   analyze.Options
	members   []*member // by name
	relations map[[2]*member]relation
}

// A register knows the servers of the cluster by the newest configuration.
type register struct {
	comparison
	reference *cowsql.Configuration // nil if there is none
	refIndex  uint64
	refNode   *member
	absent    []cowsql.Server // of the reference, without a directory and not declared lost
	missing   []cowsql.Server // those of them that may be ahead: voters
	standbys  []cowsql.Server // absent standbys, if they may hold committed entries that no provided voter has
	unnamed   int             // how many of the missing were given without an identity

	listed map[uint64]string // what nameInLists found, by the id of the server
}

// A parting knows the differences between the logs.
type parting struct {
	register
	forks []fork
}

// A group is a cluster that was judged.
type group struct {
	parting
	serving  []*member      // see servingMembers
	problems check.Problems // found by the cluster checks
	reported check.Problems // of all checks
	verdict  analyze.Verdict
	torn     *member // the best one, if nobody can say which of two of its segments counts

	destination *member // of a single server that was copied from its host: where a backup is installed
}

// relation returns how two members compare; the diffs are symmetric.
func (g *comparison) relation(a, b *member) relation { return g.relations[[2]*member{a, b}] }

func (g *comparison) member(name string) *member {
	return lists.First(g.members, func(m *member) bool { return m.name() == name })
}

// isStarted reports whether the directory is started as the member that it is.
func (m *member) isStarted() bool { return m.takesPart() && !m.Layout.Stale }
