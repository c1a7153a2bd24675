//go:build unix

package handback

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestReplayOfDocumentsRefusesAfterLaterWrites(t *testing.T) {
	dir := t.TempDir()
	w := &documentWriter{outputs: outputs{dir: dir}, keptTIDs: map[string]int64{"items": 7, "цены": 3}}
	w.replay = searchScript{transactions: 2, tables: map[string]bool{"items": true, "цены": true}}
	require.NoError(t, w.close(w.writeGuardedReplay()))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "replay.sql"), []byte("the statements\n"), 0o600))

	const client = `#!/bin/sh
case "$*" in *items*) printf 'tid\t7\n' ;; *цены*) printf "$REPLY" ;; *) cat ;; esac`
	require.NoError(t, os.WriteFile(filepath.Join(dir, "mysql"), []byte(client), 0o700))

	for reply, runs := range map[string]bool{`tid\t3\n`: true, `tid\t4\n`: false, "": false} {
		cmd := exec.CommandContext(t.Context(), "sh", filepath.Join(dir, guardedReplayFile))
		cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "REPLY="+reply)
		out, err := cmd.CombinedOutput()
		if runs {
			require.NoError(t, err)
			assert.Contains(t, string(out), "the statements")
		} else {
			require.Error(t, err)
			assert.NotContains(t, string(out), "the statements")
		}
	}
}
