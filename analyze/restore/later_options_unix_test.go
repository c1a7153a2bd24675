//go:build unix

package restore

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// runWithOptions runs code in a directory, after the step that reads the option files.
func runWithOptions(t *testing.T, r *restoreRun, dir, options string, code shell.Code) error {
	read := r.RequireOptions(restoreHost{Host: r.Host})[0].Code
	script := `my_print_defaults() { printf '%s\n' ` + options + `; }; DATA=$PWD/data; ` + shell.And(read, code).Block()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
	cmd.Dir = dir
	return cmd.Run()
}

func restoreOf(major, minor int) *restoreRun {
	return &restoreRun{Restore: Restore{Host: recovery.NewHost("n1", "mariadb", "", "", ""), Release: [2]int{major, minor}}}
}

func TestOldLogsLeaveTheirDirectories(t *testing.T) {
	for options, log := range map[string]string{
		"--log-bin=shop": "shop.000007",
		"--log-bin --pid-file=/run/db/mysqld.pid":  "mysqld-bin.index",
		"--log-basename=a --pid-file=b --log-bin":  "a-bin.000001",
		"--log-bin --binlog-storage-engine=innodb": "binlog-000003.ibb",
		"--innodb-log-group-home-dir=$PWD/logs":    "ib_0000000000003000.log",
	} {
		r, dir := restoreOf(13, 0), t.TempDir()
		require.NoError(t, os.Mkdir(filepath.Join(dir, "data"), 0o700))
		require.NoError(t, os.Mkdir(filepath.Join(dir, "logs"), 0o700))
		for _, name := range []string{log, "other-bin.000001"} {
			require.NoError(t, os.WriteFile(filepath.Join(dir, "logs", name), nil, 0o600))
		}

		code := shell.And(recordPaths(restoreHost{Host: r.Host}), r.recordBinlogDirectory(), shell.Cmd(". ./paths"), r.moveOutsideFiles("$dir", "old"))
		require.NoError(t, runWithOptions(t, r, dir, options+" --binlog_directory=$PWD/logs", code), options)
		assert.FileExists(t, filepath.Join(dir, "old", log), options)
		assert.FileExists(t, filepath.Join(dir, "logs", "other-bin.000001"), options)
	}
}

func TestARestoreRefusesAnArchivedRedoLog(t *testing.T) {
	assert.Empty(t, restoreOf(12, 3).requireCircularLog())

	r := restoreOf(13, 0)
	for options, passes := range map[string]bool{
		"--port=1": true, "--innodb_log_archive=OFF": true, "--innodb-log-archive --skip-innodb-log-archive": true, "--innodb-log-archive-start=5": true,
		"--innodb_log_archive=ON": false, "--loose-innodb-log-archive": false, "--innodb-log-archive=0 --innodb-log-archive=1": false,
	} {
		assert.Equal(t, passes, runWithOptions(t, r, t.TempDir(), options, r.requireCircularLog()[0].Code) == nil, options)
	}
}
