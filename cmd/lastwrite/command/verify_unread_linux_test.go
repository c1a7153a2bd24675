package command_test

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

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
