// Package ondisk reads the directory of a Galera node, and turns its files into a Directory. It draws no conclusion about the node or its cluster.
//
// The methods of Reader open files. Those of Directory do not, so they give the same results for a directory and for its bundle.
package ondisk

import (
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// evidenceSchema names the layout of Evidence. A change of any field below it
// that an older or newer version would misread raises the number.
const evidenceSchema = "galera/3"

// Evidence is what is in the files of one directory, and all that a bundle
// holds of it.
type Evidence struct {
	Schema     string            `json:"schema"`
	Arbitrator bool              `json:"arbitrator"`
	Layout     Layout            `json:"layout"`
	State      *galera.StateFile `json:"grastate"` // nil: there is no grastate.dat
	View       *galera.ViewFile  `json:"gvwstate"` // nil: there is no gvwstate.dat
	Cache      *Cache            `json:"gcache"`   // nil: there is no galera.cache
	Engine     *Engine           `json:"innodb"`   // nil for arbitrators
	Log        ErrorLog          `json:"log"`
	Transfers  []Transfer        `json:"transfers"`
	Unread     []parse.Damage    `json:"unread,omitempty"` // because of which such a position is not known
	Failed     []FailedWriteSet  `json:"failed"`           // GRA_*.log
	SST        string            `json:"sst"`              // marker of an unfinished state transfer, "" if there is none
	Obstacles  []Obstacle        `json:"obstacles"`
	Backup     *Backup           `json:"backup"` // nil unless the directory is one
	Damage     []parse.Damage    `json:"damage"`
	Tables     TableFiles        `json:"tables,omitempty,omitzero"`

	// Contents are digests of tables that Galera does not replicate, by their files in the
	// data directory.
	Contents map[string]uint64 `json:"contents,omitempty"`

	// Recorded is the last view in the server's own tables, and Digests stand for its rows. The analysis reads them where it needs them.
	Recorded *Sighting           `json:"recorded_view,omitempty"`
	Digests  *analyze.RowDigests `json:"row_digests,omitempty"`

	Certificate *Certificate `json:"certificate,omitempty"`

	PageCheck *PageCheck `json:"page_check,omitempty"` // nil unless tables were checked within a budget

	// UpgradedTo is the version that mariadb-upgrade recorded, "" if there is none. Later releases may have run since.
	UpgradedTo string `json:"upgraded_to,omitempty"`

	// What else the copy of a host tells.
	RunBy    string `json:"run_by,omitempty"`   // a value of --host
	Resource string `json:"resource,omitempty"` // the name that the server has there
	OwnDisk  bool   `json:"own_disk,omitempty"` // the data directory is a mount point
	Labels   bool   `json:"labels,omitempty"`   // the host has SELinux
}

// A Directory is what was read of one node.
type Directory struct {
	Evidence
	Node *analyze.Node
	Data string // the data directory, below the root of the node
	analyze.Tree
	Pages  []Tablespace      // that a deep run has checked, by path
	Copies []innodb.PageCopy // in the doublewrite files of MySQL, of a deep run

	Sightings     []Sighting // every configuration that its cache and its log show, by seqno
	StateModified time.Time  // of grastate.dat, zero if there is none
	// AlterStarted is when an unfinished ALTER TABLE wrote the new definition of its table, zero if there is none.
	AlterStarted time.Time
	// WithGap is the engine as it was read, if the analysis has replaced Engine with its state at the gap of the redo log.
	WithGap *Engine
	// WholeCache is the cache as it was read, if the analysis has removed from Cache the write sets that the tables no longer have.
	WholeCache *Cache

	Late LateReader // nil for a bundle and for an arbitrator

	isDeep   bool                // Pages has every tablespace
	listings map[string][]string // for FilesIn, once Tree is complete
	links    linkTargets
	reader   *Reader
}

// A Reader fills a Directory from its files.
type Reader struct {
	*Directory
	FS    fs.FS // rooted at the host root of the node
	reads tableReads

	hasSkippedCache bool // the node has a gcache, and Cache is nil
}

// NewReader makes fsys the files of a directory.
func NewReader(d *Directory, fsys fs.FS) *Reader {
	d.reader = &Reader{Directory: d, FS: fsys}
	return d.reader
}

// ReaderOf returns the files of a directory, for the commands that read its rows and write sets. The analysis does not call it.
func ReaderOf(d *Directory) *Reader { return d.reader }

// A ViewChange is a change of the configuration: who is a member from here on.
type ViewChange struct {
	Primary bool
	Members []Peer
}

// A Peer is a member as a configuration change names it.
type Peer struct {
	UUID    galera.UUID // of its process
	Name    string      // wsrep_node_name
	Address string      // where clients connect; empty for an arbitrator
}

// A Sighting is a configuration in force from a seqno on.
type Sighting struct {
	ViewChange
	UUID   galera.UUID // of the history
	Seqno  uint64
	Source parse.Span
}

// An Engine is what InnoDB says of its position.
type Engine struct {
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
	Doubts  []Doubt     // why the position is not exact
	Beyond  *innodb.Beyond
	GapScan *GapScan `json:",omitempty"` // nil if the pages were not compared with the gap
	Broken  bool     // pages that nothing makes good

	UndoErased bool `json:",omitempty"` // see innodb.Recovery

	Prepared []innodb.Prepared
	Settled  int64    // the position without them, -1 if none
	Holes    []uint64 // seqnos between the two that a start loses silently
	Mended   int      // torn pages that were replaced by copies

	Commits *innodb.Commits `json:"-"` // nil in a bundle, which has the verdicts on its backups instead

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

// A Doubt is one reason why a position is a bound only.
type Doubt struct {
	Text string // its cause; bundles have it under this name
	At   parse.Span
}

// Cause returns Text with its type.
func (d Doubt) Cause() innodb.Cause { return innodb.Cause(d.Text) }

// A Transfer is the position that a state transfer or a backup left behind.
type Transfer struct {
	File  string
	UUID  galera.UUID
	Seqno int64
}

// A FailedWriteSet is a write set that failed to apply and was saved.
type FailedWriteSet struct {
	File  string
	Seqno uint64
}

// A ErrorLog is what the error log says of the last run, and which histories
// it has seen.
type ErrorLog struct {
	File         string    // the latest, for quotations. Ask Covers what the log proves.
	Coverage     *Coverage `json:",omitempty"` // nil without a log
	Version      string    // of the server
	ClusterName  string
	Name         string // wsrep_node_name
	UUID         galera.UUID
	Histories    []galera.UUID  // every group UUID, in the order of their first appearance
	Bounds       []LogLine      // positions that the server stated
	Views        []Sighting     // configurations that it printed
	Inconsistent *LogLine       // it left as inconsistent in its last run
	Votes        []LogLine      // lines of votes on that seqno
	Unapplied    *LogLine       `json:",omitempty"` // the write set that it could not apply when it left
	Rollbacks    []LogLine      `json:",omitempty"` // the last votes, of any run, that an error has won
	LostQuorum   *LogLine       // the last component was not primary
	LeftPrimary  bool           `json:",omitempty"` // it began its shutdown in a Primary Component with other members
	Bootstrapped *LogLine       // made primary by hand in its last run
	Restored     bool           `json:",omitempty"` // the last primary component of that kind came about by itself
	FullDisk     *LogLine       // the last line about a full disk in its last run
	Unfinished   *LogLine       `json:",omitempty"`          // a state transfer to this node began here, and nothing says that it ended well
	Unreplicated *Unreplicated  `json:",omitempty"`          // it served without Galera, and nothing has repaired that since
	Upgraded     *Unreplicated  `json:",omitempty"`          // a run without Galera that mariadb-upgrade explains
	Since        time.Time      `json:",omitempty,omitzero"` // the first line with a time
	Copied       time.Time      `json:",omitempty,omitzero"` // its last full state transfer
	LastSST      *LogLine       `json:",omitempty"`          // the position that it received then
	AbortedAhead *LogLine       `json:",omitempty"`          // its last abort with "Reversing history"; Seqno is its own
	BeforeZero   *LogLine       `json:",omitempty"`          // the last write set that it received before it entered the zero UUID
	Offered      *LogLine       `json:",omitempty"`          // the position with which its last start has looked for a cluster
	Founding     *Founding      `json:",omitempty"`          // the last history that it began
	Option       *RefusedOption `json:",omitempty"`          // of which the last start died
	Failures     []FailedTransfer
	Moments      []analyze.Moment // without the node

	// Transferred are the joiners of the transfers that succeeded. They only end the failures of an earlier log.
	Transferred []string `json:"-"`
}

// A LogLine is one line of the error log.
type LogLine struct {
	parse.Span
	Quote string
	UUID  galera.UUID
	Seqno int64
}

// IsRecovery reports whether the line has the position that a server found in its tables at a start.
func (l *LogLine) IsRecovery() bool { return serverlog.Kind(l.Field) == serverlog.RecoveredPosition }

// SavedPosition returns the position that grastate.dat states.
func (m *Directory) SavedPosition() (u galera.UUID, seqno int64, ok bool) {
	if !provider.HasPosition(m.State) {
		return galera.UUID{}, -1, false
	}
	return m.State.UUID, m.State.Seqno, true
}

// FailedFile returns the GRA file of a seqno, "" if there is none. Its name has no cluster UUID, so it may be of an earlier history.
func (m *Directory) FailedFile(seqno uint64) string {
	return lists.First(m.Failed, func(f FailedWriteSet) bool { return f.Seqno == seqno }).File
}

// VotedRollbacks returns the seqnos that the gcache shows as rolled back by a vote, and not by certification. Both set the
// same mark, so it takes a GRA file, the log, or a view. A view names only a vote that it has decided (gcs/src/gcs_group.cpp gcs_group_act_conf).
func (m *Directory) VotedRollbacks() []uint64 {
	if m.Cache == nil {
		return nil
	}

	seqnos := lists.Map(m.Failed, func(f FailedWriteSet) uint64 { return f.Seqno })
	for _, view := range m.Cache.Changes {
		if view.Group == m.Cache.UUID && view.VoteCode != 0 && view.VoteSeqno > 0 {
			seqnos = append(seqnos, uint64(view.VoteSeqno))
		}
	}
	for _, line := range m.Log.Rollbacks {
		if line.UUID == m.Cache.UUID && line.Seqno > 0 {
			seqnos = append(seqnos, uint64(line.Seqno))
		}
	}

	return lists.Where(slices.Compact(slices.Sorted(slices.Values(seqnos))), func(seqno uint64) bool {
		e, isCached := m.Cache.At(seqno)
		return isCached && e.Skipped()
	})
}

// A FailedTransfer is a state transfer that its donor gave up.
type FailedTransfer struct {
	LogLine
	Donor, Joiner string
	// Missing is a seqno that the donor's write-set cache did not hold any more,
	// 0 if that was not the reason.
	Missing int64
	// IsEnded says that the log has a later transfer to this joiner, which has succeeded.
	IsEnded bool `json:",omitempty"`
}

// endFailures marks the failures so far whose joiner has now received its transfer.
func (j *ErrorLog) endFailures(joiners ...string) {
	for i := range j.Failures {
		f := &j.Failures[i]
		f.IsEnded = f.IsEnded || slices.Contains(joiners, f.Joiner)
	}
}

// Processes returns the UUIDs of the members.
func (s *Sighting) Processes() []galera.UUID {
	return lists.Map(s.Members, func(p Peer) galera.UUID { return p.UUID })
}

// IsArbitrator reports whether a peer is garbd: it serves no clients, so it
// has no address for them (garb/garb_gcs.cpp).
func (p Peer) IsArbitrator() bool { return p.Address == "" }

// InData reports whether a path below the node's root lies in the data
// directory.
func (m *Directory) InData(p string) bool { return m.Data == "." || strings.HasPrefix(p, m.Data+"/") }
