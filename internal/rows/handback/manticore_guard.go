package handback

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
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
		fmt.Fprintf(&guards, "require_tid %s %s \"$@\"\n", recovery.Quote(table), w.keptTID(table))
	}
	for _, cluster := range slices.Sorted(maps.Keys(w.kept)) {
		guards.WriteString(w.guardOfCluster(cluster))
	}

	out, err := w.create(guardedReplayFile)
	if err == nil {
		_, err = out.WriteString(strings.Replace(guardedReplay, "#GUARDS\n", guards.String(), 1))
	}
	return err
}

func (w *documentWriter) keptTID(table string) string {
	for _, kept := range w.kept {
		if tid, isKnown := kept.TIDs[table]; isKnown {
			return fmt.Sprint(tid)
		}
	}
	return "unknown"
}

// guardOfCluster returns the lines that notice write sets without a TID, "" if the replay leaves the cluster alone.
func (w *documentWriter) guardOfCluster(cluster string) string {
	kept := w.kept[cluster]

	// Other names must not reach the server as SQL. A write to such a table then makes the script refuse.
	tables := lists.Where(slices.Sorted(maps.Keys(kept.TIDs)), manticore.IsIdentifier)
	if !manticore.IsIdentifier(cluster) || !slices.ContainsFunc(tables, func(table string) bool { return w.replay.tables[table] }) {
		return ""
	}

	lines := "commits=0\n"
	for _, table := range tables {
		lines += fmt.Sprintf("count_commits %s %d \"$@\"\n", recovery.Quote(table), kept.TIDs[table])
	}
	return lines + fmt.Sprintf("require_seqno %s %s %d \"$@\"\n", recovery.Quote(cluster), recovery.Quote(kept.UUID), kept.Seqno)
}
