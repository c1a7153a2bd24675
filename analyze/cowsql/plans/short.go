package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// adaptToRunningServer changes the steps of the drafts for a copy, because the server runs. Their losses stay as they are.
func adaptToRunningServer(m *state.Member, drafts []plan.Draft) {
	for i := range drafts {
		d := &drafts[i]
		stop := slices.IndexFunc(d.Actions, func(a recovery.Action) bool { return a.Op == recovery.Stop })

		switch {
		case d.ID == "start":
			d.Actions = nil
			d.Placement = nil
			d.Title.After = []string{"leave the server running"}
			d.Title.Unchanged = ""
		case stop >= 0 && m.Node.HasFixedLog: // the guards of the first edit refuse a log that has grown since the analysis
			d.Actions[stop] = m.Host().StopServing("stop its clients first: if it has written since the analysis, the next step refuses to replace its data")
		}
	}
}
