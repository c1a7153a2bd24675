package pointintime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/parse/binlog"
)

// A Filter selects transactions.
type Filter struct {
	Tables   *tables.Selection // nil for all
	From, To time.Time         // both are included; zero for no bound
	MinRows  int64             // statements have no count, and are always selected
}

// A Listing sums up what List has printed.
type Listing struct {
	Matches           int
	Marked            []string // the last lines with a mark
	MarkedCount       int
	HasGaps           bool
	HasReversibleRows bool      // a listed transaction has row events that update or delete
	First, Last       time.Time // of all transactions in the logs
}

// maxRepeated is how many marked lines a Listing keeps.
const maxRepeated = 10

// List prints a line for each selected transaction and each gap. No line has a value of a row. The caller escapes them.
func List(ctx context.Context, logs []*backups.Log, filter Filter, printLine func(string)) (*Listing, error) {
	l := &lister{Filter: filter, printLine: printLine, isSelected: map[Name]bool{}, hasSelected: map[string]bool{}}
	logs = backups.InOrderOfWriting(logs)
	stretches := backups.Stretches(logs)
	isAbsent := func(previous, next *backups.Log) bool { // another directory may have them
		return !slices.ContainsFunc(stretches, func(s backups.Stretch) bool { return s.Has(previous) && s.Has(next) })
	}
	for i, log := range logs {
		previous := logs[max(0, i-1)]
		if i == 0 || log.Directory() != previous.Directory() {
			printLine("In " + log.Directory() + ":")
		}
		isInRange := (l.To.IsZero() || !previous.Created.After(l.To)) && !log.Created.Before(l.From)
		if i > 0 && log.Follows(previous) && isAbsent(previous, log) && isInRange {
			_, text := previous.MissingUntil(log)
			l.gap(text)
		}
		l.current = listedGroup{}
		err := log.ReadEvents(ctx, l)
		if damage, isDamage := errors.AsType[*backups.LogError](err); isDamage {
			l.gap(damage.Text)
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", log.Path, err)
		}
	}
	return &l.Listing, nil
}

type lister struct {
	Filter
	Listing
	printLine   func(string)
	maps        tableMaps
	isSelected  map[Name]bool
	hasSelected map[string]bool // the databases, in lower case, in which the logs have shown a selected table
	current     listedGroup
}

// A listedGroup collects one line.
type listedGroup struct {
	start    backups.Offset
	counts   map[string]*[3]int64 // by table and operation
	selected [3]int64

	statement, mark    string // the selected query event, or the first one with a mark
	cause, largest     []byte // the statements of the current rows, and of the most rows
	ofCause, ofLargest int64
	xa                 string
}

func (l *lister) gap(text string) {
	l.printLine("GAP: " + text)
	l.HasGaps = true
}

// Describe implements backups.EventVisitor.
func (l *lister) Describe(rowlog.Format) {}

func (l *lister) isInPeriod(g *backups.EventGroup) bool {
	return !g.Time.Before(l.From) && (l.To.IsZero() || !g.Time.After(l.To))
}

// Event implements backups.EventVisitor.
func (l *lister) Event(e *rowlog.Event, g *backups.EventGroup) error {
	c := &l.current
	if g.Start != c.start {
		*c = listedGroup{start: g.Start}
	}
	m, ok := l.maps.follow(e)
	switch {
	case m != nil:
		l.addRows(e, m, l.isInPeriod(g))
	case e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType:
		l.addStatement(e)
	case !l.isInPeriod(g):
	case e.Annotation() != nil:
		c.cause = slices.Clone(e.Annotation())
		c.ofCause = 0
	case e.Type == incidentType:
		l.gap("the server has logged that changes are missing after " + g.End.String())
	case e.Type == binlog.PayloadType:
		c.statement = "(compressed transaction, not read)"
	case !ok:
		l.gap("the transaction at " + g.Start.String() + " has a malformed event")
	}
	return nil
}

func (l *lister) addRows(e *rowlog.Event, m *tableMap, isInPeriod bool) {
	isSelected, isKnown := l.isSelected[m.name()]
	if !isKnown {
		isSelected = l.Tables == nil || l.Tables.Has(m.Database, m.Table)
		l.isSelected[m.name()] = isSelected
		if isSelected {
			l.hasSelected[m.name().folded().Database] = true
		}
	}
	rows, err := rowlog.ParseRows(e)
	if err != nil || !isInPeriod {
		return
	}
	c := &l.current
	if c.counts == nil {
		c.counts = map[string]*[3]int64{}
	}
	name := m.Name()
	if c.counts[name] == nil {
		c.counts[name] = &[3]int64{}
	}
	n := max(1, rows.Count(m.TableMap, &l.maps.change))
	if c.counts[name][rows.Operation] += n; !isSelected {
		return
	}
	c.selected[rows.Operation] += n
	if c.ofCause += n; c.ofCause > c.ofLargest {
		c.ofLargest = c.ofCause
		c.largest = c.cause
	}
}

func (l *lister) addStatement(e *rowlog.Event) {
	c := &l.current
	st, err := rowlog.ParseStatement(e)
	text := string(st.Text)
	if verb, _ := xaStatement(text); verb != "" || text == string(binlog.Rollback) {
		c.xa = map[string]string{"END": "  (XA, prepared)", "": "  (rolled back)"}[verb]
		if (verb == "COMMIT" || verb == "ROLLBACK") && l.Tables == nil {
			c.statement = "XA " + verb
		}
		return
	}
	if err != nil || st.IsBoundary() || st.IsSavepoint() {
		return
	}
	mayMatch, isCertain := l.namesTable(text, st.Database)
	if c.mark != "" || !mayMatch {
		return
	}
	if mark := prose.If(isCertain, "%s", ddl.Mark(st.Text, 0, 0)); c.statement == "" || mark != "" {
		c.statement = "statement" + prose.If(st.Database != "", " in %s", st.Database) + "  " + ddl.Brief(st.Text)
		c.mark = mark
	}
}

// namesTable reports whether a statement may change a selected table. isCertain is false for the drop of a database that
// neither a pattern names, nor the logs have shown with such a table.
func (l *lister) namesTable(text, database string) (mayMatch, isCertain bool) {
	if l.Tables == nil {
		return true, true
	}

	var names []ddl.Name
	if !ddl.IsSchemaChange(text) {
		names = ddl.ParseWrite(text, database).Targets
	} else if st := ddl.Parse(text, database); st.Kind != "DATABASE" {
		names = st.Tables
	} else {
		dropped := st.Targets[0]
		return (st.Verb == "DROP" || st.Replaces) && l.Tables.MayHave(dropped), l.hasSelected[dropped.Database] || l.Tables.NamesDatabase(dropped.Database)
	}

	for _, name := range names {
		if l.Tables.MayHave(name) {
			l.hasSelected[name.Database] = true
			mayMatch = true
		}
	}
	return mayMatch, true
}

// EndGroup implements backups.EventVisitor.
func (l *lister) EndGroup(g *backups.EventGroup) {
	c := &l.current
	if l.First.IsZero() || g.Time.Before(l.First) {
		l.First = g.Time
	}
	if g.Time.After(l.Last) {
		l.Last = g.Time
	}
	hasRows := c.selected[rowlog.Insert]+c.selected[rowlog.Update]+c.selected[rowlog.Delete] >= max(l.MinRows, 1)
	if !l.isInPeriod(g) || !hasRows && c.statement == "" {
		return
	}
	columns := []string{"--until " + g.Start.String(), backups.Clock(g.Time)}
	if g.GTID != "" {
		columns = append(columns, g.GTID)
	}
	if hasRows {
		columns = append(columns, c.describeRows())
		l.HasReversibleRows = l.HasReversibleRows || c.selected[rowlog.Update]+c.selected[rowlog.Delete] > 0
		c.mark = cmp.Or(c.mark, ddl.Mark(c.largest, c.selected[rowlog.Update], c.selected[rowlog.Delete]))
	}
	columns = append(columns, cmp.Or(c.statement, ddl.Brief(c.largest), "(statement not logged)"))
	line := strings.Join(columns, "  ") + c.xa + c.mark
	l.printLine(line)
	l.Matches++
	if c.mark != "" {
		l.MarkedCount++
		l.Marked = append(l.Marked[max(0, len(l.Marked)+1-maxRepeated):], line)
	}
}

func (c *listedGroup) describeRows() string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(c.counts)) {
		var counts []string
		for operation, verb := range []string{rowlog.Insert: "inserted", rowlog.Update: "updated", rowlog.Delete: "deleted"} {
			if n := c.counts[name][operation]; n > 0 {
				counts = append(counts, fmt.Sprint(n, " ", verb))
			}
		}
		parts = append(parts, name+": "+strings.Join(counts, ", "))
	}
	return strings.Join(parts, "; ")
}
