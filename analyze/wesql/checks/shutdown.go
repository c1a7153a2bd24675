package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkShutdown reports from the flags of the logs whether the nodes were stopped
// cleanly. Only a leader has its log open.
func checkShutdown(g *state.Group) (found check.Problems) {
	var open, clean []*ondisk.Model
	for _, m := range g.Servers() {
		switch {
		case m.Log.LastFile == nil || m.Log.LastFile.Log == nil:
		case m.Log.InUse:
			open = append(open, m)
		default:
			clean = append(clean, m)
		}
	}
	if len(open) > 1 {
		evidence := analyze.Gather(open, (*ondisk.Model).Flag)
		found = append(found, check.New("LWW015", "", evidence,
			"The logs of %s were all open: a former leader never learned that it was deposed, or a copy was taken while the node "+
				"was running.", prose.Join(state.Names(open))))
	}
	allClosed := len(open) == 0 && len(clean) > 0 && len(clean) == len(g.Servers())
	known := slices.ContainsFunc(clean, func(m *ondisk.Model) bool { return m.Redo.Known })
	crashed := slices.ContainsFunc(clean, func(m *ondisk.Model) bool {
		return m.Redo.Known && !m.Redo.Clean || m.Engine != nil && m.Engine.Crashed
	})
	if allClosed && known && !crashed {
		evidence := analyze.Gather(clean, (*ondisk.Model).End)
		found = append(found, check.New("LWW017", "", evidence,
			"Every node closed its log and its engines: the cluster was shut down cleanly. The log files may still differ in size and number."))
	}
	return found
}
