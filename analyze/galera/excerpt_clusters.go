package galera

import (
	"iter"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// separated puts the nodes of one cluster together: those that lie in one folder, and
// those that have a history or the name of a cluster in common. Nodes that name no
// history go to the first cluster.
func separated(nodes []*remnant) [][]*remnant {
	collection := len(nodes) > state.MostTogether // side by side says nothing then
	folderOf := func(r *remnant) string {
		if collection && state.Folder(r.Name) == "" {
			return "node " + r.Name
		}
		return "folder " + state.Folder(r.Name)
	}
	known := map[string]bool{} // folders in which a node names its history
	for _, r := range nodes {
		if len(r.marks()) > 0 {
			known[folderOf(r)] = true
		}
	}
	var placed, loose []*remnant
	for _, r := range nodes {
		if known[folderOf(r)] {
			placed = append(placed, r)
		} else {
			loose = append(loose, r)
		}
	}
	if len(placed) == 0 {
		return [][]*remnant{loose}
	}
	marks := func(r *remnant) iter.Seq[string] { return slices.Values(append(r.marks(), folderOf(r))) }
	out := rank.GroupMarked(placed, marks, marks, func(_, _ *remnant) bool { return true })
	out[0] = append(out[0], loose...)
	return out
}

// marks are what the nodes of a cluster have in common.
func (r *remnant) marks() (out []string) {
	histories := r.log.Histories
	if r.state != nil {
		histories = append(slices.Clone(histories), r.state.UUID)
	}
	for _, u := range histories {
		if !u.IsZero() {
			out = append(out, "history "+u.String())
		}
	}
	if r.log.ClusterName != "" {
		out = append(out, "cluster "+r.log.ClusterName)
	}
	return out
}
