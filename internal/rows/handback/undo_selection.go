package handback

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// A Shape counts the selected transactions that have one kind of statement.
type Shape struct {
	ID           string `json:"id"`
	Statement    string `json:"statement"` // without its values
	Transactions int64  `json:"transactions"`
}

// A LogSelection is what an undo has selected in binary logs.
type LogSelection struct {
	Starts []logs.Offset // of each transaction, in order
	End    logs.Offset   // of the last one
	Tables []ddl.Place   // that their events name
	// Databases are those that they drop.
	Databases []string
	Origin    replay.Origin // also of a selection in a cache
	Claims    shapes.Claims // likewise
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
		if err == nil && (u.filter.Has(statements) || t.unread != "") { // no filter can exclude what was not read
			u.addToSelection(t, statements, maps)
		}
		return err
	})

	slices.SortStableFunc(u.summary.Shapes, func(a, b *Shape) int { return cmp.Compare(b.Transactions, a.Transactions) })
	return err
}

func (u *undoer) addToSelection(t *transaction, statements []*shapes.Statement, maps []*tableMap) {
	s := u.summary
	u.selected = append(u.selected, t.seqno)
	s.First, s.Last = cmp.Or(s.First, t.seqno), t.seqno
	s.Transactions++
	u.noteSource(t)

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
		if statement.DroppedDatabase != "" {
			s.InLogs.Databases = append(s.InLogs.Databases, statement.DroppedDatabase)
		}
	}

	for _, m := range maps {
		u.schema.AddRelated(u.related, m.folded)
		s.noteTables(ddl.Place{Database: m.Database, Object: m.Table})
	}
	xid := uint64(t.seqno)
	if u.lost.spool != nil {
		entry := u.lost.spool.entries[t.seqno-1]
		s.InLogs.Starts, s.InLogs.End = append(s.InLogs.Starts, entry.start), logs.Offset{Log: entry.start.Log, Bytes: entry.end}
		xid = entry.xid
	}
	s.InLogs.Claims.Add(statements, xid)
}

func (u *undoer) isSelected(seqno int64) bool {
	_, found := slices.BinarySearch(u.selected, seqno)
	return found
}

// noteSource extends the times of the selection to a transaction, and makes that the mark of its server.
func (u *undoer) noteSource(t *transaction) {
	s := u.summary
	when := time.Unix(int64(t.time), 0).UTC()
	if s.From.IsZero() || when.Before(s.From) {
		s.From = when
	}
	if when.After(s.To) {
		s.To = when
	}

	o := &s.InLogs.Origin
	o.IsMySQL = !u.decoder.outputFormat().IsMariaDB()
	if history := u.lost.node.HistoryName(); !history.IsZero() && o.Cluster == "" {
		o.Cluster = history.String()
		s.Source.Server = "cluster " + o.Cluster
	}
	if u.lost.spool == nil {
		return
	}

	e := u.lost.spool.entries[t.seqno-1]
	if o.Log != e.log.Name {
		s.Source.Server, s.Source.Logs = e.log.DescribeServer(), "in "+e.log.Directory()
	}
	o.ServerID, o.Log, o.Start, o.End, o.GTID = e.log.ServerID, e.log.Name, e.start.Bytes, e.end, e.gtid
}

// SourceLines name the source, and the times of the selection.
func (s *UndoSummary) SourceLines() []string {
	if s.Transactions == 0 {
		return nil
	}
	return append(s.Source.Lines(), "reverses  "+logs.Clock(s.From)+prose.If(s.To.After(s.From), " to %s", logs.Clock(s.To)))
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
