package logs

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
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

	container container
	job       string // see Collection.JobOf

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
}

// Open reads the head of a log. It returns nil for a relay log, and for a file that is not named like a binary log.
func (c *Collection) Open(ctx context.Context, e *pathlist.Entry) *Log {
	f := &file{Entry: e, Name: serverName(e.Member)}
	if f.series, f.number, f.format = identify(f.Name); f.format == nil || strings.Contains(f.series, "relay") {
		return nil
	}

	l := &Log{file: f, IsArchived: c.IsArchived, container: f.format.open(f), job: c.JobOf(path.Dir(e.Place))}
	l.Head = l.container.head(ctx)
	l.limit = cmp.Or(l.limit, l.unsupported())
	return l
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

var datePrefix = regexp.MustCompile(`^20\d\d-?\d\d-?\d\d[-_.T:\d]*[-_.]`)

// serverName returns the name of a log without what an archiving job has added.
func serverName(file string) string {
	return datePrefix.ReplaceAllString(pathlist.DecompressedName(file), "")
}

// SeriesOf returns the name of a binary log without its number, "" if the file is not named like one.
func SeriesOf(file string) string { return Offset{Log: serverName(file)}.Series() }

// IsOfSeries reports whether two logs differ in their numbers only.
func (l *Log) IsOfSeries(other *Log) bool { return l.series == other.series }

// Directory returns the folder of a log, for people.
func (l *Log) Directory() string { return path.Dir(path.Clean(filepath.ToSlash(l.Path))) }

// IsCopyOf reports whether two files are the same log, of which either may have only the beginning.
func (l *Log) IsCopyOf(other *Log) bool {
	shared := min(len(l.marks), len(other.marks))
	haveSameState := l.State == nil || other.State == nil || maps.Equal(l.State, other.State)
	startsAlike := l.StartedAt == other.StartedAt && haveSameState && slices.Equal(l.marks[:shared], other.marks[:shared])
	return l.Name == other.Name && l.ServerID == other.ServerID && startsAlike
}

// DescribeServer names the writer of a log.
func (l *Log) DescribeServer() string {
	return fmt.Sprintf("%s %s, server_id %d", prose.Either(l.IsOfMariaDB(), "MariaDB", "MySQL"), l.Version, l.ServerID)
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
