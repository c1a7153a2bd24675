package pointintime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/shapes"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/parse/binlog"
)

// The load of an undo compares values. It cannot see a later write that has left the value of the mistake, that has copied it, or that
// has missed a row because of it. Only the operator can judge those, so the summary names the statements.

// A laterWriteFinder reads the transactions after the first one of a mistake. It knows the tables as they were after the last one.
type laterWriteFinder struct {
	*Plan
	shapes.Later
	maps   tableMaps
	reader *shapes.Reader // gets only the events that are to be named
	byID   map[string]*shapes.LaterWrite

	hasBegun bool
}

// LaterWrites returns the statements that are not undone, and may have written rows of the mistake. It precedes Write, which needs their times.
func (p *Plan) LaterWrites(ctx context.Context, remainder *backups.Remainder) (shapes.Later, error) {
	f := &laterWriteFinder{Plan: p, reader: shapes.NewReader(nil), byID: map[string]*shapes.LaterWrite{}}
	f.ReadUpTo = p.Point.String()
	if len(p.schema.mistake.Starts) > 1 { // others may lie between them
		if err := p.replay.ReadEvents(ctx, f); err != nil {
			return shapes.Later{}, err
		}
	}

	f.hasBegun = true
	err := remainder.ReadEvents(ctx, f)
	if damage, isDamage := errors.AsType[*backups.LogError](err); isDamage {
		f.Damage, err = damage.Text, nil
	}
	slices.SortStableFunc(f.Writes, func(a, b *shapes.LaterWrite) int { return cmp.Compare(a.Transactions, b.Transactions) })
	return f.Later, err
}

// Describe implements backups.EventVisitor.
func (f *laterWriteFinder) Describe(rowlog.Format) {}

// Event implements backups.EventVisitor.
func (f *laterWriteFinder) Event(e *rowlog.Event, g *backups.EventGroup) error {
	m, ok := f.maps.follow(e)
	switch {
	case f.schema.mistake.isSelected[g.Start]:
		f.hasBegun = true
	case !f.hasBegun:
	case !ok, e.Type == binlog.PayloadType, e.Type == incidentType:
		f.reader.AddUnread("changes that cannot be read")
	case m != nil:
		if f.rowsMayWrite(e, m) {
			f.reader.Add(e, m.TableMap)
			f.noteSecond(e)
		}
	case e.Annotation() != nil:
		f.reader.Add(e, nil)
	case (e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType) && f.statementMayWrite(e):
		f.reader.Add(e, nil)
		f.noteSecond(e)
	}
	return nil
}

// noteSecond is for a write that may have given a column with ON UPDATE the same value as the mistake.
// The time zone of a DATETIME is not known, but zones differ by quarters of an hour.
func (f *laterWriteFinder) noteSecond(e *rowlog.Event) {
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

// EndGroup implements backups.EventVisitor.
func (f *laterWriteFinder) EndGroup(g *backups.EventGroup) {
	f.ReadUpTo = g.End.String()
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
func (f *laterWriteFinder) rowsMayWrite(e *rowlog.Event, m *tableMap) bool {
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

func (f *laterWriteFinder) statementMayWrite(event *rowlog.Event) bool {
	st, err := rowlog.ParseStatement(event)
	if err != nil || st.IsBoundary() {
		return false
	}
	text := string(st.Text)
	if w := ddl.Classify(text, st.Database); w.Schema != nil {
		return !w.Schema.IsMaintenance() && slices.ContainsFunc(f.tables, func(t *table) bool { return slices.Contains(w.Tables, t.name().folded()) })
	}

	a := ddl.ParseAccess(text, st.Database)
	e := f.schema.effectOf(text, st.Database, a)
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
