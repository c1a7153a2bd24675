package plans

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An SST erases the joiner's files before it has read those of the donor, which may be damaged or die. So the files of one other node
// outlast the transfers, until another intact copy exists. donors.go tests the donors.

// A protection is how a plan looks after that second copy.
type protection uint8

const (
	unprotected protection = iota // the node is not the second copy
	byOwnFiles                    // it needs no SST
	byRename                      // its old directory stays
	byDonorTest                   // its SST comes last, and after the test of the donors
	byBackup                      // the operator is asked for a copy
)

// withSecondCopy chooses the node that has the second copy, and its protection. joinsLater is false for a node that the
// cluster needs for its quorum: that one has to keep its identity, and no server answers before its start.
func withSecondCopy(g *state.Group, base *state.Model, actions []nodeAction, joinsLater func(*state.Model) bool) []nodeAction {
	if base.Backup != nil { // the backup itself remains
		return actions
	}

	// Any of the others may have the only intact copy of a table that is known to be damaged.
	actions = slices.Clone(actions)
	for i, a := range actions {
		losesTables := a.hasOwnTables() && !a.Kept
		actions[i].JoinsLater = a.Model != base && joinsLater(a.Model)
		actions[i].IsRenamed = hasKnownDamage(base) && losesTables && joinsLater(a.Model) && canRename(g, a)
	}

	candidates := lists.Where(actions, func(a nodeAction) bool { return a.Model != base && a.hasOwnTables() && !staysUp(g, a) })
	if len(candidates) == 0 {
		return actions
	}

	best := slices.MinFunc(candidates, func(a, b nodeAction) int { return compareAsSecondCopy(g, base, a, b) })
	if slices.ContainsFunc(actions, func(a nodeAction) bool { return a.Model != base && staysUp(g, a) && standsInFor(a.Model, best.Model) }) {
		return actions
	}

	isOtherCopy := func(a nodeAction) bool {
		return a.Model != base && a.Model != best.Model && !a.Idle && !g.IsUnable(a.Model)
	}
	best.Protection = protectionOf(g, base, best, slices.ContainsFunc(actions, isOtherCopy))
	best.IsRenamed = best.Protection == byRename
	actions[slices.IndexFunc(actions, func(a nodeAction) bool { return a.Model == best.Model })] = best
	return actions
}

func staysUp(g *state.Group, a nodeAction) bool { return a.Kept && slices.Contains(g.Up, a.Model) }

func everyNode(*state.Model) bool { return true }

func (a nodeAction) hasOwnTables() bool {
	return !a.Idle && a.Condition.Usable() && !a.Node.Empty && a.Backup == nil
}

// standsInFor reports whether a running member makes the files of a stopped node dispensable.
// One that has had an SST since that node left has only the pages of its donor, as after an interrupted recovery.
func standsInFor(m *state.Model, stopped *state.Model) bool {
	sstSeqno, _ := m.LastSST()
	return !hasKnownDamage(m) && (sstSeqno == 0 || stopped.Span.Floor.Reaches(sstSeqno))
}

// compareAsSecondCopy sorts the better copy first: intact, staying in use, of the same history, recent, and kept at no extra cost.
func compareAsSecondCopy(g *state.Group, base *state.Model, a, b nodeAction) int {
	prefer := func(has func(nodeAction) bool) int { return cmp.Compare(rank.Int(has(b)), rank.Int(has(a))) }
	return cmp.Or(
		prefer(func(x nodeAction) bool { return !hasKnownDamage(x.Model) && !x.Node.Rows.AreDamaged }),
		prefer(nodeAction.keepsFiles),
		prefer(func(x nodeAction) bool { return x.UUID == base.UUID }),
		-g.Furthest(a.Model, b.Model),
		prefer(func(x nodeAction) bool { return x.fate() == analyze.FateEmptied }),
	)
}

// keepsFiles is false for a member of a joint start that is too far behind, although no step replaces its directory.
func (a nodeAction) keepsFiles() bool { return a.Kept && a.Join.How != state.SST }

// protectionOf returns the cheapest protection that suffices. hasOtherCopy says that a third node has the data before the SST of this one.
func protectionOf(g *state.Group, base *state.Model, a nodeAction, hasOtherCopy bool) protection {
	renamed := a
	renamed.IsRenamed = true
	canTestDonor := a.JoinsLater && startsAlone(a.Model) && !hasKnownDamage(base)

	switch {
	case a.keepsFiles():
		return byOwnFiles
	case a.fate() == analyze.FateEmptied:
		return byRename
	case !a.JoinsLater:
		return byBackup
	case canTestDonor && hasOtherCopy && !base.IsUp(): // a running base may hide damage, see donorChecks.addTo
		return byDonorTest
	case canRename(g, a) && !lacksSpace(a.Model, renamed.neededSpace(base)):
		return byRename
	case canTestDonor:
		return byDonorTest
	}
	return byBackup
}

// canRename reports whether the old files of a node can be moved to where its SST spares them.
func canRename(g *state.Group, a nodeAction) bool {
	h, disk := a.Host(), Storage(a.Model)

	// No step tests the space of a node that a manager starts, and none can stop it beside running members.
	if !startsAlone(a.Model) && (disk == nil || len(g.Up) > 0) {
		return false
	}

	return h.Spared != "" || isPlainDirectory(a.Model)
}

// isPlainDirectory reports whether the data directory is known to be no mount point.
func isPlainDirectory(m *state.Model) bool {
	disk := Storage(m)
	return !m.Host().Mounted() && disk != nil && disk.MountPoint != "" && !isMountPoint(m)
}

// lastCopyNote ends the reason of a start. It also keeps that start from sharing a step with those that must precede it.
func (a nodeAction) lastCopyNote() string {
	return prose.If(a.Protection == byDonorTest, ". That erases the last of the old copies, so the earlier steps must have succeeded")
}

// secondCopyLast is a sort key for joiners. If an earlier SST fails, the second copy is still in its place.
func secondCopyLast(a, b nodeAction) int {
	isReplaced := func(x nodeAction) int { return rank.Int(x.Protection != unprotected && !x.Kept) }
	return cmp.Compare(isReplaced(a), isReplaced(b))
}
