package plans

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	spareBytes    = 16 << 20 // beside a state transfer, for the temporary tablespace and the logs
	fullDiskBytes = 1 << 20  // with less, a start in progress is not waited for
)

// neededSpace returns the free bytes that the SST from donor needs. It reuses the space of the node's files, unless they are set aside.
func (a nodeAction) neededSpace(donor *state.Model) uint64 {
	if a.Idle {
		return 0
	}
	bytes := sizeOfTransfer(donor)
	if a.fate() != analyze.FateEmptied {
		bytes -= a.SizeOf(isCreatedByTransfer)
	}
	return uint64(max(bytes, spareBytes))
}

func sizeOfTransfer(donor *state.Model) int64 { return donor.SizeOf(isCreatedByTransfer) + spareBytes }

func isCreatedByTransfer(name string) bool {
	return state.IsTransferred(name) || state.WorkFile.MatchString(name)
}

// Storage returns the file system of the data directory, nil if its size was not seen.
func Storage(m *state.Model) *nodestate.Storage {
	if facts := m.Node.Observed.Facts; facts != nil && facts.Storage != nil && facts.Storage.Bytes > 0 {
		return facts.Storage
	}
	return nil
}

func lacksSpace(m *state.Model, bytes uint64) bool {
	return Storage(m) != nil && Storage(m).FreeBytes < bytes
}

// startsOnFullDisk reports whether a start or a transfer is in progress that has no room to complete.
func startsOnFullDisk(m *state.Model) bool {
	return m.Node.Status.IsInProgress() && lacksSpace(m, fullDiskBytes)
}

func startsOnlyOnFullDisks(g *state.Group) bool {
	return !slices.ContainsFunc(g.Nodes, func(m *state.Model) bool { return m.Node.Status.IsInProgress() && !startsOnFullDisk(m) })
}

// requireSpace adds a test of each disk that was seen too full for a plan, or that a log calls full.
func requireSpace(g *state.Group, d plan.Draft) plan.Draft {
	var tests []recovery.Action
	var shortages []string
	for _, n := range d.Nodes {
		m := g.Node(n.Name)
		if m == nil || n.Fate == analyze.FateUnused || n.Fate == analyze.FateKept && m.IsUp() {
			continue
		}

		needed := max(n.NeededBytes, state.MinFreeBytes)
		if canServeWithout(g, n, &d) { // the others keep serving if its disk fills up
			needed = max(n.NeededBytes, spareBytes)
		}

		if Storage(m) == nil && m.Log.FullDisk != nil && !m.Host().Remote() {
			tests = append(tests, spaceTest(m, max(needed, state.MinFreeBytes), "This disk was full: free up space before you start any server"))
		}
		if !lacksSpace(m, needed) {
			continue
		}

		shortage := fmt.Sprintf("%s needs %s of free space, and has %s", m.Name(), state.RoundedSize(needed), state.RoundedSize(Storage(m).FreeBytes))
		advice := strings.TrimSuffix(Storage(m).SpaceAdvice(), ".")
		if !canServeWithout(g, n, &d) {
			tests = append(tests, spaceTest(m, needed, advice))
			if slices.Contains(d.Joiners, n.Name) { // the builder postpones the test with its other steps
				d.Title.Suffix += ". To join, " + shortage
			} else {
				shortages = append(shortages, shortage)
			}
			continue
		}

		// Even the steps that set its data aside need some room. The volume may be too small for two copies, so they ask for no more.
		if lacksSpace(m, spareBytes) {
			tests = append(tests, spaceTest(m, spareBytes, advice))
			shortage = fmt.Sprintf("%s needs %s of free space at first, and %s for its SST", m.Name(), state.RoundedSize(spareBytes), state.RoundedSize(needed))
		}

		offer := ""
		if n.Fate == analyze.FateEmptied {
			more, deletion := transferInPlace(g, n, g.Node(d.Base))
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
func canServeWithout(g *state.Group, n plan.Node, d *plan.Draft) bool {
	m, base := g.Node(n.Name), g.Node(d.Base)
	start := startOf(d.Actions, n.Name)

	// On a full disk a test precedes the node's steps anyway. A second one helps only if there is an old directory to delete.
	needsAllAtOnce := lacksSpace(m, spareBytes) && n.Fate != analyze.FateEmptied
	if needsAllAtOnce || m.Host().Together() || start < 0 || base == nil {
		return false
	}
	if len(g.Up) == 0 {
		return d.Actions[start].Later
	}

	// Beside running servers a test comes first, unless only the renamed directory can make room.
	return n.Fate == analyze.FateEmptied && (d.Actions[start].Later || n.CanAwaitDonors)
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

func spaceTest(m *state.Model, needed uint64, advice string) recovery.Action {
	return spaceTestWithOffer(m, needed, advice, "")
}

// spaceTestWithOffer takes the sentence that follows a measured shortage, "" for none.
func spaceTestWithOffer(m *state.Model, needed uint64, advice, offer string) recovery.Action {
	h := m.Host()
	if h.Remote() || h.Bare() {
		task := analyze.Task(fmt.Sprintf("Make sure that its volume has %s free.", state.RoundedSize(needed))) + prose.If(offer != "", " %s", offer)
		return do.Run{Text: task, Why: advice}.With(step.Reads).On(h)
	}
	return do.Run{
		Decides: true, IsTest: true, Why: fmt.Sprintf("check that %s are free. %s", state.RoundedSize(needed), advice),
		Code: hosttest.HasFreeSpace(recovery.Quote(h.Data), needed>>20, "not enough free space"+prose.If(offer != "", ". %s", offer)),
	}.With(step.Reads).On(h)
}
