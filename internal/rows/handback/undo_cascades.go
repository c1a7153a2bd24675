package handback

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// A cascade has no row events, but MariaDB adds a certification key for each row that it changes. So a
// write set had no cascade if it writes no more keys than its own rows have.

// cascadeTargets has the tables that the cascades of a transaction may have reached. It is nil if that is not known.
type cascadeTargets map[ddl.Name]bool

// noCascades is never changed.
var noCascades = cascadeTargets{}

func (c cascadeTargets) isEmpty() bool { return c != nil && len(c) == 0 }

func (n *nodeTables) tableKeys() map[uint64]ddl.Name {
	keys := map[uint64]ddl.Name{}
	for name, s := range n.names() {
		keys[galera.TableKey(s.Database, s.Object)] = name
		keys[galera.TableKey(frm.FileName(s.Database), frm.FileName(s.Object))] = name // a cascade uses InnoDB's names
	}
	return keys
}

// mayCascade reports whether a change of one of some tables may start a cascade.
func (c *catalog) mayCascade(tables map[ddl.Name]bool) bool {
	for name := range tables {
		if !c.HasAllForeignKeys(name) {
			return true
		}
	}
	return slices.ContainsFunc(c.keys, func(k ddl.ForeignKey) bool {
		return tables[k.Parent] && (k.OnDelete != ddl.Restrict || k.OnUpdate != ddl.Restrict)
	})
}

func (u *undoer) cascadeTargets(t *transaction) (targets cascadeTargets, err error) {
	if !u.mayCascade {
		return noCascades, nil
	}
	hasKeys := false
	if u.keys, hasKeys, err = t.keys(u.keys[:0]); !hasKeys || !u.decoder.outputFormat().IsMariaDB() {
		return nil, err
	}
	own, written := make([]uint64, 0, len(u.keys)), make([]uint64, 0, len(u.keys))
	err = u.decoder.events(t, func(e *binlog.Event, m *tableMap) error {
		if m != nil {
			u.lost.eachRow(u.schema, t, e, m, func(row independence.Row) { own = row.AppendKeyValues(own) })
		}
		return nil
	})
	targets = cascadeTargets{}
	for _, k := range u.keys {
		if name, isTable := u.tableKeys[k.Hash]; isTable {
			targets[name] = true
		} else if k.Write {
			written = append(written, k.Hash)
		}
	}
	if countDistinct(written) <= countDistinct(own) {
		clear(targets)
	}
	return targets, err
}

func countDistinct(hashes []uint64) int {
	slices.Sort(hashes)
	return len(slices.Compact(hashes))
}

// asksServer reports whether the script checks the live foreign keys. Only InnoDB's current dictionary shows all children of a table.
func (u *undoer) asksServer() bool {
	return u.summary.IsOfLogs() && !u.catalog.isCurrent
}

func (r *reversal) noteCascades(original independence.Row) error {
	if len(original.Before) > 0 && r.asksServer() {
		if err := r.noteParent(original); err != nil {
			return err
		}
	}
	if len(original.Before) == 0 || r.targets.isEmpty() {
		return nil
	}

	r.hasDeletes = r.hasDeletes || len(original.After) == 0
	r.summary.hasUnknownCascades = r.summary.hasUnknownCascades || !original.HasAllForeignKeys
	r.summary.mayLackChildren = r.summary.mayLackChildren || !original.HasAllForeignKeys && len(original.After) == 0
	original.Cascades(func(child ddl.Name, isReversible bool) {
		r.explained[child] = true
		if !isReversible {
			r.lostTables[child] = true
		}
	})
	return nil
}

func (r *reversal) reportCascades() {
	for name := range r.targets {
		if r.hasDeletes && !r.explained[name] && !r.catalog.HasAllForeignKeys(name) {
			r.lostTables[name] = true
		}
	}
	if len(r.lostTables)+len(r.likelyTables) == 0 {
		return
	}

	for _, name := range slices.SortedFunc(maps.Keys(r.lostTables), compareNames) {
		r.summary.cannotUndo(r.t.seqno, "a foreign key cascade may have deleted or changed rows of "+name.String()+", and those are not logged")
		r.cascaded[name] = r.t.seqno
	}
	for _, name := range slices.SortedFunc(maps.Keys(r.likelyTables), compareNames) {
		r.summary.mayNotUndo(r.t.seqno, "the logs show that a foreign key cascade may have deleted or changed rows of "+name.String()+", and those are not logged")
	}
}
