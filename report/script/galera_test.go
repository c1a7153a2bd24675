//go:build unix

package script

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestQuorumFailure: only the latest result of a quorum counts.
func TestQuorumFailure(t *testing.T) {
	const (
		failed  = "[ERROR] WSREP: ./gcs/src/gcs_state_msg.cpp:gcs_state_msg_get_quorum():948: Failed to establish quorum.\n        component  = NON-PRIMARY,\n"
		primary = "[Note] WSREP: Quorum results:\n        component  = PRIMARY,\n"
	)
	for name, test := range map[string]struct {
		log    string
		failed bool
	}{
		"still waiting for peers": {"[Note] WSREP: Non-primary view\n", false},
		"failed":                  {failed, true},
		"failed after a Primary":  {primary + failed, true},
		"Primary after a failure": {failed + primary, false},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "sh", "-c", "protocol=galera; journal() { cat; }; say() { printf '%s\\n' \"$@\"; }\n"+galera+"quorum_failure")
			cmd.Stdin = strings.NewReader(test.log)
			out, err := cmd.CombinedOutput()
			require.NoError(t, err, "%s", out)
			assert.Equal(t, test.failed, strings.Contains(string(out), "failed to establish a quorum"), "%s", out)
		})
	}
}
