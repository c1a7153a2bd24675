package memo

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestFunc(t *testing.T) {
	calls := 0
	double := Func(func(n int) int { calls++; return 2 * n })

	assert.Equal(t, []int{6, 8, 6}, []int{double(3), double(4), double(3)})
	assert.Equal(t, 2, calls)

	for n := range mostResults {
		double(-n)
	}
	calls = 0
	assert.Equal(t, 6, double(3))
	assert.Equal(t, 1, calls, "it has forgotten")
}
