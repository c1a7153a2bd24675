package manticore

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// TIDs order the histories of the members. What a member is worth as a donor follows from the forecasts of its tables.

// lacksDocuments reports whether a table of the member does not load, or lacks documents of its transactions. It needs the node checks.
func (m *member) lacksDocuments() bool {
	return m.Problems.Has(incompleteTable) || slices.ContainsFunc(m.Tables, func(name string) bool {
		t := m.Host.Tables[name]
		return t != nil && t.Refused != ""
	})
}

// recoverable counts the documents that the member's tables have after a repair. Tables that cannot be counted are left out.
func (m *member) recoverable() (documents int64) {
	for _, name := range m.Tables {
		if count := m.Host.recoverableDocuments(m.Host.Tables[name]); count != nil {
			documents += *count
		}
	}
	return documents
}

// compareForecasts puts members with intact tables first, and the others in the order of their remaining documents.
// Counts do not order intact tables, because a later transaction may delete documents.
func compareForecasts(a, b *member) int {
	if a.lacksDocuments() && b.lacksDocuments() {
		return cmp.Compare(b.recoverable(), a.recoverable())
	}
	return rank.Int(a.lacksDocuments()) - rank.Int(b.lacksDocuments())
}

// ranks puts members into ranks of equals: by the forecasts of their tables, and then by their transactions.
// There are none if the most advanced members do not compare.
func (c *comparison) ranks(left []*member) (out [][]*member) {
	if _, undecided := c.best(left); undecided != nil {
		return nil
	}
	for len(left) > 0 {
		first := slices.MinFunc(left, compareForecasts)
		best, _ := c.best(lists.Where(left, func(m *member) bool { return compareForecasts(m, first) == 0 }))
		if len(best) == 0 {
			break
		}
		out = append(out, best)
		left = lists.Where(left, func(m *member) bool { return !slices.Contains(best, m) })
	}
	return out
}

// donors returns the members of the first rank.
func (k *ranking) donors() []*member {
	if ranks := k.ranks(k.counted()); len(ranks) > 0 {
		return ranks[0]
	}
	return k.maxima
}
