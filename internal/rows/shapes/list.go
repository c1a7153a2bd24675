package shapes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Transaction is an entry of a list.
type Transaction struct {
	Bound  string // the value of --from and --to
	Label  string // starts its line
	Source string // bounds of different sources make no range
	Time   time.Time
	Origin string // its GTID or its node, "" if it has none
	Remark string // follows the statement
	XID    uint64 // its seqno in a cache, or its XID in a log

	Statements []*Statement
	// Parts has the bounds of the earlier transactions that its DROP DATABASE has logged. Bound is then the first of them.
	Parts []string

	number int // in the list
}

// A Filter selects transactions, beyond their tables and times.
type Filter struct {
	IDs     []string // nil for all shapes
	MinRows int64    // statements without a count are always selected
}

// Has reports whether a transaction has a statement on a selected table that has one of the shapes.
func (f Filter) Has(statements []*Statement) bool {
	var rows int64
	var hasShape, isUncounted bool
	for _, s := range statements {
		if s.IsSelected {
			rows += s.selected.total()
			isUncounted = isUncounted || s.selected.total() == 0
			hasShape = hasShape || f.IDs == nil || slices.Contains(f.IDs, s.ID)
		}
	}
	return hasShape && (isUncounted || rows >= f.MinRows)
}

const (
	mostUngrouped = 10 // transactions in a list
	mostRare      = 3  // transactions of a shape that each keep their line
)

// A List prints transactions. No line has a value of a row. The caller escapes them.
type List struct {
	Matches   int
	IsGrouped bool // known after Finish

	HasWrites     bool // a listed transaction changes or deletes rows
	HasStatements bool // one does so without row events
	Reversed      int  // statements that Mistakes leaves out, because an undo has reversed them

	filter    Filter
	isInOrder bool
	printLine func(string)

	lines   []string // while the list is short
	remarks []string // the lines that are no transactions
	gaps    []string
	groups  []*group
	byKey   map[groupKey]*group
	isPart  map[string]bool // by bound
}

// A groupKey keeps a large change apart from the usual ones of its shape.
type groupKey struct {
	source, id, mark string
	isLarge          bool
}

// A group is the transactions that have one shape.
type group struct {
	Statement
	isLarge     bool // each of them is
	count       int
	first, last *Transaction
	lines       []string // of the first few

	suspects  []suspect // those that are no repair, and are not reversed; nil with isRoutine
	isRoutine bool      // there are too many to keep
}

// NewList returns a list that groups its transactions by shape, unless they are few, or inOrder or a shape is set.
func NewList(filter Filter, inOrder bool, printLine func(string)) *List {
	return &List{filter: filter, isInOrder: inOrder || filter.IDs != nil, printLine: printLine, byKey: map[groupKey]*group{}, isPart: map[string]bool{}}
}

// Remark adds a line that is no transaction.
func (l *List) Remark(line string) {
	if l.isInOrder {
		l.printLine(line)
		return
	}
	l.lines = append(l.lines, line)
	l.remarks = append(l.remarks, line)
}

// Add lists a transaction if it passes the filter.
func (l *List) Add(t *Transaction) {
	if len(t.Statements) > 0 {
		l.settle(t.Statements[0].claims)
	}
	if !l.filter.Has(t.Statements) {
		return
	}
	l.Matches++
	t.number = l.Matches
	for _, bound := range t.Parts {
		l.isPart[bound] = true
	}

	selected := t.Statements
	if slices.ContainsFunc(selected, isUnselected) {
		selected = slices.DeleteFunc(slices.Clone(selected), isUnselected)
	}
	for _, s := range selected {
		l.HasStatements = l.HasStatements || s.writesWithoutRows()
		l.HasWrites = l.HasWrites || s.writesWithoutRows() || s.overwritesRows()
	}

	if l.isInOrder {
		l.printLine(t.line(t.summary(selected)))
		return
	}
	if l.Matches <= mostUngrouped {
		l.lines = append(l.lines, t.line(t.summary(selected)))
	}
	for _, s := range selected {
		l.addToGroup(t, s)
	}
}

func isUnselected(s *Statement) bool { return !s.IsSelected }

// writesWithoutRows reports whether a statement may change rows that the log does not have.
func (s *Statement) writesWithoutRows() bool {
	return s.isQuery && (s.mark == ddl.Truncates || !s.isSchemaChange)
}

func (s *Statement) overwritesRows() bool {
	return s.selected[rowlog.Update]+s.selected[rowlog.Delete] > 0
}

// summary returns the statement that is most likely a mistake, with the rows of the entire transaction.
func (t *Transaction) summary(selected []*Statement) *Statement {
	shown := *slices.MaxFunc(selected, func(a, b *Statement) int {
		return cmp.Or(compareBools(a.mark != "", b.mark != ""), compareBools(a.isQuery, b.isQuery), cmp.Compare(a.selected.total(), b.selected.total()))
	})

	shown.rows, shown.selected = nil, byOperation{}
	for _, s := range t.Statements {
		shown.rows.add(s.rows)
		shown.selected.add(s.selected)
	}
	shown.mark = cmp.Or(shown.mark, ddl.SizeMark(shown.selected[rowlog.Update], shown.selected[rowlog.Delete]))
	return &shown
}

func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

func (t *Transaction) line(s *Statement) string {
	return columns(t.Label, clock(t.Time), t.Origin, s.describe(), t.Remark, s.arrow())
}

func (s *Statement) describe() string {
	return columns(s.rows.String(), prose.If(s.isQuery, "statement%s", prose.If(s.database != "", " in %s", s.database)), s.Outline())
}

func (s *Statement) arrow() string { return prose.If(s.mark != "", "<== %s", s.mark) }

func columns(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "  ")
}

func clock(t time.Time) string { return t.UTC().Format(time.DateTime) + " UTC" }

func (l *List) addToGroup(t *Transaction, s *Statement) {
	key := groupKey{t.Source, s.ID, s.mark, s.selected.total() >= ddl.LargeChange}
	g := l.byKey[key]
	if g == nil {
		g = newGroup(t, s, key.isLarge)
		l.byKey[key] = g
		l.groups = append(l.groups, g)
	}

	g.add(t, s)
	g.suspect(t, s)
	if g.count <= mostRare {
		g.lines = append(g.lines, t.line(s))
	}
}

func newGroup(t *Transaction, s *Statement, isLarge bool) *group {
	g := &group{Statement: *s, isLarge: isLarge, first: t}
	g.rows, g.selected = nil, byOperation{}
	return g
}

func (g *group) add(t *Transaction, s *Statement) {
	g.count++
	g.last = t
	g.isQuery = g.isQuery || s.isQuery
	g.rows.add(s.rows)
	g.selected.add(s.selected)
}

// Gap adds a line about transactions that are missing.
func (l *List) Gap(text string) {
	l.gaps = append(l.gaps, "GAP: "+text)
	l.Remark("GAP: " + text)
}

// Gaps returns the lines of Gap.
func (l *List) Gaps() []string { return l.gaps }

// Finish prints what the list has held back.
func (l *List) Finish() {
	l.IsGrouped = !l.isInOrder && l.Matches > mostUngrouped
	if !l.IsGrouped {
		l.printLines(l.lines)
		return
	}
	l.printLines(l.remarks)

	sortGroups(l.groups)
	l.printLine(fmt.Sprintf("%s by the shape of their statements, rare and large ones first:", prose.Count(l.Matches, "transaction")))
	for _, g := range l.groups {
		if g.count <= mostRare {
			l.printLines(g.lines)
			continue
		}

		l.printLine(columns(fmt.Sprintf("%s --from %s --to %s", g.selection(), g.first.Bound, g.last.Bound), g.summary()))
	}
}

// sortGroups puts marked and large changes first, and then rare ones.
func sortGroups(groups []*group) {
	slices.SortStableFunc(groups, func(a, b *group) int {
		return cmp.Or(compareBools(b.standsOut(), a.standsOut()), cmp.Compare(a.count, b.count),
			cmp.Compare(b.selected.total(), a.selected.total()), b.last.Time.Compare(a.last.Time))
	})
}

func (g *group) standsOut() bool { return g.mark != "" || g.isLarge }

// selection returns the flags that select the transactions of a group. The application may use the same shape for a few rows.
func (g *group) selection() string {
	return "--shape " + g.ID + prose.If(g.isLarge, " --min-rows %d", ddl.LargeChange)
}

func (g *group) summary() string {
	return columns(fmt.Sprintf("%d times, %s", g.count, period(g.first.Time, g.last.Time)), g.describe(), g.arrow())
}

func (l *List) printLines(lines []string) {
	for _, line := range lines {
		l.printLine(line)
	}
}

func period(first, last time.Time) string {
	start, end := first.UTC().Format(time.DateTime), clock(last)
	return start + " to " + strings.TrimPrefix(end, start[:len(time.DateOnly)+1])
}
