package repair_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/repair"
)

func TestChangedInputOfEqualSizeIsNotTheSame(t *testing.T) {
	planned := repair.Digest{Size: 7, SHA256: "aa", Modified: "monday"}
	assert.True(t, planned.Same(repair.Digest{Size: 7, SHA256: "aa", Modified: "tuesday"}))
	assert.False(t, planned.Same(repair.Digest{Size: 7, SHA256: "bb", Modified: "monday"}))
	assert.False(t, planned.Same(repair.Digest{Size: 7, Modified: "tuesday"}))
	assert.False(t, planned.Same(repair.Digest{Size: 8, Modified: "monday"}))
	unhashed := repair.Digest{Size: 7, Modified: "monday"}
	assert.True(t, planned.Same(unhashed))
	assert.True(t, unhashed.Same(planned))
}
