package checks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkContainerBootstrap reports the arguments, variables and option files by which a container or pod bootstraps at every start.
func checkContainerBootstrap(g *state.Comparison, m *state.Model) check.Problems {
	options := BootstrapOptions(m)
	if len(options) == 0 {
		return nil
	}
	evidence := analyze.Gather(options, func(o nodestate.StartOption) []analyze.Evidence { return m.At(state.SpanOf(o), o.Setting()) })
	settings := prose.Join(lists.Map(options, nodestate.StartOption.Setting))
	remedy := prose.Join(lists.Map(options, recovery.BootstrapRemedy))
	p := check.New("LWG044", m.Name(), evidence, "With %s, every start of the container bootstraps a new cluster, also an automatic one. "+
		"The other nodes may then receive its data by SST.", settings).
		With(state.AlwaysBootstraps|state.InDefinition|check.OutsideData).
		Requires("%s bootstraps a new cluster at every start (LWG044). Before its container starts again, %s.", m.Name(), remedy)
	if len(g.Nodes) == 1 { // it has no peer to join
		return check.Problems{p}
	}
	p = withTargetState(g, p, m)
	if last := m.Node.Observed.Last; last != nil && IsRefusedBootstrap(last.Error) {
		p.Lead = fmt.Sprintf("The last start of %s failed: with %s it tried to bootstrap a new cluster, which Galera refused.", m.Name(), settings)
	} else if m.Node.ServesApart(state.NodesOf(g.Nodes)) {
		p.Lead = fmt.Sprintf("With %s, %s bootstraps at every start.", settings, m.Name())
	}
	return check.Problems{p}
}

// BootstrapOptions returns the settings by which the node's container bootstraps. An operator sets its own.
func BootstrapOptions(m *state.Model) []nodestate.StartOption {
	options := m.Node.Observed.Start.Bootstraps()
	if len(options) == 0 || m.StartsWithoutGalera() || m.Host().Managed() {
		return nil
	}
	return options
}

// checkContainerAddress reports a Compose service that does not list all members. Docker resolves only the names of running
// containers, and Galera aborts if no name resolves (codership/galera gcomm/src/gmcast.cpp, GMCast::connect_precheck).
func checkContainerAddress(g *state.Comparison, m *state.Model) check.Problems {
	if !g.OmitsMembers(m) {
		return nil
	}
	address := m.Node.Observed.Start.Option(nodestate.ClusterAddress)
	p := check.New("LWG188", m.Name(), m.At(state.SpanOf(address), address.Setting()),
		"With %s, the container cannot start while the containers that it names are stopped.", address.Setting())
	return check.Problems{withTargetState(g, p.With(state.InDefinition|check.OutsideData), m)}
}

// offTarget returns the settings of a container that differ from the target state: every member lists all members, and none bootstraps.
func offTarget(g *state.Comparison, m *state.Model) []nodestate.StartOption {
	options := BootstrapOptions(m)
	if g.OmitsMembers(m) {
		options = append(options, m.Node.Observed.Start.Option(nodestate.ClusterAddress))
	}
	return options
}

// TargetOf returns the change of a node's project. All of its nodes get the same edit, so the second one changes no file.
func TargetOf(g *state.Comparison, m *state.Model) recovery.BootstrapRemoval {
	project := lists.Where(g.Nodes, func(o *state.Model) bool { return o.Project() == m.Project() })
	target := recovery.BootstrapRemoval{Members: g.ContainerAddresses()}
	for _, o := range project {
		target.Options = append(target.Options, offTarget(g, o)...)
		if start := o.Node.Observed.Start; start != nil && start.Compose != nil {
			target.Services = append(target.Services, start.Compose.Service)
		}
	}
	return target
}

// withTargetState gives a problem the changes after which the node's container is in the target state.
func withTargetState(g *state.Comparison, p check.Problem, m *state.Model) check.Problem {
	const why = "otherwise it bootstraps a second cluster"
	target := TargetOf(g, m)
	var actions []recovery.Action
	own := offTarget(g, m)
	for _, o := range own {
		switch {
		case o.Source != nodestate.FromFile:
		case o.Name == nodestate.NewCluster:
			actions = append(actions, setStartOption(m, o, o.Name, why))
		case o.Name == nodestate.ClusterAddress:
			actions = append(actions, target.InMountedFile(m.Host(), o))
		default:
			actions = append(actions, m.Host().ChangeStart(recovery.BootstrapRemedy(o)+" in "+o.Place(), why))
		}
	}
	if len(actions) < len(own) {
		actions = append(actions, target.On(m.Host(), slices.ContainsFunc(g.Nodes, (*state.Model).IsUp)))
	}

	alike := lists.Where(g.Nodes, func(o *state.Model) bool { return len(offTarget(g, o)) > 0 && (o == m || !o.IsUp()) })
	remedies := lists.Distinct(analyze.Gather(alike, func(m *state.Model) []nodestate.StartOption { return offTarget(g, m) }), recovery.BootstrapRemedy)
	return p.FixedBy(actions...).Titled("On " + prose.Join(state.Names(alike)) + ", " + prose.Join(remedies))
}

// setStartOption returns the action that gives an option of a container a new value, or removes a name. option is as for setOption.
func setStartOption(m *state.Model, o nodestate.StartOption, option, why string) recovery.Action {
	h := m.Host()
	if o.HostFile != "" && !h.Remote() { // each start mounts the file anew, so it may be replaced
		return do.Configure{Path: o.HostFile, Options: []string{option}, Why: why}.On(h)
	}
	change := prose.Either(strings.Contains(option, "="), "set "+option, "remove "+o.Setting())
	return h.ChangeStart(change+prose.If(o.File != "", " (%s)", cmp.Or(o.ConfigMap, o.File)), why)
}
