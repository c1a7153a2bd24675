package command_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// The script asks the base whether it can still send an IST, and starts no node whose seqno it lacks.
func TestNodesThatTakeTurnsAreJoiners(t *testing.T) {
	collection := fixtures.StoredCase{Archive: "testdata/two-nodes-beside-a-serving-one.tar.zst"}.Unpack(t)
	script := filepath.Join(t.TempDir(), "recover.sh")
	_, stderr, status := run(0, "plan", filepath.Join(collection, "incident"), "-o", script)
	require.Zero(t, status, stderr)

	text, err := os.ReadFile(script)
	require.NoError(t, err)
	for _, line := range []string{"\njoiners='1 2'", "\nist_steps='1 1'", "\n\tist_seqno=718\n", "\n\tist_seqno=719\n"} {
		assert.Contains(t, string(text), line)
	}
}
