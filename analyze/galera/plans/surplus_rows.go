package plans

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// rejectedLosses returns the transactions of m that a vote has rolled back on the side of base, unless another loss counts them.
func rejectedLosses(g *state.Group, m, base *state.Model, counted []analyze.Loss) []analyze.Loss {
	seqnos := lists.Where(m.RejectedOnlyOn(base), func(seqno uint64) bool {
		return !slices.ContainsFunc(counted, func(l analyze.Loss) bool { return l.From <= seqno && seqno <= l.To })
	})
	if len(seqnos) == 0 || g.HasNoOwnRows(m, base) { // somebody has made the rows equal since
		return nil
	}

	first, last := seqnos[0], seqnos[len(seqnos)-1]
	text := fmt.Sprintf("%s of %s that the other nodes rolled back in a vote (%s)",
		prose.Count(len(seqnos), "transaction"), m.Name(), state.BriefSeqnos(seqnos))
	return []analyze.Loss{{
		Node: m.Name(), From: first, To: last, Entries: last - first + 1, Uncounted: last - first + 1 - uint64(len(seqnos)),
		Text: text, Brief: text, Select: prose.If(m.UUID != base.UUID, "%s", state.SeqnoFlags(first, last)),
	}}
}

// surplusRows describes the rows that a voted-out node has and base lacks, as far as the digests prove them, and no rejected
// transaction explains them. It is "" if they prove none.
func surplusRows(g *state.Group, m, base *state.Model) string {
	// The rows of a node that is ahead or has forked belong to transactions that the plan counts.
	isBehind := m.UUID == base.UUID && base.Span.Floor.Covers(m.Span.Ceiling) && !g.Conflict(m, base)
	if !m.MayBeVotedOut() || !g.HasDigests[[2]*state.Model{m, base}] || !isBehind && !g.ShouldHaveSameRows(m, base) {
		return ""
	}

	var rows int64
	var files []string
	mayHaveRejected, mayLackUnapplied := m.MayChangeAt(m.RejectedOnlyOn(base)), m.MayChangeAt(m.UnappliedSeqnos())
	for _, file := range state.DifferentTables(m, base) {
		own, other := m.Digests.Tables[file], base.Digests.Tables[file]
		surplus := own.Rows - other.Rows

		// Of equally many rows that differ, at least one is only on m. It may be an older version of a row, if m has missed a write set.
		hasMissedNothing := g.ShouldHaveSameRows(m, base) && !mayLackUnapplied(file)
		hasOtherValues := own.Columns == other.Columns && own.Sum != other.Sum && !state.IsOnlyBackfilled(m, base, file)
		if surplus == 0 && hasOtherValues && hasMissedNothing {
			surplus = 1
		}
		if surplus > 0 && !mayHaveRejected(file) {
			rows, files = rows+surplus, append(files, file)
		}
	}
	return prose.If(rows > 0, "at least %s of %s", prose.Count(rows, "row"), state.BriefList(ondisk.TablesOf(files)))
}

// votedOutPremise says whether a node that may have been voted out has rows that base lacks.
func votedOutPremise(g *state.Group, m, base *state.Model) analyze.Premise {
	claim := analyze.NoOutsideWrites.Of(m.Name())
	surplus := surplusRows(g, m, base)
	none := prose.Either(len(m.RejectedOnlyOn(base)) > 0, "no other rows", "no rows")
	fact := fmt.Sprintf("%s has %s that %s lacks", m.Name(), cmp.Or(surplus, none), base.Name())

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
