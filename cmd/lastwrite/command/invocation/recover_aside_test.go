package invocation

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestScriptIgnoresFilesOfAnEarlierRecovery(t *testing.T) {
	files, err := headsOf(fstest.MapFS{"galera.cache": {}, "galera.cache.before-recovery": {}, "galera.cache.before-recovery.~1~": {}}, ".")
	require.NoError(t, err)
	require.Len(t, files, 1)
	assert.Equal(t, "galera.cache", files[0].Name)
}
