package innodb

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Files are the files of a data directory that hold its position.
type Files struct {
	System      []File // ibdata1 and so on, in the order of innodb_data_file_path
	Undo        []File // undo001 and so on
	Log         []File // ib_logfile0 and so on, or #innodb_redo/#ib_redoN by number
	Doublewrite []File // #ib_16384_0.dblwr and so on, of MySQL
	Dictionary  []File // mysql.ibd of MySQL 8; the others have theirs in the system tablespace
}

// Options say what the files themselves do not.
type Options struct {
	// PageSize is innodb_page_size in bytes, for a system tablespace whose page
	// 0 does not tell; 0 means 16384.
	PageSize int
	// Release is that of MariaDB, such as {10, 5}, zero if it is not known. What
	// a start does without a log depends on it.
	Release [2]int
	// DataFiles is innodb_data_file_path; nil if it is not known.
	DataFiles []DataFile
	// LogKeys returns keys that may be the one of an encrypted log, see
	// ParseLogKey. It is called if the log is encrypted. Nil: there are none.
	LogKeys func() [][]byte
	// KeyFiles returns files of file_key_management that are not encrypted themselves. It is
	// called if a page is encrypted. Nil: such pages are not read.
	KeyFiles func() [][]byte
	// Histories are UUIDs of the group that other files name. Where rollback
	// segments are encrypted, the log may write less than all of a UUID.
	Histories []galera.UUID
	// Exists tells whether there is a file of a tablespace that the log is
	// about. name is as in the log, such as "./mysql/gtid_slave_pos.ibd". Nil:
	// nobody can tell.
	Exists func(name string, space uint32) bool
	// Stat describes the file of such a name. Nil: Recovery.Conflicts stays empty.
	Stat func(name string) TablespaceFile
	// HasFiles tells whether a table, such as "shop/orders", has files that make the server list it.
	// Nil: Recovery.Vacated stays empty.
	HasFiles func(table string) bool
	// Resolve tells which prepared transactions a start would commit, which
	// the binary log decides; last is where the newest commit in InnoDB ends
	// there. known is false if nobody can tell. It is called if there are any.
	Resolve func(last LogPosition, p []Prepared) (committed []bool, known bool)
	// Made, if not nil, is told of every page that the log makes again or frees:
	// what a file holds there does not matter to a start.
	Made func(space, number uint32)
	// IsPrepared says that a backup tool has applied the redo log, so that none is needed.
	IsPrepared bool
}

// A DataFile is one file of innodb_data_file_path.
type DataFile struct {
	Bytes      int64 // its size when it is created
	AutoExtend bool
	Name       string
	Absent     bool // it is not there, and not among Files.System
}

// A LogPosition is a place in the binary log of the server.
type LogPosition struct {
	File   string // as the server names it, such as "./binlog.000002"; "" if not known
	Offset uint64
}

// A Bound says how a position relates to the last write of the server.
type Bound uint8

// The bounds of a position, weakest first.
const (
	None    Bound = iota // there is no position
	AtLeast              // the server has been there, and maybe further
	Exact                // the server has been there and not further
)

// String names the bound.
func (b Bound) String() string {
	return parse.Word("bound", b, "none", "at least", "exact")
}

// What MySQL says when files are missing (mysql/mysql-server storage/innobase
// os/os0file.cc os_file_handle_error_cond_exit, log/log0log.cc log_sys_init).
const (
	NoSystem = "File ./ibdata1: 'open' returned OS error 71. Cannot continue operation"
	// DamagedDictionary is what it says of a page of mysql.ibd, and crashes (measured with 8.4).
	DamagedDictionary = "Database page corruption on disk or a failed file read of page [page id: space=4294967294, page number=%d]"
	NoRedo            = "Neither found #innodb_redo subdirectory, nor ib_logfile* files in ./"
)

// A Cause is why a position is not exact.
type Cause string

// The causes that keep a position from being exact.
const (
	LogMissing       Cause = "log missing"
	LogUnreadable    Cause = "log unreadable"  // header or checkpoint is damaged
	LogNotApplied    Cause = "log not applied" // a format whose records are not applied here
	LogEncrypted     Cause = "log encrypted"
	LogIncomplete    Cause = "log incomplete"       // it ends before the state at the checkpoint
	LogDamaged       Cause = "log damaged"          // it goes on after the damage
	LogCut           Cause = "log cut short"        // its records run over the end of the file
	LogForeign       Cause = "log of other files"   // pages have changes of its time that it does not have
	PagesOlder       Cause = "pages older than log" // they lack changes that were in the files before its checkpoint
	LogMalformed     Cause = "log malformed"        // a record that no server writes
	PageAhead        Cause = "page ahead of log"    // written later than the log ends
	PageUnreadable   Cause = "page unreadable"      // damaged, and no copy of it is good
	PageEncrypted    Cause = "page encrypted"
	SpaceMissing     Cause = "tablespace missing" // an undo tablespace
	SystemMissing    Cause = "system tablespace missing"
	PreparedUnknown  Cause = "prepared transactions"
	TooManyUndoPages Cause = "too many undo logs"
)

// A Reason is one Cause with the first place that shows it.
type Reason struct {
	Cause Cause
	At    parse.Span
}

// A Prepared is a transaction that was prepared and not committed. Its seqno
// is ordered in the group.
type Prepared struct {
	Position
	At        parse.Span
	Committed bool // by Options.Resolve
	// SharesSegment says that another one is in its rollback segment, which keeps only the position of the last commit.
	SharesSegment bool `json:",omitempty"`
}

// A Beyond is what is in the log after its end: the log is damaged there,
// and a server starts in front of the damage silently.
type Beyond struct {
	First, Last uint64 // LSN of the first byte and of the one after the last
	Mtrs        int64
	// Seqno is the greatest seqno that these mini-transactions write in full, -1
	// if none: the server had come that far at least.
	Seqno int64
}

// A Recovery is the position of a data directory.
type Recovery struct {
	// Position is what mariadbd --wsrep-recover prints, or would print if
	// StartError did not keep it from starting. It is undefined if Bound is
	// None.
	Position Position
	Bound    Bound
	Reasons  []Reason // why Bound is not Exact, sorted by cause

	// Stored is the position that the pages hold without the log. The server has been
	// there even if the log is that of other files.
	Stored Position

	// Written has changes that the files of other tablespaces contain if they are of the
	// moment of the log, by space id: see Lacks.
	Written map[uint32][]PageLSN

	// LogSeqno is the greatest seqno that the log writes to rollback segments
	// whose pages cannot be read, -1 if there is none. Their history may be
	// unknown.
	LogSeqno int64

	// Settled is Position before prepared transactions are committed: every
	// transaction up to it has ended, and none after it.
	Settled Position

	// UndoErased tells that no rollback segment of one undo tablespace holds a
	// position, as after its truncation. Position may then be behind the data.
	UndoErased bool

	From Origin     // what Position rests on
	At   parse.Span // the XID: in the file that has the page, or would have after a start

	Space    Space // the system tablespace
	Log      Log
	Beyond   *Beyond // nil unless the log is damaged
	Mended   int     // torn pages that were replaced by copies of the doublewrite area
	Prepared []Prepared
	Commits  Commits

	// Tables are those of the dictionary that need a file of their own, in the
	// order of their tablespaces; nil if it cannot be read or is not up to date.
	Tables []Table
	// Shared are the tables in the system tablespace, Created those that the log
	// creates and the pages of the dictionary do not list yet.
	Shared, Created []Table
	// Discarded are the tables that may have lost their tablespace to DISCARD TABLESPACE, by name: the
	// dictionary marks them so, or the log deletes their file. Only a definition tells the latter from a DROP.
	Discarded []Table
	// Vacated is sorted by name, and empty if the dictionary cannot be read.
	Vacated []Vacated
	// Unreplaced needs Options.Stat.
	Unreplaced []Unreplaced
	// LastFileOperation is the seqno of the pages when the log last creates, renames or deletes
	// a file, nil if it does none of that.
	LastFileOperation *int64
	// Conflicts end a start as StartError does, until their files are moved away.
	Conflicts []Conflict
	// Begun names the files, such as "shop/orders.ibd", that the log creates and gives no index:
	// the server was killed while it made them, and they may be empty.
	Begun []string

	// StartError is the first [ERROR] line that a server prints which refuses to
	// open these files, without time and "[ERROR] "; "" if nothing was found
	// that would stop it.
	StartError string
	// TableMissing tells that StartError is about the file of a table, which is gone:
	// the server starts once it is back.
	TableMissing bool
	// StartErrorFile is the file that StartError is about, as Files names it.
	StartErrorFile string
	// Absent are files that InnoDB needs beside those of tables, and that are not there:
	// undo tablespaces, and files of the system tablespace after the first.
	Absent []string
	// SizeDiffers says that StartError compares a file with
	// innodb_data_file_path, which may be wrong instead.
	SizeDiffers bool
	Damage      []parse.Damage
}

func (r *Recovery) reason(c Cause, at parse.Span) {
	if !slices.ContainsFunc(r.Reasons, func(x Reason) bool { return x.Cause == c }) {
		r.Reasons = append(r.Reasons, Reason{c, at})
	}
}

// refuse notes what the server says of a file. It says no more after the first
// message.
func (r *Recovery) refuse(file, message string) {
	if r.StartError == "" && message != "" {
		r.StartError, r.StartErrorFile = message, file
	}
}

// refuseFor is refuse for files that the redo log asks for, and notes whether that of
// a table is what is missing.
func (r *Recovery) refuseFor(message string, table bool) {
	r.TableMissing = r.TableMissing || table && r.StartError == ""
	r.refuse(r.Log.File, message)
}

// Recover computes the position that a server would find in files if it were
// started on them. It reads the redo log once, and the pages that matter. The
// error is about reading or about ctx, never about content.
func Recover(ctx context.Context, files Files, o Options) (*Recovery, error) {
	r := &Recovery{Position: undefined(), Settled: undefined(), Stored: undefined(), LogSeqno: -1}
	run := &recovery{Recovery: r, files: files, options: o}
	if err := run.run(ctx); err != nil {
		return nil, err
	}
	slices.SortStableFunc(r.Reasons, func(a, b Reason) int { return cmp.Compare(a.Cause, b.Cause) })
	parse.SortDamage(r.Damage)
	return r, nil
}
