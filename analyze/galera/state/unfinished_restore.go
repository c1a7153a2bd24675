package state

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A restoreStage is how far the steps of a restore have come on a host.
type restoreStage int

const (
	NoRestore restoreStage = iota // or one that is complete
	restoreEmptied
	RestoreInstalled // the backup, but not the logs
	RestoreInReplay
)

// A restoreTrace is what the steps of a restore have left on a host.
type restoreTrace struct {
	Stage restoreStage
	File  string // the marker that shows the stage
}

// RestoreTrace reads the markers of a restore. Work directories outlast their restores, so they count only while
// the data directory of the host has no history of its own.
func (m *Model) RestoreTrace() (t restoreTrace) {
	live := m.Data
	if ondisk.AsideName.MatchString(path.Base(live)) {
		live = path.Join(path.Dir(live), path.Base(m.Layout.HostData()))
	}
	if file := path.Join(live, recovery.UnfinishedRestoreFile); m.Has(file) {
		t = restoreTrace{Stage: RestoreInstalled, File: file}
	}
	hasState := m.Has(path.Join(live, "grastate.dat"))
	hasTables := m.Dirs[path.Join(live, "mysql")]
	isTakenOver := live == m.Data && provider.HasHistory(m.State) || live != m.Data && hasState // its own node says what is in there
	for _, work := range m.workDirectories() {
		has := func(marker string) bool { return m.Has(path.Join(work, marker)) }
		hasSQL := has(recovery.DecodedSQL) || has(recovery.MarkerReplaying)
		hasAllData := has(recovery.MarkerReplayed) || has(recovery.MarkerInstalled) && !hasSQL
		isComplete := !hasState && hasTables && hasAllData
		if t.Stage == NoRestore && (isTakenOver || isComplete) {
			continue
		}
		at := func(stage restoreStage, marker string) {
			if stage >= t.Stage {
				t = restoreTrace{stage, path.Join(work, marker)}
			}
		}
		switch {
		case has(recovery.MarkerReplaying) && !has(recovery.MarkerReplayed):
			at(RestoreInReplay, recovery.MarkerReplaying)
		case has(recovery.MarkerInstalled):
			at(RestoreInstalled, recovery.MarkerInstalled)
		case !hasTables || has(recovery.MarkerReady) && m.Dirs[path.Join(work, "data")], m.Condition == Fresh:
			at(restoreEmptied, recovery.MarkerEmptied)
		}
	}
	return t
}

// workDirectories returns those in which a restore has set the old data aside.
func (m *Model) workDirectories() []string {
	isEmptied := func(dir string) bool {
		return strings.Contains(dir, ".restore-") && recovery.RestoreID(dir) != "" && m.Has(path.Join(dir, recovery.MarkerEmptied))
	}
	return slices.Sorted(slices.Values(lists.Where(slices.Collect(maps.Keys(m.Dirs)), isEmptied)))
}

// IsRestored reports whether the node has the cluster UUID that a restore on its host has written at its end.
func (m *Model) IsRestored() bool {
	return provider.HasHistory(m.State) && slices.ContainsFunc(m.workDirectories(), func(dir string) bool {
		return strings.HasPrefix(m.State.UUID.String(), recovery.RestoreID(dir))
	})
}

// IsPartlyRestored reports whether this directory is the one that an unfinished restore is filling.
func (m *Model) IsPartlyRestored() bool {
	return !ondisk.AsideName.MatchString(path.Base(m.Data)) && m.RestoreTrace().Stage >= RestoreInstalled
}
