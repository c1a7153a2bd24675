package backups

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A Gap is a place at which the logs cannot be followed.
type Gap struct {
	Log         string // the name of the missing or damaged log
	Text        string // a clause
	IsEncrypted bool   // nothing is damaged
	IsLimit     bool   // of this program, so the log may be intact
	Begins      time.Time
	Resumes     time.Time // zero if it is not known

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
			return end.state.hasAllOf(next.before)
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
		return end.set.includes(next.previous) && next.previous.includes(end.set)
	case end.rotatesTo != "": // only the folder tells the next log from another server's
		return announced == next.number && !next.isAfterStart && l.Directory() == next.Directory()
	}

	// A log without a rotate event is followed by a start of the server. After a crash, MySQL clears the flag of the log that it
	// recovers (measured with 8.4), so a file that still has the flag was copied earlier, and may lack its end.
	return next.isAfterStart && (isShutdown || !end.isInUse)
}

// hasAllOf reports whether another state differs only by domains that it lacks. FLUSH BINARY LOGS DELETE_DOMAIN_ID drops those from the list
// of the log that it begins (MariaDB/server sql/log.cc MYSQL_BIN_LOG::rotate_and_purge).
func (s gtidState) hasAllOf(other gtidState) bool {
	for domain, g := range other {
		if s[domain] != g {
			return false
		}
	}
	return true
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
