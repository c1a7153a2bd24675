package script

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// recordHead returns the lines of the record that the plan determines. The script adds its progress: see record.sh.
func (r *Recovery) recordHead(members []analyze.Site) string {
	lines := []string{nodestate.RecordSchema}
	add := func(key, value string) { lines = append(lines, key+" "+r.text(value)) }
	add("system", r.Cluster.System)
	add("plan", r.Plan.ID)
	add("base", r.Plan.Base)
	if r.losesData() {
		loses := r.answer().Loses
		add("loss", loses.Text)
		add("loss-kind", string(loses.Kind))
		add("loss-amount", loses.Amount)
	}
	for _, name := range r.Lost {
		isStarted := func(n analyze.NodeFate) bool { return n.Node == name && n.Fate != analyze.FateUnused }
		if len(lists.Where(r.Plan.Fates, isStarted)) == 0 {
			add("lost", name)
		}
	}
	if replay := r.Plan.Replay; replay != nil {
		add("replay", fmt.Sprint(replay.Transactions))
	}

	var refilled []string
	for i, s := range members {
		if fate := r.Plan.FateOf(s.Node); fate == analyze.FateResynced || fate.IsReplaced() {
			refilled = append(refilled, fmt.Sprint(i+1))
		}
	}
	if len(refilled) > 0 {
		lines = append(lines, "refills "+strings.Join(refilled, " "))
	}
	return strings.Join(lines, "\n")
}
