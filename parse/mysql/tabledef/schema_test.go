package tabledef_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

func TestSchemaAsToolsPrintIt(t *testing.T) {
	const create = "CREATE TABLE `t` (\n  `note` char(3) DEFAULT NULL COMMENT 'a|b',\n  `id` int(11) NOT NULL AUTO_INCREMENT,\n  PRIMARY KEY (`id`)\n) " +
		"AUTO_INCREMENT=4 ENGINE=InnoDB DEFAULT CHARSET=latin1"
	const rule = "+-------+--------------+\n"
	for tool, script := range map[string]string{
		"mysqldump": "USE `other`; CREATE TABLE t (a int); USE `d`;\nCREATE TABLE u (a int);\n" + create + ";\n/*!40000 ALTER TABLE `t` DISABLE KEYS */;",
		"table":     "MariaDB [d]> show create table t;\n" + rule + "| Table | Create Table |\n" + rule + "| t     | " + create + " |\n" + rule + "1 row in set (0.001 sec)\n",
		"vertical":  "*************************** 1. row ***************************\n       Table: t\nCreate Table: " + create + "\n1 row in set (0.000 sec)\n",
		"batch":     "Table\tCreate Table\nt\t" + strings.ReplaceAll(create, "\n", `\n`) + "\nu\tCREATE TABLE `u` (\\n  `a` int\\n)\n",
		"ANSI":      strings.ReplaceAll(create, "`", `"`),
		"phpMyAdmin": "-- it's a dump\nCREATE TABLE `t` (\n  `note` char(3) DEFAULT NULL COMMENT 'a|b',\n  `id` int(11) NOT NULL\n) ENGINE=InnoDB DEFAULT CHARSET=latin1;\n" +
			"ALTER TABLE `t`\n  ADD PRIMARY KEY (`id`);\nALTER TABLE `t`\n  MODIFY `id` int(11) NOT NULL AUTO_INCREMENT, AUTO_INCREMENT=4;\nCOMMIT;",
	} {
		for _, lineEnd := range []string{"\n", "\r\n"} {
			table, err := tabledef.ParseSchema(strings.ReplaceAll(script, "\n", lineEnd)).Table("d", "t", false)
			require.NoError(t, err, tool)
			statement, err := table.CreateStatement()
			require.NoError(t, err, tool)
			assert.Equal(t, create, statement, tool)
			assert.Equal(t, []tabledef.KeyPart{{Column: 1}}, table.ClusteredKey, tool)
		}
	}
}

func TestXMLIsText(t *testing.T) {
	table, err := tabledef.ParseSchema("CREATE TABLE t (x xmltype) CHARSET utf8mb4").Table("d", "t", false)
	require.NoError(t, err)
	assert.Contains(t, table.PlainColumns(), "`x` xmltype CHARACTER SET utf8mb4")
	assert.True(t, table.Columns[0].IsLong)

	literal, err := table.Columns[0].AppendSQL(nil, []byte("<é/>"))
	require.NoError(t, err)
	assert.Equal(t, "'<é/>'", string(literal))
}
