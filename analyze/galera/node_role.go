package galera

import (
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// The roles of a server, as analyze.Node has them.
const (
	roleMember     = "data"
	roleArbitrator = "arbitrator"
	roleReplica    = "replica"    // an asynchronous one, without Galera
	roleStandalone = "standalone" // any other server without Galera
)

// role returns what a server is beside a cluster. In doubt it is a member, so that its data is compared.
func (m *model) role() string {
	hasGaleraFiles := m.State != nil || m.Cache != nil
	switch {
	case m.Arbitrator:
		return roleArbitrator
	case m.View != nil, m.SST != "", m.Layout.Server.ClusterAddress.Set:
		return roleMember
	case len(m.replicationFiles()) > 0 && (!hasGaleraFiles || m.isConfiguredWithoutGalera()): // it may have begun as a copy of a member
		return roleReplica
	case m.isStandalone() && !hasGaleraFiles && m.isConfiguredWithoutGalera():
		return roleStandalone
	}
	return roleMember
}

func (m *model) isNonMember() bool { return m.role() == roleReplica || m.role() == roleStandalone }

// isConfiguredWithoutGalera reports whether all option files of a host were read, and load no provider.
// A container may get its options as arguments.
func (m *model) isConfiguredWithoutGalera() bool {
	settings := m.Node.Observed.Settings
	return settings != nil && settings.Options["wsrep_provider"] == "" && m.host().Kind == recovery.Systemd
}

// sourceSettings matches the files in which a replica keeps its default connection and its named ones, and
// replicationState also their list and their positions (MariaDB/server sql/rpl_mi.cc create_logfile_name_with_suffix).
var (
	sourceSettings   = regexp.MustCompile(`^master(-.+)?\.info$`)
	replicationState = regexp.MustCompile(`^(master|multi-master|relay-log)(-.+)?\.info$`)
)

// replicationFiles returns the files that make the server an asynchronous replica, none if it has no source. They hold a password, and are not read.
func (m *model) replicationFiles() []string {
	files := lists.Where(m.in(m.Data), func(name string) bool { return replicationState.MatchString(name) && m.Sizes[m.Layout.data(name)] > 0 })
	if !slices.ContainsFunc(files, sourceSettings.MatchString) {
		return nil
	}
	return files
}

// roleEvidence quotes what shows the role of a replica or of a standalone server.
func (m *model) roleEvidence() []analyze.Evidence {
	if file := lists.First(m.replicationFiles(), sourceSettings.MatchString); file != "" {
		return m.whole(m.Layout.data(file), "the settings of a replication source")
	}
	return m.conditionEvidence()
}
