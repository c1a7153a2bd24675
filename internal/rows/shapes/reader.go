// Package shapes groups logged statements by their shape: the text without its values. An application repeats a few shapes,
// so a mistake is usually one that is rare, or that changes many rows. Lists show the shapes, and an undo can select them.
package shapes

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

var idSyntax = regexp.MustCompile(`^[0-9a-f]{8}$`)

// IsID reports whether a text can name a shape.
func IsID(text string) bool { return idSyntax.MatchString(text) }

func idOf(database, shape string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(database) + "\x00" + shape))
	return hex.EncodeToString(sum[:4])
}

// A Statement stands for all statements of one shape in a transaction.
type Statement struct {
	ID         string
	IsSelected bool        // it may change a selected table
	Tables     []ddl.Place // the known targets of a statement without row events

	DroppedDatabase string

	text     []byte // the start of the first one; nil if only its rows are logged
	effect   string // what stands for a text that is not logged
	database string // the default of a statement without row events
	mark     string
	isQuery  bool // it has no row events
	isUnread bool
	isAlter  bool
	isRepair bool // it belongs to the load of an undo or a dump

	// Of a statement without row events.
	isSchemaChange bool
	changesRows    bool // it updates or deletes some that exist

	time   uint32  // of the first one
	claims []claim // of its transaction, if it is the first of a repair

	rows     rowCounts
	selected byOperation
}

// Outline returns the start of the text, without its values.
func (s *Statement) Outline() string {
	if s.isUnread {
		return "(" + s.effect + ")"
	}
	if outline := ddl.Brief(s.text); outline != "" {
		return outline
	}
	return "(statement not logged)" + prose.If(s.effect != "", " %s", s.effect)
}

// A Reader finds the statements of one transaction after another.
type Reader struct {
	tables      *tables.Selection // nil for all
	isSelected  map[string]bool   // by the name of a table map
	hasSelected map[string]bool   // the databases, in lower case, in which the events have shown a selected table

	statements []*Statement
	byID       map[string]*Statement

	current    *Statement // whose row events have not ended
	annotation annotation
	database   string   // of the first table of current
	effects    []string // its operations and tables
	updated    []int    // the columns that it has changed, from 1
	change     rowlog.Change
	known      knownShapes

	own      ownWork            // of the current transaction
	promised map[string][]claim // by the summary table of a staged undo that has not committed
}

// NewReader takes the selected tables, or nil for all but lastwrite's staging tables.
func NewReader(selection *tables.Selection) *Reader {
	return &Reader{tables: selection, isSelected: map[string]bool{}, hasSelected: map[string]bool{}, byID: map[string]*Statement{}, promised: map[string][]claim{}}
}

// Add takes the next event of a transaction. m is the table map of a rows event, and otherwise nil.
func (r *Reader) Add(e *binlog.Event, m *rowlog.TableMap) {
	switch {
	case m != nil:
		r.addRows(e, m)
	case rowlog.Annotation(e) != nil:
		r.endRows()
		r.annotation.read(rowlog.Annotation(e), &r.known)
	case e.Type == binlog.QueryType || e.Type == binlog.ExecuteLoadQueryType:
		r.endRows()
		r.addQuery(e)
	case e.Unread() != "":
		r.addUnreadEvent()
	}
}

// addUnreadEvent keeps the text of the statement, if that is logged.
func (r *Reader) addUnreadEvent() {
	text := ""
	if r.annotation.isSet {
		text = ddl.Brief(r.annotation.start) + ", "
	}
	r.AddUnread(text + "rows not read")
}

// AddUnread adds a statement whose tables are not known, so that it is always selected.
func (r *Reader) AddUnread(description string) {
	r.merge(&Statement{ID: idOf("", description), IsSelected: true, isUnread: true, effect: description}, nil)
}

// Take ends a transaction, and returns its statements in their order.
func (r *Reader) Take() []*Statement {
	r.endRows()
	statements := r.statements
	for _, s := range statements {
		delete(r.byID, s.ID)
		if s.isRepair = s.isRepair || r.own.isOwn; s.isRepair {
			s.mark = ""
		} else if len(s.rows) > 0 {
			s.mark = cmp.Or(ddl.SizeMark(s.selected[rowlog.Update], s.selected[rowlog.Delete]), s.mark)
		}
	}

	if len(statements) > 0 {
		statements[0].claims = r.own.claims
	}
	r.statements, r.annotation.isSet, r.own = nil, false, ownWork{}
	return statements
}

// HasTable reports whether the table of a rows event is selected.
func (r *Reader) HasTable(m *rowlog.TableMap) bool {
	name := m.Name()
	isSelected, isKnown := r.isSelected[name]
	if isKnown {
		return isSelected
	}

	isSelected = !isStaging(m.Database, m.Table)
	if r.tables != nil {
		isSelected = r.tables.Has(m.Database, m.Table)
	}
	r.isSelected[name] = isSelected
	if isSelected {
		r.hasSelected[strings.ToLower(m.Database)] = true
	}
	return isSelected
}

func (r *Reader) addRows(e *binlog.Event, m *rowlog.TableMap) {
	rows, err := rowlog.ParseRows(e)
	if err != nil {
		return // the caller reports malformed events
	}
	if r.current == nil {
		r.current = &Statement{time: e.Time}
		r.database = m.Database
	}
	r.noteOwnRows(m)

	var counts byOperation
	counts[rows.Operation] = max(1, r.countRows(&rows, m))
	name := m.Name()
	r.current.rows.addTo(name, counts)
	if r.HasTable(m) {
		r.current.IsSelected = true
		r.current.selected.add(counts)
	}

	if !r.annotation.isSet {
		effect := [...]string{rowlog.Insert: "insert into ", rowlog.Update: "update of ", rowlog.Delete: "delete from "}[rows.Operation] + name
		if !slices.Contains(r.effects, effect) {
			r.effects = append(r.effects, effect)
		}
	}
	if rows.Flags&rowlog.EndOfStatement != 0 {
		r.endRows()
	}
}

// countRows also notes the updated columns if the text is not logged, as by default in MySQL. They tell two updates of one table apart.
func (r *Reader) countRows(rows *rowlog.Rows, m *rowlog.TableMap) (n int64) {
	if r.annotation.isSet || rows.Operation != rowlog.Update {
		return rows.Count(m, &r.change)
	}

	_ = rows.Each(m, &r.change, func() { // rows that cannot be decoded count as one
		n++
		for i, v := range r.change.After {
			if !v.Absent && !v.Equal(r.change.Before[i]) && !slices.Contains(r.updated, i+1) {
				r.updated = append(r.updated, i+1)
			}
		}
	})
	return n
}

func (r *Reader) endRows() {
	s := r.current
	if s == nil {
		return
	}

	var text []byte
	if a := &r.annotation; a.isSet {
		s.ID, s.mark, s.isRepair, text = a.shape.idIn(r.database), a.shape.mark, a.isRepair, a.start
	} else {
		slices.Sort(r.updated)
		s.effect = prose.If(len(r.updated) > 0, "%s %s", prose.Verb(len(r.updated), "column", "columns"), strings.Trim(fmt.Sprint(r.updated), "[]"))
		s.ID = idOf("", strings.Join(r.effects, ", ")+" "+s.effect)
	}
	r.merge(s, text)

	r.current, r.annotation.isSet = nil, false
	r.effects, r.updated = r.effects[:0], r.updated[:0]
}

func (r *Reader) addQuery(e *binlog.Event) {
	st, err := rowlog.ParseStatement(e)
	r.noteOwnQuery(&st)
	if control, _ := st.Control(); err != nil || control != rowlog.NoControl {
		return
	}
	text := string(st.Text)
	shape := r.known.find(text)
	effects, change := effectsOf(&st, text)

	// Under MIXED, one shape can be logged both ways. Row events show the database of the table, and not the default one.
	sole, isSole := effects.Sole()
	s := &Statement{ID: shape.idIn(cmp.Or(sole.Table.Database, st.Database)), database: st.Database, isQuery: true, time: e.Time}
	s.isSchemaChange = change != nil
	s.changesRows = change == nil && slices.ContainsFunc(effects, changesExistingRows)

	switch {
	case isSole:
		s.Tables = []ddl.Place{sole.Table}
	case change != nil && change.Kind == "TABLE":
		s.Tables = lists.Where(change.Places, func(p ddl.Place) bool { return p.Role == ddl.Subject })
		s.isAlter = effects.Has(ddl.Altered)
	case len(effects) > 0 && dropsDatabase(effects[0]):
		s.DroppedDatabase = effects[0].Table.Database
	}

	var isCertain bool
	if r.tables == nil {
		s.IsSelected, isCertain = !writesOnlyStaging(effects, change), true
	} else {
		s.IsSelected, isCertain = r.reachesSelection(effects)
	}
	if s.IsSelected && isCertain {
		s.mark = shape.mark
	}
	if s.IsSelected && sole.IsInsert { // an import has the shape of the application's single rows
		s.selected[rowlog.Insert] = int64(ddl.ParseAccess(text, st.Database).Rows)
	}
	r.merge(s, st.Text)
}

// effectsOf also returns the parsed statement, if it is a schema change.
func effectsOf(st *rowlog.Statement, text string) (ddl.EffectList, *ddl.Statement) {
	if change := ddl.SchemaChange(st.Text, st.Database); change != nil {
		return change.OnTables, change
	}
	return ddl.Effects(text, st.Database), nil
}

func changesExistingRows(e ddl.Effect) bool { return e.Kind != ddl.Unknown && !e.IsInsert }

func dropsDatabase(e ddl.Effect) bool { return e.Kind == ddl.Dropped && e.IsOfDatabase() }

// reachesSelection reports whether a statement may change a selected table. isCertain is false if its tables are not known, and for the
// drop of a database that neither a pattern names, nor the events have shown with such a table.
func (r *Reader) reachesSelection(effects ddl.EffectList) (mayMatch, isCertain bool) {
	if effects.IsAnywhere() {
		return true, false
	}
	if len(effects) > 0 && effects[0].IsOfDatabase() {
		name := effects[0].Table.Name()
		return dropsDatabase(effects[0]) && r.tables.MayHave(name), r.hasSelected[name.Database] || r.tables.NamesDatabase(name.Database)
	}

	for _, name := range effects.Names() {
		if r.tables.MayHave(name) {
			r.hasSelected[name.Database] = true
			mayMatch = true
		}
	}
	return mayMatch, true
}

func (r *Reader) merge(s *Statement, text []byte) {
	first := r.byID[s.ID]
	if first == nil {
		s.text = bytes.Clone(text[:min(len(text), ddl.BriefBytes)])
		r.byID[s.ID] = s
		r.statements = append(r.statements, s)
		return
	}

	first.IsSelected = first.IsSelected || s.IsSelected
	first.isQuery = first.isQuery || s.isQuery
	first.changesRows = first.changesRows || s.changesRows
	first.rows.add(s.rows)
	first.selected.add(s.selected)
}
