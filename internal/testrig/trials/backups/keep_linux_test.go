package backups

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

var keepDir = flag.String("keep", filepath.Join(os.TempDir(), "lastwrite-failed-trials"), "copy the files of failed trials into this directory")

// keep saves the folder of a failed trial. A seed repeats the draws, but not the timing, so the failure may never recur.
func keep(t *testing.T, folder, name string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(*keepDir, 0o700))
	kept, err := os.MkdirTemp(*keepDir, name+"-")
	require.NoError(t, err)

	if out, err := shell(t, `cp -aT "$1" "$2"`, folder, kept); err != nil { // a server may still be writing
		t.Logf("not everything was copied: %s", tail(out))
	}
	t.Logf("the files are in %s", kept)
}

// keepIfFailed has to be deferred.
func keepIfFailed(t *testing.T, folder string) {
	t.Helper()
	if t.Failed() {
		keep(t, folder, filepath.Base(t.Name()))
	}
}
