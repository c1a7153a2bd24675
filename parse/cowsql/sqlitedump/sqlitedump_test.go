package sqlitedump

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const dump = `PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE schema (
    id INTEGER PRIMARY KEY,
    version INTEGER NOT NULL,
    updated_at DATETIME NOT NULL
);
INSERT INTO schema VALUES(1,73,'2026-03-14 02:00:00+00:00');
CREATE TABLE IF NOT EXISTS "profiles" (id INTEGER, -- it's the key
    name TEXT);
INSERT INTO profiles VALUES(1,replace('a;\nCOMMIT; it''s \','\n',char(10)));
INSERT INTO profiles VALUES(-2,NULL);
CREATE TRIGGER cleanup AFTER DELETE ON profiles BEGIN
    UPDATE profiles SET name = '';
    DELETE FROM profiles WHERE id = OLD.id;
  END;
DELETE FROM sqlite_sequence;
INSERT INTO sqlite_sequence VALUES('profiles',2);
COMMIT;
`

func read(t *testing.T, text string) *Summary {
	t.Helper()
	s, err := Read(strings.NewReader(text))
	require.NoError(t, err)
	return s
}

func TestRead(t *testing.T) {
	for _, text := range []string{dump, "\ufeff" + strings.ReplaceAll(dump, "\n", "\r\n")} {
		assert.True(t, Recognize([]byte(text)))
		assert.Equal(t, &Summary{Rows: map[string]int64{"schema": 1, "profiles": 2}, IsComplete: true, Lines: 19}, read(t, text))
	}
	assert.False(t, Recognize([]byte(strings.Replace(dump, "updated_at", "name", 1))), "another application of SQLite")
	assert.Equal(t, "global", read(t, dump).Database())
	assert.Equal(t, "local", read(t, strings.ReplaceAll(dump, "profiles", "raft_nodes")).Database())
}

func TestNoPrefixIsComplete(t *testing.T) {
	for end := range len(dump) - 1 {
		assert.False(t, read(t, dump[:end]).IsComplete, end)
	}
	assert.False(t, read(t, dump+"Error: no leader").IsComplete)
}

func TestBrokenStatements(t *testing.T) {
	for replacement, line := range map[string]int64{
		"INSERT INTO profiles VALUES(2);":       12,
		"INSERT INTO profiles VALUES(2,\x00);":  12,
		"INSERT INTO profiles VALUES(2,NULL;":   12,
		"INSERT INTO images VALUES(2,NULL);":    12,
		"Error: no leader":                      12,
		"\nCREATE TABLE profiles (id INTEGER);": 13,
	} {
		assert.Equal(t, line, read(t, strings.Replace(dump, "INSERT INTO profiles VALUES(-2,NULL);", replacement, 1)).BrokenLine, replacement)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(dump)
	f.Fuzz(func(t *testing.T, text string) {
		s := read(t, text)
		assert.LessOrEqual(t, s.BrokenLine, s.Lines+1)
	})
}
