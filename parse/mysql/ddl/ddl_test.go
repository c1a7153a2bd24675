package ddl_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

var changedTables = map[string]string{
	"CREATE OR REPLACE TABLE `a``b` LIKE c":                                "[d.a`b]",
	"/* DROP TABLE x */ drop tables if exists A, e.\"b\" -- , c":           "[d.a e.b]",
	"RENAME TABLE a TO b, c WAIT 1 TO a":                                   "[d.a d.b d.c d.a]",
	"ALTER ONLINE TABLE a RENAME COLUMN x TO y, RENAME TO b":               "[d.a d.b]",
	"ALTER TABLE a EXCHANGE PARTITION p WITH TABLE b":                      "[d.a d.b]",
	"SET STATEMENT lock_wait_timeout = 1 FOR TRUNCATE a":                   "[d.a]",
	"/*M!999999 seqno 7 */ CREATE UNIQUE INDEX i ON a (x)":                 "[d.a]",
	"/*!50003 CREATE*/ DEFINER = user@event TRIGGER e.t AFTER INSERT ON a": "[e.a]",
	"CREATE PROCEDURE p() DROP TABLE a":                                    "[]",
	"ALTER TABLE a COMMENT 'it\\'s RENAME b'":                              "[d.a]",
}

func TestChangedTables(t *testing.T) {
	for text, want := range changedTables {
		assert.Equal(t, want, fmt.Sprint(ddl.Parse(text, "d").Tables), text)
	}
}

const withForeignKeys = `CREATE TABLE e.c (a DECIMAL(9, 2) REFERENCES p ON UPDATE CASCADE, b INT,
	CONSTRAINT k FOREIGN KEY i (a, B) REFERENCES f.q (x, y) MATCH FULL ON UPDATE NO ACTION ON DELETE SET NULL)`

func TestForeignKeys(t *testing.T) {
	child := ddl.NewName("e", "c")
	assert.Equal(t, []ddl.ForeignKey{
		{Child: child, Parent: ddl.NewName("e", "p"), Columns: []string{"a"}, ParentColumns: []string{"a"}, OnUpdate: ddl.Cascade},
		{Child: child, Parent: ddl.NewName("f", "q"), Columns: []string{"a", "b"}, ParentColumns: []string{"x", "y"}, OnDelete: ddl.SetNull},
	}, ddl.Parse(withForeignKeys, "d").ForeignKeys)
}

func TestOutlineHasNoValues(t *testing.T) {
	assert.Equal(t, "UPDATE `t1` SET a = ?, b=?, c = ? WHERE d = ?", ddl.Outline("UPDATE `t1` /* x */\nSET a = 'x''\\'x', b=\"x\", c = 0x1f WHERE d = 'x"))
}

func FuzzParse(f *testing.F) {
	f.Add(withForeignKeys)
	for text := range changedTables {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		st := ddl.Parse(text, "d")
		assert.Equal(t, st.Kind != "", len(st.Targets) > 0)
		assert.LessOrEqual(t, len(ddl.Outline(text)), len(text))
	})
}

func TestAddedColumns(t *testing.T) {
	for statement, want := range map[string][]string{
		"ALTER TABLE s.t ADD `Seen` DATETIME(6) DEFAULT NOW(6)":                              {"seen"},
		"ALTER TABLE t ADD COLUMN IF NOT EXISTS (a DECIMAL(4,2), b INT, KEY (b)), ADD c INT": {"a", "b", "c"},
		"ALTER TABLE t MODIFY a INT, ADD INDEX (a)":                                          nil,
		"ALTER TABLE t ADD (a CHAR(9) COMMENT 'trunc":                                        {"a"},
	} {
		assert.Equal(t, want, ddl.AddedColumns(statement), statement)
	}
}
