package invocation

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAnArchivedRedoLogShowsThatAServerHasRun(t *testing.T) {
	assert.True(t, Tells("mysql/ib_0000000000003000.log"))
	assert.False(t, Tells("mysql/slow.log"))
}
