package manticore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// checkPlainStarts reports the members whose plain start bootstraps the cluster, or tries to.
func checkPlainStarts(g *group) (found check.Problems) {
	for _, m := range g.members {
		if m.Dir != "" && m.bootstraps(m.Host.Server.Version) {
			found = append(found, g.describeBootstrap(m).With(rewritten))
		}
	}
	return found
}

func (g *group) describeBootstrap(m *member) check.Problem {
	h := m.Host
	evidence := h.at(m.Entry.Span, fmt.Sprintf("%s in nodes", prose.Count(len(m.Entry.Nodes), "address")))
	if m.Entry.NodesAt.Length > 0 {
		evidence = h.at(m.Entry.NodesAt, prose.Join(m.Entry.Nodes))
	}
	evidence = append(evidence, m.state("safe_to_bootstrap")...)
	switch {
	case m.safe() && g.verdict.Decided && !slices.Contains(g.maxima, m):
		return check.New("LWM034", h.Name, evidence,
			"manticore.json lists no other node and safe_to_bootstrap is 1, so a normal start bootstraps the cluster from this node's stale data. "+
				"%s would then lose the newer transactions. Start this node last.", prose.Join(names(g.maxima)))
	case m.safe():
		uuid := "The state UUID is kept."
		if !m.clean() && m.Memory == nil {
			uuid = "It creates a new state UUID, so every other node needs an SST."
		}
		return check.New("LWM035", h.Name, evidence,
			"The cluster has no other member, so systemctl start manticore brings it up without any flag. %s", uuid)
	case m.clean() && len(m.Entry.Nodes) == 0:
		return check.New("LWM033", h.Name, append(evidence, m.state("seqno")...),
			"Galera refuses both a normal start and --new-cluster, and the attempt permanently overwrites the valid %s with -1. "+
				"Set safe_to_bootstrap to 1 first, or start this node last.", prose.Seqno(m.State.Seqno))
	}
	return check.New("LWM033", h.Name, evidence,
		"Galera refuses both a normal start and --new-cluster because safe_to_bootstrap is 0, so the cluster does not come up.")
}

// checkLargestSeqno reports that the manual's rule, to take the largest seqno, would lose data.
func checkLargestSeqno(g *group) check.Problems {
	if !g.verdict.Decided || !slices.ContainsFunc(g.counted(), (*member).crashed) {
		return nil
	}
	largest := rank.Top(lists.Where(g.counted(), (*member).clean), func(a, b *member) int { return cmp.Compare(a.State.Seqno, b.State.Seqno) })
	if largest == nil || slices.Contains(g.maxima, largest) {
		return nil
	}
	w := g.maxima[0]
	return check.Problems{check.New("LWM024", largest.name(), append(append(largest.state("seqno"), largest.tables()...), w.tables()...),
		"The manual recommends the node with the largest seqno in grastate.dat. That is %s (%s), but it stopped before the others crashed: %s. "+
			"Do not bootstrap it: you would lose the transactions that only %s %s.",
		largest.name(), prose.Number(largest.State.Seqno), strings.Join(g.relate(w, largest).Why, "; "), prose.Join(names(g.maxima)),
		prose.Verb(len(g.maxima), "has", "have"))}
}

// checkSafeToBootstrap reports a safe_to_bootstrap: 1 that the tables or other nodes contradict.
func checkSafeToBootstrap(g *group) (found check.Problems) {
	safe := names(lists.Where(g.counted(), func(m *member) bool { return provider.IsMarkedSafe(m.State) }))
	for _, name := range safe {
		m := g.member(name)
		others := slices.DeleteFunc(slices.Clone(safe), func(s string) bool { return s == name })
		switch {
		case g.verdict.Decided && !slices.Contains(g.maxima, m):
			found = append(found, check.New("LWM026", name, append(m.state("safe_to_bootstrap"), m.tables()...),
				"safe_to_bootstrap is 1 on this node, but %s %s ahead. The flag is left over from an earlier run, a manual edit, or a failed "+
					"--new-cluster-force. Set it to 0.", prose.Join(names(g.maxima)), prose.Verb(len(g.maxima), "is", "are")))
		case len(others) > 0:
			found = append(found, check.New("LWM026", name, m.state("safe_to_bootstrap"),
				"It is also 1 on %s. Only one node can have been the last. "+
					"--new-cluster would succeed on each of them and create separate clusters.", prose.Join(others)))
		}
	}
	return found
}

// checkForcedBootstrap reports what --new-cluster-force does without shared memory.
func checkForcedBootstrap(g *group) (found check.Problems) {
	for _, m := range g.members {
		if m.name() != g.verdict.Recommended || !m.crashed() {
			continue
		}
		seqno, proven, writable := g.seqno(m)
		keep := "Its seqno is not proven, so this is unavoidable."
		if proven && writable {
			keep = fmt.Sprintf("If %s is written into its grastate.dat, the state UUID is kept and nodes at the same seqno need no "+
				"state transfer.", prose.Seqno(seqno))
		}
		memory := "There is no copy of its shared memory, so --new-cluster-force"
		if m.Memory != nil {
			memory = "Its position exists only in shared memory. After a reboot, or on a copy, --new-cluster-force"
		}
		found = append(found, check.New("LWM038", m.name(), m.state("seqno"),
			"%s creates a new state UUID at seqno 0, and every other node needs an SST. %s", memory, keep))
	}
	return found
}
