package pointintime

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// The load of an undo compares values, and so cannot see a later write that has left the value of the mistake, or a key that was
// inserted and deleted again. The logs show those writes. A row event names its row. A statement does not, so the stage replays it too,
// and a trigger records the rows that it matches. A write that allows neither may concern any row. The load withholds all these rows.

// A columnSet has a bit for each position in a table. Beyond 64, columns share one.
type columnSet uint64

// entireRow stands for a write that inserts, deletes or moves a row.
const entireRow = ^columnSet(0)

// rewrites has what the logs show of the writes that follow a mistake in one table.
type rewrites struct {
	columns  []string // at the time of the mistake, in lower case; the sets refer to these
	current  []string // after the later schema changes so far
	identity *rowIdentity

	mayInsert bool                 // the mistake
	changed   map[uint64]columnSet // by the row events of the mistake, for the digest of each row's identity
	isLogged  bool                 // changed has all rows of the mistake
	seed      maphash.Seed

	hasInserts, hasDeleteStatements bool // so far, after the mistake

	keys      []laterKey
	keyIndex  map[laterKeyID]int
	conflicts map[uint64]bool // the rows of changed that a later row event has written

	hasStatements   bool      // the stage replays some that matter
	unfollowed      columnSet // that a write may have set in any row
	firstUnfollowed string    // its position
}

// A laterKey is a row that row events have written between two selected transactions, or after the last.
type laterKey struct {
	values  string // literals
	group   int
	columns columnSet
}

type laterKeyID struct {
	values string
	after  int // selected transactions
}

// noteMistakeIn starts the record of a table that a selected transaction writes.
func (s *schema) noteMistakeIn(t *table) *rewrites {
	if t.rewrites == nil {
		t.rewrites = &rewrites{
			columns: t.columns, current: t.columns, identity: identityOf(t, !s.format.IsMariaDB()), isLogged: true, seed: maphash.MakeSeed(),
			changed: map[uint64]columnSet{}, keyIndex: map[laterKeyID]int{}, conflicts: map[uint64]bool{},
		}
	}
	return t.rewrites
}

func (r *rewrites) setOf(names []string) (set columnSet) {
	if r.columns == nil {
		return entireRow
	}
	for _, name := range names {
		if i := slices.Index(r.columns, strings.ToLower(name)); i >= 0 {
			set |= 1 << (i % 64)
		}
	}
	return set
}

// keySet returns the columns whose change moves a row.
func (r *rewrites) keySet() columnSet {
	if r.identity == nil || !r.identity.isKey {
		return 0
	}
	return r.setOf(r.identity.names)
}

// undone returns the columns in which a later update may conflict with the undo.
func (t *table) undone() columnSet {
	r := t.rewrites
	assigned := r.setOf(t.assigned.names)
	if r.mayInsert || t.assigned.isUnknown || assigned&r.keySet() != 0 { // the undo may delete the row
		return entireRow
	}
	return assigned | r.keySet()
}

// eachRow visits the rows of an event, each with the columns that it writes, and with the image that identifies it.
// It reports whether they could be decoded.
func (r *rewrites) eachRow(m *tableMap, rows *rowlog.Rows, c *rowlog.Change, visit func(image []rowlog.Value, written columnSet)) bool {
	if r.current == nil || len(m.Columns) < len(r.current) {
		return false
	}

	bits := lists.Map(r.current, func(name string) columnSet { return r.setOf([]string{name}) })
	key := r.keySet()
	return nil == rows.Each(m.TableMap, c, func() {
		switch rows.Operation {
		case rowlog.Insert:
			visit(c.After, entireRow)
		case rowlog.Delete:
			visit(c.Before, entireRow)
		default:
			var written columnSet
			isMoved := false
			for i, bit := range bits {
				if v := c.After[i]; !v.Absent && !v.Equal(c.Before[i]) {
					written |= bit
					isMoved = isMoved || bit&key != 0 && slices.Contains(r.identity.names, r.current[i])
				}
			}
			if isMoved {
				written = entireRow
			}
			visit(c.Before, written)
		}
	})
}

// noteMistakeRows takes a rows event of the mistake.
func (s *schema) noteMistakeRows(t *table, m *tableMap, rows *rowlog.Rows, c *rowlog.Change) {
	r := s.noteMistakeIn(t)
	r.mayInsert = r.mayInsert || rows.Operation == rowlog.Insert
	positions := r.identity.positions(r.current, m)
	if positions == nil {
		r.isLogged = false
		return
	}

	// A column that the server sets itself moves with every later write, and is no conflict.
	automatic := r.setOf(r.identity.automatic(r.current, m))
	isDecoded := r.eachRow(m, rows, c, func(image []rowlog.Value, written columnSet) {
		digest, ok := r.digest(image, positions)
		isMoved := written == entireRow && rows.Operation == rowlog.Update
		r.isLogged = r.isLogged && ok && !isMoved && r.identity.isKey
		if written != entireRow {
			written &^= automatic
		}
		if ok && r.identity.isKey {
			r.changed[digest] |= written
		}
	})
	r.isLogged = r.isLogged && isDecoded
}

func (r *rewrites) digest(image []rowlog.Value, positions []int) (_ uint64, ok bool) {
	var h maphash.Hash
	h.SetSeed(r.seed)
	for _, i := range positions {
		if image[i].Absent {
			return 0, false
		}
		maphash.WriteComparable(&h, len(image[i].Bytes))
		_, _ = h.Write(image[i].Bytes) // it does not fail
	}
	return h.Sum64(), true
}

// noteLaterRows takes a rows event that is not undone.
func (s *schema) noteLaterRows(t *table, m *tableMap, rows *rowlog.Rows, c *rowlog.Change, at place) {
	r := t.rewrites
	if r == nil {
		return
	}

	// Only equal bytes are known to be the same key, and a collation may add others.
	isComplete := r.isLogged && r.identity != nil && !r.identity.hasText
	isInsert := rows.Operation == rowlog.Insert
	r.hasInserts = r.hasInserts || isInsert

	// The load sees an inserted row that is still there, and the event that has deleted it is recorded. A statement is not yet.
	needsKeys := !isInsert || r.hasDeleteStatements || isComplete
	if !needsKeys && len(r.changed) == 0 {
		return
	}

	positions, undone := r.identity.positions(r.current, m), t.undone()
	isDecoded := r.eachRow(m, rows, c, func(image []rowlog.Value, written columnSet) {
		if written&undone == 0 && undone != entireRow {
			return
		}
		digest, ok := r.digest(image, positions)
		isIdentified := ok && positions != nil
		isConflict := isIdentified && r.changed[digest]&written != 0
		if isConflict {
			r.conflicts[digest] = true
		}
		if !isConflict && (!needsKeys || isComplete && isIdentified) {
			return
		}

		if values, ok := r.identity.literals(m, image, positions); ok {
			r.addKey(laterKeyID{values, s.mistake.found}, at.group, written)
		} else {
			r.noteUnfollowedRow(written, rows.Operation, at)
		}
	})
	if !isDecoded {
		r.noteUnfollowedRow(entireRow, rows.Operation, at)
	}
}

// A place is a group by its number and its position.
type place struct {
	group int
	start logs.Offset
}

func (r *rewrites) addKey(id laterKeyID, group int, written columnSet) {
	i, isKnown := r.keyIndex[id]
	if !isKnown {
		i, r.keyIndex[id] = len(r.keys), len(r.keys)
		r.keys = append(r.keys, laterKey{values: id.values, group: group})
	}
	r.keys[i].columns |= written
}

// noteUnfollowedRow leaves out what the load sees anyway: a row that was only inserted, or only deleted.
func (r *rewrites) noteUnfollowedRow(written columnSet, operation rowlog.Operation, at place) {
	switch {
	case operation == rowlog.Delete && !r.hasInserts:
		r.hasDeleteStatements = true
	case operation != rowlog.Insert || r.hasDeleteStatements:
		r.noteUnfollowed(written, at)
	}
}

func (r *rewrites) noteUnfollowed(written columnSet, at place) {
	if r.unfollowed == 0 {
		r.firstUnfollowed = at.start.String()
	}
	r.unfollowed |= written
}

// updatedBy returns the columns that a statement may assign.
func (r *rewrites) updatedBy(e *effect) columnSet {
	if e.updates && len(e.assigned) == 0 { // they were not found
		return entireRow
	}
	return r.setOf(e.assigned)
}

// hiddenWrite takes a statement that is not undone. It returns the columns that it may have written without a trace in the live values.
// hasNewNumbers says that the server has numbered the rows that it inserts.
func (t *table) hiddenWrite(e *effect, hasNewNumbers bool) (written columnSet) {
	r := t.rewrites
	if r == nil {
		return 0
	}

	// A key can only be deleted unnoticed if it is also inserted, in either order.
	isNumberedKey := r.identity != nil && r.identity.isKey && slices.Contains(r.identity.names, strings.ToLower(t.counter))
	hasNewKeys := hasNewNumbers && t == e.written[0] && isNumberedKey
	inserts := e.inserts && !hasNewKeys
	r.hasInserts = r.hasInserts || inserts
	r.hasDeleteStatements = r.hasDeleteStatements || e.deletes
	if e.deletes && r.hasInserts || inserts && r.hasDeleteStatements {
		return entireRow
	}

	if updated := r.updatedBy(e); e.updates && (updated&t.undone() != 0 || t.undone() == entireRow) {
		return updated
	}
	return 0
}

// noteStatement takes a statement that the stage replays.
func (s *schema) noteStatement(t *table, e *effect) {
	switch m, isSelected := s.inMistake(); {
	case m == nil:
	case isSelected:
		r := s.noteMistakeIn(t)
		r.isLogged, r.mayInsert = false, r.mayInsert || e.inserts
	default:
		written := t.hiddenWrite(e, s.context.HasInsertID)
		if written != 0 && t.rewrites.identity == nil {
			t.rewrites.noteUnfollowed(written, s.here())
		} else if written != 0 {
			t.rewrites.hasStatements = true
		}
	}
}

func (s *schema) here() place { return place{s.groups, s.group.Start} }

// followAlter reports whether all columns of the mistake are still there.
func (r *rewrites) followAlter(text string) bool {
	var renamed []string
	r.current, renamed = ddl.ColumnsAfter(text, r.current)
	return len(renamed) == 0 && r.current != nil && !slices.ContainsFunc(r.columns, func(name string) bool { return !slices.Contains(r.current, name) })
}

// Rewritten returns how many rows of the mistake are known to have been written again. The load withholds them, and may find more.
func (p *Plan) Rewritten() (rows int64) {
	for _, t := range p.tables {
		rows += int64(len(t.rewrites.conflicts))
	}
	return rows
}

// Unfollowed returns a clause for each table with a later write whose rows cannot be found.
func (p *Plan) Unfollowed() (clauses []string) {
	for _, t := range p.tables {
		if r := t.rewrites; r.unfollowed != 0 {
			clauses = append(clauses, fmt.Sprintf("the rows of %s that the later write at %s concerns cannot be determined, "+
				"so the load withholds all that it may concern", t.name(), r.firstUnfollowed))
		}
	}
	return clauses
}
