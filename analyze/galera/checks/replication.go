package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkNonMembers reports the servers that were provided with the cluster, and are no members of it.
func checkNonMembers(g *state.Group) (found check.Problems) {
	const ifMember = " If it is a member that was reinstalled, provide it under the name that the cluster knows: NAME=DIRECTORY."
	for _, m := range g.NonMembers {
		kind := prose.Either(m.Role() == state.RoleReplica, "an asynchronous replica", "a standalone server")
		isUnknown := m.Role() == state.RoleStandalone && !m.IsConfiguredWithoutGalera()
		found = append(found, check.New("LWG181", m.Name(), m.RoleEvidence(),
			"It is %s without Galera. No step changes it.%s", kind, prose.If(isUnknown, ifMember)))
		if m.Role() == state.RoleReplica && slices.ContainsFunc(g.Nodes, mayLoseBinlogs) {
			found = append(found, check.New("LWG182", m.Name(), m.RoleEvidence(),
				"If its source has crashed or gets an SST, replication to %s may fail with error 1236. Check SHOW SLAVE STATUS there after the recovery.",
				m.Name()))
		}
	}
	return found
}

func mayLoseBinlogs(m *state.Model) bool { return m.HasCrashed() || m.Problems.Has(check.NeedsResync) }

// checkReplicatingMembers reports the stopped members through which the cluster replicates from another server.
func checkReplicatingMembers(g *state.Group) (found check.Problems) {
	for _, m := range g.Nodes {
		if len(g.Nodes) > 1 && m.Role() == state.RoleMember && !m.IsUp() && len(m.ReplicationFiles()) > 0 {
			found = append(found, check.New("LWG182", m.Name(), m.RoleEvidence(),
				"%s replicates from another server, and an SST can delete those settings. Check SHOW SLAVE STATUS there after the recovery.", m.Name()))
		}
	}
	return found
}
