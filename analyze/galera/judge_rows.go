package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// rowState says why an operator would read the tables of a node, and whether lastwrite can.
func rowState(g *state.Group, m *state.Model) analyze.RowState {
	e := m.Engine
	if m.Arbitrator || e == nil {
		return analyze.RowState{NeedServer: true}
	}
	isRefused := e.Refusal != "" && !e.NeedsTables && (!m.Condition.Usable() || len(e.Absent) > 0)
	hasRedoGap := e.Beyond != nil && !m.IsWritingRedo()
	isRefused = isRefused || (e.Missing || hasRedoGap) && m.IsStandalone() // no other copy has its tables
	hasOldLog := ondisk.IsFromMySQL(m.Node.Product) || m.Release() != [2]int{} && m.Release()[0] <= 10 && m.Release()[1] < 5
	base := g.Node(cmp.Or(g.Options.Choose, g.Verdict.Recommended))
	return analyze.RowState{
		MayDiverge: g.MayDiverge(m) || len(g.Relation(m, base).Backfilled) > 0,
		CanCompare: true,
		AreDamaged: isRefused || ondisk.HasMixedFiles(e) || m.Problems.Has(state.DamagedTables) || len(m.CutTables()) > 0,
		NeedServer: hasOldLog && !e.Clean || slices.ContainsFunc(e.Doubts, func(d ondisk.Doubt) bool { return d.Cause() != innodb.PreparedUnknown }),
	}
}
