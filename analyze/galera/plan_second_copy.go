package galera

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/step"
)

// An SST erases the joiner's files before it has read those of the donor. With a damaged page there, mariabackup then fails, and rsync
// copies the damage (measured with MariaDB 11.8). So the files of one other node outlast the transfers, until the base's rows have been read.

// A protection is how a plan looks after that second copy.
type protection uint8

const (
	unprotected protection = iota // the node is not the second copy
	byOwnFiles                    // it joins at once, and keeps them
	byIST                         // it joins later, and keeps them unless the gcache of the base has moved on
	byRename                      // its old directory stays, and its new tables are read at the end
	byDonorRead                   // the tables of the base are read before its SST
	byBackup                      // the operator is asked for a copy
)

// withSecondCopy chooses the node that has the second copy, and its protection. joinsLater is false for a node that the
// cluster needs for its quorum: that one has to keep its identity, and no server answers before its start.
func (g *group) withSecondCopy(base *model, actions []nodeAction, joinsLater func(*model) bool) []nodeAction {
	if base.Backup != nil { // the backup itself remains
		return actions
	}

	// Any of the others may have the only intact copy of a table that is known to be damaged.
	actions = slices.Clone(actions)
	for i, a := range actions {
		losesTables := a.hasOwnTables() && !a.Kept
		actions[i].IsRenamed = base.hasKnownDamage() && losesTables && joinsLater(a.model) && g.canRename(a)
	}

	staysUp := func(a nodeAction) bool { return a.Kept && slices.Contains(g.up, a.model) }
	candidates := lists.Where(actions, func(a nodeAction) bool { return a.model != base && a.hasOwnTables() && !staysUp(a) })
	if len(candidates) == 0 {
		return actions
	}

	best := slices.MinFunc(candidates, func(a, b nodeAction) int { return g.compareAsSecondCopy(base, a, b) })
	if slices.ContainsFunc(actions, func(a nodeAction) bool { return a.model != base && staysUp(a) && a.standsInFor(best.model) }) {
		return actions
	}

	best.Protection = g.protectionOf(base, best, joinsLater(best.model))
	best.IsRenamed = best.Protection == byRename
	actions[slices.IndexFunc(actions, func(a nodeAction) bool { return a.model == best.model })] = best
	return actions
}

func everyNode(*model) bool { return true }

func (a nodeAction) hasOwnTables() bool {
	return !a.Idle && a.Condition.usable() && !a.Node.Empty && a.Backup == nil
}

func (m *model) hasKnownDamage() bool {
	return m.Node.HasLoggedCorruption() || m.Problems.Has(damagedTables)
}

// standsInFor reports whether a running member makes the files of a stopped node dispensable.
// One that has had an SST since that node left has only the pages of its donor, as after an interrupted recovery.
func (m *model) standsInFor(stopped *model) bool {
	sstSeqno, _ := m.lastSST()
	return !m.hasKnownDamage() && (sstSeqno == 0 || stopped.Span.Floor.Reaches(sstSeqno))
}

// compareAsSecondCopy sorts the better copy first: intact, staying in use, of the same history, recent, and kept at no extra cost.
func (g *group) compareAsSecondCopy(base *model, a, b nodeAction) int {
	prefer := func(has func(nodeAction) bool) int { return cmp.Compare(rank.Int(has(b)), rank.Int(has(a))) }
	return cmp.Or(
		prefer(func(x nodeAction) bool { return !x.hasKnownDamage() && !x.Node.Rows.AreDamaged }),
		prefer(nodeAction.keepsFiles),
		prefer(func(x nodeAction) bool { return x.UUID == base.UUID }),
		-g.furthest(a.model, b.model),
		prefer(func(x nodeAction) bool { return x.fate() == analyze.FateEmptied }),
	)
}

// keepsFiles is false for a member of a joint start that is too far behind, although no step replaces its directory.
func (a nodeAction) keepsFiles() bool { return a.Kept && a.Join.How != sst }

func (g *group) protectionOf(base *model, a nodeAction, joinsLater bool) protection {
	renamed := a
	renamed.IsRenamed = true

	switch {
	case a.keepsFiles() && joinsLater && a.startsAlone():
		return byIST
	case a.keepsFiles():
		return byOwnFiles
	case a.fate() == analyze.FateEmptied:
		return byRename
	case !joinsLater:
		return byBackup
	case g.canRename(a) && !a.lacksSpace(renamed.neededSpace(base)):
		return byRename
	case a.startsAlone() && !base.hasKnownDamage(): // reading a page that is known to be damaged could only stop the server
		return byDonorRead
	}
	return byBackup
}

// canRename reports whether the old files of a node can be moved to where its SST spares them.
func (g *group) canRename(a nodeAction) bool {
	h, disk := a.host(), a.storage()

	// No step tests the space of a node that a manager starts, and none can stop it beside running members.
	if !a.startsAlone() && (disk == nil || len(g.up) > 0) {
		return false
	}

	isPlainDirectory := !h.Mounted() && disk != nil && disk.MountPoint != "" && !a.isMountPoint()
	return h.Spared != "" || isPlainDirectory
}

// secondCopyLast is a sort key for joiners. If an earlier SST fails, the second copy is still in its place.
func secondCopyLast(a, b nodeAction) int {
	isReplaced := func(x nodeAction) int { return rank.Int(x.Protection != unprotected && !x.Kept) }
	return cmp.Compare(isReplaced(a), isReplaced(b))
}

// protectSecondCopy adds the steps that read the kept data, and the one that precedes any SST from a damaged base.
func protectSecondCopy(g *group, d plan.Draft) plan.Draft {
	base := g.node(d.Base)
	if base == nil {
		return d
	}

	second := lists.First(d.Nodes, func(n plan.Node) bool { return n.IsSecondCopy })
	protect := func(actions []recovery.Action) []recovery.Action {
		return withTableRead(withRepairOfDonor(actions, &d, base, second.Name), base, g.node(second.Name), second)
	}
	d.Actions, d.Placement = protect(d.Actions), protect(d.Placement)
	return d
}

func withTableRead(actions []recovery.Action, base, m *model, second plan.Node) []recovery.Action {
	start := startOf(actions, second.Name)
	if m == nil || start < 0 || second.NeedsBackup || second.Fate == analyze.FateKept {
		return actions
	}

	// The receiver has the donor's pages by then, and can be read without a load on the node that served first.
	if second.Fate == analyze.FateEmptied {
		read := m.host().ReadAllTables(
			"do this once the node is Synced. Keep its old data until this succeeds: an SST copies damaged pages too",
			"Keep the old data of "+m.name())
		read.Later = actions[len(actions)-1].Later
		return append(slices.Clip(actions), read)
	}

	read := base.host().ReadAllTables(
		"the SST will overwrite "+m.name()+", which has the last other copy, and cannot keep it",
		"Do not start "+m.name()+", and keep its data")
	read.Later = actions[start].Later
	return slices.Insert(slices.Clone(actions), start, read)
}

// withRepairOfDonor asks for the repair of a damaged base before the first node that would copy it. The base serves meanwhile.
func withRepairOfDonor(actions []recovery.Action, d *plan.Draft, base *model, secondCopy string) []recovery.Action {
	needsSST := func(a recovery.Action) bool {
		fate := lists.First(d.Nodes, func(n plan.Node) bool { return n.Name == a.Host.Node }).Fate
		return fate.IsReplaced() || fate == analyze.FateResynced
	}
	first := slices.IndexFunc(actions, func(a recovery.Action) bool { return a.Op == recovery.Start && needsSST(a) })
	if !base.hasKnownDamage() || first < 0 || actions[first].Order == analyze.AllTogether || base.host().StartsAllAtOnce() {
		return actions
	}

	source := prose.Either(secondCopy == "", "a backup", "the files of "+secondCopy)
	task := do.Run{
		Does: "wait for the repair of " + base.name(), Later: actions[first].Later,
		Why:  "an SST from damaged tables fails, or copies the damage",
		Text: analyze.Task("Reload the damaged tables on " + base.name() + " from " + source + ". For the commands, run: lastwrite explain LWX023"),
	}.With(step.Prepares).On(actions[first].Host)
	return slices.Insert(slices.Clone(actions), first, task)
}
