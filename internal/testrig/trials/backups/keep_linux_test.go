//go:build trials

package backups

import (
	"flag"
	"path/filepath"
	"testing"

	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
)

var keepDir = flag.String("keep", "", "copy the files of failed trials into this directory (default: $TMPDIR/lastwrite-failed-trials)")

func keep(t *testing.T, folder, name string) {
	t.Helper()
	postmortem.Keep(t, folder, *keepDir, name)
}

// keepIfFailed has to be deferred.
func keepIfFailed(t *testing.T, folder string) {
	t.Helper()
	if t.Failed() {
		keep(t, folder, filepath.Base(t.Name()))
	}
}
