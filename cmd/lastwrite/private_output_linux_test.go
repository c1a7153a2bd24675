package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// TestOutputIsPrivate runs each kind of writer, as sudo does if the test is root.
func TestOutputIsPrivate(t *testing.T) {
	const sudoUID, sudoGID = 1234, 5678
	raft, galera := fixtures.Open(t, "cowsql", "kill9-under-load").Dir, fixtures.Open(t, "galera", "all-killed-under-load").Dir
	out := t.TempDir()
	for _, args := range [][]string{
		{"analyze", raft, "--redact", "none", "-o", "report.html"},
		{"analyze", raft, "--redact", "strict", "-o", "strict.json"},
		{"bundle", raft, "-o", "ticket.tar.zst"},
		{"diff", filepath.Join(raft, "n1"), filepath.Join(raft, "n2"), "--rows", "-o", "rows.txt"},
		{"plan", raft, "-o", "plan.json"},
		{"plan", galera, "-o", "recover.sh"},
		{"repair", galera, "--plan", "continue-from-node1", "--out", "repaired"},
		{"extract", filepath.Join(raft, "n1"), "--out", "extracted"},
		{"dump", filepath.Join(galera, "node1"), "--out", "dumped"},
		{"verify", filepath.Join(raft, "n1"), "--write-manifest", "manifest.txt", "-o", "prometheus=metrics.prom"},
	} {
		cmd := lastwrite(t, args...)
		cmd.Dir, cmd.Stderr = out, nil
		cmd.Env = append(cmd.Environ(), "SUDO_UID=1234", "SUDO_GID=5678")
		output, _ := cmd.CombinedOutput() // a finding gives status 1
		require.LessOrEqual(t, cmd.ProcessState.ExitCode(), 1, "%s: %s", args, output)
	}

	ordinary := filepath.Join(t.TempDir(), "ordinary")
	require.NoError(t, os.WriteFile(ordinary, nil, 0o666))
	usual, err := os.Stat(ordinary)
	require.NoError(t, err)

	entries, err := os.ReadDir(out)
	require.NoError(t, err)
	require.Len(t, entries, 12)
	require.NoError(t, filepath.Walk(out, func(name string, info fs.FileInfo, err error) error {
		if err != nil || name == out {
			return err
		}
		if info.Name() == "metrics.prom" {
			assert.Equal(t, usual.Mode(), info.Mode(), "a monitor reads the metrics")
			return nil
		}

		assert.Zero(t, info.Mode()&0o077, name)
		if owner := info.Sys().(*syscall.Stat_t); os.Getuid() == 0 {
			assert.Equal(t, [2]uint32{sudoUID, sudoGID}, [2]uint32{owner.Uid, owner.Gid}, name)
		}
		return nil
	}))
}
