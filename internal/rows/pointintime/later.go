package pointintime

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// laterChanges counts what has happened to a table after the point.
type laterChanges struct {
	rows                      [3]int64 // by operation
	statements, schemaChanges int64
	inserted                  int64 // by those statements, as far as their texts show
}

// A laterReader reads the events after the point. It knows the tables by the names and keys that they had there.
type laterReader struct {
	*schema
	maps     tableMaps
	changes  map[*table]*laterChanges // of the selected tables
	cascades [][2]*table              // parent and child, of which one is selected
	end      time.Time
	before   map[logs.Offset]bool // the parts of a DROP DATABASE that precede the point
}

// ReadLater reads the logs after the point, and returns sentences that say what the tables lack of them.
// The tables then continue their AUTO_INCREMENT after the numbers in these logs.
func (p *Plan) ReadLater(ctx context.Context, later *logs.Remainder) (sentences []string, _ error) {
	r := &laterReader{schema: p.schema, changes: map[*table]*laterChanges{}}
	r.context, r.before = rowlog.Context{}, p.schema.drops.starts()
	for _, t := range slices.Concat(p.tables, p.unreplayed) {
		r.changes[t] = &laterChanges{}
	}
	err := later.ReadEvents(ctx, r)
	damage, isDamage := errors.AsType[*logs.LogError](err)
	if err != nil && !isDamage {
		return nil, err
	}

	for _, t := range p.tables {
		if text := r.changes[t].String(); text != "" {
			sentences = append(sentences, "Left out of "+t.name().String()+", after the point: "+text+".")
		}
	}
	for _, t := range p.unreplayed { // the backup may have read it after the point
		c := r.changes[t]
		t.isWritten = t.isWritten || c.statements > 0 || c.rows != [3]int64{}
	}
	for _, pair := range r.cascades {
		format := "A later change of %s may have cascaded into %s, which is not restored; to get those rows back, add it to --table."
		if r.changes[pair[1]] != nil {
			format = "A later change of %s may have cascaded into %s. Those rows come back as they were, and may lack their parent."
		}
		sentences = append(sentences, fmt.Sprintf(format, pair[0].name(), pair[1].name()))
	}

	end := "The logs end at the point"
	if !r.end.IsZero() {
		end = "The logs were read up to " + logs.Clock(r.end)
	}
	if isDamage {
		end += " (" + damage.Text + ")"
	}
	return append(sentences, end+"; any later change is left out too."), nil
}

func (c *laterChanges) String() string {
	var parts []string
	for operation, verb := range []string{rowlog.Insert: "inserted", rowlog.Update: "updated", rowlog.Delete: "deleted"} {
		parts = append(parts, prose.If(c.rows[operation] > 0, "%s %s", prose.Count(c.rows[operation], "row"), verb))
	}
	parts = append(parts, prose.If(c.statements > 0, "%s that may have changed rows", prose.Count(c.statements, "statement")),
		prose.If(c.inserted > 0, "which insert up to %s with VALUES", prose.Count(c.inserted, "row")),
		prose.If(c.schemaChanges > 0, "%s", prose.Count(c.schemaChanges, "schema change")))
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ", ")
}

// Describe implements logs.EventVisitor.
func (r *laterReader) Describe(f rowlog.Format) {
	if r.format.Version == "" {
		r.format = f
	}
}

// EndGroup implements logs.EventVisitor.
func (r *laterReader) EndGroup(g *logs.EventGroup) { r.end = g.Time }

// Event implements logs.EventVisitor.
func (r *laterReader) Event(e *binlog.Event, g *logs.EventGroup) error {
	m, _ := r.maps.follow(e)
	switch {
	case m != nil:
		r.addRows(e, m)
	case e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType:
		if err := r.refuseWithinDrop(r.drops.add(e, g.Start), g); err != nil {
			return err
		}
		if st, err := rowlog.ParseStatement(e); err == nil && !st.IsBoundary() {
			r.addStatement(&st)
		}
		r.context = rowlog.Context{}
	case e.Unread() != "":
		return &logs.LogError{Text: "a later transaction has " + e.Unread()}
	default:
		r.context.Add(e)
	}
	return nil
}

func (r *laterReader) addRows(e *binlog.Event, m *tableMap) {
	t := r.findOrAbsent(m.name())
	rows, err := rowlog.ParseRows(e)
	if err != nil {
		return
	}
	if rows.Operation != rowlog.Insert && rows.Flags&rowlog.NoForeignKeyChecks == 0 {
		r.addCascade(r.cascadeOfRows(t, m, &rows, &r.maps.change))
	}
	if r.changes[t] == nil {
		return
	}

	r.changes[t].rows[rows.Operation] += max(1, rows.Count(m.TableMap, &r.maps.change))
	at := slices.Index(t.columns, t.counter)
	if rows.Operation == rowlog.Insert && at >= 0 && len(t.columns) == len(m.Columns) && m.Columns[at].IsInteger() {
		_ = rows.Each(m.TableMap, &r.maps.change, func() { // rows that cannot be decoded tell nothing
			if v := r.maps.change.After[at]; len(v.Bytes) > 0 && v.Signed() > 0 {
				t.laterCounter = max(t.laterCounter, v.Unsigned()+1)
			}
		})
	}
}

func (r *laterReader) addStatement(st *rowlog.Statement) {
	text := string(st.Text)
	if p := ddl.SchemaChange(st.Text, st.Database); p != nil {
		for t, changes := range r.changes {
			if !p.IsAdministration() && p.OnTables.MayChange(t.name().folded()) {
				changes.schemaChanges++
			}
		}
		return
	}

	a := ddl.ParseAccess(text, st.Database)
	e := r.effectOf(text, st.Database, a)
	for _, c := range e.cascades {
		r.addCascade(c)
	}
	for _, t := range e.written {
		if r.changes[t] == nil {
			continue
		}
		r.changes[t].statements++
		if t == e.written[0] {
			r.changes[t].inserted += int64(a.Rows)
		}
		for _, setting := range r.context.Settings {
			if first, err := strconv.ParseUint(setting.Value, 10, 64); err == nil && setting.Name == "insert_id" && t == e.written[0] {
				t.laterCounter = max(t.laterCounter, first+uint64(max(1, a.Rows)))
			}
		}
	}
}

func (r *laterReader) addCascade(c cascadeStart) {
	for _, child := range r.reach(c) {
		if (r.changes[c.parent] == nil) != (r.changes[child] == nil) {
			r.cascades = appendNew(r.cascades, [2]*table{c.parent, child})
		}
	}
}
