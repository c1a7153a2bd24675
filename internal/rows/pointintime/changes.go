package pointintime

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// batchBytes is the size of the row events after which a transaction ends. Nothing sees the tables yet, so it need not end where the original did.
const batchBytes = 1 << 20

// A step is a change with its table, which is nil for a database.
type step struct {
	*change
	table *table
}

// A changeWriter reads the events that Trace has read, and writes those of the tables of a stage.
type changeWriter struct {
	*stage
	sql       *replay.SQL
	maps      tableMaps
	current   map[Name]*table     // the staged tables, by the names that they have by now
	locations map[*table]location // and the reverse

	steps       []step           // those that are left
	occurrences []occurrence     // likewise
	ending      map[int][]*table // by the last group in which their rows, or they, are needed
	context     rowlog.Context
	installed   []installedObject
	installedAt int // the version of the schema
	pendingRuns []*run
	touched     map[*table]*touchedKeys

	triggerSettings string // the last of describeToTriggers

	event, group int
	batched      int
}

func (s *stage) replayChanges(ctx context.Context) error {
	w := &changeWriter{
		stage: s, sql: replay.NewStagedSQL(s.w, s.schema.format), group: 1, occurrences: s.schema.occurrences, pendingRuns: s.runs,
		current: map[Name]*table{}, locations: map[*table]location{}, ending: map[int][]*table{}, touched: map[*table]*touchedKeys{},
	}
	for _, t := range s.needed {
		for _, c := range t.changes {
			if c.group <= s.needs[t].definition {
				w.steps = append(w.steps, step{c, t})
			}
		}
		if t.origin != nil {
			w.move(t, t.first)
		}
		n := s.needs[t]
		w.ending[n.definition] = append(w.ending[n.definition], t)
		if n.rows > 0 && n.rows < forever {
			w.ending[n.rows] = appendNew(w.ending[n.rows], t)
			s.counts.Auxiliary = append(s.counts.Auxiliary, t.name())
		}
	}
	for _, d := range s.databases {
		for _, c := range d.changes {
			w.steps = append(w.steps, step{change: c})
		}
	}
	slices.SortFunc(w.steps, func(a, b step) int { return cmp.Compare(a.order, b.order) })

	w.startRun()
	w.installObjects()
	err := s.replay.ReadEvents(ctx, w)
	w.removeObjects()
	w.interrupt()
	if w.sql.EndStaged(); err == nil && w.event != s.schema.event {
		return &logs.LogError{Text: "a binary log changed while it was read"}
	}
	return err
}

// Describe implements logs.EventVisitor.
func (w *changeWriter) Describe(rowlog.Format) {}

// EndGroup implements logs.EventVisitor. It removes the rows that are no longer kept current: their foreign keys could refuse a later change.
func (w *changeWriter) EndGroup(*logs.EventGroup) {
	w.noteCascades()
	w.endRun()
	for _, t := range w.ending[w.group] {
		verb := prose.Either(w.needs[t].definition == w.group, "DROP", "TRUNCATE")
		w.removeObjects()
		w.interrupt()
		fmt.Fprintf(w.w, "SET NAMES utf8mb4, foreign_key_checks = 0;\nUSE %s;\n%s TABLE %s;\n", w.nameOf(w.locations[t].database), verb, w.staged(w.locations[t]))
	}
	w.group++
	w.context = rowlog.Context{}
	w.startRun()
	w.installObjects()
}

// Event implements logs.EventVisitor.
func (w *changeWriter) Event(e *binlog.Event, g *logs.EventGroup) error {
	w.event++
	for len(w.steps) > 0 && w.steps[0].event == w.event {
		w.removeObjects()
		w.interrupt()
		w.sql.Heading(fmt.Sprintf("%s, %s", g.Start, logs.Clock(g.Time)))
		w.writeStep(w.steps[0])
		w.steps = w.steps[1:]
	}
	var current effect
	if len(w.occurrences) > 0 && w.occurrences[0].event == w.event {
		current, w.occurrences = *w.occurrences[0].effect, w.occurrences[1:]
	}

	m, _ := w.maps.follow(e) // Trace has refused malformed events
	switch {
	case w.context.Add(e), w.schema.uncommitted[g.Start], w.schema.dumped[w.event]:
	case m != nil && w.hasRows(w.current[m.name()]):
		w.writeRows(e, m, w.hasRows(current.checkedFor...))
		w.addToBatch(e, g)
	case w.hasRows(current.written...):
		w.describeToTriggers(&current, w.IsUndo() && w.schema.mistake.isSelected[g.Start])
		w.writeStatement(e, &current)
		w.addToBatch(e, g)
	case e.Type == binlog.QueryType && w.schema.savepoints[g.Start]:
		if st, err := rowlog.ParseStatement(e); err == nil && st.IsSavepoint() {
			if err := replay.CheckStatement(&st); err != nil {
				return fmt.Errorf("%s: %w", g.Start, err)
			}
			w.sql.Statement(&st)
		}
	}
	if e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType {
		w.context = rowlog.Context{}
	}
	return nil
}

func (w *changeWriter) addToBatch(e *binlog.Event, g *logs.EventGroup) {
	if w.batched += len(e.Body); w.batched >= batchBytes && !w.schema.savepoints[g.Start] {
		w.sql.Commit()
		w.batched = 0
	}
}

// writeRows checks the foreign keys of a delete as its origin did. That only looks at children, and all children in the stage are current.
func (w *changeWriter) writeRows(e *binlog.Event, m *tableMap, updatesKey bool) {
	rows, _ := rowlog.ParseRows(e) // Trace has parsed it
	home := w.locations[w.current[m.name()]].database
	if t := w.current[m.name()]; t.hasZoneColumns() && !w.schema.format.IsMariaDB() { // see replay.SQL.rowEvent
		w.run("SET time_zone = %s", t.zone())
		defer w.run("SET time_zone = '+00:00'")
	}
	w.sql.StagedRows(new(m.InDatabase(&m.event, w.nameOf(home))), e, updatesKey || rows.Operation == rowlog.Delete)
	w.touched[w.current[m.name()]].addRows(m, &rows, &w.maps.change)
	w.counts.Rows += max(1, rows.Count(m.TableMap, &w.maps.change))
	w.counts.LongestEvent = max(w.counts.LongestEvent, len(e.Body))
}

func (w *changeWriter) move(t *table, to location) {
	if from, exists := w.locations[t]; exists {
		delete(w.current, from.name())
	}
	w.current[to.name()], w.locations[t] = t, to
}

func (w *changeWriter) writeStep(s step) {
	if s.statement == nil {
		w.run("SET NAMES utf8mb4, foreign_key_checks = 0;\nUSE %s;\nRENAME TABLE %s TO %s", w.nameOf(s.to.database), w.staged(s.from), w.staged(s.to))
	} else {
		st := *s.statement
		st.Text = []byte(s.parsed.Rewrite(string(st.Text), func(i int, p ddl.Place) string { return w.nameAt(s, i, p) }))
		if !w.schema.format.IsMariaDB() {
			st.Text = replay.ForClient(&st, false, false)
		}
		if st.Database = ""; s.table != nil { // a name that the parser has missed then fails, and reaches no other table
			st.Database = w.nameOf(s.to.database)
		}
		w.sql.Statement(&st)
	}
	if s.table != nil {
		w.move(s.table, s.to)
		w.counts.SchemaChanges++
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
	case p.Role == ddl.Successor:
		return w.staged(s.to)
	case p.Role == ddl.Subject && s.parsed.Kind == "INDEX":
		return ""
	}
	return w.staged(cmp.Or(s.from, s.to))
}
