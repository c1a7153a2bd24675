package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// checkClonedIdentity reports a node that does not join, and whose gvwstate.dat has the identity of a serving member.
// It can wait as non-Primary without logging an error (measured with MariaDB 11.8).
func checkClonedIdentity(g *comparison, m *model) check.Problems {
	last := m.Node.Observed.Last
	original := lists.First(g.nodes, func(o *model) bool { return o.isPrimary() && sameProcess(m, o) })
	if original == nil || m.isUp() || last == nil || last.WasUp {
		return nil
	}
	lead := fmt.Sprintf("%s cannot join: its gvwstate.dat has the identity of %s, which serves.", m.name(), original.name())
	p := check.New("LWG021", m.name(), m.at(m.View.MyUUIDField.Span, m.View.MyUUID.String()), "%s Its directory was probably cloned.", lead)
	p.Lead = lead
	p.Remedy = "Rename gvwstate.dat in the data directory, while this server is stopped."
	p.OnlyBlocksStart = true
	return check.Problems{p}
}
