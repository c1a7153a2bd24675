package checks

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func checkRecordedDifference(k *state.Ranking, m *state.Member) check.Problems {
	return check.DifferentRows(m.Host.Node, lists.Map(k.Members, func(o *state.Member) *analyze.Node { return o.Host.Node }))
}
