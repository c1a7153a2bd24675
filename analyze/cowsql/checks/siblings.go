package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkLocation reports that the best data of a node is in a directory that its server does not open.
func checkLocation(_ *state.Parting, m *state.Member) check.Problems {
	if m.Home() == m.Data {
		return nil
	}
	return check.Problems{raftDamage(m, "LWC095", m.Itself(state.Position(m.Node.Position)),
		"The most complete usable data is in %s, but the server opens only %s.", m.Data, m.Home())}
}

// UnusedSibling reports a directory of the host that the first plan does not continue from. otherPlan keeps it, if it has data of its own.
func UnusedSibling(sibling *state.Model, otherPlan string) analyze.Finding {
	m := &state.Member{Model: sibling}
	p := check.New("LWC067", m.Name(), m.Itself(state.Position(m.Node.Position)), "%s is another state of this server's database, and not a node.", m.SourceName())
	if otherPlan != "" {
		p.Severity = analyze.Warning
		p.Detail = fmt.Sprintf("%s has data that the first plan does not keep. To continue from it instead, add --plan %s.", m.SourceName(), otherPlan)
	}
	return p.Finding
}
