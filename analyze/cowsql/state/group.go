package state

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
)

// A Member is a node while its cluster is judged.
type Member struct {
	*Model
	Server   *cowsql.Server // in the newest configuration, nil if not there
	Wrong    string         // why its data must not be trusted, "" if it may
	Branch   int            // number of its history
	Conflict uint64         // first index at which a newer term refutes its tail, 0 if none
	Copy     string         // name of the node that this is an older or equal copy of
	Dump     *Dump          // once it was looked for
	Best     *Mending       // the most that can be made of it, nil if nothing can
	Problems check.Problems // found by the node checks, before the verdict

	ReceivesNothing      bool // it answers through the leader, but its own log stands still
	HasMalformedDatabase bool // see markMalformedMembers
	IsRenumbered         bool // see hasRenumberedTail
	AwaitsReadmission    bool // see isReadmitted

	RunsShort bool // see runsWithoutStoredWrites

	IsHalfJoined  bool    // Raft lists it, but its daemon does not start: see hasFailedToJoin
	IsBeforeStart bool    // it stands for the directory as it was before a start that dropped entries
	AsFound       *Member // with IsBeforeStart: the directory as it is
	HasLaterDump  bool    // with IsBeforeStart: a later run has overwritten db.bin

	OwnMembers *cowsql.Configuration // on the other side of a split brain, where the newest configuration does not apply
	Original   *Member               // in a plan: whose files a member on a new host gets
}

func (m *Member) Name() string { return m.Node.Name }

// less orders by what was written last: term of the last entry, then index
// (src/election.c electionVote).
func (m *Member) Compare(o *Member) int {
	return cmp.Or(cmp.Compare(m.Node.Position.Term, o.Node.Position.Term), cmp.Compare(m.Node.Position.Index, o.Node.Position.Index))
}

// KeepsMore orders by how far the directories reach that can be made of two
// members: their own files, and what others have in place of what is damaged.
func (m *Member) KeepsMore(o *Member) int {
	return cmp.Or(cmp.Compare(m.Best.EndTerm, o.Best.EndTerm), cmp.Compare(m.Best.End, o.Best.End))
}

// IsSpare reports whether the member gets no data in its cluster.
func (m *Member) IsSpare() bool { return m.Server != nil && m.Server.Role == cowsql.Spare }

// IsEmptyStandby reports whether the member has no entry and no vote, as right after it
// joined. The leader sends it all data.
func (m *Member) IsEmptyStandby() bool {
	return m.Server != nil && m.Server.Role == cowsql.Standby && m.Node.Position.Index == 0
}

// TakesPart reports whether the directory is that of a member, and not an older
// copy of another one that was given.
func (m *Member) TakesPart() bool { return m.Copy == "" && m.Node.Member != "no" }

// candidate reports whether the node's data may be continued from at all.
func (m *Member) candidate() bool {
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
	Options   analyze.Options
	Members   []*Member // by name
	relations map[[2]*Member]Relation
}

// A Register knows the servers of the cluster by the newest configuration.
type Register struct {
	comparison
	Reference *cowsql.Configuration // nil if there is none
	RefIndex  uint64
	RefNode   *Member
	Absent    []cowsql.Server // of the reference, without a directory and not declared lost
	Missing   []cowsql.Server // those of them that may be ahead: voters
	Standbys  []cowsql.Server // absent standbys, if they may hold committed entries that no provided voter has
	Unnamed   int             // how many of the missing were given without an identity

	listed map[uint64]string // what nameInLists found, by the id of the server
}

// A Parting knows the differences between the logs.
type Parting struct {
	Register
	Forks []Fork
}

// A Group is a cluster that was judged.
type Group struct {
	Parting
	Serving  []*Member      // see servingMembers
	Problems check.Problems // found by the cluster checks
	Reported check.Problems // of all checks
	Verdict  analyze.Verdict
	Torn     *Member // the best one, if nobody can say which of two of its segments counts

	Destination  *Member  // of a single server that was copied from its host: where a backup is installed
	OtherSources []*Model // of a single server: its other directories and backups

	GivenObjects *appobjects.Inventory // in the file of --database; nil without it, or if they cannot be read
}

// Relation returns how two members compare; the diffs are symmetric.
func (g *comparison) Relation(a, b *Member) Relation { return g.relations[[2]*Member{a, b}] }

func (g *comparison) Member(name string) *Member {
	return lists.First(g.Members, func(m *Member) bool { return m.Name() == name })
}

// IsStarted reports whether the directory is started as the member that it is.
func (m *Member) IsStarted() bool { return m.TakesPart() && !m.Layout.Stale }
