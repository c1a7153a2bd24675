package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func isFormingStop(c analyze.Command) bool {
	return c.LetsServerWrite() && c.Server() == analyze.Stops
}

func TestStopOrderInEveryEnvironment(t *testing.T) {
	for _, name := range recovery.Kinds() {
		kind := recovery.Kind(name)
		for _, isSeenWaiting := range []bool{true, false} {
			if kind.UsesSnaps() {
				continue
			}
			nodes := lists.Map(staleFirst(t), func(m maker) maker {
				m.Node.Host = name
				if isSeenWaiting {
					return m.with(waiting)
				}
				m.Node.Observed = analyze.Observation{} // a plain copy
				return m
			})

			plans := judged(t, analyze.Options{Host: name}, nodes...)[0].Plans
			p := plans[len(plans)-1]
			stop := lists.First(p.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Stops })
			assert.False(t, slices.ContainsFunc(p.Commands, isFormingStop), name)
			if kind.HasAgent() || kind.HasPods() {
				assert.False(t, stop.Spec.Traits.Has(step.InTurn), name)
				continue
			}
			assert.Equal(t, []string{"n2", "n1", "n3"}, nodesWith(p, analyze.Stops), name)
			assert.True(t, stop.Spec.Traits.Has(step.InTurn), name)
		}
	}
}

func TestStopThatFormsTheClusterIsThePointOfNoReturn(t *testing.T) {
	for waiters, forms := range map[int]bool{3: true, 2: false} {
		nodes := staleFirst(t)
		for _, m := range nodes[:waiters] {
			m.with(waiting)
		}
		c := judged(t, analyze.Options{}, nodes...)[0]
		for _, n := range c.Nodes {
			n.Bundled, n.Rows.AreDamaged = true, true // so that they need a backup
		}
		answer.Answer(&c, nil, "", false)

		commands := c.Plans[0].Procedure.Commands
		final := slices.IndexFunc(commands, func(c analyze.Command) bool { return c.NoReturn })
		require.Positive(t, final)
		assert.Equal(t, forms, isFormingStop(commands[final]))
		assert.True(t, slices.ContainsFunc(commands[:final], func(c analyze.Command) bool { return c.IsBackup }))
	}
}
