package analyze

import (
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// How the output of mariadb-binlog or mysqlbinlog can be given to the client.
const (
	PlainDecoding    = "plain"
	FilteredDecoding = "filtered" // without its comments on tables, because a name has a line break
)

// A BackupSet says how to make a data directory of a backup as it is kept: in archives, as a chain of
// increments, and with archived binary logs.
type BackupSet struct {
	Backups []KeptBackup `json:"backups,omitempty"` // the full backup, then its increments
	Dump    *KeptDump    `json:"dump,omitempty"`    // instead of Backups
	// IsSelection says that the input has other backups, which the analysis does not see.
	IsSelection bool `json:"is_selection,omitempty"`
	// HasTarget says that the user has asked for this point, and not for the newest.
	HasTarget bool `json:"has_target,omitempty"`

	Logs         []KeptFile `json:"logs,omitempty"`  // to replay, in order
	Start        int64      `json:"start,omitempty"` // offset in the first of them
	Stop         int64      `json:"stop,omitempty"`  // offset in the last
	Transactions uint64     `json:"transactions,omitempty"`
	Reaches      prose.Text `json:"reaches,omitempty" redact:"keep"` // the time and position of the last one
	Seqno        uint64     `json:"seqno,omitempty"`                 // of the last one that has a seqno, 0 if none has
	// Decoding selects a recovery.DecoderFilter. It is "" without logs, and in a bundle whose logs were not checked for that.
	Decoding string `json:"decoding,omitempty" redact:"keep"`
	// StopGTIDs replaces Stop for .ibb logs, in which the decoder cannot stop at an offset. It has the last one of each replayed domain.
	StopGTIDs string `json:"stop_gtids,omitempty" redact:"keep"`
	// Neighbours are the other logs that have parts of the replayed transactions. The decoder looks for them next to Logs.
	Neighbours []KeptFile `json:"neighbours,omitempty"`
	// EndsInOpenLog says that a server may be appending to the last log while it is copied.
	EndsInOpenLog bool `json:"ends_in_open_log,omitempty"`
	// Prepared counts the transactions that the backup has caught in their commits. They are rolled back, unless CommitsPrepared says that its position has them.
	Prepared        int  `json:"prepared,omitempty"`
	CommitsPrepared bool `json:"commits_prepared,omitempty"`
	// Shortfall says why the set ends before the requested point or before its logs do, or has damage that the user has not accepted. It is "" otherwise.
	Shortfall prose.Text `json:"shortfall,omitempty"`
	// Obstacle has the parts of Shortfall. SetObstacle sets both.
	Obstacle Obstacle `json:"obstacle,omitzero"`
	// Time and Position are the parts of Reaches. Read them with Point.
	Time     string `json:"time,omitempty" redact:"keep"`
	Position string `json:"position,omitempty" redact:"keep"`

	// These have the verdict of verify.
	IsDeep     bool   `json:"deep,omitempty"`     // it has read all pages
	IsRejected bool   `json:"rejected,omitempty"` // the analysis then reads all pages too, so that its findings say why
	Damage     string `json:"damage,omitempty"`   // a clause about why the backup is bad, "" if it is not
	Skipped    string `json:"skipped,omitempty"`  // a clause about the newest backup, if it cannot be used

	// These are for the page of the restore. They name tables, and have no values.
	Sources  string `json:"sources,omitempty"` // the backups and logs that the point needs
	Server   string `json:"server,omitempty"`  // see Provenance
	Backup   string `json:"backup,omitempty"`
	LogRange string `json:"log_range,omitempty"`
	LastIn   string `json:"last_in,omitempty"`  // the last transaction of the point, "" if no log has it
	LeftOut  string `json:"left_out,omitempty"` // the first one after it, "" if no log has one
	Names    []Name `json:"-"`                  // the databases and tables in these

	// Destructive has a line for each replayed statement that destroys data, with the --until that stops before it.
	Destructive []string `json:"destructive,omitempty"`

	// Tables are those of the application in the backup, before the logs. A rehearsal compares its server with them.
	Tables []KeptTable `json:"-" report:"-"`

	LeftOutCount   uint64   `json:"left_out_count,omitempty"`  // the transactions that the logs have after the point
	Databases      []string `json:"databases,omitempty"`       // of the application, at the point
	ListsDatabases bool     `json:"lists_databases,omitempty"` // Databases is known
	Removes        []string `json:"removes,omitempty"`         // the databases that only the provided server has
}

// An Obstacle is why a restore gets no script until the user accepts it.
type Obstacle struct {
	Reason prose.Text `json:"reason"` // a clause
	Accept string     `json:"accept"` // a clause with the flags that ask for this very restore

	IsEarlyEnd bool `json:"early_end,omitempty"` // the restore ends before its target, or before the logs do
	IsGap      bool `json:"gap,omitempty"`       // a missing or damaged log is the reason for that
	// IsUnsupported says that the gap is a log that cannot be replayed, although it may be intact.
	IsUnsupported bool `json:"unsupported,omitempty"`
}

// SetObstacle notes why the restore needs the user's consent. The zero value changes nothing.
func (s *BackupSet) SetObstacle(o Obstacle) {
	if o.Reason != "" {
		s.Obstacle, s.Shortfall = o, o.Reason+"\n"+o.Accept
	}
}

// DescribeDamage returns the sentences about a bad backup that has decided or impairs a restore, "" if there are none. s may be nil.
func (s *BackupSet) DescribeDamage() string {
	switch {
	case s == nil:
		return ""
	case s.Damage != "":
		return "The backup is not intact: " + s.Damage + "."
	}
	return prose.If(s.Skipped != "", "The restore skips %s.", s.Skipped)
}

// Doubt says why the loss of a restore has no upper bound. s may be nil.
func (s *BackupSet) Doubt() string {
	switch {
	case s != nil && s.LeftOutCount > 0:
		return doubtOfLeftOut(s.LeftOutCount)
	case s != nil && s.Obstacle.IsGap:
		return "the logs from the gap on are not replayed, and more may have followed"
	case s != nil && s.Transactions > 0:
		return "the files do not show how much was written after the last binary log"
	}
	return "the files do not show how much was written after the backup"
}

func doubtOfLeftOut(transactions uint64) string {
	return "the binary logs have " + prose.Count(transactions, "transaction") + " after the point, and more may have followed"
}

// A RestoreSummary is what the page of a restore shows.
type RestoreSummary struct {
	Point     prose.Text `json:"point,omitempty"` // its time and position
	Time      string     `json:"-" redact:"keep"` // the parts of Point
	Position  string     `json:"-" redact:"keep"`
	IsCluster bool       `json:"cluster"`
	Hosts     []string   `json:"hosts"` // the first receives the backup
	From      string     `json:"from,omitempty"`
	Server    string     `json:"server,omitempty"`
	Backup    string     `json:"backup,omitempty"`
	Logs      string     `json:"logs,omitempty"`
	LastIn    string     `json:"last_in,omitempty"`
	LeftOut   string     `json:"left_out,omitempty"`
	Keeps     string     `json:"keeps,omitempty"`

	LeftOutCount uint64   `json:"left_out_transactions,omitempty"` // in the logs; the server may have written more
	Databases    []string `json:"databases,omitempty"`             // of the application, at the point
	Removes      []string `json:"removes,omitempty"`               // the databases that only the provided server has
	Lacks        string   `json:"lacks,omitempty"`                 // what the backup does not hold
	// Destructive has a line for each replayed statement that destroys data, with the --until that stops before it.
	Destructive []string `json:"destructive,omitempty"`
	// Advice says how to name the hosts, "" if they have names.
	Advice string `json:"advice,omitempty"`

	Source RestoreSource `json:"-" report:"-"`
}

// A RestoreSource is what a restore needs to know about its backup, whatever the hosts are.
type RestoreSource struct {
	Set     *BackupSet
	Product string
	Release [2]int // of the server that was backed up, zero if it is not known
	Bytes   int64  // of the data
}

// A KeptTable is a table in a backup.
type KeptTable struct {
	Database, Table string
	Rows            int64 // 0 if they were not counted
}

// Explains reports whether a doubt says no more than that LeftOutCount is a lower bound. s may be nil.
func (s *RestoreSummary) Explains(doubt string) bool {
	return s != nil && s.LeftOutCount > 0 && doubt == doubtOfLeftOut(s.LeftOutCount)
}

// RestoreWork is the part that a command has in a restore. Markers are files in the work directory.
type RestoreWork struct {
	ID         string // the digits with which the new cluster UUID starts
	Directory  string // the work directory on the hosts of the command
	Marker     string // exists once the command has succeeded, "" if it leaves none
	LastMarker string // exists once the first host has the promised data

	Send        string  // the command copies the backup from this machine: its code, which calls the function root
	MoveOutside string  // moves the server's files outside its data directory, from below $1 to below $2
	Confirms    *Target // as in Work
}

// A KeptDump is a complete SQL dump of all databases of a server, with its accounts.
type KeptDump struct {
	KeptFile // a compressed dump ends with a Packing without a Format

	Name      string    `json:"name,omitempty"`
	Path      string    `json:"path,omitempty"`
	Server    string    `json:"server,omitempty" redact:"keep"` // the version that it states
	IsGalera  bool      `json:"is_galera,omitempty"`            // it has the table mysql.wsrep_cluster
	Size      int64     `json:"size,omitempty"`                 // of the text, in bytes
	Completed time.Time `json:"completed,omitzero"`             // zero if it is not stated

	CompletedOn       string `json:"completed_on,omitempty" redact:"keep"` // the date as its closing line has it, "" if that is not known
	SetsStartPosition bool   `json:"sets_start_position,omitempty"`        // it assigns to wsrep_start_position

	LacksRoutines bool `json:"lacks_routines,omitempty"` // it has no stored procedures and functions, even if its server had some
	HasWideTable  bool `json:"has_wide_table,omitempty"` // InnoDB's strict mode would refuse it
	NeedsComments bool `json:"needs_comments,omitempty"` // a client that strips comments would break a trigger or an event
	LocksTooFew   bool `json:"locks_too_few,omitempty"`  // its LOCK TABLES omits the sequence of a default, so a server may refuse the rows

	HasOtherCharset bool `json:"has_other_charset,omitempty"` // its rows are not in UTF-8, as its definitions are
	HasInvalidDates bool `json:"has_invalid_dates,omitempty"` // its SQL mode would replace a day that its month lacks

	Into string `json:"-" report:"-"` // the database for a dump that selects none, "" for any other
}

// A DumpRestorer is a System that plans the restore of an SQL dump.
type DumpRestorer interface {
	// JudgeDump returns a cluster whose only node is set.Dump. It still has to pass the gate.
	JudgeDump(set *BackupSet, o Options) Cluster
}

// A KeptBackup is one run of a backup tool, or a copy of a data directory, which has no record.
type KeptBackup struct {
	KeptFile
	IsPrepared bool `json:"is_prepared,omitempty"`

	// The files of its record, and the values in them that tell it from other backups. Info and RunID may be "".
	Checkpoints string `json:"checkpoints,omitempty" redact:"keep"`
	ToLSN       string `json:"to_lsn,omitempty" redact:"keep"`
	Info        string `json:"info,omitempty" redact:"keep"`
	RunID       string `json:"run_id,omitempty" redact:"keep"`
}

// A KeptFile is the way to a file or directory that may be inside archives.
type KeptFile struct {
	Paths    []string  `json:"paths,omitempty"`    // on this machine; several for the parts of a split archive
	Packings []Packing `json:"packings,omitempty"` // the outermost first
	// LogName is the name that the decoder needs a log to have, "" if any will do.
	LogName string `json:"log_name,omitempty" redact:"keep"`

	HasCompressedFiles bool `json:"has_compressed_files,omitempty"` // a backup made with --compress
	IsPiped            bool `json:"is_piped,omitempty"`             // it was read from standard input, so Paths names no file
}

// A Packing is one archive or compressed file around a KeptFile.
type Packing struct {
	Format       string   `json:"format,omitempty" redact:"keep"`       // "tar", "zip" or "xbstream"; "" for a single compressed file
	Compressions []string `json:"compressions,omitempty" redact:"keep"` // the programs, the outer one first
	Member       string   `json:"member,omitempty"`                     // the path inside, "." for all of it
}

// A BackupSource is a Source that knows how its backups are kept.
type BackupSource interface {
	// BackupSetOf returns nil unless the directory is a backup.
	BackupSetOf(dir string) *BackupSet
}

// IsLoneRestore reports whether the cluster is a backup that was provided alone, and has the steps to restore it.
func (c *Cluster) IsLoneRestore() bool {
	return len(c.Nodes) == 1 && len(c.Plans) > 0 && c.Plans[0].Restore != nil
}
