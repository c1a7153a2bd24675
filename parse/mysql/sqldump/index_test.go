package sqldump

import (
	"bytes"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const export = "-- phpMyAdmin SQL Dump\nSET SQL_MODE = \"NO_AUTO_VALUE_ON_ZERO\";\nSET time_zone = \"+00:00\", GLOBAL sql_mode = 'ANSI';\n" +
	"/*!40101 SET NAMES latin1 */;\nUSE shop;\nDROP TABLE IF EXISTS a;\nCREATE TABLE IF NOT EXISTS `shop`.`a` (id int);\nTRUNCATE TABLE a;\n" +
	"INSERT INTO `shop`.`a` VALUES (1),(2);\nCREATE TABLE v (id int);\nSET @saved = @@sql_mode, sql_mode = '';\n" +
	"DELIMITER $$\nCREATE TRIGGER g BEFORE INSERT ON a FOR EACH ROW BEGIN SET NEW.id = 1; END\n$$\nDELIMITER ;\nSET sql_mode = @saved;\n" +
	"CREATE VIEW w AS SELECT * FROM v;\nCREATE VIEW v AS SELECT * FROM a;\n" +
	"ALTER TABLE a ADD PRIMARY KEY (id);\nALTER TABLE a ADD FOREIGN KEY (id) REFERENCES b (id);\n"

func TestReadIndex(t *testing.T) {
	x, err := ReadIndex(iotest.OneByteReader(strings.NewReader(export)))
	require.NoError(t, err)
	require.Len(t, x.Tables, 1, "the view replaces its stand-in")
	a := x.Tables[0]
	assert.Equal(t, "CREATE TABLE `a` (id int);\n", a.Create.Script())
	assert.Equal(t, []int{2, 1, 1}, []int{int(a.Rows), len(a.Finish), len(a.Constraints)})
	assert.False(t, a.IsRewritten)
	assert.Equal(t, Session{client: "'latin1'", connection: "'latin1'", mode: "'NO_AUTO_VALUE_ON_ZERO'", timeZone: "'+00:00'"}, a.Finish[0].Session)
	require.Len(t, x.Definitions, 3)
	assert.Equal(t, "''", x.Definitions[0].Create.Session.mode)
	assert.Equal(t, []string{"a", "v", "w"}, []string{x.Definitions[0].Table, x.Definitions[1].Name.Table, x.Definitions[2].Name.Table})

	x, err = ReadIndex(strings.NewReader(export + "UPDATE a SET id = 3;\n"))
	require.NoError(t, err)
	assert.True(t, x.Tables[0].IsRewritten)
}

func TestIndexHasTheRowsOfTheSummary(t *testing.T) {
	x, err := ReadIndex(bytes.NewReader(sample(t)))
	require.NoError(t, err)
	rows := map[TableName]int64{}
	for _, table := range x.Tables {
		if !IsSystemDatabase(table.Database) {
			rows[table.TableName] = table.Rows
		}
	}
	assert.Equal(t, x.Summary.Rows, rows)
}

func FuzzReadIndex(f *testing.F) {
	f.Add([]byte(export))
	f.Add([]byte(twoTables + "INSERT INTO `a` VALUES (1);\nINSERT INTO `a` VALUES (2);\nINSERT INTO `b` VALUES (3);\nINSERT INTO `a` VALUES (4);\n"))
	for _, other := range otherPrograms {
		f.Add([]byte(other.head + otherBody + other.ending))
	}
	f.Fuzz(func(t *testing.T, dump []byte) {
		x, err := ReadIndex(bytes.NewReader(dump))
		require.NoError(t, err)
		for _, table := range x.Tables {
			assert.Regexp(t, `^CREATE (TABLE|SEQUENCE) `, table.Create.Text)
			assert.Equal(t, rowScript(t, x, table, dump, false), rowScript(t, x, table, dump, true))
		}
	})
}

func TestNamesOfObjectsFromALatin1Client(t *testing.T) {
	const trigger = "CREATE TRIGGER `l\xf6schung` BEFORE DELETE ON `ma\xdfe` FOR EACH ROW DO '\xe4'"
	x, err := ReadIndex(strings.NewReader("USE `zürich`;\nCREATE TABLE `maße` (id int);\nCREATE VIEW `männer` AS SELECT NULL;\n" +
		"/*!50003 SET character_set_client  = latin1 */ ;\n" + trigger + ";\nCREATE VIEW `m\xe4nner` AS SELECT 1;\n" +
		"/*!50003 SET character_set_client  = @saved_cs_client */ ;\nCREATE PROCEDURE `zähle`() DO 1;\n"))
	require.NoError(t, err)

	assert.Equal(t, []Object{
		{Routine, TableName{"zürich", "zähle"}, ""}, {Trigger, TableName{"zürich", "löschung"}, "maße"}, {View, TableName{"zürich", "männer"}, ""},
	}, x.Objects)
	require.Len(t, x.Definitions, 3, "the view replaces its stand-in")
	first := x.Definitions[0]
	assert.Equal(t, []string{"löschung", "maße", trigger, "'latin1'"}, []string{first.Name.Table, first.Table, first.Create.Text, first.Create.Session.client})
}
