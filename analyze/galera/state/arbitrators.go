package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func (g *Roster) ProvidedArbitrators() []*Model {
	return lists.Where(g.All, func(m *Model) bool { return m.Arbitrator })
}

// UnitState returns the ActiveState of the node's unit, "" if that was not seen.
func (m *Model) UnitState() string {
	if facts := m.Node.Observed.Facts; facts != nil && facts.Manager != nil && facts.Manager.Kind == nodestate.Systemd {
		return facts.Manager.State
	}
	return ""
}

// configuredDataNodes counts the addresses in a node's wsrep_cluster_address that are not those of a provided arbitrator.
func (g *Roster) configuredDataNodes(m *Model) int {
	addresses := m.clusterAddresses()
	listed := lists.Where(g.ProvidedArbitrators(), func(a *Model) bool {
		return a.Node.Observed.Facts == nil || slices.ContainsFunc(addresses, a.hasAddress) // a copy shows no address
	})
	return max(0, len(addresses)-len(listed))
}

func (m *Model) clusterAddresses() []string {
	settings := cmp.Or(m.Node.Observed.Settings, &nodestate.Settings{})
	list, _, _ := strings.Cut(strings.TrimPrefix(settings.Options["wsrep_cluster_address"], "gcomm://"), "?")
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
}

// UnanalyzedAddresses returns those in a node's wsrep_cluster_address that belong to no collected host, nil if they cannot be told apart.
func (g *Roster) UnanalyzedAddresses(m *Model) []string {
	others := lists.Where(m.clusterAddresses(), func(address string) bool {
		return !slices.ContainsFunc(g.All, func(o *Model) bool { return o.Node.Observed.Facts != nil && o.hasAddress(address) })
	})
	if len(others) != g.configuredDataNodes(m)-len(g.Nodes) {
		return nil
	}
	return others
}

// hasAddress reports whether HOST or HOST:PORT names a collected host.
func (m *Model) hasAddress(address string) bool {
	hasHost := func(host string) bool {
		return strings.HasPrefix(address+":", host+":") || strings.HasPrefix(address, "["+host+"]")
	}
	return slices.ContainsFunc(m.Node.Observed.Facts.Addresses, hasHost) || hasHost(m.Name()) || strings.HasPrefix(address, m.Name()+".")
}

// areArbitrators reports whether the members of a view that no directory accounts for are the collected arbitrators. A packaged garbd
// saves no identity, and a power cut can take its name from all caches and logs. Every configured data node must then have been provided.
func (g *Comparison) areArbitrators(unmatched []ondisk.Peer, view *ondisk.Sighting) bool {
	anonymous := lists.Where(g.ProvidedArbitrators(), func(m *Model) bool { return len(m.processes()) == 0 })
	if len(unmatched)+len(lists.Where(view.Members, ondisk.Peer.IsArbitrator)) > len(anonymous) || len(g.Options.Uncollected) > 0 {
		return false
	}
	hasName := func(p ondisk.Peer) bool { return p.Name != "" }
	mayListOthers := func(m *Model) bool {
		return g.configuredDataNodes(m) != len(g.Nodes) || len(m.processes()) == 0 && !m.Clean()
	}
	return !slices.ContainsFunc(unmatched, hasName) && !slices.ContainsFunc(g.Nodes, mayListOthers)
}

// HasPresumedArbitrator reports whether a view is complete only by areArbitrators.
func (g *Comparison) HasPresumedArbitrator(view *ondisk.Sighting) bool {
	unmatched := lists.Where(view.Members, func(p ondisk.Peer) bool {
		return !p.IsArbitrator() && !slices.ContainsFunc(g.All, func(m *Model) bool { return m.Is(p) })
	})
	return len(unmatched) > 0 && g.areArbitrators(unmatched, view)
}
