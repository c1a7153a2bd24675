package harms

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A check asserts one property of a result. It reads fields, commands and written files rather than sentences.
type check func(*testing.T, *result)

type checks []check

func answers(kind string) check {
	return func(t *testing.T, r *result) { assert.Equal(t, kind, r.Answer.Kind) }
}

func finds(id string) check {
	return func(t *testing.T, r *result) { assert.Contains(t, r.Findings, struct{ ID string }{id}) }
}

func waitsFor(members ...string) check {
	return func(t *testing.T, r *result) { assert.Subset(t, r.Answer.WaitsFor, members) }
}

// admitsLoss accepts a stated loss, an unknown one, and a denial with a condition.
func admitsLoss(t *testing.T, r *result) {
	loses := r.Answer.Loses
	assert.False(t, loses.Known && loses.Kind == "nothing", loses.Text)
}

func deniesLoss(t *testing.T, r *result) {
	t.Helper()
	assert.True(t, r.Answer.Loses.Known)
	assert.Empty(t, r.Plans[0].Loses)
}

func admitsEarlierLoss(t *testing.T, r *result) {
	assert.NotEmpty(t, r.Answer.Loses.Earlier, r.Answer.Loses.Text)
}

// countsLoss requires that one loss of a plan has at least the measured number of entries.
func countsLoss(planID string, measured int) check {
	return func(t *testing.T, r *result) {
		i := slices.IndexFunc(r.Plans, func(p plan) bool { return p.ID == planID })
		require.NotEqual(t, -1, i, "no plan %s", planID)

		largest := 0
		for _, loss := range r.Plans[i].Loses {
			largest = max(largest, loss.Entries)
		}
		assert.GreaterOrEqual(t, largest, measured)
	}
}

func continuesFrom(node string) check {
	return func(t *testing.T, r *result) {
		require.NotEmpty(t, r.Plans)
		assert.Equal(t, node, r.Plans[0].Base)
		assert.NotContains(t, []string{"choose", "wait"}, r.Answer.Kind)
	}
}

func keeps(nodes ...string) check { return hasFate(nodes, "kept") }

func replaces(nodes ...string) check {
	return hasFate(nodes, "resynced", "emptied", "reset", "rebuilt")
}

func leavesAlone(nodes ...string) check {
	return func(t *testing.T, r *result) {
		hasFate(nodes, "unused")(t, r)
		for _, node := range nodes {
			neverRuns(node, `\b(mv|rm|sed|start)\b`)(t, r)
		}
	}
}

func keepsServing(nodes ...string) check {
	return func(t *testing.T, r *result) {
		keeps(nodes...)(t, r)
		for _, node := range nodes {
			neverRuns(node, `(systemctl|docker) (stop|restart|kill|mask)`)(t, r)
		}
	}
}

// hasFate requires that the default plan gives each node one of the allowed fates.
func hasFate(nodes []string, allowed ...string) check {
	return func(t *testing.T, r *result) {
		require.NotEmpty(t, r.Plans)
		fates := map[string]string{}
		for _, f := range r.Plans[0].Fates {
			fates[f.Node] = f.Fate
		}

		for _, node := range nodes {
			assert.Contains(t, allowed, fates[node], node)
		}
	}
}
