package bound

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFloorIsNoPosition(t *testing.T) {
	floor := AtLeast(711)
	assert.False(t, reflect.TypeOf(floor).Comparable())
	assert.Equal(t, "at least 711", fmt.Sprint(floor))
	assert.False(t, floor.Covers(Ceiling{}), "a node without a ceiling may be anywhere")
	assert.False(t, floor.IsAbove(Ceiling{}))
	assert.True(t, floor.Covers(At(711)))
	assert.False(t, floor.IsAbove(At(711)))
	assert.True(t, floor.IsAbove(At(710)))
}
