package cowsql

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkLocation reports that the best data of a node is in a directory that its server does not open.
func checkLocation(_ *parting, m *member) check.Problems {
	if m.home() == m.Data {
		return nil
	}
	return check.Problems{m.raftDamage("LWC095", m.itself(position(m.Node.Position)),
		"The most complete usable data is in %s, but the server opens only %s.", m.Data, m.home())}
}

// unusedSibling reports a directory of the host that the first plan does not continue from. otherPlan keeps it, if it has data of its own.
func unusedSibling(sibling *model, otherPlan string) analyze.Finding {
	m := &member{model: sibling}
	p := check.New("LWC067", m.name(), m.itself(position(m.Node.Position)), "%s is another state of this server's database, and not a node.", m.sourceName())
	if otherPlan != "" {
		p.Severity = analyze.Warning
		p.Detail = fmt.Sprintf("%s has data that the first plan does not keep. To continue from it instead, add --plan %s.", m.sourceName(), otherPlan)
	}
	return p.Finding
}
