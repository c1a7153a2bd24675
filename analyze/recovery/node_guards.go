package recovery

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// The guards of a family test the files. Those here test that a step runs on its own node, and that the server is stopped.

// HasIdentity says how a node can be told from the others: a file has the line "key: value...". value is "" if the
// evidence has none. Guarded turns it into a test for the values of the other nodes. So a node passes also without the
// file, which a stop may delete.
func HasIdentity(file, key, value string) Guard {
	return Guard{file: file, key: key, value: value, isIdentity: true}
}

// maxIdentities is how many other nodes a test names.
const maxIdentities = 4

// takesNodeGuards reports whether an action gets the guards of this file. With them a pasted block also tests that it has
// not run before, which a directory always allows.
func (a Action) takesNodeGuards() bool {
	movesData := a.Op == Renew || a.Op == SetAside && (a.isReplaced || a.Path == a.Host.Data)
	return slices.Contains(stateDependent, a.Op) && (len(a.Guards) > 0 || movesData)
}

// A member is a node of a plan, with what is known to hold on it.
type member struct {
	name     string
	identity Guard
	guards   []Guard
}

// bindToNodes replaces the identity among the guards of each action by a test that fails on the nodes that do not do the
// same. Nodes that do the same get the same test, and still share a step. Where a node passes all tests, the step says so.
func bindToNodes(actions []Action, unchanged func(*Host) []Guard) {
	members := membersOf(actions, unchanged)
	doers := map[string]map[string]bool{}
	for _, a := range actions {
		key := a.effect()
		if doers[key] == nil {
			doers[key] = map[string]bool{}
		}
		doers[key][a.Host.Node] = true
	}
	for i, a := range actions {
		at := slices.IndexFunc(a.Guards, isIdentity)
		if at < 0 {
			continue
		}
		own := doers[a.effect()]
		values, lookalikes := foreignIdentities(members, own, a.fileGuards())
		guards := lists.Where(a.Guards, func(g Guard) bool { return !g.isIdentity })
		if len(values) > 0 {
			refusal := "This step is for " + prose.Either(len(own) == 1, printable(a.Host.Node), "other nodes") + "."
			pattern := a.Guards[at].key + ": *(" + strings.Join(values, "|") + ")"
			guards = slices.Insert(guards, 0, Guard{before: Line("! grep -qsE %s ", pattern), file: a.Guards[at].file, refusal: refusal})
		}
		actions[i].Guards = guards
		if len(lookalikes) > 0 {
			actions[i].Why = strings.TrimPrefix(a.Why+". Check the host: this would also run on "+prose.Join(lookalikes), ". ")
		}
	}
}

func isIdentity(g Guard) bool { return g.isIdentity }

// membersOf returns the nodes whose family knows how to tell them apart.
func membersOf(actions []Action, unchanged func(*Host) []Guard) (members []*member) {
	byName := map[string]*member{}
	for _, a := range actions {
		m := byName[a.Host.Node]
		if m == nil {
			guards := unchanged(a.Host)
			m = &member{name: a.Host.Node, identity: lists.First(guards, isIdentity), guards: slices.Clone(guards)}
			byName[m.name] = m
			if m.identity.isIdentity {
				members = append(members, m)
			}
		}
		m.guards = append(m.guards, a.fileGuards()...)
	}
	return members
}

// foreignIdentities returns the identities of the members that are not among own, and the names of those that cannot
// be told by one and pass the guards too.
func foreignIdentities(members []*member, own map[string]bool, guards []Guard) (values, lookalikes []string) {
	isOwn := map[string]bool{"": true}
	for _, m := range members {
		isOwn[m.identity.value] = isOwn[m.identity.value] || own[m.name]
	}
	for _, m := range members {
		fails := func(g Guard) bool { return !slices.Contains(m.guards, g) }
		switch value := m.identity.value; {
		case own[m.name], slices.Contains(values, value):
		case !isOwn[value] && len(values) < maxIdentities:
			values = append(values, value)
		case len(lookalikes) < maxIdentities && !slices.ContainsFunc(guards, fails):
			lookalikes = append(lookalikes, m.name)
		}
	}
	return values, lookalikes
}

// fileGuards returns the guards on the state of files, each with its path.
func (a Action) fileGuards() []Guard {
	return lists.Map(lists.Where(a.Guards, func(g Guard) bool { return !g.isIdentity }), func(g Guard) Guard {
		g.file = cmp.Or(g.file, a.Path)
		return g
	})
}

// effect is equal for actions that do the same on their hosts.
func (a Action) effect() string {
	return fmt.Sprint(a.Op, []string{path.Clean(a.Path), a.To, a.From, a.Only, a.Also, a.Text}, a.Lines, a.Lists, a.Size, a.fileGuards())
}

// withStoppedServers lets the changes that follow a stop test it: a stop can be skipped, and a socket can start a daemon again.
func withStoppedServers(actions []Action) []Action {
	out := slices.Clone(actions)
	isStopped := map[string]bool{}
	for i, a := range out {
		mayStart := a.Op == Run && a.To == "" && !a.IsHarmless && !a.IsTest
		switch node := a.Host.Node; {
		case a.Op == Stop, a.Op == Disable:
			isStopped[node] = true
		case a.startsServer(), mayStart:
			isStopped[node] = false
		case isStopped[node] && a.takesNodeGuards() && !a.Host.isStopped().IsEmpty():
			out[i].Guards = slices.Insert(slices.Clone(a.Guards), 0, Guard{code: a.Host.isStopped(), refusal: "Stop the server."})
		}
	}
	return out
}

// isStopped is a test that the server neither runs nor starts, empty if none is known.
func (h *Host) isStopped() shell.Code {
	switch {
	case h.HasUnit():
		return shell.Cmd("! systemctl is-active " + h.Service.Unit + " | grep -E '^(de)?activ'")
	case h.traits().hasSnaps && h.Service.Snap != "":
		return shell.Cmd("! snap services " + h.Service.Snap + " | grep -w active")
	}
	return shell.Code{}
}
