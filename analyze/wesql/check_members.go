package wesql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// checkOwnMembership reports a node whose own member list keeps it out of the cluster.
func checkOwnMembership(g *membership, m *model) (found check.Problems) {
	r := m.rows()
	if r == nil {
		return nil
	}
	if m.forced() {
		p := check.New("LWW029", m.Name, m.membersEvidence(),
			"The member list of %s has only itself and empty slots: it was started with raft_replication_force_single_mode and no longer knows the "+
				"other members.", m.Name)
		p = p.With(check.NeedsResync|check.ResyncsPeers|check.Demoted).Because("%s was forced to be the only member", m.Name)
		if len(g.servers()) == 1 {
			p = p.LossUnknown(fmt.Sprintf("%s was forced to lead alone, and the other members were not provided", m.Name))
		} else {
			p = p.Harmless("its log is compared with the other nodes' logs, and its term proves nothing in that comparison")
		}
		found = append(found, p)
	}
	x, _ := wesql.ParseMembers(r.Members)
	if x.Position == 0 && len(x.List) == 1 && m.logSome() {
		found = append(found, check.New("LWW032", m.Name, m.at(r.At, r.Members),
			"The member list of %s is its own address without a position: it is a learner, or the last step of a rebuild (upgrade_learner) was skipped. "+
				"It can neither vote nor lead.", m.Name))
	}
	if c := m.storeInfo(); c != nil && !slices.Equal(slot(c.Members), slot(x)) {
		found = append(found, check.New("LWW030", m.Name, append(m.at(r.At, r.Members), m.file(c.File, c.Members.Text)...),
			"The table lists %s, but the object store lists %s. "+
				"The server uses the object store's list.", prose.Join(slot(x)), prose.Join(slot(c.Members))))
	}
	return found
}

// checkMemberLists reports nodes that disagree about the members.
func checkMemberLists(g *group) check.Problems {
	list := func(m *model) string { x, _ := m.members(); return strings.Join(slot(x), ";") }
	placed := lists.Where(g.servers(), func(m *model) bool { x, _ := m.members(); return x.Text != "" && x.Position > 0 })
	stated := rank.By(placed, list)
	if len(stated) < 2 {
		return nil
	}
	evidence := analyze.Gather(stated, func(same []*model) []analyze.Evidence { return same[0].membersEvidence() })
	parts := lists.Map(stated, func(same []*model) string { return list(same[0]) + " on " + prose.Join(names(same)) })
	p := check.New("LWW028", "", evidence,
		"The nodes have different member lists: %s.", strings.Join(parts, "; "))
	return check.Problems{p.Harmless("all logs are compared regardless of the member lists, and the latest list determines which members must be read")}
}

// checkServerUUIDs reports directories that are copies of each other.
func checkServerUUIDs(g *group) (found check.Problems) {
	for _, same := range rank.By(g.servers(), func(m *model) string { return m.Auto.UUID }) {
		if u := same[0].Auto.UUID; u != "" && len(same) > 1 {
			evidence := analyze.Gather(same, func(m *model) []analyze.Evidence { return m.at(m.Auto.At, u) })
			found = append(found, check.New("LWW031", "", evidence,
				"%s have the same server_uuid: one directory is a copy of the other.", prose.Join(names(same))))
		}
	}
	return found
}

// checkMissingMembers reports members of which there is no copy.
func checkMissingMembers(g *group) check.Problems {
	missing := g.verdict.Missing
	if len(missing) == 0 {
		return nil
	}
	var evidence []analyze.Evidence
	if m := lists.First(g.servers(), func(m *model) bool { return slices.Contains(m.addresses(), missing[0]) }); m != nil {
		evidence = m.membersEvidence()
	}
	if g.hasConfirmedLeader() {
		p := check.New("LWW025", "", evidence, "There is no copy of %s. The leader %s has every committed entry.", prose.Join(missing), g.leader().Name)
		return check.Problems{p.Harmless("a majority follows an analyzed leader")}
	}
	return check.Problems{check.New("LWW025", "", evidence,
		"There is no copy of %s, which may be ahead. Add each member's data directory, or use --lost for a member that is "+
			"permanently lost.", prose.Join(missing))}
}

// checkOnlyLoggers reports a cluster in which no node has tables.
func checkOnlyLoggers(g *group) check.Problems {
	servers := g.servers()
	logger := slices.IndexFunc(servers, func(m *model) bool { return m.Node.Role == roleLogger })
	if logger < 0 || slices.ContainsFunc(servers, (*model).serves) {
		return nil
	}
	p := check.New("LWW034", "", servers[logger].end(),
		"No analyzed node has usable tables. A logger has only the log. "+
			"The tables must come from a data node or the object store. The loggers can then supply the later entries.")
	if source := g.source(); source != nil {
		p.Detail = "No analyzed node has usable tables. A new data node gets them from " + source.Name + ", and the later entries from the loggers."
	}
	return check.Problems{g.unlessTablesExist(p)}
}
