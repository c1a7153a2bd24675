package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkRunningHistory reports a cluster that came back from a crash under the zero UUID. Its members took each other
// for equal, so those that were behind got no state transfer (measured with MariaDB 11.8).
func checkRunningHistory(g *state.Group) (found check.Problems) {
	members := lists.Where(g.Up, func(m *state.Model) bool { return !m.IsJoining() && m.Unnamed() })
	for _, m := range members {
		found = append(found, check.New("LWG009", m.Name(), m.StateEvidence(),
			"The cluster restored its Primary Component while no node knew its position, so the nodes may have different rows. "+
				"No node can join it by mariabackup until a bootstrap gives it a new UUID.").
			With(check.NeedsStateFile).
			LossUnknown("the nodes were not compared when they restored the Primary Component"))
	}
	return found
}
