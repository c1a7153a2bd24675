package sqldump

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const twoTables = "-- MariaDB dump 10.19\n-- Host: localhost    Database: shop\nCREATE TABLE `a` (v text);\nCREATE TABLE `b` (v text);\n"

// rowScript returns the INSERT statements of a table, and checks their number of rows.
func rowScript(t *testing.T, x *Index, table *Table, dump []byte, mayJoin bool) string {
	t.Helper()
	var script strings.Builder
	var rows int64
	require.NoError(t, x.NewRowReader(bytes.NewReader(dump)).Read(table, mayJoin, func(s Statement) error {
		script.WriteString(s.Script())
		rows += s.Rows
		return nil
	}))
	assert.Equal(t, table.Rows, rows)
	return script.String()
}

func TestRowsOfATable(t *testing.T) {
	const one, two = "INSERT INTO `a` VALUES (1);\n", "INSERT INTO `a` VALUES (2);\n"
	for name, c := range map[string]struct{ rows, want string }{
		"one after the other":      {one + two, one + two},
		"on one line":              {strings.TrimSpace(one) + " " + two, one + two},
		"saved on Windows":         {strings.ReplaceAll(one+two, "\n", "\r\n"), one + two},
		"with their database":      {strings.ReplaceAll(one+two, "`a`", "`shop`.`a`"), one + two},
		"one with its database":    {one + strings.ReplaceAll(two, "`a`", "`shop`.`a`"), one + two},
		"around another table":     {one + "INSERT INTO `b` VALUES (3);\n" + two, one + two},
		"around another database":  {one + "USE `other`;\n" + one + one + "USE `shop`;\n" + two, one + two},
		"around another statement": {one + "DROP DATABASE `other`;\n" + two, one + two},
		"around a damaged one":     {one + "INSERT INTO `a` VALUES (3,4);\n" + two, one + two},
		"before a truncated one":   {one + two + "INSERT INTO `a` VALUES (3),(", one + two},
		"with another delimiter": {
			"DELIMITER $$\nINSERT INTO `a` VALUES (1)$$\nINSERT INTO `a` VALUES (2)$$\n",
			"DELIMITER $$\nINSERT INTO `a` VALUES (1)$$\nDELIMITER ;\nDELIMITER $$\nINSERT INTO `a` VALUES (2)$$\nDELIMITER ;\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			dump := []byte(twoTables + c.rows)
			x, err := ReadIndex(iotest.OneByteReader(bytes.NewReader(dump)))
			require.NoError(t, err)
			assert.Equal(t, c.want, rowScript(t, x, x.Tables[0], dump, true))
			assert.Equal(t, c.want, rowScript(t, x, x.Tables[0], dump, false))
		})
	}
}

func TestRowsKeepTheirSessions(t *testing.T) {
	dump := twoTables + "INSERT INTO `a` VALUES (1);\nSET NAMES latin1;\nINSERT INTO `a` VALUES (2);\n"
	x, err := ReadIndex(strings.NewReader(dump))
	require.NoError(t, err)

	var charsets []string
	require.NoError(t, x.NewRowReader(strings.NewReader(dump)).Read(x.Tables[0], true, func(s Statement) error {
		charsets = append(charsets, s.Session.client)
		return nil
	}))
	assert.Equal(t, []string{"", "'latin1'"}, charsets)
}

func TestManyStatementsShareFewBatches(t *testing.T) {
	var rows strings.Builder
	for i := range 50_000 {
		fmt.Fprintf(&rows, "INSERT INTO `a` VALUES ('row %d');\n", i)
	}
	dump := []byte(twoTables + rows.String() + "INSERT INTO `b` VALUES (1);\n")
	x, err := ReadIndex(bytes.NewReader(dump))
	require.NoError(t, err)

	a, b := x.Tables[0], x.Tables[1]
	assert.Len(t, a.batches, rows.Len()/batchSize+1)
	assert.Equal(t, rows.String(), rowScript(t, x, a, dump, true))
	assert.Equal(t, rows.String(), rowScript(t, x, a, dump, false))

	reader := x.NewRowReader(bytes.NewReader(dump))
	assert.False(t, reader.HasPassed(a))
	require.NoError(t, reader.Read(b, true, func(Statement) error { return nil }))
	assert.True(t, reader.HasPassed(a))
}

func TestChangedDumpGivesNoRows(t *testing.T) {
	dump := twoTables + "INSERT INTO `a` VALUES (1);\nINSERT INTO `a` VALUES (2);\n"
	x, err := ReadIndex(strings.NewReader(dump))
	require.NoError(t, err)

	for _, changed := range []string{strings.Replace(dump, "(2)", "(3)", 1), dump[:len(dump)-5], "\n" + dump, ""} {
		err := x.NewRowReader(strings.NewReader(changed)).Read(x.Tables[0], true, func(s Statement) error {
			return fmt.Errorf("unexpected statement %q", s.Text)
		})
		assert.ErrorIs(t, err, ErrChanged)
	}
}
