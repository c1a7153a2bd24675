package dump_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

func TestLargeRowsLoadWithDefaultSettings(t *testing.T) {
	t.Parallel()
	s := newSite(t, realserver.Options{Init: map[string]string{"innodb_log_file_size": "96M"}})
	s.sql(`CREATE DATABASE shop; USE shop; SET NAMES utf8mb4;
		CREATE TABLE scans (id INT PRIMARY KEY, title TEXT, front LONGBLOB, back LONGTEXT CHARSET utf8mb4);
		INSERT INTO scans VALUES (1, 'small', X'00ff', NULL),
			(2, CONCAT(CHAR(92, 39 USING utf8mb4), ',X', CHAR(39 USING utf8mb4), REPEAT('ab', 300)), REPEAT(X'fe01ff', 5000000), ''),
			(3, NULL, REPEAT(X'80', 5000000), REPEAT(CONCAT('é', CHAR(1)), 2000000)), (4, 'last', '', '');
		SET GLOBAL max_allowed_packet = 33554432`)
	s.sql("CREATE DATABASE film; CREATE TABLE film.reels (body LONGBLOB); INSERT INTO film.reels VALUES (REPEAT(X'ff', 17000000))")
	want := s.state()
	dir := s.save("node")
	require.NoError(t, s.node.StartAlone(t.Context()))

	sql, summary := run(t, 0, "dump", dir, "--table", "shop.*")
	assert.NotContains(t, summary, "max_allowed_packet")
	s.load(sql)
	assert.Equal(t, want, s.state())

	sql, summary = run(t, 0, "dump", dir, "--table", "film.*")
	assert.Contains(t, summary, "the server needs a max_allowed_packet of 18M")
	out, err := s.tryLoad("DROP DATABASE film;\n" + sql)
	require.Error(t, err)
	assert.Contains(t, out, "the server needs a max_allowed_packet of 18M")
	assert.Equal(t, "0\n", s.sql("SELECT COUNT(*) FROM film.reels"))
}

// mistake runs a statement, and returns the position at which it starts.
func (s site) mistake(statement string) string {
	status := strings.Fields(s.sql("SHOW MASTER STATUS"))
	s.sql(statement)
	return status[0] + ":" + status[1]
}

// undo returns the SQL and the summary of an undo from the folder.
func (s site) undo(status int, at string) (sql, summary string) {
	s.Helper()
	out := filepath.Join(s.TempDir(), "undo")
	summary, _ = run(s.T, status, "undo", s.folder, "--at", at, "--out", out)
	text, err := os.ReadFile(filepath.Join(out, "undo.sql"))
	require.NoError(s, err)
	return string(text), strings.Join(strings.Fields(summary), " ")
}

func TestAnUndoRecognizesItsServerBehindALargeEvent(t *testing.T) {
	t.Parallel()
	options := realserver.Options{Binlog: true, Settings: map[string]string{"max_allowed_packet": "1M"}}
	fill := func(size string) (s site, at string) {
		s = newSite(t, options)
		s.sql(`CREATE DATABASE shop; USE shop; CREATE TABLE scans (body LONGBLOB); CREATE TABLE prices (id INT PRIMARY KEY, cents INT);
			INSERT INTO prices VALUES (1, 250); INSERT INTO scans VALUES (REPEAT('a', ` + size + `)); UPDATE scans SET body = UPPER(body)`)
		return s, s.mistake("UPDATE shop.prices SET cents = 0")
	}
	source, at := fill("700000")
	source.archiveLogs()
	sql, _ := source.undo(0, at)

	// This one has the same GTIDs, server_id and names of logs, and a large event too.
	stranger, _ := fill("700001")
	stranger.sql("INSERT INTO shop.prices VALUES (2, 5)")
	_, err := stranger.node.SQL(t.Context(), sql)
	require.ErrorContains(t, err, "this server lacks the log position")

	source.pipe(sql)
	assert.Equal(t, "250\n", source.sql("SELECT cents FROM shop.prices"))
}
