package pointintime

import (
	"context"
	"errors"
	"fmt"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// LocateCached returns where the first and the last transaction of a selection in a Galera cache start in the logs. With the same filter,
// that range has exactly those transactions. An XID alone would not prove that: another history has the same seqnos.
func LocateCached(ctx context.Context, binlogs *logs.Sequence, cached *shapes.Cached, filter Filter) (first, last logs.Offset, err error) {
	l := &cachedLocator{Cached: cached, filter: filter.Filter, reader: shapes.NewReader(filter.Tables), names: map[string]int{}, isMissing: map[uint64]bool{}}
	for _, seqno := range cached.Later {
		l.isMissing[seqno] = true
	}
	if err := binlogs.ReadEvents(ctx, l); err != nil {
		return first, last, err
	}

	switch {
	case l.found == 0:
		return first, last, errors.New("the binary logs do not have the selected transactions as the cache has them")
	case l.found > 1 || l.names[l.first.Log] > 1:
		return first, last, errors.New("the selection fits several places in the binary logs")
	}

	// Without log_slave_updates, the logs lack the writes of the other nodes, which an undo from them would overlook.
	for _, seqno := range cached.Later {
		if l.isMissing[seqno] && seqno <= max(cached.Settled, l.newestXID) {
			return first, last, fmt.Errorf("the binary logs lack %s, a later write of the same tables", prose.Seqno(seqno))
		}
	}
	return l.first, l.last, nil
}

// A cachedLocator is a logs.SequenceVisitor.
type cachedLocator struct {
	*shapes.Cached
	filter shapes.Filter
	reader *shapes.Reader
	maps   tableMaps
	names  map[string]int // how many logs have each

	matched int         // how many of the selected transactions the last groups are
	start   logs.Offset // of the first of those

	found       int
	first, last logs.Offset
	isMissing   map[uint64]bool
	newestXID   uint64
}

func (l *cachedLocator) BeginLog(log *logs.Log) {
	l.names[log.Name]++
	l.reader.Take() // the last log may have ended inside a transaction
}

func (*cachedLocator) Gap(*logs.Gap, bool)    {}
func (*cachedLocator) Describe(rowlog.Format) {}

func (l *cachedLocator) Event(e *binlog.Event, _ *logs.EventGroup) error {
	if m, _ := l.maps.follow(e); m != nil { // a malformed event leaves its transaction unmatched
		l.reader.Add(e, m.TableMap)
	} else {
		l.reader.Add(e, nil)
	}
	return nil
}

func (l *cachedLocator) EndGroup(g *logs.EventGroup) {
	if l.found > 0 || l.matched > 0 {
		delete(l.isMissing, g.XID)
		l.newestXID = max(l.newestXID, g.XID)
	}
	statements := l.reader.Take()
	if !l.filter.Has(statements) {
		return
	}

	// The log has no seqno for a schema change.
	is := func(n shapes.Numbered) bool {
		return (g.XID == 0 || g.XID == n.Seqno) && shapes.Effect(statements) == n.Effect
	}
	if !is(l.Selected[l.matched]) {
		if l.matched = 0; !is(l.Selected[0]) {
			return
		}
	}

	if l.matched == 0 {
		l.start = g.Start
	}
	if l.matched++; l.matched == len(l.Selected) {
		l.found++
		l.first, l.last, l.matched = l.start, g.Start, 0
	}
}
