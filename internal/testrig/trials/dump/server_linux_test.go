//go:build trials

package dump

import (
	"bytes"
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"
)

// A server is a running MariaDB or MySQL server that listens on a unix socket, and only if its settings say so on a port.
type server struct {
	db      *sql.DB
	socket  string
	dataDir string
	process *exec.Cmd
}

// command prepares a program of the installation under test.
func command(t *testing.T, mariaDBName, mySQLName string, args ...string) *exec.Cmd {
	t.Helper()
	program := []string{mariaDBName}
	switch {
	case *mySQLDir != "":
		program = []string{filepath.Join(*mySQLDir, "bin", mySQLName)}
	case *rootDir != "":
		program = []string{"../../../../.ci/in-root", *rootDir, mariaDBName}
	}
	cmd := exec.CommandContext(t.Context(), program[0], slices.Concat(program[1:], []string{"--no-defaults"}, args)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return cmd
}

// startServer initializes dataDir unless it exists, and starts a server on it.
func startServer(t *testing.T, dataDir string, settings ...string) *server {
	t.Helper()
	home := t.TempDir()
	options := []string{"--datadir=" + dataDir, "--user=root", "--tmpdir=" + home, "--innodb-page-size=" + *pageSize, "--innodb-flush-log-at-trx-commit=0"}
	initialize := []string{"--auth-root-authentication-method=normal", "--skip-test-db", "--skip-name-resolve"}
	if *mySQLDir != "" {
		options, initialize = append(options, "--loose-mysqlx=OFF", "--performance-schema=OFF"), []string{"--initialize-insecure"}
		options = append(options, "--sync-binlog=0", "--innodb-flush-method=nosync")
	} else {
		options = append(options, "--innodb-log-file-size=32M", "--debug-no-sync")
	}
	if _, err := os.Stat(dataDir); err != nil {
		out, err := command(t, "mariadb-install-db", "mysqld", slices.Concat(options, initialize)...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	options = append(append(options, "--skip-networking"), settings...)
	s := &server{socket: home + "/socket", dataDir: dataDir}
	cmd := command(t, "mariadbd", "mysqld", append(options, "--socket="+s.socket, "--pid-file="+home+"/pid",
		"--log-error="+home+"/server.err", "--secure-file-priv="+home, "--max-allowed-packet=256M", "--default-time-zone=+03:00")...)
	require.NoError(t, cmd.Start())
	var err error
	s.db, err = sql.Open("mysql", "root@unix("+s.socket+")/?character_set_results=NULL")
	require.NoError(t, err)
	s.process = cmd
	for deadline := time.Now().Add(5 * time.Minute); s.db.PingContext(t.Context()) != nil; time.Sleep(200 * time.Millisecond) {
		log, _ := os.ReadFile(home + "/server.err")
		require.True(t, time.Now().Before(deadline), "the server does not start:\n%s", log)
	}
	return s
}

func (s *server) stop(t *testing.T) {
	t.Helper()
	require.NoError(t, s.db.Close())
	require.NoError(t, s.process.Process.Signal(syscall.SIGTERM))
	require.NoError(t, s.process.Wait())
}

// recoverFromCrash restarts a dead server and drops the database that killed it. Tests of fixed bugs crash other releases.
func (s *server) recoverFromCrash(t *testing.T, database string) (hasCrashed bool) {
	t.Helper()
	if s.db.PingContext(t.Context()) == nil {
		return false
	}
	t.Logf("%s crashed the server: %v", database, s.process.Wait())
	*s = *startServer(t, s.dataDir)
	s.pairs(t, "DROP DATABASE IF EXISTS "+quote(database))
	return true
}

// load runs files through the ordinary client, each in a new session, until one fails. It returns how many succeeded, and the error.
func (s *server) load(t *testing.T, paths []string) (loaded int, message string) {
	t.Helper()
	var script, output, messages bytes.Buffer
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		script.Write(append(text, "SELECT 'file is loaded';\nconnect mysql\n"...))
	}
	cmd := command(t, "mariadb", "mysql", "--user=root", "--loose-skip-ssl", "--socket="+s.socket, "--max-allowed-packet=256M", "--skip-column-names")
	if *mySQLDir != "" {
		cmd.Args = append(cmd.Args, "--loose-commands") // the client of MySQL 9 knows connect only with this
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = &script, &output, &messages
	if err := cmd.Run(); err != nil {
		_, message, _ = strings.Cut(messages.String(), "ERROR ")
		message = err.Error() + ": " + message
	}
	return strings.Count(output.String(), "file is loaded\n"), message
}

// partialLoad is in the error with which a load ends that has all the rows of an incomplete dump.
const partialLoad = "the load has reached its end but is incomplete"

// pairs returns the rows of a query with two columns.
func (s *server) pairs(t *testing.T, query string, args ...any) (pairs [][2]string) {
	t.Helper()
	rows, err := s.db.QueryContext(t.Context(), query, args...)
	require.NoError(t, err, query)
	defer rows.Close()
	for rows.Next() {
		var first, second sql.NullString
		require.NoError(t, rows.Scan(&first, &second))
		pairs = append(pairs, [2]string{first.String, second.String})
	}
	require.NoError(t, rows.Err(), query)
	return pairs
}
