package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// checkMemberLists compares the lists of members that the application keeps with
// the configuration in the log.
func checkMemberLists(g *state.Parting, m *state.Member) (found check.Problems) {
	_, c := m.Configuration()
	if c == nil {
		return nil
	}
	const logDecides = "Only the log determines membership and voting rights."
	if l := m.Layout.Cluster; l != nil {
		if evidence, _ := listDifferences(m, c, l.File, l.Nodes); len(evidence) > 0 {
			found = append(found, check.New("LWC052", m.Name(), evidence,
				"cluster.yaml differs from the log. The application uses it as a cache to find its peers, and it is stale or was edited. %s",
				logDecides))
		}
	}
	if l := m.Layout.LocalDB; l != nil && len(l.Nodes) > 0 {
		evidence, otherAddress := listDifferences(m, c, l.File, l.Nodes)
		p := check.New("LWC056", m.Name(), evidence, "The daemon's member list differs from the log. "+
			"A recovery command may have changed only one of them. %s", logDecides)
		if otherAddress && g.Reference != nil && m.Compare(g.RefNode) < 0 { // the heartbeats are newer than this log
			_, otherAddress = listDifferences(m, g.Reference, l.File, l.Nodes)
		}
		if !otherAddress && !EndsWithRecovery(g, m) {
			p.Severity, p.Detail = analyze.Info, "The daemon updates its member list from heartbeats, so the list can be behind or ahead of the log. "+
				logDecides
		}
		if len(evidence) > 0 {
			found = append(found, p)
		}
	}
	return append(found, infoDifference(g, m, c)...)
}

// listDifferences quotes the differences between a list of the application and a
// configuration. otherAddress is set if they place one id at different addresses.
func listDifferences(m *state.Member, c *cowsql.Configuration, file string, nodes []hostlayout.Node) (evidence []analyze.Evidence, otherAddress bool) {
	for _, n := range nodes {
		s, ok := state.ServerOf(c, n.ID.V)
		switch {
		case !ok:
			evidence = append(evidence, m.Place(n.At, fmt.Sprintf("id %d (%s) is not in the log's configuration", n.ID.V, n.Address.V))...)
		case s.Address != n.Address.V:
			evidence = append(evidence, m.Place(n.Address.At, fmt.Sprintf("id %d: %s, in the log %s", n.ID.V, n.Address.V, s.Address))...)
			otherAddress = otherAddress || s.Address != "1" // which the first member has in the log until another one joins
		case n.Role.Set && n.Role.V.String() != s.Role.String():
			evidence = append(evidence, m.Place(n.Role.At, fmt.Sprintf("id %d: %s, in the log %s", n.ID.V, n.Role.V, s.Role))...)
		}
	}
	missing := lists.Where(c.Servers, func(s cowsql.Server) bool {
		return !slices.ContainsFunc(nodes, func(n hostlayout.Node) bool { return n.ID.V == s.ID })
	})
	if len(missing) > 0 {
		evidence = append(evidence, m.Place(parse.Span{File: file}, prose.Count(len(missing), "server")+" of the log's configuration not listed")...)
	}
	return evidence, otherAddress
}

// infoDifference compares info.yaml with the configuration c of the member's log.
func infoDifference(g *state.Parting, m *state.Member, c *cowsql.Configuration) check.Problems {
	i := m.Layout.Info
	if i == nil || !i.ID.Set {
		return nil
	}
	s, ok := state.ServerOf(c, i.ID.V)
	if !ok && g.Reference != nil { // a new member has not yet received the entry that adds it
		s, ok = state.ServerOf(g.Reference, i.ID.V)
	}
	switch {
	case !ok:
		return check.Problems{check.New("LWC053", m.Name(), m.Place(i.ID.At, fmt.Sprintf("id %d", i.ID.V)),
			"The ID in info.yaml is not in the log's configuration: the file comes from another node, or this node was removed.")}
	case s.Address != i.Address.V:
		return check.Problems{check.New("LWC053", m.Name(), m.Place(i.Address.At, i.Address.V),
			"info.yaml has the address %s, but the log has %s for this ID. The node fails to start with any address other than the one in info.yaml, "+
				"while the other members contact it at the address in the log.", i.Address.V, s.Address)}
	}
	return nil
}
