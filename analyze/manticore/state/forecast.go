package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TIDs order the histories of the members. What a member is worth as a donor follows from the forecasts of its tables.

// LacksDocuments reports whether a table of the member does not load, or lacks documents of its transactions. It needs the node checks.
func (m *Member) LacksDocuments() bool {
	return m.Problems.Has(IncompleteTable) || slices.ContainsFunc(m.Tables, func(name string) bool {
		t := m.Host.Tables[name]
		return t != nil && t.Refused != ""
	})
}

// recoverable counts the documents that the member's tables have after a repair. Tables that cannot be counted are left out.
func (m *Member) recoverable() (documents int64) {
	for _, name := range m.Tables {
		if count := m.Host.RecoverableDocuments(m.Host.Tables[name]); count != nil {
			documents += *count
		}
	}
	return documents
}

// compareForecasts puts members with intact tables first, and the others in the order of their remaining documents.
// Counts do not order intact tables, because a later transaction may delete documents.
func compareForecasts(a, b *Member) int {
	if a.LacksDocuments() && b.LacksDocuments() {
		return cmp.Compare(b.recoverable(), a.recoverable())
	}
	return rank.Int(a.LacksDocuments()) - rank.Int(b.LacksDocuments())
}

// Ranks puts members into ranks of equals: by the forecasts of their tables, and then by their transactions.
// There are none if the most advanced members do not compare.
func (c *comparison) Ranks(left []*Member) (out [][]*Member) {
	if _, undecided := c.best(left); undecided != nil {
		return nil
	}
	for len(left) > 0 {
		first := slices.MinFunc(left, compareForecasts)
		best, _ := c.best(lists.Where(left, func(m *Member) bool { return compareForecasts(m, first) == 0 }))
		if len(best) == 0 {
			break
		}
		out = append(out, best)
		left = lists.Where(left, func(m *Member) bool { return !slices.Contains(best, m) })
	}
	return out
}

// donors returns the members of the first rank.
func (k *Ranking) donors() []*Member {
	if ranks := k.Ranks(k.Counted()); len(ranks) > 0 {
		return ranks[0]
	}
	return k.Maxima
}
