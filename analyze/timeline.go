package analyze

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// A Moment is one thing that happened, for the timeline of a cluster.
type Moment struct {
	Time     string     `json:"time"` // RFC 3339, in UTC unless IsLocal
	Node     string     `json:"node"`
	Event    string     `json:"event"` // one word; docs/json-keys.md lists them
	Text     string     `json:"text"`
	Evidence []Evidence `json:"evidence"`

	IsLocal bool `json:"local_time,omitempty"` // Time is as a log has it, in an unknown zone
}

// At returns the moment with a time from a log.
func (m Moment) At(logged wallclock.Time) Moment {
	instant, isKnown := logged.UTC()
	m.Time, m.IsLocal = cmp.Or(instant, logged.Reading).Format(time.RFC3339), !isKnown
	return m
}

// SortMoments puts the oldest first.
func SortMoments(list []Moment) {
	slices.SortStableFunc(list, func(a, b Moment) int { return cmp.Compare(a.Time, b.Time) })
}

// Life are the kinds of events that Lived knows.
var Life = []serverlog.Kind{serverlog.Start, serverlog.ShutdownComplete, serverlog.Aborting, serverlog.Signal, serverlog.Assertion}

// Lived returns what an event of an error log says about the life of its server,
// for Moment.Event and Moment.Text; "" if nothing.
func Lived(e *serverlog.Event) (event, text string) {
	switch e.Kind {
	case serverlog.Start:
		return "started", strings.TrimSpace("starts " + e.Text)
	case serverlog.ShutdownComplete:
		return "stopped", "was shut down"
	case serverlog.Aborting:
		return "failed", "fails to start"
	case serverlog.Signal:
		return "crashed", fmt.Sprintf("crashes with signal %d", e.First)
	case serverlog.Assertion:
		return "crashed", "crashes: " + e.Text
	}
	return "", ""
}
