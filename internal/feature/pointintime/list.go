package pointintime

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/shapes"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/parse/binlog"
)

// A Filter selects transactions.
type Filter struct {
	shapes.Filter
	Tables   *tables.Selection // nil for all
	From, To time.Time         // both are included; zero for no bound
	InOrder  bool              // a long list is not grouped
}

// A Listing sums up what List has printed.
type Listing struct {
	*shapes.List
	HasGaps     bool
	IsMySQL     bool      // the server of the last log
	First, Last time.Time // of all transactions in the logs
}

// List prints the selected transactions and each gap. No line has a value of a row. The caller escapes them.
func List(ctx context.Context, logs []*backups.Log, filter Filter, printLine func(string)) (*Listing, error) {
	l := &lister{filter: filter, reader: shapes.NewReader(filter.Tables), listedUpTo: map[logIdentity]int64{}}
	l.List = shapes.NewList(filter.Filter, filter.InOrder, printLine)
	logs = backups.InOrderOfWriting(logs)
	stretches := backups.Stretches(logs)
	isAbsent := func(previous, next *backups.Log) bool { // another directory may have them
		return !slices.ContainsFunc(stretches, func(s backups.Stretch) bool { return s.Has(previous) && s.Has(next) })
	}
	for i, log := range logs {
		previous := logs[max(0, i-1)]
		if i == 0 || log.Directory() != previous.Directory() {
			l.Remark("In " + log.Directory() + ":")
		}
		isInRange := (filter.To.IsZero() || !previous.Created.After(filter.To)) && !log.Created.Before(filter.From)
		if i > 0 && log.Follows(previous) && isAbsent(previous, log) && isInRange {
			_, text := previous.MissingUntil(log)
			l.gap(text)
		}

		l.log, l.remark = logIdentity{name: log.Name, created: log.Created.Unix()}, ""
		l.reader.Take() // the last log may have ended inside a transaction
		err := log.ReadEvents(ctx, l)
		if damage, isDamage := errors.AsType[*backups.LogError](err); isDamage {
			l.gap(damage.Text)
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", log.Path, err)
		}
	}

	l.Finish()
	return &l.Listing, nil
}

// NewestTime returns the time of the last transaction, zero if there is none.
func NewestTime(ctx context.Context, logs []*backups.Log) (time.Time, error) {
	logs = slices.SortedStableFunc(slices.Values(backups.InOrderOfWriting(logs)), func(a, b *backups.Log) int { return a.Created.Compare(b.Created) })
	for i, log := range slices.Backward(logs) {
		copies := lists.Where(logs[:i+1], func(other *backups.Log) bool { return other.Created.Equal(log.Created) })
		l, err := List(ctx, copies, Filter{To: time.Unix(0, 0)}, func(string) {})
		if err != nil {
			return time.Time{}, err
		}
		if !l.Last.IsZero() {
			return l.Last, nil
		}
	}
	return time.Time{}, nil
}

// A logIdentity is equal for the copies of a log, as in an archive and in the data directory.
type logIdentity struct {
	name    string
	created int64
	first   backups.EventGroup
}

type lister struct {
	Listing
	filter     Filter
	reader     *shapes.Reader
	maps       tableMaps
	log        logIdentity
	listedUpTo map[logIdentity]int64
	remark     string // on the current transaction
}

func (l *lister) gap(text string) {
	l.Remark("GAP: " + text)
	l.HasGaps = true
}

// Describe implements backups.EventVisitor.
func (l *lister) Describe(f rowlog.Format) { l.IsMySQL = !f.IsMariaDB() }

func (l *lister) isInPeriod(g *backups.EventGroup) bool {
	return !g.Time.Before(l.filter.From) && (l.filter.To.IsZero() || !g.Time.After(l.filter.To))
}

// Event implements backups.EventVisitor.
func (l *lister) Event(e *rowlog.Event, g *backups.EventGroup) error {
	m, ok := l.maps.follow(e)
	isInPeriod := l.isInPeriod(g)
	switch {
	case m != nil && isInPeriod:
		l.reader.Add(e, m.TableMap)
	case m != nil:
		l.reader.HasTable(m.TableMap) // it shows that a later DROP DATABASE concerns the table
	case e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType:
		l.noteOutcome(e, isInPeriod)
		l.reader.Add(e, nil)
	case !isInPeriod:
	case e.Type == incidentType:
		l.gap("the server has logged that changes are missing after " + g.End.String())
	case e.Type == binlog.PayloadType:
		l.reader.AddUnread("compressed transaction, not read")
	case !ok:
		l.gap("the transaction at " + g.Start.String() + " has a malformed event")
	default:
		l.reader.Add(e, nil)
	}
	return nil
}

// noteOutcome is for the statements that end a transaction without committing it, or that decide an earlier one.
func (l *lister) noteOutcome(e *rowlog.Event, isInPeriod bool) {
	st, _ := rowlog.ParseStatement(e) // a malformed one has no text
	verb, _ := xaStatement(string(st.Text[:min(len(st.Text), len("XA ROLLBACK "))]))
	switch {
	case !isInPeriod:
	case verb == "END":
		l.remark = "(XA, prepared)"
	case string(st.Text) == string(binlog.Rollback):
		l.remark = "(rolled back)"
	case (verb == "COMMIT" || verb == "ROLLBACK") && l.filter.Tables == nil:
		l.reader.AddUnread("XA " + verb)
	}
}

// EndGroup implements backups.EventVisitor.
func (l *lister) EndGroup(g *backups.EventGroup) {
	if l.First.IsZero() || g.Time.Before(l.First) {
		l.First = g.Time
	}
	if g.Time.After(l.Last) {
		l.Last = g.Time
	}

	t := &shapes.Transaction{
		Bound: g.Start.String(), Label: "--until " + g.Start.String(), Source: backups.SeriesOf(l.log.name), Time: g.Time, Origin: g.GTID,
		Remark: l.remark, Statements: l.reader.Take(),
	}
	l.remark = ""

	// A second copy of a log would count each transaction twice.
	if l.log.first.End.Bytes == 0 {
		l.log.first = *g
	}
	if l.isInPeriod(g) && g.End.Bytes > l.listedUpTo[l.log] {
		l.listedUpTo[l.log] = g.End.Bytes
		l.Add(t)
	}
}
