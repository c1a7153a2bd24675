package hostfacts

import (
	"io/fs"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func (r *reader) readRoutes() {
	const maxRoutes = 64 // a router or a node of Kubernetes can have thousands
	if text, err := fs.ReadFile(r.Root, "proc/net/route"); err == nil && strings.Count(string(text), "\n") <= maxRoutes {
		r.facts.Routing = parseRoutes(string(text))
	}
}

func parseRoutes(text string) *nodestate.Routing {
	const device, destination, flags, mask = 0, 1, 3, 7
	const reject = 0x200 // RTF_REJECT in <linux/route.h>; a blackhole has no device instead
	table := &nodestate.Routing{}
	for line := range strings.Lines(text) {
		f := strings.Fields(line)
		if len(f) <= mask {
			continue
		}
		length, _ := net.IPMask(parseEndpoint(f[mask] + ":0").Addr().AsSlice()).Size()
		prefix := netip.PrefixFrom(parseEndpoint(f[destination]+":0").Addr(), length)
		if bits, err := strconv.ParseUint(f[flags], 16, 32); err == nil && prefix.IsValid() {
			table.Routes = append(table.Routes, nodestate.Route{Prefix: prefix.String(), Rejects: bits&reject != 0 || f[device] == "*"})
		}
	}
	return table
}
