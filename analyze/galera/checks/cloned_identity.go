package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkClonedIdentity reports a node that does not join, and whose gvwstate.dat has the identity of a serving member.
// It can wait as non-Primary without logging an error (measured with MariaDB 11.8).
func checkClonedIdentity(g *state.Comparison, m *state.Model) check.Problems {
	last := m.Node.Observed.Last
	original := lists.First(g.Nodes, func(o *state.Model) bool { return o.IsPrimary() && state.SameProcess(m, o) })
	if original == nil || m.IsUp() || last == nil || last.WasUp {
		return nil
	}
	lead := fmt.Sprintf("%s cannot join: its gvwstate.dat has the identity of %s, which serves.", m.Name(), original.Name())
	p := check.New("LWG021", m.Name(), m.At(m.View.MyUUIDField.Span, m.View.MyUUID.String()), "%s Its directory was probably cloned.", lead)
	p.Lead = lead
	p.Remedy = "Rename gvwstate.dat in the data directory, while this server is stopped."
	p.OnlyBlocksStart = true
	return check.Problems{p}
}
