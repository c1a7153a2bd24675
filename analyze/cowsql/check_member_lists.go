package cowsql

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// checkMemberLists compares the lists of members that the application keeps with
// the configuration in the log.
func checkMemberLists(g *parting, m *member) (found check.Problems) {
	_, c := m.configuration()
	if c == nil {
		return nil
	}
	const logDecides = "Only the log determines membership and voting rights."
	if l := m.Layout.Cluster; l != nil {
		if evidence, _ := m.listDifferences(c, l.File, l.Nodes); len(evidence) > 0 {
			found = append(found, check.New("LWC052", m.name(), evidence,
				"cluster.yaml differs from the log. The application uses it as a cache to find its peers, and it is stale or was edited. %s",
				logDecides))
		}
	}
	if l := m.Layout.LocalDB; l != nil && len(l.Nodes) > 0 {
		evidence, otherAddress := m.listDifferences(c, l.File, l.Nodes)
		p := check.New("LWC056", m.name(), evidence, "The daemon's member list differs from the log. "+
			"A recovery command may have changed only one of them. %s", logDecides)
		if otherAddress && g.reference != nil && m.compare(g.refNode) < 0 { // the heartbeats are newer than this log
			_, otherAddress = m.listDifferences(g.reference, l.File, l.Nodes)
		}
		if !otherAddress && !g.endsWithRecovery(m) {
			p.Severity, p.Detail = analyze.Info, "The daemon updates its member list from heartbeats, so the list can be behind or ahead of the log. "+
				logDecides
		}
		if len(evidence) > 0 {
			found = append(found, p)
		}
	}
	return append(found, g.infoDifference(m, c)...)
}

// listDifferences quotes the differences between a list of the application and a
// configuration. otherAddress is set if they place one id at different addresses.
func (m *member) listDifferences(c *cowsql.Configuration, file string, nodes []hostlayout.Node) (evidence []analyze.Evidence, otherAddress bool) {
	for _, n := range nodes {
		s, ok := serverOf(c, n.ID.V)
		switch {
		case !ok:
			evidence = append(evidence, m.place(n.At, fmt.Sprintf("id %d (%s) is not in the log's configuration", n.ID.V, n.Address.V))...)
		case s.Address != n.Address.V:
			evidence = append(evidence, m.place(n.Address.At, fmt.Sprintf("id %d: %s, in the log %s", n.ID.V, n.Address.V, s.Address))...)
			otherAddress = otherAddress || s.Address != "1" // which the first member has in the log until another one joins
		case n.Role.Set && n.Role.V.String() != s.Role.String():
			evidence = append(evidence, m.place(n.Role.At, fmt.Sprintf("id %d: %s, in the log %s", n.ID.V, n.Role.V, s.Role))...)
		}
	}
	missing := lists.Where(c.Servers, func(s cowsql.Server) bool {
		return !slices.ContainsFunc(nodes, func(n hostlayout.Node) bool { return n.ID.V == s.ID })
	})
	if len(missing) > 0 {
		evidence = append(evidence, m.place(parse.Span{File: file}, prose.Count(len(missing), "server")+" of the log's configuration not listed")...)
	}
	return evidence, otherAddress
}

// infoDifference compares info.yaml with the configuration c of the member's log.
func (g *parting) infoDifference(m *member, c *cowsql.Configuration) check.Problems {
	i := m.Layout.Info
	if i == nil || !i.ID.Set {
		return nil
	}
	s, ok := serverOf(c, i.ID.V)
	if !ok && g.reference != nil { // a new member has not yet received the entry that adds it
		s, ok = serverOf(g.reference, i.ID.V)
	}
	switch {
	case !ok:
		return check.Problems{check.New("LWC053", m.name(), m.place(i.ID.At, fmt.Sprintf("id %d", i.ID.V)),
			"The ID in info.yaml is not in the log's configuration: the file comes from another node, or this node was removed.")}
	case s.Address != i.Address.V:
		return check.Problems{check.New("LWC053", m.name(), m.place(i.Address.At, i.Address.V),
			"info.yaml has the address %s, but the log has %s for this ID. The node fails to start with any address other than the one in info.yaml, "+
				"while the other members contact it at the address in the log.", i.Address.V, s.Address)}
	}
	return nil
}
