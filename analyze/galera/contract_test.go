package galera

import (
	"slices"
	"testing"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestEffectContract(t *testing.T) {
	of := func(nodes ...maker) plantest.Case {
		return plantest.Case{Nodes: lists.Map(nodes, func(m maker) *analyze.Node { return m.Node })}
	}
	withFirst := func(change func(*state.Model)) plantest.Case {
		nodes := crashedTogether(t)
		nodes[0].with(change)
		return of(nodes...)
	}
	log := slices.Concat(members("n1", "n2"), writes("w", 20))
	stale := staleFirst(t)
	plantest.AssertContract(t, plantest.Family{
		System: System{},
		AddCheck: func(t *testing.T, run func(string) check.Problems) {
			plantest.Append(t, &checks.NodeChecks, func(_ *state.Comparison, m *state.Model) check.Problems { return run(m.Name()) })
		},
		Equals: of(node(t, "n1", 1, log), node(t, "n2", 1, log)),
		Cases: map[string]plantest.Case{
			"bootstrap":      of(node(t, "n1", 1, log), node(t, "n2", 1, log, writes("a", 2)), node(t, "n3", 1, log, writes("b", 1))),
			"restore-view":   of(crashedTogether(t)...),
			"complete-view":  of(stale[0].with(waiting), stale[1].with(waiting), stale[2]),
			"resync-all":     of(node(t, "n1", 1, log, schema("alter")).crashed(22).in(3, 0, 2).state(zero, -1, false), node(t, "n2", 1, log)),
			"roll-forward":   of(node(t, "n1", 1, log), node(t, "n2", 1, log, rowChanges(3)).with(withoutTable)),
			"restore-backup": of(node(t, "n1", 1, log).with(func(m *state.Model) { m.Backup = &ondisk.Backup{Prepared: true} })),
			"salvage":        of(node(t, "n1", 1, log).with(func(m *state.Model) { m.Engine.Refusal = "damaged" })),
			"rejoin":         of(node(t, "n1", 1, log).state(zero, -1, false).with(func(m *state.Model) { m.SST = "sst_in_progress" })),
			"join-survivors": withFirst(running(analyze.StateServing)),
			"new-uuid":       of(joiningBy(t, "mariabackup")...),
			"standalone":     of(serverWithBadCoordinatorLog(t)),
			"rebuild":        of(servingWithTableOn(t, "n2", "n3")...),
			"force-primary":  withFirst(running(analyze.StateNoQuorum)),
		},
	})
}
