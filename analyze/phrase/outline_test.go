package phrase_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func outlineOf(actions ...recovery.Action) []phrase.OutlineRow {
	return phrase.Outline(phrase.Sequence(recovery.Commands(actions)))
}

func TestOutlineNamesFilesByTheirKind(t *testing.T) {
	h := recovery.NewHost("n1", "incus", "", "", "")
	rows := outlineOf(
		recovery.Action{Op: recovery.SetAside, Host: h, Path: h.Data + "/0000000000000002-0000000000000041"},
		recovery.Action{Op: recovery.Cut, Host: h, Path: h.Data + "/open-3", Size: 8},
		recovery.Action{Op: recovery.Remove, Host: h, Path: h.Data + "/snapshot-1-320-3583728.meta"},
	)
	require.Len(t, rows, 1)
	assert.NotRegexp(t, `\d`, rows[0].What)
	assert.Equal(t, "change the log and a snapshot", rows[0].Brief)
}

func TestOutlineKeepsTheOrderOfStarts(t *testing.T) {
	hosts := lists.Map([]string{"n1", "n2"}, func(name string) *recovery.Host { return recovery.NewHost(name, "mariadb", "", "", "") })
	for order, want := range map[analyze.StartOrder]string{
		analyze.AllTogether: "start the service, all together",
		analyze.OneAtATime:  "start the service, one at a time in this order",
		analyze.InAnyOrder:  "start the service",
	} {
		rows := outlineOf(recovery.Each(hosts, recovery.Action{Op: recovery.Start, Order: order})...)
		require.Len(t, rows, 1)
		assert.Equal(t, want, rows[0].What)
	}
}

func TestInterruptedStepIsMarkedAsContinued(t *testing.T) {
	steps := phrase.Sequence([]analyze.Command{
		{Node: "n1", Run: "true", Does: "stop the service", Step: 1},
		{Run: "true", Repairs: true},
		{Node: "n1", Run: "true", Does: "start the service", Step: 1},
	})
	require.Len(t, steps, 3)
	assert.NotContains(t, steps[0].What, "continue")
	assert.Contains(t, steps[2].What, "continue step 1")
	assert.Contains(t, phrase.Outline(steps)[2].What, "continued")
}

func TestBriefOutlineKeepsABackupBeforeItsChange(t *testing.T) {
	change := analyze.Command{Node: "n1", Run: "true", Does: "edit", Changes: true, Step: 1}
	backup := analyze.Command{Node: "n1", Run: "true", Does: "back up", Step: 1}
	rows := phrase.Outline(phrase.Sequence([]analyze.Command{change, backup, change, change}))
	require.Len(t, rows, 1)
	assert.Equal(t, "edit; back up; edit", rows[0].What)
	assert.Equal(t, "edit; back up; make 2 changes to the files", rows[0].Brief)
}

func TestJointStartInSeveralRowsKeepsItsOrder(t *testing.T) {
	start := func(node, does string) recovery.Action {
		return recovery.Action{Op: recovery.Start, Host: recovery.NewHost(node, "mariadb", "", "", ""), Order: analyze.AllTogether, Does: does, Why: does}
	}
	rows := outlineOf(start("n1", "start this"), start("n2", "start that"))
	require.Len(t, rows, 2)
	assert.Contains(t, rows[0].What, "together")
	assert.Contains(t, rows[1].What, "together")
	assert.NotContains(t, outlineOf(start("n1", "start this"))[0].What, "together")
}
