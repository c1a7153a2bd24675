package checks

import (
	"net/netip"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// checkHostAddresses reports the members of a cluster that is down whose hosts no longer have their addresses.
func checkHostAddresses(g *state.Group) (found check.Problems) {
	moved := lists.Where(g.Members, func(m *state.Member) bool { return hostLacksAddress(m) || getsNewAddress(g, m) && hasFailedToBind(m) })
	if len(moved) == 0 {
		return nil
	}

	flags := ""
	for _, m := range moved {
		address := "ADDRESS"
		if facts := m.Node.Observed.Facts; facts != nil && len(facts.Addresses) == 1 {
			address = facts.Addresses[0]
		}
		flags += recovery.Line(" --address %s", m.Name()+"="+address)
	}

	for _, m := range moved {
		evidence := m.Itself("address " + m.Node.Identity.Address)
		if hasFailedToBind(m) {
			last := m.Node.Observed.Last
			evidence = analyze.Quote(m.Name(), parse.Span{File: last.File, Offset: last.Cause.Offset}, last.Cause.Quote)
		}

		p := check.New("LWC103", m.Name(), evidence, "The cluster knows it as %s, but its host does not have that address.", m.Node.Identity.Address)
		p.Lead = prose.Verb(len(moved), "The host of ", "The hosts of ") + prose.Join(state.Names(moved)) +
			prose.Verb(len(moved), " does not have its address", " do not have their addresses") + " in the cluster."
		if !getsNewAddress(g, m) {
			p.Lead += " If that is intended, analyze again with" + flags + "."
			mayBeForwarded := m.IsIncusOrLXD() && !slices.ContainsFunc(moved, hasFailedToBind) // these can listen on all addresses
			p.Remedy = "Give each host its former address" + prose.If(mayBeForwarded, ", unless NAT forwards it") +
				". Or analyze again with" + flags + " to keep the new ones."
		}
		found = append(found, p.Harmless("it concerns the network, not the data"))
	}
	return found
}

// hostLacksAddress reports whether the member's address was not among those of its host. A container has other addresses than its host.
func hostLacksAddress(m *state.Member) bool {
	facts := m.Node.Observed.Facts
	if facts == nil || facts.Manager == nil || facts.Manager.Kind != nodestate.Systemd || len(facts.Addresses) == 0 {
		return false
	}
	if !m.IsStarted() || m.Serves() || m.StandsAlone() {
		return false
	}
	own, err := netip.ParseAddrPort(m.Node.Identity.Address)
	return err == nil && own.Addr().IsGlobalUnicast() && !slices.Contains(facts.Addresses, own.Addr().String())
}

func hasFailedToBind(m *state.Member) bool {
	last := m.Node.Observed.Last
	return last != nil && last.Cause != nil && last.Cause.ID == "address-not-local"
}

// getsNewAddress reports whether the operator has named another address for a member.
func getsNewAddress(g *state.Group, m *state.Member) bool {
	for name := range g.Options.Addresses {
		if m.Server != nil && g.IsCalled(*m.Server, name) {
			return true
		}
	}
	return len(g.Options.Target) > 0
}

// checkLeaderless reports a majority of the voters that runs on intact files and does not serve. Another start would change nothing.
func checkLeaderless(g *state.Group) check.Problems {
	hasOtherExplanation := func(m *state.Member) bool { return m.Node.Observed.MayServe() || hostLacksAddress(m) }
	isChanged := len(g.Options.Addresses)+len(g.Options.Target) > 0 || g.ForkReason() != ""
	if g.Reference == nil || isChanged || slices.ContainsFunc(g.Members, hasOtherExplanation) {
		return nil
	}

	voters := lists.Where(g.Members, func(m *state.Member) bool {
		seen := &m.Node.Observed
		isWaiting := seen.IsUp() || seen.Running && seen.NodeState() == nodestate.Waiting && seen.IsStalled()
		return isWaiting && m.Votes() && m.TakesPart() && !slices.ContainsFunc(m.Problems, IsError)
	})
	if len(voters) <= g.Reference.Voters()/2 {
		return nil
	}

	return lists.Map(voters, func(m *state.Member) check.Problem {
		p := check.New("LWC104", m.Name(), m.Itself("no answer to a query"), "Its daemon runs, but a test query failed or timed out.").
			Harmless("it concerns the server, not the data")
		if HangsAlone(m) { // the plan restarts it
			return p
		}

		p.Lead = prose.Join(state.Names(voters)) + prose.Verb(len(voters), " runs", " run") + ", but a test query failed or timed out."
		p.Remedy = prose.If(len(voters) > 1, "Check that the members reach each other's ports: they then elect a leader by themselves. ") +
			"If clients still get no answer, restart the database daemon" + prose.If(len(voters) > 1, " on one member at a time") +
			recovery.StopAdvice(m.Node) + "."
		return p
	})
}

// HangsAlone reports whether a daemon answers no query, although it has no other member to wait for.
func HangsAlone(m *state.Member) bool {
	return m.Node.Observed.Running && m.Node.Observed.IsStalled() && len(m.EveryServer()) == 1
}

func IsError(p check.Problem) bool { return p.Severity == analyze.Error }
