package logs

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Gap is a place at which the logs cannot be followed.
type Gap struct {
	Log         string     // the name of the missing or damaged log
	Text        prose.Text // a clause
	IsEncrypted bool       // nothing is damaged
	IsLimit     bool       // of this program, so the log may be intact
	// IsUnsupported says that the limit is in the content, so another copy of the log does not help.
	IsUnsupported bool
	IsOmission    bool // the log is intact, but needs what the backup lacks
	Begins        time.Time
	Resumes       time.Time      // zero if it is not known
	Names         []analyze.Name // the databases and tables in Text

	Restart Run // the run that begins there, nil if the gap is inside one
}

// IsFault reports whether a log is damaged or missing.
func (g *Gap) IsFault() bool { return !g.IsEncrypted && !g.IsLimit && !g.IsOmission }

// Overlaps reports whether transactions of a period may be missing. A bound that is zero is open.
func (g *Gap) Overlaps(from, to time.Time) bool {
	isEarlier := !g.Resumes.IsZero() && g.Resumes.Before(from)
	isLater := !to.IsZero() && g.Begins.After(to)
	return !isEarlier && !isLater
}

// ClockTolerance is how far the times of two events may differ that a server writes together.
const ClockTolerance = 2 * time.Second

// isContinuedBy is the test of continuity for all commands. It reports whether no transaction is missing between two logs.
func (l *Log) isContinuedBy(ctx context.Context, next *Log) bool {
	end := l.ending(ctx)
	if !end.isIntact() || !next.HasHeader { // mariadb-binlog stops there
		return false
	}

	isRotation := l.rotatesInto(end, next)
	isShutdown := end.isClosed && end.rotatesTo == ""
	isNextNumber := next.number == l.number+1
	if l.format.isOneStream && !isNextNumber { // a log without transactions has parts of later ones
		return false
	}

	// MariaDB gives every transaction a GTID, so a missing log without transactions is no gap. The same GTIDs recur after a
	// reset, so an older log needs more than those.
	if end.state != nil && next.State != nil {
		isRestart := isShutdown && next.isAfterStart && isNextNumber
		if isRotation {
			return end.state.HasAllOf(next.State)
		}
		return maps.Equal(end.state, next.State) && (isRestart || l.mayPrecede(next))
	}

	hasGTIDs := len(end.set) > 0 && !end.hasAnonymous && next.Set != nil
	switch {
	case isRotation:
		return true
	case !isNextNumber, !l.mayPrecede(next):
		return false
	case hasGTIDs:
		return end.set.Includes(next.Set) && next.Set.Includes(end.set)
	case end.rotatesTo != "": // only the folder tells the next log from another server's
		_, announced := splitName(end.rotatesTo)
		return announced == next.number && !next.isAfterStart && l.Directory() == next.Directory()
	}

	// A log without a rotate event is followed by a start of the server. After a crash, MySQL clears the flag of the log that it
	// recovers (measured with 8.4), so a file that still has the flag was copied earlier, and may lack its end.
	return next.isAfterStart && (isShutdown || !end.isInUse)
}

// rotatesInto takes the ending of the log. A rotation writes its event and the header of the next log together, whatever the clock or
// the session's timestamp says.
func (l *Log) rotatesInto(end *ending, next *Log) bool {
	sinceRotation := time.Duration(int64(next.StartedAt)-int64(end.closedAt)) * time.Second
	_, announced := splitName(end.rotatesTo) // a job may have renamed the files
	return announced == next.number && l.ServerID == next.ServerID && sinceRotation.Abs() <= ClockTolerance
}

// mayPrecede is false if the other log is older, despite its higher number. An archive keeps such logs after RESET MASTER.
func (l *Log) mayPrecede(next *Log) bool {
	return l.container.mayPrecede(next.container, next.Created.IsZero() || !next.Created.Before(l.Created))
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
	} else if end.isTruncated || !end.isClosed && next.number == l.number+1 && next.HasHeader {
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
	case !next.HasHeader:
		g.Text = next.Name + " is damaged at its beginning"
	default:
		g.Text = next.Name + " does not continue " + prose.If(next.State != nil, "the GTIDs of ") + "the log before it"
	}
	return g
}

func (l *Log) describeLimit() string {
	return fmt.Sprintf("%s cannot be read here (%s)", l.Name, l.limit)
}

func missingLogs(first int64, next *Log) (name, text string) {
	name = next.format.name(next.series, first)
	if first+1 == next.number {
		return name, name + " is missing"
	}
	if next.format.isOneStream { // its names do not end with the number
		return name, name + " to " + next.format.name(next.series, next.number-1) + " are missing"
	}
	return name, fmt.Sprintf("%s to %06d are missing", name, next.number-1)
}

// gapBefore describes the start of a later run. A reset deletes the log that was open, and a restore or a load changes the
// data without logging it, so nothing shows what happened between two runs.
func (r Run) gapBefore(ctx context.Context, later Run) *Gap {
	first := later[0]
	cause := prose.Either(first.IsOfSeries(r.Last()), "reset", "renamed")
	text := fmt.Sprintf("the logs were %s after %s, and begin again with %s of %s", cause, r.Last().Name, first.Name, Clock(first.Created))
	if first.isUnplaced {
		text = fmt.Sprintf("%s was written after %s, but nothing shows its number; give it the name that the server gave it", first.Path, r.Last().Name)
	}
	return &Gap{Log: first.Name, Begins: r.LastEvent(ctx), Resumes: first.Created, Restart: later, Text: text}
}

// DescribeObject returns the escaped name of a database or a table.
func DescribeObject(o ddl.Place) string {
	return escape.Text(o.Database + prose.If(o.Object != "", ".%s", o.Object))
}

// NamesOf returns what a strict redaction has to hide of DescribeObject.
func NamesOf(o ddl.Place) []analyze.Name {
	var names analyze.Names
	names.Add(analyze.DatabaseName, o.Database, escape.Text(o.Database))
	names.Add(analyze.TableName, o.Object, escape.Text(o.Object))
	return names.List
}
