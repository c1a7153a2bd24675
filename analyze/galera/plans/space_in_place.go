package plans

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// transferInPlace returns what the space test of an emptied joiner adds to its advice, and its offer to delete the old data.
// No step runs that command, and no paste of the steps can: it is only printed.
func transferInPlace(g *state.Group, n plan.Node, base *state.Model) (advice, offer string) {
	m := g.Node(n.Name)
	advice = ". Without room for two copies, move all that has before-recovery in its name to another disk"

	command := deleteSetAside(m)
	makesRoom := Storage(m).FreeBytes+uint64(m.DataBytes()) >= n.NeededBytes
	if lacksSpace(m, spareBytes) { // an earlier step has freed an unknown amount
		makesRoom = Storage(m).Bytes >= n.NeededBytes
	}
	if command == "" || !makesRoom {
		return advice, ""
	}

	cost := costOfDeletion(g, n, base) + prose.If(isMountPoint(m), ", and what earlier recoveries have kept on that disk")
	advice += ". You can also decide to delete it, once the other nodes serve and you have checked their data. That destroys " + cost
	return advice, "If you decide to delete the old data for good, run: " + command
}

// costOfDeletion says what is lost with the old directory of a joiner.
func costOfDeletion(g *state.Group, n plan.Node, base *state.Model) string {
	m := g.Node(n.Name)
	switch {
	case len(n.Comparison.Losses)+len(n.Losses) > 0:
		return "the writes of " + n.Name + " that this plan discards, unless you have saved them"
	case decideNode(g, m, base).Unproven:
		return "any writes that only " + n.Name + " has"
	}
	return "the old tables and binary logs of " + n.Name + ", and any rows that were written there without replication"
}

func isMountPoint(m *state.Model) bool { return Storage(m).MountPoint == Storage(m).Path }

// deleteSetAside returns the command that deletes what do.Renew has kept of the data directory, "" if the evidence does not show where that is.
func deleteSetAside(m *state.Model) string {
	h := m.Host()
	dir := path.Clean(h.Data)
	isOnHost := !h.Remote() && (!h.Bare() || h.Mount == "")

	switch {
	case !isOnHost:
		return ""
	case Storage(m).MountPoint == "" && h.Bare(): // a helper container has read the volume
	case Storage(m).MountPoint == "":
		return ""
	case !isMountPoint(m): // the directory behind a symbolic link is renamed
		dir = Storage(m).Path
	case h.Spared == "":
		return ""
	default: // the files have two names there
		return recovery.Line("rm -rf %s-* %s/before-recovery-*-sst_in_progress", path.Join(dir, h.Spared, analyze.Aside), dir)
	}
	return recovery.Line("rm -rf %s", dir+analyze.Aside)
}
