package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkStartOrder reports what the nodes do to each other when all are simply started.
func checkStartOrder(g *state.Group) check.Problems {
	if !OrderMatters(g) {
		return staysClosed(g)
	}
	list := Asking(g)
	evidence := analyze.Gather(list[:min(len(list), 16)], (*state.Member).Nodes)
	if OnlyErases(g) {
		return check.Problems{check.New("LWM064", "", evidence,
			"Normal starts do not bring the cluster up: %s would all stay closed. Each node but the first can delete its grastate.dat and "+
				"galera.cache, and with them its position and its last write sets. The tables are not changed.",
			prose.Join(state.Names(list))).With(state.Rewritten)}
	}

	cost := "A joining node loses the transactions that the second node does not have."
	if last, lacks := Behind(g); last != nil {
		cost = fmt.Sprintf("If the second node is %s, all nodes lose %s.", last.NodeName(), prose.Count(lacks, "transaction"))
	}
	p := check.New("LWM046", "", evidence,
		"A normal start is unsafe on %s. The first node that you start would wait for its peers. "+
			"The second node would bootstrap a new cluster. Its tables would then overwrite those of "+
			"each node that joins. %s Hosts that boot together can end up as two clusters that both accept writes.",
		prose.Join(state.Names(list)), cost)
	return check.Problems{p.With(state.Rewritten)}
}

// staysClosed reports that no flag helps while the peers are down.
func staysClosed(g *state.Group) check.Problems {
	stuck := Asking(g)
	if len(stuck) == 0 || slices.ContainsFunc(g.Members, func(m *state.Member) bool { return m.Dir != "" && m.Bootstraps(m.Host.Server.Version) }) {
		return nil // or one of the nodes comes up and lets the others in
	}
	evidence := analyze.Gather(stuck[:min(len(stuck), 16)], (*state.Member).Nodes)
	text := "If started now, %s finds no peer: searchd runs and its tables are readable, but it does not join the cluster."
	const withoutList = " With an empty node list in its manticore.json, a normal start bootstraps the cluster."
	switch server := g.NewestServer(); {
	case server.AtLeast(ondisk.StartsAlone):
		text += withoutList
	case server.AtLeast(ondisk.ChecksPeers):
		text += " Before 32.0.2, --new-cluster and --new-cluster-force do not help." + withoutList
	default:
		text += " Before 28.3.1 the failed start also removes the cluster from manticore.json at the next save, so start nothing until one node is " +
			"bootstrapped."
	}
	return check.Problems{check.New("LWM032", "", evidence, text, prose.Join(state.Names(stuck))).With(state.Rewritten)}
}

// Asking returns the members that a plain start leaves to their peers: searchd
// runs, and the cluster depends on who answers.
func Asking(g *state.Group) []*state.Member {
	return slices.DeleteFunc(slices.Clone(g.Members), func(m *state.Member) bool {
		return m.Entry == nil || m.Dir == "" || m.Start.Outcome == analyze.Refuses || m.Bootstraps(m.Host.Server.Version)
	})
}

// OrderMatters reports whether plain starts, one after the other, end in a new
// history: the first node stays closed, the second asks it, takes its answer for
// a list of nodes and begins a cluster. Older servers all stay closed, and so do
// nodes that ask only the one that begins.
func OrderMatters(g *state.Group) bool {
	list := Asking(g)
	return slices.ContainsFunc(list, func(m *state.Member) bool {
		return slices.ContainsFunc(list, func(o *state.Member) bool { return o != m && asks(g, m, o) })
	}) && !slices.ContainsFunc(list, func(m *state.Member) bool {
		return m.Host.Server.Exact && !m.Host.Server.Version.AtLeast(ondisk.TakesClosed)
	})
}

// OnlyErases reports whether the nodes for which the OrderMatters are all of a release that erases their state instead.
func OnlyErases(g *state.Group) bool {
	return !slices.ContainsFunc(Asking(g), func(m *state.Member) bool { return !m.Host.Server.Version.AtLeast(ondisk.StaysClosed) })
}

// asks reports whether the list of nodes of m has the address of o. If that is
// not known, a list of one is that of the node that begins, if one does.
func asks(g *state.Group, m, o *state.Member) bool {
	if own := o.Host.Addresses; len(own) > 0 {
		return slices.ContainsFunc(m.Entry.Nodes, func(a string) bool { return slices.Contains(own, a) })
	}
	return len(m.Peers()) > 1 || !slices.ContainsFunc(g.Members, func(b *state.Member) bool { return b.Bootstraps(b.Host.Server.Version) })
}

// Behind returns the member that holds least, and how many transactions it
// lacks. Nobody is behind if all are equal, or where that is not decided.
func Behind(g *state.Group) (last *state.Member, lacks int64) {
	if !g.Verdict.Decided {
		return nil, 0
	}
	most, _ := g.Maxima[0].Sum()
	for _, m := range Asking(g) {
		if have, ok := m.Sum(); ok && m.Counts && !state.HasReplacedTable(m, g.Maxima[0]) && most-have > lacks {
			last, lacks = m, most-have
		}
	}
	return last, lacks
}
