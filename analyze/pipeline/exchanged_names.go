package pipeline

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// withoutExchangedNames withdraws the steps for copies that are named after each other's addresses: each step names its host.
// A directory that was read on its host has its name from there.
func withoutExchangedNames(c *analyze.Cluster) {
	misnamed := lists.Where(c.Nodes, func(n *analyze.Node) bool {
		isCopy := n.Observed.Facts == nil && !n.Observed.Running
		return isCopy && n.Identity.Address != "" && !slices.Contains(addressNames(n), n.Name)
	})
	owners := map[string]*analyze.Node{}
	for _, n := range misnamed {
		for _, name := range addressNames(n) {
			owners[name] = n
		}
	}
	exchanged := lists.Where(misnamed, func(n *analyze.Node) bool { return owners[n.Name] != nil && owners[owners[n.Name].Name] != nil })
	if len(exchanged) == 0 || !slices.ContainsFunc(c.Plans, func(p analyze.Plan) bool { return len(p.Commands) > 0 }) {
		return
	}
	facts := lists.Map(exchanged, func(n *analyze.Node) string { return prose.Name(n.Name) + " has the files of " + n.Identity.Address })
	state := "The copies are mixed up: " + prose.Join(facts)
	const title = "Rename them, or provide them as NAME=DIRECTORY, and analyze again"
	ask := analyze.RequestInstead(&analyze.Plan{}, title, "the copies have each other's names").Stating(state)
	ask.ID = "rename-copies"
	ask.Never = []analyze.Command{{Why: "edit, start or bootstrap any node by the names in this report"}}
	c.Plans = []analyze.Plan{ask}
}

// addressNames returns what a copy of the node may be named after: its address, its host, and the host without its domain.
func addressNames(n *analyze.Node) []string {
	host := n.Identity.Address
	if port := strings.LastIndexByte(host, ':'); port > strings.LastIndexByte(host, ']') {
		host = host[:port]
	}
	names := []string{n.Identity.Address, strings.Trim(host, "[]")}
	if label, _, _ := strings.Cut(host, "."); strings.Trim(label, "0123456789") != "" {
		names = append(names, label)
	}
	return names
}
