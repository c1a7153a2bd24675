package tabledef_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

const mySQLJSON = "JSON of MySQL"

// values has each value in hexadecimal as InnoDB stores it, and as a row event has it if that differs.
var values = []struct{ columnType, stored, logged, sql, json string }{
	{"mediumint", "7ffff9", "f9ffff", "-7", "-7"},
	{"bigint unsigned", "fffffffffffffffe", "feffffffffffffff", "18446744073709551614", "18446744073709551614"},
	{"bit(9)", "0102", "", "258", "258"},
	{"decimal(4,2)", "7ecd", "", "-1.50", "-1.50"},
	{"double", "000000000000f83f", "", "1.5e0", "1.5"},
	{"year", "63", "", "1999", "1999"},
	{"date", "8fc843", "43c80f", "'2020-02-03'", `"2020-02-03"`},
	{"timestamp(1) NULL", "3a7b837232", "", "'2001-02-03 04:05:06.5'", `"2001-02-03 04:05:06.5"`},
	{"char(4)", "27c3a920", "27c3a9", "'''é'", `"'é"`},
	{"char(2) CHARSET ucs2", "20200020", "2020", "X'2020'", `"†"`},
	{"binary(3)", "612000", "6120", "X'612000'", `{"base64":"YSAA"}`},
	{"text", "610a5c2220", "", `'a\n\\" '`, `"a\n\\\" "`},
	{"text CHARSET latin1", "e9", "", "X'e9'", `"é"`},
	{"enum('new','paid')", "02", "", "'paid'", `"paid"`},
	{"enum('2','1')", "02", "", "2", `"1"`},
	{"set('a','b','c')", "05", "", "'a,c'", `"a,c"`},
	{"inet4", "0a000100", "0a0001", "'10.0.1.0'", `"10.0.1.0"`},
	{
		"uuid", "426614174000a45612d3e89b123e4567", "123e4567e89b12d3a456426614174000",
		"'123e4567-e89b-12d3-a456-426614174000'", `"123e4567-e89b-12d3-a456-426614174000"`,
	},
	{"time /* mariadb-5.3 */", "7fd825", "25d8ff", "'-01:02:03'", `"-01:02:03"`},
	{"text COMPRESSED", "89014b0400", "", "'a'", `"a"`},
	{mySQLJSON, "0001000c000b00010005070061", "", `_utf8mb4 '{"a":7}'`, `{"a":7}`},
	{mySQLJSON, "0ff60403028132", "", "JSON_EXTRACT(JSON_ARRAY(1.50),'$[0]')", "1.50"},
}

func column(t testing.TB, columnType string) *tabledef.Column {
	if columnType == mySQLJSON {
		return &open(t, "documents.json").Columns[1]
	}
	table, err := fromSQL([]byte("CREATE TABLE t (c " + columnType + ") CHARSET utf8mb4"))
	require.NoError(t, err)
	return &table.Columns[0]
}

func unhex(t testing.TB, text string) []byte {
	b, err := hex.DecodeString(text)
	require.NoError(t, err)
	return b
}

func TestValues(t *testing.T) {
	text := func(b []byte, err error) string {
		require.NoError(t, err)
		return string(b)
	}
	for _, v := range values {
		c, stored, logged := column(t, v.columnType), unhex(t, v.stored), unhex(t, v.logged)
		if v.logged == "" {
			logged = stored
		}
		assert.Equal(t, "("+v.sql, text(c.AppendSQL([]byte("("), stored)), v.columnType)
		assert.Equal(t, "["+v.json, text(c.AppendJSON([]byte("["), stored)), v.columnType)
		assert.Equal(t, v.sql, text(c.AppendSQL(nil, c.AppendStored(nil, logged))), v.columnType)
	}
}

func TestCommonValuesDoNotAllocate(t *testing.T) {
	out := make([]byte, 0, 100)
	for _, v := range values {
		if v.columnType == "set('a','b','c')" { // the first of the rare types
			break
		}
		c, stored := column(t, v.columnType), unhex(t, v.stored)
		assert.Zero(t, testing.AllocsPerRun(5, func() { c.AppendSQL(out, stored) }), v.columnType)
	}
}

func TestInvalidValues(t *testing.T) {
	for columnType, stored := range map[string]string{
		"int": "80", "double": "000000000000f87f", "enum('a')": "02", "set('a')": "02", "decimal(2)": "ff", "varbinary(1)": "0000",
		"text COMPRESSED": "89024b0400", mySQLJSON: "0201000700020000",
	} {
		out, err := column(t, columnType).AppendSQL([]byte("("), unhex(t, stored))
		assert.Error(t, err, columnType)
		assert.Equal(t, "(", string(out))
	}
}

func checkValue(t *testing.T, c *tabledef.Column, stored []byte) {
	original := bytes.Clone(stored)
	if sql, err := c.AppendSQL(nil, stored); err == nil {
		require.NoError(t, sqltext.CheckClause(string(sql)), "%s", sql)
	}
	if text, err := c.AppendJSON(nil, stored); err == nil {
		require.True(t, json.Valid(text), "%s", text)
	}
	c.AppendStored(nil, stored)
	require.Equal(t, original, stored)
}

func FuzzValue(f *testing.F) {
	columns := append(open(f, "times.frm").Columns, open(f, "old_times.frm").Columns...)
	for _, v := range values {
		columns = append(columns, *column(f, v.columnType))
		f.Add(unhex(f, v.stored))
	}
	f.Fuzz(func(t *testing.T, stored []byte) {
		for i := range columns {
			checkValue(t, &columns[i], stored)
		}
	})
}
