//go:build trials

package backups

import (
	"context"
	"database/sql"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A plainServer is a MariaDB or MySQL with row events and otherwise default settings.
type plainServer struct {
	dir, client string
	db          *sql.DB

	program string
	options []string
	process *exec.Cmd
}

func (s *plainServer) path(name string) string { return filepath.Join(s.dir, name) }

func (s *plainServer) isMySQL() bool { return filepath.Base(s.program) == "mysqld" }

// startPlainServer starts mariadbd, or the mysqld of a path, on a new directory.
func startPlainServer(t *testing.T, program string, extra ...string) *plainServer {
	s := &plainServer{dir: scratch(t), client: "mariadb", program: program}

	// A server that starts deletes the temporary tables in its directory for them, also those of other servers.
	options := []string{"--no-defaults", "--user=root", "--datadir=" + s.path("data"), "--tmpdir=" + s.dir}
	initialize := exec.CommandContext(t.Context(), "mariadb-install-db", append(options, "--skip-test-db", "--auth-root-authentication-method=normal")...)
	if s.isMySQL() {
		initialize = exec.CommandContext(t.Context(), program, append(options, "--initialize-insecure")...)
		options = append(options, "--mysqlx=OFF")
		s.client = filepath.Join(filepath.Dir(program), "mysql")
	}
	out, err := initialize.CombinedOutput()
	require.NoError(t, err, "%s", out)

	logging := "--log-bin" + prose.If(!slices.Contains(extra, inInnoDB), "=bin") // .ibb logs have a fixed name
	s.options = append(append(options, "--skip-networking", "--socket="+s.path("s"), logging, "--binlog-format=ROW", "--server-id=1"), extra...)
	t.Cleanup(func() { s.stop(t) })
	s.start(t)
	return s
}

func (s *plainServer) start(t *testing.T) {
	process := exec.CommandContext(context.WithoutCancel(t.Context()), s.program, s.options...)
	process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	require.NoError(t, process.Start())
	s.process = process
	s.db = connect(t, s.path("s"))
	require.NoError(t, testhost.Retry(t.Context(), time.Minute, s.db.PingContext))
}

func (s *plainServer) stop(t *testing.T) {
	process := s.process
	if process == nil {
		return
	}

	s.process = nil
	s.db.Close()
	require.NoError(t, process.Process.Signal(syscall.SIGTERM))
	require.NoError(t, process.Wait())
}

func (s *plainServer) run(t *testing.T, statements string) {
	t.Helper()
	_, err := s.db.ExecContext(t.Context(), statements)
	require.NoError(t, err, statements)
}
