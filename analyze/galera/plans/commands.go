package plans

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// edits are the smallest changes that let the server of a kept node form the
// cluster or join it.
func (a nodeAction) edits(base bool) []recovery.Action {
	h := a.Host()
	setup, data := a.fixes(base)
	switch {
	case a.Backup == nil:
		return slices.Concat(setup, data, a.stateEdits(base))
	case h.Managed():
		return slices.Concat(setup, data)
	}
	return slices.Concat(setup, restoreBackup(a.Model), data, a.editsOfNewStateFile(base))
}

// emptyDataDir puts the directories of a node aside and empty ones in their place.
// All of them: with a galera.cache of the past beside a grastate.dat that names
// no history, a joiner may abort.
func emptyDataDir(a nodeAction) []recovery.Action {
	m := a.Model
	h := m.Host()
	why := "the node will need a full state transfer (SST). Keep the renamed directory until the recovery is confirmed"
	if a.Unproven && m.DataSize() != "" {
		why += ": it may have the only copy of some writes. It stays on the disk" + m.DataSize()
	} else if m.DataSize() != "" {
		why += ": it is your backup of this node. It stays on the disk" + m.DataSize()
	}
	if h.Spared == "" && !isPlainDirectory(a.Model) { // see recovery.Renew
		why += ". On a mount point no directory is kept, and the SST replaces all files: keep a copy on another disk"
	}
	isEmptied := []recovery.Guard{recovery.IsEmptied(m.On(h, m.Layout.StateFile("grastate.dat")))}
	var out []recovery.Action
	if a.Unproven && a.isResetInPlace() { // no directory of this volume survives an SST
		out = append(out, do.Run{Why: "it may have the only copy of some writes, and the SST replaces all its files",
			Text: analyze.Task("Take a snapshot or a copy of the volume of " + m.Name() + m.DataSize() + ".")}.With(step.Saves).On(h))
	}
	if a.isResetInPlace() && m.Has(m.Layout.StateFile("grastate.dat")) { // a state transfer deletes what lies in there, also what was set aside
		out = append(out, do.SetAside{Path: m.On(h, m.Layout.StateFile("grastate.dat")), Leaves: isEmptied,
			Why: "without this file the node receives a full state transfer (SST), which replaces all its files" +
				prose.If(!a.Unproven, ". Take a snapshot of the volume first")}.On(h))
		return append(out, forbidBootstrapByState(m, h)...)
	}
	l := &m.Layout
	for i, p := range m.Parts(h) {
		renew := do.Renew{Path: p.Live, Why: why}
		// A mount point keeps its old files: without this one they are replaced.
		first := []string{l.StateFile("grastate.dat"), l.Cache, m.RedoFile(), l.SystemFile("ibdata1"), l.Undo + "/undo001", l.Index}
		if at := slices.IndexFunc(first, func(name string) bool { return i == 0 || path.Dir(name) == p.Below }); at >= 0 {
			renew.Otherwise = m.On(h, first[at])
		}
		if i == 0 && h.Spared == "" && isPlainDirectory(m) { // the step then renames it, or fails
			renew.Otherwise = ""
		}
		out = append(out, renew.On(h))
	}
	out[len(out)-1].Leaves = isEmptied
	return slices.Concat(out, prepareEmptyDir(m, h), prepareEmptyVolume(m, h))
}

// placeCopy puts the copy that repair wrote in the place of a node's directories.
func placeCopy(m *state.Model) []recovery.Action {
	h := m.Host()
	return do.Replace(lists.Map(m.Parts(h), func(p state.Part) do.Directory {
		return do.Directory{
			Host: h, Path: p.Live, From: path.Join(m.Name(), p.Below), AboutOriginal: "keep it as a backup",
			AboutCopy: "OUT is the output of lastwrite repair. Restore keys and option files as described in its restore-notes.txt",
		}
	})...)
}

// aloneView is a gvwstate.dat that has w as its only member. A start restores
// that primary component without the others and without an option (galera
// gcomm/src/pc.cpp PC::connect); measured with MariaDB 10.11.
func aloneView(g *state.Group, w *state.Model) []string {
	u, _ := w.Self()
	if u.IsZero() {
		u = w.UUID // any will do
	}
	v := galera.ViewFile{MyUUID: u, View: galera.View{Type: galera.ViewPrimary, Representative: u, Seq: 1, Members: []galera.ViewMember{{UUID: u}}}}
	for _, m := range g.All {
		if m.View != nil {
			v.Seq = max(v.Seq, m.View.Seq+1)
		}
	}
	return strings.Split(strings.TrimSuffix(string(v.Encode()), "\n"), "\n")
}

// sawLast reports whether w has saved a view that it was in, and no other node a
// later one.
func sawLast(g *state.Group, w *state.Model) bool {
	v := w.View
	return v != nil && v.Complete && v.Has(v.MyUUID) && !slices.ContainsFunc(g.All, func(m *state.Model) bool { return m.View != nil && m.View.Seq > v.Seq })
}

// Settled is when the first node may be started like the others.
const Settled = "once the others are Synced, return to the normal start configuration"

func StopEverywhere(hosts []*recovery.Host) []recovery.Action {
	return do.OnEach(hosts, do.Stop{Why: "do this even after a crash"})
}

// Bootstrapping starts h alone and looks whether it has what it should have.
func Bootstrapping(h *recovery.Host, expected recovery.Said) []recovery.Action {
	text := "check that it prints " + expected.Value + ". If it does not, do not continue"
	if expected.AtLeast > 0 {
		text = fmt.Sprintf("continue only if wsrep_last_committed is %d or more", expected.AtLeast)
	}
	return []recovery.Action{
		do.Bootstrap{Why: "do this once, and on this node only"}.On(h),
		do.Check{Later: true, Why: text, SQL: expected.Query, Expect: expected}.On(h),
	}
}

// Committed is what a node has to say that has all transactions up to one.
func Committed(seqno uint64) recovery.Said {
	return recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_last_committed"), AtLeast: seqno}
}

// starting forms the cluster with w and lets the others join. release is done once w serves.
func starting(g *state.Group, w *state.Model, actions []nodeAction, release []recovery.Action) []recovery.Action {
	expected := Committed(requiredSeqno(g, w))
	if !w.Span.Known || !w.Span.Floor.Exceeds(0) {
		expected = recovery.Said{Query: recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_state_uuid"), Value: w.UUID.String()}
	}
	out := append(Bootstrapping(w.Host(), expected), release...)
	others := slices.DeleteFunc(slices.Clone(actions), func(a nodeAction) bool { return a.Model == w || a.Idle })
	slices.SortStableFunc(others, func(a, b nodeAction) int {
		return cmp.Or(cmp.Compare(rank.Int(g.IsUnable(a.Model)), rank.Int(g.IsUnable(b.Model))), inJoinOrder(w)(a, b))
	})
	if w.Host().Together() && len(others) > 0 {
		why := "wait until wsrep_local_state_comment is Synced on each"
		if full := lists.Map(lists.Where(others, func(a nodeAction) bool { return !a.Kept }), nodeAction.Name); len(full) > 0 {
			why += fmt.Sprintf(". A full state transfer (SST) goes to %s", prose.Join(full)) + g.Volume(w)
		}
		out = append(out, do.OnEach(lists.Map(others, nodeAction.Host), do.Start{Later: true, Why: why})...)
		out = slices.Concat(out, awaitManagedPods(others), flushJoiners(others, true))
		others = nil
	}
	for _, a := range others {
		why := "wait until wsrep_local_state_comment is Synced" + prose.If(len(others) > 1, " before you start the next node")
		if a.Kept && a.Join.Events > 0 {
			why += ". Expect an IST" + prose.If(a.Span.Exact() && w.Span.Exact(), " of %s", prose.Count(a.Join.Events, "write set"))
		} else if !a.Kept {
			why += ". Expect a full state transfer" + g.Volume(w)
		}
		if a.Host().Sealed() && a.Node.Product == ondisk.Percona {
			why += ". In Percona's image a container joins only with CLUSTER_JOIN: recreate it with that variable"
		}
		out = append(out, do.Start{Later: true, Order: analyze.OneAtATime, Why: why}.On(a.Host()))
		out = append(out, a.Host().AwaitJoin(true)...)
	}
	out = append(out, flushJoiners(others, true)...)
	if len(inSchemaChange(actions)) > 0 && othersKept(w, actions) {
		for _, a := range actions {
			if a.Kept {
				out = append(out, do.Run{Decides: true, IsCompared: true, Later: true, Code: schemaChecksum(a.Model),
					Why: "before you allow writes, check that this schema checksum is the same on all nodes. If it is not, diff the dumps"}.With(step.Reads).On(a.Host()))
			}
		}
	}
	out = append(out, startArbitrators(g, arbitratorNodes(g))...)
	return append(out, do.Settle{Later: true, Why: Settled}.On(w.Host()))
}

func schemaChecksum(m *state.Model) shell.Code {
	dump := shell.Cmd(Dumper(m) + " --all-databases --no-data --skip-lock-tables --skip-comments")
	return shell.Pipe(dump, shell.Cmd("sed 's/ AUTO_INCREMENT=[0-9]*//'"), shell.Cmd("sha256sum"))
}

func Dumper(m *state.Model) string {
	if m.Node.Product == ondisk.MariaDB && !m.OldNames() {
		return "mariadb-dump"
	}
	return "mysqldump"
}

// traps are the starts that lose data: bootstraps that succeed as the directories
// are, or once safe_to_bootstrap is set, and nodes that bootstrap at every start.
func traps(g *state.Group, w *state.Model) []analyze.Command {
	starts, bootstraps := forbidden(g, w)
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
func forbidden(g *state.Group, w *state.Model) (earlyStarts, otherBootstraps []analyze.Command) {
	var starts, bootstraps []recovery.Action
	for _, m := range g.Nodes {
		if m.Problems.Has(state.AlwaysBootstraps) && len(g.Nodes) > 1 && !m.Host().Managed() {
			starts = append(starts, do.Start{
				Within: "before you edit " + prose.Either(m.Problems.Has(state.InDefinition), "its definition", "its option file"),
				Why:    "the server would bootstrap a new cluster",
			}.On(m.Host()))
		}
		if m.Aside() != "" && givesWay(g, m, w) || hasSuccessor(g, m) {
			continue // no start takes it
		}
		if o := m.Node.Start; m == w || o.Outcome != analyze.Clean && o.Outcome != analyze.Discards && o.Error != state.NotSafe {
			continue
		}
		why := ""
		switch lost := g.Lead(w, m); {
		case m.IsStandalone():
			why = "it has never been a member, and an SST would replace the data of the others"
		case m.Condition == state.Fresh:
			why = "it is empty, and an SST would wipe the others"
		case m.Condition == state.Incomplete:
			why = "the other nodes would receive its incomplete data by SST"
		case m.Condition == state.Inconsistent:
			why = m.VoteEvidence().Clause() + ", and the other nodes would receive its data by SST"
		case w.Succeeds(m) && m.Succeeds(w), m.Twin == w:
			why = "it would form a second cluster beside that of " + w.Name()
		case w.Succeeds(m):
			why = "it may lack writes of " + w.Name()
		case m.UUID != w.UUID || g.Conflict(m, w):
			why = "its history differs from that of " + w.Name()
		case g.MissesWritesOf(m, w):
			why = "you would lose the data that " + w.Name() + " " + w.Log.Unreplicated.Wrote() + " without replication"
		case !lost.IsBounded():
			why = "it may be behind " + w.Name()
		case !lost.IsZero():
			why = "you would lose " + lost.Of("transaction") + holdersOfMissing(g, m, w)
		default:
			continue
		}
		trap := forbidBootstrap(m, why)
		if from := w.Aside(); from != "" && givesWay(g, m, w) {
			trap.Within = "before " + path.Base(from) + " is renamed"
		}
		bootstraps = append(bootstraps, trap)
	}
	if canElectOlderNode(g, w) {
		starts = append(starts, do.Run{Text: analyze.Task("start the nodes " +
			"before the edits"), Why: "their data would differ from node to node"}.With(step.Starts).On(&recovery.Host{}))
	}
	return recovery.Commands(starts), recovery.Commands(bootstraps)
}

// forbidBootstrap is a bootstrap that must not be.
func forbidBootstrap(m *state.Model, why string) recovery.Action {
	h := m.Host()
	if h.Bare() || h.Together() { // the command would not say what it does
		return do.Run{Text: analyze.Task("bootstrap"), Why: why}.With(step.Starts).On(h)
	}
	return do.Bootstrap{Why: why}.On(h)
}

// holdersOfMissing says which nodes have the transactions that m is missing, after their number.
func holdersOfMissing(g *state.Group, m, w *state.Model) string {
	ahead := ahead(g, m, w)
	hasOnlySome := func(name string) bool {
		return name != w.Name() && g.Itemise(w, g.Reach[g.Node(name)].Floor.FirstUnproven(), g.Reach[w].Floor.LastProven()).MayHold()
	}
	mayHaveThem := func(o *state.Model) bool { return o != m && g.MayHoldMore(o) && !slices.Contains(ahead, o.Name()) }
	if len(ahead) == 0 || slices.ContainsFunc(ahead, hasOnlySome) || slices.ContainsFunc(g.Usable(), mayHaveThem) {
		return " that " + w.Name() + " has"
	}
	return restore.Only(ahead)
}

// ahead names the nodes on the side of w that hold more than m does for certain.
func ahead(g *state.Group, m, w *state.Model) []string {
	return state.Names(lists.Where(g.Usable(), func(o *state.Model) bool {
		more := g.Furthest(o, m) > 0 || g.Reach[o].Floor.ProvesMoreThan(m.Span.Floor)
		return o != m && o.UUID == w.UUID && !g.Conflict(o, w) && more
	}))
}
