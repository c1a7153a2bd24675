// Package cli runs command lines of lastwrite in the process of a test, and records directories to show what a command changed.
package cli

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

// Run runs a command line without environment variables and without a terminal. A veto of the audit fails the test.
func Run(t *testing.T, args ...string) (status int, stdout []byte, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	status = command.Main(args, invocation.Env{
		Stdout: &out, Stderr: &errs, TempDir: t.TempDir(),
		Getenv:   func(string) string { return "" },
		Terminal: func(io.Writer) (int, bool) { return 0, false },
	})
	if strings.Contains(errs.String(), "explain LWX021") {
		t.Errorf("%q: %s", args, &errs)
	}
	return status, out.Bytes(), errs.String()
}
