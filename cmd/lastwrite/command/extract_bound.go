package command

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
	"github.com/lastwrite/lastwrite/internal/feature/pointintime"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// parseSearchBound reads a seqno, a time, a GTID, or the position at which a transaction starts. --to includes the whole of a day or a minute.
func parseSearchBound(flag, text string, local *time.Location) (handback.Bound, error) {
	if text == "" {
		return handback.Bound{}, nil
	}

	m, err := backups.ParseMoment(text, local)
	if errors.Is(err, backups.ErrNoMoment) {
		err = errors.New("expected " + pointForms)
	}
	if err != nil {
		return handback.Bound{}, usage("%s %s: %w", flag, text, err)
	}

	if flag == "--to" && m.Length > 0 {
		m.Time = m.Time.Add(m.Length - time.Nanosecond)
	}
	bound := handback.Bound{Time: m.Time, Seqno: int64(m.Number), Position: m.Position}
	if m.GTID != nil || m.UUID != "" { // UUID:NUMBER is a seqno for Galera, and a GTID for MySQL
		bound.GTID = strings.TrimSpace(text)
	}
	return bound, nil
}

// needsLogs reports whether only binary logs have such a bound.
func needsLogs(b handback.Bound) bool { return b.Position.Log != "" || b.GTID != "" && b.Seqno == 0 }

// locateGTID replaces a GTID by the position of its transaction.
func locateGTID(ctx context.Context, logs *choice.Logs, flag string, b handback.Bound) (handback.Bound, error) {
	if b.GTID == "" || b.Seqno > 0 && logs.HasSeqnos {
		return b, nil
	}

	servers := []*backups.Sequence{logs.Sequence}
	if logs.Sequence == nil {
		servers = backups.Sequences(ctx, logs.Found)
	}
	var starts []backups.Offset
	for _, own := range servers {
		found, err := pointintime.Locate(ctx, own, b.GTID)
		if err != nil {
			return b, &exit{ExitIncomplete, err}
		}
		starts = append(starts, found...)
	}

	switch len(starts) {
	case 0:
		return b, usage("%s %s: no transaction in the binary logs has that GTID; lastwrite transactions lists them", flag, b.GTID)
	case 1:
		return handback.Bound{Position: starts[0]}, nil
	}
	return b, usage("%s %s: several transactions have that GTID; use one of %s", flag, b.GTID, oneOf(lists.Map(starts, backups.Offset.String)))
}

var errNoBound = errors.New("neither a seqno nor a time such as '2026-03-01 21:14:00Z'")

// isTimeOfDay reports whether a bound is a time without a date, such as 14:05.
func isTimeOfDay(text string) bool {
	m, err := backups.ParseMoment("2000-01-01 "+strings.TrimSpace(text), time.UTC)
	return err == nil && !m.Time.IsZero() && strings.Contains(text, ":")
}

func (o *extractOptions) hasTimeOfDay() bool { return isTimeOfDay(o.From) || isTimeOfDay(o.To) }

// searchBounds reads --from and --to. A time of day in --from is the last such time up to the newest transaction. In --to it is
// the first one after --from, or else that on the day of the newest transaction.
func (o *extractOptions) searchBounds(newest time.Time) (from, to handback.Bound, err error) {
	const day = 24 * time.Hour
	dated := func(flag, text string, near time.Time) (handback.Bound, error) {
		if isTimeOfDay(text) {
			return parseSearchBound(flag, near.UTC().Format(time.DateOnly)+" "+strings.TrimSpace(text), time.UTC)
		}
		return parseSearchBound(flag, text, time.Local)
	}

	if newest.IsZero() { // only the syntax matters yet
		newest = time.Unix(0, 0)
	}
	from, errFrom := dated("--from", o.From, newest.Add(day)) // an offset can put it on the next day of UTC
	for isTimeOfDay(o.From) && from.Time.After(newest) {
		from.Time = from.Time.Add(-day)
	}

	near := newest
	if !from.Time.IsZero() {
		near = from.Time.Add(-day)
	}
	to, errTo := dated("--to", o.To, near)
	for isTimeOfDay(o.To) && to.Time.Before(from.Time) {
		to.Time = to.Time.Add(day)
	}

	err = cmp.Or(errFrom, errTo)
	isReversed := to.Seqno > 0 && from.Seqno > to.Seqno || !to.Time.IsZero() && from.Time.After(to.Time)
	if err == nil && isReversed {
		err = usage("--from %s is after --to %s", o.From, o.To)
	}
	return from, to, err
}

// boundsOnLastDay gives the times of day their dates, and prints them.
func (o *extractOptions) boundsOnLastDay(env Env, newestTime func() (time.Time, error)) (from, to handback.Bound, err error) {
	newest, err := newestTime()
	if err != nil {
		return from, to, &exit{ExitIncomplete, err}
	}

	from, to, err = o.searchBounds(newest)
	err = cmp.Or(err, requireZone("--from", o.From, from.Time), requireZone("--to", o.To, to.Time))
	if err == nil && isTimeOfDay(o.From) {
		printer{env.Stdout}.line("--from %s is %s.", o.From, backups.Clock(from.Time))
	}
	if err == nil && isTimeOfDay(o.To) {
		printer{env.Stdout}.line("--to %s is %s.", o.To, backups.Clock(to.Time))
	}
	return from, to, err
}

// requireZone checks a time of day once its date is known, because a zone may equal UTC only in winter.
func requireZone(flag, text string, day time.Time) error {
	if !isTimeOfDay(text) {
		return nil
	}
	if _, err := backups.ParseMoment(day.Format(time.DateOnly)+" "+strings.TrimSpace(text), time.Local); err != nil {
		return usage("%s %s: %w", flag, text, err)
	}
	return nil
}

// parseBound is parseSearchBound for the files of a node, which have no positions.
func parseBound(flag, text string) (handback.Bound, error) {
	bound, err := parseSearchBound(flag, text, time.Local)
	if _, syntax := backups.ParseMoment(text, time.Local); needsLogs(bound) || text != "" && errors.Is(syntax, backups.ErrNoMoment) {
		return handback.Bound{}, usage("%s %s: %w", flag, text, errNoBound)
	}
	return bound, err
}

// parsePosition returns the parts of SEQNO or UUID:SEQNO. Both are zero for any other text.
func parsePosition(text string) (history galera.UUID, seqno int64) {
	m, _ := backups.ParseMoment(text, time.UTC) // parseBound reports the error
	history, _ = galera.ParseUUID(m.UUID)
	return history, int64(m.Number)
}

// checkBounds refuses a position in another history, and warns of a number that is probably a time.
func (o *extractOptions) checkBounds(env Env, n *node.Sources) error {
	for _, bound := range []struct{ flag, text string }{{"--from", o.From}, {"--to", o.To}} {
		history, seqno := parsePosition(bound.text)
		if !history.IsZero() && history != n.History {
			return usage("%s %s: the history of %s is %s", bound.flag, bound.text, n.Name, n.HistoryName())
		}
		if t, isTime := timeOfNumber(seqno); isTime && history.IsZero() && seqno > n.Upper {
			printer{env.Stderr}.para(0, "WARNING: %s %d is taken as a seqno. For a time, write '%s'.", bound.flag, seqno, t)
		}
	}
	return nil
}

// timeOfNumber reads YYYYMMDD, YYYYMMDDhhmmss or a Unix time, from 2010 to 2099.
func timeOfNumber(n int64) (text string, ok bool) {
	isRecent := func(t time.Time) bool { return t.Year() >= 2010 && t.Year() < 2100 }
	for compact, layout := range map[string]string{"20060102": time.DateOnly, "20060102150405": time.DateTime} {
		if t, err := time.Parse(compact, strconv.FormatInt(n, 10)); err == nil && isRecent(t) {
			return t.Format(layout), true
		}
	}
	t := time.Unix(n, 0).UTC()
	return t.Format(time.DateTime), isRecent(t)
}
