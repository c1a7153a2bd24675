package checks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkPlainStarts reports the members whose plain start bootstraps the cluster, or tries to.
func checkPlainStarts(g *state.Group) (found check.Problems) {
	for _, m := range g.Members {
		if m.Dir != "" && m.Bootstraps(m.Host.Server.Version) {
			found = append(found, describeBootstrap(g, m).With(state.Rewritten))
		}
	}
	return found
}

func describeBootstrap(g *state.Group, m *state.Member) check.Problem {
	h := m.Host
	evidence := h.At(m.Entry.Span, fmt.Sprintf("%s in nodes", prose.Count(len(m.Entry.Nodes), "address")))
	if m.Entry.NodesAt.Length > 0 {
		evidence = h.At(m.Entry.NodesAt, prose.Join(m.Entry.Nodes))
	}
	evidence = append(evidence, m.QuoteState("safe_to_bootstrap")...)
	switch {
	case m.Safe() && g.Verdict.Decided && !slices.Contains(g.Maxima, m):
		return check.New("LWM034", h.Name, evidence,
			"manticore.json lists no other node and safe_to_bootstrap is 1, so a normal start bootstraps the cluster from this node's stale data. "+
				"%s would then lose the newer transactions. Start this node last.", prose.Join(state.Names(g.Maxima)))
	case m.Safe():
		uuid := "The state UUID is kept."
		if !m.Clean() && m.Memory == nil {
			uuid = "It creates a new state UUID, so every other node needs an SST."
		}
		return check.New("LWM035", h.Name, evidence,
			"The cluster has no other member, so systemctl start manticore brings it up without any flag. %s", uuid)
	case m.Clean() && len(m.Entry.Nodes) == 0:
		return check.New("LWM033", h.Name, append(evidence, m.QuoteState("seqno")...),
			"Galera refuses both a normal start and --new-cluster, and the attempt permanently overwrites the valid %s with -1. "+
				"Set safe_to_bootstrap to 1 first, or start this node last.", prose.Seqno(m.State.Seqno))
	}
	return check.New("LWM033", h.Name, evidence,
		"Galera refuses both a normal start and --new-cluster because safe_to_bootstrap is 0, so the cluster does not come up.")
}

// checkLargestSeqno reports that the manual's rule, to take the largest seqno, would lose data.
func checkLargestSeqno(g *state.Group) check.Problems {
	if !g.Verdict.Decided || !slices.ContainsFunc(g.Counted(), (*state.Member).Crashed) {
		return nil
	}
	largest := rank.Top(lists.Where(g.Counted(), (*state.Member).Clean), func(a, b *state.Member) int { return cmp.Compare(a.State.Seqno, b.State.Seqno) })
	if largest == nil || slices.Contains(g.Maxima, largest) {
		return nil
	}
	w := g.Maxima[0]
	return check.Problems{check.New("LWM024", largest.NodeName(), append(append(largest.QuoteState("seqno"), largest.QuoteTables()...), w.QuoteTables()...),
		"The manual recommends the node with the largest seqno in grastate.dat. That is %s (%s), but it stopped before the others crashed: %s. "+
			"Do not bootstrap it: you would lose the transactions that only %s %s.",
		largest.NodeName(), prose.Number(largest.State.Seqno), strings.Join(g.Relate(w, largest).Why, "; "), prose.Join(state.Names(g.Maxima)),
		prose.Verb(len(g.Maxima), "has", "have"))}
}

// checkSafeToBootstrap reports a safe_to_bootstrap: 1 that the tables or other nodes contradict.
func checkSafeToBootstrap(g *state.Group) (found check.Problems) {
	safe := state.Names(lists.Where(g.Counted(), func(m *state.Member) bool { return provider.IsMarkedSafe(m.State) }))
	for _, name := range safe {
		m := g.Member(name)
		others := slices.DeleteFunc(slices.Clone(safe), func(s string) bool { return s == name })
		switch {
		case g.Verdict.Decided && !slices.Contains(g.Maxima, m):
			found = append(found, check.New("LWM026", name, append(m.QuoteState("safe_to_bootstrap"), m.QuoteTables()...),
				"safe_to_bootstrap is 1 on this node, but %s %s ahead. The flag is left over from an earlier run, a manual edit, or a failed "+
					"--new-cluster-force. Set it to 0.", prose.Join(state.Names(g.Maxima)), prose.Verb(len(g.Maxima), "is", "are")))
		case len(others) > 0:
			found = append(found, check.New("LWM026", name, m.QuoteState("safe_to_bootstrap"),
				"It is also 1 on %s. Only one node can have been the last. "+
					"--new-cluster would succeed on each of them and create separate clusters.", prose.Join(others)))
		}
	}
	return found
}

// checkForcedBootstrap reports what --new-cluster-force does without shared memory.
func checkForcedBootstrap(g *state.Group) (found check.Problems) {
	for _, m := range g.Members {
		if m.NodeName() != g.Verdict.Recommended || !m.Crashed() {
			continue
		}
		seqno, proven, writable := g.Seqno(m)
		keep := "Its seqno is not proven, so this is unavoidable."
		if proven && writable {
			keep = fmt.Sprintf("If %s is written into its grastate.dat, the state UUID is kept and nodes at the same seqno need no "+
				"state transfer.", prose.Seqno(seqno))
		}
		memory := "There is no copy of its shared memory, so --new-cluster-force"
		if m.Memory != nil {
			memory = "Its position exists only in shared memory. After a reboot, or on a copy, --new-cluster-force"
		}
		found = append(found, check.New("LWM038", m.NodeName(), m.QuoteState("seqno"),
			"%s creates a new state UUID at seqno 0, and every other node needs an SST. %s", memory, keep))
	}
	return found
}
