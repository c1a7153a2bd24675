package plans

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// surplusRows describes the rows that a voted-out node has and base lacks, as far as the counts prove them. It is "" if they prove none.
func surplusRows(g *state.Group, m, base *state.Model) string {
	// The rows of a node that is ahead or has forked belong to transactions that the plan counts.
	isBehind := m.UUID == base.UUID && base.Span.Floor.Covers(m.Span.Ceiling) && !g.Conflict(m, base)
	if !m.MayBeVotedOut() || !g.HasDigests[[2]*state.Model{m, base}] || !isBehind && !g.ShouldHaveSameRows(m, base) {
		return ""
	}

	var rows int64
	var files []string
	for _, file := range state.DifferentTables(m, base) {
		if surplus := m.Digests.Tables[file].Rows - base.Digests.Tables[file].Rows; surplus > 0 {
			rows, files = rows+surplus, append(files, file)
		}
	}
	return prose.If(rows > 0, "at least %s of %s", prose.Count(rows, "row"), state.BriefList(ondisk.TablesOf(files)))
}

// votedOutPremise says whether a node that may have been voted out has rows that base lacks.
func votedOutPremise(g *state.Group, m, base *state.Model) analyze.Premise {
	claim := analyze.NoOutsideWrites.Of(m.Name())
	surplus := surplusRows(g, m, base)
	fact := fmt.Sprintf("%s has %s that %s lacks", m.Name(), cmp.Or(surplus, "no rows"), base.Name())

	switch {
	case surplus == "":
		return claim.Assumed(fact+" ("+m.VoteEvidence().Clause()+")", m.StateEvidence()...).EndedBy(state.CompareRows)
	case !g.ShouldHaveSameRows(m, base):
		return claim.Unknown(fact+", which later transactions may have deleted", m.RowsEvidence()...).EndedBy(state.CompareRows)
	}
	return claim.Contradicted(fact, m.RowsEvidence()...)
}

// surplusLosses returns the counted rows that a plan gives up with a voted-out node.
func surplusLosses(g *state.Group, m, base *state.Model) []analyze.Loss {
	surplus := surplusRows(g, m, base)
	if surplus == "" || !g.ShouldHaveSameRows(m, base) {
		return nil
	}

	text := fmt.Sprintf("%s that %s has and %s lacks", surplus, m.Name(), base.Name())
	return []analyze.Loss{{Node: m.Name(), Text: text, Brief: text, Unextractable: true}}
}
