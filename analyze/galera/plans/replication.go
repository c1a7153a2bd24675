package plans

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

func nonMemberFates(g *state.Group) []plan.Node {
	return lists.Map(g.NonMembers, func(m *state.Model) plan.Node {
		premise := analyze.InHistory.Of(m.Name()).Standing(m.Name()+" is no member, and keeps its own data", m.RoleEvidence()...)
		return plan.Node{Name: m.Name(), Fate: analyze.FateUnused, Comparison: containedBecause(g, m, nil, premise)}
	})
}

// protectReplicas warns in a plan that may lose commits: a replica may have received them.
func protectReplicas(g *state.Group, d plan.Draft) plan.Draft {
	replicas := state.Names(lists.Where(g.NonMembers, func(m *state.Model) bool { return m.Role() == state.RoleReplica }))
	if len(replicas) == 0 || len(d.Nodes) == 0 || len(d.KnownLosses()) == 0 && analyze.Basis(d.Premises).Holds() {
		return d
	}
	d.Never = append(d.Never, recovery.Never(fmt.Sprintf(
		"rebuild %s before you compare the tables: a replica may have the only copy of writes that the cluster lost", prose.Join(replicas))))
	return d
}

// saveReplicationSettings copies the settings of a member that is also a replica out of its data directory. Any join
// can become an SST, which deletes them (cpat in MariaDB/server scripts/wsrep_sst_mariabackup.sh).
func saveReplicationSettings(m *state.Model) []recovery.Action {
	h := m.Host()
	files := m.ReplicationFiles()
	if len(files) == 0 || !h.IsPackaged() || m.Backup != nil {
		return nil
	}
	const title = "save the replication settings"
	saved := path.Clean(h.Data) + ".replication"
	return []recovery.Action{do.Run{
		Dir: h.Data, Makes: saved, Edits: title, Title: title, Why: "an SST can delete them",
		Code: shell.And(
			shell.Cmd(recovery.Line("mkdir -p -m 700 %s", saved)),
			shell.Cmd(slices.Concat([]string{"cp -p"}, lists.Map(files, recovery.Quote), []string{recovery.Quote(saved)})...)),
	}.With(step.Edits).On(h)}
}
