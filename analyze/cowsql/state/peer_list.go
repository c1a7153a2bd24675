package state

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A DeadEnd is a file with which a Go application starts and never serves, because it finds no leader or is no member
// (go-dqlite app/app.go New and run, client/store.go NewYamlNodeStore).
type DeadEnd struct {
	File  string
	Fault string // follows the name of the file in a sentence
}

// DeadEnds returns those files of the member.
func (m *Model) DeadEnds() (found []DeadEnd) {
	for _, file := range m.Layout.Blank() {
		found = append(found, DeadEnd{file, "is empty"})
	}
	if m.listsNoMember() {
		found = append(found, DeadEnd{m.Layout.Cluster.File, "has no address of a member"})
	}
	return found
}

// listsNoMember reports whether no record of cluster.yaml can lead to a member.
func (m *Model) listsNoMember() bool {
	l := m.Layout
	_, c := m.Configuration()

	// A joiner lists whom it was told to ask. With init.yaml or update.yaml, k8s-dqlite writes the list again.
	isProvisional := l.Join || l.Init != nil || l.Update != nil
	if l.Cluster == nil || len(l.Cluster.Nodes) == 0 || c == nil || isProvisional {
		return false
	}

	// An address that info.yaml has too belongs to a move of the member, which has its own finding.
	known := slices.Clone(c.Servers)
	if l.Info != nil {
		known = append(known, cowsql.Server{Address: l.Info.Address.V})
	}
	return !slices.ContainsFunc(l.Cluster.Nodes, func(n hostlayout.Node) bool {
		return slices.ContainsFunc(known, func(s cowsql.Server) bool { return mayReach(n.Address.V, s.Address) })
	})
}

// mayReach reports whether a connection to a listed address can arrive at a member's. Only a host knows what a name resolves to.
func mayReach(listed, member string) bool {
	from, fromErr := netip.ParseAddrPort(listed)
	to, toErr := netip.ParseAddrPort(member)
	if fromErr == nil && toErr == nil {
		return from.Port() == to.Port() && (from.Addr().Unmap() == to.Addr().Unmap() || to.Addr().IsUnspecified())
	}

	// The rest of a truncated address has no port, or another one.
	return listed == member || portOf(listed) != "" && portOf(listed) == portOf(member)
}

func portOf(address string) string {
	if i := strings.LastIndexByte(address, ':'); i >= 0 {
		return address[i+1:]
	}
	return ""
}
