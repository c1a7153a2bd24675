package hostlayout

import (
	"cmp"
	"net/netip"
	"strings"
)

// httpsPort is the default of Incus and LXD (lxc/incus internal/ports/ports.go).
const httpsPort = "8443"

// SplitAddress returns the host of an address without brackets, and its port, "" if it has none. An IPv6 address without
// a port may lack its brackets, and a colon may be followed by nothing (lxc/incus internal/util/network.go CanonicalNetworkAddress).
func SplitAddress(address string) (host, port string) {
	if ip, err := netip.ParseAddr(address); err == nil {
		return ip.String(), ""
	}

	host = address
	if colon := strings.LastIndexByte(address, ':'); colon > strings.LastIndexByte(address, ']') {
		host, port = address[:colon], address[colon+1:]
	}
	return strings.TrimSuffix(strings.TrimPrefix(host, "["), "]"), port
}

// WithPort returns an address as HOST:PORT. The port is used only if the address has none.
func WithPort(address, port string) string {
	host, own := SplitAddress(address)
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return host + ":" + cmp.Or(own, port)
}

// ClusterEndpoint returns cluster.https_address as the daemon uses it, with a port; "" if it is not set
// (lxc/incus internal/server/node/config.go ClusterAddress).
func (l *LocalDB) ClusterEndpoint() string { return endpoint(l.ClusterAddress.V) }

// CoreEndpoint is the same for core.https_address.
func (l *LocalDB) CoreEndpoint() string { return endpoint(l.CoreAddress.V) }

func endpoint(setting string) string {
	if setting == "" {
		return ""
	}
	return WithPort(setting, httpsPort)
}
