package replay

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// An update that keeps the key of its row is reversed by column: the reversal compares and assigns only the
// columns that the update changed. A timestamp with ON UPDATE is set back unless a later write has moved it.

// A ColumnReversal is the SQL that reverses one update.
type ColumnReversal struct {
	// Columns are those that a later change must not have written.
	Columns []int

	batchKind
	row            string // for people
	key, condition string // find the row, and also compare it
	bytes          int

	// For an UPDATE: the columns and their expressions.
	assigned []int
	values   []string

	// For a row event: one that sets the timestamps back if a condition holds, and one that keeps them.
	isUnmoved                         string
	withTimestamps, withoutTimestamps binlog.Event
}

// ByColumn returns the reversal of the update c in the event e, nil if that needs the entire row.
func (t *Table) ByColumn(tableMap, e *binlog.Event, rows *rowlog.Rows, c *rowlog.Change, isMariaDB bool) *ColumnReversal {
	isUnchecked := rows.Flags&(rowlog.NoForeignKeyChecks|rowlog.NoCheckConstraints) != 0
	if !t.allowsColumns || rows.Operation != rowlog.Update || isUnchecked || len(e.Body) > maxRendered {
		return nil
	}
	var changed, timestamps []int
	for i := range t.columns {
		switch column := &t.columns[i]; {
		case column.definition.UpdatesToNow:
			timestamps = append(timestamps, i)
		case !column.definition.IsGenerated && !c.Before[i].Equal(c.After[i]):
			changed = append(changed, i)
		}
	}
	isChanged := func(i int) bool { return !c.Before[i].Equal(c.After[i]) }
	if len(changed) == 0 || slices.ContainsFunc(t.key, isChanged) {
		return nil
	}
	condition, ok := t.condition(c.After, t.key, changed)
	if !ok {
		return nil
	}

	t.scratch = t.appendDescription(append(append(t.scratch[:0], t.name...), ": "...), c.After, t.key)
	r := &ColumnReversal{Columns: changed, row: string(t.scratch), condition: condition}
	r.key, _ = t.condition(c.After, t.key, nil) // a part of the condition above
	r.batchKind = batchKind{columnUpdates, t, tableMap, rows.Flags &^ rowlog.EndOfStatement, t.encodeColumns(changed)}
	r.assigned = append(slices.Clip(changed), timestamps...)
	r.bytes = len(condition)
	for _, i := range r.assigned {
		r.bytes += len(r.key) + len(c.Before[i].Bytes)
	}
	if r.values, ok = t.oldValues(c, changed, timestamps); ok && !t.hasTriggers {
		return r
	}

	// A row event fires no trigger, and needs no literal. It would not compute a stored column.
	r.isUnmoved, ok = t.condition(c.After, nil, timestamps)
	if !isMariaDB || !ok || slices.ContainsFunc(t.columns, func(c column) bool { return c.definition.IsGenerated && c.definition.IsData }) {
		return nil
	}
	r.form = columnEvents
	r.withTimestamps = rows.MinimalUpdate(e, t.Map, c.Before, t.key, r.assigned)
	r.withoutTimestamps = rows.MinimalUpdate(e, t.Map, c.Before, t.key, changed)
	return r
}

// WithoutTimestamps returns an update for ByColumn that has not moved the columns with ON UPDATE in whole seconds.
func (t *Table) WithoutTimestamps(c *rowlog.Change) *rowlog.Change {
	out := c.Clone()
	for i, column := range t.columns {
		if column.definition.UpdatesToNow && column.Scale == 0 && !slices.Contains(t.key, i) {
			out.Before[i] = c.After[i]
		}
	}
	return &out
}

// encodeColumns returns a string that only the same list has.
func (t *Table) encodeColumns(columns []int) string {
	t.scratch = t.scratch[:0]
	for _, i := range columns {
		t.scratch = binary.AppendUvarint(t.scratch, uint64(i))
	}
	return string(t.scratch)
}

// condition requires the values of some columns of an image: those of a key, and others.
func (t *Table) condition(image []rowlog.Value, key, others []int) (_ string, ok bool) {
	text := t.scratch[:0]
	for i, v := range image {
		if !slices.Contains(key, i) && !slices.Contains(others, i) {
			continue
		}

		longer, ok := t.appendTerm(text, i, v)
		if !ok {
			return "", false
		}
		if !t.columns[i].definition.IsGenerated {
			text = longer
		}
	}

	t.scratch = endTerms(text, 0)
	return string(t.scratch), true
}

// oldValues returns an expression for each column. An assignment keeps ON UPDATE from firing.
func (t *Table) oldValues(c *rowlog.Change, changed, timestamps []int) (values []string, ok bool) {
	ok = true
	literal := func(i int, image []rowlog.Value) string {
		var isExact bool
		t.scratch, isExact = t.columns[i].appendValue(t.scratch[:0], image[i])
		ok = ok && isExact
		return string(t.scratch)
	}

	values = make([]string, 0, len(changed)+len(timestamps))
	for _, i := range changed {
		values = append(values, literal(i, c.Before))
	}
	for _, i := range timestamps {
		name := t.columns[i].name
		values = append(values, "IF("+name+" <=> "+literal(i, c.After)+", "+literal(i, c.Before)+", "+name+")")
	}
	return values, ok
}

func appendAll(out []byte, texts ...string) []byte {
	for _, text := range texts {
		out = append(out, text...)
	}
	return out
}

func appendWhere(out []byte, reversals []*ColumnReversal) []byte {
	for i, r := range reversals {
		out = appendAll(out, prose.Either(i == 0, " WHERE ", orElse), r.condition)
	}
	return out
}

// appendUpdate appends the statement for reversals of the same columns in different rows.
func appendUpdate(out []byte, reversals []*ColumnReversal) []byte {
	first := reversals[0]
	out = appendAll(out, "UPDATE ", first.table.source(len(reversals)))
	for n, i := range first.assigned {
		out = appendAll(out, prose.Either(n == 0, " SET ", ", "), first.table.columns[i].name, " = ")
		out = appendAssigned(out, reversals, n)
	}

	out = appendWhere(out, reversals)
	if len(reversals) == 1 {
		return out
	}

	out = append(out, "\n  ORDER BY FIELD(1"...) // a row may free a unique value for the next
	for _, r := range reversals {
		out = appendAll(out, ", ", r.key)
	}
	return append(out, ')')
}

// appendAssigned appends the expression for the assigned column number n.
func appendAssigned(out []byte, reversals []*ColumnReversal, n int) []byte {
	if len(reversals) == 1 {
		return append(out, reversals[0].values[n]...)
	}

	out = append(out, "CASE"...)
	for _, r := range reversals {
		out = appendAll(out, "\n  WHEN ", r.key, " THEN ", r.values[n])
	}
	return append(out, "\n  END"...) // ELSE with the column would convert the literals to a common type
}

// eventsOf returns the query that locks the rows, and sets @found and the events for applyEvents.
func eventsOf(reversals []*ColumnReversal) string {
	first := reversals[0]
	parts := []string{"'" + encodeEvent(first.tableMap) + "'"}
	for i, r := range reversals {
		isLast := i == len(reversals)-1
		part := "'" + encodeEvent(inStatement(r.withoutTimestamps, isLast)) + "'"
		if len(r.assigned) > len(r.Columns) {
			part = fmt.Sprintf("IF(MAX(%s AND %s), '%s', %s)", r.key, r.isUnmoved, encodeEvent(inStatement(r.withTimestamps, isLast)), part)
		}
		parts = append(parts, part)
	}
	return fmt.Sprintf("SELECT COUNT(*) = %d, CONCAT(%s), '' INTO @found, @binlog_fragment_0, @binlog_fragment_1 FROM %s%s FOR UPDATE",
		len(reversals), strings.Join(parts, ", "), first.table.source(len(reversals)), appendWhere(nil, reversals))
}

const applyEvents = "BINLOG @binlog_fragment_0, @binlog_fragment_1"

func encodeEvent(e *binlog.Event) string {
	var out strings.Builder
	text := base64.NewEncoder(base64.StdEncoding, &out)
	c := encoder{w: text}
	c.Event(e)
	_ = text.Close() // a strings.Builder does not fail
	return out.String()
}

func (s *SQL) reverseByEvents(reversals []*ColumnReversal) {
	s.describe()
	for _, r := range reversals {
		s.Comment("A row event sets the old values of " + r.row + ".")
	}
	s.w.WriteString(eventsOf(reversals) + ";\nEXECUTE " + expectFound + ";\n" + s.label + applyEvents + ";\n" + noteError + afterRowEvent)
	s.time = 0
}

// rowByRow prepares the statement that runs one reversal in a transaction of its own, and the one that reports its failure.
// Every error is retried: in a compound statement, a conflict with another node is a deadlock (1213) or an interrupted query (1317).
//
// The report is a statement of its own. A row event resets the flag for "more results" (Rows_log_event::do_apply_event calls
// THD::reset_for_next_command), so after a result set of the same statement the client would take each reply for that of the next.
const rowByRow = `SET @skipped = 0;
PREPARE reverse_row FROM 'BEGIN NOT ATOMIC
  DECLARE tries INT DEFAULT 0;
  REPEAT BEGIN
    DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN GET DIAGNOSTICS CONDITION 1 @error = MESSAGE_TEXT; ROLLBACK; END;
    SET tries = tries + 1, @error = NULL;
    START TRANSACTION;
    IF @check = '''' THEN EXECUTE IMMEDIATE @change; SET @found = ROW_COUNT();
    ELSE EXECUTE IMMEDIATE @check; IF @found THEN EXECUTE IMMEDIATE @change; END IF;
    END IF;
    COMMIT;
  END; UNTIL @error IS NULL OR tries = 50 END REPEAT;
  IF @error IS NULL AND NOT @found THEN SET @error = ''it is missing or was changed since''; END IF;
  SET @skipped = @skipped + (@error IS NOT NULL);
END';
PREPARE report_row FROM 'SELECT @seqno AS seqno, @row AS not_restored, @error AS reason FROM DUAL WHERE @error IS NOT NULL';
`

// BeginRowByRow follows the head of a script of ReverseAlone. Only MariaDB can run it.
func (s *SQL) BeginRowByRow() { s.w.WriteString(rowByRow + disarmAfterFailure) }

// ReverseAlone writes a reversal that commits by itself. If the row has changed, the script prints it and continues.
func (s *SQL) ReverseAlone(r *ColumnReversal) {
	check := ""
	if r.form == columnEvents {
		s.describe()
		check, s.scratch = eventsOf([]*ColumnReversal{r}), append(s.scratch[:0], applyEvents...)
	} else {
		s.scratch = appendUpdate(s.scratch[:0], []*ColumnReversal{r})
	}

	text := appendQuoted(append(s.w.AvailableBuffer(), "SET @row = "...), []byte(r.row))
	text = appendQuoted(append(text, ", @check = "...), []byte(check))
	text = appendQuoted(append(text, ",\n  @change = "...), s.scratch)
	s.w.Write(append(text, ";\nEXECUTE reverse_row; EXECUTE report_row;\n"...))
	if check != "" {
		s.w.WriteString(afterRowEvent)
	}
}

// EndRowByRow makes the script fail at its end if it has skipped a row.
func (s *SQL) EndRowByRow() {
	s.w.WriteString(rearmAfterFailure)
	s.w.WriteString("\nSET SESSION sql_mode = IF(@skipped = 0 OR " + sqlout.IsPartialAllowed + ", @@SESSION.sql_mode,\n" +
		"  CONCAT('lastwrite: restored all rows but the ', @skipped, ' listed above'));\n")
}

func quoteText(text string) string { return string(appendQuoted(nil, []byte(text))) }

func appendQuoted(out, text []byte) []byte { return sqltext.AppendText(out, text, sqltext.Unicode) }
