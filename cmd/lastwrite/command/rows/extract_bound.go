package rows

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// needsLogs reports whether only binary logs have such a bound.
func needsLogs(b handback.Bound) bool { return b.Position.Log != "" || b.GTID != "" && b.Seqno == 0 }

// locateGTIDs replaces the GTIDs of both bounds. Those of --at are the same, and need one search.
func locateGTIDs(ctx context.Context, binlogs *choice.Logs, from, to handback.Bound) (first, last handback.Bound, err error) {
	first, err = locateGTID(ctx, binlogs, "--from", from)
	if err != nil || to == from {
		return first, first, err
	}

	last, err = locateGTID(ctx, binlogs, "--to", to)
	return first, last, err
}

// locateGTID replaces a GTID by the position of its transaction.
func locateGTID(ctx context.Context, binlogs *choice.Logs, flag string, b handback.Bound) (handback.Bound, error) {
	if b.GTID == "" || b.Seqno > 0 && binlogs.HasSeqnos {
		return b, nil
	}

	servers := []*logs.Sequence{binlogs.Sequence}
	if binlogs.Sequence == nil {
		servers = logs.Sequences(ctx, binlogs.Found)
	}
	var starts []pointintime.Place
	for _, own := range servers {
		found, err := pointintime.Locate(ctx, own, b.GTID)
		if err != nil {
			return b, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
		starts = append(starts, found...)
	}

	switch len(starts) {
	case 0:
		return b, invocation.Usage("%s %s: no transaction in the binary logs has that GTID; lastwrite transactions lists them", flag, b.GTID)
	case 1:
		return handback.Bound{Position: starts[0].Offset, In: starts[0].In}, nil
	}
	positions := invocation.OneOf(lists.Map(starts, pointintime.Place.String))
	return b, invocation.Usage("%s %s: several transactions have that GTID; use one of %s", flag, b.GTID, positions)
}

var errNoBound = errors.New("neither a seqno nor a time such as '2026-03-01 21:14:00Z'")

func hasTimeOfDay(o *invocation.ExtractOptions) bool {
	return invocation.IsTimeOfDay(o.From) || invocation.IsTimeOfDay(o.To)
}

// boundsOnLastDay gives the times of day their dates, and prints them.
func boundsOnLastDay(o *invocation.ExtractOptions, env invocation.Env, newestTime func() (time.Time, error)) (from, to handback.Bound, err error) {
	newest, err := newestTime()
	if err != nil {
		return from, to, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}

	from, to, err = o.SearchBounds(newest)
	err = cmp.Or(err, invocation.RequireZone("--from", o.From, from.Time), invocation.RequireZone("--to", o.To, to.Time))
	if err == nil && invocation.IsTimeOfDay(o.From) {
		invocation.Printer{Writer: env.Stdout}.Line("--from %s is %s.", o.From, logs.Clock(from.Time))
	}
	if err == nil && invocation.IsTimeOfDay(o.To) {
		invocation.Printer{Writer: env.Stdout}.Line("--to %s is %s.", o.To, logs.Clock(to.Time))
	}
	return from, to, err
}

// parseBound is parseSearchBound for the files of a node, which have no positions.
func parseBound(flag, text string) (handback.Bound, error) {
	bound, err := invocation.ParseSearchBound(flag, text, time.Local)
	if _, syntax := logs.ParseMoment(text, time.Local); needsLogs(bound) || text != "" && errors.Is(syntax, logs.ErrNoMoment) {
		return handback.Bound{}, invocation.Usage("%s %s: %w", flag, text, errNoBound)
	}
	return bound, err
}

// parsePosition returns the parts of SEQNO or UUID:SEQNO. Both are zero for any other text.
func parsePosition(text string) (history galera.UUID, seqno int64) {
	m, _ := logs.ParseMoment(text, time.UTC) // parseBound reports the error
	history, _ = galera.ParseUUID(m.UUID)
	return history, int64(m.Number)
}

// checkBounds refuses a position in another history, and warns of a number that is probably a time.
func checkBounds(o *invocation.ExtractOptions, env invocation.Env, n *node.Sources) error {
	for _, bound := range []struct{ flag, text string }{{"--from", o.From}, {"--to", o.To}} {
		history, seqno := parsePosition(bound.text)
		if !history.IsZero() && history != n.History {
			return invocation.Usage("%s %s: the history of %s is %s", bound.flag, bound.text, n.Name, n.HistoryName())
		}
		if t, isTime := timeOfNumber(seqno); isTime && history.IsZero() && seqno > n.Upper {
			para(invocation.Printer{Writer: env.Stderr}, 0, "WARNING: %s %d is taken as a seqno. For a time, write '%s'.", bound.flag, seqno, t)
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
