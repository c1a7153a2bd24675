package ddl_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

func TestShapeIgnoresValuesAndSpelling(t *testing.T) {
	seen := map[string]bool{}
	for _, equal := range [][]string{
		{"UPDATE t SET a = 1 WHERE id = 2", "update `t` /* job 7 */ set a=-1.5 where id='x'", "UPDATE t SET a = NULL WHERE id = x'ff';"},
		{"UPDATE t SET a = 1", "SET STATEMENT max_statement_time = 1 FOR UPDATE t SET a = _binary 'a'"},
		{"UPDATE t SET b = 1 WHERE id = 2"},
		{"UPDATE t SET a = a + 1 WHERE id = 2"},
		{"DELETE FROM t WHERE id IN (1)", "DELETE FROM t WHERE id IN (1, 2, 3)"},
		{"INSERT INTO t (a) VALUES (NOW())", "INSERT INTO t (a) VALUES (1), (DEFAULT), (NOW())"},
	} {
		shape := ddl.Shape(equal[0])
		assert.False(t, seen[shape], equal[0])
		seen[shape] = true
		for _, text := range equal[1:] {
			assert.Equal(t, shape, ddl.Shape(text), text)
		}
	}
}

func TestWithoutReturning(t *testing.T) {
	assert.Equal(t, "INSERT INTO t VALUES ('returning')", ddl.WithoutReturning("INSERT INTO t VALUES ('returning') /* a */ RETURNING id, (n)"))
	const kept = "UPDATE t SET t.returning = @returning, `returning` = 1"
	assert.Equal(t, kept, ddl.WithoutReturning(kept))
}

func TestEqualSkeletonsHaveOneShapeAndMark(t *testing.T) {
	type description struct{ shape, mark string }
	known := map[string]description{}
	statements := []string{
		"UPDATE t SET a = 1", "UPDATE t SET a = 22", "UPDATE t SET a = 'WHERE'", "UPDATE t SET a = 1 /* WHERE */", "UPDATE t SET a = 1 /*! WHERE b */",
		"UPDATE t SET a = 1 WHERE b = 2", "UPDATE t SET a = 3 WHERE b = 4", "UPDATE u SET a = 1", "UPDATE `t` SET a = 1", "UPDATE t SET a = _binary 'x'",
		"DELETE FROM t", "DELETE FROM t LIMIT 1", "INSERT INTO t VALUES ('a')", "INSERT INTO t VALUES ('b')", "DROP TABLE t", "DROP TEMPORARY TABLE t",
		`UPDATE t SET a = 'c:\' WHERE b = 2`, `UPDATE t SET a = '\' WHERE b = 2 -- '`,
	}
	for _, text := range statements {
		key, want := string(ddl.AppendSkeleton(nil, text)), description{ddl.Shape(text), ddl.Mark(text)}
		if earlier, isKnown := known[key]; isKnown {
			assert.Equal(t, want, earlier, text)
		}
		known[key] = want
	}
	assert.LessOrEqual(t, len(known), len(statements)-3, "other values give the same skeleton")
}

func TestInsertReaderAgreesWithEffects(t *testing.T) {
	var r ddl.InsertReader
	for _, text := range []string{
		"INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2)", "INSERT INTO t2 VALUES (1)", "INSERT INTO t (a) VALUES (1)", "INSERT INTO t . u VALUES (1)",
		"INSERT INTO `t`VALUES (1)", "INSERT INTO `t``V` VALUES (1)", "INSERT INTO `t`/**/.u VALUES (1)", "REPLACE d.t(a) VALUES (1)", "REPLACE d.t(b) VALUES (1)",
	} {
		for _, database := range []string{"shop", "shop", "crm", "shop"} {
			want := ddl.Effects(text, database)[0].Table
			got, ok := r.Table(text, database)
			assert.True(t, ok, text)
			assert.Equal(t, want, got, text)
		}
	}

	_, ok := r.Table("UPDATE t SET a = 1", "shop")
	assert.False(t, ok)
}
