package galera

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// surplusRows describes the rows that a voted-out node has and base lacks, as far as the counts prove them. It is "" if they prove none.
func (g *group) surplusRows(m, base *model) string {
	// The rows of a node that is ahead or has forked belong to transactions that the plan counts.
	isBehind := m.UUID == base.UUID && base.Span.Floor.Covers(m.Span.Ceiling) && !g.conflict(m, base)
	if !m.mayBeVotedOut() || !g.hasDigests[[2]*model{m, base}] || !isBehind && !g.shouldHaveSameRows(m, base) {
		return ""
	}

	var rows int64
	var files []string
	for _, file := range differentTables(m, base) {
		if surplus := m.Digests.Tables[file].Rows - base.Digests.Tables[file].Rows; surplus > 0 {
			rows, files = rows+surplus, append(files, file)
		}
	}
	return prose.If(rows > 0, "at least %s of %s", prose.Count(rows, "row"), briefList(ondisk.TablesOf(files)))
}

// votedOutPremise says whether a node that may have been voted out has rows that base lacks.
func (g *group) votedOutPremise(m, base *model) analyze.Premise {
	claim := analyze.NoOutsideWrites.Of(m.name())
	surplus := g.surplusRows(m, base)
	fact := fmt.Sprintf("%s has %s that %s lacks", m.name(), cmp.Or(surplus, "no rows"), base.name())

	switch {
	case surplus == "":
		return claim.Assumed(fact+" ("+m.voteEvidence().clause()+")", m.stateEvidence()...).EndedBy(compareRows)
	case !g.shouldHaveSameRows(m, base):
		return claim.Unknown(fact+", which later transactions may have deleted", m.rowsEvidence()...).EndedBy(compareRows)
	}
	return claim.Contradicted(fact, m.rowsEvidence()...)
}

// surplusLosses returns the counted rows that a plan gives up with a voted-out node.
func (g *group) surplusLosses(m, base *model) []analyze.Loss {
	surplus := g.surplusRows(m, base)
	if surplus == "" || !g.shouldHaveSameRows(m, base) {
		return nil
	}

	text := fmt.Sprintf("%s that %s has and %s lacks", surplus, m.name(), base.name())
	return []analyze.Loss{{Node: m.name(), Text: text, Brief: text, Unextractable: true}}
}
