//go:build trials

package oracle

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestCheckLoss(t *testing.T) {
	nothing := analyze.Losses{Known: true, Kind: analyze.LosesNothing}
	counted := analyze.Losses{Known: true, Kind: analyze.LosesData, Entries: 2}
	conditional := analyze.Losses{Kind: analyze.LosesNothing}
	unknown := analyze.Losses{Kind: analyze.LossUnstated}
	for _, c := range []struct {
		name               string
		stated             analyze.Losses
		missing, protected []int
		form               string
		passes             bool
	}{
		{"nothing is lost", nothing, nil, []int{1, 2}, NothingLost, true},
		{"a false nothing is lost", nothing, []int{3}, nil, NothingLost, false},
		{"an exact count", counted, []int{3, 4}, []int{1, 2}, CountedLoss, true},
		{"a count that is too low", counted, []int{3, 4, 5}, nil, CountedLoss, false},
		{"a count of a needless loss", counted, []int{2}, []int{1, 2}, CountedLoss, false},
		{"a condition that the outage broke", conditional, []int{3}, []int{1, 2}, OtherLoss, true},
		{"a condition that held", conditional, []int{3}, []int{1, 2, 3}, OtherLoss, false},
		{"unknown, and the last writes are missing", unknown, []int{3, 4}, []int{1, 2}, OtherLoss, true},
		{"unknown, and all writes are missing", unknown, []int{1, 2, 3, 4}, []int{1, 2}, OtherLoss, false},
	} {
		assert.Equal(t, c.form, FormOf(c.stated), c.name)
		assert.Equal(t, c.passes, CheckLoss(c.stated, c.missing, c.protected) == nil, c.name)
	}
}
