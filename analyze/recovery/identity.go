package recovery

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An identity is a Guard that says how a node can be told from the others. Guarded turns it into a test for the values
// of the other nodes. So a node also passes if a stop has deleted the file, or a restart has changed it.

// HasIdentity is the identity of a node whose file has the line "key: value...". value is "" if the evidence has none.
func HasIdentity(file, key, value string) Guard {
	return Guard{About: AboutNode, File: file, key: key + ": *", Value: value}
}

// HasSetting is an identity that no run of the server changes: in a file, value follows an extended regular expression.
func HasSetting(file, pattern, value string) Guard {
	return Guard{About: AboutNode, File: file, key: pattern, Value: value, isStable: true}
}

// HasFingerprint is the identity of a node by analyze.Observation.Fingerprint. file is the path of FingerprintFile on the host.
func HasFingerprint(file string, seen *analyze.Observation) Guard {
	const digits = 4
	g := Guard{About: AboutNode, File: file, key: path.Base(file), IsDigest: true}
	if len(seen.Fingerprint) >= digits {
		g.Value = seen.Fingerprint[:digits]
	}
	return g
}

// isIdentity reports whether a guard has not become a test yet.
func isIdentity(g Guard) bool { return g.About == AboutNode && g.Refusal == "" }

// A nodeTest refuses the nodes that an action is not for.
type nodeTest struct {
	guards     []Guard
	lookalikes []string // the nodes that pass all tests
}

// bindToNodes replaces the identities among the guards of each action by tests that fail on the nodes that do not do the
// same. Nodes that do the same get the same tests, and still share a step. Where another node passes, the step says so.
func bindToNodes(actions []Action, nodes *nodeStates) {
	doers := map[string][]*NodeState{}
	for _, a := range actions {
		if a.isBound {
			doers[a.key()] = append(doers[a.key()], nodes.byName[a.Host.Node])
		}
	}
	tests := map[string]nodeTest{}
	for i, a := range actions {
		identities := lists.Where(a.Guards, isIdentity)
		actions[i].Guards = lists.Where(a.Guards, func(g Guard) bool { return !isIdentity(g) })
		if a.isBound && !a.Host.Remote() { // a command for a pod names its volume
			key := a.key() + fmt.Sprint(lists.Map(identities, func(g Guard) string { return g.key + " " + g.File }))
			test, isKnown := tests[key]
			if !isKnown {
				test = newNodeTest(identities, a.fileGuards(), doers[a.key()], nodes.all)
				tests[key] = test
			}
			actions[i].Guards = slices.Concat(test.guards, actions[i].Guards)
			if len(test.lookalikes) > 0 && !nodes.byName[a.Host.Node].isReplacing(a) {
				actions[i].Why = withSentence(a.Why, "check the host: this would also run on "+prose.JoinFirst(test.lookalikes, 4))
			}
		}
		nodes.byName[a.Host.Node].apply(a)
	}
}

// newNodeTest takes the identity that refuses the most of the other nodes, and more of them while any node would pass.
func newNodeTest(identities, fileGuards []Guard, own, all []*NodeState) (test nodeTest) {
	isOwn := map[*NodeState]bool{}
	for _, n := range own {
		isOwn[n] = true
	}
	own = lists.Where(all, func(n *NodeState) bool { return isOwn[n] })
	others := lists.Where(all, func(n *NodeState) bool { return !isOwn[n] && len(n.Analyzed) > 0 })
	for len(others) > 0 {
		var best Guard
		passing := others
		for _, identity := range identities {
			g, refuses := IdentityTest(identity, own, others)
			rest := lists.Where(others, func(n *NodeState) bool { return !refuses(n.identity(identity.key)) })
			if len(rest) < len(passing) {
				best, passing = g, rest
			}
		}
		others = lists.Where(passing, func(n *NodeState) bool { return n.mayPass(fileGuards) })
		if best == (Guard{}) {
			break
		}
		test.guards = append(test.guards, best)
	}
	test.lookalikes = lists.Map(others, func(n *NodeState) string { return n.name })
	return test
}

// identity returns the value that the node has now for a key. That of a started server is probably the analyzed one.
func (n *NodeState) identity(key string) string {
	if n.hasStarted {
		return identityIn(n.Analyzed, key)
	}
	return identityIn(n.guards, key)
}

// identityIn returns the value of the identity with a key among the guards, "" if there is none.
func identityIn(guards []Guard, key string) string {
	return lists.First(guards, func(g Guard) bool { return isIdentity(g) && g.key == key }).Value
}

// mayPass reports whether the guards on files may hold on the node.
func (n *NodeState) mayPass(guards []Guard) bool {
	mustFail := func(g Guard) bool { return (g.check == nil || !g.check.isRange) && !slices.Contains(n.guards, g) }
	return !n.hasStarted && !slices.ContainsFunc(guards, mustFail)
}

// IdentityTest returns the test by one identity, and which values it refuses. Values match as prefixes.
func IdentityTest(identity Guard, own, others []*NodeState) (test Guard, refuses func(value string) bool) {
	if identity.key == hostNameKey {
		return hostNameTest(own)
	}

	const maxPattern = 72 // it has to fit on a line
	valueOf := func(n *NodeState) string { return identityIn(n.Analyzed, identity.key) }
	ownValues := lists.Distinct(lists.Map(own, valueOf), func(value string) string { return value })
	knowsOwn := !slices.Contains(ownValues, "")
	if identity.IsDigest && !knowsOwn { // copies of one donor can be equal
		return test, func(string) bool { return false }
	}
	pattern := func(values []string) string {
		alternatives := strings.Join(lists.Map(values, regexp.QuoteMeta), "|")
		return prose.Either(identity.IsDigest, "^", identity.key) + prose.Either(len(values) > 1, "("+alternatives+")", alternatives)
	}
	var foreign []string
	isComplete := true
	for _, value := range lists.Map(others, valueOf) {
		switch matchesOwn := slices.ContainsFunc(ownValues, func(v string) bool { return strings.HasPrefix(v, value) }); {
		case matchesOwn, slices.Contains(foreign, value):
		case isComplete && len(pattern(append(foreign, value))) <= maxPattern:
			foreign = append(foreign, value)
		default:
			isComplete = false
		}
	}
	test = Guard{About: AboutNode, File: identity.File, Refusal: "this is not " + namesOf(own)}
	test.check, test.args = lacksOtherIDs, arguments{Quote(namesOf(own)), Quote(pattern(foreign)), theFile}
	refuses = func(value string) bool { return slices.Contains(foreign, value) }
	switch {
	case identity.IsDigest:
		test.check = lacksOtherHashes
	case !isComplete && identity.isStable && knowsOwn && len(pattern(ownValues)) <= maxPattern:
		test.check, test.args = matchesIfPresent, arguments{"-qE", Quote(pattern(ownValues)), theFile}
		refuses = func(value string) bool {
			return value != "" && !slices.ContainsFunc(ownValues, func(v string) bool { return strings.HasPrefix(value, v) })
		}
	}
	return test, refuses
}

// namesOf completes "this is not".
func namesOf(own []*NodeState) string {
	const maxNames = 60
	names := Printable(strings.Join(lists.Map(own, func(n *NodeState) string { return n.name }), " or "))
	return prose.Either(len(names) <= maxNames, names, "a host of this step")
}

// fileGuards returns the guards on the state of files, each with its path.
func (a Action) fileGuards() []Guard {
	return lists.Where(a.GuardsWithPaths(), func(g Guard) bool { return g.About == aboutFiles })
}

func (a Action) GuardsWithPaths() []Guard {
	return lists.Map(a.Guards, func(g Guard) Guard {
		g.File = cmp.Or(g.File, a.Path)
		return g
	})
}

// key is equal for actions that do the same on their hosts.
func (a Action) key() string {
	texts := []string{path.Clean(a.Path), a.To, a.From, a.Only, a.Also, a.Text, a.Code.Line()}
	return fmt.Sprint(a.Op, texts, a.Lines, a.Lists, a.Size, a.Position, a.fileGuards())
}
