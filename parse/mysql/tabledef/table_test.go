package tabledef_test

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

var update = flag.Bool("update", false, "rewrite testdata/statements.sql; verify it with make trials NAME=dump")

// MariaDB 11.8 and MySQL 8.4 wrote the files from internal/testrig/trials/dump/testdata/types.sql.
func file(t testing.TB, name string) []byte {
	b, err := os.ReadFile("testdata/" + name)
	require.NoError(t, err)
	return b
}

func fileNames(t testing.TB, pattern string) []string {
	names, err := filepath.Glob("testdata/" + pattern)
	require.NoError(t, err)
	for i := range names {
		names[i] = filepath.Base(names[i])
	}
	return names
}

func open(t testing.TB, name string) *tabledef.Table {
	parse := tabledef.FromFRM
	if strings.HasSuffix(name, ".json") {
		parse = tabledef.FromSDI
	}
	table, err := parse(file(t, name))
	require.NoError(t, err)
	table.Name = name
	return table
}

func TestCreateStatement(t *testing.T) {
	var script strings.Builder
	for _, name := range append(fileNames(t, "*.frm"), fileNames(t, "*.json")...) {
		table := open(t, name)
		statement, err := table.CreateStatement()
		require.NoError(t, err)
		before, after := table.SessionSettings()
		script.WriteString(before + statement + ";\n" + after)
	}
	if *update {
		require.NoError(t, os.WriteFile("testdata/statements.sql", []byte(script.String()), 0o644))
	}
	assert.Equal(t, string(file(t, "statements.sql")), script.String())
}

func TestClusteredKey(t *testing.T) {
	unique := []tabledef.KeyPart{{Column: 1}, {Column: 0}}
	for name, want := range map[string][]tabledef.KeyPart{
		"constraints.frm": unique, "constraints.json": unique, "reals.frm": nil, "by_range.json": nil,
		"versioned.frm": {{Column: 1}, {Column: 4}}, "cs_utf16.frm": {{Column: 1, PrefixBytes: 12}},
	} {
		assert.Equal(t, want, open(t, name).ClusteredKey, name)
	}
}

func TestInstantColumnsOfMySQL(t *testing.T) {
	columns := open(t, "instant.json").Columns
	empty, null, rollPointer, dropped := columns[0], columns[4], columns[6], columns[7]
	assert.Equal(t, []any{7, 2, []byte{}}, []any{empty.PhysicalPosition, empty.VersionAdded, empty.InstantDefault})
	assert.True(t, null.HasInstantDefault && null.InstantDefault == nil)
	assert.True(t, rollPointer.IsSystem && rollPointer.FixedSize == 7)
	assert.True(t, dropped.VersionDropped == 2 && dropped.IsLong && !dropped.IsData)
	assert.Equal(t, 12, open(t, "dropped.json").Columns[0].PhysicalPosition, "a column with a prefix in the primary key")
	assert.Len(t, open(t, "by_range.json").Storage, 4)
}

func TestDefinitionCannotAddStatements(t *testing.T) {
	for _, expression := range []string{"1);DO(1", `1 \! id`, "1 /* 12", "'123456"} {
		table, err := tabledef.FromFRM(bytes.Replace(file(t, "constraints.frm"), []byte("`a` > 0"), []byte(expression), 1))
		require.NoError(t, err)
		_, err = table.CreateStatement()
		assert.ErrorIs(t, err, sqltext.ErrUnsafe, expression)
	}
	assert.Equal(t, "CREATE DATABASE IF NOT EXISTS `a``b`", tabledef.CreateDatabase("a`b", tabledef.DatabaseCollation([]byte("default-collation=x;DO 1\n"))))
}

func TestView(t *testing.T) {
	_, err := tabledef.FromFRM([]byte("TYPE=VIEW\nquery=select 1"))
	assert.ErrorIs(t, err, frm.ErrView)
}

func TestFromSQL(t *testing.T) {
	table, err := fromSQL([]byte("/*M!999999\\- enable the sandbox mode */\r\nDROP TABLE t;\r\n" +
		"CREATE TABLE shop.t (\r\na datetime /* mariadb-5.3 */, b char(3), PRIMARY KEY (b(2))) CHARSET=ucs2; DROP TABLE t;"))
	require.NoError(t, err)
	statement, err := table.CreateStatement()
	require.NoError(t, err)
	assert.Equal(t, "CREATE TABLE `t` (\na datetime , b char(3), PRIMARY KEY (b(2))) CHARSET=ucs2", statement)
	assert.Equal(t, []any{"shop", 8, 6, false}, []any{table.Database, table.Columns[0].FixedSize, table.Columns[1].FixedSize, table.Columns[1].IsNullable})
	assert.Equal(t, []tabledef.KeyPart{{Column: 1, PrefixBytes: 4}}, table.ClusteredKey)
	for _, ambiguous := range []string{
		"(a char(3))", "(a timestamp)", "(a serial)", "LIKE u", "(a int) WITH SYSTEM VERSIONING", "(a int); CREATE TABLE t (a int)", "(a int); ALTER TABLE t ADD b int",
	} {
		_, err := fromSQL([]byte("CREATE TABLE t " + ambiguous))
		assert.Error(t, err, ambiguous)
	}
}

func fuzzDefinition(f *testing.F, parse func([]byte) (*tabledef.Table, error)) {
	f.Fuzz(func(t *testing.T, b []byte) {
		table, err := parse(b)
		if err != nil {
			return
		}
		table.Partitions()
		if table.Unsupported != nil {
			return
		}
		if statement, err := table.CreateStatement(); err == nil {
			require.NoError(t, sqltext.CheckClause(statement))
		}
		for _, c := range table.Columns {
			checkValue(t, &c, bytes.Repeat([]byte{0x81}, min(c.FixedSize, 100)))
		}
	})
}

func FuzzFromFRM(f *testing.F) {
	for _, name := range fileNames(f, "*.frm") {
		f.Add(file(f, name))
	}
	fuzzDefinition(f, tabledef.FromFRM)
}

func FuzzFromSDI(f *testing.F) {
	for _, name := range fileNames(f, "*.json") {
		f.Add(file(f, name))
	}
	fuzzDefinition(f, tabledef.FromSDI)
}

func FuzzFromSQL(f *testing.F) {
	for statement := range bytes.SplitSeq(file(f, "statements.sql"), []byte(";\n")) {
		f.Add(statement)
	}
	fuzzDefinition(f, fromSQL)
}

func fromSQL(script []byte) (*tabledef.Table, error) {
	return tabledef.ParseSchema(string(script)).Table("", "t", false)
}
