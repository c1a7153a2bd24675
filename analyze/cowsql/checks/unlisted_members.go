package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// checkUnlistedMembers compares the Raft configuration with the table nodes of Incus and LXD, both as of the end of the base's log.
func checkUnlistedMembers(g *state.Group, w *state.Member) (found check.Problems) {
	_, c := w.Configuration()
	isCurrent := w.Database != nil && w.Database.Index >= w.Node.Position.Index
	hasNewestMembers := c != nil && g.Reference != nil && c.Equal(*g.Reference)
	if !hasNewestMembers || len(w.Versions) == 0 || !isCurrent || g.RebuildsAllMembers() {
		return nil
	}
	admin := prose.Either(w.Layout.Product == hostlayout.Incus, "incus admin", "lxd")
	for _, s := range c.Servers {
		row := lists.First(w.Versions, func(v state.Version) bool { return v.Address == s.Address })
		isJoining := row.IsPending && g.Owner(s) != nil && !g.Owner(s).IsHalfJoined // its daemon runs
		if s.ID == w.ID || isJoining || !w.UnknownToDaemon(s) {
			continue
		}
		situation := prose.Either(row.IsPending, "its row in the table nodes is pending", "it has no row in the table nodes")
		command := admin + recovery.Line(" cluster remove-raft-node %s", s.Address)
		remedy := fmt.Sprintf("The daemons do not list the %s %s. If it has left the cluster, run this while the cluster is up: %s", s.Role, s.Address, command)
		p := check.New("LWC096", "", ReferenceEvidence(g), "%s is a %s in the Raft configuration, but %s.%s To remove it, run: %s",
			s.Address, s.Role, situation, prose.If(state.IsVoter(s), " It still counts for the quorum."), command)
		hasLeft := !row.IsPending && g.Owner(s) == nil // else its host is still to join, which needs the removal first
		if s.Role == cowsql.Spare && hasLeft {         // it neither votes nor receives the log, so the cluster is as safe as its list says
			p.Severity = analyze.Info
		} else {
			p = p.With(NeedsRemoval).Titled(remedy)
		}
		found = append(found, p)
	}
	return found
}
