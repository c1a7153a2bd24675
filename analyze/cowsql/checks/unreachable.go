package checks

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// A brokenLink is a connection that got no answer, although the daemon at its other end was running.
type brokenLink struct {
	startlog.SilentPeer
	from, to *state.Member
}

// checkUnreachable reports a majority of the voters whose logs end without a leader, and with broken links. No start changes that.
func checkUnreachable(g *state.Group) check.Problems {
	// An answer outranks any log, and the servers that were asked have a finding of their own.
	if g.Reference == nil || slices.ContainsFunc(g.Members, (*state.Member).Serves) || len(checkLeaderless(g)) > 0 {
		return nil
	}

	var links []brokenLink
	for _, m := range lists.Where(g.Members, (*state.Member).Votes) {
		if link, ok := findBrokenLink(g, m); ok {
			links = append(links, link)
		}
	}
	if len(links) <= g.Reference.Voters()/2 {
		return nil
	}

	names := prose.Join(lists.Map(links, func(l brokenLink) string { return l.from.Name() }))
	ports := "port " + prose.Join(lists.Distinct(links, func(l brokenLink) string {
		return l.Address[strings.LastIndexByte(l.Address, ':')+1:]
	}))
	return lists.Map(links, func(l brokenLink) check.Problem {
		evidence := analyze.Quote(l.from.Name(), parse.Span{File: l.Line.File, Offset: l.Line.Offset}, l.Line.Message())
		p := check.New("LWC112", l.from.Name(), evidence, "It found no leader, and its connections to %s got no answer while that daemon was running.", l.to.Name())
		p.Lead = "The logs of " + names + " end without a leader: their connections to " + ports + " of running members get no answer."
		p.Remedy = "Unless clients can write by now, open TCP " + ports + " in the firewalls between the members, and check their routes. " +
			"They then elect a leader by themselves."
		return p.Harmless("it concerns the network, not the data")
	})
}

func findBrokenLink(g *state.Group, m *state.Member) (brokenLink, bool) {
	for _, silent := range lastAttempt(m).SilentPeers() {
		for _, peer := range g.Members {
			if peer != m && peer.Node.Identity.Address == silent.Address && wasRunningAt(peer, silent.Line.Time) {
				return brokenLink{silent, m, peer}, true
			}
		}
	}
	return brokenLink{}, false
}

// wasRunningAt reports whether a daemon had started before a connection that timed out at a time, and has logged during it.
// A host that is off is silent too. Logs in different time zones do not overlap, and then show nothing.
func wasRunningAt(m *state.Member, at time.Time) bool {
	const dialTimeout = 5 * time.Second // measured with k8s-dqlite 1.8
	run := lastAttempt(m)
	return !run.Start.IsZero() && run.Start.Before(at.Add(-dialTimeout)) && run.End.After(at.Add(-dialTimeout))
}

// lastAttempt includes the log that --running has overruled: that option says nothing about a leader.
func lastAttempt(m *state.Member) *startlog.Attempt {
	return cmp.Or(m.Node.Observed.History, m.Node.Observed.OverruledHistory).Last()
}
