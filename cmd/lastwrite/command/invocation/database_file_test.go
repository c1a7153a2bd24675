package invocation

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

const incusDump = "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n" +
	"CREATE TABLE schema (\n    id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL,\n    version INTEGER NOT NULL,\n    updated_at DATETIME NOT NULL\n);\n" +
	"INSERT INTO schema VALUES(1,73,1767225600);\n"

func contentOf(t *testing.T, f *analyze.DatabaseFile) []byte {
	content, err := io.ReadAll(f.Main)
	require.NoError(t, err)
	return content
}

func TestTheDatabaseMayBeADump(t *testing.T) {
	dir := t.TempDir()
	read := func(text string) ([]byte, error) {
		name := filepath.Join(dir, "global.sql")
		require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
		f, err := readDatabaseFile(name)
		if err != nil {
			return nil, err
		}
		return sqlite.Checkpointed(contentOf(t, f), nil)
	}

	image, err := read(incusDump + "COMMIT;\n")
	require.NoError(t, err)
	tables, _ := sqlite.ReadTables("", image, nil, "schema")
	assert.Len(t, tables["schema"], 1)

	twoLines := incusDump + "INSERT INTO schema VALUES(2,74,'a\nb');\nCOMMIT;\n"
	image, err = read(twoLines)
	require.NoError(t, err)
	converted, err := read(strings.ReplaceAll(twoLines, "\n", "\r\n"))
	require.NoError(t, err)
	assert.True(t, bytes.Equal(image, converted), "the ends of lines change no value")

	_, err = read(incusDump)
	require.ErrorContains(t, err, "incomplete")

	outside := filepath.Join(dir, "outside.db")
	_, err = read(incusDump + "COMMIT;\nVACUUM INTO '" + outside + "';\nBEGIN TRANSACTION;\nCOMMIT;\n")
	require.Error(t, err)
	assert.NoFileExists(t, outside)
}

func TestTheDatabaseMayBeTheOutputOfExtract(t *testing.T) {
	image, err := sqlite.Load(incusDump+"COMMIT;", 4096)
	require.NoError(t, err)
	dir := t.TempDir()
	for name, content := range map[string][]byte{"demo.unsafe": image, "a%20b": image, "MANIFEST.txt": []byte("text")} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}

	f, err := readDatabaseFile(dir)
	require.NoError(t, err)
	assert.Len(t, f.Files, 2)
	assert.Equal(t, image, contentOf(t, f.Files["demo"]))
	assert.Equal(t, image, contentOf(t, f.Files["a b"]))
}
