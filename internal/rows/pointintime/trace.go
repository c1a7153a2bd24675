package pointintime

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// tableMaps connects rows events with their tables.
type tableMaps struct {
	byID   map[uint64]*tableMap
	change rowlog.Change // reused
}

type tableMap struct {
	*rowlog.TableMap
	event binlog.Event
}

func (m *tableMap) name() Name { return Name{m.Database, m.Table} }

// follow returns the table map of a rows event, and nil for other events. ok is false if e is malformed.
func (maps *tableMaps) follow(e *binlog.Event) (m *tableMap, ok bool) {
	const limit = 4096
	if e.IsRows() {
		m = maps.byID[rowlog.TableID(e)]
		return m, m != nil
	}
	if e.Type == binlog.XIDType && len(maps.byID) > limit {
		clear(maps.byID)
	}
	if e.Type != binlog.TableMapType {
		return nil, true
	}
	if known := maps.byID[rowlog.TableID(e)]; known != nil && bytes.Equal(known.event.Body, e.Body) {
		return nil, true
	}
	parsed, err := rowlog.ParseTableMap(e)
	if maps.byID == nil {
		maps.byID = map[uint64]*tableMap{}
	}
	if delete(maps.byID, rowlog.TableID(e)); err == nil {
		m = &tableMap{parsed, *e}
		m.event.Body = bytes.Clone(e.Body)
		maps.byID[rowlog.TableID(e)] = m
	}
	return nil, err == nil
}

// A tracer applies the events to a schema.
type tracer struct {
	hasUnread bool // a restore would stop at that event too

	*schema
	maps     tableMaps
	prepared map[string]logs.Offset // XA transactions that are not committed, by their ID
	xaID     string                 // of the current group

	serverID        uint32
	hasOtherServers bool

	isExact             bool
	end, latest         logs.Offset
	endTime, latestTime time.Time
}

// Describe implements logs.EventVisitor.
func (t *tracer) Describe(f rowlog.Format) {
	if t.format.Version == "" {
		t.format = f
	}
}

// EndGroup implements logs.EventVisitor.
func (t *tracer) EndGroup(g *logs.EventGroup) {
	t.end = g.End
	t.endTime = g.Time
	t.endGroupOfMistake(g)
	t.noteIfExact()
	t.groups++
	t.ofDefaultEngine = nil
	t.context = rowlog.Context{}
}

func (t *tracer) noteIfExact() {
	if t.isChanged {
		t.isExact = (t.mistake != nil || t.unmatched() == nil) && (!t.hasFaults || whyNotReplayable(t.replayed()) == "")
		t.isChanged = false
	}
	if t.isExact {
		t.latest = t.end
		t.latestTime = t.endTime
	}
}

// threadSpecific is the flag LOG_EVENT_THREAD_SPECIFIC_F of an event: the statement uses a temporary table.
const threadSpecific = 0x4

// Event implements logs.EventVisitor.
func (t *tracer) Event(e *binlog.Event, g *logs.EventGroup) error {
	t.event++
	t.group = *g
	if e.Time > 0 {
		t.earliest = min(cmp.Or(t.earliest, e.Time), e.Time)
	}
	if t.mistake != nil && t.mistake.isSelected[g.Start] {
		t.mistake.seconds[e.Time] = true
	}

	version := t.version
	m, ok := t.maps.follow(e)
	switch {
	case !ok:
		t.breakAll("the logs have a malformed event")
	case m != nil:
		t.serverID = cmp.Or(t.serverID, e.ServerID)
		t.hasOtherServers = t.hasOtherServers || e.ServerID != t.serverID
		t.rows(e, m)
	case e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType:
		t.drops.add(e, g.Start)
		t.query(e)
		t.context = rowlog.Context{}
	case t.context.Add(e):
	case e.Type == binlog.XAPrepareType && (len(e.Body) == 0 || e.Body[0] == 0): // else MySQL has committed it in one phase
		t.prepared[t.xaID] = g.Start
	case e.Type == binlog.IncidentType:
		t.breakAll("the server has logged that changes are missing, after the transaction")
	case e.Unread() != "":
		t.hasUnread = true
		t.breakAll("it may have been changed by " + e.Unread())
	}

	if t.isCatchingUp() {
		t.settleAhead(m == nil && t.version != version, e.Type == binlog.XAPrepareType)
	}
	return nil
}

func (t *tracer) rows(e *binlog.Event, m *tableMap) {
	changed := t.require(m.name())
	rows, err := rowlog.ParseRows(e)
	if err != nil {
		t.breakAll("the logs have a malformed event")
		return
	}
	if changed.fits == nil {
		changed.fits = func(later *rowlog.TableMap) bool { return slices.Equal(later.Columns, m.Columns) }
	}
	if !changed.fits(m.TableMap) || len(m.Columns) < len(changed.columns) {
		t.breakDefinition(changed, "a schema change of it is not in the logs: its row events have other columns")
	}
	t.checkVersionedRows(changed, rows.Operation)
	t.noteChangedRows(changed)
	t.noteWritten(changed, nil)
	t.noteUpdatedColumns(changed, m, &rows)
	if mistake, isSelected := t.inMistake(); isSelected {
		t.noteMistakeRows(changed, m, &rows, &t.maps.change)
	} else if mistake != nil {
		t.noteLaterRows(changed, m, &rows, &t.maps.change, t.here())
	}
	if m.HasTriggers && !changed.hasUnknownTriggers && len(changed.triggers) == 0 { // as after mariadb-dump --skip-triggers
		changed.hasUnknownTriggers = true
		t.version++
	}

	switch {
	case rows.Operation == rowlog.Insert || rows.Flags&rowlog.NoForeignKeyChecks != 0:
	case len(t.children) == 0:
	case rows.Operation == rowlog.Update:
		t.updateKeys(t.cascadeOfRows(changed, m, &rows, &t.maps.change))
	case changed.deletedIn != t.groups:
		changed.deletedIn = t.groups
		t.cascade(t.cascadeOfRows(changed, m, &rows, &t.maps.change))
	}
}

func (t *tracer) query(e *binlog.Event) {
	st, err := rowlog.ParseStatement(e)
	if err != nil {
		t.breakAll("the logs have a malformed event")
		return
	}

	switch control, name := st.Control(); control {
	case rowlog.NoControl:
		t.statement(&st, e)
	case rowlog.Begin, rowlog.Savepoint:
	case rowlog.Commit:
		t.commitWithoutXID()
	case rowlog.RollbackToSavepoint:
		t.savepoints[t.group.Start] = true
	case rowlog.Rollback:
		t.uncommitted[t.group.Start] = true
	default:
		t.xa(control, string(name))
	}
}

func (t *tracer) xa(control rowlog.Control, id string) {
	start, isPrepared := t.prepared[id]
	switch {
	case control == rowlog.XACommit && !isPrepared:
		t.breakAll("it may have been changed by an XA transaction that was prepared before the backup, and committed")
	case control == rowlog.XARollback && isPrepared:
		t.uncommitted[start] = true
		delete(t.prepared, id)
	case control == rowlog.XACommit:
		delete(t.prepared, id)
	default:
		t.xaID = id
	}
}
