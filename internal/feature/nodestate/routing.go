package nodestate

import (
	"net/netip"
	"slices"
)

// Routing is the main IPv4 routing table of a host.
type Routing struct {
	Routes []Route `json:"routes,omitempty"`
}

// A Route leads to a network, or rejects the packets for it.
type Route struct {
	Prefix  string `json:"prefix"`
	Rejects bool   `json:"rejects,omitempty"`
}

// mayReach reports whether the most specific route to an address leads anywhere, or whether that is unknown.
func (t *Routing) mayReach(address string) bool {
	target, err := netip.ParseAddr(address)
	if t == nil || err != nil || !target.Is4() {
		return true
	}
	longest, reaches := -1, false
	for _, route := range t.Routes {
		if prefix, err := netip.ParsePrefix(route.Prefix); err == nil && prefix.Contains(target) && prefix.Bits() > longest {
			longest, reaches = prefix.Bits(), !route.Rejects
		}
	}
	return reaches
}

// missingRoute explains a node that is known not to connect. Alone it proves nothing: policy routing uses other tables.
func (c *cluster) missingRoute(e *Evidence) *Cause {
	for _, peer := range c.serving {
		if addresses := peer.facts().Addresses; len(addresses) > 0 && !slices.ContainsFunc(addresses, e.facts().Routing.mayReach) {
			return &Cause{
				ID: peersUnreachable, Node: e.Node, File: "/proc/net/route", Probable: true, isAboutNetwork: true,
				Clause: "its host has no route to " + peer.Node, Fix: "Bring up its network interface, and correct its routes: see ip address and ip route.",
			}
		}
	}
	return nil
}
