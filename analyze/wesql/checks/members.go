package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// checkOwnMembership reports a node whose own member list keeps it out of the cluster.
func checkOwnMembership(g *state.Membership, m *ondisk.Model) (found check.Problems) {
	r := m.RaftRows()
	if r == nil {
		return nil
	}
	if m.Forced() {
		p := check.New("LWW029", m.Name, m.MembersEvidence(),
			"The member list of %s has only itself and empty slots: it was started with raft_replication_force_single_mode and no longer knows the "+
				"other members.", m.Name)
		p = p.With(check.NeedsResync|check.ResyncsPeers|check.Demoted).Because("%s was forced to be the only member", m.Name)
		if len(g.Servers()) == 1 {
			p = p.LossUnknown(fmt.Sprintf("%s was forced to lead alone, and the other members were not provided", m.Name))
		} else {
			p = p.Harmless("its log is compared with the other nodes' logs, and its term proves nothing in that comparison")
		}
		found = append(found, p)
	}
	x, _ := wesql.ParseMembers(r.Members)
	if x.Position == 0 && len(x.List) == 1 && m.LogSome() {
		found = append(found, check.New("LWW032", m.Name, m.At(r.At, r.Members),
			"The member list of %s is its own address without a position: it is a learner, or the last step of a rebuild (upgrade_learner) was skipped. "+
				"It can neither vote nor lead.", m.Name))
	}
	if c := m.StoreInfo(); c != nil && !slices.Equal(ondisk.Slot(c.Members), ondisk.Slot(x)) {
		found = append(found, check.New("LWW030", m.Name, append(m.At(r.At, r.Members), m.File(c.File, c.Members.Text)...),
			"The table lists %s, but the object store lists %s. "+
				"The server uses the object store's list.", prose.Join(ondisk.Slot(x)), prose.Join(ondisk.Slot(c.Members))))
	}
	return found
}

// checkMemberLists reports nodes that disagree about the members.
func checkMemberLists(g *state.Group) check.Problems {
	list := func(m *ondisk.Model) string { x, _ := m.Members(); return strings.Join(ondisk.Slot(x), ";") }
	placed := lists.Where(g.Servers(), func(m *ondisk.Model) bool { x, _ := m.Members(); return x.Text != "" && x.Position > 0 })
	stated := rank.By(placed, list)
	if len(stated) < 2 {
		return nil
	}
	evidence := analyze.Gather(stated, func(same []*ondisk.Model) []analyze.Evidence { return same[0].MembersEvidence() })
	parts := lists.Map(stated, func(same []*ondisk.Model) string { return list(same[0]) + " on " + prose.Join(state.Names(same)) })
	p := check.New("LWW028", "", evidence,
		"The nodes have different member lists: %s.", strings.Join(parts, "; "))
	return check.Problems{p.Harmless("all logs are compared regardless of the member lists, and the latest list determines which members must be read")}
}

// checkServerUUIDs reports directories that are copies of each other.
func checkServerUUIDs(g *state.Group) (found check.Problems) {
	for _, same := range rank.By(g.Servers(), func(m *ondisk.Model) string { return m.Auto.UUID }) {
		if u := same[0].Auto.UUID; u != "" && len(same) > 1 {
			evidence := analyze.Gather(same, func(m *ondisk.Model) []analyze.Evidence { return m.At(m.Auto.At, u) })
			found = append(found, check.New("LWW031", "", evidence,
				"%s have the same server_uuid: one directory is a copy of the other.", prose.Join(state.Names(same))))
		}
	}
	return found
}

// checkMissingMembers reports members of which there is no copy.
func checkMissingMembers(g *state.Group) check.Problems {
	missing := g.Verdict.Missing
	if len(missing) == 0 {
		return nil
	}
	var evidence []analyze.Evidence
	if m := lists.First(g.Servers(), func(m *ondisk.Model) bool { return slices.Contains(m.Addresses(), missing[0]) }); m != nil {
		evidence = m.MembersEvidence()
	}
	if g.HasConfirmedLeader() {
		p := check.New("LWW025", "", evidence, "There is no copy of %s. The leader %s has every committed entry.", prose.Join(missing), g.Leader().Name)
		return check.Problems{p.Harmless("a majority follows an analyzed leader")}
	}
	return check.Problems{check.New("LWW025", "", evidence,
		"There is no copy of %s, which may be ahead. Add each member's data directory, or use --lost for a member that is "+
			"permanently lost.", prose.Join(missing))}
}

// checkOnlyLoggers reports a cluster in which no node has tables.
func checkOnlyLoggers(g *state.Group) check.Problems {
	servers := g.Servers()
	logger := slices.IndexFunc(servers, func(m *ondisk.Model) bool { return m.Node.Role == ondisk.RoleLogger })
	if logger < 0 || slices.ContainsFunc(servers, (*ondisk.Model).Serves) {
		return nil
	}
	p := check.New("LWW034", "", servers[logger].End(),
		"No analyzed node has usable tables. A logger has only the log. "+
			"The tables must come from a data node or the object store. The loggers can then supply the later entries.")
	if source := g.Source(); source != nil {
		p.Detail = "No analyzed node has usable tables. A new data node gets them from " + source.Name + ", and the later entries from the loggers."
	}
	return check.Problems{unlessTablesExist(g, p)}
}
