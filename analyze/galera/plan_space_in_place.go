package galera

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// transferInPlace returns what the space test of an emptied joiner adds to its advice, and its offer to delete the old data.
// No step runs that command, and no paste of the steps can: it is only printed.
func (g *group) transferInPlace(n plan.Node, base *model) (advice, offer string) {
	m := g.node(n.Name)
	advice = ". Without room for two copies, move all that has before-recovery in its name to another disk"

	command := m.deleteSetAside()
	makesRoom := m.storage().FreeBytes+uint64(m.dataBytes()) >= n.NeededBytes
	if m.lacksSpace(spareBytes) { // an earlier step has freed an unknown amount
		makesRoom = m.storage().Bytes >= n.NeededBytes
	}
	if command == "" || !makesRoom {
		return advice, ""
	}

	cost := g.costOfDeletion(n, base) + prose.If(m.isMountPoint(), ", and what earlier recoveries have kept on that disk")
	cost += prose.If(n.IsSecondCopy, ". It is also the last other copy, if a table of %s is damaged", base.name())
	advice += ". You can also decide to delete it, once the other nodes serve and you have checked their data. That destroys " + cost
	return advice, "If you decide to delete the old data for good, run: " + command
}

// costOfDeletion says what is lost with the old directory of a joiner.
func (g *group) costOfDeletion(n plan.Node, base *model) string {
	m := g.node(n.Name)
	switch {
	case len(n.Comparison.Losses)+len(n.Losses) > 0:
		return "the writes of " + n.Name + " that this plan discards, unless you have saved them"
	case decideNode(g, m, base).Unproven:
		return "any writes that only " + n.Name + " has"
	}
	return "the old tables and binary logs of " + n.Name
}

func (m *model) isMountPoint() bool { return m.storage().MountPoint == m.storage().Path }

// deleteSetAside returns the command that deletes what do.Renew has kept of the data directory, "" if the evidence does not show where that is.
func (m *model) deleteSetAside() string {
	h := m.host()
	dir := path.Clean(h.Data)
	isOnHost := !h.Remote() && (!h.Bare() || h.Mount == "")

	switch {
	case !isOnHost:
		return ""
	case m.storage().MountPoint == "" && h.Bare(): // a helper container has read the volume
	case m.storage().MountPoint == "":
		return ""
	case !m.isMountPoint(): // the directory behind a symbolic link is renamed
		dir = m.storage().Path
	case h.Spared == "":
		return ""
	default: // the files have two names there
		return recovery.Line("rm -rf %s-* %s/before-recovery-*-sst_in_progress", path.Join(dir, h.Spared, analyze.Aside), dir)
	}
	return recovery.Line("rm -rf %s", dir+analyze.Aside)
}
