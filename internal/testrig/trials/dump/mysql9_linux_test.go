//go:build trials

package dump

import (
	"context"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

func (s *server) runAll(t *testing.T, statements ...string) {
	t.Helper()
	for _, statement := range statements {
		_, err := s.db.ExecContext(t.Context(), statement)
		require.NoError(t, err, statement)
	}
}

// TestMySQLVectors: VECTOR columns and a JSON duality view arrive on a new server as they were.
func TestMySQLVectors(t *testing.T) {
	if *mySQLDir == "" {
		t.Skip("needs -mysql: see docs/dev/trials-dump.md")
	}
	dataDir := t.TempDir() + "/data"
	s := startServer(t, dataDir)
	if version := s.pairs(t, "SELECT VERSION(), 0")[0][0]; strings.HasPrefix(version, "8.") {
		t.Skip("needs MySQL 9, not " + version)
	}

	s.runAll(t, "CREATE DATABASE shop",
		"CREATE TABLE shop.embeddings (id INT PRIMARY KEY, small VECTOR(3), plain VECTOR, large VECTOR(16000), name VARCHAR(9))",
		"INSERT INTO shop.embeddings VALUES (1, TO_VECTOR('[1,2.5,-3]'), TO_VECTOR('[0.1]'), TO_VECTOR(CONCAT('[', REPEAT('1.5,', 15999), '2]')), 'a')",
		"INSERT INTO shop.embeddings VALUES (2, NULL, NULL, NULL, 'b'), (3, X'61626364', NULL, NULL, 'printable')",
		"ALTER TABLE shop.embeddings ADD later VECTOR(2), ALGORITHM=INSTANT",
		"CREATE TABLE shop.items (id INT PRIMARY KEY, name VARCHAR(9))",
		"INSERT INTO shop.items VALUES (1, 'x')",
		"CREATE JSON DUALITY VIEW shop.documents AS SELECT JSON_DUALITY_OBJECT('_id': id, 'name': name) FROM shop.items")
	contents := func(s *server) [][][2]string {
		return [][][2]string{s.pairs(t, "CHECKSUM TABLE shop.embeddings"), s.pairs(t, "SHOW CREATE TABLE shop.embeddings"),
			s.pairs(t, "SELECT data, 0 FROM shop.documents")}
	}
	want := contents(s)
	s.stop(t)

	files, _ := runDump(t, dataDir)
	target := startServer(t, t.TempDir()+"/target")
	defer target.stop(t)
	_, rejection := target.load(t, files)
	require.Empty(t, rejection)
	assert.Equal(t, want, contents(target))
}

// TestMySQLClone: verify agrees with a real start on clones taken under load, and on one that was interrupted.
func TestMySQLClone(t *testing.T) {
	if *mySQLDir == "" {
		t.Skip("needs -mysql: see docs/dev/trials-dump.md")
	}
	home, lastwrite := t.TempDir(), build.ProgramOr(t, *program)
	verify := func(dir string) (status int, output string) {
		cmd := exec.CommandContext(t.Context(), lastwrite, "verify", "--deep", dir)
		out, _ := cmd.CombinedOutput()
		return cmd.ProcessState.ExitCode(), string(out)
	}

	s := startServer(t, home+"/data", "--plugin-load-add=mysql_clone.so")
	s.runAll(t, "CREATE DATABASE shop", "CREATE TABLE shop.orders (id SERIAL, note TEXT)", "CREATE TABLE shop.items (id SERIAL)")
	writing, stopWriting := context.WithCancel(t.Context())
	var writer sync.WaitGroup
	writer.Go(func() {
		for writing.Err() == nil {
			_, _ = s.db.ExecContext(writing, "INSERT INTO shop.orders (note) VALUES (REPEAT('x', 3000))")
		}
	})
	clones := []string{home + "/first", home + "/second", home + "/third"}
	for _, clone := range clones {
		s.runAll(t, "CLONE LOCAL DATA DIRECTORY = '"+clone+"'")
	}
	stopWriting()
	writer.Wait()

	s.runAll(t, "SET GLOBAL clone_max_data_bandwidth = 1")
	go func() { _, _ = s.db.ExecContext(t.Context(), "CLONE LOCAL DATA DIRECTORY = '"+home+"/cut'") }()
	require.Eventually(t, func() bool { _, err := os.Stat(home + "/cut/ibdata1"); return err == nil }, time.Minute, 50*time.Millisecond)
	require.NoError(t, s.process.Process.Kill())
	require.Error(t, s.process.Wait())

	for _, clone := range clones {
		status, output := verify(clone)
		assert.Zero(t, status, output)

		control := startServer(t, clone)
		assert.NotEmpty(t, control.pairs(t, "SELECT id, 0 FROM shop.orders LIMIT 1"))
		control.stop(t)
		status, output = verify(clone)
		assert.Zero(t, status, "after a start: %s", output)
	}

	require.NoError(t, os.Remove(clones[0]+"/shop/items.ibd"))
	for _, broken := range []string{clones[0], home + "/cut"} {
		status, output := verify(broken)
		assert.Equal(t, 1, status, output)
		assert.Contains(t, output, "BAD")
		t.Log(output)
	}
}
