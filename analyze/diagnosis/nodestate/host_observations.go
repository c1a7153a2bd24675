package nodestate

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// hostObservations returns what the probes of the host have found, except for the fact that the cause states.
func (c *cluster) hostObservations(e *Evidence, cause *Cause) (found []Observation) {
	add := func(text, test string, isMinor bool) {
		found = append(found, Observation{Kind: "host", Node: e.Node, Text: text, Test: test, Minor: isMinor})
	}
	unit := e.manager()
	for _, name := range unit.FailedUnits {
		add("the required unit "+name+" has failed", "systemctl --failed", false)
	}
	if command := unit.FailedCommand; command != nil {
		isOfUnit := strings.HasPrefix(cause.ID, "unit-") || strings.HasPrefix(cause.Symptom, "unit-")
		add(fmt.Sprintf("%s of the unit, %s, failed with status %d", command.Setting, command.Program, command.Status), "", !isOfUnit)
	}
	for _, fault := range []*Cause{e.storageFault(), c.foreignAddress(e)} {
		if fault != nil && fault.ID != cause.ID {
			add(fault.Clause, fault.Test, false)
		}
	}
	for _, l := range e.facts().Listeners {
		add(fmt.Sprintf("%s listens on port %d", l.Program, l.Port), testListeners, cause.isCertain() || cause.ID == portInUse)
	}
	if children := e.facts().Children; len(children) > 0 {
		subject := prose.Verb(len(children), "a helper process of the start still runs: ", "helper processes of the start still run: ")
		add(subject+strings.Join(children, ", "), "ps -ef --forest", cause.ID != "")
	}
	if point := e.storage().MissingMount; point != "" && cause.ID != volumeNotMounted {
		add("/etc/fstab names "+point+", but nothing is mounted there", testMounts, (cause.isCertain() || e.HasData) && len(c.serving) > 0)
	}
	return found
}

// foreignAddress returns the observation that a host lacks its member's address. That is normal behind NAT, so the serving members must have theirs.
func (c *cluster) foreignAddress(e *Evidence) *Cause {
	own, isKnown := e.memberAddress()
	hasOwn := func(peer *Evidence) bool {
		address, ok := peer.memberAddress()
		return ok && slices.Contains(peer.facts().Addresses, address)
	}
	if !isKnown || hasOwn(e) || len(c.serving) == 0 || len(lists.Where(c.serving, hasOwn)) < len(c.serving) {
		return nil
	}
	return &Cause{
		ID: "address-not-local", Node: e.Node, File: "ip address", Probable: true, Test: "ip address",
		Clause: "its address in the cluster is " + own + ", but its host has " + strings.Join(e.facts().Addresses, ", "),
		Fix:    "Give the host the address " + own + ", or correct the member's address.",
	}
}

// memberAddress returns the IP address under which the cluster knows the server, if that can be compared with those of its host.
func (e *Evidence) memberAddress() (string, bool) {
	address, err := netip.ParseAddr(e.Address)
	if endpoint, endpointErr := netip.ParseAddrPort(e.Address); endpointErr == nil {
		address = endpoint.Addr()
		err = nil
	}
	isOnHost := e.manager().Kind == Systemd && len(e.facts().Addresses) > 0
	return address.String(), err == nil && address.IsGlobalUnicast() && isOnHost
}
