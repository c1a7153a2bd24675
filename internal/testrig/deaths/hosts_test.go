//go:build trials

package deaths

import (
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

var testedProgram = flag.String("program", "", "test this `file`, which must be named lastwrite, instead of a new build")

// hostsProgram builds internal/testrig/testhost's program, and returns the command that operates a kind of cluster.
// The command's directory also has server-root and redhat-unit.conf. It also builds lastwrite, and puts it first in PATH.
func hostsProgram(t *testing.T, kind string) []string {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		t.Skip("missing prerequisite: root on Linux")
	}
	dir, program := t.TempDir(), strings.Fields(kind)
	if program[0] == "dead-manticore" && os.Getenv("MANTICORE") == "" {
		t.Skip("missing prerequisite: $MANTICORE")
	}
	program[0] = filepath.Join(dir, program[0])
	build.TestHost(t, program[0])
	t.Setenv("PATH", filepath.Dir(build.ProgramOr(t, *testedProgram))+":"+os.Getenv("PATH"))
	require.NoError(t, os.Symlink(program[0], filepath.Join(dir, "server-root")))
	unit, err := filepath.Abs("testdata/redhat-unit.conf")
	require.NoError(t, err)
	require.NoError(t, os.Symlink(unit, filepath.Join(dir, filepath.Base(unit))))
	return program
}
