package analyze

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// A Moment is one thing that happened, for the timeline of a cluster.
type Moment struct {
	Time     string     `json:"time"` // RFC 3339, UTC
	Node     string     `json:"node"`
	Event    string     `json:"event"` // one word; docs/json.md lists them
	Text     string     `json:"text"`
	Evidence []Evidence `json:"evidence"`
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
