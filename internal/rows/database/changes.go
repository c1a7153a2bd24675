package database

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// Changes has the SQL that makes the changes of one side of a fork on the other side.
type Changes struct {
	Statements []string // of one transaction, without BEGIN and COMMIT
	Rows       int      // that they change
	Withheld   []Withheld
	Noise      []string // heartbeats, warnings and operations of Incus and LXD, which the daemons write again
	IsIncus    bool     // or LXD
}

// Withheld is a change that is not shown to be independent of the kept side.
type Withheld struct {
	Table     string
	Reason    prose.Text
	Key       string // that collides, with its values
	Statement string
	Kept      string // the change of the kept side that it collides with
}

// A change is one row that a side has inserted, updated or deleted.
type change struct {
	RowDiff
	Withheld // Reason is "" unless it is
	table    *constraints

	isOnBothSides bool
	uses          []use
}

// A comparison has two pairs whose first database is the same.
type comparison struct {
	Changes
	lost, kept *pair
}

// FindChanges compares the databases lost and kept, which both continue base.
func FindChanges(ctx context.Context, base, lost, kept string) (_ *Changes, err error) {
	c := &comparison{}
	if c.lost, err = openPair(ctx, base, lost); err != nil {
		return nil, err
	}
	defer c.lost.close()
	if c.kept, err = openPair(ctx, base, kept); err != nil {
		return nil, err
	}
	defer c.kept.close()
	c.IsIncus = !slices.ContainsFunc([]string{"nodes", "profiles_devices", "storage_pools"}, func(t string) bool { return c.kept.b.definitions(t) == nil })
	keptSchema := c.kept.schema()
	for _, d := range c.lost.schema() {
		if !slices.Contains(keptSchema, d) {
			c.Withheld = append(c.Withheld, Withheld{Table: d.Name, Reason: "a schema change", Statement: cmp.Or(d.SQLB, d.Kind+" dropped")})
		}
	}
	tables, err := c.kept.b.constraints(ctx)
	if err != nil {
		return nil, err
	}
	ours, err := c.readChanges(ctx, c.lost, tables)
	if err != nil {
		return nil, err
	}
	theirs, err := c.readChanges(ctx, c.kept, tables)
	if err != nil {
		return nil, err
	}
	g := newGraph(ours, theirs, c.IsIncus)
	c.withholdTables(g, theirs)
	c.addStatements(g.order())
	for _, row := range ours {
		if row.Reason != "" {
			c.Withheld = append(c.Withheld, row.Withheld)
		}
	}
	return &c.Changes, c.advanceCounters(ctx)
}

// readChanges returns the changed rows of one side.
func (c *comparison) readChanges(ctx context.Context, side *pair, tables map[string]*constraints) (changes []*change, err error) {
	for _, name := range side.tables() {
		var rows []RowDiff
		d, err := side.diffTable(ctx, name, func(r RowDiff) bool {
			rows = append(rows, RowDiff{r.Kind, slices.Clone(r.A), slices.Clone(r.B)})
			return true
		})
		if err != nil {
			return nil, err
		}
		if d.Problem != "" {
			c.Withheld = append(c.Withheld, Withheld{Table: name, Reason: "its rows could not all be compared", Statement: d.Problem})
		}
		if !d.InB { // a dropped table is a schema change
			continue
		}
		t := *cmp.Or(tables[strings.ToLower(name)], &constraints{name: name})
		if t.columns = d.Columns; c.IsIncus && name == "nodes" {
			t.ignored = []string{"heartbeat"}
		}
		isNoise := c.IsIncus && (name == "warnings" || name == "operations")
		for _, r := range rows {
			if statement := t.statement(r); statement != "" && !isNoise {
				changes = append(changes, &change{RowDiff: r, Withheld: Withheld{Table: name, Statement: statement}, table: &t})
			} else if side == c.lost {
				c.Noise = append(c.Noise, cmp.Or(statement, "a heartbeat in "+name))
			}
		}
	}
	return changes, nil
}

// withholdTables withholds the rows that cannot be applied whatever their values are.
func (c *comparison) withholdTables(g *graph, theirs []*change) {
	changed := map[string]bool{}
	for _, row := range theirs {
		changed[row.Table] = true
	}
	obstacles := map[[2]string]string{}
	for _, row := range g.changes {
		id := [2]string{row.Table, string(row.Kind)}
		if _, isKnown := obstacles[id]; !isKnown {
			obstacles[id] = c.obstacle(row, slices.Collect(maps.Keys(changed)))
		}
		switch {
		case row.isOnBothSides:
		case obstacles[id] != "":
			g.withhold(row, obstacles[id], "")
		case !isPlain(row.Statement):
			g.withhold(row, "a name has a control character", "")
		}
	}
}

func (c *comparison) obstacle(row *change, changedTables []string) string {
	isRedefined := func(table string) bool {
		base, kept := c.kept.a.definitions(table), c.kept.b.definitions(table)
		return !slices.Equal(c.lost.b.definitions(table), kept) || base != nil && !slices.Equal(base, kept)
	}
	switch {
	case isRedefined(row.Table):
		return "the definitions of its table differ"
	case len(c.Withheld) > 0: // the order of the changes is not known, so any row may record a migration
		return "it may depend on a schema change or on an unreadable table"
	case slices.ContainsFunc(row.table.parents, func(k *foreignKey) bool { return isRedefined(k.parent) }),
		row.Kind != OnlyB && slices.ContainsFunc(row.table.children, func(k *foreignKey) bool { return isRedefined(k.child) }):
		return "the kept node changed the definition of a related table"
	case c.kept.b.hasUnsafeTrigger(row.Table, row.Kind, changedTables):
		return "it would fire a trigger again"
	case c.kept.b.encoding != "UTF-8":
		return "the database is not in UTF-8"
	}
	return ""
}

func (c *comparison) addStatements(rows []*change) {
	if c.Rows = len(rows); c.Rows > 0 {
		c.Statements = []string{"PRAGMA defer_foreign_keys = ON;"}
	}
	for _, row := range rows {
		if c.Statements = append(c.Statements, row.Statement); row.Kind != OnlyB {
			c.Statements = append(c.Statements, expectOneRow)
		}
	}
}

// advanceCounters keeps AUTOINCREMENT from handing out an ID that the lost side has used.
func (c *comparison) advanceCounters(ctx context.Context) error {
	counters := [2]map[string]int64{{}, {}}
	for i, f := range []*file{c.lost.b, c.kept.b} {
		if c.Rows == 0 || !slices.Equal(f.definitions("sqlite_sequence"), []string{"CREATE TABLE sqlite_sequence(name,seq)"}) {
			return nil
		}
		rows, err := f.texts(ctx, "SELECT name, seq FROM sqlite_sequence")
		if err != nil {
			return err
		}
		for _, row := range rows {
			counters[i][row["name"]], _ = strconv.ParseInt(row["seq"], 10, 64) // anything else advances nothing
		}
	}
	for _, name := range slices.Sorted(maps.Keys(counters[0])) {
		if last := counters[0][name]; last > counters[1][name] {
			c.Statements = append(c.Statements, fmt.Sprintf("UPDATE sqlite_sequence SET seq = max(seq, %d) WHERE name = %s;", last, literal(name)))
		}
	}
	return nil
}

// Totals counts the withheld changes by table and reason, one line each.
func (c *Changes) Totals() (lines []string) {
	counts := map[string]int{}
	for _, w := range c.Withheld {
		counts[w.Table+": "+w.Reason]++
	}
	for _, text := range slices.Sorted(maps.Keys(counts)) {
		lines = append(lines, fmt.Sprintf("%d in %s", counts[text], text))
	}
	return lines
}

// WriteScript writes the transaction, and then what it omits as comments.
func (c *Changes) WriteScript(w *bufio.Writer) {
	comment := func(prefix, text string) {
		if !isPlain(text) {
			text = strconv.QuoteToGraphic(text)
		}
		if text != "" {
			w.WriteString("-- " + prefix + text + "\n")
		}
	}
	for _, statement := range slices.Concat([]string{"BEGIN;"}, c.Statements, []string{"COMMIT;"}) {
		w.WriteString(statement + "\n")
	}
	for _, row := range c.Withheld {
		comment("WITHHELD, ", row.Reason+":")
		comment("  ", row.Statement)
		comment("  key: ", row.Key)
		comment("  kept: ", row.Kept)
	}
	for _, text := range c.Noise {
		comment("NOT NEEDED: ", text)
	}
}
