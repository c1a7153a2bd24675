package checks

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkPages reports the damaged tablespaces that a deep run found.
func checkPages(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	for _, d := range m.Pages.Damage {
		found = append(found, check.New("LWW140", m.Name, m.File(d.File, d.Quote()),
			"%s is damaged, and neither the doublewrite files nor the redo log can restore it. The server can crash when it reads the damaged part.",
			m.Within(d.File)).
			LossUnknown("tables of "+m.Name+" have damaged pages"))
	}
	return found
}

func checkLoggedCorruption(c *state.Membership, m *ondisk.Model) check.Problems {
	return check.LoggedCorruption(m.Node, lists.Map(c.Nodes, func(o *ondisk.Model) *analyze.Node { return o.Node }))
}

// checkPlainTablespaces reports a missing or truncated tablespace of a plain MySQL directory.
func checkPlainTablespaces(_ *state.Membership, m *ondisk.Model) check.Problems {
	x := m.Redo.Unwhole
	if x == nil {
		return nil
	}
	return check.Problems{check.New("LWW060", m.Name, m.File(x.File, x.State), "%s is %s.", m.Within(x.File), x.State).
		LossUnknown("a tablespace of " + m.Name + " is missing or incomplete")}
}
