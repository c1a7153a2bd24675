package checks

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// checkNameService reports the hosts on which no name of a member resolved. Galera then gives up before it looks for a cluster
// (codership/galera gcomm/src/gmcast.cpp, GMCast::connect_precheck), so the next start would fail too.
func checkNameService(g *state.Group) (found check.Problems) {
	failed := lists.Where(g.Nodes, resolvedNoName)
	for _, m := range failed {
		last := m.Node.Observed.Last
		p := check.New("LWG204", m.Name(), m.At(parse.Span{File: last.File, Offset: last.Cause.Offset}, last.Cause.Quote),
			"At its last start, no name in wsrep_cluster_address resolved.")
		p.Lead = "The last start of " + prose.Join(state.Names(failed)) + " failed because no name in wsrep_cluster_address resolved."
		p.Remedy = "Run getent hosts NAME for each name in wsrep_cluster_address. If one has no address, repair DNS or add it to /etc/hosts."
		p.OnlyBlocksStart = true
		found = append(found, p)
	}
	return found
}

func resolvedNoName(m *state.Model) bool {
	last, log := m.Node.Observed.Last, m.Node.Observed.Log
	if last == nil || last.Cause == nil || log == nil || m.IsUp() {
		return false
	}
	if !strings.HasSuffix(last.Cause.ID, "name-unresolved") || !log.History("galera").Last().Mentions("No address to connect") {
		return false
	}

	// The name of a container or pod resolves only while that runs, so there the line only shows that the peers were down.
	h := m.Host()
	return h.IsPackaged() && h.ImageSign == ""
}
