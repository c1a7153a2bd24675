//go:build trials

package suites

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	seed       = flag.Uint64("seed", 1, "seed for the choice of tests and moments")
	count      = flag.Int("trials", 0, "number of tests to take snapshots of; 0 only analyzes the snapshots in -keep")
	budget     = flag.Duration("budget", 0, "start no test after this time; 0 means no limit")
	moments    = flag.Int("snapshots", 2, "snapshots during each test")
	ownOptions = flag.Float64("own-options", 1, "share of the tests with server options of their own that can be drawn; each costs a restart")
	only       = flag.String("tests", "", "run these tests of one suite instead of drawing any: SUITE.NAME,...")
	keep       = flag.String("keep", "", "directory for the snapshots (default: a temporary one, which is kept after a failure)")
	suiteDir   = flag.String("suite-dir", "/usr/share/mysql/mysql-test", "directory of mariadb-test-run.pl")
	isRecorder = flag.Bool("recorder", false, "internal: this is the process that runs the first stage")
)

func TestSuites(t *testing.T) {
	if *isRecorder {
		require.Equal(t, 1, os.Getpid(), "the first stage needs its namespaces")
		record(t)
		return
	}
	if *count == 0 && *keep == "" {
		t.Skip("run by `make trials NAME=suites`")
	}
	dir := *keep
	if dir == "" {
		dir = directoryKeptOnFailure(t)
	}
	if *count > 0 {
		require.FileExists(t, filepath.Join(*suiteDir, "mariadb-test-run.pl"), "install Debian's mariadb-test")
		require.Zero(t, os.Geteuid(), "namespaces need root")
		require.NoError(t, os.MkdirAll(dir, 0o755))
		namespaces := []string{"--net", "--pid", "--kill-child", "--mount-proc"}
		cmd := exec.CommandContext(t.Context(), "unshare", slices.Concat(namespaces, os.Args, []string{"-recorder", "-keep", dir})...)
		cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = os.Stdout, os.Stderr, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		require.NoError(t, cmd.Run())
	}
	checkSnapshots(t, dir)
}

func directoryKeptOnFailure(t *testing.T) string {
	dir, err := os.MkdirTemp("", "suites-")
	require.NoError(t, err)
	t.Cleanup(func() {
		if !t.Failed() {
			require.NoError(t, os.RemoveAll(dir))
		}
	})
	return dir
}
