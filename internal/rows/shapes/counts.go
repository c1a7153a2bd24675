package shapes

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// byOperation counts inserted, updated and deleted rows.
type byOperation [3]int64

func (c *byOperation) add(other byOperation) {
	for operation, n := range other {
		c[operation] += n
	}
}

func (c byOperation) total() int64 { return c[rowlog.Insert] + c[rowlog.Update] + c[rowlog.Delete] }

// rowCounts has the changed rows of each table, in the order of their names. Each statement has one, mostly for a single table.
type rowCounts []tableRows

type tableRows struct {
	table string
	byOperation
}

func (t tableRows) compareName(table string) int { return strings.Compare(t.table, table) }

func (c *rowCounts) add(other rowCounts) {
	for _, t := range other {
		c.addTo(t.table, t.byOperation)
	}
}

func (c *rowCounts) addTo(table string, counts byOperation) {
	i, isKnown := slices.BinarySearchFunc(*c, table, tableRows.compareName)
	if !isKnown {
		*c = slices.Insert(*c, i, tableRows{table: table})
	}
	(*c)[i].add(counts)
}

func (c rowCounts) String() string {
	text := make([]byte, 0, 128)
	for i, t := range c {
		if i > 0 {
			text = append(text, "; "...)
		}
		text = append(append(text, t.table...), ": "...)

		separator := ""
		for operation, verb := range [...]string{rowlog.Insert: " inserted", rowlog.Update: " updated", rowlog.Delete: " deleted"} {
			if n := t.byOperation[operation]; n > 0 {
				text = append(strconv.AppendInt(append(text, separator...), n, 10), verb...)
				separator = ", "
			}
		}
	}
	return string(text)
}
