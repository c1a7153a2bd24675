package sqldump

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// dumpOfTable returns a dump of mariadb-dump with one table, whose names are in double quotes here.
func dumpOfTable(server, charset, table, columns, insert string) []byte {
	database, name, _ := strings.Cut(table, ".")
	text := fmt.Sprintf("-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB\n--\n-- Host: localhost    Database: %s\n-- Server version\t%s\n"+
		"/*!40101 SET NAMES %s */;\nCREATE TABLE \"%s\" (\n  %s\n) ENGINE=InnoDB DEFAULT CHARSET=latin1;\n%s;\n-- Dump completed\n",
		database, server, charset, name, columns, insert)
	return []byte(strings.ReplaceAll(text, `"`, "`"))
}

const generatedColumns = `"s" text,` + "\n" + `  "g" int GENERATED ALWAYS AS ((1)) STORED`

func TestRefusals(t *testing.T) {
	const mySQL, mariaDB = "8.4.2", "10.11.19-MariaDB"
	for _, tt := range []struct {
		server, charset, table, columns, insert string
		want                                    RefusalKind
	}{
		{mySQL, "utf8mb4", "app.t", generatedColumns, `INSERT INTO "t" VALUES ('a',NULL)`, GeneratedValues},
		{mySQL, "utf8mb4", "app.t", generatedColumns + " /*!80023 INVISIBLE */", `INSERT INTO "t" ("s", "g") VALUES ('a',1)`, GeneratedValues},
		{mySQL, "utf8mb4", "app.t", generatedColumns, `INSERT INTO "t" ("s") VALUES ('a')`, ""},
		{mySQL, "utf8mb4", "app.t", generatedColumns, `INSERT INTO "t" VALUES ('a,1',DEFAULT)`, ""},
		{mariaDB, "utf8mb4", "app.t", generatedColumns, `INSERT INTO "t" VALUES ('a',1)`, ""},
		{mySQL, "utf8mb4", "app.t", `"n" int COMMENT ' GENERATED ALWAYS AS (1)'`, `INSERT INTO "t" VALUES (1)`, ""},
		{mySQL, "binary", "app.t", `"j" json`, `INSERT INTO "t" VALUES (NULL),('1')`, BinaryJSON},
		{mySQL, "binary", "app.t", `"j" json`, `INSERT INTO "t" VALUES (NULL)`, ""},
		{mySQL, "utf8mb4", "app.t", `"j" json`, `INSERT INTO "t" VALUES ('1')`, ""},
		{mySQL, "utf8mb4", "mysql.innodb_table_stats", `"n" int`, "DO 1", ProtectedTable},
		{"5.7.44", "utf8mb4", "mysql.innodb_table_stats", `"n" int`, "DO 1", ""},
		{mariaDB, "utf8mb4", "performance_schema.accounts", `"n" int`, "DO 1", VirtualDatabase},
	} {
		assert.Equal(t, tt.want, read(t, dumpOfTable(tt.server, tt.charset, tt.table, tt.columns, tt.insert)).Refusal.Kind, "%+v", tt)
	}
	assert.Empty(t, read(t, sample(t)).Refusal)
}

func TestRepair(t *testing.T) {
	const insert = "INSERT INTO `a VALUES (` VALUES\n('\\'),(',1,'2'),\n(_binary ',',NULL,NULL)"
	const want = "INSERT INTO `a VALUES (` VALUES\n('\\'),(',DEFAULT,CONVERT('2' USING utf8mb4)),\n(_binary ',',DEFAULT,CONVERT(NULL USING utf8mb4))"
	assert.Equal(t, want, RefusedValues{1: GeneratedValues, 2: BinaryJSON}.Repair(insert))
}

// MariaDB 10.11 creates the table with 31 of these columns, and refuses it with 32.
func TestWideTable(t *testing.T) {
	isWide := func(count int, dataType string) bool {
		columns := `"id" int(11)` + strings.Repeat(",\n"+`  "c" `+dataType, count)
		return read(t, dumpOfTable("10.11.19-MariaDB", "utf8mb4", "app.t", columns, "DO 1")).WideTable != TableName{}
	}
	assert.False(t, isWide(31, "varchar(255)"))
	assert.True(t, isWide(32, "varchar(255)"))
	assert.False(t, isWide(32, "varchar(255) CHARACTER SET utf8mb4"))
}

func FuzzRefusals(f *testing.F) {
	f.Add(generatedColumns, `INSERT INTO "t" ("s", "g") VALUES ('a\'',1),(NULL,2)`)
	f.Fuzz(func(t *testing.T, columns, insert string) {
		for _, values := range read(t, dumpOfTable("8.4.2", "binary", "app.t", columns, insert)).RefusedValues {
			assert.NotEmpty(t, values)
			values.Repair(insert)
		}
	})
}

func TestTriggersOfAppendedDumps(t *testing.T) {
	triggerOn := func(event string) string {
		return "DELIMITER ;;\n/*!50003 CREATE*/ /*!50003 TRIGGER tr AFTER " + event + " ON t FOR EACH ROW INSERT INTO log VALUES (1) */;;\nDELIMITER ;\n"
	}
	const rows, drop, again = "INSERT INTO \"t\" VALUES (1);\n", "/*!50032 DROP TRIGGER IF EXISTS tr */;\n", "CREATE TABLE \"t\" (n int);\n"
	for statements, want := range map[string]RefusalKind{
		rows + triggerOn("INSERT"):                               "",
		triggerOn("DELETE") + rows:                               "",
		triggerOn("INSERT") + rows:                               TriggeredRows,
		triggerOn("UPDATE") + rows + triggerOn("UPDATE"):         RepeatedTrigger,
		triggerOn("UPDATE") + rows + drop + triggerOn("UPDATE"):  "",
		triggerOn("INSERT") + again + rows + triggerOn("INSERT"): "",
	} {
		s := read(t, dumpOfTable("10.11.19-MariaDB", "utf8mb4", "app.t", `"n" int`, statements+"DO 1"))
		assert.Equal(t, want, s.Refusal.Kind, statements)
	}
}

func TestOtherCharacterSetsAreNoDamage(t *testing.T) {
	for _, tt := range []struct{ charset, table, insert, want string }{
		{"sjis", "app.t", "INSERT INTO \"t\" VALUES ('\x95\x5c')", "sjis"},
		{"sjis", "app.t", "INSERT INTO \"t\" VALUES ('a')", ""},
		{"utf8mb4", "app.t", "INSERT INTO \"t\" VALUES ('\x95\x5c')", ""},
		{"latin1", "app.größe", "INSERT INTO \"gr\xf6\xdfe\" VALUES ('a')", "latin1"},
		{"latin1", "app.t", "INSERT INTO \"u\" VALUES ('a')", ""},
	} {
		s := read(t, dumpOfTable("10.11.19-MariaDB", tt.charset, tt.table, `"s" text`, tt.insert))
		assert.Equal(t, tt.want, s.UnreadCharset, "%q", tt.insert)
	}
}
