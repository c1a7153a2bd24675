package handback

import (
	"cmp"
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/shapes"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
)

// A Shape counts the selected transactions that have one kind of statement.
type Shape struct {
	ID           string `json:"id"`
	Statement    string `json:"statement"` // without its values
	Transactions int64  `json:"transactions"`
}

// A LogSelection is what an undo has selected in binary logs.
type LogSelection struct {
	Starts []backups.Offset // of each transaction, in order
	End    backups.Offset   // of the last one
	Tables []ddl.Place      // that their events name
}

// findRange finds the selected transactions, their shapes and their tables.
func (u *undoer) findRange(ctx context.Context) error {
	isOldest := u.from.Seqno == 0 && u.first > 2 // a history starts with view changes
	err := u.lost.walk(ctx, u.first, u.end(), func(r *record) error {
		t := r.transaction
		if r.kind == gap && !u.isInFlight(span{r.first, r.last}) {
			u.summary.counts.count(r, false)
		}
		if t == nil {
			return nil
		}

		if isOldest && int64(t.time) > u.from.Time.Unix() {
			u.summary.cannotUndo(t.seqno, "the cache has no older transaction than this one of "+formatTime(t.time))
		}
		isOldest = false

		if !u.isInPeriod(t) {
			return nil
		}
		statements, maps, err := u.statementsOf(t)
		if err == nil && u.filter.Has(statements) {
			u.addToSelection(t, statements, maps)
		}
		return err
	})

	slices.SortStableFunc(u.summary.Shapes, func(a, b *Shape) int { return cmp.Compare(b.Transactions, a.Transactions) })
	return err
}

func (u *undoer) addToSelection(t *transaction, statements []*shapes.Statement, maps []*tableMap) {
	s := u.summary
	u.isSelected[t.seqno] = true
	s.First, s.Last = cmp.Or(s.First, t.seqno), t.seqno
	s.Transactions++

	for _, statement := range statements {
		if !statement.IsSelected {
			continue
		}
		if u.shapes[statement.ID] == nil {
			u.shapes[statement.ID] = &Shape{ID: statement.ID, Statement: statement.Outline()}
			s.Shapes = append(s.Shapes, u.shapes[statement.ID])
		}
		u.shapes[statement.ID].Transactions++
		s.noteTables(statement.Tables...)
	}

	for _, m := range maps {
		u.schema.AddRelated(u.related, m.folded)
		s.noteTables(ddl.Place{Database: m.Database, Object: m.Table})
	}
	if u.lost.spool != nil {
		entry := u.lost.spool.entries[t.seqno-1]
		s.InLogs.Starts, s.InLogs.End = append(s.InLogs.Starts, entry.start), entry.end
	}
}

func (s *UndoSummary) noteTables(places ...ddl.Place) {
	for _, p := range places {
		if name := (ddl.Place{Database: p.Database, Object: p.Object}); !slices.Contains(s.InLogs.Tables, name) {
			s.InLogs.Tables = append(s.InLogs.Tables, name)
		}
	}
}

// IsMixed reports whether the selected transactions differ in their statements. Some of them may then be good writes of other clients.
func (s *UndoSummary) IsMixed() bool {
	return slices.ContainsFunc(s.Shapes, func(shape *Shape) bool { return shape.Transactions < s.Transactions })
}
