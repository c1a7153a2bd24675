package handback

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// The scripts of an undo.
const (
	UndoFile     = "undo.sql"            // reverses the selection in one transaction
	RetryFile    = "retry.sql"           // continues a staged undo that a Galera conflict has stopped
	RowByRowFile = "undo-row-by-row.sql" // commits each row, and skips those that have changed
)

// An undoer reverses rows, the newest first. A row is reversed only if that is independent of every
// later change that stays: those after the selection, those of other tables, and the withheld ones.
type undoer struct {
	*Search
	outputs
	summary       *UndoSummary
	sql, withheld *replay.SQL
	rowByRow      *replay.SQL // nil once a reversal needs an entire row
	withheldRows  *withheldTables

	selected []int64           // ascending
	shapes   map[string]*Shape // by ID

	catalog        *catalog
	schema         *independence.Schema
	staying        independence.Set
	ids            independence.IDs
	images         rowImages          // of tables without a definition; nil unless the source is binary logs
	isRequired     map[ddl.Name]bool  // the script has checked the definition
	related        map[ddl.Name]bool  // the selected tables, and those that foreign keys connect with them
	cascaded       map[ddl.Name]int64 // tables of which a reversed transaction lost rows to a cascade
	mayCascade     bool               // from a related table
	changedParents []*changedParent
	hasIdleTables  bool // a selected statement has mapped a table without changing it
	lastGap        int64
	lacksRows      map[int64]bool // the kept transactions that changed rows without row events
	shown          []withheldRow
	repetition     repetitionGuard
	reusedKeys     reusedKeyGuard
	stamped        stampedRows
	parents        *keptParents
	isKept         map[*tableMap]bool // staying has claims of it

	tableKeys map[uint64]ddl.Name // all tables by their certification keys
	keys      []galera.Key        // reused
}

// Undo writes the SQL that reverses the selection into the directory dir.
func (s *Search) Undo(ctx context.Context, dir string) (*UndoSummary, error) {
	parents := &keptParents{withheld: independence.Set{}}
	for {
		parents.startPass()
		if summary, err := s.undoPass(ctx, dir, parents); err != nil || !parents.isSplit {
			return summary, err
		}
	}
}

// undoPass leaves no files if it has to be repeated.
func (s *Search) undoPass(ctx context.Context, dir string, parents *keptParents) (_ *UndoSummary, err error) {
	u := &undoer{Search: s, outputs: outputs{dir: dir}, staying: independence.Set{}, related: map[ddl.Name]bool{}, cascaded: map[ddl.Name]int64{}}
	u.lacksRows = map[int64]bool{}
	u.shapes = map[string]*Shape{}
	u.parents, u.isKept = parents, map[*tableMap]bool{}
	u.stamped.isStamped = map[stamp]bool{}
	defer func() {
		err = u.outputs.close(err)
		if parents.isSplit {
			for _, f := range u.outputs.files {
				err = errors.Join(err, os.Remove(f.Name()))
			}
		} else if err == nil && !u.summary.HasRowByRow {
			err = os.Remove(filepath.Join(dir, RowByRowFile))
		}
	}()
	u.summary = &UndoSummary{Node: s.lost.node.Name, counts: s.newSummary(), totals: totals{}}
	if s.lost.spool != nil {
		u.images, u.reusedKeys, u.isRequired = rowImages{}, reusedKeyGuard{}, map[ddl.Name]bool{}
		u.summary.position = s.lost.spool.position
	}
	s.lost.changes.any = slices.DeleteFunc(s.lost.changes.any, s.isInFlight)
	c, err := newCatalog(ctx, s.first, s.lost)
	if err != nil {
		return nil, err
	}
	u.catalog, u.schema, u.tableKeys = c, c.schema(), s.lost.own.tableKeys()
	if err := u.findRange(ctx); err != nil {
		return nil, err
	}
	u.mayCascade = c.mayCascade(u.related)
	inRange, err := u.readHistory(ctx)
	if err != nil {
		return nil, err
	}
	run := "Run it once, on " + prose.Either(u.summary.IsOfLogs(), "the server", "one node") + ", as an account with all privileges. "
	head := append([]string{u.summary.Title() + ".", run + "An error rolls all of it back."}, u.summary.SourceLines()...)
	if u.sql, err = u.newSQL(UndoFile, head, ""); err != nil {
		return nil, err
	}
	head[1] = run + "Each row commits by itself; one that has changed is printed and skipped."
	if u.rowByRow, err = u.newSQL(RowByRowFile, head, ""); err != nil {
		return nil, err
	}
	u.rowByRow.BeginRowByRow()
	r := u.newReversal()
	for t := range u.newestFirst(inRange) {
		if err := errors.Join(context.Cause(ctx), r.reverse(t)); err != nil {
			return nil, errors.Join(checkNotOverwritten(s.lost, inRange), err)
		}
	}
	u.requireNoCascades()
	u.reusedKeys.write(u.sql)
	u.repetition.write(u.sql)
	if u.sql.CommitWithSavepoints(u.claims()); u.withheld != nil {
		u.withheld.Commit()
		err = u.writeWithheldRows(ctx)
	}
	u.withheldRows.finish()
	u.summary.finish(s.Extraction)
	if u.rowByRow != nil && u.summary.Rows > 0 && !u.summary.MySQL {
		u.rowByRow.EndRowByRow()
		u.summary.HasRowByRow = true
	}
	u.endIfPartial()
	return u.summary, errors.Join(err, checkNotOverwritten(s.lost, inRange))
}

// claims returns what the script tells later lists. A selection that it reverses only in part stays among their mistakes.
func (u *undoer) claims() []string {
	if u.summary.WithheldRows > 0 || len(u.summary.Irreversible) > u.summary.doubts {
		return []string{shapes.NoClaim}
	}
	return u.summary.InLogs.Claims.Names()
}

// endIfPartial makes the scripts fail after their commit, unless they reverse the entire selection.
func (u *undoer) endIfPartial() {
	if !u.summary.isPartialForClient() {
		return
	}

	const missing = "summary.txt lists the changes that are not undone"
	u.sql.EndPartial(missing)
	if u.summary.HasRowByRow {
		u.rowByRow.EndPartial(missing)
	}
}

func (u *undoer) newSQL(name string, head []string, guard string) (*replay.SQL, error) {
	w, err := u.createSQL(name, sqlout.MySQL)
	if err != nil {
		return nil, err
	}

	start := replay.NewSQL
	if u.summary.IsOfLogs() {
		start = replay.NewPositionSQL
	}
	sql := start(w, u.decoder.outputFormat(), head, guard)
	sql.RequireOrigin(u.summary.InLogs.Origin)
	return sql, nil
}

// newestFirst yields the transactions of the range. cached are those of readHistory.
func (u *undoer) newestFirst(cached []*transaction) iter.Seq[*transaction] {
	if spool := u.lost.spool; spool != nil {
		return spool.backward(u.summary.First, u.summary.Last)
	}

	reversed := slices.Clone(cached)
	slices.Reverse(reversed)
	return slices.Values(reversed)
}

// readHistory records the claims of the transactions after the range. It returns those of the range in a cache, which only a forward walk can find.
func (u *undoer) readHistory(ctx context.Context) (inRange []*transaction, err error) {
	if u.summary.Transactions == 0 {
		return nil, nil
	}
	err = u.lost.walk(ctx, u.summary.First, u.last, func(r *record) error {
		switch {
		case r.kind == gap && !u.isInFlight(span{r.first, r.last}):
			u.lastGap = r.first
		case r.transaction == nil:
		case r.first <= u.summary.Last:
			if u.lost.spool == nil {
				inRange = append(inRange, r.transaction)
			}
			u.stamped.until = max(u.stamped.until, r.transaction.time)
		default:
			return u.keep(r.transaction)
		}
		return nil
	})
	return inRange, err
}

// keep records the claims of a transaction that is not reversed.
func (u *undoer) keep(t *transaction) error {
	if t.unread != "" { // it may have changed any row
		u.lastGap = max(u.lastGap, t.seqno)
	}
	for _, st := range t.parsed {
		if st.OnTables.IsAnywhere() { // such as the call of a stored function
			u.lastGap = max(u.lastGap, t.seqno)
		}
		if st.IsOfRows || st.OnTables.IsAnywhere() {
			u.lacksRows[t.seqno] = true
		}
		if st.OnlyCreates {
			continue
		}
		u.schema.StatementClaims(st, func(c independence.Claim) { u.staying.Add(c, t.seqno) })
	}
	var targets cascadeTargets
	if len(u.related) > 1 {
		var err error
		if targets, err = u.cascadeTargets(t); err != nil {
			return err
		}
	}
	return u.decoder.events(t, func(e *binlog.Event, m *tableMap) error {
		// One event of an unrelated table shows that it was written, in case its foreign keys are not known.
		if m != nil && (u.related[m.folded] || !u.isKept[m]) {
			u.isKept[m] = true
			u.keepRows(t, e, m, targets)
		}
		return nil
	})
}

func (u *undoer) keepRows(t *transaction, e *binlog.Event, m *tableMap, targets cascadeTargets) {
	table := u.lost.table(m, t.seqno)
	u.lost.eachRow(u.schema, t, e, m, func(row independence.Row) {
		row.HasNoChildren = targets.isEmpty()
		u.stay(row, t.seqno)
		u.stamped.add(table, row, e.Time)
	})
}

// stay records the claims of a change that is not reversed.
func (u *undoer) stay(row independence.Row, seqno int64) {
	add := func(c independence.Claim) { u.staying.Add(c, seqno) }
	row.Claims(add)
	row.WrittenColumns(add)
	if u.images != nil && row.Definition == nil {
		u.images.add(row.Name, row.Before, seqno)
		u.images.add(row.Name, row.After, seqno)
		u.reusedKeys.addLater(row)
	}
}

// checkNotOverwritten fails if a running server has reused the place of a write set since the cache was indexed.
func checkNotOverwritten(s *side, transactions []*transaction) error {
	for _, c := range s.caches {
		c.file.window = nil
	}
	for _, t := range transactions {
		for _, p := range t.parts {
			if p.writeSet == nil {
				continue
			}
			// The header of a buffer starts with its seqno, and the ring overwrites that first.
			b, err := p.file.bytes(p.entry.Offset(), 8)
			if err != nil {
				return err
			}
			if int64(binary.LittleEndian.Uint64(b)) != p.entry.Seqno {
				return fmt.Errorf("the server has overwritten %s in %s; copy the galera.cache of another node at once", prose.Seqno(t.seqno), p.file.label)
			}
		}
	}
	return nil
}
