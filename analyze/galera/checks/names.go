package checks

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkExchangedNames reports the copies that are named after another member than the one whose files they have.
func checkExchangedNames(g *state.Group) check.Problems {
	found := lists.Map(g.ExchangedCopies(), misnamedCopy)

	// Otherwise the page would ask for a member that it also lists.
	for _, missing := range g.Missing {
		m := g.Node(missing.Name)
		if m == nil {
			continue
		}
		if _, name := m.Self(); name != "" && name != m.Name() {
			p := misnamedCopy(m)
			p.Severity = analyze.Warning
			p.Lead = fmt.Sprintf("The copy named %s has the files of %s. Rename it.", m.Name(), name)
			found = append(found, p)
		}
	}
	return found
}

func misnamedCopy(m *state.Model) check.Problem {
	_, name := m.Self()
	evidence := m.Whole(cmp.Or(m.Log.File, m.Layout.Cache), name)
	if option := m.Layout.Server.NodeName; option.V != "" {
		evidence = m.At(option.At, "wsrep_node_name")
	}
	return check.New("LWG187", m.Name(), evidence,
		"The copy is named %s, but its wsrep_node_name is %s. A step for %[1]s would run on the wrong host.", m.Name(), name)
}
