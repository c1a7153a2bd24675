package tabledef

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// RecomputesExactly reports whether a session in UTC gives stored generated columns the values that another one would.
func (t *Table) RecomputesExactly() bool { return len(t.ZoneColumns()) == 0 }

// ZoneColumns returns the stored generated columns whose values may depend on the time zone.
func (t *Table) ZoneColumns() (stored []*Column) {
	var dependent []*Column // an expression can refer to an earlier generated column
	for i := range t.Columns {
		if c := &t.Columns[i]; c.field.Generation != "" && t.dependsOnTimeZone(c, dependent) {
			if dependent = append(dependent, c); c.IsData {
				stored = append(stored, c)
			}
		}
	}
	return stored
}

// Inputs returns the inserted columns that the expression of any column reads.
func (t *Table) Inputs() (inputs []*Column) {
	for i := range t.Columns {
		if c := &t.Columns[i]; c.IsInserted && slices.ContainsFunc(t.Columns, func(other Column) bool { return other.reads(c) }) {
			inputs = append(inputs, c)
		}
	}
	return inputs
}

// Computation returns SQL that has another result whenever a time zone would give the generated column another value.
func (c *Column) Computation() string {
	if c.isTimestamp() {
		return "UNIX_TIMESTAMP(" + c.field.Generation + ")"
	}
	return "(" + c.field.Generation + ")"
}

func (c *Column) reads(other *Column) bool {
	return strings.Contains(c.field.Generation, QuoteName(other.Name))
}

func (t *Table) dependsOnTimeZone(c *Column, dependent []*Column) bool {
	words := ddl.Keywords(c.field.Generation)
	convertsTime := c.isTimestamp() || words["FROM_UNIXTIME"] || words["UNIX_TIMESTAMP"]
	readsTimestamp := slices.ContainsFunc(t.Columns, func(other Column) bool { return other.isTimestamp() && c.reads(&other) })
	return convertsTime || readsTimestamp || slices.ContainsFunc(dependent, c.reads)
}
