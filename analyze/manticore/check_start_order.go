package manticore

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkStartOrder reports what the nodes do to each other when all are simply started.
func checkStartOrder(g *group) check.Problems {
	if !g.orderMatters() {
		return g.staysClosed()
	}
	list := g.asking()
	evidence := analyze.Gather(list[:min(len(list), 16)], (*member).nodes)
	cost := "A joining node loses the transactions that the second node does not have."
	if last, lacks := g.behind(); last != nil {
		cost = fmt.Sprintf("If the second node is %s, all nodes lose %s.", last.name(), prose.Count(lacks, "transaction"))
	}
	p := check.New("LWM046", "", evidence,
		"A normal start is unsafe on %s. The first node that you start would wait for its peers. "+
			"The second node would bootstrap a new cluster. Its tables would then overwrite those of "+
			"each node that joins. %s Hosts that boot together can end up as two clusters that both accept writes.",
		prose.Join(names(list)), cost)
	return check.Problems{p.With(rewritten)}
}

// staysClosed reports that no flag helps while the peers are down.
func (g *group) staysClosed() check.Problems {
	stuck := g.asking()
	if len(stuck) == 0 || slices.ContainsFunc(g.members, func(m *member) bool { return m.Dir != "" && m.bootstraps(m.Host.Server.Version) }) {
		return nil // or one of the nodes comes up and lets the others in
	}
	evidence := analyze.Gather(stuck[:min(len(stuck), 16)], (*member).nodes)
	text := "If started now, %s finds no peer: searchd runs and its tables are readable, but it does not join the cluster."
	if g.newestServer().atLeast(checksPeers) {
		text += " --new-cluster and --new-cluster-force do not help. With an empty node list in its manticore.json, a normal start bootstraps the cluster."
	} else {
		text += " Before 28.3.1 the failed start also removes the cluster from manticore.json at the next save, so start nothing until one node is " +
			"bootstrapped."
	}
	return check.Problems{check.New("LWM032", "", evidence, text, prose.Join(names(stuck))).With(rewritten)}
}

// asking returns the members that a plain start leaves to their peers: searchd
// runs, and the cluster depends on who answers.
func (g *group) asking() []*member {
	return slices.DeleteFunc(slices.Clone(g.members), func(m *member) bool {
		return m.Entry == nil || m.Dir == "" || m.Start.Outcome == analyze.Refuses || m.bootstraps(m.Host.Server.Version)
	})
}

// orderMatters reports whether plain starts, one after the other, end in a new
// history: the first node stays closed, the second asks it, takes its answer for
// a list of nodes and begins a cluster. Older servers all stay closed, and so do
// nodes that ask only the one that begins.
func (g *group) orderMatters() bool {
	list := g.asking()
	return slices.ContainsFunc(list, func(m *member) bool {
		return slices.ContainsFunc(list, func(o *member) bool { return o != m && g.asks(m, o) })
	}) && !slices.ContainsFunc(list, func(m *member) bool {
		return m.Host.Server.Exact && !m.Host.Server.Version.atLeast(takesClosed)
	})
}

// asks reports whether the list of nodes of m has the address of o. If that is
// not known, a list of one is that of the node that begins, if one does.
func (g *group) asks(m, o *member) bool {
	if own := o.Host.Addresses; len(own) > 0 {
		return slices.ContainsFunc(m.Entry.Nodes, func(a string) bool { return slices.Contains(own, a) })
	}
	return len(m.peers()) > 1 || !slices.ContainsFunc(g.members, func(b *member) bool { return b.bootstraps(b.Host.Server.Version) })
}

// behind returns the member that holds least, and how many transactions it
// lacks. Nobody is behind if all are equal, or where that is not decided.
func (g *group) behind() (last *member, lacks int64) {
	if !g.verdict.Decided {
		return nil, 0
	}
	most, _ := g.maxima[0].sum()
	for _, m := range g.asking() {
		if have, ok := m.sum(); ok && m.Counts && !hasReplacedTable(m, g.maxima[0]) && most-have > lacks {
			last, lacks = m, most-have
		}
	}
	return last, lacks
}
