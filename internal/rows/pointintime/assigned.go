package pointintime

import (
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// assignedColumns are those that a mistake may have updated. By the others, the procedures recognize a row whose key it has changed.
type assignedColumns struct {
	names     []string // in lower case
	isUnknown bool
}

// sql returns the value of targets.assigned.
func (a assignedColumns) sql() string {
	if a.isUnknown {
		return "NULL"
	}
	return string(literal(strings.Join(lists.Map(a.names, tabledef.QuoteName), ",")))
}

// noteAssigned ignores the groups that are not undone.
func (s *schema) noteAssigned(t *table, columns []string, areKnown bool) {
	if _, isSelected := s.inMistake(); isSelected {
		t.assigned.names = appendNew(t.assigned.names, lists.Map(columns, strings.ToLower)...)
		t.assigned.isUnknown = t.assigned.isUnknown || !areKnown
	}
}

// noteUpdatedColumns is noteAssigned for a rows event.
func (t *tracer) noteUpdatedColumns(changed *table, m *tableMap, rows *rowlog.Rows) {
	if _, isSelected := t.inMistake(); !isSelected || rows.Operation != rowlog.Update {
		return
	}
	if len(changed.columns) != len(m.Columns) {
		t.noteAssigned(changed, nil, false)
		return
	}

	var columns []string
	c := &t.maps.change
	err := rows.Each(m.TableMap, c, func() {
		for i, v := range c.After {
			if !v.Absent && !v.Equal(c.Before[i]) {
				columns = appendNew(columns, changed.columns[i])
			}
		}
	})
	t.noteAssigned(changed, columns, err == nil)
}
