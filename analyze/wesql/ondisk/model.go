package ondisk

import (
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// The roles of nodes.
const (
	RoleData    = "data"
	RoleLogger  = "logger"
	RoleLearner = "learner"
	RoleStore   = "objectstore"
	rolePlain   = "plain"
)

// A Model is all that is known of one node.
type Model struct {
	Name   string
	Node   *analyze.Node
	FS     fs.FS
	Data   string // data directory below the root of FS
	Layout string
	analyze.Tree

	Taken
	HasIndex bool
	Index    binlog.Index
	IndexRaw []byte

	Logs map[string]LogEvidence // by path

	Chain []*Link
	Log   Verdict

	Auto     wesql.AutoConf
	HasAuto  bool
	Conf     optionfile.Server
	Settings optionfile.Settings // that Conf was made of

	Pages pageScan // with Options.Deep
	Runs  []Run
	Bad   []BadEntry
	Large map[uint64]bool
	xids  map[uint64]uint64

	Problems check.Problems // found by the node checks

	Stripped bool // its smartengine directory is gone, and others have tables in theirs

	Where  string            // directory within the input
	Stored map[string][]byte // of a bundle, whose files have no content: the first bytes of some; nil for others
}

var (
	_ analyze.ConfiguredModel = (*Model)(nil)
	_ analyze.DataWitness     = (*Model)(nil)
	_ audit.Directory         = (*Model)(nil)
)

// A Link is one file of the log.
type Link struct {
	Path    string // below the root of the node
	Line    string // as the index has it; "" if it is not listed
	At      parse.Span
	Listed  bool
	Missing bool
	Bridge  bool // not listed, and fits between two that are
	Size    int64
	Number  int64
	LogEvidence
}

// A Verdict is how far the log of a node goes.
type Verdict struct {
	First        uint64 // first index of the first file
	Index, Term  uint64 // what a start with default options keeps
	StrictIndex  uint64
	StrictTerm   uint64
	Complete     uint64 // last index that ends a transaction
	Cut          *cut   // what a start cuts off
	Holes        []Hole
	InUse        bool // flag of the last file
	HasEntries   bool
	LastFile     *Link
	BehindLast   uint64
	BehindFirst  uint64
	BehindCount  int64
	UnlistedLast uint64 // an entry of a file that is not listed and would continue the log
}

// A cut is the tail of the last file that a start removes.
type cut struct {
	File     string
	From, To int64
	Open     bool
}

// A Hole is a place where the log lacks entries.
type Hole struct {
	First, Last uint64 // the entries that are missing; 0 if that is not known
	File        string // file that is missing or begins too late
	At          parse.Span
	Seen        bool // a start notices it
	Bridged     bool // a file that is there and not listed holds the entries
}

func (m *Model) In(name string) string { return path.Join(m.Data, name) }

func (m *Model) hasDir(name string) bool { return m.Dirs[m.In(name)] }

func (m *Model) HasFile(name string) bool { return m.Has(m.In(name)) }

// Serverless reports whether the raft rows are in smartengine: the option, else
// what the directory looks like.
func (m *Model) Serverless() bool {
	if v := m.Conf.WeSQL.Serverless; v.Set {
		return v.V
	}
	if m.Rows != nil && m.Rows.Meta != nil {
		return false
	}
	if m.Store != nil || m.HasGlob("mysql/consensus_info_") {
		return true
	}
	return m.Engine != nil && (m.Engine.HasRows || m.Engine.Tables > 1)
}

// OnStore reports whether the tables of the node are objects, so that its
// directory holds none of them.
func (m *Model) OnStore() bool {
	return m.Serverless() && m.Engine != nil && !m.Engine.Local && m.Node.Role == RoleData
}

func (m *Model) HasGlob(prefix string) bool {
	for name := range m.Sizes {
		if strings.HasPrefix(name, m.In(prefix)) {
			return true
		}
	}
	return false
}

// Logger reports whether the node keeps the log only.
func (m *Model) Logger() bool {
	if v := m.Conf.WeSQL.Logger; v.Set {
		return v.V
	}
	if e := m.Engine; e != nil && e.HasApplied {
		return e.Workers == 0 && e.Applied == 0 && !e.UserTables
	}
	if x := m.Rows; x != nil && x.HasApplied {
		return x.Workers == 0 && x.Applied == 0 && m.Redo.Clean
	}
	return false
}

// The raft rows, from InnoDB or smartengine.
type raftRows struct {
	At parse.Span `json:"at"`
	wesql.Info
	From string `json:"from"` // innodb, smartengine
}

func (m *Model) RaftRows() *raftRows {
	if m.Engine != nil && m.Engine.Info != nil {
		return m.Engine.Info
	}
	if m.Rows == nil {
		return nil
	}
	x := m.Rows.Meta
	if r := m.Redo.Meta; r != nil && (x == nil || r.Term >= x.Term) {
		x = r
	}
	if m.Redo.Rows != nil {
		x = m.Redo.Rows.Meta
	}
	if x == nil {
		return nil
	}
	return &raftRows{x.Span, x.Info, "innodb"}
}

// Applied returns the applied index as the tables have it. exact is false when
// a crash left newer values in a redo log that could not be followed.
func (m *Model) Applied() (index uint64, at parse.Span, ok, exact bool) {
	if m.Engine != nil && m.Engine.HasApplied {
		return m.Engine.Applied, m.Engine.AppliedAt, true, true
	}
	if m.Rows == nil || !m.Rows.HasApplied {
		return 0, parse.Span{}, false, false
	}
	if x := m.Redo.Rows; x != nil {
		return max(x.Applied, x.Highest), x.AppliedAt, true, true
	}
	return max(m.Rows.Applied, m.Rows.Highest), m.Rows.AppliedAt, true, m.Redo.Clean
}

// Members returns the member string that a start goes by: that of the object
// store where there is one, else the row, else the option file.
func (m *Model) Members() (wesql.Members, string) {
	if r := m.RaftRows(); r != nil && r.Members != "" {
		x, _ := wesql.ParseMembers(r.Members)
		return x, r.At.File
	}
	if c := m.StoreInfo(); c != nil {
		return c.Members, c.File
	}
	if v := m.Conf.WeSQL.ClusterInfo; v.Set {
		x, _ := wesql.ParseMembers(v.V)
		return x, m.ConfFile
	}
	return wesql.Members{}, ""
}

// StoreInfo is the membership that the node's own store keeps of it.
func (m *Model) StoreInfo() *wesql.ClusterInfo {
	id := m.Conf.WeSQL.ServerIDOnStore
	if m.Store == nil || !id.Set {
		return nil
	}
	if c, ok := m.Store.Clusters[id.V]; ok {
		return &c
	}
	return nil
}

func (m *Model) role() string {
	switch m.Layout {
	case LayoutStore:
		return RoleStore
	case LayoutPlain:
		return rolePlain
	}
	members, _ := m.Members()
	switch {
	case m.Logger():
		return RoleLogger
	case members.Position == 0 && len(members.List) == 1:
		return RoleLearner
	}
	return RoleData
}

func (m *Model) Own() string { return m.Node.Identity.Address }

// HasCluster reports whether its log or its list of members tells which cluster the
// node belongs to.
func (m *Model) HasCluster() bool {
	members, _ := m.Members()
	return len(m.Runs) > 0 || len(members.List) > 0
}

// Addresses lists every member address that the node or store names.
func (m *Model) Addresses() []string {
	var out []string
	members, _ := m.Members()
	out = append(out, members.Addresses()...)
	if m.Layout == LayoutStore {
		for _, c := range m.Store.Clusters {
			out = append(out, c.Members.Addresses()...)
		}
	}
	return out
}

func (m *Model) Position() analyze.Position { return m.Node.Position }

// A Loan is an entry of this node as the parts that replace a damaged copy. A bundle keeps it, because it cannot be computed without the log.
type Loan struct {
	Term   uint64         `json:"term"`
	Index  uint64         `json:"index"`
	Offset int64          `json:"offset"` // of the damaged copy
	End    int64          `json:"end"`
	Parts  []analyze.Part `json:"parts"`
}
