package manticore

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// checkClusterEntry reports the directory of a cluster that manticore.json does not name.
func checkClusterEntry(g *ranking, m *member) check.Problems {
	h := m.Host
	if m.Entry != nil || m.Dir == "" {
		return nil
	}
	evidence := append(h.file(path.Join(h.Data, "manticore.json"), fmt.Sprintf("no cluster %q", g.name)), m.state("seqno")...)
	if m.Member != "no" {
		if h.broken() {
			return nil
		}
		p := check.New("LWM008", h.Name, evidence,
			"The directory holds the state of the cluster as a crash left it, and manticore.json has no entry of it. "+
				"Releases before 28.3.1 drop the entry when a start fails and the file is saved afterwards; the tables then take local "+
				"writes. Restore the entry from another node only if its tables are not ahead of theirs.")
		return check.Problems{p.With(replacedByTransfer)}
	}
	how := "by EXIT CLUSTER or DELETE CLUSTER"
	if !g.newestServer().atLeast(keepsEntries) {
		how = "by EXIT CLUSTER, or its entry was dropped by a failed start, as releases before 28.3.1 do"
	}
	diverged := ""
	if len(g.maxima) > 0 {
		for _, name := range m.Tables {
			if at, ok := forkAt(h, g.maxima[0].Host, name); ok {
				diverged += fmt.Sprintf(" Its table %s has other content than the cluster from TID %s on: after it left, it took %s.",
					name, prose.Number(at), prose.Count(h.held(name)-int64(at)+1, "local transaction"))
			}
		}
	}
	return check.Problems{check.New("LWM007", h.Name, append(evidence, m.tables()...),
		"The node left the cluster %s. Neither its seqno nor its TIDs are to be compared with those of members: its tables take local "+
			"writes since then.%s", how, diverged)}
}

// checkStateFile reports a grastate.dat, or its directory, that is missing, damaged or reset.
func checkStateFile(_ *ranking, m *member) (found check.Problems) {
	h := m.Host
	if m.Entry == nil {
		return nil
	}
	if m.Dir == "" {
		why := prose.Either(m.Outside, "lies outside of the copy", "is not there")
		p := check.New("LWM004", h.Name, h.at(m.Entry.PathAt, m.Entry.Path),
			"The directory of cluster %s, %s, %s. searchd does not create it and leaves the cluster out.", m.Name, m.fullDir(), why)
		return check.Problems{p.Harmless("the directory holds the provider's state and no table")}
	}
	switch s := m.State; {
	case s == nil:
		found = append(found, check.New("LWM005", h.Name, h.file(m.statePath(), "not there"),
			"Without grastate.dat the provider treats the node as new: --new-cluster begins a new history with seqno 0, and "+
				"--new-cluster-force fails because there is nothing to rename. The tables are not affected."))
	case len(s.Damage) > 0:
		found = append(found, check.New("LWM005", h.Name, h.damage(&s.Damage[0]),
			"The provider reads grastate.dat as %s, safe_to_bootstrap %d.", s, rank.Int(s.SafeToBootstrap)))
	}
	if len(m.Left) > 0 {
		evidence := analyze.Gather(m.Left, func(name string) []analyze.Evidence { return h.file(name, "left behind") })
		what := prose.Either(m.State == nil, "grastate.dat.old is the file as it was: give it its name back.", "Delete the leftover.")
		found = append(found, check.New("LWM006", h.Name, evidence,
			"--new-cluster-force was interrupted while it wrote safe_to_bootstrap. %s", what))
	}
	if m.zeroed() {
		p := check.New("LWM043", h.Name, m.state("uuid"),
			"The provider marks its data as unsafe while a schema change runs, and as inconsistent when a write set cannot be applied. "+
				"The node takes a full state transfer at its next join, and its tables are not ranked here.")
		found = append(found, p.With(replacedByTransfer))
	}
	return found
}
