package nodestate

import (
	"net/netip"
	"slices"
	"strings"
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

// networkSandbox returns the setting of a unit that forbids all IP traffic to other hosts, or "": systemd.exec(5).
func networkSandbox(unit map[string]string) string {
	families, isDenyList := strings.CutPrefix(unit["RestrictAddressFamilies"], "~")
	switch {
	case unit["PrivateNetwork"] == "yes":
		return "PrivateNetwork"
	case isDenyList && slices.Contains(strings.Fields(families), "AF_INET"),
		!isDenyList && strings.HasPrefix(families, "AF_") && !strings.Contains(families, "AF_INET"):
		return "RestrictAddressFamilies"
	}
	return ""
}

// isolation explains a node that is known not to connect. A missing route alone proves nothing: policy routing uses other tables.
func (c *cluster) isolation(e *Evidence) *Cause {
	if setting := networkSandbox(e.manager().Settings); setting != "" {
		return &Cause{
			ID: "unit-sandbox", Node: e.Node, File: e.manager().Name, Clause: setting + " in its systemd unit cuts it off from the network",
			Fix: "Remove " + setting + " from the unit, with systemctl edit.",
		}
	}
	for _, peer := range c.serving {
		if addresses := peer.facts().Addresses; len(addresses) > 0 && !slices.ContainsFunc(addresses, e.facts().Routing.mayReach) {
			return &Cause{
				ID: peersUnreachable, Node: e.Node, File: "/proc/net/route", Probable: true, isAboutNetwork: true, Test: "ip route",
				Clause: "its host has no route to " + peer.Node, Fix: "Bring up its network interface, and correct its routes: see ip address and ip route.",
			}
		}
	}
	return nil
}
