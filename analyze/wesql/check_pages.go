package wesql

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// checkPages reports the damaged tablespaces that a deep run found.
func checkPages(_ *membership, m *model) (found check.Problems) {
	for _, d := range m.pages.damage {
		found = append(found, check.New("LWW140", m.Name, m.file(d.File, d.Quote()),
			"%s is damaged, and neither the doublewrite files nor the redo log can restore it. The server can crash when it reads the damaged part.",
			m.within(d.File)).
			LossUnknown("tables of "+m.Name+" have damaged pages"))
	}
	return found
}

func checkLoggedCorruption(c *membership, m *model) check.Problems {
	return check.LoggedCorruption(m.Node, lists.Map(c.nodes, func(o *model) *analyze.Node { return o.Node }))
}

// checkPlainTablespaces reports a missing or truncated tablespace of a plain MySQL directory.
func checkPlainTablespaces(_ *membership, m *model) check.Problems {
	x := m.Redo.Unwhole
	if x == nil {
		return nil
	}
	return check.Problems{check.New("LWW060", m.Name, m.file(x.File, x.State), "%s is %s.", m.within(x.File), x.State).
		LossUnknown("a tablespace of " + m.Name + " is missing or incomplete")}
}
