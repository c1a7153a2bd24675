package handback

import (
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// The causes for which only an undo withholds a row.
const (
	laterGap          independence.Cause = "later gap"
	laterStatement    independence.Cause = "statement without row events"
	unknownDefinition independence.Cause = "unknown definition"
)

// A rowsEvent locates a rows event.
type rowsEvent struct {
	place
	table     *tableMap
	statement string // the start of the statement, "" if that is not logged
}

// A reversal is the state of the undo of one transaction. Its memory is reused for the next.
type reversal struct {
	*undoer
	t          *transaction
	targets    cascadeTargets
	hasDeletes bool
	lostTables map[ddl.Name]bool // whose rows its cascades changed for good
	explained  map[ddl.Name]bool // whose keys its events or known foreign keys account for

	events        []rowsEvent
	rereader      rereader
	event         *binlog.Event // that is being reversed
	heading, name string        // of t
	started       []*replay.SQL // the scripts that have the heading

	locked       map[ddl.Name][]ddl.Name // see lockedChildren
	likelyTables map[ddl.Name]bool       // children that only the logs show
	isReported   map[ddl.Name]bool       // their parents

	batch     *replay.Batch // of undo.sql
	statement string        // the last one that it quotes
}

// A reversedRow is a change with the SQL that reverses it by column, or with nil if that needs the entire row.
type reversedRow struct {
	rowlog.Change
	byColumn *replay.ColumnReversal
}

func (u *undoer) newReversal() *reversal {
	return &reversal{
		undoer: u, batch: u.sql.NewBatch(replay.MaxBatchRows),
		lostTables: map[ddl.Name]bool{}, explained: map[ddl.Name]bool{}, likelyTables: map[ddl.Name]bool{}, isReported: map[ddl.Name]bool{},
	}
}

// begin forgets the last transaction.
func (r *reversal) begin(t *transaction) (err error) {
	r.t, r.hasDeletes, r.locked, r.started, r.statement = t, false, nil, r.started[:0], ""
	r.name = r.lost.name(t.seqno)
	r.heading = r.lost.headingWith(r.name, t)
	for _, tables := range [...]map[ddl.Name]bool{r.lostTables, r.explained, r.likelyTables, r.isReported} {
		clear(tables)
	}

	if r.targets, err = r.cascadeTargets(t); err != nil {
		return err
	}
	if r.asksServer() && r.decoder.outputFormat().IsMariaDB() {
		r.locked, err = r.lockedChildren(t)
	}
	return err
}

// reverse reverses the selected rows of a transaction of the range.
func (r *reversal) reverse(t *transaction) error {
	// The next transaction is before this one, so a window that starts here would be read for each of them.
	if p := t.parts[0]; p.Length <= windowSize {
		if err := p.file.readBackward(p.Offset, p.Offset+p.Length); err != nil {
			return err
		}
	}

	if !r.isSelected(t.seqno) {
		return r.keep(t)
	}
	obstacle, err := r.findRowsEvents(t)
	if err != nil {
		return err
	}

	for i, st := range t.parsed {
		if r.hasStatement(st) && !st.IsMaintenance() {
			r.summary.cannotUndo(t.seqno, "no old rows or definitions are logged for "+ddl.Brief(t.statements[i]))
		}
	}
	isSelected := t.unread != "" || slices.ContainsFunc(r.events, func(e rowsEvent) bool { return r.hasTable(e.table) })
	if obstacle == "" && len(t.parsed) > 0 && !slices.ContainsFunc(t.parsed, r.hasStatement) {
		obstacle = "it also has statements without row events"
	}
	if isSelected && obstacle != "" {
		r.summary.cannotUndo(t.seqno, obstacle)
	}
	if !isSelected || obstacle != "" || len(t.parsed) > 0 {
		return r.keep(t)
	}

	if err := r.begin(t); err != nil {
		return err
	}
	for _, at := range slices.Backward(r.events) {
		if err := r.reverseEvent(at); err != nil {
			return err
		}
	}
	r.batch.Flush()
	r.reportCascades()
	return nil
}

// findRowsEvents locates the rows events of a transaction, and returns why they cannot be reversed, "" if they can.
func (r *reversal) findRowsEvents(t *transaction) (obstacle string, err error) {
	switch {
	case t.notRendered != nil:
		obstacle = t.notRendered.Error()
	case t.failedOn != "":
		obstacle = "it failed to apply on " + t.failedOn
	}

	statement := ""
	r.events = r.events[:0]
	err = r.decoder.events(t, func(e *binlog.Event, m *tableMap) error {
		switch {
		case rowlog.Annotation(e) != nil:
			statement = replay.Shorten(rowlog.Annotation(e))
		case m != nil:
			r.events = append(r.events, rowsEvent{r.decoder.place, m, statement})
		case e.Type == binlog.QueryType:
			s, _ := rowlog.ParseStatement(e) // inspect has parsed it
			if control, _ := s.Control(); control == rowlog.RollbackToSavepoint {
				obstacle = "its events include rows that it rolled back to a savepoint"
			}
		}
		return nil
	})
	return obstacle, err
}

func (r *reversal) reverseEvent(at rowsEvent) error {
	e, err := r.rereader.event(r.decoder, at.place)
	if err != nil {
		return err
	}
	m := at.table
	r.event = e
	table := r.lost.claimTable(r.schema, m, r.t.seqno) // it also sets m.rendered
	r.explained[m.folded] = true
	if table.Definition != nil && table.Definition.IsSequence { // its numbers stay used
		return nil
	}
	rows, err := rowlog.ParseRows(e)
	if err != nil {
		return err
	}
	changes, obstacle := r.decode(&rows, m, table)
	if obstacle != "" && r.hasTable(m) {
		r.summary.cannotUndo(r.t.seqno, m.name+" "+obstacle)
	}
	if obstacle != "" || !r.hasTable(m) {
		r.keepRows(r.t, e, m, r.targets)
		return nil
	}
	var reversed, withheld []reversedRow
	rendered, isMariaDB := m.rendered, r.decoder.outputFormat().IsMariaDB()
	for _, c := range slices.Backward(changes) {
		if rows.Flags&rowlog.NoForeignKeyChecks == 0 {
			if err := r.noteCascades(independence.Row{Table: table, Before: c.Before, After: c.After}); err != nil {
				return err
			}
		}
		undone := &c
		if rows.Operation == rowlog.Update && r.stamped.has(rendered, c.After, e.Time) {
			undone = rendered.WithoutTimestamps(&c)
		}
		row := reversedRow{c, rendered.ByColumn(&m.event, e, &rows, undone, isMariaDB)}
		why, opponent := r.opposition(m, table, row)
		if opponent == 0 {
			reversed = append(reversed, row)
			continue
		}
		withheld = append(withheld, row)
		if err := r.noteWithheld(m, rows.Operation, c, why, opponent); err != nil {
			return err
		}
	}
	if len(withheld) > 0 && r.withheld == nil {
		head := []string{"Reversals that are not safe. " + ConflictFiles + ".txt says why. Copy those that you have reviewed."}
		if r.withheld, err = r.newSQL(WithheldFiles+".sql", head, reviewGuard); err != nil {
			return err
		}
	}
	r.write(r.withheld, at, &rows, withheld)
	r.write(r.sql, at, &rows, reversed)
	if table.Definition == nil && rows.Operation == rowlog.Delete {
		r.reusedKeys.addRestored(m.folded, reversed)
	}
	r.repetition.add(rendered, rows.Operation, reversed)
	r.writeRowByRow(reversed)
	r.summary.counts.countRows(m, r.t.seqno, rowlog.Delete-rows.Operation, int64(len(reversed)), "")
	r.summary.Rows += int64(len(reversed))
	return nil
}

// decode returns the rows of an event, or why they cannot be reversed.
func (r *reversal) decode(rows *rowlog.Rows, m *tableMap, table *independence.Table) (changes []rowlog.Change, obstacle string) {
	err := rows.Each(m.TableMap, &r.lost.change, func() { changes = append(changes, r.lost.change.Clone()) })
	switch {
	case err != nil:
		return nil, "has rows that cannot be decoded"
	case len(changes) > 0 && isMinimal(table.Definition, &changes[0]):
		return nil, "has minimal row images (binlog_row_image), which lack the old values"
	case table.Definition != nil && table.Definition.IsVersioned:
		return nil, "is system-versioned; read its old rows with FOR SYSTEM_TIME"
	}
	return changes, ""
}

func isMinimal(d *tabledef.Table, c *rowlog.Change) bool {
	if d == nil || d.IsVersioned {
		return c.IsPartial()
	}
	return len(c.Before) > 0 && !d.IsComplete(c.Before) || len(c.After) > 0 && !d.IsComplete(c.After)
}

// opposition returns the seqno of a change because of which a row is withheld, 0 if there is none.
func (r *reversal) opposition(m *tableMap, table *independence.Table, c reversedRow) (_ collision, opponent int64) {
	// Later children of the row conflict by their values, and the script checks for newer ones.
	inverse := independence.Row{Table: table, Before: c.After, After: c.Before, HasNoChildren: true}
	var first independence.Claim
	oppose := func(claim independence.Claim, seqno int64) {
		if opponent == 0 && seqno > 0 {
			first, opponent = claim, seqno
		}
	}
	if r.lastGap > r.t.seqno {
		oppose(independence.Claim{Cause: laterGap}, r.lastGap)
	}
	claims := inverse.Claims
	if c.byColumn != nil {
		claims = func(visit func(independence.Claim)) { inverse.ColumnClaims(c.byColumn.Columns, visit) }
	}
	claims(func(claim independence.Claim) {
		isRelevant := claim.Cause != independence.Sequence && (table.Definition != nil || claim.Cause == independence.SchemaChange)
		if seqno := r.staying.Opponent(claim); seqno > 0 && isRelevant {
			oppose(claim, seqno)
			r.ids.AddCollision(inverse, claim, seqno)
		}
	})
	r.ids.Find(inverse, func(claim independence.Claim, o independence.Origin) {
		if o.Table != table.Name {
			oppose(claim, o.Seqno)
		}
	})
	switch {
	case table.Definition != nil:
	case r.images == nil, len(inverse.After) == 0: // a delete could cascade into tables that nothing names
		oppose(independence.Claim{Cause: unknownDefinition}, r.t.seqno)
	default:
		r.summary.hasUnknownKeys = true
		if len(inverse.Before) > 0 {
			oppose(independence.Claim{Cause: independence.SameRow}, r.images.find(table.Name, inverse.Before))
		}
	}
	if len(inverse.Before) > 0 {
		oppose(independence.Claim{Cause: independence.Cascade}, r.cascaded[table.Name])
	}
	r.parents.oppose(inverse, oppose)
	r.parents.add(inverse, r.t.seqno, opponent)
	if opponent == 0 {
		return collision{}, 0
	}
	r.stay(inverse, opponent)

	// Such a statement has the claims of a schema change, because it may have changed any row of its tables.
	if r.lacksRows[opponent] && (first.Cause == independence.SchemaChange || first.Cause == laterGap) {
		first.Cause = laterStatement
	}
	return r.lost.collision(first, &claimant{name: m.name, table: m}, r.t.seqno), opponent
}

func (r *reversal) start(sql *replay.SQL) {
	if slices.Contains(r.started, sql) {
		return
	}
	r.started = append(r.started, sql)

	sql.Heading(r.heading)
	if r.summary.IsOfLogs() {
		sql.Position(r.name)
	} else {
		sql.Seqno(r.t.seqno)
	}
}

// writeRowByRow gives that script up at the first insert or delete: if it skipped one, the rows that depend on it would be wrong.
func (r *reversal) writeRowByRow(changes []reversedRow) {
	for _, c := range changes {
		if c.byColumn == nil || r.rowByRow == nil {
			r.rowByRow = nil
			return
		}
		r.start(r.rowByRow)
		r.rowByRow.ReverseAlone(c.byColumn)
	}
}

// write writes the inverse of some rows of the current event.
func (r *reversal) write(sql *replay.SQL, at rowsEvent, rows *rowlog.Rows, changes []reversedRow) {
	if len(changes) == 0 {
		return
	}
	r.start(sql)
	batch, isQuoted := r.batch, at.statement == r.statement
	if sql == r.withheld { // a reviewer copies single rows
		batch, isQuoted = sql.NewBatch(1), false
		defer batch.Flush()
	} else {
		r.statement = at.statement
	}
	if at.statement != "" && !isQuoted {
		batch.Flush()
		sql.Comment("reverses: " + at.statement)
	}

	table := at.table.rendered
	if sql == r.sql && r.summary.IsOfLogs() && r.lost.node.IsMySQL && !r.isRequired[at.table.folded] {
		batch.Flush()
		sql.RequireDefinition(table)
		r.isRequired[at.table.folded] = true
	}

	if rows.Operation == rowlog.Delete { // one INSERT has them all
		batch.Flush()
		sql.Rows(table, &at.table.event, new(rows.Inverse(r.event, lists.Map(changes, func(c reversedRow) rowlog.Change { return c.Change }))))
		return
	}

	var children []replay.Child
	if rows.Operation == rowlog.Insert && rows.Flags&rowlog.NoForeignKeyChecks == 0 {
		children = r.cascadingChildren(at.table.claims)
	}
	refersToItself := slices.ContainsFunc(at.table.claims.Children, func(link independence.Link) bool { return link.Constraint.Child == at.table.folded })
	for _, c := range changes {
		if rows.Operation == rowlog.Insert && refersToItself { // its child may be in the batch
			batch.Flush()
		}
		if c.byColumn != nil {
			batch.Reverse(c.byColumn)
		} else {
			batch.Change(table, &at.table.event, new(rows.Inverse(r.event, []rowlog.Change{c.Change})), children)
		}
	}
}

// cascadingChildren returns the existing tables that a delete from a table would change.
func (r *reversal) cascadingChildren(table *independence.Table) (children []replay.Child) {
	for _, link := range table.Children {
		k := link.Constraint
		d, name := r.lost.own.byName(k.Child), r.lost.own.names()[k.Child]
		exists := d != nil && !slices.ContainsFunc(k.Columns, func(column string) bool { return d.ColumnIndex(column) < 0 })
		if exists && k.OnDelete != ddl.Restrict && len(k.Columns) > 0 && len(link.Columns) == len(k.Columns) {
			children = append(children, replay.Child{Database: name.Database, Table: name.Object, Columns: k.Columns, ParentColumns: link.Columns})
		}
	}
	return children
}
