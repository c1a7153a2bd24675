package pointintime

import (
	"context"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Filter selects transactions.
type Filter struct {
	shapes.Filter
	Tables     *tables.Selection // nil for all
	From, To   time.Time         // both are included; zero for no bound
	Start, End Place             // those of the first and the last transaction, instead of times
	InOrder    bool              // a long list is not grouped
}

// A Listing sums up what List has printed.
type Listing struct {
	*shapes.List
	HasGaps     bool
	IsPartial   bool      // logs before the selection were not read
	IsMySQL     bool      // the server of the last log
	First, Last time.Time // of all transactions in the logs
}

// List prints the selected transactions and each gap. No line has a value of a row. The caller escapes them.
func List(ctx context.Context, binlogs *logs.Sequence, filter Filter, printLine func(string)) (*Listing, error) {
	l := &lister{drops: dropTracker{}, logs: binlogs, filter: filter, reader: shapes.NewReader(filter.Tables)}
	l.List = shapes.NewList(filter.Filter, filter.InOrder, printLine)

	needed := binlogs.FromRunOf(filter.Start.In).Since(ctx, filter.From).AtPosition(filter.Start.Offset)
	if l.IsPartial = needed.First() != binlogs.First(); l.IsPartial {
		l.First = binlogs.First().Created
	}
	if err := needed.ReadEvents(ctx, l); err != nil {
		return nil, err
	}

	l.Finish()
	return &l.Listing, nil
}

type lister struct {
	drops dropTracker
	parts []droppedTable // of the current group

	Listing
	logs      *logs.Sequence
	filter    Filter
	reader    *shapes.Reader
	maps      tableMaps
	series    string // of the current log
	directory string // likewise
	heading   string // the last directory that was printed
	remark    string // on the current transaction
	unread    string // describes an event of it that cannot be read

	// The order of the current run and those of the bounds, 0 where that is not known.
	toStartRun, toEndRun int
}

// BeginLog implements logs.SequenceVisitor.
func (l *lister) BeginLog(log *logs.Log) {
	l.series, l.directory, l.remark = logs.SeriesOf(log.Name), log.Directory(), ""
	l.reader.Take() // the last log may have ended inside a transaction
	l.toStartRun, l.toEndRun = l.compareRun(log, l.filter.Start), l.compareRun(log, l.filter.End)
}

func (l *lister) compareRun(log *logs.Log, bound Place) int {
	if bound.In == nil {
		return 0
	}
	return l.logs.CompareRuns(log, bound.In)
}

// Gap implements logs.SequenceVisitor. The time up to which damage reaches is not known.
func (l *lister) Gap(g *logs.Gap, isDamage bool) {
	if isDamage || g.Overlaps(l.filter.From, l.filter.To) {
		l.gap(g.Text)
	}
}

func (l *lister) gap(text string) {
	l.List.Gap(text)
	l.HasGaps = true
}

// Describe implements logs.EventVisitor.
func (l *lister) Describe(f rowlog.Format) { l.IsMySQL = !f.IsMariaDB() }

func (l *lister) isInPeriod(g *logs.EventGroup) bool {
	f := &l.filter
	hasBegun := f.Start.Log == "" || l.toStartRun > 0 || l.toStartRun == 0 && f.Start.IsAtOrBefore(g.Start)
	isUnfinished := f.End.Log == "" || l.toEndRun < 0 || l.toEndRun == 0 && g.Start.IsAtOrBefore(f.End.Offset)
	if !hasBegun || !isUnfinished {
		return false
	}
	return !g.Time.Before(f.From) && (f.To.IsZero() || !g.Time.After(f.To))
}

// Event implements logs.EventVisitor.
func (l *lister) Event(e *binlog.Event, g *logs.EventGroup) error {
	m, ok := l.maps.follow(e)
	isInPeriod := l.isInPeriod(g)
	switch {
	case m != nil && isInPeriod:
		l.reader.Add(e, m.TableMap)
	case m != nil:
		l.reader.HasTable(m.TableMap) // it shows that a later DROP DATABASE concerns the table
	case e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType:
		l.noteOutcome(e, isInPeriod)
		l.parts = append(l.parts, l.drops.add(e, g.Start)...)
		l.reader.Add(e, nil)
	case !isInPeriod:
	case e.Type == binlog.IncidentType:
		l.gap("the server has logged that changes are missing after " + g.End.String())
	case e.Unread() != "":
		l.reader.Add(e, nil)
		l.unread = e.Unread()
	case !ok:
		l.gap("the transaction at " + g.Start.String() + " has a malformed event")
	default:
		l.reader.Add(e, nil)
	}
	return nil
}

// noteOutcome is for the statements that end a transaction without committing it, or that decide an earlier one.
func (l *lister) noteOutcome(e *binlog.Event, isInPeriod bool) {
	st, _ := rowlog.ParseStatement(e) // a malformed one has no text
	switch control, _ := st.Control(); {
	case !isInPeriod:
	case control == rowlog.XAEnd:
		l.remark = "(XA, prepared)"
	case control == rowlog.Rollback:
		l.remark = "(rolled back)"
	case control == rowlog.XACommit && l.filter.Tables == nil:
		l.reader.AddUnread("XA COMMIT")
	case control == rowlog.XARollback && l.filter.Tables == nil:
		l.reader.AddUnread("XA ROLLBACK")
	}
}

// EndGroup implements logs.EventVisitor.
func (l *lister) EndGroup(g *logs.EventGroup) {
	if l.First.IsZero() || g.Time.Before(l.First) {
		l.First = g.Time
	}
	if g.Time.After(l.Last) {
		l.Last = g.Time
	}

	statements, remark, parts, unread := l.reader.Take(), l.remark, l.parts, l.unread
	l.remark, l.parts, l.unread = "", nil, ""
	if !l.isInPeriod(g) {
		return
	}

	t := &shapes.Transaction{Bound: g.Start.String(), Source: l.series, Time: g.Time, Origin: g.GTID, Remark: remark, XID: g.XID, Statements: statements}
	if len(parts) > 0 { // a restore has to stop before the first
		t.Parts = lists.Map(parts, func(p droppedTable) string { return p.start.String() })
		t.Bound = t.Parts[0]
	}
	t.Label = "--until " + t.Bound

	if l.directory != l.heading && l.filter.Has(t.Statements) {
		l.heading = l.directory
		l.Remark("In " + l.directory + ":")
	}
	l.Add(t)
	if unread != "" {
		l.gap("the transaction at " + g.Start.String() + " has " + unread + ", which lastwrite cannot read")
	}
}
