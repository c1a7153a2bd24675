package wesql

import (
	"testing"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/wesql/checks"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
)

// AddCheck implements plantest.Family.
func AddCheck(t *testing.T, run func(node string) check.Problems) {
	plantest.Append(t, &checks.ServerChecks, func(_ *state.Membership, m *ondisk.Model) check.Problems { return run(m.Name) })
	plantest.Append(t, &checks.PlainChecks, func(_ *state.Membership, m *ondisk.Model) check.Problems { return run(m.Name) })
}
