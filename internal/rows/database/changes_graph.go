package database

import (
	"fmt"
	"slices"
	"strings"
)

// The log has no transactions, only their net effect. So changes that share the value of a key
// are applied together or withheld together: a parent with its children, a delete with the insert
// that replaces it.

// A subject is the value of a key, with the changes that use it.
type subject struct {
	lost, kept [2][]*change // by role
	leaving    []*change    // the lost changes that have it only in their old row
	isSpread   [2]bool      // the lost changes of a role are withheld
}

// The roles. A writer is opposed by all other users, a reader by the writers.
const (
	reader = iota
	writer
)

// A use is the relation of one change to a subject.
type use struct {
	*subject
	role   int
	reason string // if the kept side opposes it
	key    string
	waits  bool // for the changes that leave the subject
}

// A graph connects the changes of the lost side.
type graph struct {
	changes  []*change
	subjects map[string]*subject
	holders  map[string][]*change // by the values that may refer to a row without a foreign key
	queue    []*change            // withheld, and not yet spread
}

func newGraph(lost, kept []*change, isIncus bool) *graph {
	g := &graph{changes: lost, subjects: map[string]*subject{}, holders: map[string][]*change{}}
	byStatement := map[string]*change{}
	for _, c := range lost {
		if g.connect(c, false); c.table.key != nil {
			byStatement[c.Statement] = c
		}
		g.addHolder(c, isIncus)
	}
	for _, c := range kept {
		if twin := byStatement[c.Statement]; twin != nil {
			twin.isOnBothSides = true
		} else {
			g.connect(c, true)
		}
	}
	for _, c := range lost {
		for _, u := range c.uses {
			for _, opponents := range u.kept[writer-u.role:] {
				if len(opponents) > 0 && c.Reason == "" {
					c.Kept = opponents[0].Statement
					g.withhold(c, u.reason, u.key)
				}
			}
		}
	}
	return g
}

// comparableText returns a text that is equal for the values that an affinity or a built-in collation makes equal.
func comparableText(value any) string {
	if f, ok := value.(float64); ok && f == float64(int64(f)) {
		value = int64(f)
	}
	return strings.ToLower(strings.TrimRight(fmt.Sprint(value), " "))
}

// keyValues are the values of some columns of a row. The zero value stands for no row.
type keyValues struct {
	id, text string
	hasNull  bool
}

func (t *constraints) values(row []any, columns []string) (k keyValues) {
	if row == nil {
		return k
	}
	var ids, texts []string
	for _, name := range columns {
		if i := t.position(name); i >= 0 {
			ids, texts, k.hasNull = append(ids, comparableText(row[i])), append(texts, name+" = "+literal(row[i])), k.hasNull || row[i] == nil
		}
	}
	k.id, k.text = fmt.Sprintf("%q", ids), strings.Join(texts, ", ")
	return k
}

func (c *change) differsIn(columns []string) bool {
	return c.table.values(c.A, columns) != c.table.values(c.B, columns)
}

// A keyRule says how a change uses the values of one key.
type keyRule struct {
	name, reason string
	columns      []string
	role         int
	withNull     bool    // NULL counts as a value
	leaves       bool    // others wait until it has given up the old value
	waits        [2]bool // for the old value, and for the new
}

func (c *change) rules() []keyRule {
	t := c.table
	identity := keyRule{name: "row " + t.name, reason: "the kept node changed this row too", columns: t.key, role: writer, withNull: true}
	if t.key == nil {
		identity.columns = t.columns
	}
	rules, isRenamed := []keyRule{identity}, false
	for _, k := range t.unique {
		if isRenamed = isRenamed || c.differsIn(k.columns); c.differsIn(k.columns) || !k.isExact {
			const reason = "the kept node used the same unique key"
			rules = append(rules, keyRule{name: "index " + k.name, reason: reason, columns: k.columns, role: writer, leaves: true, waits: [2]bool{1: true}})
		}
	}
	name := func(k *foreignKey) string { return strings.ToLower(fmt.Sprint("parent ", k.parent, k.parentColumns)) }
	for _, k := range t.parents {
		rules = append(rules, keyRule{name: name(k), reason: "the kept node created or removed its parent", columns: k.columns, leaves: true})
	}
	for _, k := range t.children {
		if isRenamed || c.differsIn(k.parentColumns) { // a row with another unique key may be a new one with a reused ID
			const reason = "rows that the kept node wrote refer to this one"
			rules = append(rules, keyRule{name: name(k), reason: reason, columns: k.parentColumns, role: writer, waits: [2]bool{0: true}})
		}
	}
	if len(t.parents) > 0 && len(t.children) == 0 { // applications replace such a list by deleting all its rows and inserting new ones
		list := keyRule{name: "list " + t.name, reason: "the kept node changed the same list", columns: t.references(), withNull: true}
		if c.Kind == OnlyA {
			list.role = writer
		}
		rules = append(rules, list)
	}
	return rules
}

func (g *graph) connect(c *change, isKept bool) {
	for _, rule := range c.rules() {
		differs := c.differsIn(rule.columns)
		for i, row := range [][]any{c.A, c.B} {
			k := c.table.values(row, rule.columns)
			if row == nil || k.hasNull && !rule.withNull {
				continue
			}
			s := g.subjects[rule.name+k.id]
			if s == nil {
				s = &subject{}
				g.subjects[rule.name+k.id] = s
			}
			if isKept {
				s.kept[rule.role] = append(s.kept[rule.role], c)
				continue
			}
			s.lost[rule.role], c.uses = append(s.lost[rule.role], c), append(c.uses, use{s, rule.role, rule.reason, k.text, differs && rule.waits[i]})
			if i == 0 && differs && rule.leaves {
				s.leaving = append(s.leaving, c)
			}
		}
	}
}

// addHolder records the new values of a change. In the schema of Incus every reference ends with _id.
func (g *graph) addHolder(c *change, isIncus bool) {
	declared := c.table.references()
	for i, value := range c.B {
		name := c.table.columns[i]
		isOwnID := len(c.table.key) == 1 && c.table.key[0] == name && strings.EqualFold(name, "id")
		isReference := !isOwnID && !slices.Contains(declared, name) && (!isIncus || strings.HasSuffix(name, "_id"))
		if isReference && value != nil && c.differsIn([]string{name}) {
			g.holders[comparableText(value)] = append(g.holders[comparableText(value)], c)
		}
	}
}

func (g *graph) withhold(c *change, reason, key string) {
	if c.Reason == "" {
		c.Reason, c.Key, g.queue = reason, key, append(g.queue, c)
	}
}

// spread withholds everything that is connected with a withheld change.
func (g *graph) spread() {
	for ; len(g.queue) > 0; g.queue = g.queue[1:] {
		c := g.queue[0]
		for _, u := range c.uses {
			for role := writer - u.role; role <= writer; role++ {
				if u.isSpread[role] {
					continue
				}
				u.isSpread[role] = true
				for _, other := range u.lost[role] {
					g.withhold(other, "it belongs with a withheld row", c.Table+": "+u.key)
				}
			}
		}
		if t := c.table; c.Kind == OnlyB && len(t.key) == 1 && t.position(t.key[0]) >= 0 {
			id := comparableText(c.B[t.position(t.key[0])])
			for _, other := range g.holders[id] {
				g.withhold(other, "it contains the ID of a withheld row", c.Table+": "+t.values(c.B, t.key).text)
			}
			delete(g.holders, id)
		}
	}
}

// order returns the changes to apply. A value of a unique key is freed before it is taken,
// and children leave a parent before it goes, so that no cascade has anything to do.
func (g *graph) order() (ordered []*change) {
	g.spread()
	isDone := map[*change]bool{} // false while its predecessors are visited
	var visit func(c *change)
	visit = func(c *change) {
		if done, isVisited := isDone[c]; isVisited || c.Reason != "" {
			if !done {
				g.withhold(c, "no order of statements satisfies its keys", "")
			}
			return
		}
		isDone[c] = false
		for _, u := range c.uses {
			for i := 0; u.waits && i < len(u.leaving); i++ {
				if u.leaving[i] != c {
					visit(u.leaving[i])
				}
			}
		}
		isDone[c], ordered = true, append(ordered, c)
	}
	for _, kind := range []RowKind{OnlyA, Changed, OnlyB} {
		for _, c := range g.changes {
			if c.Kind == kind {
				visit(c)
			}
		}
	}
	g.spread()
	return slices.DeleteFunc(ordered, func(c *change) bool { return c.Reason != "" || c.isOnBothSides })
}
