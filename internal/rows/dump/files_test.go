package dump_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
)

const storedRows = 600 // see fixtures/tablespaces/create.sql

type storedRow struct {
	ID   int
	Name string
	Body struct{ Base64 []byte }
}

func storedTablespace(t *testing.T, name string) []byte {
	return fixtures.Gunzip(t, "../../../fixtures/tablespaces/"+name+".ibd.gz")
}

func writeTablespace(t *testing.T, content []byte, columns string) (args []string) {
	file := filepath.Join(t.TempDir(), "t.ibd")
	require.NoError(t, os.WriteFile(file, content, 0o600))
	require.NoError(t, os.WriteFile(file+".sql", []byte("CREATE TABLE t ("+columns+") ENGINE=InnoDB CHARSET latin1;"), 0o600))
	return []string{"dump", file, "--definition", file + ".sql", "--format", "jsonl"}
}

const storedColumns = "id INT NOT NULL, name VARCHAR(300), body BLOB, PRIMARY KEY (id)"

// decode returns the rows and the result of a dump of one table.
func decode(t *testing.T, jsonl string) (rows []storedRow, result dump.Outcome) {
	for text := range strings.Lines(jsonl) {
		line := struct {
			Row    *storedRow
			Result *dump.Outcome
		}{Result: &result}
		require.NoError(t, json.Unmarshal([]byte(text), &line))
		if line.Row != nil {
			rows = append(rows, *line.Row)
		}
	}
	require.EqualValues(t, len(rows), result.Rows)
	return rows, result
}

func expectedRow(id int) storedRow {
	row := storedRow{ID: id, Name: fmt.Sprint("name ", id, strings.Repeat(".", id%150))}
	if id%100 == 0 {
		row.Body.Base64 = bytes.Repeat([]byte("b"), 9000)
	}
	return row
}

func TestReaderEndsEarly(t *testing.T) {
	reader, writer, err := os.Pipe()
	require.NoError(t, err)
	require.NoError(t, reader.Close())
	var messages strings.Builder
	env := invocation.System()
	env.Stdout = writer
	env.Stderr = &messages
	assert.Equal(t, invocation.ExitIncomplete, command.Main(writeTablespace(t, storedTablespace(t, "dynamic"), storedColumns), env))
	assert.Contains(t, messages.String(), "ended early")
	assert.NotContains(t, messages.String(), "Dumped")
	assert.NoError(t, writer.Close())
}

func TestSingleTablespaces(t *testing.T) {
	fixtures.FullTier(t)
	for _, name := range []string{"dynamic", "redundant", "compressed", "instant", "zlib", "lz4", "lzo", "lzma", "bzip2", "snappy"} {
		t.Run(name, func(t *testing.T) {
			content := storedTablespace(t, name)
			for range 2 {
				out, _ := run(t, 0, writeTablespace(t, content, storedColumns)...)
				rows, _ := decode(t, out)
				require.Len(t, rows, storedRows)
				for i, row := range rows {
					require.Equal(t, expectedRow(i+1), row)
				}
				clear(content[:1024]) // the format has to be guessed
			}
		})
	}
}

// TestStoredDump: a reader of lastwrite.dump/1 finds each stored line in today's output, possibly with more keys.
func TestStoredDump(t *testing.T) {
	stored, err := os.ReadFile("testdata/dump-1.jsonl")
	require.NoError(t, err)
	out, _ := run(t, 0, writeTablespace(t, storedTablespace(t, "dynamic"), storedColumns)...)
	lines := slices.Collect(strings.Lines(out))
	lines = slices.Delete(lines, 3, 2+storedRows) // the file has only the first row
	require.Len(t, lines, bytes.Count(stored, []byte("\n")))
	for i, line := range slices.Collect(bytes.Lines(stored)) {
		var expected, actual map[string]any
		require.NoError(t, json.Unmarshal(line, &expected))
		require.NoError(t, json.Unmarshal([]byte(lines[i]), &actual))
		for key, value := range expected {
			if object, ok := value.(map[string]any); ok {
				delete(object, "notes") // prose
				assert.Subset(t, actual[key], object)
			} else {
				assert.Equal(t, value, actual[key])
			}
		}
	}
}

func TestWrongDefinitionGivesNoRows(t *testing.T) {
	for _, name := range []string{"dynamic", "redundant", "compressed", "instant"} {
		for _, columns := range []string{strings.Replace(storedColumns, "INT", "BIGINT", 1), "extra INT NOT NULL, " + storedColumns} {
			out, _ := run(t, 1, writeTablespace(t, storedTablespace(t, name), columns)...)
			assert.NotContains(t, out, `"row"`, name, columns)
		}
	}
}

func TestDefinitionAsPeopleSaveIt(t *testing.T) {
	args := writeTablespace(t, storedTablespace(t, "dynamic"), storedColumns)
	expected, _ := run(t, 0, args...)
	file := args[1] + ".sql"
	clean, err := os.ReadFile(file)
	require.NoError(t, err)

	utf16 := "\xff\xfe" + strings.Join(strings.Split(string(clean), ""), "\x00") + "\x00"
	require.NoError(t, os.WriteFile(file, []byte(utf16), 0o600))
	out, _ := run(t, 0, args...)
	assert.True(t, expected == out)

	require.NoError(t, os.WriteFile(file, bytes.ReplaceAll(clean, []byte(" "), []byte("\u00a0")), 0o600))
	_, summary := run(t, 1, args...)
	assert.Contains(t, summary, "no-break spaces")
}

func TestStoredCrash(t *testing.T) {
	node := filepath.Join(fixtures.Copy(t, fixtures.Open(t, "galera", "all-killed-under-load").Dir), "node1")
	first, summary := run(t, 0, "dump", node)
	again, _ := run(t, 0, "dump", node)
	assert.True(t, first == again)
	assert.Regexp(t, `^-- lastwrite dump of node1 at seqno \d+\n`, first)
	assert.NotContains(t, first, "USE `mysql`")

	out := filepath.Join(t.TempDir(), "out")
	run(t, 0, "dump", node, "--out", out)
	files, _ := filepath.Glob(filepath.Join(out, "*.sql"))
	require.Len(t, files, strings.Count(first, "\nCREATE TABLE"))
	if info, err := os.Stat(files[0]); assert.NoError(t, err) && runtime.GOOS != "windows" {
		assert.EqualValues(t, 0o600, info.Mode())
	}
	saved, _ := os.ReadFile(filepath.Join(out, "summary.txt"))
	assert.Equal(t, summary, string(saved))
	list, _ := run(t, 0, "dump", node, "--list")
	assert.Contains(t, list, strings.TrimSuffix(filepath.Base(files[0]), ".sql"))

	run(t, 3, "dump", node, "--out", out)
	run(t, 3, "dump", node, "--table", "no.such")
	_, skipped := run(t, 1, "dump", node, "--table", "mysql.global_priv")
	assert.Contains(t, skipped, "Aria")

	logs, _ := filepath.Glob(filepath.Join(node, "*", "ib_logfile0"))
	require.NoError(t, os.Remove(append(logs, filepath.Join(node, "ib_logfile0"))[0]))
	nothing, _ := run(t, 4, "dump", node)
	assert.Empty(t, nothing)
	asIs, _ := run(t, 1, "dump", node, "--unrecovered")
	assert.Contains(t, asIs, "-- WARNING")
}

func TestTableBetweenTwoRenamesIsNamed(t *testing.T) {
	node := filepath.Join(fixtures.Copy(t, fixtures.Open(t, "galera", "all-killed-under-load").Dir), "node1")
	system, _ := filepath.Glob(filepath.Join(node, "*", "ibdata1"))
	data := filepath.Dir(append(system, filepath.Join(node, "ibdata1"))[0])

	const block = 64 // see package ddllog: a header, an unfinished statement, and its action
	log := make([]byte, 3*block)
	copy(log, "\xfe\xfe\x0b\x02\x40\x00\x08\x00")
	log[block], log[block+4], log[2*block] = 1, 2, 2
	copy(log[2*block+8:], "\x00\x00\x00"+"\x04\x00shop\x00"+"\x07\x00altered\x00")
	require.NoError(t, os.WriteFile(filepath.Join(data, "ddl_recovery.log"), log, 0o600))

	_, summary := run(t, 1, "dump", node)
	assert.Contains(t, summary, "skipped shop.altered")
}

func TestMissingUndoTablespace(t *testing.T) {
	dir := fixtures.Open(t, "galera", "damaged-redo-and-undo-files").Dir
	run(t, 4, "dump", dir, "--node", "node2")
	out, _ := run(t, 1, "dump", dir, "--node", "node2", "--unrecovered")
	assert.Contains(t, out, "\nINSERT IGNORE INTO")
}
