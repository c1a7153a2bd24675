package galera

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// edits are the smallest changes that let the server of a kept node form the
// cluster or join it.
func (a nodeAction) edits(base bool) []recovery.Action {
	h := a.host()
	setup, data := a.fixes(base)
	switch {
	case a.Backup == nil:
		return slices.Concat(setup, data, a.stateEdits(base))
	case h.Managed():
		return slices.Concat(setup, data)
	}
	return slices.Concat(setup, restoreBackup(a.model), data, a.editsOfNewStateFile(base))
}

// emptyDataDir puts the directories of a node aside and empty ones in their place.
// All of them: with a galera.cache of the past beside a grastate.dat that names
// no history, a joiner may abort.
func emptyDataDir(a nodeAction) []recovery.Action {
	m := a.model
	h := m.host()
	why := "the node will need a full state transfer (SST). Keep the renamed directory until the recovery is confirmed"
	if a.Unproven && m.dataSize() != "" {
		why += ": it may have the only copy of some writes. It stays on the disk" + m.dataSize()
	} else if a.IsRenamed {
		why += ": it is your backup in case the donor is damaged. It stays on the disk" + m.dataSize()
	}
	if h.Spared == "" && !a.isPlainDirectory() { // see recovery.Renew
		why += ". On a mount point no directory is kept, and the SST replaces all files: keep a copy on another disk"
	}
	isEmptied := []recovery.Guard{recovery.IsEmptied(m.on(h, m.Layout.StateFile("grastate.dat")))}
	var out []recovery.Action
	if a.Unproven && a.isResetInPlace() { // no directory of this volume survives an SST
		out = append(out, do.Run{Why: "it may have the only copy of some writes, and the SST replaces all its files",
			Text: analyze.Task("Take a snapshot or a copy of the volume of " + m.name() + m.dataSize() + ".")}.With(step.Saves).On(h))
	}
	if a.isResetInPlace() && m.Has(m.Layout.StateFile("grastate.dat")) { // a state transfer deletes what lies in there, also what was set aside
		out = append(out, do.SetAside{Path: m.on(h, m.Layout.StateFile("grastate.dat")), Leaves: isEmptied,
			Why: "without this file the node receives a full state transfer (SST), which replaces all its files" +
				prose.If(!a.Unproven, ". Take a snapshot of the volume first")}.On(h))
		return append(out, forbidBootstrapByState(m, h)...)
	}
	l := &m.Layout
	for i, p := range m.parts(h) {
		renew := do.Renew{Path: p.live, Why: why}
		// A mount point keeps its old files: without this one they are replaced.
		first := []string{l.StateFile("grastate.dat"), l.Cache, m.RedoFile(), l.SystemFile("ibdata1"), l.Undo + "/undo001", l.Index}
		if at := slices.IndexFunc(first, func(name string) bool { return i == 0 || path.Dir(name) == p.below }); at >= 0 {
			renew.Otherwise = m.on(h, first[at])
		}
		out = append(out, renew.On(h))
	}
	out[len(out)-1].Leaves = isEmptied
	return slices.Concat(out, prepareEmptyDir(m, h), prepareEmptyVolume(m, h))
}

// placeCopy puts the copy that repair wrote in the place of a node's directories.
func placeCopy(m *model) []recovery.Action {
	h := m.host()
	return do.Replace(lists.Map(m.parts(h), func(p part) do.Directory {
		return do.Directory{
			Host: h, Path: p.live, From: path.Join(m.name(), p.below), AboutOriginal: "keep it as a backup",
			AboutCopy: "OUT is the output of lastwrite repair. Restore keys and option files as described in its restore-notes.txt",
		}
	})...)
}

// aloneView is a gvwstate.dat that has w as its only member. A start restores
// that primary component without the others and without an option (galera
// gcomm/src/pc.cpp PC::connect); measured with MariaDB 10.11.
func (g *group) aloneView(w *model) []string {
	u, _ := w.self()
	if u.IsZero() {
		u = w.UUID // any will do
	}
	v := galera.ViewFile{MyUUID: u, View: galera.View{Type: galera.ViewPrimary, Representative: u, Seq: 1, Members: []galera.ViewMember{{UUID: u}}}}
	for _, m := range g.all {
		if m.View != nil {
			v.Seq = max(v.Seq, m.View.Seq+1)
		}
	}
	return strings.Split(strings.TrimSuffix(string(v.Encode()), "\n"), "\n")
}

// sawLast reports whether w has saved a view that it was in, and no other node a
// later one.
func (g *group) sawLast(w *model) bool {
	v := w.View
	return v != nil && v.Complete && v.Has(v.MyUUID) && !slices.ContainsFunc(g.all, func(m *model) bool { return m.View != nil && m.View.Seq > v.Seq })
}

// settled is when the first node may be started like the others.
const settled = "once the others are Synced, return to the normal start configuration"

func stopEverywhere(hosts []*recovery.Host) []recovery.Action {
	return do.OnEach(hosts, do.Stop{Why: "do this even after a crash"})
}

// bootstrapping starts h alone and looks whether it has what it should have.
func bootstrapping(h *recovery.Host, expected recovery.Said) []recovery.Action {
	text := "check that it prints " + expected.Value + ". If it does not, do not continue"
	if expected.AtLeast > 0 {
		text = fmt.Sprintf("continue only if wsrep_last_committed is %d or more", expected.AtLeast)
	}
	return []recovery.Action{
		do.Bootstrap{Why: "do this once, and on this node only"}.On(h),
		do.Check{Later: true, Why: text, SQL: expected.Query, Expect: expected}.On(h),
	}
}

// committed is what a node has to say that has all transactions up to one.
func committed(seqno uint64) recovery.Said {
	return recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_last_committed"), AtLeast: seqno}
}

// starting forms the cluster with w and lets the others join. release is done once w serves.
func (g *group) starting(w *model, actions []nodeAction, release []recovery.Action) []recovery.Action {
	expected := committed(g.requiredSeqno(w))
	if !w.Span.Known || !w.Span.Floor.Exceeds(0) {
		expected = recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_state_uuid"), Value: w.UUID.String()}
	}
	out := append(bootstrapping(w.host(), expected), release...)
	others := slices.DeleteFunc(slices.Clone(actions), func(a nodeAction) bool { return a.model == w || a.Idle })
	slices.SortStableFunc(others, func(a, b nodeAction) int {
		return cmp.Or(cmp.Compare(rank.Int(g.isUnable(a.model)), rank.Int(g.isUnable(b.model))),
			cmp.Compare(rank.Int(!a.Kept), rank.Int(!b.Kept)), secondCopyLast(a, b))
	})
	if w.host().Together() && len(others) > 0 {
		why := "wait until wsrep_local_state_comment is Synced on each"
		if full := lists.Map(lists.Where(others, func(a nodeAction) bool { return !a.Kept }), nodeAction.name); len(full) > 0 {
			why += fmt.Sprintf(". A full state transfer (SST) goes to %s", prose.Join(full)) + g.volume(w)
		}
		out = append(out, do.OnEach(lists.Map(others, nodeAction.host), do.Start{Later: true, Why: why})...)
		out = append(out, awaitManagedPods(others)...)
		others = nil
	}
	for _, a := range others {
		why := "wait until wsrep_local_state_comment is Synced" + prose.If(len(others) > 1, " before you start the next node")
		if a.Kept && a.Join.Events > 0 {
			why += ". Expect an IST" + prose.If(a.Span.Exact() && w.Span.Exact(), " of %s", prose.Count(a.Join.Events, "write set"))
		} else if !a.Kept {
			why += ". Expect a full state transfer" + g.volume(w) + a.lastCopyNote()
		}
		if a.host().Sealed() && a.Node.Product == ondisk.Percona {
			why += ". In Percona's image a container joins only with CLUSTER_JOIN: recreate it with that variable"
		}
		out = append(out, do.Start{Later: true, Order: analyze.OneAtATime, Why: why}.On(a.host()))
		out = append(out, a.host().AwaitJoin(true)...)
	}
	out = append(out, flushJoiners(others, true)...)
	if len(inSchemaChange(actions)) > 0 && othersKept(w, actions) {
		for _, a := range actions {
			if a.Kept {
				out = append(out, do.Run{Decides: true, IsCompared: true, Later: true, Code: a.schemaChecksum(),
					Why: "before you allow writes, check that this schema checksum is the same on all nodes. If it is not, diff the dumps"}.With(step.Reads).On(a.host()))
			}
		}
	}
	out = append(out, g.startArbitrators(g.arbitratorNodes())...)
	return append(out, do.Settle{Later: true, Why: settled}.On(w.host()))
}

func (m *model) schemaChecksum() shell.Code {
	dump := shell.Cmd(m.dumper() + " --all-databases --no-data --skip-lock-tables --skip-comments")
	return shell.Pipe(dump, shell.Cmd("sed 's/ AUTO_INCREMENT=[0-9]*//'"), shell.Cmd("sha256sum"))
}

func (m *model) dumper() string {
	if m.Node.Product == ondisk.MariaDB && !m.oldNames() {
		return "mariadb-dump"
	}
	return "mysqldump"
}

// traps are the starts that lose data: bootstraps that succeed as the directories
// are, or once safe_to_bootstrap is set, and nodes that bootstrap at every start.
func (g *group) traps(w *model) []analyze.Command {
	starts, bootstraps := g.forbidden(w)
	isTemporary := func(c analyze.Command) bool { return c.Within }
	if len(bootstraps) > 1 && !slices.ContainsFunc(bootstraps, isTemporary) {
		nodes := analyze.Gather(bootstraps, func(c analyze.Command) []string { return c.Hosts() })
		bootstraps = underRule(bootstraps, "bootstrap "+strings.Join(lists.Map(nodes, prose.Name), " or ")+": you could lose data")
	}
	return append(starts, bootstraps...)
}

func underRule(never []analyze.Command, rule string) []analyze.Command {
	return lists.Map(never, func(c analyze.Command) analyze.Command {
		c.Rule = rule
		return c
	})
}

// forbidden returns the two kinds of traps.
func (g *group) forbidden(w *model) (earlyStarts, otherBootstraps []analyze.Command) {
	var starts, bootstraps []recovery.Action
	for _, m := range g.nodes {
		if m.Problems.Has(alwaysBootstraps) && len(g.nodes) > 1 && !m.host().Managed() {
			starts = append(starts, do.Start{
				Within: "before you edit " + prose.Either(m.Problems.Has(inDefinition), "its definition", "its option file"),
				Why:    "the server would bootstrap a new cluster",
			}.On(m.host()))
		}
		if m.aside() != "" && g.givesWay(m, w) || g.hasSuccessor(m) {
			continue // no start takes it
		}
		if o := m.Node.Start; m == w || o.Outcome != analyze.Clean && o.Outcome != analyze.Discards && o.Error != notSafe {
			continue
		}
		why := ""
		switch lost := g.lead(w, m); {
		case m.isStandalone():
			why = "it has never been a member, and an SST would replace the data of the others"
		case m.Condition == fresh:
			why = "it is empty, and an SST would wipe the others"
		case m.Condition == incomplete:
			why = "the other nodes would receive its incomplete data by SST"
		case m.Condition == inconsistent:
			why = m.voteEvidence().clause() + ", and the other nodes would receive its data by SST"
		case w.succeeds(m) && m.succeeds(w), m.Twin == w:
			why = "it would form a second cluster beside that of " + w.name()
		case w.succeeds(m):
			why = "it may lack writes of " + w.name()
		case m.UUID != w.UUID || g.conflict(m, w):
			why = "its history differs from that of " + w.name()
		case g.missesWritesOf(m, w):
			why = "you would lose the data that " + w.name() + " " + w.Log.Unreplicated.Wrote() + " without replication"
		case !lost.IsBounded():
			why = "it may be behind " + w.name()
		case !lost.IsZero():
			why = "you would lose " + lost.Of("transaction") + g.holdersOfMissing(m, w)
		default:
			continue
		}
		trap := forbidBootstrap(m, why)
		if from := w.aside(); from != "" && g.givesWay(m, w) {
			trap.Within = "before " + path.Base(from) + " is renamed"
		}
		bootstraps = append(bootstraps, trap)
	}
	if g.canElectOlderNode(w) {
		starts = append(starts, do.Run{Text: analyze.Task("start the nodes " +
			"before the edits"), Why: "their data would differ from node to node"}.With(step.Starts).On(&recovery.Host{}))
	}
	return recovery.Commands(starts), recovery.Commands(bootstraps)
}

// forbidBootstrap is a bootstrap that must not be.
func forbidBootstrap(m *model, why string) recovery.Action {
	h := m.host()
	if h.Bare() || h.Together() { // the command would not say what it does
		return do.Run{Text: analyze.Task("bootstrap"), Why: why}.With(step.Starts).On(h)
	}
	return do.Bootstrap{Why: why}.On(h)
}

// holdersOfMissing says which nodes have the transactions that m is missing, after their number.
func (g *group) holdersOfMissing(m, w *model) string {
	ahead := g.ahead(m, w)
	hasOnlySome := func(name string) bool {
		return name != w.name() && g.itemise(w, g.reach[g.node(name)].Floor.FirstUnproven(), g.reach[w].Floor.LastProven()).MayHold()
	}
	mayHaveThem := func(o *model) bool { return o != m && g.mayHoldMore(o) && !slices.Contains(ahead, o.name()) }
	if len(ahead) == 0 || slices.ContainsFunc(ahead, hasOnlySome) || slices.ContainsFunc(g.usable(), mayHaveThem) {
		return " that " + w.name() + " has"
	}
	return recovery.Only(ahead)
}

// ahead names the nodes on the side of w that hold more than m does for certain.
func (g *group) ahead(m, w *model) []string {
	return names(lists.Where(g.usable(), func(o *model) bool {
		more := g.furthest(o, m) > 0 || g.reach[o].Floor.ProvesMoreThan(m.Span.Floor)
		return o != m && o.UUID == w.UUID && !g.conflict(o, w) && more
	}))
}
