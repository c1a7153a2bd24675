package handback

import (
	"cmp"
	"slices"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// Row events have no column names. A node has the definition of a table as of its own
// position, which is also that of an earlier or later transaction unless a schema change
// between them may have touched the table. A statement that is not recognized counts as a
// change of every table that it names.

// A schemaLog records which seqnos may have changed which tables.
type schemaLog struct {
	isOnlySide bool                 // no other side can have created a different table of the same name
	byName     map[ddl.Name][]int64 // of tables and databases; ascending
	statements []*transaction
	any        []span // may have changed every table; ascending
}

// A span is a range of seqnos, both ends included.
type span struct{ first, last int64 }

func (l *schemaLog) add(r *record) {
	if r.kind == gap || r.kind == applied && r.transaction.notRendered != nil {
		l.any = append(l.any, span{r.first, r.last})
	}
	if r.kind != applied || len(r.transaction.parsed) == 0 {
		return
	}
	if l.byName == nil {
		l.byName = map[ddl.Name][]int64{}
	}
	l.statements = append(l.statements, r.transaction)
	for i, st := range r.transaction.parsed {
		if !st.IsOfRows && !utf8.Valid(r.transaction.statements[i]) {
			l.any = append(l.any, span{r.first, r.last})
		}
		if st.OnlyCreates && l.isOnlySide {
			continue
		}
		for _, name := range redefined(st, r.transaction.isMySQL) {
			l.byName[name] = append(l.byName[name], r.first)
		}
	}
}

// redefined returns the tables and databases whose columns, keys or triggers a statement may change.
func redefined(st *ddl.Statement, isMySQL bool) []ddl.Name {
	switch {
	case st.IsMaintenance() || st.IsAboutAccounts() || st.OnTargets.HasOnly(ddl.Emptied):
		return nil
	case st.IsOfRows:
		return nil
	case st.Kind == "":
		return st.Mentions
	case st.Kind == "DATABASE" && !st.OnlyCreates:
		return st.Targets
	case st.Kind == "TRIGGER" && len(st.Tables) == 0 && isMySQL: // the events of MariaDB show whether a table has triggers
		return []ddl.Name{{Database: st.Targets[0].Database}}
	}
	return st.Tables
}

// reached returns the tables and databases whose definitions or rows a statement may change. A view or a trigger can pass a write on,
// so every name in a statement that changes rows counts.
func reached(st *ddl.Statement) []ddl.Name {
	if st.IsOfRows {
		return st.Mentions
	}
	return slices.Concat(st.Tables, redefined(st, false))
}

// mayChange reports whether a seqno in s may have changed a table.
func (l *schemaLog) mayChange(table ddl.Name, s span) bool {
	for _, seqnos := range [...][]int64{l.byName[table], l.byName[ddl.Name{Database: table.Database}]} {
		if i, _ := slices.BinarySearch(seqnos, s.first); i < len(seqnos) && seqnos[i] <= s.last {
			return true
		}
	}
	i, _ := slices.BinarySearchFunc(l.any, s.first, func(a span, first int64) int { return cmp.Compare(a.last, first) })
	return s.first <= s.last && i < len(l.any) && l.any[i].first <= s.last
}

// A side is a history with the definitions for its rows.
type side struct {
	*history
	changes schemaLog
	own     *nodeTables
	other   *side // whose node has the history up to shared; nil if there is none
	shared  int64
	change  rowlog.Change // reused
}

// table returns the renderer for the rows of a table at a seqno.
func (s *side) table(m *tableMap, seqno int64) *replay.Table {
	if d := s.definition(m, seqno); m.rendered == nil || d != m.with {
		m.rendered, m.with, m.claims = replay.NewTable(m.TableMap, d.table, d.reason), d, nil
	}
	return m.rendered
}

// claimTable returns the maker of the claims for the rows of a table at a seqno.
func (s *side) claimTable(schema *independence.Schema, m *tableMap, seqno int64) *independence.Table {
	if s.table(m, seqno); m.claims == nil {
		m.claims = schema.Table(m.TableMap, m.with.table)
	}
	return m.claims
}

// definition prefers that of the other node, on which the SQL runs. The files of a node may
// already show a schema change that it had received and not committed.
func (s *side) definition(m *tableMap, seqno int64) definition {
	found := definition{reason: "its definition at that time is in no file"}
	if o := s.other; o != nil && seqno > s.shared {
		if !s.changes.mayChange(m.folded, span{s.shared + 1, seqno}) && !o.changes.mayChange(m.folded, span{s.shared + 1, o.received()}) {
			found = o.own.lookup(m.Database, m.Table)
		}
	}
	sinceThen := span{min(seqno, s.node.Lower) + 1, max(seqno, s.received())}
	if found.table == nil && s.node.HasPosition && !s.changes.mayChange(m.folded, sinceThen) {
		found = s.own.lookup(m.Database, m.Table)
	}
	return found
}
