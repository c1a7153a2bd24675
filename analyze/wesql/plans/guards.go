package plans

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
)

// guards know a node by the server_uuid in auto.cnf, and check that its last log file has its
// analyzed size. Every new leader appends an entry, and a rotation appends an event.
func guards(g *state.Group) func(*recovery.Host) []recovery.Guard {
	nodes := map[string]*ondisk.Model{}
	for _, m := range g.Servers() {
		nodes[m.Name] = m
	}
	return func(h *recovery.Host) []recovery.Guard {
		m := nodes[h.Node]
		if m == nil {
			return nil
		}
		seen := &m.Node.Observed
		guards := []recovery.Guard{recovery.HasFingerprint(m.Place(h, cmp.Or(seen.FingerprintFile, m.In("auto.cnf"))), seen)}
		for _, l := range slices.Backward(m.Chain) {
			if !l.Missing && !m.Node.Running {
				return append(guards, recovery.HasSize(m.Place(h, l.Path), l.Size))
			}
		}
		return guards
	}
}
