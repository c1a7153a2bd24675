package galera

import (
	"slices"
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

// adoptRejections adds the transactions that one node has committed, and that a vote has rolled back on the other. Both gcaches have them.
func adoptRejections(s *analyze.Section, a, b *state.Model) {
	if s.History == analyze.Foreign {
		return
	}

	onlyA, onlyB := rejectedOnly(a, b, s.OnlyA), rejectedOnly(b, a, s.OnlyB)
	if len(onlyA)+len(onlyB) == 0 {
		return
	}
	s.OnlyA, s.OnlyB, s.Identical = append(onlyA, s.OnlyA...), append(onlyB, s.OnlyB...), false
	if s.First == 0 && (s.History == analyze.OneHistory || s.History == analyze.Apart) {
		s.History, s.Reason = analyze.Forked, "a vote rolled back on one of them what the other had committed"
	}
}

// rejectedOnly omits the seqnos that are listed already.
func rejectedOnly(m, other *state.Model, listed []analyze.Only) (out []analyze.Only) {
	for _, seqno := range m.RejectedOnlyOn(other) {
		if !slices.ContainsFunc(listed, func(o analyze.Only) bool { return o.First <= seqno && seqno <= o.Last }) {
			out = append(out, analyze.Only{
				Interval: analyze.Interval{First: seqno, Last: seqno}, Why: "committed", Holds: analyze.Counts(analyze.Count{Noun: "transaction", N: 1}),
				Text: "only " + m.Name() + " committed " + prose.Seqno(seqno),
			})
		}
	}
	return out
}
