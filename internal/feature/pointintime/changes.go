package pointintime

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/replay"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/parse/binlog"
)

// batchBytes is the size of the row events after which a transaction ends. Nothing sees the tables yet, so it need not end where the original did.
const batchBytes = 1 << 20

// A step is a change with its table, which is nil for a database.
type step struct {
	*change
	table *table
}

type tableOperation struct {
	table     *table
	operation rowlog.Operation
}

// A changeWriter reads the events that Trace has read, and writes those of the tables of a stage.
type changeWriter struct {
	*stage
	sql      *replay.SQL
	maps     tableMaps
	steps    []step                  // those that are left
	lastUse  map[*table]int          // of each template that is not built itself, by the order of the change
	current  map[Name]*table         // the built tables, by the names that they have by now
	homes    map[*table]*database    // of the built tables that a change has reached
	cascades map[tableOperation]bool // they may change built tables
	event    int
	batched  int
}

func (s *stage) replayChanges(ctx context.Context) error {
	w := &changeWriter{
		stage: s, sql: replay.NewStagedSQL(s.w, s.schema.format),
		lastUse: map[*table]int{}, current: map[Name]*table{}, homes: map[*table]*database{}, cascades: map[tableOperation]bool{},
	}
	for _, t := range s.needed {
		if len(t.changes) > 0 && t.changes[0].template != nil && !s.isBuilt[t.changes[0].template] {
			w.lastUse[t.changes[0].template] = max(w.lastUse[t.changes[0].template], t.changes[0].order)
		}
	}
	for _, t := range s.needed {
		for _, c := range t.changes {
			if s.isBuilt[t] || c.order < w.lastUse[t] {
				w.steps = append(w.steps, step{c, t})
			}
		}
	}
	for _, t := range s.built {
		if t.origin != nil {
			w.current[t.first.name()] = t
		}
		for _, k := range t.keys {
			parent := s.schema.byFoldedName(k.Parent)
			if k.OnDelete != ddl.Restrict {
				w.cascades[tableOperation{parent, rowlog.Delete}] = true
			}
			if k.OnUpdate != ddl.Restrict && parent != nil && parent.keyUpdate != nil {
				w.cascades[tableOperation{parent, rowlog.Update}] = true
			}
		}
	}
	for _, d := range s.databases {
		for _, c := range d.changes {
			w.steps = append(w.steps, step{change: c})
		}
	}
	slices.SortFunc(w.steps, func(a, b step) int { return cmp.Compare(a.order, b.order) })
	err := s.replay.ReadEvents(ctx, w)
	if w.sql.EndStaged(); err == nil && w.event != s.schema.event {
		return &backups.LogError{Text: "a binary log changed while it was read"}
	}
	return err
}

// Describe implements backups.EventVisitor.
func (w *changeWriter) Describe(rowlog.Format) {}

// EndGroup implements backups.EventVisitor.
func (w *changeWriter) EndGroup(*backups.EventGroup) {}

// Event implements backups.EventVisitor.
func (w *changeWriter) Event(e *rowlog.Event, g *backups.EventGroup) error {
	w.event++
	for len(w.steps) > 0 && w.steps[0].event == w.event {
		w.sql.Commit()
		w.sql.Heading(fmt.Sprintf("%s, %s", g.Start, backups.Clock(g.Time)))
		w.writeStep(w.steps[0])
		w.steps = w.steps[1:]
	}
	m, _ := w.maps.follow(e) // Trace has refused malformed events
	switch {
	case m != nil && w.current[m.name()] != nil && !w.schema.uncommitted[g.Start]:
		w.writeRows(e, m, w.current[m.name()])
		if w.batched += len(e.Body); w.batched >= batchBytes && !w.schema.savepoints[g.Start] {
			w.sql.Commit()
			w.batched = 0
		}
	case e.Type == binlog.QueryType && w.schema.savepoints[g.Start]:
		if st, err := rowlog.ParseStatement(e); err == nil && st.IsSavepoint() {
			if err := replay.CheckStatement(&st); err != nil {
				return fmt.Errorf("%s: %w", g.Start, err)
			}
			w.sql.Statement(&st)
		}
	}
	return nil
}

func (w *changeWriter) writeRows(e *rowlog.Event, m *tableMap, t *table) {
	rows, _ := rowlog.ParseRows(e) // Trace has parsed it
	cascades := w.cascades[tableOperation{t, rows.Operation}]
	w.sql.StagedRows(new(m.InDatabase(&m.event, w.nameOf(w.homeOf(t)))), e, cascades)
	w.counts.Rows += max(1, rows.Count(m.TableMap, &w.maps.change))
	w.counts.LongestEvent = max(w.counts.LongestEvent, len(e.Body))
}

// homeOf returns the database that a table is in by now.
func (w *changeWriter) homeOf(t *table) *database {
	return cmp.Or(w.homes[t], t.first.database)
}

func (w *changeWriter) writeStep(s step) {
	if s.statement == nil {
		fmt.Fprintf(w.w, "SET NAMES utf8mb4, foreign_key_checks = 0;\nRENAME TABLE %s TO %s;\n", w.staged(s.from), w.staged(s.to))
	} else {
		st := *s.statement
		st.Text = []byte(s.parsed.Rewrite(string(st.Text), func(i int, p ddl.Place) string { return w.nameAt(s, i, p) }))
		if st.Database = ""; s.table != nil { // a name that the parser has missed then fails, and reaches no other table
			st.Database = w.nameOf(s.to.database)
		}
		w.sql.Statement(&st)
	}
	if w.isBuilt[s.table] {
		if s.from.database != nil {
			delete(w.current, s.from.name())
		}
		w.current[s.to.name()] = s.table
		w.homes[s.table] = s.to.database
		w.counts.SchemaChanges++
	}
	if s.template != nil && w.lastUse[s.template] == s.order {
		fmt.Fprintf(w.w, "SET foreign_key_checks = 0;\nDROP TABLE %s;\n", w.staged(s.places[1].location))
	}
}

func (w *changeWriter) nameAt(s step, i int, p ddl.Place) string {
	switch {
	case s.table == nil:
		return w.nameOf(s.to.database)
	case p.Role == ddl.Parent:
		return w.parent(s.places[i].name(), s.places[i])
	case p.Role == ddl.Template:
		return w.staged(s.places[i].location)
	case p.Role == ddl.Renamed:
		return w.staged(s.to)
	case p.Role == ddl.Subject && s.parsed.Kind == "INDEX":
		return ""
	}
	return w.staged(cmp.Or(s.from, s.to))
}
