package galera

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// givesWay reports whether another directory of m's host is used when w forms the
// cluster: w itself, else the one where the server looks.
func (g *group) givesWay(m, w *model) bool {
	others := g.besides(m)
	switch {
	case m != w && g.hasSuccessor(m):
		return true
	case len(others) == 0 || m == w:
		return false
	case slices.Contains(others, w):
		return true
	}
	return m.aside() != "" && (slices.ContainsFunc(others, func(o *model) bool { return o.aside() == "" }) || others[0].name() < m.name())
}

// broughtBack gives the directories that are used the name under which the server
// looks for them.
func (g *group) broughtBack(actions []nodeAction) []recovery.Action {
	var out []recovery.Action
	for _, a := range actions {
		from := a.aside()
		if from == "" || a.Idle {
			continue
		}
		h := a.host()
		unchanged := provider.SeqnoGuard(a.model.State, path.Join(from, "grastate.dat"))
		inPlace := lists.First(g.besides(a.model), func(o *model) bool { return o.aside() == "" })
		guards := unchanged
		if inPlace != nil && !inPlace.Node.Running {
			guards = slices.Concat(unchanged, inPlace.stateGuards(h))
		}
		if inPlace != nil || a.Dirs[path.Join(path.Dir(a.Data), path.Base(h.Data))] {
			out = append(out, do.SetAside{Path: h.Data, Why: "the server would start on this directory, which does " +
				"not have the data", Guards: guards}.On(h))
		}
		out = append(out, do.Rename{Path: from, To: h.Data, Why: "the server expects its data under this name", Guards: unchanged}.On(h))
	}
	return out
}

func (g *group) hasSuccessor(m *model) bool { return m.Node.Successor(nodesOf(g.nodes)) != nil }
