package backups

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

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
func (r *Replay) followLoad(x transaction) {
	r.announced += x.announced
	if x.database.isDropped && strings.HasPrefix(x.database.name, "lastwrite_") && strings.HasSuffix(x.database.name, "_work") {
		r.announced = 0
	}
}
