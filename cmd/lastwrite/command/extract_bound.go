package command

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// parseSearchBound is parseBound, and also reads the position at which a transaction starts in a binary log.
func parseSearchBound(flag, text string) (handback.Bound, error) {
	file, offset, _ := strings.Cut(strings.TrimSpace(text), ":")
	if bytes, err := strconv.ParseInt(offset, 10, 64); err == nil && backups.SeriesOf(file) != "" {
		return handback.Bound{Position: backups.Offset{Log: file, Bytes: bytes}}, nil
	}
	return parseBound(flag, text)
}

// isTimeOfDay reports whether a bound is a time without a date, such as 14:05.
func isTimeOfDay(text string) bool {
	_, _, ok := parseTime("2000-01-01 " + strings.TrimSpace(text))
	return ok && strings.Contains(text, ":")
}

func (o *extractOptions) hasTimeOfDay() bool { return isTimeOfDay(o.From) || isTimeOfDay(o.To) }

// searchBounds reads --from and --to. A time of day in --from is the last such time up to the newest transaction. In --to it is
// the first one after --from, or else that on the day of the newest transaction.
func (o *extractOptions) searchBounds(newest time.Time) (from, to handback.Bound, err error) {
	const day = 24 * time.Hour
	dated := func(flag, text string, near time.Time) (handback.Bound, error) {
		if isTimeOfDay(text) {
			text = near.UTC().Format(time.DateOnly) + " " + strings.TrimSpace(text)
		}
		return parseSearchBound(flag, text)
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
	if err == nil && isTimeOfDay(o.From) {
		printer{env.Stdout}.line("--from %s is %s.", o.From, backups.Clock(from.Time))
	}
	if err == nil && isTimeOfDay(o.To) {
		printer{env.Stdout}.line("--to %s is %s.", o.To, backups.Clock(to.Time))
	}
	return from, to, err
}

// parseBound reads a seqno, UUID:SEQNO, or a time that is in UTC unless it has an offset. --to includes the whole of a day or a minute.
func parseBound(flag, text string) (handback.Bound, error) {
	if text == "" {
		return handback.Bound{}, nil
	}
	if _, seqno := parsePosition(text); seqno > 0 {
		return handback.Bound{Seqno: seqno}, nil
	}
	t, length, ok := parseTime(text)
	if !ok {
		return handback.Bound{}, usage("%s %s: neither a seqno nor a time such as '2026-03-01 21:14:00' (UTC)", flag, text)
	}
	if flag == "--to" && length > 0 {
		t = t.Add(length - time.Nanosecond)
	}
	return handback.Bound{Time: t}, nil
}

// parsePosition reads SEQNO or UUID:SEQNO. The seqno of any other text is 0.
func parsePosition(text string) (history galera.UUID, seqno int64) {
	text = strings.TrimSpace(text)
	if prefix, number, hasPrefix := strings.Cut(text, ":"); hasPrefix {
		var isUUID bool
		if history, isUUID = galera.ParseUUID(prefix); !isUUID {
			return history, 0
		}
		text = number
	}
	seqno, err := strconv.ParseInt(text, 10, 63)
	if err != nil {
		return history, 0
	}
	return history, seqno
}

// parseTime also returns the length of the day or the minute that the text names, and 0 if it has seconds.
func parseTime(text string) (t time.Time, length time.Duration, ok bool) {
	lengths := map[string]time.Duration{"": 24 * time.Hour, " 15:04": time.Minute, "T15:04": time.Minute, " 15:04:05": 0, "T15:04:05": 0}
	for clock, length := range lengths {
		for _, zone := range []string{"", " UTC", "Z07:00", " Z07:00", "Z0700", " Z0700", "Z07", " Z07"} {
			if t, err := time.Parse(time.DateOnly+clock+zone, strings.TrimSpace(text)); err == nil {
				return t, length, true
			}
		}
	}
	return t, 0, false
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
