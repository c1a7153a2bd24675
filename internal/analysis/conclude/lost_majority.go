package conclude

import (
	"maps"
	"math"
	"net/netip"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// writesMembership reports whether a plan gives Raft members new directories with a new configuration.
func writesMembership(p *analyze.Plan) bool { return p.Proof.Strategy == "new-membership" }

// MayRepairRaftFiles reports whether the script for a collected cluster needs its Raft files: at once, or after the operator
// has confirmed the lost members or the new addresses that the answer asks about.
func MayRepairRaftFiles(c analyze.Cluster) bool {
	if c.System != "cowsql" || len(c.Plans) == 0 {
		return false
	}

	offered := c.Plans[:1]
	if c.Answer.Kind == analyze.Choose {
		offered = c.Plans
	}

	// A stop would outdate the files.
	needsFiles := slices.ContainsFunc(offered, func(p analyze.Plan) bool { return p.Fetch != "" && p.StopFirst == "" })
	lacksMajority := len(c.Answer.WaitsFor) > 0 && writesMembership(&c.Plans[0])
	hasNewAddress := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == foreignAddress })
	return needsFiles || lacksMajority || hasNewAddress
}

// foreignAddress is the finding about a host that does not have its member's address.
const foreignAddress = "LWC103"

// offerScriptWithoutMissing completes the request for missing Raft members, so that their loss needs no further analysis.
func (k *conclusion) offerScriptWithoutMissing(c *analyze.Cluster) {
	a, origins := &c.Answer, k.Origins()
	isOneCollection := len(origins) > 0 && len(k.CommandLine.Paths) == 1 && !slices.ContainsFunc(k.Inputs, IsStrictBundle)
	isOnlyCluster := len(k.Result.Clusters)+len(k.Others) == 1
	onlyLacksMembers := len(a.WaitsFor) > 0 && len(a.Then) == 1 && c.Verdict.Decided
	if !isOneCollection || !isOnlyCluster || !onlyLacksMembers || len(c.Plans) == 0 {
		return
	}

	p := &c.Plans[0]
	if !writesMembership(p) || p.Kind != analyze.Repair || answer.NoScriptFor(c, p) != "" || len(k.OutdatedByStop(c, p)) > 0 {
		return
	}

	request, fetch := k.CommandLine, ""
	if k.BundleWithoutData(p.Steps) != nil {
		request.Paths, fetch = []string{collect.DataDir(origins[0].Dir)}, origins[0].RecollectLine(p.Steps)
	}

	ports := k.newPortFlags(c, p)
	a.Then = append(a.Then, answer.ScriptWithout(request, a.WaitsFor, fetch, ports)...)
	a.Then[len(a.Then)-1].Why += prose.If(ports != "", ". The new port keeps the lost hosts out if they return. "+portConditions)
}

const portConditions = "It must be free, and the firewall must let present and future members reach it"

// offerNewPorts names the protection against lost MicroK8s hosts. Their step to stop them comes too late, because the snap starts at boot.
func (k *conclusion) offerNewPorts(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		if flags := k.newPortFlags(c, p); flags != "" {
			p.Warnings = slices.Insert(slices.Clone(p.Warnings), 0, "If the lost hosts boot again, they can take the recovered cluster down. "+
				"To keep them out, plan with a new port:"+flags+". "+portConditions+".")
		}
	}
}

// newPortFlags returns the flags that move the survivors of MicroK8s away from a lost majority, "" if there is none.
// All members have the same certificate, so none can be revoked. A joiner gets the voters' addresses with their ports
// (canonical/microk8s-cluster-agent pkg/api/v2/join.go).
func (k *conclusion) newPortFlags(c *analyze.Cluster, p *analyze.Plan) (flags string) {
	if c.Product != hostlayout.MicroK8s || k.HasNewAddresses {
		return ""
	}
	roles := answer.RolesOf(c, p.Commands)
	if !slices.ContainsFunc(slices.Collect(maps.Values(roles)), func(r recovery.Role) bool { return r.IsLost }) {
		return ""
	}

	for _, n := range c.Nodes {
		if !roles[n.Name].IsStarted {
			continue
		}
		address, err := netip.ParseAddrPort(n.Identity.Address)
		if err != nil || address.Port() == math.MaxUint16 {
			return ""
		}
		flags += recovery.Line(" --address %s", n.Name+"="+netip.AddrPortFrom(address.Addr(), address.Port()+1).String())
	}
	return flags
}
