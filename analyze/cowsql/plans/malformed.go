package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const keepsMalformedClause = ", with its malformed database"

// restoresIntactState reports whether an earlier state of its own log is the best replacement for the database of w.
func restoresIntactState(g *state.Group, w *state.Member) bool {
	if !w.IsMalformed() || w.Summary.Malformed.IntactSum == 0 {
		return false
	}
	if _, since := w.BeforeStart(); since > 0 && g.IsSoleVoter() { // a rollback also restores the entries that a start has quarantined
		return false
	}
	dumped := g.NewestIntactDump(w)
	return dumped == nil || dumped.Summary.Malformed.IsDumpOlder
}

// withIntactSource puts the plan that restores the newest intact database before those that keep the malformed one of w.
func withIntactSource(g *state.Group, others []plan.Draft, w *state.Member) []plan.Draft {
	switch {
	case restoresIntactState(g, w):
		if p, err := draftFromIntactState(g, w); err == nil {
			for i := range others {
				others[i].Title.Suffix += keepsMalformedClause
			}
			return slices.Insert(others, 0, p)
		}
	case g.NewestIntactDump(w) != nil:
		return withDump(g, others, w)
	}

	if len(others) > 0 && others[0].Kind == analyze.Begin {
		others[0].Title.Lead = "A start does not repair that. Restore a backup, or an earlier state of the log"
		others[0].Title.Condition = "To use the database anyway"
	}
	return others
}

// draftFromIntactState restores the last state of the log at which the database was intact.
func draftFromIntactState(g *state.Group, w *state.Member) (p plan.Draft, err error) {
	const id = "restore-intact-state"
	index := w.Summary.Malformed.IntactAt
	entry := "entry " + prose.Number(index)
	source := "the log of " + prose.Either(w.IsInPlace(), w.Name(), w.SourceName()) + " as of " + entry

	// The files of a bundle have content only if "collect --data" has fetched them.
	if pages := w.OnlyDatabaseAt(index); w.Kept && (pages == nil || pages.ContentSum() != w.Summary.Malformed.IntactSum) {
		p, err = draftWithoutData(g, id, w, source)
	} else {
		p, err = draftFromDatabase(g, id, w, source, pages, nil)
	}
	p.Doubts = append(p.Doubts, "the writes after "+entry+" are in no intact database")
	return p, err
}

// admitUncheckedDatabase adds to the first draft that SQLite's check did not run on a member.
func admitUncheckedDatabase(g *state.Group, drafts []plan.Draft) []plan.Draft {
	for _, m := range g.Members {
		if reason := m.UncheckedReason(); reason != "" && len(drafts) > 0 {
			drafts[0].Title.Suffix += ". " + prose.Sentence(reason)
			break
		}
	}
	return drafts
}
