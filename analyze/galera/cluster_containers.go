package galera

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
)

// This file finds the names by which the containers of a cluster reach each other. The addresses in views are
// not used: a container gets another one when it is created again.

// clientPort is what follows the host in the address of a member.
var clientPort = regexp.MustCompile(`:\d+$`)

func withoutPort(entry string) string { return clientPort.ReplaceAllString(entry, "") }

// listedPeers returns the entries of the node's cluster address. 0.0.0.0, which Bitnami's README lists, names no member.
func (m *model) listedPeers() []string {
	return lists.Where(m.Layout.Server.ClusterAddress.V.Members, func(entry string) bool { return withoutPort(entry) != "0.0.0.0" })
}

// serviceNames returns the names that Docker resolves to the node's Compose service.
func (m *model) serviceNames() []string {
	if start := m.Node.Observed.Start; start != nil && start.Compose != nil {
		return []string{start.Compose.Service, start.Container}
	}
	return nil
}

// aliases returns the name that a Compose service gives as its own address, such as its host name.
func (m *model) aliases() []string {
	name := withoutPort(m.Layout.Server.NodeAddress.V)
	if _, err := netip.ParseAddr(name); err == nil || name == "" || m.serviceNames() == nil {
		return nil
	}
	return []string{name}
}

// namingOf returns the names of each node, of the kind that the cluster address of m uses. It is nil if an entry
// names none of the containers of the project: that may stand for several members, or for another host.
func (g *comparison) namingOf(m *model) [][]string {
	if len(m.listedPeers()) == 0 || slices.ContainsFunc(g.nodes, func(o *model) bool { return o.project() != m.project() }) {
		return nil
	}

	for _, kind := range []func(*model) []string{(*model).serviceNames, (*model).aliases} {
		naming := lists.Map(g.nodes, kind)
		if slices.ContainsFunc(naming, func(names []string) bool { return names == nil }) {
			continue
		}
		areDistinct := len(lists.Distinct(naming, func(names []string) string { return names[0] })) == len(naming)
		isUnknown := func(entry string) bool { return !slices.Contains(slices.Concat(naming...), withoutPort(entry)) }
		if areDistinct && !slices.ContainsFunc(m.listedPeers(), isUnknown) {
			return naming
		}
	}
	return nil
}

// omitsMembers reports whether the address of a Compose service lacks a member. The node itself counts: its name always resolves.
func (g *comparison) omitsMembers(m *model) bool {
	if m.Node.Observed.Start.Option(nodestate.ClusterAddress).Name == "" {
		return false
	}

	isOmitted := func(names []string) bool {
		return !slices.ContainsFunc(m.listedPeers(), func(entry string) bool { return slices.Contains(names, withoutPort(entry)) })
	}
	return slices.ContainsFunc(g.namingOf(m), isOmitted) && len(g.containerAddresses()) > 0
}

// containerAddresses returns the members for a cluster address, nil if they are not known.
func (g *comparison) containerAddresses() []string {
	longest := slices.MaxFunc(g.nodes, func(a, b *model) int { return cmp.Compare(len(a.listedPeers()), len(b.listedPeers())) })
	if len(longest.listedPeers()) >= len(g.nodes) || longest.host().Remote() { // one name may stand for all pods
		return longest.listedPeers()
	}
	return lists.Map(g.namingOf(longest), func(names []string) string { return names[0] })
}
