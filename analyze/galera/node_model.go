package galera

import (
	"io/fs"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// evidenceSchema names the layout of Evidence. A change of any field below it
// that an older or newer version would misread raises the number.
const evidenceSchema = "galera/3"

// Evidence is what is in the files of one directory, and all that a bundle
// holds of it.
type Evidence struct {
	Schema     string            `json:"schema"`
	Arbitrator bool              `json:"arbitrator"`
	Layout     layout            `json:"layout"`
	State      *galera.StateFile `json:"grastate"` // nil: there is no grastate.dat
	View       *galera.ViewFile  `json:"gvwstate"` // nil: there is no gvwstate.dat
	Cache      *cache            `json:"gcache"`   // nil: there is no galera.cache
	Engine     *engine           `json:"innodb"`   // nil for arbitrators
	Log        journal           `json:"log"`
	Transfers  []transfer        `json:"transfers"`
	Unread     []parse.Damage    `json:"unread,omitempty"` // because of which such a position is not known
	Failed     []failedSet       `json:"failed"`           // GRA_*.log
	SST        string            `json:"sst"`              // marker of an unfinished state transfer, "" if there is none
	Obstacles  []obstacle        `json:"obstacles"`
	Backup     *backup           `json:"backup"` // nil unless the directory is one
	Damage     []parse.Damage    `json:"damage"`
	Tables     tableFiles        `json:"tables,omitempty,omitzero"`

	// Contents are digests of tables that Galera does not replicate, by their files in the
	// data directory.
	Contents map[string]uint64 `json:"contents,omitempty"`

	Certificate *certificate `json:"certificate,omitempty"`

	// What else the copy of a host tells.
	RunBy    string `json:"run_by,omitempty"`   // a value of --host
	Resource string `json:"resource,omitempty"` // the name that the server has there
	OwnDisk  bool   `json:"own_disk,omitempty"` // the data directory is a mount point
	Labels   bool   `json:"labels,omitempty"`   // the host has SELinux
}

// A model is one directory: what is in its files, and what follows from
// that alone.
type model struct {
	Evidence
	Node *analyze.Node
	FS   fs.FS  // rooted at the host root of the node
	Data string // data directory below it
	analyze.Tree
	Pages  []tablespace      // that a deep run has checked, by path
	Copies []innodb.PageCopy // in the doublewrite files of MySQL, of a deep run

	reads    tableReads
	hasPages bool // FS has the tablespaces, as that of a bundle does not
	// WithGap is the engine as it was read, if Engine is its state at the gap of the redo log: see continueFromGap.
	WithGap *engine

	Sightings []sighting // every configuration that its cache and its log show, by seqno
	Condition condition
	Why       string      // one sentence on the condition
	UUID      galera.UUID // of the history that the data belongs to, zero if none
	Lost      []string    // tablespaces that are gone or empty here, and that another node has
	Span      bounds
	Forks     map[string]uint64 // by node: the seqno from which only views show a split brain with it
	Problems  check.Problems    // of the node checks

	// IsReinstated says that the saved position was invalidated, and the node is a candidate all the same: see reinstate.
	IsReinstated    bool
	IsNamedByMember bool // another node has its name in a view or in wsrep_cluster_address; set only for a node without a history
}

// A change is a change of the configuration: who is a member from here on.
type change struct {
	Primary bool
	Members []peer
}

// A peer is a member as a configuration change names it.
type peer struct {
	UUID    galera.UUID // of its process
	Name    string      // wsrep_node_name
	Address string      // where clients connect; empty for an arbitrator
}

// A sighting is a configuration in force from a seqno on.
type sighting struct {
	change
	UUID   galera.UUID // of the history
	Seqno  uint64
	Source parse.Span
}

// An engine is what InnoDB says of its position.
type engine struct {
	UUID    galera.UUID // zero: no position is stored
	Seqno   int64       // -1 if none
	Printed string      // as the server's position recovery prints it, "" if it cannot
	From    string      // what the position rests on
	At      parse.Span  // the XID
	Exact   bool        // computed as the server does: redo, prepared transactions, binary log
	Clean   bool        // the redo log ends with a clean shutdown
	Missing bool        // there is no system tablespace
	Refusal string      // the server's own words when it does not open the directory
	Refused string      `json:",omitempty"` // the file that they are about, "" if a bundle of an older release does not tell
	Resized bool        `json:",omitempty"` // they compare its size with innodb_data_file_path
	Doubts  []doubt     // why the position is not exact
	Beyond  *innodb.Beyond
	GapScan *gapScan `json:",omitempty"` // nil if the pages were not compared with the gap
	Broken  bool     // pages that nothing makes good

	UndoErased bool `json:",omitempty"` // see innodb.Recovery

	Prepared []innodb.Prepared
	Settled  int64    // the position without them, -1 if none
	Holes    []uint64 // seqnos between the two that a start loses silently
	Mended   int      // torn pages that were replaced by copies

	Listed bool     `json:",omitempty"` // the dictionary could be read
	Gone   []string `json:",omitempty"` // tablespaces that it lists and no file is
	// Absent are files that InnoDB needs, beside those of tables, and that are not there.
	Absent []string `json:",omitempty"`
	// Older are tablespaces whose files lack changes that the redo log still has from
	// the time before its checkpoint, Swapped those whose files are of another table.
	Older   []string `json:",omitempty"`
	Swapped []string `json:",omitempty"`
	// NeedsTables tells that Refusal is about one of them: the server starts once they
	// are back.
	NeedsTables bool     `json:",omitempty"`
	Cut         []string `json:",omitempty"` // those that end too early
	Begun       []string `json:",omitempty"` // those that the server was making, see innodb.Recovery
	// Unwritten are missing files that the redo log creates. With Recreates, the server rebuilds them, and they are not Gone.
	Unwritten []string `json:",omitempty"`
	Recreates bool     `json:",omitempty"`

	LastFileOperation *int64 `json:",omitempty"` // see innodb.Recovery

	Checkpoint, End uint64          // LSNs of the redo log, 0 if not known
	Made            map[pageID]bool `json:"-"` // pages that were found damaged or blank and that the log makes again

	Version string
	Pending bool `json:",omitempty"` // later releases refuse the redo log, see innodb.Log
	Damage  []parse.Damage
}

// A doubt is one reason why a position is a bound only.
type doubt struct {
	Text string // its cause; bundles have it under this name
	At   parse.Span
}

func (d doubt) cause() innodb.Cause { return innodb.Cause(d.Text) }

// A transfer is the position that a state transfer or a backup left behind.
type transfer struct {
	File  string
	UUID  galera.UUID
	Seqno int64
}

// A failedSet is a write set that failed to apply and was saved.
type failedSet struct {
	File  string
	Seqno uint64
}

// A journal is what the error log says of the last run, and which histories
// it has seen.
type journal struct {
	File         string
	Version      string // of the server
	ClusterName  string
	Name         string // wsrep_node_name
	UUID         galera.UUID
	Histories    []galera.UUID  // every group UUID, in the order of their first appearance
	Bounds       []statement    // positions that the server stated
	Views        []sighting     // configurations that it printed
	Inconsistent *statement     // it left as inconsistent in its last run
	Votes        []statement    // lines of votes on that seqno
	LostQuorum   *statement     // the last component was not primary
	LeftPrimary  bool           `json:",omitempty"` // it began its shutdown in a Primary Component with other members
	Bootstrapped *statement     // made primary by hand in its last run
	Restored     bool           `json:",omitempty"` // the last primary component of that kind came about by itself
	FullDisk     *statement     // the last line about a full disk in its last run
	Unfinished   *statement     `json:",omitempty"`          // a state transfer to this node began here, and nothing says that it ended well
	Unreplicated *unreplicated  `json:",omitempty"`          // it served without Galera, and nothing has repaired that since
	Upgraded     *unreplicated  `json:",omitempty"`          // a run without Galera that mariadb-upgrade explains
	Since        time.Time      `json:",omitempty,omitzero"` // the first line with a time
	Copied       time.Time      `json:",omitempty,omitzero"` // its last full state transfer
	Option       *refusedOption `json:",omitempty"`          // of which the last start died
	Failures     []failedTransfer
	Moments      []analyze.Moment // without the node
}

// A statement is one line of the error log.
type statement struct {
	parse.Span
	Quote string
	UUID  galera.UUID
	Seqno int64
}

// A condition says what a data directory is worth.
type condition uint8

const (
	sound        condition = iota // a complete database with a position
	schemaChange                  // sound, but grastate.dat lost its UUID in a schema change
	stateLost                     // sound, but grastate.dat has no UUID or is not there
	backwards                     // the redo log is damaged in the middle: the server starts in the past
	inconsistent                  // the cluster expelled it
	incomplete                    // a state transfer did not finish
	fresh                         // it never joined
	arbitrator                    // a vote, no data
)

// usable reports whether the data may be continued from.
func (c condition) usable() bool { return c == sound || c == schemaChange || c == stateLost }

func (m *model) name() string { return m.Node.Name }

// clean reports whether the server was shut down: InnoDB and the provider.
func (m *model) clean() bool { return m.Engine != nil && m.Engine.Clean && m.View == nil }

// claims returns the position that grastate.dat states.
func (m *model) claims() (u galera.UUID, seqno int64, ok bool) {
	if !provider.HasPosition(m.State) {
		return galera.UUID{}, -1, false
	}
	return m.State.UUID, m.State.Seqno, true
}

// safe reports whether the provider would allow a bootstrap.
func (m *model) safe() bool { return provider.AllowsBootstrap(m.State) }

// A failedTransfer is a state transfer that its donor gave up.
type failedTransfer struct {
	statement
	Donor, Joiner string
	// Missing is a seqno that the donor's write-set cache did not hold any more,
	// 0 if that was not the reason.
	Missing int64
}

// refusal is the error that ends a start which the provider allows, "" if there is none.
func (m *model) refusal() string {
	if why := m.Problems.Refusal(); why != "" || m.hasPrivileges() {
		return why
	}
	return noPrivileges // of an empty or incomplete directory, which has its own finding
}

// stuck reports whether no repair in place makes the server start.
func (m *model) stuck() bool { return m.Problems.Has(check.BlocksStart) }

// hasLostData reports whether the node lacks data that its position counts. An older
// node that is intact is then worth a second plan.
func (m *model) hasLostData() bool { return len(m.Problems.Losses()) > 0 }
