package sqldump

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// sample was written by mariadb-dump 10.11.19 --all-databases --single-transaction --master-data=2 --gtid.
func sample(t testing.TB) []byte { return fixtures.Gunzip(t, "testdata/all-databases.sql.gz") }

func read(t *testing.T, dump []byte) *Summary {
	t.Helper()
	s, err := Read(bytes.NewReader(dump))
	require.NoError(t, err)
	return s
}

func TestRead(t *testing.T) {
	dump := sample(t)
	for name, variant := range map[string][]byte{
		"as written":       dump,
		"CRLF":             bytes.ReplaceAll(dump, []byte("\n"), []byte("\r\n")),
		"byte order mark":  slices.Concat([]byte("\xef\xbb\xbf"), dump),
		"warning in front": slices.Concat([]byte("Warning: Using a password on the command line interface can be insecure.\n"), dump),
		"no last newline":  bytes.TrimSpace(dump),
	} {
		assert.True(t, Recognize(variant[:HeadSize]), name)
		s := read(t, variant)
		assert.True(t, s.IsComplete && s.HasUsers && !s.LacksEndMark, name)
		assert.Equal(t, []any{"binlog.000002", int64(2787), "0-1-29"}, []any{s.LogFile, s.LogOffset, s.GTIDs}, name)
		assert.Equal(t, "2026-12-28 04:51:24 local time", s.Completed.String(), name)
	}
}

func TestNoPrefixIsComplete(t *testing.T) {
	dump := sample(t)
	closing := bytes.LastIndex(dump, []byte("-- Dump completed"))
	for end := closing; end > 0; end -= 1 + (closing-end)/50 {
		assert.False(t, read(t, dump[:end]).IsComplete, end)
	}
	assert.False(t, read(t, slices.Concat(dump, dump[:closing])).IsComplete, "a second dump that ends early")
	s, err := Read(io.MultiReader(bytes.NewReader(dump), iotest.ErrReader(io.ErrUnexpectedEOF)))
	assert.Error(t, err)
	assert.False(t, s.IsComplete)
}

// edited returns a dump of the tables a and b, with the first occurrence of a text replaced.
func edited(t *testing.T, old, replacement string) []byte {
	const table = "CREATE TABLE `T` (\n  `id` int,\n  `note` text COMMENT 'it''s; (' \n) DEFAULT CHARSET=utf8mb4;\n-- Dumping data for table `T`\n" +
		"/*!40000 ALTER TABLE `T` DISABLE KEYS */;\nINSERT INTO `T` VALUES\n(-1,'x\\'),(?'),\n(2,NULL);\n/*!40000 ALTER TABLE `T` ENABLE KEYS */;\n"
	dump := "-- MariaDB dump 10.19\n-- Host: db1    Database: shop\n/*!40101 SET NAMES utf8mb4 */;\n/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE */;\n" +
		strings.ReplaceAll(table, "`T`", "`a`") + strings.ReplaceAll(table, "`T`", "`b`") +
		"DELIMITER ;;\nCREATE PROCEDURE p()\nBEGIN -- it's\nINSERT INTO a SELECT /* ' */ 1, '\n;;';\nEND ;;\nDELIMITER ;\n-- Dump completed\n"
	require.Contains(t, dump, old)
	return []byte(strings.Replace(dump, old, replacement, 1))
}

func TestFlaws(t *testing.T) {
	for name, tt := range map[string]struct {
		old, replacement string
		want             Flaw
	}{
		"none":                 {},
		"wrapper":              {"", "SET autocommit=0;\n", Flaw{}},
		"trailer":              {"completed\n", "completed\nCOMMIT;\n-- done\n", Flaw{}},
		"verbose":              {"(2,", "-- Retrieving rows...\n(2,", Flaw{}},
		"warning":              {"", "Warning: option is deprecated\n", Flaw{StrayText, 1}},
		"prompt":               {"", "Enter password: ", Flaw{StrayText, 1}},
		"error message":        {"DELIMITER", "mariadb-dump: Got error: 2013\nDELIMITER", Flaw{ErrorMessage, 25}},
		"zeros":                {"NULL", "\x00\x00", Flaw{ZeroBytes, 13}},
		"last row removed":     {"(2,NULL);\n", "", Flaw{BrokenStatement, 13}},
		"value removed":        {",NULL", "", Flaw{BrokenStatement, 13}},
		"open string":          {"?'),", "", Flaw{BrokenStatement, 12}},
		"INSERT removed":       {"INSERT INTO `a` VALUES\n", "", Flaw{StrayText, 11}},
		"open definition":      {") DEFAULT CHARSET=utf8mb4;\n", "", Flaw{BrokenStatement, 9}},
		"routine's first line": {"CREATE PROCEDURE p()\n", "", Flaw{StrayText, 26}},
		"skipped by --force":   {"/*!40000 ALTER TABLE `a` ENABLE KEYS */;\n", "", Flaw{SkippedRows, 9}},
		"appended retry":       {"DELIMITER", "/*!40101 SET @OLD_SQL_MODE=1 */;\nDELIMITER", Flaw{SecondDump, 25}},
	} {
		dump := edited(t, tt.old, tt.replacement)
		assert.True(t, Recognize(dump), name)
		s, err := Read(iotest.OneByteReader(bytes.NewReader(dump)))
		require.NoError(t, err)
		assert.Equal(t, tt.want, s.Flaw, name)
		if tt.want.Kind == "" {
			assert.True(t, s.IsComplete, name)
			assert.Equal(t, Contents{Tables: 2, Dumped: 2, Rows: 4}, s.Application, name)
		}
	}
}

func TestContents(t *testing.T) {
	whole := read(t, sample(t))
	assert.Zero(t, whole.Flaw)
	assert.Zero(t, whole.UndefinedLine)
	assert.True(t, whole.IsGalera)
	assert.EqualValues(t, len(sample(t)), whole.Size)

	single := read(t, edited(t, "", ""))
	assert.Equal(t, []string{"shop"}, single.DatabaseNames)
	assert.Zero(t, single.Databases)
	assert.Empty(t, single.LossyCharset)
	assert.Equal(t, "utf8", read(t, edited(t, "NAMES utf8mb4", "NAMES utf8")).LossyCharset)
	assert.EqualValues(t, 11, read(t, edited(t, "TABLE `a`", "TABLE `c`")).UndefinedLine)
	assert.True(t, read(t, []byte("\xff\xfe-\x00-\x00")).IsUTF16)
}

func FuzzRead(f *testing.F) {
	dump := sample(f)
	f.Add([]byte("-- CHANGE MASTER '' TO MASTER_LOG_FILE='b.000001', MASTER_LOG_POS=4;\nUSE `mysql`;\nINSERT INTO `gtid_slave_pos` VALUES (0,1,1,7);\n"))
	f.Add(slices.Concat(dump[:1500], dump[len(dump)-500:]))
	for _, other := range otherPrograms {
		f.Add([]byte(other.head + otherBody + other.ending))
	}
	f.Fuzz(func(t *testing.T, dump []byte) {
		Recognize(dump)
		s := read(t, dump)
		assert.LessOrEqual(t, s.Flaw.Line, s.Lines+1)
	})
}
