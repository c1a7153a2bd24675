package plans

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// The steps start each node at its server's own position. The provider trusts a seqno in grastate.dat over InnoDB,
// so one of ours that is off by one leaves Synced nodes with different rows. A node that has stopped cleanly keeps its seqno.
// For any other, a step runs the server's recovery, tests the result and writes it into the file.
//
// No plan leaves that to the start. Red Hat's unit and the container images recover no position, and the script of Debian's
// unit silently skips it for some options (see LWG208). Nodes that start with -1 agree that they are equal, and differ from
// then on (measured with MariaDB 10.5, 10.11 and 11.8).

// keepsSavedSeqno reports whether grastate.dat has the seqno of a clean stop, and nothing refutes it.
func keepsSavedSeqno(m *state.Model) bool {
	u, _, ok := m.SavedPosition()
	isOfCleanStop := ok && u == m.UUID && m.Clean()
	return isOfCleanStop && !m.Contradicted() && m.Backup == nil
}

// beginsHistory reports whether InnoDB has no position under the cluster UUID that the plan gives the node.
// No server can recover one, and no IST depends on it.
func beginsHistory(m *state.Model) bool { return m.Unnamed() || m.CrashedInFirstBootstrap() }

// needsRecovery reports whether only the server's recovery can give the node its seqno.
func needsRecovery(m *state.Model) bool { return !keepsSavedSeqno(m) && !beginsHistory(m) }

func stateFile(m *state.Model) string { return m.On(m.Host(), m.Layout.StateFile("grastate.dat")) }

// stateToWrite returns grastate.dat of a repaired copy. It has a seqno only if every file that decides it was read.
func stateToWrite(m *state.Model, safe bool) galera.SavedState {
	s := galera.SavedState{UUID: m.UUID, Seqno: -1, SafeToBootstrap: safe}
	switch {
	case keepsSavedSeqno(m):
		s.Seqno = m.State.Seqno
	case m.Span.Exact():
		s.Seqno = int64(m.Span.Floor.LastProven())
	}
	return s
}

// newStateFile returns the grastate.dat of a node that has no usable one. It allows no bootstrap yet.
func newStateFile(m *state.Model) galera.SavedState {
	s := stateToWrite(m, false)
	if needsRecovery(m) {
		s.Seqno = -1
	}
	return s
}

// stateEdits prepares grastate.dat of a node that keeps its directory.
func (a nodeAction) stateEdits(isBase bool) []recovery.Action {
	if a.IsRetested {
		return a.retest(isBase)
	}

	h := a.Host()
	if !provider.IsEditable(a.Model.State) {
		return slices.Concat(setAsideOldCache(a.Model, stateGuards(a.Model, h)), replaceStateFile(a.Model, newStateFile(a.Model)), a.editsOfNewStateFile(isBase))
	}

	// Some operators set the flag of the base themselves.
	have := a.Model.State.SavedState
	isSafe := isBase && (have.SafeToBootstrap || !h.StartsAllAtOnce() || h.ElectsByFlag())
	guards := stateGuards(a.Model, h)
	return append(setAsideOldCache(a.Model, guards), a.positionEdits(have, isSafe, guards)...)
}

// editsOfNewStateFile follow the step that writes newStateFile.
func (a nodeAction) editsOfNewStateFile(isBase bool) []recovery.Action {
	have := newStateFile(a.Model)
	return a.positionEdits(have, isBase, []recovery.Guard{seqnoGuard(stateFile(a.Model), have.Seqno)})
}

// editsOfCopy follow the installation of a repaired copy, whose host may be a new one with another unit.
func (a nodeAction) editsOfCopy(isBase bool) []recovery.Action {
	a.IsRetested = false                                 // no server has run on the copy
	if a.State.Seqno >= 0 && a.Host().CanRunRecovery() { // that seqno would override the recovery of a start
		return a.recoveryEdits(nil, []recovery.Guard{seqnoGuard(stateFile(a.Model), a.State.Seqno)})
	}
	return a.positionEdits(a.State, isBase, []recovery.Guard{seqnoGuard(stateFile(a.Model), a.State.Seqno)})
}

// positionEdits take a grastate.dat from one state to that of the start.
func (a nodeAction) positionEdits(have galera.SavedState, isSafe bool, guards []recovery.Guard) []recovery.Action {
	want := newStateFile(a.Model)
	want.SafeToBootstrap = isSafe
	if !needsRecovery(a.Model) || !a.Host().CanRunRecovery() {
		return editStateFile(a.Model, changedLines(have, want), guards)
	}

	want.Seqno = have.Seqno // the recovery replaces it
	return a.recoveryEdits(changedLines(have, want), guards)
}

// recoveryEdits returns the step in which the server recovers its position. It is empty for a node that needs none.
func (a nodeAction) recoveryEdits(lines []string, guards []recovery.Guard) []recovery.Action {
	if !needsRecovery(a.Model) && !a.IsRetested {
		return nil
	}

	a.Limits.atLeast = max(a.Limits.atLeast, recoveryFloor(a.Model))
	r := recovery.PositionRecovery{
		History: a.UUID.String(), AtLeast: a.Limits.atLeast, AtMost: a.Limits.atMost, HasCeiling: a.Limits.hasCeiling,
		KeepsSaved: a.Node.Running && provider.LacksSeqno(a.Model.State), Options: binlogOption(a.Model), Repeats: a.IsRetested,
	}

	if a.Node.Running && a.Backup == nil { // the stop may have changed the file
		guards = nil
	}

	why := "this writes to the data files" + a.Limits.explanation()
	return []recovery.Action{do.RecoverPosition{PositionRecovery: r, Path: stateFile(a.Model), Lines: lines, Guards: guards, Why: why}.On(a.Host())}
}

// onlyRecoversSeqno reports whether actions do nothing but establish the seqno of their node.
func onlyRecoversSeqno(actions []recovery.Action) bool {
	return len(actions) == 1 && actions[0].Op == recovery.Recover && len(actions[0].Lines) == 0
}

// waitsAtOwnPosition reports whether a waiting server has logged that it offers the position of its files to the cluster.
func waitsAtOwnPosition(m *state.Model) bool {
	offered := cmp.Or(m.Log.Offered, positionPassedByUnit(m))
	if !m.IsWaiting() || offered == nil || offered.UUID != m.UUID || offered.Seqno < 0 {
		return false
	}
	return m.Span.Known && uint64(offered.Seqno) >= recoveryFloor(m) && uint64(offered.Seqno) <= m.Span.Last()
}

// positionPassedByUnit returns the position that the unit's script has logged in the present start, nil if it has logged none.
func positionPassedByUnit(m *state.Model) *ondisk.LogLine {
	if m.UnitState() == "" || !m.Node.Observed.Facts.Manager.RunsRecoveryScript {
		return nil
	}
	for _, line := range slices.Backward(m.Log.Bounds) {
		if line.IsRecovery() && m.Node.Observed.IsOfLastStart(line.File, line.Offset) {
			return &line
		}
	}
	return nil
}

// binlogOption names a binary log in the data directory of a container, whose entrypoint may be the one to switch it on.
// Without the log, the server refuses to decide about prepared transactions.
func binlogOption(m *state.Model) string {
	index := m.BinlogIndex()
	isUnconfigured := index != "" && path.Dir(index) == m.Data && !m.Layout.Server.LogBin.Set
	if !m.Host().Bare() || len(m.Engine.Prepared) == 0 || !isUnconfigured {
		return ""
	}
	return recovery.Line("--log-bin=%s", strings.TrimSuffix(path.Base(index), ".index"))
}

// changedLines returns the lines of grastate.dat in which two states differ.
func changedLines(have, want galera.SavedState) []string {
	return lists.Where(provider.StateLines(want), func(line string) bool { return !slices.Contains(provider.StateLines(have), line) })
}

// editStateFile replaces lines of grastate.dat, if there are any.
func editStateFile(m *state.Model, lines []string, guards []recovery.Guard) []recovery.Action {
	if len(lines) == 0 {
		return nil
	}

	reasons := lists.Map(lines, func(line string) string {
		switch strings.Join(strings.Fields(line), " ") {
		case "safe_to_bootstrap: 1":
			return "the command sets safe_to_bootstrap: 1"
		case "safe_to_bootstrap: 0":
			return "only one node may have safe_to_bootstrap: 1"
		case "seqno: -1":
			return "the seqno in the file would override the server's own"
		}
		return prose.Either(beginsHistory(m), "the node begins a new history", "the file must have the cluster UUID of the data")
	})
	return []recovery.Action{do.Edit{Path: stateFile(m), Lines: lines, Guards: guards, Why: strings.Join(slices.Compact(reasons), "; ")}.On(m.Host())}
}

// replaceStateFile writes a grastate.dat in the place of a missing or malformed one.
func replaceStateFile(m *state.Model, state galera.SavedState) (actions []recovery.Action) {
	h, file := m.Host(), stateFile(m)
	if m.State != nil {
		actions = append(actions, do.SetAside{Path: file, Why: "this keeps the old state file", Guards: stateGuards(m, h)}.On(h))
	}

	return append(actions, do.Write{
		Path: file, Lines: provider.StateLines(state), Why: "the new file has the cluster UUID of the data",
		Guards: provider.SeqnoGuard(nil, file), Leaves: []recovery.Guard{seqnoGuard(file, state.Seqno)},
	}.On(h))
}
