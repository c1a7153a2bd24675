package differential_test

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/internal/testrig/reallib"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

var advised = flag.Int("advised", 5, "number of directories whose segments are deleted or renamed as forums advise")

// forumAdvice has what operators do with the closed segments that follow a missing one.
var forumAdvice = []struct {
	name   string
	follow func(segment string, missing uint64) error
}{
	{"delete them", func(segment string, _ uint64) error { return os.Remove(segment) }},
	{"rename them to .bak", func(segment string, _ uint64) error { return os.Rename(segment, segment+".bak") }},
	{"renumber them", func(segment string, missing uint64) error {
		name := cowsql.ParseName(filepath.Base(segment))
		return os.Rename(segment, filepath.Join(filepath.Dir(segment), raftlog.ClosedName(name.First-missing, name.Last-missing)))
	}},
}

// TestVerifyPassesNoMalformedDatabase compares verify --deep with PRAGMA integrity_check in the real server.
func TestVerifyPassesNoMalformedDatabase(t *testing.T) {
	lib := reallib.Available(t)
	random := rand.New(rand.NewPCG(*seed, 3))
	totals := map[string]int{}
	var healthy string
	for i := range *advised {
		if i%10 == 0 {
			healthy = crashedServer(t, lib, random, i%20 == 10)
			output, isGood := verifyDeep(healthy)
			require.True(t, isGood, output)
		}

		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS(healthy)))
		story := followAdvice(t, dir, random)
		if random.IntN(3) > 0 { // a start closes the open segments under the wrong indexes
			story += ", start: " + realCheck(t, lib, dir)
		}

		output, isGood := verifyDeep(dir)
		truth := realCheck(t, lib, dir)
		assert.False(t, isGood && truth != "intact", "%d: %s: %s\n%s", i, story, truth, output)
		assert.False(t, truth == "intact" && strings.Contains(output, "LWC111"), "%d: %s: accused\n%s", i, story, output)
		totals[fmt.Sprintf("%s, good=%t", truth, isGood)]++
		require.NoError(t, os.RemoveAll(dir))
	}
	t.Log(totals)
}

// crashedServer returns the directory of a server that was killed several times. Each run has left a segment.
func crashedServer(t *testing.T, lib *reallib.Library, random *rand.Rand, hasSnapshot bool) string {
	dir := t.TempDir()
	for run := range 6 {
		statements := []string{
			"CREATE TABLE IF NOT EXISTS t0 (id INTEGER PRIMARY KEY, name TEXT UNIQUE, body TEXT)",
			"CREATE TABLE IF NOT EXISTS t1 (id INTEGER PRIMARY KEY, name TEXT UNIQUE, body TEXT)",
		}
		count := 2 + random.IntN(20)
		if run == 0 && hasSnapshot {
			count = 1100
		}
		for range count {
			table, name := random.IntN(2), random.Uint64()
			statement := fmt.Sprintf("INSERT INTO t%d (name, body) VALUES ('%x', '%s')", table, name, strings.Repeat("x", random.IntN(600)))
			if run%2 == 1 { // these take no new pages, so only the index shows that they are missing
				statement = fmt.Sprintf("UPDATE t%d SET name = '%x' WHERE id = %d", table, name, 1+random.IntN(5))
			}
			statements = append(statements, statement)
		}

		require.NoError(t, onServer(t, lib, dir, func(c *reallib.Conn) error {
			_, err := c.Exec(strings.Join(statements, ";"))
			return err
		}))
	}
	return dir
}

// followAdvice deletes one of the last closed segments, and treats the later ones as a forum says.
func followAdvice(t *testing.T, dir string, random *rand.Rand) (story string) {
	segments, err := filepath.Glob(filepath.Join(dir, "0*-0*"))
	require.NoError(t, err)
	at := len(segments) - 1 - random.IntN(min(5, len(segments)-1))
	missing := cowsql.ParseName(filepath.Base(segments[at]))
	require.NoError(t, os.Remove(segments[at]))

	advice := forumAdvice[random.IntN(len(forumAdvice))]
	for _, segment := range segments[at+1:] {
		require.NoError(t, advice.follow(segment, missing.Last-missing.First+1))
	}
	return fmt.Sprintf("%d segments follow %s, %s", len(segments)-at-1, missing.File, advice.name)
}

func onServer(t *testing.T, lib *reallib.Library, dir string, use func(*reallib.Conn) error) error {
	ctx, cancel := context.WithTimeout(t.Context(), loadTime)
	defer cancel()
	cluster, err := lib.StartCluster(ctx, []reallib.Member{{ID: 1, Address: "1", Dir: dir}})
	if err != nil {
		return err
	}
	defer cluster.Kill()

	go func() { // a malformed database can crash the server
		<-cluster.Nodes[0].Done()
		cancel()
	}()
	return cluster.OnLeader(ctx, "app", use)
}

// realCheck returns "intact", "malformed", "no tables", or "no answer" if the server refuses to start or crashes.
func realCheck(t *testing.T, lib *reallib.Library, dir string) string {
	var result reallib.ResultSet
	err := onServer(t, lib, dir, func(c *reallib.Conn) (err error) {
		if result, err = c.Query("PRAGMA integrity_check(1)"); err == nil {
			_, err = c.Query("SELECT count(*) FROM t0") // without page 1, the server checks an empty database
		}
		return err
	})
	switch {
	case err == nil && fmt.Sprint(result.Rows) == "[[ok]]":
		return "intact"
	case err != nil && strings.Contains(err.Error(), "no such table"):
		return "no tables"
	case err == nil, strings.Contains(err.Error(), "malformed"):
		return "malformed"
	}
	return "no answer"
}

func verifyDeep(dir string) (output string, isGood bool) { return lastwrite("verify", "--deep", dir) }

func lastwrite(args ...string) (output string, succeeds bool) {
	var out strings.Builder
	env := invocation.Env{Stdout: &out, Stderr: &out, Getenv: os.Getenv, Terminal: func(io.Writer) (int, bool) { return 0, false }}
	status := command.Main(args, env)
	return out.String(), status == 0
}
