package script

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// recordHead returns the lines of the record that the plan determines. The script adds its progress: see record.sh.
func (r *Recovery) recordHead(members []analyze.Site) string {
	lines := []string{nodestate.RecordSchema}
	add := func(key, value string) { lines = append(lines, key+" "+r.text(value)) }
	add("system", r.Cluster.System)
	add("plan", r.Plan.ID)
	add("base", r.Plan.Base)
	if base := recovery.NodeNamed(r.Cluster, r.Plan.Base); base != nil && nodestate.IsUUID(base.Position.History) && r.Plan.Restore == nil {
		add("keeps", r.analyzedPosition(base.Name))
	}
	if r.losesData() {
		loses := r.answer().Loses
		add("loss", loses.Text)
		add("loss-kind", string(loses.Kind))
		add("loss-amount", loses.Amount)
		lines = append(lines, lossKeyLines(loses, members)...)
	}
	lines = append(lines, r.asidePositionLines(members)...)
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
		if fate := r.Plan.FateOf(s.Node); fate == analyze.FateResynced || fate.IsReplaced() || r.Plan.TransferTo(s.Node).HandsOver {
			refilled = append(refilled, fmt.Sprint(i+1))
		}
	}
	if len(refilled) > 0 {
		lines = append(lines, "refills "+strings.Join(refilled, " "))
	}
	return strings.Join(lines, "\n")
}

// lossKeyLines returns the values by which a later analysis recognizes the accepted loss.
func lossKeyLines(loses analyze.Losses, members []analyze.Site) []string {
	lines := []string{fmt.Sprint("loss-entries ", loses.Entries)}
	for _, key := range loses.Keys {
		key.Number = 1 + slices.IndexFunc(members, func(s analyze.Site) bool { return s.Node == key.Node })
		lines = append(lines, "loss-key "+key.String())
	}
	return lines
}

// asidePositionLines returns the position of each node whose directory the plan replaces.
func (r *Recovery) asidePositionLines(members []analyze.Site) (lines []string) {
	for i, s := range members {
		n := lists.First(r.Cluster.Nodes, func(n *analyze.Node) bool { return n.Name == s.Node })
		if n == nil || !r.Plan.FateOf(s.Node).IsReplaced() || !nodestate.IsUUID(n.Position.History) {
			continue
		}

		// A server that runs goes on writing until the script stops it.
		position := nodestate.AsidePosition{Node: i + 1, History: n.Position.History}
		if n.Position.Bound == analyze.Exact && !n.Observed.Running {
			position.Last = n.Position.Index
		}
		lines = append(lines, "aside-position "+position.String())
	}
	return lines
}
