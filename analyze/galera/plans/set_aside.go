package plans

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// An SST erases the joiner's files before it has read those of the donor, which may be damaged or die. The joiner may also have rows
// that no position counts. So every directory is set aside before its SST. Where no step can do that, the answer asks for a snapshot.

// canSetAside reports whether steps can move the old files of a joiner to where its SST spares them.
func canSetAside(g *state.Group, m, base *state.Model) bool {
	h := m.Host()
	if isPinned(g, m) || h.Mounted() && h.Spared == "" {
		return false
	}

	// The space of a node that a manager starts is tested before the first start, so a shortage would keep all nodes down.
	return startsAlone(m) || !lacksSpace(m, nodeAction{Model: m}.neededSpace(base))
}

// isPlainDirectory reports whether the data directory is known to be no mount point.
func isPlainDirectory(m *state.Model) bool {
	disk := Storage(m)
	return !m.Host().Mounted() && disk != nil && disk.MountPoint != "" && !isMountPoint(m)
}

// needsSST is also true for a member of a joint start that is too far behind, although no step replaces its directory.
func (a nodeAction) needsSST() bool { return !a.Idle && (!a.Kept || a.Join.How == state.SST) }

// isOverwritten reports whether an SST replaces files of the node that no step has set aside.
func (a nodeAction) isOverwritten() bool {
	return a.needsSST() && a.fate() != analyze.FateEmptied && !a.Node.HoldsNoData()
}

// inJoinOrder sorts the short ISTs first. The best old copy comes last, so that it is still in its place if the donor dies.
func inJoinOrder(base *state.Model) func(a, b nodeAction) int {
	position := func(a nodeAction) uint64 {
		if a.Kept || !a.Condition.Usable() || a.UUID != base.UUID || hasKnownDamage(a.Model) {
			return 0
		}
		return a.Span.Floor.LastProven()
	}

	return func(a, b nodeAction) int {
		return cmp.Or(
			cmp.Compare(rank.Int(!a.Kept), rank.Int(!b.Kept)),
			cmp.Compare(rank.Int(a.isOverwritten()), rank.Int(b.isOverwritten())),
			cmp.Compare(position(a), position(b)))
	}
}
