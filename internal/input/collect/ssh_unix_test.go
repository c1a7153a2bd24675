//go:build unix

package collect

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOnlyAHostThatAcceptsTheConnectionGetsMoreTime(t *testing.T) {
	const ssh = `#!/bin/sh
[ "$1" = -T ] || exit 0
echo "$3" >>"$0.calls"
echo "$FAILURE" >&2
exit 255
`
	for failure, want := range map[string]string{
		"ssh: connect to host db1 port 22: Connection timed out": "ConnectTimeout=4\n",
		"Connection timed out during banner exchange":            "ConnectTimeout=4\nConnectTimeout=15\n",
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "ssh"), []byte(ssh), 0o700))
		t.Setenv("PATH", dir)
		t.Setenv("FAILURE", failure)

		target, err := SSHTarget("db1", nil)
		require.NoError(t, err)
		_, err = target.collect(t.Context(), dir, Options{}, false)
		require.EqualError(t, err, failure)

		calls, err := os.ReadFile(filepath.Join(dir, "ssh.calls"))
		require.NoError(t, err)
		assert.Equal(t, want, string(calls))
	}
}
