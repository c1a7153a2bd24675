package command_test

import (
	"fmt"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
)

// TestLackOfDescriptorsIsNoDamage lets the opens fail at ever later points, until none does.
func TestLackOfDescriptorsIsNoDamage(t *testing.T) {
	fixtures.FullTier(t)
	program, f := build.Program(t), unpackFolder(t)
	for limit := 12; ; limit++ {
		require.Less(t, limit, 100)
		script := fmt.Sprintf(`ulimit -n %d; exec "$@"`, limit)
		cmd := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", program, "verify", "--as-of", "end", f.dir)
		output, err := cmd.CombinedOutput()
		require.NotRegexp(t, "BAD|FAILED|damaged", string(output), limit)
		if err == nil {
			require.Greater(t, limit, 12, "no open has failed")
			return
		}
	}
}

// TestVerifyTellsUnreadFromMissingFiles puts a pipe in the place of a file, which not even root reads.
func TestVerifyTellsUnreadFromMissingFiles(t *testing.T) {
	original := unpackFolder(t)
	for _, file := range []string{"full/shop/orders.ibd", "full/ibdata1"} {
		f := original.link(t)
		f.remove("inc1", "inc2", "binlogs", file)
		status, output := f.run(nil, "verify", f.dir)
		assert.Equal(t, invocation.ExitFindings, status, output)
		require.NoError(t, syscall.Mkfifo(f.path(file), 0o600))
		status, output = f.run(nil, "verify", f.dir)
		assert.Equal(t, invocation.ExitIncomplete, status, output)
		assert.NotContains(t, output, "BAD")
	}
}
