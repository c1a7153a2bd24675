//go:build trials

package backups

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var errPrepare = errors.New("--prepare failed")

// restore unpacks and prepares a chain, starts a server on it, checks every table, and compares the checksums.
func restore(t *testing.T, kept []string, f form, want state) error {
	return restoreAndAsk(t, kept, f, func(db *sql.DB) error { return inspect(db, want) })
}

// restoreAndAsk unpacks and prepares a chain, and returns what ask says about a server on it.
func restoreAndAsk(t *testing.T, kept []string, f form, ask func(*sql.DB) error) error {
	work := scratch(t)
	defer os.RemoveAll(work)
	data := work + "/0"
	for i, backup := range kept {
		dir := fmt.Sprintf("%s/%d", work, i)
		if out, err := shell(t, `mkdir "$2" && `+f.unpack, backup, dir); err != nil {
			return fmt.Errorf("unpacking failed: %s", tail(out))
		}
		if f.isCold {
			continue
		}
		prepare := `timeout 120 mariadb-backup --no-defaults --prepare --use-memory=16M --target-dir="$1"`
		if i > 0 {
			prepare += ` --incremental-dir="$2"`
		}
		if out, err := shell(t, prepare, data, dir); err != nil {
			return fmt.Errorf("%w: %s", errPrepare, tail(out))
		}
	}
	undo, _ := filepath.Glob(data + "/undo00?")
	server := exec.CommandContext(t.Context(), "mariadbd", "--no-defaults", "--user=root", "--datadir="+data, "--skip-networking", "--socket="+work+"/s",
		"--skip-slave-start", "--tmpdir="+work, "--log-error="+work+"/log.err",
		"--innodb-buffer-pool-size=16M", "--innodb-log-file-size=4M", fmt.Sprintf("--innodb-undo-tablespaces=%d", len(undo)))
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	require.NoError(t, server.Start())
	ended := make(chan error, 1)
	go func() { ended <- server.Wait() }()
	defer time.AfterFunc(3*time.Minute, func() { _ = server.Process.Kill() }).Stop() // it hangs
	db := connect(t, work+"/s")
	defer db.Close()
	for db.Ping() != nil {
		select {
		case <-ended:
			log, _ := os.ReadFile(work + "/log.err")
			return fmt.Errorf("the server does not start: %s", tail(string(log)))
		case <-time.After(50 * time.Millisecond):
		}
	}
	defer func() {
		db.Close()
		_ = server.Process.Kill() // it may have crashed
		<-ended
	}()
	return ask(db)
}

// inspect checks the tables of the application and of the server, and compares the former with the source.
func inspect(db *sql.DB, want state) error {
	for _, database := range []string{"shop", "mysql"} {
		tables, err := column(db, "SHOW TABLES FROM "+database)
		if err != nil {
			return err
		}
		lines, err := column(db, "CHECK TABLE "+database+"."+strings.Join(tables, ", "+database+"."))
		if err != nil {
			return err
		}
		isFault := func(line string) bool {
			return strings.Contains(strings.ToLower(line), " check error ") || strings.Contains(line, " check status ") && !strings.HasSuffix(line, " OK")
		}
		if i := slices.IndexFunc(lines, isFault); i >= 0 {
			return errors.New(lines[i])
		}
	}
	have, err := checksums(db)
	if err == nil && have != want.checksums {
		err = fmt.Errorf("the checksums differ from those at %s:\n%s\ninstead of\n%s", want.gtid, have, want.checksums)
	}
	return err
}
