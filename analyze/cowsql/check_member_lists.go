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
func checkMemberLists(_ *parting, m *member) (found check.Problems) {
	_, c := m.configuration()
	if c == nil {
		return nil
	}
	servers := map[uint64]cowsql.Server{}
	for _, s := range c.Servers {
		servers[s.ID] = s
	}
	compare := func(id, file string, nodes []hostlayout.Node, counts string) {
		var evidence []analyze.Evidence
		for _, n := range nodes {
			s, ok := servers[n.ID.V]
			switch {
			case !ok:
				evidence = append(evidence, m.place(n.At, fmt.Sprintf("id %d (%s) is not in the log's configuration", n.ID.V, n.Address.V))...)
			case s.Address != n.Address.V:
				evidence = append(evidence, m.place(n.Address.At, fmt.Sprintf("id %d: %s, in the log %s", n.ID.V, n.Address.V, s.Address))...)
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
		if len(evidence) > 0 {
			found = append(found, check.New(id, m.name(), evidence, "%s The log alone decides who is a member and who votes.", counts))
		}
	}
	if l := m.Layout.Cluster; l != nil {
		compare("LWC052", l.File, l.Nodes,
			"cluster.yaml is a cache that the application keeps for finding its peers, and it differs from the log: it was not refreshed, or edited.")
	}
	if l := m.Layout.LocalDB; l != nil && len(l.Nodes) > 0 {
		compare("LWC056", l.File, l.Nodes, "The daemon's own list differs from the log. A recovery command may have changed one of them only.")
	}
	if i := m.Layout.Info; i != nil && i.ID.Set {
		s, ok := servers[i.ID.V]
		switch {
		case !ok:
			found = append(found, check.New("LWC053", m.name(), m.place(i.ID.At, fmt.Sprintf("id %d", i.ID.V)),
				"The id in info.yaml is not in the log's configuration: the file comes from another node, or this node was removed."))
		case s.Address != i.Address.V:
			found = append(found, check.New("LWC053", m.name(), m.place(i.Address.At, i.Address.V),
				"info.yaml says %s, the log says %s for this id. "+
					"If the node is started with an address that is not the one in info.yaml, it stops with an error. "+
					"The other members look for it at the address in the log.", i.Address.V, s.Address))
		}
	}
	return found
}
