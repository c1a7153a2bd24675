package invocation

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPrintedCommandsAvoidTheScriptsOfEarlierOutages(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"recover.sh", "recover-2.sh", "recover-3.sh"} {
		assert.Equal(t, " -o "+name, (&InputOptions{}).Request(nil).ScriptOutput())
		require.NoError(t, os.WriteFile(name, nil, 0o600))
	}
}
