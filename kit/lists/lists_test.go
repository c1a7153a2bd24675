package lists_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestLists(t *testing.T) {
	even := func(n int) bool { return n%2 == 0 }
	numbers := []int{1, 2, 3, 4}
	assert.Equal(t, []int{2, 4}, lists.Where(numbers, even))
	assert.Equal(t, []int{1, 2, 3, 4}, numbers, "the list stays as it was")
	assert.Equal(t, 2, lists.First(numbers, even))
	assert.Zero(t, lists.First([]int{1}, even))
	assert.Equal(t, []string{"1", "2"}, lists.Map([]int{1, 2}, strconv.Itoa))
	assert.NotNil(t, lists.Map(nil, strconv.Itoa))
	assert.Equal(t, []bool{false, true}, lists.Distinct(numbers, even))
}
