package galera

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/format/serverstart"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/optionfile"
)

// applyContainerStart gives the node the options with which its container or pod starts.
func (m *model) applyContainerStart() {
	start := m.Node.Observed.Start
	if start == nil {
		return
	}
	var settings optionfile.Settings
	for _, o := range start.Options {
		for _, s := range optionfile.Parse("", []byte("[mysqld]\n"+o.Name+"="+o.Value+"\n")).Settings {
			s.Span = spanOf(o)
			settings = append(settings, s)
		}
	}
	from, _ := optionfile.NewServer(settings) // a value that does not parse is not set
	to := &m.Layout.Server
	if from.WsrepOn.V || m.State != nil { // a server that has never replicated may switch it off
		override(&to.WsrepOn, from.WsrepOn)
	}
	override(&to.ClusterAddress, from.ClusterAddress)
	override(&to.ClusterName, from.ClusterName)
	override(&to.NodeName, from.NodeName)
	override(&to.NodeAddress, from.NodeAddress)
	override(&to.WsrepNewCluster, from.WsrepNewCluster)
	override(&to.WsrepRecover, from.WsrepRecover)
	override(&to.WsrepStartPosition, from.WsrepStartPosition)
	override(&to.ForceRecovery, from.ForceRecovery)
	override(&to.FlushLog, from.FlushLog)
	override(&to.SyncBinlog, from.SyncBinlog)
	override(&to.Provider.PCBootstrap, from.Provider.PCBootstrap)
	override(&to.Provider.PCIgnoreSB, from.Provider.PCIgnoreSB)
	override(&to.Provider.PCRecovery, from.Provider.PCRecovery)
	override(&to.Provider.GCacheRecover, from.Provider.GCacheRecover)
}

func override[T any](option *optionfile.Value[T], with optionfile.Value[T]) {
	isPersisted := path.Base(option.At.File) == serverstart.PersistedFile // that outranks the command line
	if with.Set && !isPersisted {
		*option = with
	}
}

func spanOf(o nodestate.StartOption) parse.Span { return parse.Span{File: o.Place(), Field: o.Name} }

// startOption returns the option of the container's start that a span stands for.
func (m *model) startOption(at parse.Span) (o nodestate.StartOption, ok bool) {
	o = m.Node.Observed.Start.Option(at.Field)
	return o, o.Name != "" && spanOf(o) == at
}

// hasCompleteStart reports whether all options of the node's container are known.
func (m *model) hasCompleteStart() bool {
	return m.Node.Observed.Start != nil && m.Node.Observed.Start.IsComplete
}

// hasOptions reports whether the analysis knows how the node flushes its commits.
func (m *model) hasOptions() bool {
	return len(m.Layout.Options) > 0 || m.hasCompleteStart() || m.Layout.Server.FlushLog.Set
}

// startsWithoutGalera reports whether the node's container is known not to replicate.
func (m *model) startsWithoutGalera() bool {
	start := m.Node.Observed.Start
	provider := start.Option("wsrep_provider").Value
	return m.hasCompleteStart() && (provider == "" || strings.EqualFold(provider, "none") || start.Option("wsrep_on").Value == "0")
}

// project returns the Compose project or the stateful set of the node, "" if it is not known.
func (m *model) project() string {
	if m.Node.Observed.Start == nil {
		return ""
	}
	return m.Node.Observed.Start.Project
}

// operator returns the state of the node's mariadb-operator, nil if none was read.
func (m *model) operator() *nodestate.Operator { return m.Node.Observed.Start.OperatorState() }

func areOfDifferentProjects(a, b *model) bool {
	return a.project() != "" && b.project() != "" && a.project() != b.project()
}

// placeContainer completes a host with what the definition of its container shows.
func (m *model) placeContainer(h *recovery.Host) {
	h.SetStart(m.Node.Observed.Start)
	if recovery.ParseHostOptions(m.Node.Host).Kind == "" && m.Node.Observed.Facts == nil {
		h.ImageSign = m.imageSign()
	}
}

// imageSign returns a name in the copy, or in its path, that comes from a container; "" if there is none.
func (m *model) imageSign() string {
	if m.Has(m.Layout.DataFile(recovery.HealthCheckFile)) {
		return recovery.HealthCheckFile
	}
	for name := range strings.SplitSeq(path.Dir(strings.ReplaceAll(m.Node.Path, `\`, "/")), "/") {
		if slices.Contains([]string{"docker", "docker-compose", "compose", "podman", "bitnami"}, name) {
			return name + "/"
		}
	}
	return ""
}
