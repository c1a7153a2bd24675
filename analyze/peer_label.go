package analyze

import (
	"regexp"
	"slices"
	"strings"
)

// identifier matches the names of members that are no use to an operator: addresses, numeric IDs and UUIDs.
var identifier = regexp.MustCompile(`:|^[0-9.]+$|^[0-9a-f]{8}-[0-9a-f-]+$`)

// MemberName returns the name of the member at an address, "" if the files have none.
func (c *Cluster) MemberName(address string) string {
	if !identifier.MatchString(address) {
		return ""
	}
	for _, p := range c.Peers {
		i := slices.IndexFunc(p, func(name string) bool { return !identifier.MatchString(name) && !strings.HasPrefix(address, name+":") })
		if i >= 0 && slices.Contains(p, address) {
			return p[i]
		}
	}
	return ""
}

// MemberLabel returns "db4 (10.1.0.4:8443)" for the address of a member whose name the files have, and otherwise the address.
func (c *Cluster) MemberLabel(address string) string {
	if name := c.MemberName(address); name != "" {
		return name + " (" + address + ")"
	}
	return address
}
