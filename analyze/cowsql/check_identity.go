package cowsql

import (
	"fmt"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkUnknownIdentity has the operator write which member a directory is. The log has the
// ids and addresses, and only the hosts know which address they have.
func checkUnknownIdentity(g *group, _ *member) (found check.Problems) {
	list := g.nameless()
	if len(list) == 0 {
		return nil
	}
	title := fmt.Sprintf("Restore %s of %s", path.Base(list[0].identityFiles()[0]), prose.Join(names(list)))
	for _, m := range list {
		h := m.host()
		for _, file := range m.identityFiles() {
			task := fmt.Sprintf(
				"Stop the service, and write this host's identity into %s. Choose by its address: %s. "+
					"Or run lastwrite again with --id %s=ADDRESS to generate the file.",
				m.live(h, file), g.whoElse(), m.name())
			write := do.Run{Text: analyze.Task(task), Why: "its current ID is not a member of the cluster"}.With(step.Edits).On(h)
			found = append(found, m.unreported(file).FixedBy(write).Titled(title))
		}
	}
	return found
}

// nameless are the members whose application keeps a file that says who they are, where
// neither that file nor anything else tells it any more. Their data is whole, and yet no
// other member would know them. If everybody else is there, it is nobody's directory.
func (g *group) nameless() []*member {
	if g.reference == nil || len(g.sameIdentity()) > 0 || len(g.unclaimed()) == 0 {
		return nil
	}
	return lists.Where(g.unidentified(), func(m *member) bool {
		return len(m.identityFiles()) > 0 && !m.Layout.Stale && !m.waitsToJoin()
	})
}

// unclaimed are the servers of which no directory says that it is theirs.
func (g *group) unclaimed() []cowsql.Server { return lists.Where(g.reference.Servers, g.isAbsent) }

// whoElse names the servers that a directory without an identity can be.
func (g *group) whoElse() string {
	return strings.Join(lists.Map(g.unclaimed(), func(s cowsql.Server) string { return fmt.Sprintf("id %d at %s", s.ID, s.Address) }), " or ")
}
