package plans

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const keepsMalformedClause = ", with its malformed database"

// withIntactDump puts the plan that restores db.bin before those that keep the malformed database of w, unless the log has a later intact state.
func withIntactDump(g *state.Group, others []plan.Draft, w *state.Member) []plan.Draft {
	if dumped := g.NewestIntactDump(w); dumped != nil && !dumped.Summary.Malformed.IsDumpOlder {
		return withDump(g, others, w)
	}

	for i := range others {
		others[i].Title.Contrast(prose.If(keepsMalformedLog(w, &others[i]), keepsMalformedClause))
	}
	return others
}

// warnOfMalformedStart rewords the first draft if no other database can replace the malformed one.
func warnOfMalformedStart(first *plan.Draft) {
	if first.Kind == analyze.Begin {
		first.Title.DropContrasts()
		first.Title.SetOpening("A start does not repair that. Restore a backup, or an earlier state of the log")
		first.Title.Condition = "To use the database anyway"
	}
}

// admitUncheckedDatabase adds to the first draft that SQLite's check did not run on a member.
func admitUncheckedDatabase(g *state.Group, drafts []plan.Draft) []plan.Draft {
	for _, m := range g.Members {
		if reason := m.UncheckedReason(); reason != "" && len(drafts) > 0 && !drafts[0].EmbedsDatabase { // that one has passed the check
			drafts[0].Title.Suffix += ". " + prose.Sentence(reason)
			break
		}
	}
	return drafts
}
