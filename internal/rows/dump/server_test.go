package dump_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

func tryRun(t *testing.T, args ...string) (stdout, stderr string, status int) {
	var out, errs bytes.Buffer
	env := invocation.System()
	env.Stdout, env.Stderr, env.Root, env.TempDir = &out, &errs, "", t.TempDir()
	status = command.Main(args, env)
	left, err := os.ReadDir(env.TempDir)
	require.NoError(t, err)
	require.Empty(t, left, "temporary files")
	return out.String(), errs.String(), status
}

func run(t *testing.T, expectedStatus int, args ...string) (stdout, stderr string) {
	t.Helper()
	stdout, stderr, status := tryRun(t, args...)
	require.Equal(t, expectedStatus, status, "%s\n%.3000s", stderr, stdout)
	return stdout, stderr
}

// A server is a Galera cluster of one node, with the database shop.
type server struct {
	*testing.T
	node *realserver.Node
}

func newServer(t *testing.T, o realserver.Options) *server {
	s := &server{t, realserver.Available(t).NewCluster(t, 1, o).Nodes[0]}
	s.start()
	s.sql("CREATE DATABASE shop")
	return s
}

func (s *server) start() { require.NoError(s, s.node.Bootstrap(s.Context())) }

func (s *server) sql(statements string) string {
	s.Helper()
	out, err := s.node.SQL(s.Context(), statements)
	require.NoError(s, err)
	return out
}

// save stops the server and returns a copy of its directory.
func (s *server) save(name string) string {
	require.NoError(s, s.node.Stop(s.Context()))
	dir := filepath.Join(s.TempDir(), name)
	require.NoError(s, realserver.CopyDir(s.Context(), s.node.Dir, dir))
	return dir
}

// load replaces the database with a dump, through the ordinary client.
func (s *server) load(dump string) {
	out, err := s.tryLoad(dump)
	require.NoError(s, err, "%.2000s", out)
}

// loadPartial loads a dump that has to fail at its end, unless the operator accepts that.
func (s *server) loadPartial(dump string) {
	out, err := s.tryLoad(dump)
	require.Error(s, err)
	require.Contains(s, out, "the load has reached its end but is incomplete")
	require.NotContains(s, dump, "End of the dump")

	loaded := s.state()
	s.load(sqlout.AllowPartial + ";\n" + dump)
	require.Equal(s, loaded, s.state())
}

func (s *server) tryLoad(dump string) (string, error) {
	args := s.node.Client()
	client := exec.CommandContext(s.Context(), args[0], args[1:]...)
	client.Stdin = strings.NewReader("DROP DATABASE shop;\n" + dump)
	out, err := client.CombinedOutput()
	return string(out), err
}

var words = regexp.MustCompile(`\w+`)

// state returns the definition, the checksum and the row count of each table.
func (s *server) state() map[string]string {
	state := map[string]string{}
	for _, table := range words.FindAllString(s.sql("SHOW TABLES FROM shop"), -1) {
		state[table] = s.sql(strings.ReplaceAll("SHOW CREATE TABLE @; CHECKSUM TABLE @ EXTENDED; SELECT COUNT(*) FROM @", "@", "shop."+table))
	}
	return state
}
