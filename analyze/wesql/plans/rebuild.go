package plans

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/wesql/checks"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftRebuild is the plan for data nodes that are lost: new machines take their
// tables from the object store and the rest from the logs that are left.
// Those that were given are rebuilt by the plan that goes on from a log.
func draftRebuild(g *state.Group) (plan.Draft, bool) {
	var p plan.Draft
	holder := g.Source()
	gone := lostMembers(g)
	ahead := holder != nil && g.Verdict.Recommended == holder.Name && holder.Layout == ondisk.LayoutStore
	if holder == nil || len(gone) == 0 && !ahead {
		return p, false
	}
	if !ahead && slices.ContainsFunc(g.Servers(), func(m *ondisk.Model) bool { return m.OnStore() && m.Serves() }) {
		return p, false // a branch has one data node, and it is here: loggers are gone
	}
	top := rank.Top(lists.Where(g.Servers(), func(m *ondisk.Model) bool { return m.Log.HasEntries && m.Sound() }), state.Order)
	address := "IP:PORT"
	if len(gone) > 0 {
		address = gone[0]
	}
	p = plan.Draft{
		Strategy: "rebuild", ID: "rebuild-data-node", Kind: analyze.Repair, Base: holder.Name, Problems: checks.AllProblems(g), Guards: guards(g),
		Title:    rebuildTitle(g, address),
		Premises: premises(g, holder),
		Restores: ondisk.LacksQuorum, // the survivors are a majority, or they are fenced and the archive decides
		Warnings: []string{"The directory of the new node must be empty: the server replaces its contents at startup."},
	}
	s := holder.Store
	if s.SnapshotFault != "" {
		p.Title.SetOpening("Look for an intact snapshot or a backup first")
		p.Title.Tell("In this copy of the object store, " + s.SnapshotFault)
		p.Title.Condition = "If the bucket has an intact one"
	}
	if top != nil && top.Log.Index > s.Listed {
		if top.Log.First > s.Listed+1 {
			p.Warnings = append(p.Warnings, fmt.Sprintf("The archive ends at entry %s, but the logs start at %s, so the new node cannot catch up. "+
				"Take a newer copy of the object store.", prose.Number(s.Listed), prose.Number(top.Log.First)))
		} else {
			p.Warnings = append(p.Warnings, fmt.Sprintf("Entries %s to %s are not in the archive: keep the logs until the new node has them.", prose.Number(s.Listed+1), prose.Number(top.Log.Index)))
		}
	}
	if s.Last > s.Listed {
		p.Warnings = append(p.Warnings, "Slices that are not in the archive index are not fetched.")
	}
	alive := g.Servers()
	h := withGuideLayout(g, replacementHost(g, address), guideDataDir)
	keepsSurvivors := !ahead && len(alive) >= g.Need() && top != nil
	p.Nodes = lists.Map(g.Nodes, func(m *ondisk.Model) plan.Node { return nodeAfterRebuild(g, m, top, keepsSurvivors) })
	if keepsSurvivors {
		p.Actions = rebuildBesideSurvivors(g, top, h, address)
		p.Never = neverStop(g)
		configure(g, &p, address)
		return p, p.IsFeasible()
	}
	if ahead {
		p.Warnings = append(p.Warnings, "The archive has committed entries that are in no log. "+
			"The rebuilt node becomes the only member, and the others are added back as new nodes.")
	} else {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%d of %d members are left, which is not a quorum. "+
			"The rebuilt node becomes the only member, and the others are added back. "+
			"Entries that are only in their logs are lost.", len(alive), len(g.Addr)))
	}
	p.Strategy = "rebuild-alone"
	p.Doubts = lists.Map(lists.Where(alive, func(m *ondisk.Model) bool { return m != holder }), missingLog)
	p.Actions = append(append(shutOut(g, others(g, address)), emptied(g, h, address)...),
		startWith(h, singleMode+" "+forceChange(g, g.AddressNow(address)+"@1"), "the node fetches the snapshot and log from the object store, and "+
			"becomes the only member"),
		serving(h),
		dropOptions(h),
		serving(h))
	configure(g, &p, address)
	return p, p.IsFeasible()
}

// draftRebuildUnchecked is draftRebuild without a copy of the object store. It needs a quorum of loggers, which stay as they are.
func draftRebuildUnchecked(g *state.Group) (plan.Draft, bool) {
	gone := lostMembers(g)
	alive := lists.Where(g.Servers(), func(m *ondisk.Model) bool { return m.Log.HasEntries && m.Sound() })
	if len(gone) != 1 || len(g.Stores()) > 0 || len(alive) < max(1, g.Need()) || !g.Verdict.Decided {
		return plan.Draft{}, false
	}
	top := rank.Top(alive, state.Order)
	address := gone[0]
	p := plan.Draft{
		Strategy: "rebuild-unchecked", ID: "rebuild-data-node", Kind: analyze.Repair, Base: top.Name, Problems: checks.AllProblems(g), Guards: guards(g),
		Title: rebuildTitle(g, address), Premises: premises(g, top), Restores: ondisk.LacksQuorum, Never: neverStop(g),
		Actions: rebuildBesideSurvivors(g, top, withGuideLayout(g, replacementHost(g, address), guideDataDir), address),
	}
	p.Title.Suffix = ". Not checked: that the bucket has an intact snapshot" +
		prose.If(top.Log.First > 1, ", and the log before entry %s", prose.Number(top.Log.First)) + ". To check that, add a copy of it"
	p.Nodes = lists.Map(g.Nodes, func(m *ondisk.Model) plan.Node {
		return plan.Node{Name: m.Name, Fate: analyze.FateKept, Comparison: compareLogs(g, m, top, top.Log.Index)}
	})
	configure(g, &p, address)
	return p, p.IsFeasible()
}

func rebuildTitle(g *state.Group, address string) plan.Title {
	movedTo := prose.If(g.AddressNow(address) != address, " at %s", g.AddressNow(address))
	return plan.Title{Before: []string{"rebuild the data node " + address + movedTo + " from " + objectStore}}
}

// nodeAfterRebuild returns the fate of a node when a data node is rebuilt from the object store.
// top has the longest intact log, and may be nil.
func nodeAfterRebuild(g *state.Group, m, top *ondisk.Model, keepsSurvivors bool) plan.Node {
	holder := g.Source()
	archived := holder.Store.Listed
	n := plan.Node{Name: m.Name, Fate: analyze.FateKept}
	if !m.Forced() {
		n.Restores = ondisk.HasRivals
	}
	switch {
	case m == holder:
		n.Repairs = ondisk.UnusableTables  // only its store is used
		if holder.Store.Last <= archived { // the rebuild fetches every archived entry
			n.Restores |= ondisk.ArchiveAhead
		}
	case m.Layout == ondisk.LayoutStore:
		n.Comparison = compareArchive(g, m, holder, archived)
	case keepsSurvivors: // the new node gets the rest of the log from them
		n.Comparison = compareLogs(g, m, holder, m.Log.Index)
	case m != top && top != nil: // the loss of top has the entries that both hold
		n.Fate, n.Comparison = analyze.FateUnused, compareLogs(g, m, holder, max(archived, top.Log.Index))
		n.Comparison.Losses = nil // the log is damaged or has diverged, so its end is no count
	default:
		n.Fate, n.Comparison = analyze.FateUnused, compareLogs(g, m, holder, archived)
	}
	if m == holder && m == top && !keepsSurvivors {
		n.Losses = compareLogs(g, m, holder, archived).Losses
	}
	return n
}

func hosts(nodes []*ondisk.Model) []*recovery.Host { return lists.Map(nodes, (*ondisk.Model).Host) }

// newHost is a host for a member of which no directory was given: run like the
// others.
func newHost(g *state.Group, address string) *recovery.Host {
	h := recovery.NewHost(address, "wesql", "", g.Options.Host, "")
	if list := g.Servers(); len(list) > 0 {
		like := list[0].Host()
		sibling := like.Sibling(slices.Index(g.Addr, address) + 1 - g.Place0(list[0])) // pods are members in the order of their numbers
		if like.Object != "" && sibling == "" {                                        // the volume of another container is not known
			h = recovery.NewHost(address, "wesql", "", recovery.WithKind(g.Options.Host, like.Kind), "")
		} else {
			h = like
		}
		h.Object, h.Node = sibling, address
	}
	h.Address, _, _ = strings.Cut(address, ":")
	return h
}

// replacementHost is the host of the node that takes the place of a lost member.
func replacementHost(g *state.Group, address string) *recovery.Host {
	h := newHost(g, address)
	h.Node = g.AddressNow(address)
	h.Address, _, _ = strings.Cut(h.Node, ":")
	return h
}

// restartsAtNewAddresses gives the surviving members a list with the new addresses.
func restartsAtNewAddresses(g *state.Group, survivors []*ondisk.Model) []recovery.Action {
	out := do.OnEach(hosts(survivors), do.Stop{Why: "only a start can change the member list"})
	for _, m := range survivors {
		out = append(out, startWith(m.Host(), forceChange(g, memberString(g, m)), "this one start sets the new addresses"))
	}
	return out
}

// emptied prepares a host for a node that takes its tables from the object
// store. A node that was given has its options already.
func emptied(g *state.Group, h *recovery.Host, address string) []recovery.Action {
	out := []recovery.Action{
		do.Stop{Why: "skip this if it is not running"}.On(h),
		do.SetAside{Path: h.Data, Why: "skip this if it does not exist"}.On(h),
		do.Empty{Path: h.Data, Why: "the server fills it at startup"}.On(h),
	}
	for _, m := range g.Servers() {
		switch {
		case m.Name != h.Node:
		case m.ConfFile != "" && path.Dir(m.ConfFile) == m.Data:
			return append(out, do.PutBack{Path: path.Join(h.Data, path.Base(m.ConfFile)), Why: "the node needs " +
				"its own options"}.On(h))
		default:
			return out
		}
	}
	if h.Together() { // one definition has the options of all
		return out
	}

	options := strings.Split(strings.TrimSpace(dataOptions(g, h, address)), "\n")
	file := packagedOptions
	if hasNoUnit(h) { // a stop would mistake the other servers of the host for its own
		file = path.Join(h.Data, "my.cnf")
		out = []recovery.Action{prepareDirectory(h, file, options)}
	} else {
		out = append(append(out, backUpOptions(h, file)...), do.Write{Path: file, Lines: options}.On(h))
	}
	if slices.ContainsFunc(options, placeholder.MatchString) {
		out = append(out, rejectPlaceholders(h, file))
	}
	return out
}

// rebuildNode replaces the member with that address in a cluster that is alive.
func rebuildNode(g *state.Group, leader, h *recovery.Host, replaced string) []recovery.Action {
	return append(append(emptied(g, h, replaced), join(g, leader, h, g.AddressNow(replaced), replaced)...), dropOptions(h))
}

func dropOptions(h *recovery.Host) recovery.Action {
	return do.Restart{Why: "this drops the one-time options"}.On(h)
}
