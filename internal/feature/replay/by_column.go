package replay

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/format/rowlog"
	"github.com/lastwrite/lastwrite/internal/format/sqltext"
)

// An update that keeps the key of its row is reversed by column: the reversal compares and assigns only the
// columns that the update changed. A timestamp with ON UPDATE is set back unless a later write has moved it.

// A ColumnReversal is the SQL that reverses one update.
type ColumnReversal struct {
	// Columns are those that a later change must not have written.
	Columns []int

	row    string // for people
	check  string // sets @found and the row event; "" if change is an UPDATE
	change string
}

// ByColumn returns the reversal of the update c in the event e, nil if that needs the entire row.
func (t *Table) ByColumn(tableMap, e *rowlog.Event, rows *rowlog.Rows, c *rowlog.Change, isMariaDB bool) *ColumnReversal {
	isUnchecked := rows.Flags&(rowlog.NoForeignKeyChecks|rowlog.NoCheckConstraints) != 0
	if !t.allowsColumns || rows.Operation != rowlog.Update || isUnchecked || len(e.Body) > maxRendered {
		return nil
	}
	var changed, timestamps []int
	for i, column := range t.columns {
		switch {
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
	condition, ok := t.condition(c.After, slices.Concat(t.key, changed))
	if !ok {
		return nil
	}
	r := &ColumnReversal{Columns: changed, row: t.name + ": " + t.Describe(c.After, t.key...)}
	if assignments, ok := t.assignments(c, changed, timestamps); ok && !t.hasTriggers {
		r.change = "UPDATE " + t.name + " SET " + assignments + " WHERE " + condition
		return r
	}
	// A row event fires no trigger, and needs no literal. It would not compute a stored column.
	isUnmoved, ok := t.condition(c.After, timestamps)
	if !isMariaDB || !ok || slices.ContainsFunc(t.columns, func(c column) bool { return c.definition.IsGenerated && c.definition.IsData }) {
		return nil
	}
	event := func(assigned []int) string {
		return encodeEvents(tableMap, new(rows.MinimalUpdate(e, t.Map, c.Before, t.key, assigned)))
	}
	r.check = fmt.Sprintf("SELECT COUNT(*), IF(MAX(%s), '%s', '%s'), '' INTO @found, @binlog_fragment_0, @binlog_fragment_1 FROM %s WHERE %s FOR UPDATE",
		isUnmoved, event(slices.Concat(changed, timestamps)), event(changed), t.name, condition)
	r.change = "BINLOG @binlog_fragment_0, @binlog_fragment_1"
	return r
}

// condition requires the values of some columns of an image.
func (t *Table) condition(image []rowlog.Value, columns []int) (_ string, ok bool) {
	some := make([]rowlog.Value, len(image))
	for i, v := range image {
		some[i] = rowlog.Value{Absent: true}
		if !slices.Contains(columns, i) {
			continue
		}
		some[i] = v
		if _, ok := t.columns[i].appendComparison(nil, "?", v); !ok || v.Absent {
			return "", false
		}
	}
	text, _ := t.appendOldRow(nil, some)
	return string(text), true
}

// assignments sets the old values. An assignment keeps ON UPDATE from firing.
func (t *Table) assignments(c *rowlog.Change, changed, timestamps []int) (_ string, ok bool) {
	b := builder{Table: t}
	for _, i := range changed {
		b.add(", " + t.columns[i].name + " = ")
		b.value(i, c.Before[i])
	}
	for _, i := range timestamps {
		name := t.columns[i].name
		b.add(", " + name + " = IF(" + name + " <=> ")
		b.value(i, c.After[i])
		b.add(", ")
		b.value(i, c.Before[i])
		b.add(", " + name + ")")
	}
	return strings.TrimPrefix(string(b.text), ", "), b.inexact == ""
}

func encodeEvents(events ...*rowlog.Event) string {
	var out strings.Builder
	text := base64.NewEncoder(base64.StdEncoding, &out)
	c := encoder{w: text}
	for _, e := range events {
		c.Event(e)
	}
	_ = text.Close() // a strings.Builder does not fail
	return out.String()
}

// Reverse writes a reversal into the transaction of the script, which fails if one of the columns has another value.
func (s *SQL) Reverse(r *ColumnReversal) {
	s.begin()
	if r.check == "" {
		s.w.WriteString(s.label + r.change + ";\nEXECUTE " + expectOneRow + ";\n")
		return
	}
	s.describe()
	s.Comment("A row event sets the old values of " + r.row + ".")
	s.w.WriteString(r.check + ";\nEXECUTE " + expectFound + ";\n" + s.label + r.change + ";\n" + noteError + afterRowEvent)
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
func (s *SQL) BeginRowByRow() { s.w.WriteString(rowByRow) }

// ReverseAlone writes a reversal that commits by itself. If the row has changed, the script prints it and continues.
func (s *SQL) ReverseAlone(r *ColumnReversal) {
	if r.check != "" {
		s.describe()
	}
	fmt.Fprintf(s.w, "SET @row = %s, @check = %s,\n  @change = %s;\n", quoteText(r.row), quoteText(r.check), quoteText(r.change))
	s.w.WriteString("EXECUTE reverse_row; EXECUTE report_row;\n")
	if r.check != "" {
		s.w.WriteString(afterRowEvent)
	}
}

// EndRowByRow makes the script fail at its end if it has skipped a row.
func (s *SQL) EndRowByRow() {
	s.w.WriteString("\nSET SESSION sql_mode = IF(@skipped = 0, @@SESSION.sql_mode, CONCAT('lastwrite: restored all rows but the ', @skipped, ' listed above'));\n")
}

func quoteText(text string) string {
	return string(sqltext.AppendText(nil, []byte(text), sqltext.Unicode))
}
