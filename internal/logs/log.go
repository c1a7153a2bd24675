package logs

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// A Log is one copy of a binary log.
type Log struct {
	*file
	Head
	IsArchived bool // it is in no data directory

	container  container
	job        string // see Collection.JobOf
	isUnplaced bool   // nothing shows the name that its server gave it

	// What readings have found.
	probes      map[int64]*Probe // by offset
	end         *ending          // nil until it was read to its end
	definitions *Definitions
}

// A Collection opens the logs that were found together.
type Collection struct {
	// JobOf returns the same text for the directories of an archiving job that differ only in a date.
	JobOf      func(directory string) string
	IsArchived bool // they are in no data directory

	Unwritten []*pathlist.Entry // a server has allocated them for its next logs

	byJob map[string]map[string][]*Log // and by name
}

// Open reads the head of a log. It returns nil for a relay log, an unwritten one, and a file that neither begins nor is named like a log.
func (c *Collection) Open(ctx context.Context, e *pathlist.Entry) *Log {
	l := &Log{file: &file{Entry: e}, IsArchived: c.IsArchived, job: c.JobOf(path.Dir(e.Place))}
	if l.rename(serverName(e.Member)); strings.Contains(l.series, "relay") || !l.recognize(ctx) {
		return nil
	}
	if l.isUnwritten {
		c.Unwritten = append(c.Unwritten, e)
		return nil
	}

	l.ofJob = c.logsOf(l.job)
	l.ofJob[l.Name] = append(l.ofJob[l.Name], l)
	l.limit = cmp.Or(l.limit, l.unsupported())
	return l
}

func (c *Collection) logsOf(job string) map[string][]*Log {
	if c.byJob == nil {
		c.byJob = map[string]map[string][]*Log{}
	}
	if c.byJob[job] == nil {
		c.byJob[job] = map[string][]*Log{}
	}
	return c.byJob[job]
}

// Series returns the name without its number.
func (l *Log) Series() string { return l.series }

// IsOfMariaDB reports whether the head has the GTIDs of that product.
func (l *Log) IsOfMariaDB() bool { return l.State != nil }

// unsupported returns an error if the transactions of a log cannot be told apart. It would otherwise look empty.
func (l *Log) unsupported() error {
	if !l.lacksGroups {
		return nil
	}
	return fmt.Errorf("release %s wrote this binary log, and lastwrite reads those of MySQL 5.7, MariaDB 10.0 and later; use mysqlbinlog", l.Version)
}

// Glob returns the start of the names in its series, and a shell pattern for their rest.
func (l *Log) Glob() (prefix, pattern string) { return l.format.glob(l.series) }

// IsOfSeries reports whether two logs differ in their numbers only.
func (l *Log) IsOfSeries(other *Log) bool { return l.series == other.series }

// IsCopyOf reports whether two files are the same log, of which either may have only the beginning.
func (l *Log) IsCopyOf(other *Log) bool {
	ctx := context.Background() // at most, it decompresses the two files
	return l.Name == other.Name && l.startsLike(other) && (l == other || !l.container.isForkOf(ctx, other.container))
}

func (l *Log) startsLike(other *Log) bool {
	shared := min(len(l.marks), len(other.marks))
	haveSameState := l.State == nil || other.State == nil || maps.Equal(l.State, other.State)
	return l.ServerID == other.ServerID && l.StartedAt == other.StartedAt && haveSameState && slices.Equal(l.marks[:shared], other.marks[:shared])
}

// DescribeServer names the writer of a log.
func (l *Log) DescribeServer() string {
	return fmt.Sprintf("%s%s, server_id %d", prose.Either(l.IsOfMariaDB(), "MariaDB", "MySQL"), prose.If(l.Version != "", " %s", l.Version), l.ServerID)
}

// Clock writes the time of an event.
func Clock(t time.Time) string {
	if t.IsZero() {
		return "an unknown time"
	}
	return wallclock.Instant(t).String()
}

// IsLaterInJob reports whether a log has a higher number than another one in the folders of the same job.
func (l *Log) IsLaterInJob(other *Log) bool { return l.number > other.number && l.job == other.job }
