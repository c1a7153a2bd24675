package independence

import (
	"slices"

	"github.com/twmb/murmur3"
)

// SameColumn is the cause for two updates of one row that change the same column.
const SameColumn Cause = "same column"

// presence stands for the existence of a row under its key, among the numbers of its columns.
const presence = -1

// ofColumn narrows the claim on a row to one of its columns.
func (c Claim) ofColumn(column int) Claim {
	c.subject = murmur3.SeedSum64(c.subject, []byte{byte(column), byte(column >> 8)})
	if column != presence {
		c.Cause = SameColumn
	}
	return c
}

// WrittenColumns visits the claims that oppose ColumnClaims: on each column that an update changes, or else on the presence of the row.
func (r Row) WrittenColumns(visit func(Claim)) {
	if r.Definition == nil || r.Definition.Key == nil {
		return
	}
	keepsKey := len(r.Before) > 0 && len(r.After) > 0 && !r.differsIn(r.Definition.Key...)
	r.valueClaims(&r.identity, SameRow, owns, func(c Claim) {
		if c.Cause != SameRow {
			return
		}
		if !keepsKey {
			visit(c.ofColumn(presence))
			return
		}
		for i := range r.After {
			if r.differsIn(i) {
				visit(c.ofColumn(i))
			}
		}
	})
}

// ColumnClaims is Claims for an update that assigns only some columns. It also claims the columns that
// share a unique or foreign key with them, since it would combine their new values with its old ones.
func (r Row) ColumnClaims(assigned []int, visit func(Claim)) {
	claimed := append(append(make([]int, 0, 16), presence), assigned...)
	claimKey := func(columns []int) {
		if slices.ContainsFunc(columns, func(i int) bool { return slices.Contains(assigned, i) }) {
			claimed = append(claimed, columns...)
		}
	}
	for i := range r.unique {
		claimKey(r.unique[i].Columns)
	}
	for _, links := range [...][]Link{r.parents, r.Children} {
		for i := range links {
			claimKey(links[i].key.Columns)
		}
	}

	r.Claims(func(c Claim) {
		if c.Cause != SameRow {
			visit(c)
			return
		}
		for _, column := range claimed {
			visit(c.ofColumn(column))
		}
	})
}
