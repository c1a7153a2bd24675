package backups

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Log is an archived binary log.
type Log struct {
	*pathlist.Entry
	Name    string    // as the server called it
	Created time.Time // of its first event that has a time; zero if there is none

	series       string // the name without the number
	number       int64
	compressions []string
	storedSize   int64
	contentSize  int64            // of a compressed log, once it is known
	endsEarly    bool             // its compressed stream is damaged
	limit        error            // of this program or this machine, if one keeps it from being read
	hasHeader    bool             // its first event is readable
	startedAt    uint32           // the time in that event. It is 0 if an applier of Galera has rotated the log
	isAfterStart bool             // a start of the server or a reset has begun it, and no rotation
	before       binlog.GTIDState // nil unless it is a log of MariaDB
	previous     binlog.GTIDSet   // nil unless it is a log of MySQL
	serverID     uint32           // of its writer
	firstAuthor  uint32           // the server_id of its first transaction, 0 if it has none
	firstOffset  int64            // of its first transaction, or else of its end
	version      string           // of its writer
	lacksGroups  bool             // no GTID event starts its transactions, as before MySQL 5.7 and MariaDB 10.0
	marks        []uint32         // the checksums of its first events, which tell servers apart that started a log in the same second
	probes       map[int64]*probe // by offset
	end          *ending          // nil until it was read to its end
	isArchived   bool             // it is in no data directory

	undatedDirectory string // see folder
}

var compressionSuffix = regexp.MustCompile(`\.(gz|zst|xz|bz2|lz4)$`)

// newLog reads the first events of a log. It returns nil for a relay log, or one that is not named like a binary log.
func newLog(ctx context.Context, e *pathlist.Entry) *Log {
	l := &Log{Entry: e, Name: serverName(e.Member)}
	if l.series, l.number = binlog.SplitName(l.Name); l.number < 0 || strings.Contains(l.series, "relay") {
		return nil
	}
	l.storedSize = e.Size
	_ = l.read(ctx, func(content io.Reader, compressions []string) error { // damage recurs if the log is needed
		const headSize, markedEvents = 1 << 20, 64
		l.compressions = compressions
		events := binlog.NewReader(content, l.Name, headSize, binlog.Options{})
		if events.Next() {
			l.readHeader(&events.Event)
		}
		if !events.Next() {
			return events.Err()
		}
		switch events.Event.Type {
		case binlog.GTIDListType:
			l.before = binlog.ParseGTIDList(events.Event.Body)
		case binlog.PreviousGTIDsType:
			l.previous = binlog.ParsePreviousGTIDs(events.Event.Body)
		}
		l.findFirstTransaction(events)
		for len(l.marks) < markedEvents && events.Next() {
			l.noteTime(&events.Event)
			l.marks = append(l.marks, crc32.ChecksumIEEE(events.Event.Body)^events.Event.Time)
		}
		return events.Err()
	})
	l.limit = cmp.Or(l.limit, l.unsupported())
	return l
}

// read passes the content to use. A failure of this program or this machine becomes the limit of the log: it shows no damage.
func (l *Log) read(ctx context.Context, use func(content io.Reader, compressions []string) error) error {
	err := read(ctx, l.Entry, use)
	if source.IsLimit(err) {
		l.limit = cmp.Or(l.limit, err)
	}
	return err
}

// readHeader takes the format description. Its field "created" is set only at a start (MariaDB/server sql/log.cc
// MYSQL_BIN_LOG::open, mysql/mysql-server sql/binlog.cc MYSQL_BIN_LOG::open_binlog: dont_set_created).
func (l *Log) readHeader(e *binlog.Event) {
	const createdAt, createdSize = 52, 4
	l.hasHeader = true
	l.startedAt = e.Time
	l.serverID = e.ServerID
	l.version = versionOf(e)
	l.isAfterStart = len(e.Body) >= createdAt+createdSize && binary.LittleEndian.Uint32(e.Body[createdAt:]) != 0
	l.noteTime(e)
}

func (l *Log) noteTime(e *binlog.Event) {
	if l.Created.IsZero() && e.Time > 0 {
		l.Created = time.Unix(int64(e.Time), 0).UTC()
	}
}

// findFirstTransaction starts at the current event.
func (l *Log) findFirstTransaction(events *binlog.Reader) {
	var g binlog.Grouper
	for more := true; more && !l.lacksGroups; more = events.Next() {
		e := &events.Event
		l.noteTime(e)
		g.Add(e)
		if g.IsOpen() {
			l.firstAuthor, l.firstOffset = e.ServerID, e.Offset
			return
		}
		l.firstOffset = e.End()
		l.lacksGroups = e.Type == binlog.QueryType
	}
}

var releaseNumber = regexp.MustCompile(`^\d+\.\d+\.\d+`)

// versionOf returns the release in a format description, "" if it has none.
func versionOf(e *binlog.Event) string {
	const at = 2
	return string(releaseNumber.Find(e.Body[min(len(e.Body), at):]))
}

// unsupported returns an error if the transactions of a log cannot be told apart. It would otherwise look empty.
func (l *Log) unsupported() error {
	if !l.lacksGroups {
		return nil
	}
	return fmt.Errorf("release %s wrote this binary log, and lastwrite reads those of MySQL 5.7, MariaDB 10.0 and later; use mysqlbinlog", l.version)
}

var datePrefix = regexp.MustCompile(`^20\d\d-?\d\d-?\d\d[-_.T:\d]*[-_.]`)

// serverName returns the name of a log without what an archiving job has added.
func serverName(file string) string {
	return datePrefix.ReplaceAllString(compressionSuffix.ReplaceAllString(path.Base(file), ""), "")
}

// SeriesOf returns the name of a binary log without its number, "" if the file is not named like one.
func SeriesOf(file string) string {
	series, number := binlog.SplitName(serverName(file))
	if number < 0 {
		return ""
	}
	return series
}

// A transaction is one event group of a log, with what its statement means for a restore.
type transaction struct {
	binlog.Transaction
	database  databaseChange
	announced uint64 // see AnnounceUnlogged
}

// walk shows the complete transactions of a log to visit, until that returns false.
func (l *Log) walk(ctx context.Context, visit func(transaction) bool) (ending, error) {
	return l.walkEvents(ctx, func(*binlog.Event) {}, visit)
}

// walkEvents is walk, and shows each event to see first.
func (l *Log) walkEvents(ctx context.Context, see func(*binlog.Event), visit func(transaction) bool) (ending, error) {
	return l.walkWith(ctx, binlog.Options{}, see, visit)
}

func (l *Log) walkWith(ctx context.Context, o binlog.Options, see func(*binlog.Event), visit func(transaction) bool) (end ending, err error) {
	if err := l.unsupported(); err != nil {
		return end, err
	}

	size := l.size(ctx)
	err = l.read(ctx, func(content io.Reader, _ []string) error {
		events := binlog.NewReader(content, l.Name, size, o)
		t := l.newTracker()
		t.end.isDamaged = l.endsEarly
		isStopped := false
		for !isStopped && events.Next() {
			see(&events.Event)
			isStopped = t.add(&events.Event) && !visit(t.end.last)
		}

		end = t.finish(events)
		if !isStopped && events.Err() == nil {
			whole := end
			l.end = &whole
		}
		return events.Err()
	})
	return end, err
}

// size returns that of the content. A compressed log is read once for it.
func (l *Log) size(ctx context.Context) int64 {
	if len(l.compressions) == 0 {
		return l.storedSize
	}

	if l.contentSize == 0 {
		_ = l.read(ctx, func(content io.Reader, _ []string) (err error) { // what precedes an error is read
			l.contentSize, err = io.Copy(io.Discard, io.LimitReader(content, math.MaxUint32))
			l.endsEarly = err != nil
			return err
		})
	}
	return l.contentSize
}

// IsOfSeries reports whether two logs differ in their numbers only.
func (l *Log) IsOfSeries(other *Log) bool { return l.series == other.series }

// Directory returns the folder of a log, for people.
func (l *Log) Directory() string { return path.Dir(cleanPath(l.Entry)) }

// folderWords returns the words of its directories that do not change from run to run.
func (l *Log) folderWords() []string { return jobWords(path.Dir(l.Place)) }

// isCopyOf reports whether two files are the same log, of which either may have only the beginning.
func (l *Log) isCopyOf(other *Log) bool {
	shared := min(len(l.marks), len(other.marks))
	haveSameState := l.before == nil || other.before == nil || maps.Equal(l.before, other.before)
	startsAlike := l.startedAt == other.startedAt && haveSameState && slices.Equal(l.marks[:shared], other.marks[:shared])
	return l.Name == other.Name && l.serverID == other.serverID && startsAlike
}
