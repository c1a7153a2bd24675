package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// This file ties steps to their hosts while servers run. A stop changes the files by which stopped nodes are told apart,
// and on the wrong host it ends a server that the plan relies on.

const hostNameKey = "host name"

// UntilStop marks an identity that only a running server has. It is used for stops alone.
func UntilStop(identity Guard) Guard {
	identity.isForStop = true
	return identity
}

// HasHostName is the identity of a node by the name of its host. Only a collection has its value.
func HasHostName(n *analyze.Node) Guard {
	g := Guard{About: AboutNode, File: "/proc/sys/kernel/hostname", key: hostNameKey, isStable: true}
	if n != nil && n.Observed.Facts != nil {
		g.Value = n.Observed.Facts.HostName
	}
	return g
}

// hostNameTest passes only on the hosts of these nodes, so it also protects servers that were not analyzed. It is the zero
// Guard if a name is unknown.
func hostNameTest(own []*NodeState) (test Guard, refuses func(name string) bool) {
	names := lists.Map(own, func(n *NodeState) string { return identityIn(n.Analyzed, hostNameKey) })
	if slices.Contains(names, "") {
		return test, func(string) bool { return false }
	}

	hosts := lists.Map(slices.Compact(slices.Sorted(slices.Values(names))), func(name string) string {
		// Always in quotes: only there does strict redaction hide a name that is also an ordinary word.
		return prose.Either(Quote(name) == name, "'"+name+"'", Quote(name))
	})

	test = Guard{About: AboutNode, Refusal: "this is not " + namesOf(own)}
	switch node := Quote(namesOf(own)); len(hosts) {
	case 1:
		test.check, test.args = isHost, arguments{node, hosts[0]}
	case 2:
		test.check, test.args = isEitherHost, arguments{node, hosts[0], hosts[1]}
	default:
		test.Code = isNamed(hosts)
	}
	return test, func(name string) bool { return name != "" && !slices.Contains(names, name) }
}

func serverNamed(nodes []*analyze.Node, name string) *analyze.Node {
	return lists.First(nodes, func(n *analyze.Node) bool { return n.Name == name })
}

// WithHostNames completes the function that Guarded takes. The name is the first identity, because a person can read its test.
// Files decide where hosts share a name.
func WithHostNames(unchanged func(*Host) []Guard, nodes []*analyze.Node) func(*Host) []Guard {
	return func(h *Host) []Guard {
		guards := unchanged(h)
		if name := HasHostName(serverNamed(nodes, h.Node)); len(guards) > 0 && name.Value != "" {
			return slices.Concat([]Guard{name}, guards)
		}
		return guards
	}
}

// GuardedStops lets each stop or restart test its host, if a server of the cluster was seen running. identities is as the function that
// Guarded takes, and may be nil.
func GuardedStops(actions []Action, nodes []*analyze.Node, identities func(*Host) []Guard) []Action {
	running := lists.Where(nodes, func(n *analyze.Node) bool { return n.Observed.Running || n.Running })
	if len(running) == 0 {
		return actions
	}

	out := slices.Clone(actions)
	for first, end := 0, 0; first < len(out); first = end {
		end = first + 1
		if !out[first].stopsLocalServer() {
			continue
		}
		// Neighbours get the same tests, so that their nodes still share a step.
		for end < len(out) && out[end].stopsLocalServer() && out[end].Later == out[first].Later {
			end++
		}
		tests := map[string]nodeTest{} // by the data directory, whose files they read
		for i := first; i < end; i++ {
			test, isKnown := tests[out[i].Host.Data]
			if !isKnown {
				test = stopTest(out[i].Host, out[first:end], nodes, running, identities)
				tests[out[i].Host.Data] = test
			}
			out[i].Guards = slices.Concat(test.guards, out[i].Guards)
			if len(test.lookalikes) > 0 {
				out[i].Why = withSentence(out[i].Why, "check the host: this would also stop "+prose.JoinFirst(test.lookalikes, 4))
			}
		}
	}
	return out
}

// stopsLocalServer reports whether an action ends the server of whichever host it is typed on. Other commands name their
// pod, their container or their volume.
func (a Action) stopsLocalServer() bool {
	h := a.Host
	return slices.Contains([]Op{Stop, Disable, Restart}, a.Op) && h.seesFiles() && !h.Together() && !h.namesItsVolume()
}

// stopTest returns the tests on the host of one of several stops. They refuse the running servers that are not among those.
func stopTest(on *Host, stops []Action, nodes, running []*analyze.Node, identities func(*Host) []Guard) nodeTest {
	stateOf := func(h *Host) *NodeState {
		guards := []Guard{HasHostName(serverNamed(nodes, h.Node))}
		if identities != nil {
			guards = append(guards, lists.Where(identities(h), isIdentity)...)
		}
		return &NodeState{name: h.Node, Analyzed: guards, guards: guards}
	}

	var own, others []*NodeState
	isStopped := map[string]bool{}
	for _, a := range stops {
		if !isStopped[a.Host.Node] {
			own = append(own, stateOf(a.Host))
		}
		isStopped[a.Host.Node] = true
	}
	for _, n := range lists.Where(running, func(n *analyze.Node) bool { return !isStopped[n.Name] }) {
		pastedThere := *on
		pastedThere.Node = n.Name
		others = append(others, stateOf(&pastedThere))
	}

	test := newNodeTest(stateOf(on).Analyzed, nil, own, slices.Concat(own, others))
	if byName, _ := hostNameTest(own); len(test.guards) == 0 && byName != (Guard{}) {
		test.guards = []Guard{byName}
	}
	return test
}
