package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkRenamedDatadir reports a data directory under a name that the server does not use.
func checkRenamedDatadir(g *state.Comparison, m *state.Model) (found check.Problems) {
	if used := m.Node.ServerDirectory(state.NodesOf(g.Nodes)); used != "" {
		return check.Problems{check.New("LWG070", m.Name(), m.StateEvidence(),
			"The server of this host uses %s. To start it on this directory, change datadir first.", used).With(check.Demoted)}
	}
	for _, former := range m.Node.FormerDirectories {
		state := prose.Either(former.Position.History == "", "has no state of a cluster", "ends at seqno "+prose.Number(former.Position.Index))
		found = append(found, check.New("LWG070", m.Name(), m.StateEvidence(),
			"The server uses %s. The host also has %s, which %s. It is not ranked, and the steps do not use it.", former.ServerPath, former.Path, state))
	}

	from := m.Aside()
	if from == "" {
		return found
	}
	home := m.Layout.HostData()
	text := "The server uses " + home + " and would not find it."
	if others := state.Names(lists.Where(g.Besides(m), func(o *state.Model) bool { return o.Aside() == "" })); len(others) > 0 {
		text = "The server uses " + home + ", which is " + prose.Join(others) + ". The host can run only one of them."
	}
	found = append(found, check.New("LWG070", m.Name(), m.StateEvidence(), "The data directory is at %s. %s", from, text).
		With(check.NeedsFix))
	return found
}
