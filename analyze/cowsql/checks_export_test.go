package cowsql

import (
	"testing"

	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
)

// AddCheck implements plantest.Family.
func AddCheck(t *testing.T, run func(node string) check.Problems) {
	plantest.Append(t, &checks.NodeChecks, func(_ *state.Parting, m *state.Member) check.Problems { return run(m.Name()) })
}
