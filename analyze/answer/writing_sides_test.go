package answer

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestTheSideToClose(t *testing.T) {
	pair, single := []string{"a", "b"}, []string{"c"}
	wrote := func(ofPair, ofSingle uint64) []analyze.ForkSide {
		return []analyze.ForkSide{{Nodes: pair, Transactions: ofPair}, {Nodes: single, Transactions: ofSingle}}
	}

	for name, tt := range map[string]struct {
		sides [][]string
		forks []analyze.ForkSide
		base  string // of a plan that was chosen
		want  []string
	}{
		"one side":                   {[][]string{pair}, wrote(5, 9), "", nil},
		"the minority":               {[][]string{pair, single}, wrote(5, 9), "", single},
		"without counts":             {[][]string{single, pair}, nil, "", single},
		"a majority without clients": {[][]string{pair, single}, wrote(0, 9), "", pair},
		"equal sizes":                {[][]string{{"a"}, single}, wrote(5, 9), "", []string{"a"}},
		"the chosen side stays":      {[][]string{pair, single}, wrote(5, 9), "c", pair},
	} {
		c := &analyze.Cluster{WritingSides: tt.sides, Sides: tt.forks, Plans: []analyze.Plan{{Base: tt.base}}}
		kind := analyze.Choose
		if tt.base != "" {
			kind = analyze.Edit
		}
		assert.Equal(t, tt.want, nodesToClose(c, kind), name)
	}
}
