package logs

import (
	"cmp"
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

var (
	datePrefix = regexp.MustCompile(`^20\d\d-?\d\d-?\d\d[-_.T:\d]*[-_.]`)
	dateSuffix = regexp.MustCompile(`\.(20\d\d[01]\d[0-3]\d(\d\d)?|1\d{9})$`) // a day, an hour, or seconds since 1970
)

// serverName returns the name of a log without what an archiving job has added.
func serverName(file string) string {
	return datePrefix.ReplaceAllString(pathlist.DecompressedName(file), "")
}

// SeriesOf returns the name of a binary log without its number, "" if the file is not named like one.
func SeriesOf(file string) string { return Offset{Log: serverName(file)}.Series() }

func (f *file) rename(name string) {
	f.Name = name
	f.series, f.number, f.format = identify(name)
}

// recognize reads the head of a log, and gives it the name under which its server wrote it. It reports whether the file can be a log.
func (l *Log) recognize(ctx context.Context) bool {
	byName := l.format
	if byName == nil && l.Kind != pathlist.BinaryLog {
		return false
	}
	byContent := l.readHead(ctx, cmp.Or(byName, classicFormat))
	isNamed := byName == byContent && !(l.HasHeader && dateSuffix.MatchString(l.Name))

	switch {
	case l.ownName != "":
		l.rename(l.ownName)
	case isNamed:
	case l.HasHeader && !l.isOfServer:
		return false
	case !l.nameByEvents(ctx):
		// As the first log of a series of its own, it follows no other one, and so ends every replay that may need it.
		l.rename(classicName(strings.ReplaceAll(l.Name, ":", "-"), 1))
		l.isUnplaced = true
	}
	return true
}

// readHead returns the format of the content. If none fits, the log is of the likeliest one, and damaged at its beginning.
func (l *Log) readHead(ctx context.Context, likeliest *format) *format {
	l.container = likeliest.open(l.file)
	l.Head = l.container.head(ctx)
	for _, f := range formats {
		if f == likeliest || l.HasHeader || l.ownName != "" {
			continue
		}

		c := f.open(l.file)
		if h := c.head(ctx); h.HasHeader || h.ownName != "" {
			l.container, l.Head = c, h
			return f
		}
	}
	return likeliest
}

// nameByEvents reports whether a classic log names itself. Its rotate event names the next one. Without that, only MariaDB's checkpoints
// help, which name the oldest log that a recovery needs: the log itself after a start, and else an earlier one until a second
// checkpoint follows (MariaDB/server sql/log.cc MYSQL_BIN_LOG::open and mark_xid_done).
func (l *Log) nameByEvents(ctx context.Context) bool {
	var checkpoints []string
	end, _ := l.walkEvents(ctx, func(e *binlog.Event) { // what cannot be read is reported when the log is needed
		if name, ok := binlog.ParseBinlogCheckpoint(e); ok {
			checkpoints = append(checkpoints, name)
		}
	}, func(Transaction) bool { return true })

	series, number := binlog.SplitName(end.rotatesTo)
	number--
	if number < 1 && len(checkpoints) > 0 && (l.isAfterStart || len(checkpoints) > 1) {
		series, number = binlog.SplitName(checkpoints[len(checkpoints)-1])
	}

	// The name is shown, and goes into commands.
	if number < 1 || !plainSeries.MatchString(series) {
		return false
	}
	l.rename(classicName(series, number))
	return true
}

var plainSeries = regexp.MustCompile(`^[\pL\pN_][\pL\pN_.+@-]*$`)

// PlaceUnnamed gives each log that does not name itself the name that follows the log before it. Call it after all Opens.
func (c *Collection) PlaceUnnamed(ctx context.Context) {
	for _, job := range slices.Sorted(maps.Keys(c.byJob)) {
		ofJob := c.byJob[job]
		var all []*Log
		for _, name := range slices.Sorted(maps.Keys(ofJob)) {
			all = append(all, ofJob[name]...)
		}

		unplaced := lists.Where(all, func(l *Log) bool { return l.isUnplaced && l.HasHeader })
		slices.SortStableFunc(unplaced, func(a, b *Log) int { return cmp.Compare(a.StartedAt, b.StartedAt) })
		for _, l := range unplaced {
			if names := l.possibleNames(ctx, all); len(names) == 1 { // a guess would hide a gap, or apply a log twice
				ofJob[l.Name] = slices.DeleteFunc(ofJob[l.Name], func(other *Log) bool { return other == l })
				l.rename(names[0])
				l.isUnplaced, ofJob[l.Name] = false, append(ofJob[l.Name], l)
			}
		}
	}
}

// possibleNames returns those with which a log is the copy of another one, or else directly follows one.
func (l *Log) possibleNames(ctx context.Context, all []*Log) []string {
	var copies, successors []string
	for _, other := range all {
		if other.isUnplaced || other.format != classicFormat || other.ServerID != l.ServerID {
			continue
		}
		if len(l.marks) > 0 && len(other.marks) > 0 && l.startsLike(other) {
			copies = append(copies, other.Name)
		}

		next := classicName(other.series, other.number+1)
		if len(l.ofJob[next]) == 0 && other.mayPrecede(l) && l.isProvenAfter(ctx, other, next) {
			successors = append(successors, next)
		}
	}

	if len(copies) > 0 {
		return slices.Compact(copies)
	}
	return slices.Compact(successors)
}

// isProvenAfter tests the continuity with a name. Without a rotation or GTIDs, that test trusts the numbers, which are unknown here.
func (l *Log) isProvenAfter(ctx context.Context, previous *Log, name string) bool {
	named := *l
	named.file = new(*l.file)
	named.rename(name)

	end := previous.ending(ctx)
	hasGTIDs := end.state != nil || len(end.set) > 0 && !end.hasAnonymous
	return (hasGTIDs || previous.rotatesInto(end, &named)) && previous.isContinuedBy(ctx, &named)
}
