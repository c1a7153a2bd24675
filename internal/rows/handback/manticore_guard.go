package handback

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// guardedReplayFile runs the replay of documents unless their tables have changed since the analysis.
// searchd has no conditional statements, so the SQL itself cannot test that.
const guardedReplayFile = ReplayFiles + ".sh"

//go:embed manticore_guard.sh
var guardedReplay string

func (w *documentWriter) writeGuardedReplay() error {
	if w.replay.transactions == 0 {
		return nil
	}

	// A table has SQL only if its name is an identifier. One without a known TID matches none, so the script refuses.
	var guards strings.Builder
	for _, table := range slices.Sorted(maps.Keys(w.replay.tables)) {
		tid, isKnown := w.keptTIDs[table]
		expected := fmt.Sprint(tid)
		if !isKnown {
			expected = "unknown"
		}
		fmt.Fprintf(&guards, "require_tid %s %s \"$@\"\n", recovery.Quote(table), expected)
	}

	out, err := w.create(guardedReplayFile)
	if err == nil {
		_, err = out.WriteString(strings.Replace(guardedReplay, "#GUARDS\n", guards.String(), 1))
	}
	return err
}
