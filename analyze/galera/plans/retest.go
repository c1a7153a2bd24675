package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A start that finds no cluster sets the seqno in grastate.dat to -1 (codership/galera galera/src/replicator_smm.cpp
// update_state_uuid). A stop can save one, and deletes gvwstate.dat (gcomm/src/pc.cpp PC::close). Neither changes the data.
// Where they can happen after the analysis, the steps retest the node: its server has to find the analyzed position.

// mayRewriteStateFiles reports whether the server was seen starting or restarting, or its log ends without a quorum.
func mayRewriteStateFiles(m *state.Model) bool {
	seen := &m.Node.Observed
	if m.Node.Running { // its steps have no guards on these files
		return false
	}
	if seen.Start != nil && m.Host().Kind.HasPods() { // Kubernetes and operators start pods at any time
		return true
	}
	return seen.NeedsStop() || !seen.Stopped && seen.State() == analyze.StateNoQuorum
}

// withRetests marks the selected nodes for a retest, where one is possible.
func withRetests(g *state.Group, base *state.Model, actions []nodeAction, isSelected func(*state.Model) bool) []nodeAction {
	return lists.Map(actions, func(a nodeAction) nodeAction {
		if a.IsRetested || !isSelected(a.Model) || !a.canRetest(base) {
			return a
		}

		a.IsRetested = true
		switch {
		case a.Model != base:
			a.Limits = limitsOfJoiner(g, base)
		case !a.Limits.hasCeiling: // if the cluster has run since, another node may be further still
			a.Limits.atMost, a.Limits.hasCeiling = base.Span.Last(), true
		}
		return a
	})
}

// canRetest reports whether the server's recovery can take the place of the guards on the state files.
func (a nodeAction) canRetest(base *state.Model) bool {
	h, state := a.Host(), a.Model.State
	if h.Together() && !h.Kind.HasPods() || h.StartsAllAtOnce() || !h.CanRunRecovery() {
		return false
	}

	// The limits need positions in one history, and files that do not lag behind their server.
	hasLimits := a.Span.Known && a.Span.Ceiling.IsProven() && !base.IsUp() && !a.Node.Running
	if !hasLimits || beginsHistory(a.Model) || beginsHistory(base) {
		return false
	}

	// InnoDB's position would replace a higher one of a clean stop, and an IST would repeat write sets.
	if keepsSavedSeqno(a.Model) && a.PositionMayLag() {
		return false
	}

	// No step repairs files that an SST replaces, so the server may fail on them.
	_, repairs := a.fixes(false)
	opensOwnData := a.Kept || a.Lagging && !a.Unproven && len(repairs) == 0
	isInPlace := a.Backup == nil && a.Aside() == ""
	return opensOwnData && isInPlace && provider.IsEditable(state) && state.UUID == base.UUID
}

// retest returns the step that tests the position and prepares grastate.dat, whatever starts and stops have left in it.
func (a nodeAction) retest(isBase bool) []recovery.Action {
	want := a.Model.State.SavedState

	// The base always gets its flag, which the steps of a joint start may have cleared.
	var lines []string
	if isBase || want.SafeToBootstrap {
		want.SafeToBootstrap = isBase
		lines = provider.StateLines(want, "safe_to_bootstrap")
	}

	return a.recoveryEdits(lines, historyGuards(a.Model))
}

// historyGuards hold until the node begins a state transfer, or another history.
func historyGuards(m *state.Model) []recovery.Guard {
	return []recovery.Guard{recovery.HasValue(stateFile(m), "uuid", m.State.UUID.String())}
}

// guardsAfterStarts is guards for a plan that allows for starts and stops before its steps.
func guardsAfterStarts(g *state.Group, actions []nodeAction) func(*recovery.Host) []recovery.Guard {
	analyzed := guards(g)
	return func(h *recovery.Host) []recovery.Guard {
		a := lists.First(actions, func(a nodeAction) bool { return a.Name() == h.Node })
		guards := analyzed(h)
		switch {
		case a.Model == nil || guards == nil:
		case a.IsRetested:
			return append(historyGuards(a.Model), identities(a.Model, h)...)

		// Its files are set aside, so no write is destroyed even if it has served since.
		case a.fate() == analyze.FateEmptied && mayRewriteStateFiles(a.Model) && provider.IsEditable(a.Model.State):
			if a.Model.State.Seqno < 0 && a.Node.Observed.NeedsStop() {
				return append(provider.SeqnoGuard(a.Model.State, stateFile(a.Model)), identities(a.Model, h)...)
			}
			seqnos := slices.Compact([]int64{-1, a.Model.State.Seqno, int64(a.Span.Last())})
			return append([]recovery.Guard{recovery.HasNumber(stateFile(a.Model), "seqno", seqnos...)}, identities(a.Model, h)...)
		}
		return guards
	}
}

// toleratingStarts adapts the renames of gvwstate.dat to a node on which that file may be gone.
func (a nodeAction) toleratingStarts(renames []recovery.Action) []recovery.Action {
	if !a.IsRetested {
		return renames
	}
	return lists.Map(renames, func(rename recovery.Action) recovery.Action {
		return do.Remove{Path: rename.Path, Why: rename.Why}.On(rename.Host)
	})
}
