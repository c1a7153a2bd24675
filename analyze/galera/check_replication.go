package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkNonMembers reports the servers that were provided with the cluster, and are no members of it.
func checkNonMembers(g *group) (found check.Problems) {
	const ifMember = " If it is a member that was reinstalled, provide it under the name that the cluster knows: NAME=DIRECTORY."
	for _, m := range g.nonMembers {
		kind := prose.Either(m.role() == roleReplica, "an asynchronous replica", "a standalone server")
		isUnknown := m.role() == roleStandalone && !m.isConfiguredWithoutGalera()
		found = append(found, check.New("LWG181", m.name(), m.roleEvidence(),
			"It is %s without Galera. No step changes it.%s", kind, prose.If(isUnknown, ifMember)))
		if m.role() == roleReplica && slices.ContainsFunc(g.nodes, (*model).mayLoseBinlogs) {
			found = append(found, check.New("LWG182", m.name(), m.roleEvidence(),
				"If its source has crashed or gets an SST, replication to %s may fail with error 1236. Check SHOW SLAVE STATUS there after the recovery.",
				m.name()))
		}
	}
	return found
}

func (m *model) mayLoseBinlogs() bool { return m.hasCrashed() || m.Problems.Has(check.NeedsResync) }

// checkReplicatingMembers reports the stopped members through which the cluster replicates from another server.
func checkReplicatingMembers(g *group) (found check.Problems) {
	for _, m := range g.nodes {
		if len(g.nodes) > 1 && m.role() == roleMember && !m.isUp() && len(m.replicationFiles()) > 0 {
			found = append(found, check.New("LWG182", m.name(), m.roleEvidence(),
				"%s replicates from another server, and an SST can delete those settings. Check SHOW SLAVE STATUS there after the recovery.", m.name()))
		}
	}
	return found
}
