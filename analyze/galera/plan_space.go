package galera

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

const (
	spareBytes    = 16 << 20 // beside a state transfer, for the temporary tablespace and the logs
	fullDiskBytes = 1 << 20  // with less, a start in progress is not waited for
)

// neededSpace returns the free bytes that the SST from donor needs. It reuses the space of the node's files, unless they are set aside.
func (a nodeAction) neededSpace(donor *model) uint64 {
	if a.Idle {
		return 0
	}
	isCreated := func(name string) bool { return isTransferred(name) || workFile.MatchString(name) }
	bytes := donor.sizeOf(isCreated) + spareBytes
	if a.fate() != analyze.FateEmptied {
		bytes -= a.sizeOf(isCreated)
	}
	return uint64(max(bytes, spareBytes))
}

// storage returns the file system of the data directory, nil if its size was not seen.
func (m *model) storage() *nodestate.Storage {
	if facts := m.Node.Observed.Facts; facts != nil && facts.Storage != nil && facts.Storage.Bytes > 0 {
		return facts.Storage
	}
	return nil
}

func (m *model) lacksSpace(bytes uint64) bool {
	return m.storage() != nil && m.storage().FreeBytes < bytes
}

// startsOnFullDisk reports whether a start or a transfer is in progress that has no room to complete.
func (m *model) startsOnFullDisk() bool {
	return m.Node.Status.IsInProgress() && m.lacksSpace(fullDiskBytes)
}

func (g *group) startsOnlyOnFullDisks() bool {
	return !slices.ContainsFunc(g.nodes, func(m *model) bool { return m.Node.Status.IsInProgress() && !m.startsOnFullDisk() })
}

// requireSpace adds a test of each disk that was seen too full for a plan, or that a log calls full.
func requireSpace(g *group, d plan.Draft) plan.Draft {
	var tests []recovery.Action
	var shortages []string
	for _, n := range d.Nodes {
		m := g.node(n.Name)
		if m == nil || n.Fate == analyze.FateUnused || n.Fate == analyze.FateKept && m.isUp() {
			continue
		}

		needed := max(n.NeededBytes, minFreeBytes)
		if g.canServeWithout(n, &d) { // the others keep serving if its disk fills up
			needed = max(n.NeededBytes, spareBytes)
		}

		if m.storage() == nil && m.Log.FullDisk != nil && !m.host().Remote() {
			tests = append(tests, spaceTest(m, max(needed, minFreeBytes), "This disk was full: free up space before you start any server"))
		}
		if !m.lacksSpace(needed) {
			continue
		}

		shortage := fmt.Sprintf("%s needs %s of free space, and has %s", m.name(), roundedSize(needed), roundedSize(m.storage().FreeBytes))
		advice := strings.TrimSuffix(m.storage().SpaceAdvice(), ".")
		if !g.canServeWithout(n, &d) {
			tests = append(tests, spaceTest(m, needed, advice))
			if slices.Contains(d.Joiners, n.Name) { // the builder postpones the test with its other steps
				d.Title.Suffix += ". To join, " + shortage
			} else {
				shortages = append(shortages, shortage)
			}
			continue
		}

		// Even the steps that set its data aside need some room. The volume may be too small for a second copy, so they ask for no more.
		if m.lacksSpace(spareBytes) {
			tests = append(tests, spaceTest(m, spareBytes, advice))
			shortage = fmt.Sprintf("%s needs %s of free space at first, and %s for its SST", m.name(), roundedSize(spareBytes), roundedSize(needed))
		}

		offer := ""
		if n.Fate == analyze.FateEmptied {
			more, deletion := g.transferInPlace(n, g.node(d.Base))
			advice, offer = advice+more, deletion
		}
		test := spaceTestWithOffer(m, needed, advice, offer)
		test.TestsSpace = true
		d.Actions, d.Placement = beforeStart(d.Actions, test), beforeStart(d.Placement, test)
		d.Title.Suffix += ". To join, " + shortage
	}

	if len(shortages) > 0 {
		d.Title.Require("Free disk space first: " + strings.Join(shortages, "; "))
	}
	d.Actions = slices.Concat(tests, d.Actions)
	if d.Placement != nil {
		d.Placement = slices.Concat(tests, d.Placement)
	}
	return d
}

// canServeWithout reports whether the space test of a node can wait until its start, because the others serve by then.
func (g *group) canServeWithout(n plan.Node, d *plan.Draft) bool {
	m, base := g.node(n.Name), g.node(d.Base)
	start := startOf(d.Actions, n.Name)

	// On a full disk a test precedes the node's steps anyway. A second one helps only if there is an old directory to delete.
	needsAllAtOnce := m.lacksSpace(spareBytes) && n.Fate != analyze.FateEmptied
	if needsAllAtOnce || m.host().Together() || start < 0 || base == nil {
		return false
	}
	if len(g.up) == 0 {
		return d.Actions[start].Later
	}

	// Beside running servers a test comes first, unless only the renamed directory can make room.
	return n.Fate == analyze.FateEmptied && (d.Actions[start].Later || base.Node.Observed.NodeState() == nodestate.Serving)
}

func startOf(actions []recovery.Action, node string) int {
	return slices.IndexFunc(actions, func(a recovery.Action) bool { return a.Op == recovery.Start && a.Host.Node == node })
}

// beforeStart inserts a test directly before the start of its node.
func beforeStart(actions []recovery.Action, test recovery.Action) []recovery.Action {
	at := startOf(actions, test.Host.Node)
	if at < 0 {
		return actions
	}

	test.Later = actions[at].Later
	return slices.Insert(slices.Clone(actions), at, test)
}

func spaceTest(m *model, needed uint64, advice string) recovery.Action {
	return spaceTestWithOffer(m, needed, advice, "")
}

// spaceTestWithOffer takes the sentence that follows a measured shortage, "" for none.
func spaceTestWithOffer(m *model, needed uint64, advice, offer string) recovery.Action {
	h := m.host()
	if h.Remote() || h.Bare() {
		task := analyze.Task(fmt.Sprintf("Make sure that its volume has %s free.", roundedSize(needed))) + prose.If(offer != "", " %s", offer)
		return do.Run{Text: task, Why: advice}.With(step.Reads).On(h)
	}
	return do.Run{
		Decides: true, IsTest: true, Why: fmt.Sprintf("check that %s are free. %s", roundedSize(needed), advice),
		Code: hosttest.HasFreeSpace(recovery.Quote(h.Data), needed>>20, "not enough free space"+prose.If(offer != "", ". %s", offer)),
	}.With(step.Reads).On(h)
}
