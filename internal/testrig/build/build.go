// Package build compiles the programs that tests run in processes of their own. No other package of tests calls go build.
package build

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

const module = "github.com/lastwrite/lastwrite/"

// static is needed because collect runs the program on hosts of other releases.
const static = "CGO_ENABLED=0"

// Program builds lastwrite in a temporary directory of the test, with further flags of go build, and returns its path.
func Program(t testing.TB, flags ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "lastwrite")
	compile(t, "cmd/lastwrite", path, flags, static)
	return path
}

// ProgramOr returns the absolute path of the program that a flag of the test names. If that is empty, it builds one.
func ProgramOr(t testing.TB, given string) string {
	t.Helper()
	if given == "" {
		return Program(t)
	}

	path, err := filepath.Abs(given)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// LocalProgramOr is ProgramOr for a program that stays on this machine. It has the cgo setting of the tests, so no package is compiled twice.
func LocalProgramOr(t testing.TB, given string) string {
	t.Helper()
	if given != "" {
		return ProgramOr(t, given)
	}

	path := filepath.Join(t.TempDir(), "lastwrite")
	compile(t, "cmd/lastwrite", path, nil)
	return path
}

// TestHost builds the program that operates test hosts. The last element of the path selects the kind of cluster.
func TestHost(t testing.TB, path string) {
	t.Helper()
	compile(t, "internal/testrig/testhost/cmd/testhost", path, nil, static)
}

// compile adds env to the environment of go build. Without debug information, linking is faster.
func compile(t testing.TB, dir, path string, flags []string, env ...string) {
	t.Helper()
	args := slices.Concat([]string{"build", "-ldflags=-s -w", "-o", path}, flags, []string{module + dir})
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", dir, err, out)
	}
}
