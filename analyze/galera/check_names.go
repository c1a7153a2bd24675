package galera

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// checkExchangedNames reports the copies that are named after another member than the one whose files they have.
func checkExchangedNames(g *group) check.Problems {
	found := lists.Map(g.exchangedCopies(), misnamedCopy)

	// Otherwise the page would ask for a member that it also lists.
	for _, missing := range g.missing {
		m := g.node(missing.Name)
		if m == nil {
			continue
		}
		if _, name := m.self(); name != "" && name != m.name() {
			p := misnamedCopy(m)
			p.Severity = analyze.Warning
			p.Lead = fmt.Sprintf("The copy named %s has the files of %s. Rename it.", m.name(), name)
			found = append(found, p)
		}
	}
	return found
}

func misnamedCopy(m *model) check.Problem {
	_, name := m.self()
	evidence := m.whole(cmp.Or(m.Log.File, m.Layout.Cache), name)
	if option := m.Layout.Server.NodeName; option.V != "" {
		evidence = m.at(option.At, "wsrep_node_name")
	}
	return check.New("LWG187", m.name(), evidence,
		"The copy is named %s, but its wsrep_node_name is %s. A step for %[1]s would run on the wrong host.", m.name(), name)
}
