package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkMissingMembers reports members of which there is no copy.
func checkMissingMembers(g *state.Group) check.Problems {
	if len(g.Verdict.Missing) == 0 {
		return nil
	}
	evidence := analyze.Gather(lists.Where(g.Maxima, func(m *state.Member) bool { return m.Entry != nil }), (*state.Member).Nodes)
	seen := ""
	for _, m := range g.Maxima {
		if n := g.Strangers(m); n > 0 {
			seen = fmt.Sprintf(" The last view of %s included %s that matches no analyzed node and may be ahead.",
				m.NodeName(), prose.Count(n, "process"))
		}
	}
	return check.Problems{check.New("LWM037", "", evidence,
		"%s %s not provided.%s If %s is still running, the cluster is up: "+
			"start the stopped nodes normally, and do not use --new-cluster, which would bootstrap a second cluster. "+
			"If it is running but non-Primary, make sure that the others are down and run SET CLUSTER %s GLOBAL 'pc.bootstrap' = 1 there. "+
			"Use --lost for a member that is permanently lost.",
		prose.Join(g.Verdict.Missing), prose.Verb(len(g.Verdict.Missing), "was", "were"), seen,
		prose.Verb(len(g.Verdict.Missing), "it", "one of them"), g.Name)}
}

// checkServerIDs reports members with the same server_id.
func checkServerIDs(g *state.Group) (found check.Problems) {
	id := func(m *state.Member) string { return m.Host.Conf.ServerID.Value }
	numbered := lists.Where(g.Members, func(m *state.Member) bool { return m.Host.Conf != nil && id(m) != "" && m.Member != "no" })
	for _, same := range rank.By(numbered, id) {
		if len(same) > 1 {
			evidence := analyze.Gather(same, func(m *state.Member) []analyze.Evidence {
				return m.Host.At(m.Host.Conf.ServerID.Span, "server_id = "+id(m))
			})
			found = append(found, check.New("LWM041", "", evidence,
				"%s have the same server_id, so the cluster rejects whichever joins second.", prose.Join(state.Names(same))))
		}
	}
	return found
}

// checkSharedHosts reports clusters on the same hosts whose most advanced nodes differ.
func checkSharedHosts(g *state.Group) (found check.Problems) {
	var names []string
	var lines []string
	for _, o := range g.All {
		if o == g || !slices.ContainsFunc(o.Members, func(m *state.Member) bool {
			return slices.ContainsFunc(g.Members, func(n *state.Member) bool { return n.Host == m.Host && n.Entry != nil && m.Entry != nil })
		}) {
			continue
		}
		if !o.Verdict.Decided || !g.Verdict.Decided {
			continue
		}
		if slices.ContainsFunc(o.Maxima, func(m *state.Member) bool {
			return slices.ContainsFunc(g.Maxima, func(n *state.Member) bool { return n.Host == m.Host })
		}) {
			continue
		}
		names = append(names, o.Name)
		lines = append(lines, fmt.Sprintf("%s from %s", o.Name, o.Verdict.Recommended))
	}
	if len(names) == 0 {
		return found
	}
	var stale []string
	var evidence []analyze.Evidence
	for _, m := range g.Members {
		if len(m.Host.Parts) > 1 && m.Entry != nil {
			evidence = append(evidence, m.Host.At(m.Entry.Span, m.Name)...)
			if !slices.Contains(g.Maxima, m) {
				stale = append(stale, m.NodeName())
			}
		}
	}
	text := fmt.Sprintf("Bootstrap %s from %s, %s. One plan covers all of them. "+
		"--new-cluster and --new-cluster-force apply to all clusters of a node at once.", g.Name, g.Verdict.Recommended, strings.Join(lines, ", "))
	if len(stale) > 0 {
		text += fmt.Sprintf(" Never use them on %s: --new-cluster-force bootstraps %s with stale data, and --new-cluster overwrites a valid seqno with -1.",
			prose.Join(stale), g.Name)
	}
	found = append(found, check.New("LWM036", "", evidence, "%s", text))
	return found
}
