package wesql

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// draftRebuild is the plan for data nodes that are lost: new machines take their
// tables from the object store and the rest from the logs that are left.
// Those that were given are rebuilt by the plan that goes on from a log.
func draftRebuild(g *group) (plan.Draft, bool) {
	var p plan.Draft
	holder := g.source()
	gone := g.lostMembers()
	ahead := holder != nil && g.verdict.Recommended == holder.Name && holder.Layout == layoutStore
	if holder == nil || len(gone) == 0 && !ahead {
		return p, false
	}
	if !ahead && slices.ContainsFunc(g.servers(), func(m *model) bool { return m.onStore() && m.serves() }) {
		return p, false // a branch has one data node, and it is here: loggers are gone
	}
	top := rank.Top(lists.Where(g.servers(), func(m *model) bool { return m.log.HasEntries && m.sound() }), order)
	address := "IP:PORT"
	if len(gone) > 0 {
		address = gone[0]
	}
	p = plan.Draft{
		Strategy: "rebuild", ID: "rebuild-data-node", Kind: analyze.Repair, Base: holder.Name, Problems: g.allProblems(), Guards: g.guards(),
		Title:    g.rebuildTitle(address),
		Premises: g.premises(holder),
		Restores: lacksQuorum, // the survivors are a majority, or they are fenced and the archive decides
		Warnings: []string{"The directory of the new node must be empty: the server replaces its contents at startup."},
	}
	s := holder.Store
	if s.SnapshotFault != "" {
		p.Title.Lead = "Look for an intact snapshot or a backup first"
		p.Title.Tell("In this copy of the object store, " + s.SnapshotFault)
		p.Title.Condition = "If the bucket has an intact one"
	}
	if top != nil && top.log.Index > s.Listed {
		if top.log.First > s.Listed+1 {
			p.Warnings = append(p.Warnings, fmt.Sprintf("The archive ends at entry %s, but the logs start at %s, so the new node cannot catch up. "+
				"Take a newer copy of the object store.", prose.Number(s.Listed), prose.Number(top.log.First)))
		} else {
			p.Warnings = append(p.Warnings, fmt.Sprintf("Entries %s to %s are not in the archive: keep the logs until the new node has them.", prose.Number(s.Listed+1), prose.Number(top.log.Index)))
		}
	}
	if s.Last > s.Listed {
		p.Warnings = append(p.Warnings, "Slices that are not in the archive index are not fetched.")
	}
	alive := g.servers()
	h := g.withGuideLayout(g.replacementHost(address), guideDataDir)
	keepsSurvivors := !ahead && len(alive) >= g.need() && top != nil
	p.Nodes = lists.Map(g.nodes, func(m *model) plan.Node { return nodeAfterRebuild(g, m, top, keepsSurvivors) })
	if keepsSurvivors {
		p.Actions = g.rebuildBesideSurvivors(top, h, address)
		p.Never = g.neverStop()
		g.configure(&p, address)
		return p, p.IsFeasible()
	}
	if ahead {
		p.Warnings = append(p.Warnings, "The archive has committed entries that are in no log. "+
			"The rebuilt node becomes the only member, and the others are added back as new nodes.")
	} else {
		p.Warnings = append(p.Warnings, fmt.Sprintf("%d of %d members are left, which is not a quorum. "+
			"The rebuilt node becomes the only member, and the others are added back. "+
			"Entries that are only in their logs are lost.", len(alive), len(g.addr)))
	}
	p.Strategy = "rebuild-alone"
	p.Doubts = lists.Map(lists.Where(alive, func(m *model) bool { return m != holder }), missingLog)
	p.Actions = append(append(g.shutOut(g.others(address)), g.emptied(h, address)...),
		startWith(h, singleMode+" "+g.forceChange(g.addressNow(address)+"@1"), "the node fetches the snapshot and log from the object store, and "+
			"becomes the only member"),
		serving(h),
		dropOptions(h),
		serving(h))
	g.configure(&p, address)
	return p, p.IsFeasible()
}

// draftRebuildUnchecked is draftRebuild without a copy of the object store. It needs a quorum of loggers, which stay as they are.
func draftRebuildUnchecked(g *group) (plan.Draft, bool) {
	gone := g.lostMembers()
	alive := lists.Where(g.servers(), func(m *model) bool { return m.log.HasEntries && m.sound() })
	if len(gone) != 1 || len(g.stores()) > 0 || len(alive) < max(1, g.need()) || !g.verdict.Decided {
		return plan.Draft{}, false
	}
	top := rank.Top(alive, order)
	address := gone[0]
	p := plan.Draft{
		Strategy: "rebuild-unchecked", ID: "rebuild-data-node", Kind: analyze.Repair, Base: top.Name, Problems: g.allProblems(), Guards: g.guards(),
		Title: g.rebuildTitle(address), Premises: g.premises(top), Restores: lacksQuorum, Never: g.neverStop(),
		Actions: g.rebuildBesideSurvivors(top, g.withGuideLayout(g.replacementHost(address), guideDataDir), address),
	}
	p.Title.Suffix = ". Not checked: that the bucket has an intact snapshot" +
		prose.If(top.log.First > 1, ", and the log before entry %s", prose.Number(top.log.First)) + ". To check that, add a copy of it"
	p.Nodes = lists.Map(g.nodes, func(m *model) plan.Node {
		return plan.Node{Name: m.Name, Fate: analyze.FateKept, Comparison: compareLogs(g, m, top, top.log.Index)}
	})
	g.configure(&p, address)
	return p, p.IsFeasible()
}

func (g *group) rebuildTitle(address string) plan.Title {
	movedTo := prose.If(g.addressNow(address) != address, " at %s", g.addressNow(address))
	return plan.Title{Before: []string{"rebuild the data node " + address + movedTo + " from " + objectStore}}
}

// nodeAfterRebuild returns the fate of a node when a data node is rebuilt from the object store.
// top has the longest intact log, and may be nil.
func nodeAfterRebuild(g *group, m, top *model, keepsSurvivors bool) plan.Node {
	holder := g.source()
	archived := holder.Store.Listed
	n := plan.Node{Name: m.Name, Fate: analyze.FateKept}
	if !m.forced() {
		n.Restores = hasRivals
	}
	switch {
	case m == holder:
		n.Repairs = unusableTables         // only its store is used
		if holder.Store.Last <= archived { // the rebuild fetches every archived entry
			n.Restores |= archiveAhead
		}
	case m.Layout == layoutStore:
		n.Comparison = compareArchive(g, m, holder, archived)
	case keepsSurvivors: // the new node gets the rest of the log from them
		n.Comparison = compareLogs(g, m, holder, m.log.Index)
	case m != top && top != nil: // the loss of top has the entries that both hold
		n.Fate, n.Comparison = analyze.FateUnused, compareLogs(g, m, holder, max(archived, top.log.Index))
		n.Comparison.Losses = nil // the log is damaged or has diverged, so its end is no count
	default:
		n.Fate, n.Comparison = analyze.FateUnused, compareLogs(g, m, holder, archived)
	}
	if m == holder && m == top && !keepsSurvivors {
		n.Losses = compareLogs(g, m, holder, archived).Losses
	}
	return n
}

func hosts(nodes []*model) []*recovery.Host { return lists.Map(nodes, (*model).host) }

// newHost is a host for a member of which no directory was given: run like the
// others.
func (g *group) newHost(address string) *recovery.Host {
	h := recovery.NewHost(address, "wesql", "", g.options.Host, "")
	if list := g.servers(); len(list) > 0 {
		like := list[0].host()
		sibling := like.Sibling(slices.Index(g.addr, address) + 1 - g.place0(list[0])) // pods are members in the order of their numbers
		if like.Object != "" && sibling == "" {                                        // the volume of another container is not known
			h = recovery.NewHost(address, "wesql", "", recovery.WithKind(g.options.Host, like.Kind), "")
		} else {
			h = like
		}
		h.Object, h.Node = sibling, address
	}
	h.Address, _, _ = strings.Cut(address, ":")
	return h
}

// replacementHost is the host of the node that takes the place of a lost member.
func (g *group) replacementHost(address string) *recovery.Host {
	h := g.newHost(address)
	h.Node = g.addressNow(address)
	h.Address, _, _ = strings.Cut(h.Node, ":")
	return h
}

// restartsAtNewAddresses gives the surviving members a list with the new addresses.
func (g *group) restartsAtNewAddresses(survivors []*model) []recovery.Action {
	out := do.OnEach(hosts(survivors), do.Stop{Why: "only a start can change the member list"})
	for _, m := range survivors {
		out = append(out, startWith(m.host(), g.forceChange(g.memberString(m)), "this one start sets the new addresses"))
	}
	return out
}

// emptied prepares a host for a node that takes its tables from the object
// store. A node that was given has its options already.
func (g *group) emptied(h *recovery.Host, address string) []recovery.Action {
	out := []recovery.Action{
		do.Stop{Why: "skip this if it is not running"}.On(h),
		do.SetAside{Path: h.Data, Why: "skip this if it does not exist"}.On(h),
		do.Empty{Path: h.Data, Why: "the server fills it at startup"}.On(h),
	}
	for _, m := range g.servers() {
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

	options := strings.Split(strings.TrimSpace(g.dataOptions(h, address)), "\n")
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
func (g *group) rebuildNode(leader, h *recovery.Host, replaced string) []recovery.Action {
	return append(append(g.emptied(h, replaced), g.join(leader, h, g.addressNow(replaced), replaced)...), dropOptions(h))
}

func dropOptions(h *recovery.Host) recovery.Action {
	return do.Restart{Why: "this drops the one-time options"}.On(h)
}
