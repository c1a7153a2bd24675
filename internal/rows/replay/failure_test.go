package replay

import (
	"bufio"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// notesFailure matches the statement that turns all later commits into rollbacks if the one before it has failed.
const notesFailure = `SET @before_commit = IF\(.*@@error_count > 0, 'ROLLBACK', @before_commit\);\n`

// A cut file ends inside of a transaction, which the server rolls back.
func TestEveryRowChangeIsCheckedInsideOfATransaction(t *testing.T) {
	const tinyColumn = "\x01\x01\x00"
	for _, c := range []struct {
		typ        binlog.Type
		rows, want string
	}{
		{23, "\x01\x01\x00\x07", `\nINSERT [^;]*;\n` + notesFailure},
		{24, "\x01\x01\x01\x00\x07\x00\x08", `\nUPDATE [^;]*8[^;]*WHERE [^;]*7[^;]*;\nEXECUTE ` + expectOneRow},
		{25, "\x01\x01\x00\x07", `\nDELETE [^;]*WHERE [^;]*7[^;]*;\nEXECUTE ` + expectOneRow},
	} {
		sql, _, err := render(tinyColumn, c.typ, c.rows, true)
		require.NoError(t, err)

		assert.Regexp(t, `^SET autocommit = 0; START TRANSACTION;`+c.want, sql)
		assert.NotContains(t, sql, "COMMIT")
	}
}

func TestAnUndoCommitsOnlyIfEveryRowWasAsExpected(t *testing.T) {
	table := &Table{name: "t", columns: []column{{name: "n"}}, hasPrimaryKey: true}
	event := binlog.Event{Body: make([]byte, 8)}
	sql := script(func(s *SQL) {
		b := s.NewBatch(MaxBatchRows)
		for _, form := range []batchForm{columnUpdates, columnEvents} {
			for _, key := range []string{"first", "second", "first"} { // the second change of a row starts another batch
				b.Reverse(&ColumnReversal{
					batchKind: batchKind{form: form, table: table, tableMap: &event}, key: key, condition: key,
					Columns: []int{0}, assigned: []int{0}, values: []string{"7"}, withoutTimestamps: event,
				})
			}
		}
		b.Flush()
		s.Commit()
	})

	assert.Regexp(t, `UPDATE [^;]*WHERE first\s+OR second[^;]*;\nSET @found = ROW_COUNT\(\) = 2; EXECUTE `+expectFound, sql)
	assert.Contains(t, sql, "UPDATE t SET n = 7 WHERE first;\nEXECUTE "+expectOneRow)
	for _, count := range []string{"2", "1"} {
		assert.Regexp(t, `SELECT COUNT\(\*\) = `+count+",[^;]* FOR UPDATE;\nEXECUTE "+expectFound+";\nBINLOG [^;]*;\n"+notesFailure, sql)
	}

	assert.Equal(t, 1, strings.Count(sql, "START TRANSACTION"))
	assert.Equal(t, 1, strings.Count(sql, "COMMIT"))
	assert.Regexp(t, `FROM @before_commit; EXECUTE before_commit;\nCOMMIT;\n`+notesFailure, sql)
}

func TestAFailedCheckOrGuardRollsBack(t *testing.T) {
	var head strings.Builder
	w := bufio.NewWriter(&head)
	NewSQL(w, rowlog.DefaultFormat(false), nil, "review this")
	require.NoError(t, w.Flush())

	assert.Regexp(t, `^SET @before_commit = 'DO 0';\nSET @before_commit = 'ROLLBACK';.*review this`, head.String())
	for name, condition := range map[string]string{expectOneRow: `ROW_COUNT\(\) = 1`, expectFound: `@found > 0.*`} {
		assert.Regexp(t, "PREPARE "+name+` .*@before_commit := IF\(`+condition+`, @before_commit, ''ROLLBACK''`, head.String())
	}
}

// After a failed USE, the statement would drop the table of another database.
func TestASchemaChangeIsDisarmedByAFailedUse(t *testing.T) {
	st, err := rowlog.ParseStatement(statement("", "DROP TABLE t"))
	require.NoError(t, err)
	st.Database = "shop"

	before, after, _ := strings.Cut(script(func(s *SQL) { s.Statement(&st) }), "DROP TABLE t;\n")
	assert.Regexp(t, "USE `shop`;\n"+notesFailure+`.*@before_commit <=> 'DO 0', 'DO 0', '.*READ ONLY'.*\n.*EXECUTE statement;`, before)
	assert.NotContains(t, before, "READ WRITE")
	assert.Regexp(t, "^"+notesFailure, after)
}

func TestRowEventsForLiveTablesNeedTheStrictMode(t *testing.T) {
	sql, _, err := render("\x01\x01\x00", 23, "\x01\x01\x00\x07", false)
	require.NoError(t, err)
	before, _, _ := strings.Cut(sql, "BINLOG '")
	assert.Contains(t, before, "SET @before_commit = IF(@@GLOBAL.slave_exec_mode = 'STRICT', @before_commit, 'ROLLBACK');")

	sql, _, err = render("\x01\x01\x00", 23, "\x01\x01\x00\x07", true)
	require.NoError(t, err)
	assert.NotContains(t, sql, "slave_exec_mode", "a plain INSERT fails in every mode")
}
