// Package tally counts what the events of a replay do to the rows of each table, so that a rehearsal can check the server.
package tally

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// Of counts the rows that a replay adds to each table of the application, and those that it updates or deletes.
func Of(ctx context.Context, r *logs.Replay) (restore.Tally, error) {
	t := newTallier()
	err := r.ReadEvents(ctx, t)
	return t.result(), err
}

type tallier struct {
	tables map[[2]string]*restore.ChangedTable // by database and table
	named  map[ddl.Name]bool                   // the tables and databases of statements
	begun  map[string]bool                     // the IDs of XA transactions

	altered            int64
	resetsCounters     bool
	writesByStatements bool
	definesDetours     bool // see isDetour
	hasOtherCharset    bool // a name in a statement is not ASCII, so a table map may spell it in other bytes
	isLost             bool // any table may have changed

	// These are of the current group.
	maps     map[uint64]*rowlog.TableMap
	written  map[*restore.ChangedTable]bool
	mayAbort bool
	change   rowlog.Change
}

func newTallier() *tallier {
	return &tallier{
		tables: map[[2]string]*restore.ChangedTable{}, named: map[ddl.Name]bool{}, begun: map[string]bool{},
		maps: map[uint64]*rowlog.TableMap{}, written: map[*restore.ChangedTable]bool{},
	}
}

// Describe implements logs.EventVisitor.
func (*tallier) Describe(rowlog.Format) {}

// Event implements logs.EventVisitor.
func (t *tallier) Event(e *binlog.Event, _ *logs.EventGroup) error {
	var err error
	switch {
	case e.Type == binlog.TableMapType:
		t.maps[rowlog.TableID(e)], err = rowlog.ParseTableMap(e)
	case e.IsRows():
		err = t.addRows(e)
	case e.Type == binlog.QueryType, e.Type == binlog.ExecuteLoadQueryType:
		err = t.addQuery(e)
	}

	// The server may still be able to replay what cannot be decoded here.
	t.isLost = t.isLost || err != nil || e.Unread() != ""
	return nil
}

// EndGroup implements logs.EventVisitor.
func (t *tallier) EndGroup(*logs.EventGroup) {
	for table := range t.written {
		table.IsKnown = table.IsKnown && !t.mayAbort
	}
	clear(t.maps)
	clear(t.written)
	t.mayAbort = false
}

func (t *tallier) table(database, name string) *restore.ChangedTable {
	key := [2]string{database, name}
	if t.tables[key] == nil {
		t.tables[key] = &restore.ChangedTable{Database: database, Table: name, IsKnown: true}
	}
	return t.tables[key]
}

func (t *tallier) addRows(e *binlog.Event) error {
	m := t.maps[rowlog.TableID(e)]
	rows, err := rowlog.ParseRows(e)
	if err != nil || m == nil {
		return rowlog.ErrMalformed
	}

	table, n := t.table(m.Database, m.Table), rows.Count(m, &t.change)
	t.written[table] = true
	switch {
	case n == 0: // they cannot be decoded
		table.IsKnown = false
	case rows.Operation == rowlog.Insert:
		table.Added += n
	case rows.Operation == rowlog.Delete:
		table.Added -= n
		t.altered += n
	default:
		t.altered += n
	}
	return nil
}

func (t *tallier) addQuery(e *binlog.Event) error {
	s, err := rowlog.ParseStatement(e)
	if err != nil {
		return err
	}

	switch control, id := s.Control(); control {
	case rowlog.NoControl:
		t.addStatement(string(s.Text), s.Database)
	case rowlog.Rollback, rowlog.RollbackToSavepoint:
		t.mayAbort = true
	case rowlog.XAEnd:
		t.mayAbort, t.begun[string(id)] = true, true
	case rowlog.XACommit: // its rows may be in the backup, as a prepared transaction
		t.isLost = t.isLost || !t.begun[string(id)]
		delete(t.begun, string(id))
	default:
	}
	return nil
}

func (t *tallier) addStatement(text, database string) {
	effects := ddl.Effects(text, database)
	t.isLost = t.isLost || effects.IsAnywhere()
	for _, e := range effects {
		t.addPlace(e.Table, !e.IsOfDatabase() || e.Kind == ddl.Dropped)
		t.addPlace(e.Other, true)
	}

	if !ddl.IsSchemaChange(text) {
		t.writesByStatements = true
		return
	}

	s := ddl.Parse(text, database)
	t.resetsCounters = t.resetsCounters || s.IsMaintenance() && ddl.Keywords(text)["STATUS"]
	t.definesDetours = t.definesDetours || isDetour(s.Kind)
	t.writesByStatements = t.writesByStatements || s.Kind == "TABLE" && ddl.Keywords(text)["SELECT"]

	// Even row events name a MERGE table, and not the one that receives the rows.
	engine := strings.ToUpper(ddl.OtherEngine(text))
	t.isLost = t.isLost || engine == "MERGE" || engine == "MRG_MYISAM"
}

// isDetour reports whether a statement can change tables that it does not name through an object of a kind.
func isDetour(kind string) bool {
	return slices.Contains([]string{"TRIGGER", "VIEW", "FUNCTION", "PACKAGE"}, kind)
}

func (t *tallier) addPlace(p ddl.Place, changesRows bool) {
	if p.Database == "" || !changesRows {
		return
	}

	t.named[p.Name()] = true
	t.hasOtherCharset = t.hasOtherCharset || !isASCII(p.Database+p.Object)
	if p.Object != "" && !p.MayBeAlias {
		t.table(p.Database, p.Object)
	}
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII })
}

func (t *tallier) result() restore.Tally {
	tally := restore.Tally{HasStatements: t.writesByStatements}
	if !t.resetsCounters {
		tally.Altered = t.altered
	}
	isLost := t.isLost || t.writesByStatements && t.definesDetours

	for table := range maps.Values(t.tables) {
		if sqldump.IsSystemDatabase(table.Database) { // the server writes there itself
			continue
		}

		isNamed := t.named[ddl.NewName(table.Database, table.Table)] || t.named[ddl.NewName(table.Database, "")]
		mayBeNamed := t.hasOtherCharset && !isASCII(table.Database+table.Table)
		table.IsKnown = table.IsKnown && !isLost && !isNamed && !mayBeNamed
		tally.Tables = append(tally.Tables, *table)
	}

	slices.SortFunc(tally.Tables, func(a, b restore.ChangedTable) int {
		return cmp.Or(cmp.Compare(a.Database, b.Database), cmp.Compare(a.Table, b.Table))
	})
	return tally
}
