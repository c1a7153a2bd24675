package invocation

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The next attempt replaces these files, and the script would then refuse its own change.
func TestScriptDoesNotWatchTheLeftoversOfSteps(t *testing.T) {
	dir := fstest.MapFS{"open-1": {}, ".incoming": {}, "open-1.recovery-staged": {}, "open-1.before-recovery-1": {}}

	files, err := headsOf(dir, ".")
	require.NoError(t, err)
	require.Len(t, files, 1)
	assert.Equal(t, "open-1", files[0].Name)
}
