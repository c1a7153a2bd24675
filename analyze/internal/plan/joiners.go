package plan

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// withServiceFirst moves the preparation of each of the Joiners from before the first start to before its own later steps.
// A fault of that node then keeps no other one down.
func (d *Draft) withServiceFirst(actions []recovery.Action) []recovery.Action {
	start := slices.IndexFunc(actions, startsServer)
	if start < 0 || len(d.Joiners) == 0 {
		return actions
	}

	canWait := map[string]bool{}
	for _, a := range actions[start:] {
		if a.Op == recovery.Start && a.Later {
			canWait[a.Host.Node] = slices.Contains(d.Joiners, a.Host.Node)
		}
	}

	// The stops stay: no other server may run while the cluster forms. So do the queries, which need the server.
	staying := []recovery.Op{recovery.Stop, recovery.Disable, recovery.Query, recovery.Check}
	var out []recovery.Action
	postponed := map[string][]recovery.Action{}
	for _, a := range actions[:start] {
		if !canWait[a.Host.Node] || slices.Contains(staying, a.Op) {
			out = append(out, a)
			continue
		}
		a.Later = true
		postponed[a.Host.Node] = append(postponed[a.Host.Node], a)
	}

	for _, a := range actions[start:] {
		out = append(append(out, postponed[a.Host.Node]...), a)
		delete(postponed, a.Host.Node)
	}
	return out
}
