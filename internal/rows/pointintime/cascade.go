package pointintime

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// InnoDB runs the cascades of foreign keys by itself, and no event has the rows that they change.
// So a child is exact only if the server that loads it also replays the parents.

func (k *foreignKey) action(operation rowlog.Operation) ddl.Action {
	if operation == rowlog.Delete {
		return k.OnDelete
	}
	return k.OnUpdate
}

// A cascadeStep is a foreign key that the server follows after an operation on its parent.
type cascadeStep struct {
	key       *foreignKey
	parent    *table
	operation rowlog.Operation
}

func (c cascadeStart) steps() []cascadeStep {
	return lists.Map(c.keys, func(k *foreignKey) cascadeStep { return cascadeStep{k, c.parent, c.operation} })
}

// reach returns the tables that a cascade may change.
func (s *schema) reach(c cascadeStart) (children []*table) {
	s.follow(c.steps(), func(step cascadeStep) { children = appendNew(children, step.key.child) })
	return children
}

// cascadeOfRows returns the foreign keys along which a rows event may have gone. It reuses the memory of change.
func (s *schema) cascadeOfRows(t *table, m *tableMap, rows *rowlog.Rows, change *rowlog.Change) cascadeStart {
	keys := lists.Where(s.children[t.name().folded()], func(k *foreignKey) bool {
		return k.action(rows.Operation) != ddl.Restrict && (rows.Operation == rowlog.Delete || mayUpdateKey(t, k, m, rows, change))
	})
	return cascadeStart{t, keys, rows.Operation}
}

// mayUpdateKey reports whether an update may change the columns that a foreign key refers to.
func mayUpdateKey(parent *table, k *foreignKey, m *tableMap, rows *rowlog.Rows, c *rowlog.Change) bool {
	positions := lists.Map(k.ParentColumns, func(name string) int { return slices.Index(parent.columns, strings.ToLower(name)) })
	if len(positions) == 0 || slices.Contains(positions, -1) || len(parent.columns) != len(m.Columns) {
		return true
	}
	isUpdated := false
	err := rows.Each(m.TableMap, c, func() {
		isUpdated = isUpdated || slices.ContainsFunc(positions, func(i int) bool { return !c.After[i].Absent && !c.After[i].Equal(c.Before[i]) })
	})
	return isUpdated || err != nil
}

// cascade records that an operation on a table may have gone along some of the foreign keys that refer to it.
func (s *schema) cascade(c cascadeStart) {
	origin := c.parent
	cause := prose.Either(c.operation == rowlog.Delete, "a delete in ", "an update in ") + origin.name().String()
	s.follow(c.steps(), func(step cascadeStep) {
		s.noteWritten(step.key.child, origin)
		if m, isSelected := s.inMistake(); isSelected && m.has(origin) && step.key.action(step.operation) != ddl.Cascade {
			m.setsNull = true
		}
		if step.operation == rowlog.Update || step.key.OnDelete != ddl.Cascade {
			s.noteAssigned(step.key.child, step.key.Columns, step.key.Columns != nil)
		}
		for _, parent := range []*table{origin, step.parent} {
			s.depend(step.key.child, parent, true, func() string { return "a foreign key cascade may have changed it after " + cause })
		}
	})
	for _, name := range s.undescribed {
		if !s.isDescribed(name) {
			s.cascadeThrough(name, origin, cause)
		}
	}
}

// cascadeThrough is for a parent whose own foreign keys are not known, so that any table may cascade into it.
func (s *schema) cascadeThrough(name ddl.Name, origin *table, cause string) {
	var steps []cascadeStep
	for _, k := range s.children[name] {
		if name != origin.name().folded() && k.child != origin {
			steps = append(steps, cascadeStep{key: k, operation: rowlog.Delete}, cascadeStep{key: k, operation: rowlog.Update})
		}
	}
	s.follow(steps, func(step cascadeStep) {
		s.breakRows(step.key.child, "the backup does not define its parent "+name.String()+", so a cascade may have reached it after "+cause)
	})
}

// follow visits the steps that change their child, and those that follow from them.
func (s *schema) follow(steps []cascadeStep, visit func(cascadeStep)) {
	for i := 0; i < len(steps); i++ {
		step := steps[i]
		action := step.key.action(step.operation)
		if action == ddl.Restrict {
			continue
		}
		visit(step)
		for _, k := range s.children[step.key.child.name().folded()] {
			next := cascadeStep{k, step.key.child, rowlog.Update}
			if step.operation == rowlog.Delete && action == ddl.Cascade {
				next.operation = rowlog.Delete
			}
			isReached := next.operation == rowlog.Delete || step.key.Columns == nil || k.ParentColumns == nil || shareColumn(step.key.Columns, k.ParentColumns)
			if isReached && !slices.Contains(steps, next) {
				steps = append(steps, next)
			}
		}
	}
}

func shareColumn(a, b []string) bool {
	return slices.ContainsFunc(a, func(x string) bool {
		return slices.ContainsFunc(b, func(y string) bool { return strings.EqualFold(x, y) })
	})
}
