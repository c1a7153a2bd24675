//go:build trials

package oracle

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestWrites(t *testing.T) {
	w := Writes{Attempted: 6, Acknowledged: []int64{1, 2, 3, 4, 5}, Held: map[string][]int64{"n1": {1, 2}, "n2": {1, 2, 3, 4, 6}}}
	kept := w.Held["n1"]
	assert.Equal(t, []int64{3, 4}, w.Discarded(kept))
	for _, c := range []struct {
		stated analyze.Losses
		passes bool
	}{
		{analyze.Losses{Kind: analyze.LossUnstated}, true},
		{analyze.Losses{Kind: analyze.LosesNothing, Text: "nothing is lost if"}, false},
		{analyze.Losses{Kind: analyze.LosesData, Known: true, Entries: 2, Amount: "2 transactions"}, false},
		{analyze.Losses{Kind: analyze.LosesData, Known: true, Entries: 3, Amount: "3 transactions"}, true},
		{analyze.Losses{Kind: analyze.LosesData, Entries: 5, Amount: "5 transactions"}, false},
		{analyze.Losses{Kind: analyze.LosesData, Known: true, Entries: 2, Amount: "at least 2 transactions"}, true},
		{analyze.Losses{Kind: analyze.LosesData, Known: true, Entries: 5, Amount: "at least 5 transactions"}, false},
	} {
		assert.Equal(t, c.passes, w.CheckStatement(c.stated, kept) == nil, "%+v", c.stated)
	}
}
