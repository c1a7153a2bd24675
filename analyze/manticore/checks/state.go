package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkClusterEntry reports the directory of a cluster that manticore.json does not name.
func checkClusterEntry(g *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	if m.Entry != nil || m.Dir == "" {
		return nil
	}
	evidence := append(h.File(path.Join(h.Data, "manticore.json"), fmt.Sprintf("no cluster %q", g.Name)), m.QuoteState("seqno")...)
	if m.Member != "no" {
		if h.Broken() {
			return nil
		}
		if m.Clean() {
			p := check.New("LWM008", h.Name, evidence, "The directory has the cluster's state files from a clean stop, but manticore.json has no entry for it. "+
				"The tables are local, and writes to them are not replicated.")
			return check.Problems{p.With(state.ReplacedByTransfer)}
		}
		p := check.New("LWM008", h.Name, evidence,
			"The directory has the cluster's state files from a crash, but manticore.json has no entry for the cluster. "+
				"Releases before 28.3.1 remove the entry after a failed start; the tables then accept local writes. "+
				"Restore the entry from another node only if this node's tables are not ahead.")
		return check.Problems{p.With(state.ReplacedByTransfer)}
	}
	how := "with EXIT CLUSTER or DELETE CLUSTER"
	if !g.NewestServer().AtLeast(ondisk.KeepsEntries) {
		how = "by EXIT CLUSTER, or a failed start removed its entry, as releases before 28.3.1 do"
	}
	diverged := ""
	if len(g.Maxima) > 0 {
		for _, name := range m.Tables {
			if at, ok := state.ForkAt(h, g.Maxima[0].Host, name); ok {
				diverged += fmt.Sprintf(" Its table %s differs from the cluster's from TID %s on: it committed %s after it left.",
					name, prose.Number(at), prose.Count(h.Held(name)-int64(at)+1, "local transaction"))
			}
		}
	}
	return check.Problems{check.New("LWM007", h.Name, append(evidence, m.QuoteTables()...),
		"The node left the cluster %s. Its tables have accepted local writes since then, so its seqno and TIDs are not comparable with those "+
			"of members.%s", how, diverged)}
}

// checkStateFile reports a grastate.dat, or its directory, that is missing, damaged or reset.
func checkStateFile(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	if m.Entry == nil {
		return nil
	}
	if m.Dir == "" {
		why := prose.Either(m.Outside, "was not copied", "is missing")
		p := check.New("LWM004", h.Name, h.At(m.Entry.PathAt, m.Entry.Path),
			"The directory of cluster %s, %s, %s. searchd does not create it and skips the cluster.", m.Name, m.FullDir(), why)
		return check.Problems{p.Harmless("the directory contains only Galera's state, no tables")}
	}
	switch s := m.State; {
	case m.IsErased():
		found = append(found, check.New("LWM005", h.Name, m.QuoteState("uuid"),
			"A start beside peers that were outside the cluster has deleted grastate.dat and galera.cache. "+
				"The tables are not affected, and the node is ranked by them.").With(state.Rewritten))
	case s == nil:
		found = append(found, check.New("LWM005", h.Name, h.File(m.StatePath(), "missing"),
			"Without grastate.dat Galera treats the node as new: --new-cluster creates a new history at seqno 0, and --new-cluster-force fails because "+
				"it cannot rename the file. The tables are not affected."))
	case len(s.Faults()) > 0:
		found = append(found, check.New("LWM005", h.Name, h.Damage(&s.Faults()[0]),
			"Galera reads grastate.dat as %s, safe_to_bootstrap %d.", s, rank.Int(s.SafeToBootstrap)))
	}
	if len(m.Left) > 0 {
		evidence := analyze.Gather(m.Left, func(name string) []analyze.Evidence { return h.File(name, "left behind") })
		what := prose.Either(m.State == nil, "grastate.dat.old is the original file: rename it back.", "Delete the leftover file.")
		found = append(found, check.New("LWM006", h.Name, evidence,
			"--new-cluster-force was interrupted while writing safe_to_bootstrap. %s", what))
	}
	if m.Zeroed() {
		p := check.New("LWM043", h.Name, m.QuoteState("uuid"),
			"Galera marks its state as unsafe during a schema change, and as inconsistent when a write set cannot be applied. "+
				"The node needs an SST when it joins, and is not ranked.")
		if m.Counts { // it was chosen
			p = p.With(state.Rewritten)
		}
		found = append(found, p.With(state.ReplacedByTransfer))
	}
	return found
}
