package pointintime

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// The load of an undo withholds the rows that later writes concern. It cannot see a write that has copied a value of the mistake, or that
// has missed a row because of it. Only the operator can judge those, so the summary names the statements.

// A laterWriteFinder reads the transactions after the first one of a mistake. It knows the tables as they were after the last one.
type laterWriteFinder struct {
	*Plan
	shapes.Later // shadows that of the plan
	maps         tableMaps
	reader       *shapes.Reader // gets only the events that are to be named
	byID         map[string]*shapes.LaterWrite

	hasBegun bool

	// These are for the logs that the stage does not replay.
	group       int // 0 before them
	context     rowlog.Context
	needsReplay bool        // the current group has a statement whose rows are to be found
	replayTo    logs.Offset // the end of the last such group before isRedefined
	isRedefined bool        // a table of the mistake has lost a column or its name
}

// readLaterWrites fills Later, and adds the writes that the stage does not replay to the rewrites of the tables.
// It returns up to where a replay would find the rows of their statements, zero if there are none.
func (p *Plan) readLaterWrites(ctx context.Context, remainder *logs.Remainder) (logs.Offset, error) {
	f := &laterWriteFinder{Plan: p, reader: shapes.NewReader(nil), byID: map[string]*shapes.LaterWrite{}}
	f.ReadUpTo = p.Point.String()
	isContinued := p.schema.groups > p.schema.mistake.endGroup+1 // the plan that it continues has named the statements
	if len(p.schema.mistake.Starts) > 1 && !isContinued {        // others may lie between them
		if err := p.replay.ReadEvents(ctx, f); err != nil {
			return logs.Offset{}, err
		}
	}

	f.hasBegun, f.group = true, p.schema.groups
	err := remainder.ReadPastGaps(ctx, f, func(gap *logs.LogError) { f.Damage = cmp.Or(f.Damage, gap.Text) })
	slices.SortStableFunc(f.Writes, func(a, b *shapes.LaterWrite) int { return cmp.Compare(a.Transactions, b.Transactions) })
	p.Later = f.Later
	return f.replayTo, err
}

// Describe implements logs.EventVisitor.
func (f *laterWriteFinder) Describe(rowlog.Format) {}

// Event implements logs.EventVisitor.
func (f *laterWriteFinder) Event(e *binlog.Event, g *logs.EventGroup) error {
	m, ok := f.maps.follow(e)
	switch {
	case f.schema.mistake.isSelected[g.Start]:
		f.hasBegun = true
	case !f.hasBegun:
	case !ok, e.Type == binlog.IncidentType, e.Unread() != "":
		f.reader.AddUnread("changes that cannot be read")
	case m != nil:
		f.recordRows(e, m, g)
		if f.rowsMayWrite(e, m) {
			f.reader.Add(e, m.TableMap)
			f.noteSecond(e)
		}
	case rowlog.Annotation(e) != nil:
		f.reader.Add(e, nil)
	case e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType:
		if f.statementMayWrite(e, g) {
			f.reader.Add(e, nil)
			f.noteSecond(e)
		}
		f.context = rowlog.Context{}
	default:
		f.context.Add(e)
	}
	return nil
}

func (f *laterWriteFinder) recordRows(e *binlog.Event, m *tableMap, g *logs.EventGroup) {
	if rows, err := rowlog.ParseRows(e); err == nil && f.group > 0 {
		f.schema.noteLaterRows(f.schema.findOrAbsent(m.name()), m, &rows, &f.maps.change, place{f.group, g.Start})
	}
}

func (f *laterWriteFinder) recordStatement(e *effect, g *logs.EventGroup) {
	for _, t := range e.written {
		if f.group == 0 || !slices.Contains(f.tables, t) {
			continue
		}
		if written := t.hiddenWrite(e, f.context.HasInsertID); written != 0 {
			t.rewrites.noteUnfollowed(written, place{f.group, g.Start})
			f.needsReplay = f.needsReplay || t.rewrites.identity != nil
		}
	}
}

// recordSchemaChange follows the columns, which later row events have in other positions.
func (f *laterWriteFinder) recordSchemaChange(st *ddl.Statement, text string) {
	if f.group == 0 {
		return
	}

	for _, t := range f.tables {
		for _, e := range st.OnTables {
			switch {
			case !e.MayChange(t.name().folded()):
			case e.Kind == ddl.Dropped, e.Kind == ddl.Renamed:
				f.isRedefined = true
			case e.Kind == ddl.Altered && st.Kind == "TABLE" && !t.rewrites.followAlter(text):
				f.isRedefined = true
			}
		}
	}
}

// noteSecond is for a write that may have given a column with ON UPDATE the same value as the mistake.
// The time zone of a DATETIME is not known, but zones differ by quarters of an hour.
func (f *laterWriteFinder) noteSecond(e *binlog.Event) {
	if m := f.schema.mistake; m.seconds[e.Time] {
		m.sharedSeconds = appendNew(m.sharedSeconds, e.Time%900)
	}
}

// sharedSeconds returns the value of @lastwrite_shared_seconds.
func (p *Plan) sharedSeconds() string {
	if !p.IsUndo() || p.schema.mistake.sharedSeconds == nil {
		return "NULL"
	}
	return "'" + strings.Join(lists.Map(p.schema.mistake.sharedSeconds, func(second uint32) string { return fmt.Sprint(second) }), ",") + "'"
}

// EndGroup implements logs.EventVisitor.
func (f *laterWriteFinder) EndGroup(g *logs.EventGroup) {
	if f.Damage == "" {
		f.ReadUpTo = g.End.String()
	}
	if f.needsReplay && !f.isRedefined && f.Damage == "" { // no replay crosses a gap
		f.replayTo = g.End
	}
	if f.needsReplay = false; f.group > 0 {
		f.group++
	}

	for _, s := range f.reader.Take() {
		w := f.byID[s.ID]
		if w == nil {
			w = &shapes.LaterWrite{ID: s.ID, Statement: s.Outline(), First: g.Start.String()}
			f.byID[s.ID] = w
			f.Writes = append(f.Writes, w)
		}
		w.Transactions++
	}
}

// rowsMayWrite leaves out inserts: the load sees each one that takes the place of an old row.
func (f *laterWriteFinder) rowsMayWrite(e *binlog.Event, m *tableMap) bool {
	rows, err := rowlog.ParseRows(e)
	t := f.schema.findOrAbsent(m.name())
	if err != nil || rows.Operation == rowlog.Insert {
		f.noteInsert(t)
		return false
	}

	keys := lists.Where(f.schema.children[t.name().folded()], func(k *foreignKey) bool {
		return rows.Operation == rowlog.Delete || mayUpdateKey(t, k, m, &rows, &f.maps.change)
	})
	return slices.Contains(f.tables, t) || f.reachesTables(cascadeStart{t, keys, rows.Operation})
}

func (f *laterWriteFinder) noteInsert(written ...*table) {
	f.HasInserts = f.HasInserts || shareTable(written, f.tables)
}

func (f *laterWriteFinder) statementMayWrite(event *binlog.Event, g *logs.EventGroup) bool {
	st, err := rowlog.ParseStatement(event)
	if err != nil || st.IsBoundary() {
		return false
	}
	text := string(st.Text)
	if change := ddl.SchemaChange(st.Text, st.Database); change != nil {
		f.recordSchemaChange(change, text)
		return slices.ContainsFunc(f.tables, func(t *table) bool { return change.OnTables.MayChange(t.name().folded()) })
	}

	a := ddl.ParseAccess(text, st.Database)
	e := f.schema.effectOf(text, st.Database, a)
	f.recordStatement(e, g)
	settlesDuplicates := a.Updates || a.Deletes || a.IgnoresErrors
	isPlainInsert := a.Inserts && !a.Selects && !settlesDuplicates && len(e.objects) == 0
	if isPlainInsert {
		f.noteInsert(e.written...)
		return false
	}
	return shareTable(e.written, f.tables) || slices.ContainsFunc(e.cascades, f.reachesTables)
}

// reachesTables includes the keys without a cascade: an old row may have lost its parent.
func (f *laterWriteFinder) reachesTables(c cascadeStart) bool {
	return shareTable(f.schema.reach(c), f.tables) || slices.ContainsFunc(c.keys, func(k *foreignKey) bool { return slices.Contains(f.tables, k.child) })
}
