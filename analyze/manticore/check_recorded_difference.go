package manticore

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

func checkRecordedDifference(k *ranking, m *member) check.Problems {
	return check.DifferentRows(m.Host.Node, lists.Map(k.members, func(o *member) *analyze.Node { return o.Host.Node }))
}
