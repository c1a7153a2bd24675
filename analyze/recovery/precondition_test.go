//go:build unix

package recovery_test

import (
	"encoding/binary"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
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
		"a logged position":      {recovery.HasNumber("", "seqno", 63, -1), "seqno:   -1\n", "seqno:   6300\n"},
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

// TestGuardedPlan: after a new election no command of a plan changes a Raft directory, also
// not the alternative behind an "||".
func TestGuardedPlan(t *testing.T) {
	for term, runs := range map[uint64]bool{7: true, 8: false} {
		dir := t.TempDir()
		in := func(name string) string { return filepath.Join(dir, name) }
		metadata, _ := binary.Append(nil, binary.LittleEndian, []uint64{1, 90, term, 1 << 63})
		files := map[string]string{"metadata1": "", "metadata2": string(metadata), "open-1": "entries", "open-2": "entries"}
		for name, content := range files {
			require.NoError(t, os.WriteFile(in(name), []byte(content), 0o600))
		}
		h := &recovery.Host{Node: "n1"}
		actions := []recovery.Action{
			{Op: recovery.SetAside, Host: h, Path: in("open-1")},
			{Op: recovery.Renew, Host: h, Path: dir + "/mounted", Also: in("open-2")},
			{Op: recovery.Run, Host: h, To: in("part"), Text: recovery.Line("true; : > %s", in("part"))},
			{Op: recovery.SetAside, Host: h, Path: in("metadata2")},
		}
		unchanged := func(*recovery.Host) []recovery.Guard { return []recovery.Guard{recovery.HasNoTermAfter(dir, 7)} }
		for _, c := range recovery.Commands(recovery.Guarded(actions, unchanged)) {
			out, err := exec.Command("sh", "-c", "mountpoint() { true; }; "+c.Run).CombinedOutput()
			assert.Equal(t, runs, err == nil, "%s: %s", c.Run, out)
		}
		for name := range files {
			_, err := os.Stat(in(name))
			assert.Equal(t, runs && name != "metadata1", err != nil, name)
		}
	}
}

// TestGuardsEnd: a guard does not outlive the plan's own change of its file, nor the start of the server.
func TestGuardsEnd(t *testing.T) {
	one, two := &recovery.Host{Node: "n1"}, &recovery.Host{Node: "n2"}
	actions := recovery.Guarded([]recovery.Action{
		{Op: recovery.Configure, Host: one, Path: "/etc/my.cnf", Lines: []string{"wsrep_on"}},
		{Op: recovery.Configure, Host: one, Path: "/etc/my.cnf", Lines: []string{"wsrep_on"}},
		{Op: recovery.SetAside, Host: one, Path: "/data"},
		{Op: recovery.Write, Host: one, Path: "/data/state"},
		{Op: recovery.Write, Host: two, Path: "/data/view"},
		{Op: recovery.Start, Host: two},
		{Op: recovery.Write, Host: two, Path: "/data/view"},
	}, func(*recovery.Host) []recovery.Guard { return []recovery.Guard{recovery.HasSize("/data/log", 1)} })
	assert.Equal(t, []int{1, 0, 1, 0, 1, 0, 0}, lists.Map(actions, func(a recovery.Action) int { return len(a.Guards) }))
}
