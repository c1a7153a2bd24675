package plans

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// guards check before an edit that the node is as it was analyzed.
// A backup, or a directory that was moved aside, is elsewhere: its actions bring their own guards.
func guards(g *state.Group) func(*recovery.Host) []recovery.Guard {
	nodes := map[string]*state.Model{}
	for _, m := range g.Nodes {
		nodes[m.Name()] = m
	}
	return func(h *recovery.Host) []recovery.Guard {
		m := nodes[h.Node]
		if m == nil || m.Backup != nil || m.Aside() != "" {
			return nil
		}
		if m.Node.Running {
			inView := provider.IdentityGuard(m.View, m.On(h, m.Layout.StateFile("gvwstate.dat")))
			return append([]recovery.Guard{recovery.UntilStop(inView)}, identities(m, h)...)
		}
		return append(stateGuards(m, h), identities(m, h)...)
	}
}

// identities tell the node from the others. The stop of a running server deletes gvwstate.dat, and writes the redo log.
func identities(m *state.Model, h *recovery.Host) []recovery.Guard {
	view := m.View
	if m.Node.Running {
		view = nil
	}
	guards := append([]recovery.Guard{provider.IdentityGuard(view, m.On(h, m.Layout.StateFile("gvwstate.dat")))}, fingerprint(m, h)...)
	if name := m.Layout.Server.NodeName; name.V != "" && strings.HasPrefix(name.At.File, "etc/") && h.IsPackaged() {
		guards = append(guards, recovery.HasSetting("/"+name.At.File, `^wsrep.node.name *= *"?`, name.V))
	}
	return guards
}

func fingerprint(m *state.Model, h *recovery.Host) []recovery.Guard {
	seen := &m.Node.Observed
	if seen.Fingerprint == "" || m.Node.Running {
		return nil
	}
	return []recovery.Guard{recovery.HasFingerprint(m.On(h, seen.FingerprintFile), seen)}
}

// installCopy is placeCopy for a node whose start tests the result, and the recovery of its position.
func (a nodeAction) installCopy(isBase bool) []recovery.Action {
	actions := placeCopy(a.Model)
	last := &actions[len(actions)-1]
	last.Leaves = append([]recovery.Guard{seqnoGuard(stateFile(a.Model), a.State.Seqno)}, fingerprint(a.Model, last.Host)...)
	return append(actions, a.editsOfCopy(isBase)...)
}

func seqnoGuard(file string, seqno int64) recovery.Guard {
	return recovery.HasValue(file, "seqno", fmt.Sprint(seqno))
}

// stateGuards hold until a server runs on the node again. A clean shutdown then leaves
// another seqno in grastate.dat. A second crash leaves -1 again, but in another view.
func stateGuards(m *state.Model, h *recovery.Host) []recovery.Guard {
	guards := provider.SeqnoGuard(m.State, m.On(h, m.Layout.StateFile("grastate.dat")))
	v := m.View
	crashed := provider.LacksSeqno(m.State)
	keepsView := v != nil && v.Complete && !slices.Contains(m.InTheWay(), v.File)
	if !crashed || !keepsView || !m.IsDown() { // the plan's own stop may delete gvwstate.dat
		return guards
	}
	return append(guards, ViewGuard(v, m.On(h, v.File)))
}

// ViewGuard holds while a gvwstate.dat has the view that was read. The fourth part of the
// UUID counts the starts of the view's first member.
func ViewGuard(v *galera.ViewFile, file string) recovery.Guard {
	return recovery.HasText(file, fmt.Sprintf("%s %d", v.Representative.String()[19:], v.Seq))
}

// canElectOlderNode reports whether a joint start of the last view depends on edited
// seqnos to continue from w. A start resets them to -1, so after an interrupted one an
// older node would win.
func canElectOlderNode(g *state.Group, w *state.Model) bool {
	r, ok := g.Restorable()
	differs := func(m *state.Model) bool {
		return !m.Arbitrator && bound.CompareProven(m.Span.Floor, w.Span.Floor) != 0
	}
	return ok && slices.ContainsFunc(r.Nodes, state.Unnumbered) && slices.ContainsFunc(r.Nodes, differs)
}
