package state

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The roles of a server, as analyze.Node has them.
const (
	RoleMember     = "data"
	RoleArbitrator = "arbitrator"
	RoleReplica    = "replica"    // an asynchronous one, without Galera
	RoleStandalone = "standalone" // any other server without Galera
)

// Role returns what a server is beside a cluster. Plans stop and empty members, so membership needs evidence.
func (m *Model) Role() string {
	hasGaleraFiles := m.State != nil || m.Cache != nil
	switch {
	case m.Arbitrator:
		return RoleArbitrator
	case m.IsOfOtherProject:
		return prose.Either(len(m.ReplicationFiles()) > 0, RoleReplica, RoleStandalone)
	case m.View != nil, m.SST != "", m.Layout.Server.ClusterAddress.Set:
		return RoleMember
	case len(m.ReplicationFiles()) > 0 && (!hasGaleraFiles || m.IsConfiguredWithoutGalera()): // it may have begun as a copy of a member
		return RoleReplica
	case m.IsStandalone() && !hasGaleraFiles && m.IsConfiguredWithoutGalera():
		return RoleStandalone
	case m.Condition == Fresh && !m.isBlank() && !hasGaleraFiles && !m.ShowsMembership():
		return RoleStandalone
	}
	return RoleMember
}

// isBlank reports whether a directory has no files, or is a stopped installation on a host without any table. A plan only starts it.
func (m *Model) isBlank() bool {
	isUnused := !m.IsStandalone() && m.Engine.Clean && m.IsDown() && !m.IsConfiguredWithoutGalera()
	return m.hasNoFiles() || isUnused && m.Host().IsPackaged()
}

// ShowsMembership reports whether the options or the log of a server without Galera's files, or the files of a member, tie it to a cluster.
func (m *Model) ShowsMembership() bool {
	settings := m.Node.Observed.Settings
	loadsProvider := settings != nil && settings.Options["wsrep_provider"] != "" && settings.Options["wsrep_provider"] != "none"
	hasJoined := m.Log.Name != "" || len(m.Log.Histories) > 0
	return loadsProvider || hasJoined || m.Layout.Server.WsrepOn.V || m.IsNamedByMember
}

// namesPeer reports whether a view or the wsrep_cluster_address of the node has a member of that name.
func (m *Model) namesPeer(name string) bool {
	isListed := func(address string) bool {
		host, _, _ := strings.Cut(address, ":")
		return host == name || strings.HasPrefix(host, name+".")
	}
	return m.seen(func(p ondisk.Peer) bool { return p.Name == name || isListed(p.Address) }).Name != "" ||
		slices.ContainsFunc(m.Layout.Server.ClusterAddress.V.Members, isListed)
}

// ListsHostOf reports whether the wsrep_cluster_address of the node has the name or an address of the host of another server.
func (m *Model) ListsHostOf(other *Model) bool {
	facts := cmp.Or(other.Node.Observed.Facts, &nodestate.Facts{})
	return slices.ContainsFunc(m.Layout.Server.ClusterAddress.V.Members, func(member string) bool {
		host, _, _ := strings.Cut(member, ":")
		short, _, _ := strings.Cut(host, ".")
		return slices.Contains(facts.Addresses, host) || host != "" && (host == facts.HostName || short == facts.HostName)
	})
}

// MarkOtherProjects finds the servers that are in no project of a member, and that nothing ties to one: those that
// start without Galera, even on a copy of a member's files, and those without a history that know no member.
func MarkOtherProjects(models []*Model) {
	members := lists.Where(models, func(m *Model) bool { return m.Project() != "" && !m.UUID.IsZero() && !m.StartsWithoutGalera() })
	for _, m := range models {
		isTied := func(member *Model) bool {
			name, peer := path.Base(m.Name()), path.Base(member.Name())
			knowEachOther := member.namesPeer(name) || m.namesPeer(peer) || sharesAddress(m, member)
			return !areOfDifferentProjects(m, member) || knowEachOther && !m.StartsWithoutGalera()
		}
		isCandidate := m.StartsWithoutGalera() || m.UUID.IsZero() && m.View == nil
		m.IsOfOtherProject = isCandidate && len(members) > 0 && !slices.ContainsFunc(members, isTied)
	}
}

// sharesAddress reports whether the cluster addresses of two nodes list the same IP address or qualified name. A
// plain name is that of a service, which each project resolves by itself.
func sharesAddress(a, b *Model) bool {
	return slices.ContainsFunc(a.Layout.Server.ClusterAddress.V.Members, func(member string) bool {
		return strings.Contains(member, ".") && slices.Contains(b.Layout.Server.ClusterAddress.V.Members, member)
	})
}

func (m *Model) IsNonMember() bool { return m.Role() == RoleReplica || m.Role() == RoleStandalone }

// IsConfiguredWithoutGalera reports whether all options of a host or a container were read, and load no provider.
func (m *Model) IsConfiguredWithoutGalera() bool {
	settings := m.Node.Observed.Settings
	return m.StartsWithoutGalera() || settings != nil && settings.Options["wsrep_provider"] == "" && m.Host().IsPackaged()
}

// sourceSettings matches the files in which a replica keeps its default connection and its named ones, and
// replicationState also their list and their positions (MariaDB/server sql/rpl_mi.cc create_logfile_name_with_suffix).
var (
	sourceSettings   = regexp.MustCompile(`^master(-.+)?\.info$`)
	replicationState = regexp.MustCompile(`^(master|multi-master|relay-log)(-.+)?\.info$`)
)

// ReplicationFiles returns the files that make the server an asynchronous replica, none if it has no source. They hold a password, and are not read.
func (m *Model) ReplicationFiles() []string {
	files := lists.Where(m.FilesIn(m.Data), func(name string) bool {
		return replicationState.MatchString(name) && m.Sizes[m.Layout.DataFile(name)] > 0
	})
	if !slices.ContainsFunc(files, sourceSettings.MatchString) {
		return nil
	}
	return files
}

// RoleEvidence quotes what shows the role of a replica or of a standalone server.
func (m *Model) RoleEvidence() []analyze.Evidence {
	if file := lists.First(m.ReplicationFiles(), sourceSettings.MatchString); file != "" {
		return m.Whole(m.Layout.DataFile(file), "the settings of a replication source")
	}
	return m.ConditionEvidence()
}
