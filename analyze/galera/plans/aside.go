package plans

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// givesWay reports whether another directory of m's host is used when w forms the
// cluster: w itself, else the one where the server looks.
func givesWay(g *state.Group, m, w *state.Model) bool {
	others := g.Besides(m)
	switch {
	case m != w && hasSuccessor(g, m):
		return true
	case len(others) == 0 || m == w:
		return false
	case slices.Contains(others, w):
		return true
	}
	return m.Aside() != "" && (slices.ContainsFunc(others, func(o *state.Model) bool { return o.Aside() == "" }) || others[0].Name() < m.Name())
}

// broughtBack gives the directories that are used the name under which the server
// looks for them.
func broughtBack(g *state.Group, actions []nodeAction) []recovery.Action {
	var out []recovery.Action
	for _, a := range actions {
		from := a.Aside()
		if from == "" || a.Idle {
			continue
		}
		h := a.Host()
		unchanged := provider.SeqnoGuard(a.Model.State, path.Join(from, "grastate.dat"))
		inPlace := lists.First(g.Besides(a.Model), func(o *state.Model) bool { return o.Aside() == "" })
		guards := unchanged
		if inPlace != nil && !inPlace.Node.Running {
			guards = slices.Concat(unchanged, stateGuards(inPlace, h))
		}
		if inPlace != nil || a.Dirs[path.Join(path.Dir(a.Data), path.Base(h.Data))] {
			out = append(out, do.SetAside{Path: h.Data, Why: "the server would start on this directory, which does " +
				"not have the data", Guards: guards}.On(h))
		}
		out = append(out, do.Rename{Path: from, To: h.Data, Why: "the server expects its data under this name", Guards: unchanged}.On(h))
	}
	return out
}

func hasSuccessor(g *state.Group, m *state.Model) bool {
	return m.Node.Successor(state.NodesOf(g.Nodes)) != nil
}
