package state

import (
	"cmp"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// This file finds the names by which the containers of a cluster reach each other. The addresses in views are
// not used: a container gets another one when it is created again.

// ClientPort is what follows the host in the address of a member.
var ClientPort = regexp.MustCompile(`:\d+$`)

func withoutPort(entry string) string { return ClientPort.ReplaceAllString(entry, "") }

// listedPeers returns the entries of the node's cluster address. 0.0.0.0, which Bitnami's README lists, names no member.
func (m *Model) listedPeers() []string {
	return lists.Where(m.Layout.Server.ClusterAddress.V.Members, func(entry string) bool { return withoutPort(entry) != "0.0.0.0" })
}

// serviceNames returns the names that Docker resolves to the node's Compose service.
func (m *Model) serviceNames() []string {
	if start := m.Node.Observed.Start; start != nil && start.Compose != nil {
		return []string{start.Compose.Service, start.Container}
	}
	return nil
}

// aliases returns the name that a Compose service gives as its own address, such as its host name.
func (m *Model) aliases() []string {
	name := withoutPort(m.Layout.Server.NodeAddress.V)
	if _, err := netip.ParseAddr(name); err == nil || name == "" || m.serviceNames() == nil {
		return nil
	}
	return []string{name}
}

// namingOf returns the names of each node, of the kind that the cluster address of m uses. It is nil if an entry
// names none of the containers of the project: that may stand for several members, or for another host.
func (g *Comparison) namingOf(m *Model) [][]string {
	if len(m.listedPeers()) == 0 || slices.ContainsFunc(g.Nodes, func(o *Model) bool { return o.Project() != m.Project() }) {
		return nil
	}

	for _, kind := range []func(*Model) []string{(*Model).serviceNames, (*Model).aliases} {
		naming := lists.Map(g.Nodes, kind)
		if slices.ContainsFunc(naming, func(names []string) bool { return names == nil }) {
			continue
		}
		areDistinct := len(lists.Distinct(naming, func(names []string) string { return names[0] })) == len(naming)
		isUnknown := func(entry string) bool { return !slices.Contains(slices.Concat(naming...), withoutPort(entry)) }
		if areDistinct && !slices.ContainsFunc(m.listedPeers(), isUnknown) {
			return naming
		}
	}
	return nil
}

// OmitsMembers reports whether the address of a Compose service lacks a member. The node itself counts: its name always resolves.
func (g *Comparison) OmitsMembers(m *Model) bool {
	if m.Node.Observed.Start.Option(nodestate.ClusterAddress).Name == "" {
		return false
	}

	isOmitted := func(names []string) bool {
		return !slices.ContainsFunc(m.listedPeers(), func(entry string) bool { return slices.Contains(names, withoutPort(entry)) })
	}
	return slices.ContainsFunc(g.namingOf(m), isOmitted) && len(g.ContainerAddresses()) > 0
}

// ContainerAddresses returns the members for a cluster address, nil if they are not known.
func (g *Comparison) ContainerAddresses() []string {
	longest := slices.MaxFunc(g.Nodes, func(a, b *Model) int { return cmp.Compare(len(a.listedPeers()), len(b.listedPeers())) })
	if len(longest.listedPeers()) >= len(g.Nodes) || longest.Host().Remote() { // one name may stand for all pods
		return longest.listedPeers()
	}
	return lists.Map(g.namingOf(longest), func(names []string) string { return names[0] })
}

// ApplyContainerStart gives the node the options with which its container or pod starts.
func (m *Model) ApplyContainerStart() {
	start := m.Node.Observed.Start
	if start == nil {
		return
	}
	var settings optionfile.Settings
	for _, o := range start.Options {
		for _, s := range optionfile.Parse("", []byte("[mysqld]\n"+o.Name+"="+o.Value+"\n")).Settings {
			s.Span = SpanOf(o)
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

func SpanOf(o nodestate.StartOption) parse.Span { return parse.Span{File: o.Place(), Field: o.Name} }

// StartOption returns the option of the container's start that a span stands for.
func (m *Model) StartOption(at parse.Span) (o nodestate.StartOption, ok bool) {
	o = m.Node.Observed.Start.Option(at.Field)
	return o, o.Name != "" && SpanOf(o) == at
}

// HasCompleteStart reports whether all options of the node's container are known.
func (m *Model) HasCompleteStart() bool {
	return m.Node.Observed.Start != nil && m.Node.Observed.Start.IsComplete
}

// HasOptions reports whether the analysis knows how the node flushes its commits.
func (m *Model) HasOptions() bool {
	return len(m.Layout.Options) > 0 || m.HasCompleteStart() || m.Layout.Server.FlushLog.Set
}

// StartsWithoutGalera reports whether the node's container is known not to replicate.
func (m *Model) StartsWithoutGalera() bool {
	start := m.Node.Observed.Start
	provider := start.Option("wsrep_provider").Value
	return m.HasCompleteStart() && (provider == "" || strings.EqualFold(provider, "none") || start.Option("wsrep_on").Value == "0")
}

// Project returns the Compose project or the stateful set of the node, "" if it is not known.
func (m *Model) Project() string {
	if m.Node.Observed.Start == nil {
		return ""
	}
	return m.Node.Observed.Start.Project
}

// Operator returns the state of the node's mariadb-operator, nil if none was read.
func (m *Model) Operator() *nodestate.Operator { return m.Node.Observed.Start.OperatorState() }

func areOfDifferentProjects(a, b *Model) bool {
	return a.Project() != "" && b.Project() != "" && a.Project() != b.Project()
}

// placeContainer completes a host with what the definition of its container shows.
func (m *Model) placeContainer(h *recovery.Host) {
	h.SetStart(m.Node.Observed.Start)
	if recovery.ParseHostOptions(m.Node.Host).Kind == "" && m.Node.Observed.Facts == nil {
		h.ImageSign = m.imageSign()
	}
}

// imageSign returns a name in the copy, or in its path, that comes from a container; "" if there is none.
func (m *Model) imageSign() string {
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
