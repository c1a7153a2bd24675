//go:build unix

package handback

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	family "github.com/lastwrite/lastwrite/analyze/manticore"
)

func TestReplayOfDocumentsRefusesAfterLaterWrites(t *testing.T) {
	dir := t.TempDir()
	kept := family.KeptPosition{UUID: "old", Seqno: 20, TIDs: map[string]int64{"items": 7, "цены": 3, "other": 5}}
	w := &documentWriter{outputs: outputs{dir: dir}, kept: map[string]family.KeptPosition{"shop": kept}}
	w.replay = searchScript{transactions: 2, tables: map[string]bool{"items": true, "цены": true}}
	require.NoError(t, w.close(w.writeGuardedReplay()))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "replay.sql"), []byte("the statements\n"), 0o600))

	const client = `#!/bin/sh
case "$*" in
*items*) v=7 ;; *цены*) v=$TID ;; *other*) v=$OTHER ;; *state_uuid*) v=$UUID ;; *last_committed*) v=$SEQNO ;;
*) exec cat ;;
esac
printf 'name\t%s\n' "$v"`
	require.NoError(t, os.WriteFile(filepath.Join(dir, "mysql"), []byte(client), 0o700))

	for status, runs := range map[string]bool{
		"TID=3 OTHER=5 UUID=old SEQNO=20": true,
		"TID=3 OTHER=7 UUID=old SEQNO=22": true, // only another table was written to
		"TID=3 OTHER=5 UUID=new SEQNO=0":  true,
		"TID=4 OTHER=5 UUID=old SEQNO=21": false,
		"TID= OTHER=5 UUID=old SEQNO=20":  false,
		"TID=3 OTHER=5 UUID=old SEQNO=21": false, // a bulk import or a TRUNCATE
		"TID=3 OTHER=6 UUID=new SEQNO=2":  false,
		"TID=3 OTHER=5 UUID= SEQNO=":      false,
	} {
		cmd := exec.CommandContext(t.Context(), "sh", filepath.Join(dir, guardedReplayFile))
		cmd.Env = slices.Concat(os.Environ(), []string{"PATH=" + dir + ":" + os.Getenv("PATH")}, strings.Fields(status))
		out, err := cmd.CombinedOutput()
		assert.Equal(t, runs, err == nil, status)
		assert.Equal(t, runs, strings.Contains(string(out), "the statements"), status)
	}
}
