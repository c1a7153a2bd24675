package backups

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Gap is a place at which the logs cannot be followed.
type Gap struct {
	Log         string // the name of the missing or damaged log
	Text        string // a clause
	IsEncrypted bool   // nothing is damaged
	IsLimit     bool   // of this program, so the log may be intact
	// IsUnsupported says that the limit is in the content, so another copy of the log does not help.
	IsUnsupported bool
	Begins        time.Time
	Resumes       time.Time      // zero if it is not known
	Names         []analyze.Name // the databases and tables in Text

	restart logRun // the run that begins there, nil if the gap is inside one
}

// Overlaps reports whether transactions of a period may be missing. A bound that is zero is open.
func (g *Gap) Overlaps(from, to time.Time) bool {
	isEarlier := !g.Resumes.IsZero() && g.Resumes.Before(from)
	isLater := !to.IsZero() && g.Begins.After(to)
	return !isEarlier && !isLater
}

// clockTolerance is how far the times of two events may differ that a server writes together.
const clockTolerance = 2 * time.Second

// isContinuedBy is the test of continuity for all commands. It reports whether no transaction is missing between two logs.
func (l *Log) isContinuedBy(ctx context.Context, next *Log) bool {
	end := l.ending(ctx)
	if !end.isIntact() || !next.hasHeader { // mariadb-binlog stops there
		return false
	}

	// A rotation writes its event and the header of the next log together, whatever the clock or the session's timestamp says.
	sinceRotation := time.Duration(int64(next.startedAt)-int64(end.closedAt)) * time.Second
	_, announced := binlog.SplitName(end.rotatesTo) // a job may have renamed the files
	isRotation := announced == next.number && l.serverID == next.serverID && sinceRotation.Abs() <= clockTolerance
	isShutdown := end.isClosed && end.rotatesTo == ""
	isNextNumber := next.number == l.number+1

	// MariaDB gives every transaction a GTID, so a missing log without transactions is no gap. The same GTIDs recur after a
	// reset, so an older log needs more than those.
	if end.state != nil && next.before != nil {
		isRestart := isShutdown && next.isAfterStart && isNextNumber
		if isRotation {
			return end.state.HasAllOf(next.before)
		}
		return maps.Equal(end.state, next.before) && (isRestart || l.mayPrecede(next))
	}

	hasGTIDs := len(end.set) > 0 && !end.hasAnonymous && next.previous != nil
	switch {
	case isRotation:
		return true
	case !isNextNumber, !l.mayPrecede(next):
		return false
	case hasGTIDs:
		return end.set.Includes(next.previous) && next.previous.Includes(end.set)
	case end.rotatesTo != "": // only the folder tells the next log from another server's
		return announced == next.number && !next.isAfterStart && l.Directory() == next.Directory()
	}

	// A log without a rotate event is followed by a start of the server. After a crash, MySQL clears the flag of the log that it
	// recovers (measured with 8.4), so a file that still has the flag was copied earlier, and may lack its end.
	return next.isAfterStart && (isShutdown || !end.isInUse)
}

// mayPrecede is false if the other log is older, despite its higher number. An archive keeps such logs after RESET MASTER.
func (l *Log) mayPrecede(next *Log) bool {
	return next.Created.IsZero() || !next.Created.Before(l.Created)
}

// gapBefore returns nil if the next log of a run continues this one.
func (l *Log) gapBefore(ctx context.Context, next *Log) *Gap {
	if l.isContinuedBy(ctx, next) {
		return nil
	}

	end := l.ending(ctx)
	g := gapFrom(l.number+1, next)
	g.Begins = end.lastEvent
	if l.limit != nil {
		g.Log, g.Text, g.IsLimit = l.Name, l.describeLimit(), true
	} else if end.isTruncated || !end.isClosed && next.number == l.number+1 && next.hasHeader {
		g.Log = l.Name
		g.Text = fmt.Sprintf("%s ends early, at byte %d", l.Name, end.offset)
	}
	return g
}

// gapFrom describes why a log cannot be used in place of the one with an expected number.
func gapFrom(expected int64, next *Log) *Gap {
	g := &Gap{Resumes: next.Created}
	g.Log, g.Text = missingLogs(expected, next)
	switch {
	case expected != next.number:
	case next.limit != nil:
		g.Text, g.IsLimit = next.describeLimit(), true
	case !next.hasHeader:
		g.Text = next.Name + " is damaged at its beginning"
	default:
		g.Text = next.Name + " does not continue " + prose.If(next.before != nil, "the GTIDs of ") + "the log before it"
	}
	return g
}

func (l *Log) describeLimit() string {
	return fmt.Sprintf("%s cannot be read here (%s)", l.Name, l.limit)
}

func missingLogs(first int64, next *Log) (name, text string) {
	name = fmt.Sprintf("%s.%06d", next.series, first)
	if first+1 == next.number {
		return name, name + " is missing"
	}
	return name, fmt.Sprintf("%s to %06d are missing", name, next.number-1)
}

// gapBefore describes the start of a later run. A reset deletes the log that was open, and a restore or a load changes the
// data without logging it, so nothing shows what happened between two runs.
func (r logRun) gapBefore(ctx context.Context, later logRun) *Gap {
	first := later[0]
	cause := prose.Either(first.IsOfSeries(r.last()), "reset", "renamed")
	return &Gap{
		Log: first.Name, Begins: r.lastEvent(ctx), Resumes: first.Created, restart: later,
		Text: fmt.Sprintf("the logs were %s after %s, and begin again with %s of %s", cause, r.last().Name, first.Name, Clock(first.Created)),
	}
}

// newDecoderCheck returns nil if lastwrite itself applies the logs to a backup. It reads no dump with files for each table.
func (f *Folder) newDecoderCheck(b *Backup) *rowlog.DecoderCheck {
	if f.ForRows && !f.ForRestore && (b.Kind != Dump || !b.IsDir) {
		return nil
	}
	return &rowlog.DecoderCheck{}
}

// inspection returns how a walk has to read a log to find its first obstacle after the position of the backup.
func (f *follower) inspection(l *Log, hasStart bool) (binlog.Options, func(*binlog.Event)) {
	f.obstacle = nil // the last log has ended inside that transaction
	if f.decoder == nil {
		return binlog.Options{}, func(*binlog.Event) {}
	}

	f.decoder.IsMySQL = l.before == nil
	return binlog.Options{KeepsWhole: rowlog.NeedsWholeEvent}, func(e *binlog.Event) {
		if f.obstacle == nil && (!hasStart || e.Offset >= f.backup.Position.Offset) {
			f.obstacle = l.obstacleIn(e, f.decoder)
		}
	}
}

// obstacleIn returns nil if the server's decoder and client can replay an event.
func (l *Log) obstacleIn(e *binlog.Event, decoder *rowlog.DecoderCheck) *Gap {
	if e.Type == binlog.IncidentType { // the decoder prints a syntax error for it
		return &Gap{Log: l.Name, Text: fmt.Sprintf("the server has logged that changes are missing, in %s at byte %d", l.Name, e.Offset)}
	}
	o := decoder.Check(e)
	if o == nil {
		return nil
	}

	object := describeObject(o.Object)
	text := fmt.Sprintf("%s cannot be replayed safely: at byte %d%s it has %s", l.Name, e.Offset, prose.If(object != "", ", for %s,", object), o.Event)
	return &Gap{Log: l.Name, Text: text, IsLimit: true, IsUnsupported: true, Names: namesOf(o.Object)}
}

func describeObject(o ddl.Place) string {
	return escape.Text(o.Database + prose.If(o.Object != "", ".%s", o.Object))
}

// namesOf returns what a strict redaction has to hide of describeObject.
func namesOf(o ddl.Place) []analyze.Name {
	var names analyze.Names
	names.Add(analyze.DatabaseName, o.Database, escape.Text(o.Database))
	names.Add(analyze.TableName, o.Object, escape.Text(o.Object))
	return names.List
}

// UnreadLogs returns the gap of the logs that MariaDB writes with binlog_storage_engine=innodb, nil if the paths have none.
func (f *Folder) UnreadLogs(ctx context.Context) *Gap {
	names := lists.Map(f.innoDBLogs, func(e *pathlist.Entry) string { return path.Base(cleanPath(e)) })
	for _, server := range f.Servers() {
		if !HasWriteSetCache(ctx, server) { // the server refuses that log with Galera
			names = append(names, innoDBLogsOfServer(ctx, server)...)
		}
	}
	if len(names) == 0 {
		return nil
	}

	first, last := slices.Min(names), slices.Max(names)
	text := first + prose.If(last != first, " to %s", last) + " cannot be read: logs of binlog_storage_engine=innodb are not supported"
	return &Gap{Log: first, Text: text, IsLimit: true, IsUnsupported: true}
}

// NamesInLogs returns the databases and tables that the gaps and the notes on the logs name.
func (f *Folder) NamesInLogs() (names []analyze.Name) {
	for _, s := range f.Series {
		gaps := lists.Map(s.Periods, func(p Period) *Gap { return p.Gap })
		if s.Point != nil {
			gaps = append(gaps, s.Point.Gap)
		}
		if s.Point != nil && s.Point.Replay.filtered != nil {
			names = append(names, namesOf(*s.Point.Replay.filtered)...)
		}
		for _, g := range lists.Where(gaps, func(g *Gap) bool { return g != nil }) {
			names = append(names, g.Names...)
		}
	}
	return names
}
