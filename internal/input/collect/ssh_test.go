//go:build unix

package collect

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestJumpHostLoginsTakeTurns: a jump host may ask for a password in spite of BatchMode, and two prompts must not share the terminal.
func TestJumpHostLoginsTakeTurns(t *testing.T) {
	const mock = `#!/bin/sh
case $1 in
-G) echo proxyjump bastion ;;
-T) echo prompt >>"$0.log"; sleep 0.1; echo answer >>"$0.log" ;;
esac
`
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "ssh"), []byte(mock), 0o700))
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	var targets []Target
	for _, host := range []string{"a.invalid", "b.invalid", "c.invalid"} {
		target, err := SSHTarget(host, nil)
		require.NoError(t, err)
		targets = append(targets, target)
	}
	_, err := Run(t.Context(), filepath.Join(dir, "out"), targets, Options{Prompts: true, Waiting: func([]string) {}, Done: func(Record) {}})
	require.NoError(t, err)
	log, err := os.ReadFile(filepath.Join(dir, "ssh.log"))
	require.NoError(t, err)
	assert.Equal(t, strings.Repeat("prompt\nanswer\n", len(targets)), string(log))
}
