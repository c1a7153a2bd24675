package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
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
		Requires("%s bootstraps a new cluster at every start (LWG044). Before its container starts again, %s.", m.name(), remedy)
	if len(g.nodes) == 1 { // it has no peer to join
		return check.Problems{p}
	}
	p = g.withTargetState(p, m)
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

// checkContainerAddress reports a Compose service that does not list all members. Docker resolves only the names of running
// containers, and Galera aborts if no name resolves (codership/galera gcomm/src/gmcast.cpp, GMCast::connect_precheck).
func checkContainerAddress(g *comparison, m *model) check.Problems {
	if !g.omitsMembers(m) {
		return nil
	}
	address := m.Node.Observed.Start.Option(nodestate.ClusterAddress)
	p := check.New("LWG188", m.name(), m.at(spanOf(address), address.Setting()),
		"With %s, the container cannot start while the containers that it names are stopped.", address.Setting())
	return check.Problems{g.withTargetState(p.With(inDefinition|check.OutsideData), m)}
}

// offTarget returns the settings of a container that differ from the target state: every member lists all members, and none bootstraps.
func (g *comparison) offTarget(m *model) []nodestate.StartOption {
	options := m.bootstrapOptions()
	if g.omitsMembers(m) {
		options = append(options, m.Node.Observed.Start.Option(nodestate.ClusterAddress))
	}
	return options
}

// targetOf returns the change of a node's project. All of its nodes get the same edit, so the second one changes no file.
func (g *comparison) targetOf(m *model) recovery.BootstrapRemoval {
	project := lists.Where(g.nodes, func(o *model) bool { return o.project() == m.project() })
	return recovery.BootstrapRemoval{Options: analyze.Gather(project, g.offTarget), Members: g.containerAddresses()}
}

// withTargetState gives a problem the changes after which the node's container is in the target state.
func (g *comparison) withTargetState(p check.Problem, m *model) check.Problem {
	const why = "otherwise it bootstraps a second cluster"
	target := g.targetOf(m)
	var actions []recovery.Action
	own := g.offTarget(m)
	for _, o := range own {
		switch {
		case o.Source != nodestate.FromFile:
		case o.Name == nodestate.NewCluster:
			actions = append(actions, m.setStartOption(o, o.Name, why))
		case o.Name == nodestate.ClusterAddress:
			actions = append(actions, target.InMountedFile(m.host(), o))
		default:
			actions = append(actions, m.host().ChangeStart(recovery.BootstrapRemedy(o)+" in "+o.Place(), why))
		}
	}
	if len(actions) < len(own) {
		actions = append(actions, target.On(m.host(), slices.ContainsFunc(g.nodes, (*model).isUp)))
	}

	alike := lists.Where(g.nodes, func(o *model) bool { return len(g.offTarget(o)) > 0 && (o == m || !o.isUp()) })
	remedies := lists.Distinct(analyze.Gather(alike, g.offTarget), recovery.BootstrapRemedy)
	return p.FixedBy(actions...).Titled("On " + prose.Join(names(alike)) + ", " + prose.Join(remedies))
}

// setStartOption returns the action that gives an option of a container a new value, or removes a name. option is as for setOption.
func (m *model) setStartOption(o nodestate.StartOption, option, why string) recovery.Action {
	h := m.host()
	if o.HostFile != "" && !h.Remote() { // each start mounts the file anew, so it may be replaced
		return do.Configure{Path: o.HostFile, Options: []string{option}, Why: why}.On(h)
	}
	change := prose.Either(strings.Contains(option, "="), "set "+option, "remove "+o.Setting())
	return h.ChangeStart(change+prose.If(o.File != "", " (%s)", cmp.Or(o.ConfigMap, o.File)), why)
}
