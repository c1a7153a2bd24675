package checks

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkAddresses reports a running member whose options have addresses that the hosts no longer have. Its open connections
// outlive that. After a failed start, the diagnosis of the log names the address.
func checkAddresses(g *state.Comparison, m *state.Model) check.Problems {
	if !m.IsUp() || !showsAddresses(m) {
		return nil
	}

	// Behind NAT, the host does not have the address, and further options say where to listen.
	options := m.Node.Observed.Settings.Options
	isBehindNAT := strings.Contains(options["wsrep_provider_options"], "ist.recv_") || options["wsrep_sst_receive_address"] != ""
	if own := privateAddress(options["wsrep_node_address"]); own != "" && !isBehindNAT && !slices.Contains(m.Node.Observed.Facts.Addresses, own) {
		p := check.New("LWG213", m.Name(), m.At(placeOf(m, "wsrep_node_address"), own),
			"wsrep_node_address is %s, which the host does not have. After a restart, no state transfer reaches the node.", own)
		return check.Problems{p.With(check.OutsideData).EndangersRestart("Set wsrep_node_address to the address of the host.")}
	}

	// Either side can open the connection. A member that was not collected may be the one that is listed.
	peers := lists.Where(g.Nodes, func(o *state.Model) bool { return o != m })
	mayConnect := func(o *state.Model) bool { return !showsAddresses(o) || mayList(m, o) || mayList(o, m) }
	isComplete := m.View != nil && len(m.View.Members) == len(g.Nodes)
	if len(peers) == 0 || !isComplete || slices.ContainsFunc(peers, mayConnect) {
		return nil
	}

	p := check.New("LWG213", m.Name(), m.At(m.Layout.Server.ClusterAddress.At, "wsrep_cluster_address"),
		"wsrep_cluster_address has no address of another member, and no other member lists this one. After a restart, it finds no cluster.")
	return check.Problems{p.With(check.OutsideData).EndangersRestart("List the present addresses of all members in wsrep_cluster_address.")}
}

// showsAddresses reports whether the server uses the network of the host that was seen.
func showsAddresses(m *state.Model) bool {
	seen := &m.Node.Observed
	return seen.Settings != nil && seen.Start == nil && m.UnitState() != "" && len(seen.Facts.Addresses) > 0
}

// mayList reports whether the cluster address of m may lead to a peer. A name or a public address can lead anywhere.
func mayList(m, peer *state.Model) bool {
	listed := m.Layout.Server.ClusterAddress.V.Members
	return len(listed) == 0 || slices.ContainsFunc(listed, func(member string) bool {
		address := privateAddress(member)
		return address == "" || slices.Contains(peer.Node.Observed.Facts.Addresses, address) || address == privateAddress(peer.Layout.Server.NodeAddress.V)
	})
}

// privateAddress returns the IP address of HOST or HOST:PORT, "" unless it is a private one.
func privateAddress(text string) string {
	address, err := netip.ParseAddr(strings.Trim(text, "[]"))
	if err != nil {
		withPort, _ := netip.ParseAddrPort(text) // the zero address is not private
		address = withPort.Addr()
	}

	if !address.IsPrivate() {
		return ""
	}
	return address.String()
}
