//go:build unix

package recovery_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TestGuardedEdits: an edit of a file that is no longer as analyzed fails, says so, and
// changes nothing.
func TestGuardedEdits(t *testing.T) {
	for name, test := range map[string]struct {
		guard           recovery.Guard
		analyzed, later string
	}{
		"a clean shutdown since": {recovery.HasValue("", "seqno", "-1"), "seqno:   -1\n", "seqno:   6300\n"},
		"a longer number":        {recovery.HasValue("", "seqno", "63"), "seqno:\t63\r\n", "seqno:   6300\n"},
		"another view":           {recovery.HasText("", "b253-eafe 3"), "view_id: 3 b253-eafe 3\nseqno: 1\n", "view_id: 3 b253-eafe 31\nseqno: 1\n"},
		"a damaged file":         {recovery.LacksNumber("", "seqno"), "seqno:   1x\n", "seqno:   -1\n"},
		"a file that grew":       {recovery.HasSize("", 9), "seqno: 1\n", "seqno: 12\n"},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "it's here")
			edit := recovery.Action{Op: recovery.Edit, Host: &recovery.Host{}, Path: file, Lines: []string{"seqno: 4441"}, Guards: []recovery.Guard{test.guard}}
			for content, edited := range map[string]bool{test.analyzed: true, test.later: false} {
				require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
				out, err := exec.Command("sh", "-c", recovery.Commands([]recovery.Action{edit})[0].Run).CombinedOutput()
				now, _ := os.ReadFile(file)
				if edited {
					require.NoError(t, err, "%s", out)
					assert.Contains(t, string(now), "4441")
					continue
				}
				require.Error(t, err)
				assert.Equal(t, "STOP: analyze again\n", string(out))
				assert.Equal(t, content, string(now))
			}
		})
	}
}

// TestDirectoryIsPlacedByRename: the repaired directory replaces an empty one that a server
// has made, and never one with content.
func TestDirectoryIsPlacedByRename(t *testing.T) {
	dir := t.TempDir()
	live := filepath.Join(dir, "global")
	for _, d := range []string{live, filepath.Join(dir, "OUT/n1"), filepath.Join(dir, "bin")} {
		require.NoError(t, os.MkdirAll(d, 0o700))
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "bin/sync"), []byte("#!/bin/sh\n"), 0o700))
	place := func(content string) error {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "OUT/n1/metadata1"), []byte(content), 0o600))
		line := recovery.Commands([]recovery.Action{{Op: recovery.PlaceTree, Host: &recovery.Host{}, Path: live, From: "n1"}})[0].Run
		cmd := exec.Command("sh", "-c", "PATH=bin:$PATH; "+line)
		cmd.Dir = dir
		return cmd.Run()
	}
	require.NoError(t, place("first"))
	require.Error(t, place("second"))
	now, err := os.ReadFile(filepath.Join(live, "metadata1"))
	require.NoError(t, err)
	assert.Equal(t, "first", string(now))
}
