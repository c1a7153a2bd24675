package plans

import (
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// reinstalled returns the joining members whose address the cluster still lists.
func reinstalled(g *state.Group) []*state.Member {
	return lists.Where(g.Joining(), func(m *state.Member) bool {
		_, isListed := g.FormerEntry(m)
		return isListed
	})
}

func removalClause(g *state.Group) string {
	members := state.Names(reinstalled(g))
	return "remove the old " + prose.Verb(len(members), "entry", "entries") + " of " + prose.Join(members)
}

// removeFormerEntries returns the actions on a serving member that let reinstalled members join.
func removeFormerEntries(g *state.Group, base *state.Member) []recovery.Action {
	return lists.Map(reinstalled(g), func(m *state.Member) recovery.Action {
		former, _ := g.FormerEntry(m)
		h := base.Host()
		a := do.Run{
			Later: true, Does: "remove the old entry of " + m.Name(),
			Why: "until then its join fails with \"server address already in use\"",
		}
		remove := recovery.Quote(".remove " + former.Address)
		switch command := removal(base.Layout.Product, g.Called([]cowsql.Server{former})[0]); {
		case command != "":
			a.Text = command
		case base.Layout.Product == hostlayout.MicroK8s: // as delete_dqlite_node in the scripts of canonical/microk8s
			a.Dir = base.Live(h, base.Data)
			a.Code = shell.Cmd("/snap/microk8s/current/bin/dqlite", `-s "file://$PWD/cluster.yaml"`, "-c cluster.crt -k cluster.key", "k8s "+remove)
		default:
			client := prose.Either(base.Default.Name == "cowsql", "cowsql", "dqlite")
			a.Text = recovery.Line("%s -s %s db ", client, base.Node.Identity.Address) + remove
			a.Why += ". With TLS, add -c CERTIFICATE -k KEY"
		}
		return a.With(step.Commits).On(h)
	})
}
