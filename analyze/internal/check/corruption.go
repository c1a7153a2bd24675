package check

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// LoggedCorruption returns the problem of a stopped node whose server has logged corruption. nodes are those of its cluster.
// The analysis itself reports a running one: its files are not checked.
func LoggedCorruption(n *analyze.Node, nodes []*analyze.Node) Problems {
	if !n.HasLoggedCorruption() || n.Observed.IsUp() {
		return nil
	}

	// If a peer is damaged too, the node may have the only intact copy of that table.
	p := Problem{Finding: n.CorruptionFinding(nodes)}.With(Demoted)
	if !slices.ContainsFunc(nodes, func(o *analyze.Node) bool { return o != n && o.HasLoggedCorruption() }) {
		p = p.With(NeedsResync).Because("its server has logged corruption")
	}
	return Problems{p}
}
