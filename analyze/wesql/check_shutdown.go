package wesql

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkShutdown reports from the flags of the logs whether the nodes were stopped
// cleanly. Only a leader has its log open.
func checkShutdown(g *group) (found check.Problems) {
	var open, clean []*model
	for _, m := range g.servers() {
		switch {
		case m.log.LastFile == nil || m.log.LastFile.Log == nil:
		case m.log.InUse:
			open = append(open, m)
		default:
			clean = append(clean, m)
		}
	}
	if len(open) > 1 {
		evidence := analyze.Gather(open, (*model).flag)
		found = append(found, check.New("LWW015", "", evidence,
			"The logs of %s were all open: a former leader never learned that it was deposed, or a copy was taken while the node "+
				"was running.", prose.Join(names(open))))
	}
	allClosed := len(open) == 0 && len(clean) > 0 && len(clean) == len(g.servers())
	known := slices.ContainsFunc(clean, func(m *model) bool { return m.Redo.Known })
	crashed := slices.ContainsFunc(clean, func(m *model) bool { return m.Redo.Known && !m.Redo.Clean || m.Engine != nil && m.Engine.Crashed })
	if allClosed && known && !crashed {
		evidence := analyze.Gather(clean, (*model).end)
		found = append(found, check.New("LWW017", "", evidence,
			"Every node closed its log and its engines: the cluster was shut down cleanly. The log files may still differ in size and number."))
	}
	return found
}
