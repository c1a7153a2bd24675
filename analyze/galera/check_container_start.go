package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
)

// checkContainerBootstrap reports the arguments, variables and option files by which a container or pod bootstraps at every start.
func checkContainerBootstrap(g *comparison, m *model) check.Problems {
	options := m.bootstrapOptions()
	if len(options) == 0 {
		return nil
	}
	evidence := analyze.Gather(options, func(o nodestate.StartOption) []analyze.Evidence { return m.at(spanOf(o), o.Setting()) })
	settings := prose.Join(lists.Map(options, nodestate.StartOption.Setting))
	remedy := prose.Join(lists.Map(options, recovery.BootstrapRemedy))
	p := check.New("LWG044", m.name(), evidence, "With %s, every start of the container bootstraps a new cluster, also an automatic one. "+
		"The other nodes may then receive its data by SST.", settings).
		With(alwaysBootstraps|inDefinition|check.OutsideData).
		Warns("%s bootstraps a new cluster at every start (LWG044). Before its container starts again, %s.", m.name(), remedy)
	if len(g.nodes) == 1 { // it has no peer to join
		return check.Problems{p}
	}
	alike := lists.Where(g.nodes, func(o *model) bool { return len(o.bootstrapOptions()) > 0 })
	remedies := lists.Distinct(analyze.Gather(alike, (*model).bootstrapOptions), recovery.BootstrapRemedy)
	p = p.FixedBy(g.removeBootstrap(m)...).Titled("On " + prose.Join(names(alike)) + ", " + prose.Join(remedies))
	if last := m.Node.Observed.Last; last != nil && isRefusedBootstrap(last.Error) {
		p.Lead = fmt.Sprintf("The last start of %s failed: with %s it tried to bootstrap a new cluster, which Galera refused.", m.name(), settings)
	} else if m.Node.ServesApart(nodesOf(g.nodes)) {
		p.Lead = fmt.Sprintf("With %s, %s bootstraps at every start.", settings, m.name())
	}
	return check.Problems{p}
}

// bootstrapOptions returns the settings by which the node's container bootstraps. An operator sets its own.
func (m *model) bootstrapOptions() []nodestate.StartOption {
	options := m.Node.Observed.Start.Bootstraps()
	if len(options) == 0 || m.startsWithoutGalera() || m.host().Managed() {
		return nil
	}
	return options
}

// removeBootstrap returns the changes after which the node's container joins.
func (g *comparison) removeBootstrap(m *model) (actions []recovery.Action) {
	const why = "otherwise it bootstraps a second cluster"
	isInFile := func(o nodestate.StartOption) bool { return o.Source == nodestate.FromFile }
	members := g.containerAddresses()
	for _, o := range lists.Where(m.bootstrapOptions(), isInFile) {
		switch {
		case o.Name == nodestate.NewCluster:
			actions = append(actions, m.setStartOption(o, o.Name, why))
		case o.Name == nodestate.ClusterAddress && len(members) > 0:
			actions = append(actions, m.setStartOption(o, o.Name+" = "+nodestate.EmptyAddress+strings.Join(members, ","), why))
		default:
			actions = append(actions, m.host().ChangeStart(recovery.BootstrapRemedy(o)+" in "+o.Place(), why))
		}
	}
	if len(actions) == len(m.bootstrapOptions()) {
		return actions
	}
	// All nodes of a project get the same edit, so the second one changes nothing.
	project := lists.Where(g.nodes, func(o *model) bool { return o.project() == m.project() })
	removal := recovery.BootstrapRemoval{Options: slices.DeleteFunc(analyze.Gather(project, (*model).bootstrapOptions), isInFile), Members: members}
	return append(actions, removal.On(m.host(), slices.ContainsFunc(g.nodes, (*model).isUp)))
}

// setStartOption returns the action that gives an option of a container a new value, or removes a name. option is as for setOption.
func (m *model) setStartOption(o nodestate.StartOption, option, why string) recovery.Action {
	h := m.host()
	if o.HostFile != "" && !h.Remote() { // each start mounts the file anew, so it may be replaced
		return recovery.Action{Op: recovery.Configure, Host: h, Path: o.HostFile, Lines: []string{option}, Why: why}
	}
	change := prose.Either(strings.Contains(option, "="), "set "+option, "remove "+o.Setting())
	return h.ChangeStart(change+prose.If(o.File != "", " (%s)", cmp.Or(o.ConfigMap, o.File)), why)
}

// containerAddresses returns the members for an empty cluster address, nil if they are not known. The
// addresses in views are not used: a container gets another one when it is created again.
func (g *comparison) containerAddresses() []string {
	var longest, services []string
	for _, m := range g.nodes {
		if list := m.Layout.Server.ClusterAddress.V.Members; len(list) > len(longest) {
			longest = list
		}
		if start := m.Node.Observed.Start; start != nil && start.Compose != nil && m.project() == g.nodes[0].project() {
			services = append(services, start.Compose.Service)
		}
	}
	isOtherHost := func(member string) bool { return !slices.Contains(services, clientPort.ReplaceAllString(member, "")) }
	switch {
	case len(longest) >= len(g.nodes), g.nodes[0].host().Remote(): // one name may stand for all pods
		return longest
	case len(services) == len(g.nodes) && len(longest) > 0 && !slices.ContainsFunc(longest, isOtherHost):
		return services
	}
	return nil
}
