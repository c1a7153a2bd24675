package logs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Replay is the transactions in archived binary logs that follow a backup.
type Replay struct {
	Logs         []*Log // those with transactions to replay
	Start        int64  // offset in the first
	End          mariabackup.LogPosition
	Transactions uint64
	Time         time.Time // of the last one

	Seqno        uint64 // of the last one that has one; 0 unless they continue the backup's seqnos
	WithoutSeqno uint64 // transactions after that one: the logs have no seqnos for schema changes
	Unlogged     uint64 // seqnos up to Seqno that are no transaction in the logs

	Filters       rowlog.Filters
	FirstTime     time.Time // of the first transaction
	Last          Transaction
	Databases     []DatabaseChange
	Unmet         []Need // of its transactions, and of the one before which it ends for that reason
	announced     uint64 // seqnos that a load of lastwrite is still to leave out of the log
	EndsInOpenLog bool   // its server may still be writing to the last log

	// StopGTIDs has the last GTID of each replayed domain if the server's decoder cannot stop at an offset, and is "" otherwise.
	StopGTIDs  string
	neighbours []*file // have parts of the transactions
}

func (r *Replay) addNeighbours(files []*file) {
	for _, f := range files {
		if !slices.ContainsFunc(r.neighbours, f.isNamedLike) {
			r.neighbours = append(r.neighbours, f)
		}
	}
}

func (f *file) isNamedLike(other *file) bool { return f.Name == other.Name }

// Files returns the logs for the decoder, and the others in which it will look. locate finds a file on the disk.
func (r *Replay) Files(locate func(e *pathlist.Entry, compressions []string) analyze.KeptFile) (decoded, neighbours []analyze.KeptFile) {
	keep := func(f *file) analyze.KeptFile {
		kept := locate(f.Entry, f.Compressions)
		kept.LogName = prose.If(f.format.isOneStream, "%s", f.Name)
		return kept
	}

	own := lists.Map(r.Logs, func(l *Log) *file { return l.file })
	others := lists.Where(r.neighbours, func(f *file) bool { return !slices.ContainsFunc(own, f.isNamedLike) })
	return lists.Map(own, keep), lists.Map(others, keep)
}

// Describe says how far a replay reaches: "seqno 1,345", or else its GTID or its log position.
func (r *Replay) Describe() string {
	if r.Seqno > 0 && r.WithoutSeqno == 0 {
		return prose.Seqno(r.Seqno)
	}
	return DescribePosition(r.End)
}

// The load of an undo creates its procedures and triggers without logging them, but Galera gives each a seqno. So it first logs
// their number. Otherwise those seqnos would look like writes of other nodes that the log lacks.

// AnnounceUnlogged returns that statement, for a table of the load.
func AnnounceUnlogged(table string, statements int) string {
	return fmt.Sprintf("ALTER TABLE %s COMMENT 'lastwrite_unlogged_%d'", table, statements)
}

var announcement = regexp.MustCompile(`ALTER TABLE lastwrite_[0-9a-f]{8}_work\.\w+ COMMENT 'lastwrite_unlogged_(\d{1,3})'$`)

// announcedBy returns the number in such a statement, and 0 for any other query event.
func announcedBy(e *binlog.Event) uint64 {
	const longest = 120
	m := announcement.FindSubmatch(e.Body[max(0, len(e.Body)-longest):])
	if m == nil {
		return 0
	}
	n, _ := strconv.ParseUint(string(m[1]), 10, 64) // it has only digits
	return n
}

// countUnlogged takes the seqnos that are missing before a transaction.
func (r *Replay) countUnlogged(missing uint64) {
	explained := min(r.announced, missing)
	r.announced -= explained
	r.Unlogged += missing - explained
}

// followLoad keeps an announcement until its load has ended. What is left then must not excuse later gaps.
func (r *Replay) followLoad(x Transaction) {
	r.announced += x.announced
	if x.database.IsDropped && strings.HasPrefix(x.database.Name, "lastwrite_") && strings.HasSuffix(x.database.Name, "_work") {
		r.announced = 0
	}
}
