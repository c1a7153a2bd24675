package checks

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// checkNonMembers reports the servers that were provided with the cluster, and are no members of it.
func checkNonMembers(g *state.Group) (found check.Problems) {
	const ifMember = " If it is a member that was reinstalled, provide it under the name that the cluster knows: NAME=DIRECTORY."
	for _, m := range g.NonMembers {
		kind := prose.Either(m.Role() == state.RoleReplica, "an asynchronous replica", "a standalone server")
		isUnknown := m.Role() == state.RoleStandalone && !m.IsConfiguredWithoutGalera()
		found = append(found, check.New("LWG181", m.Name(), m.RoleEvidence(),
			"It is %s without Galera. No step changes it.%s", kind, prose.If(isUnknown, ifMember)))
		if stopped := checkReplicaStatus(m); len(stopped) > 0 {
			found = append(found, stopped...)
		} else if m.Role() == state.RoleReplica && slices.ContainsFunc(g.Nodes, mayLoseBinlogs) {
			found = append(found, check.New("LWG182", m.Name(), m.RoleEvidence(),
				"If its source has crashed or gets an SST, replication to %s may fail with error 1236. Check SHOW SLAVE STATUS there after the recovery.",
				m.Name()))
		}
	}
	return found
}

// checkReplicaStatus reports a server that has answered that its replication is stopped. The cluster does not depend on it.
func checkReplicaStatus(m *state.Model) check.Problems {
	stopped := lists.Where(m.Node.Observed.Reply().Sources, func(s nodestate.Source) bool { return !s.IsReceiving || !s.IsApplying })
	if len(stopped) == 0 {
		return nil
	}

	source := slices.MaxFunc(stopped, func(a, b nodestate.Source) int { return cmp.Compare(a.Error, b.Error) })
	fault := prose.Either(source.IsReceiving, "applies nothing from its source", "receives nothing from its source") +
		prose.If(source.Error != 0, ", after error %d", source.Error)
	evidence := analyze.Quote(m.Name(), parse.Span{File: ".", Field: "server"}, "it "+fault)

	p := check.New("LWG209", m.Name(), evidence, "It %s. Its clients read old data.", fault)
	p.Lead = "The replica " + m.Name() + " " + fault + "."
	return check.Problems{p}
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
