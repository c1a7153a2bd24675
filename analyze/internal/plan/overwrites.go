package plan

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withOverwrites marks the starts of the nodes that then fetch a full copy.
func (d *Draft) withOverwrites(actions []recovery.Action) []recovery.Action {
	isOverwritten := map[string]bool{}
	for _, n := range d.Nodes {
		isOverwritten[n.Name] = n.Fate == analyze.FateResynced || n.Fate == analyze.FateEmptied || n.Fate == analyze.FateReset
	}
	return lists.Map(actions, func(a recovery.Action) recovery.Action {
		a.Overwrites = a.Op == recovery.Start && isOverwritten[a.Host.Node]
		return a
	})
}
