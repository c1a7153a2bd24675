package invocation

import (
	"cmp"
	"errors"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
)

// ParseSearchBound reads a seqno, a time, a GTID, or the position at which a transaction starts. --to includes the whole of a day or a minute.
func ParseSearchBound(flag, text string, local *time.Location) (handback.Bound, error) {
	if text == "" {
		return handback.Bound{}, nil
	}

	m, err := logs.ParseMoment(text, local)
	if errors.Is(err, logs.ErrNoMoment) {
		err = errors.New("expected " + PointForms)
	}
	if err != nil {
		return handback.Bound{}, Usage("%s %s: %w", flag, text, err)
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

// IsTimeOfDay reports whether a bound is a time without a date, such as 14:05.
func IsTimeOfDay(text string) bool {
	m, err := logs.ParseMoment("2000-01-01 "+strings.TrimSpace(text), time.UTC)
	return err == nil && !m.Time.IsZero() && strings.Contains(text, ":")
}

// SearchBounds reads --from and --to. A time of day in --from is the last such time up to the newest transaction. In --to it is
// the first one after --from, or else that on the day of the newest transaction.
func (o *ExtractOptions) SearchBounds(newest time.Time) (from, to handback.Bound, err error) {
	const day = 24 * time.Hour
	dated := func(flag, text string, near time.Time) (handback.Bound, error) {
		if IsTimeOfDay(text) {
			return ParseSearchBound(flag, near.UTC().Format(time.DateOnly)+" "+strings.TrimSpace(text), time.UTC)
		}
		return ParseSearchBound(flag, text, time.Local)
	}

	if newest.IsZero() { // only the syntax matters yet
		newest = time.Unix(0, 0)
	}
	from, errFrom := dated("--from", o.From, newest.Add(day)) // an offset can put it on the next day of UTC
	for IsTimeOfDay(o.From) && from.Time.After(newest) {
		from.Time = from.Time.Add(-day)
	}

	near := newest
	if !from.Time.IsZero() {
		near = from.Time.Add(-day)
	}
	to, errTo := dated("--to", o.To, near)
	for IsTimeOfDay(o.To) && to.Time.Before(from.Time) {
		to.Time = to.Time.Add(day)
	}

	err = cmp.Or(errFrom, errTo)
	isReversed := to.Seqno > 0 && from.Seqno > to.Seqno || !to.Time.IsZero() && from.Time.After(to.Time)
	if err == nil && isReversed {
		err = Usage("--from %s is after --to %s", o.From, o.To)
	}
	return from, to, err
}

// RequireZone checks a time of day once its date is known, because a zone may equal UTC only in winter.
func RequireZone(flag, text string, day time.Time) error {
	if !IsTimeOfDay(text) {
		return nil
	}
	if _, err := logs.ParseMoment(day.Format(time.DateOnly)+" "+strings.TrimSpace(text), time.Local); err != nil {
		return Usage("%s %s: %w", flag, text, err)
	}
	return nil
}
