package galera

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// adoptConclusion corrects the verdict of the gcaches by what the analysis has found in views, logs and rows.
func adoptConclusion(s *analyze.Section, concluded state.Conclusion) {
	if s.History != analyze.OneHistory && s.History != analyze.Apart {
		return
	}

	const despite = "their gcaches show no conflict, but "
	switch {
	case len(concluded.Tables) > 0:
		tables := lists.Map(concluded.Tables, func(file string) string { return strings.ReplaceAll(strings.TrimSuffix(file, ".ibd"), "/", ".") })
		s.History = analyze.Forked
		s.Reason = despite + "the rows of " + prose.JoinFirst(tables, 3) + " differ"
		s.Facts.Add("different_tables", len(tables), "To see those rows, run diff --tables on the data directories.")
	case concluded.IsFork, concluded.MayBeFork:
		s.History = analyze.Undecided
		if concluded.IsFork {
			s.History = analyze.Forked
		}
		s.Reason = despite + "they were in separate Primary Components from " + prose.Seqno(concluded.Diverge) + " on"
	case len(concluded.Backfilled) > 0:
		s.Reason += ", but the values of " + prose.JoinFirst(concluded.Backfilled, 3) + " differ"
	default:
		return
	}
	s.Identical = false
}
