package manticore

import (
	"testing"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/manticore/checks"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
)

// AddCheck implements plantest.Family.
func AddCheck(t *testing.T, run func(node string) check.Problems) {
	plantest.Append(t, &checks.MemberChecks, func(_ *state.Ranking, m *state.Member) check.Problems { return run(m.NodeName()) })
}
