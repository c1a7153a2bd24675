package checks

import (
	"fmt"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkUnknownIdentity has the operator write which member a directory is. The log has the
// ids and addresses, and only the hosts know which address they have.
func checkUnknownIdentity(g *state.Group, _ *state.Member) (found check.Problems) {
	list := nameless(g)
	if len(list) == 0 {
		return nil
	}
	title := fmt.Sprintf("Restore %s of %s", path.Base(list[0].IdentityFiles()[0]), prose.Join(state.Names(list)))
	for _, m := range list {
		h := m.Host()
		for _, file := range m.IdentityFiles() {
			task := fmt.Sprintf(
				"Stop the service, and write this host's identity into %s. Choose by its address: %s. "+
					"Or run lastwrite again with --id %s=ADDRESS to generate the file.",
				m.Live(h, file), whoElse(g), m.Name())
			write := do.Run{Text: analyze.Task(task), Why: "its current ID is not a member of the cluster"}.With(step.Edits).On(h)
			found = append(found, unreported(m, file).FixedBy(write).Titled(title))
		}
	}
	return found
}

// nameless are the members whose application keeps a file that says who they are, where
// neither that file nor anything else tells it any more. Their data is whole, and yet no
// other member would know them. If everybody else is there, it is nobody's directory.
func nameless(g *state.Group) []*state.Member {
	if g.Reference == nil || len(g.SameIdentity()) > 0 || len(unclaimed(g)) == 0 {
		return nil
	}
	return lists.Where(g.Unidentified(), func(m *state.Member) bool {
		return len(m.IdentityFiles()) > 0 && !m.Layout.Stale && !m.WaitsToJoin()
	})
}

// unclaimed are the servers of which no directory says that it is theirs.
func unclaimed(g *state.Group) []cowsql.Server { return lists.Where(g.Reference.Servers, g.IsAbsent) }

// whoElse names the servers that a directory without an identity can be.
func whoElse(g *state.Group) string {
	return strings.Join(lists.Map(unclaimed(g), func(s cowsql.Server) string { return fmt.Sprintf("id %d at %s", s.ID, s.Address) }), " or ")
}
