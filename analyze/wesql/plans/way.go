package plans

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// singleMode makes a node the only member of its cluster.
const singleMode = "--raft-replication-force-single-mode=ON"

// leaderQuery tells who leads, and how far the log of a node goes.
const leaderQuery = "SELECT * FROM information_schema.wesql_cluster_local"

// local asks for one thing of what leaderQuery shows. The answer takes as long as an
// election, or as the log of the node.
func local(what, value string) recovery.Said {
	return recovery.Said{Query: "SELECT " + what + " FROM information_schema.wesql_cluster_local", Value: value, Slow: true}
}

// serving waits until the node that leads has applied its log. It is the
// CURRENT_LEADER long before that, and SERVER_READY_FOR_RW is Yes afterwards
// (plugin/raft_replication/i_s_consensus.cc fill_wesql_cluster_local). Whoever
// stops it earlier breaks its tables for good: measured.
func serving(h *recovery.Host) recovery.Action {
	return do.Check{SQL: leaderQuery, Expect: local("SERVER_READY_FOR_RW", "Yes"), Why: "continue when " +
		"SERVER_READY_FOR_RW is Yes. Until then the node is applying its log and must not be stopped"}.On(h)
}

// leading waits for a node that has to lead. A logger has no tables, and is never
// ready for writes. Its ROLE is Prepared unless raft_replication_auto_leader_transfer is off (fill_wesql_cluster_local).
func leading(m *ondisk.Model) recovery.Action {
	if m.Node.Role == ondisk.RoleLogger {
		return do.Check{SQL: leaderQuery, Expect: local("ROLE IN ('Prepared', 'Leader')", "1"), Why: "continue when it leads: its " +
			"ROLE is Prepared or Leader"}.On(m.Host())
	}
	return serving(m.Host())
}

// A restart is how the nodes of a plan are brought up: the smallest change to each
// directory, then the starts, in an order in which nothing is lost.
type restart struct {
	group *state.Group
	base  *ondisk.Model
	dirs  []*directory
}

// alone reports whether the directories that a plan has are no majority, so
// that the base has to become the only member.
func (w *restart) alone() bool { return len(w.group.Addr) > 1 && w.usable() < w.group.Need() }

// usable counts the directories of members that can vote.
func (w *restart) usable() int {
	return len(lists.Where(w.dirs, func(d *directory) bool { return !d.lost && w.group.Votes(d.model) }))
}

// editedFiles names the file that the plan edits, if there is only one.
func (w *restart) editedFiles() string {
	var files []string
	for _, d := range w.dirs {
		if !d.lost && !d.copied {
			files = append(files, lists.Map(d.edits, func(a recovery.Action) string { return path.Base(a.Path) })...)
		}
	}
	if files = slices.Compact(files); len(files) == 1 && files[0] != "." {
		return files[0]
	}
	return "files"
}

// starting are the nodes that start with a directory of their own, the base
// first, then those by which only the base can be elected.
func (w *restart) starting() []*ondisk.Model {
	own := lists.Where(w.dirs, func(d *directory) bool { return !d.lost && !d.copied && d.model != w.base })
	out := lists.Map(own, func(d *directory) *ondisk.Model { return d.model })
	if w.orderMatters() {
		slices.SortStableFunc(out, func(a, b *ondisk.Model) int {
			return cmp.Or(rank.Int(!w.group.Votes(a))-rank.Int(!w.group.Votes(b)), cmp.Compare(len(w.starved(a)), len(w.starved(b))), state.Order(b, a))
		})
		return append([]*ondisk.Model{w.base}, out...)
	}
	out = append(out, w.base)
	slices.SortFunc(out, func(a, b *ondisk.Model) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// first is how many of the starting nodes are started together before the rest:
// a majority with the base, or all.
func (w *restart) first() int {
	n := len(w.starting())
	if w.orderMatters() {
		return min(w.group.Need(), n)
	}
	return n
}

// starved are the nodes that could not catch up if m led: its log begins after
// the entry that they need next.
func (w *restart) starved(m *ondisk.Model) []string {
	short := lists.Where(w.dirs, func(d *directory) bool { return !d.lost && !d.copied && d.model.Log.Index+1 < m.Log.First })
	return lists.Map(short, func(d *directory) string { return d.model.Name })
}

// orderMatters reports whether a majority of the members could elect a leader
// that lacks entries of the base, or that another node cannot follow.
func (w *restart) orderMatters() bool {
	equal := 0
	for _, d := range w.dirs {
		m := d.model
		if d.lost || d.copied || !w.group.Votes(m) {
			continue
		}
		if state.Order(m, w.base) >= 0 && len(w.starved(m)) <= len(w.starved(w.base)) {
			equal++
		}
	}
	return len(w.group.Addr)-equal >= w.group.Need()
}

// actions are what the operator does. written: with the directories that repair
// wrote, also where a small change to the original is enough.
func (w *restart) actions(written bool) []recovery.Action {
	if w.alone() {
		return w.leadAlone(written)
	}
	var now, later []recovery.Action
	for _, d := range w.dirs {
		switch {
		case d.lost:
		case d.copied && w.short():
			now = append(now, d.replacement()...)
		case d.copied && d.model.Forced(): // it would lead alone beside the others
			aside, install := do.ReplaceInParts(d.copies()...)
			now = append(append(now, d.stop()), aside...)
			later = slices.Concat(later, install, d.emptySchemas())
		case d.copied:
			later = append(later, d.replacement()...)
		default:
			now = append(append(now, d.bring(written)...), d.keepTail()...)
		}
	}
	nodes := w.starting()
	first := w.first()
	for i, m := range nodes {
		start := do.Start{}
		if i >= first {
			start.Why = "it joins as a follower of " + w.base.Name
		} else if first < len(nodes) {
			start.Why = "do not start any other node yet, or the wrong node could become the leader"
		}
		if options := remind(w.group, m); options != "" {
			start = do.Start{Options: options, Why: "it has lost its member list and its vote (LWW037)"}
		} else if w.group.Moved() && w.group.Place0(m) > 0 {
			start.Options = forceChange(w.group, memberString(w.group, m))
			start.Why = prose.If(start.Why != "", "%s; ", start.Why) + "this one start sets the new addresses"
		}

		a := start.On(m.Host())
		if i == 0 && first < len(nodes) && a.Host.Ordinal() >= first { // else the pods before it elect one of them
			a = do.Bootstrap{Options: start.Options, Why: start.Why}.On(a.Host)
		}
		if i >= first {
			later = append(later, a)
		} else {
			now = append(now, a)
		}
	}
	for _, d := range w.dirs {
		if d.copied && w.short() {
			now = append(now, w.ownPlace(d))
		}
	}
	for _, d := range w.dirs {
		switch h := d.model.Host(); {
		case d.copied && !w.short():
			later = append(later, w.ownPlace(d))
		case d.lost && d.model.Own() != "":
			later = append(later, w.replace(d.model.Own(), h, places(w.group, h))...)
		}
	}
	for _, address := range w.gone() {
		later = append(later, w.replace(address, replacementHost(w.group, address), nil)...)
	}
	if w.onlyReplacesLoggers() { // those steps find the leader, and check the new node
		return append(now, later...)
	}
	if len(w.group.Addr) > 1 && len(later) > 0 {
		now = append(now, w.leader(nodes))
	}
	return append(append(now, afterwards(later)...), w.applied(len(later) > 0)...)
}

// onlyReplacesLoggers reports whether all analyzed nodes stay as they run, and lost loggers get new hosts.
func (w *restart) onlyReplacesLoggers() bool {
	needsSteps := func(d *directory) bool { return d.lost || d.copied || len(d.edits) > 0 || !state.MayServe(d.model) }
	return len(w.gone()) > 0 && w.base.OnStore() && !w.base.Host().Together() && !slices.ContainsFunc(w.dirs, needsSteps)
}

// leader waits for the first nodes to elect one, before others follow.
func (w *restart) leader(nodes []*ondisk.Model) recovery.Action {
	for _, m := range nodes {
		for _, behind := range w.starved(m) {
			return do.Check{SQL: leaderQuery,
				Why: fmt.Sprintf("continue when %s is the leader and %s has entry %s too. "+
					"%s must not lead, because it has purged entries that %[2]s needs", w.base.Name, behind, prose.Number(w.base.Log.Index), m.Name)}.On(w.base.Host())
		}
	}

	// An elected logger passes the lead to a data node at once, so its own turn may never be seen
	// (raft/consensus/algorithm/paxos.cc leaderTransferIfNecessary_).
	handsOver := w.base.Node.Role == ondisk.RoleLogger && slices.ContainsFunc(nodes, func(m *ondisk.Model) bool { return m.Serves() && w.group.Votes(m) })
	if w.orderMatters() && !handsOver {
		return leading(w.base)
	}
	return awaitAnyLeader(w.base.Host())
}

func awaitAnyLeader(h *recovery.Host) recovery.Action {
	return do.Check{SQL: leaderQuery, Expect: local("CURRENT_LEADER <> ''", "1"), Why: "continue when there is a leader"}.On(h)
}

// applied is the last look at a cluster. A node whose tables do not fit its log
// receives all entries, answers, and never applies them. The entry with which a leader
// begins its term, and the parts of a large transaction but for the first, count in
// LAST_LOG_INDEX alone: in a cluster at rest that is never reached, measured.
func (w *restart) applied(later bool) []recovery.Action {
	if len(w.group.Addr) == 1 { // it leads itself
		a := serving(w.base.Host())
		a.Later = later
		return []recovery.Action{a}
	}
	var out []recovery.Action
	for _, d := range w.dirs {
		if d.model.Node.Role != ondisk.RoleLogger {
			out = append(out, do.Check{SQL: leaderQuery, Later: later,
				Why: "wait until LAST_APPLY_INDEX is the same as on the leader. To rebuild a node that stays behind, stop it, " +
					"rename its directories, and analyze the others with --lost and its address"}.On(d.model.Host()))
		}
	}
	return out
}

// gone are the members that the operator says are lost, and that a new node
// takes the place of.
func (w *restart) gone() []string {
	_, absent := w.group.Unknown()
	return lists.Where(absent, w.group.IsLost)
}

// short reports whether the nodes that start with directories of their own elect
// no leader without a copy of the base.
func (w *restart) short() bool { return !w.alone() && len(w.starting()) < w.group.Need() }

// ownPlace is the first start of a copy of the base.
func (w *restart) ownPlace(d *directory) recovery.Action {
	return startWith(d.model.Host(), forceChange(w.group, memberString(w.group, d.model)), "this start gives it its own slot in the member list")
}

// startWith starts a node once with options.
func startWith(h *recovery.Host, options, why string) recovery.Action {
	return do.Start{Options: options, Why: why}.On(h)
}

// afterwards marks what is done once the first node serves again.
func afterwards(list []recovery.Action) []recovery.Action {
	for i := range list {
		list[i].Later = true
	}
	return list
}

// leadAlone makes the base the only member of its cluster. The others are shut
// out first: with their old directories two of them elect a leader of their own.
func (w *restart) leadAlone(written bool) []recovery.Action {
	base := w.base.Host()
	others := others(w.group, base.Node)
	out := shutOut(w.group, others)
	for _, d := range w.dirs {
		if d.model == w.base {
			out = append(out, d.bring(written)...)
		}
	}
	options := remind(w.group, w.base)
	if now := w.group.AddressNow(w.base.Own()); now != w.base.Own() {
		options = forceChange(w.group, now+"@1")
	}

	// A Bootstrap does not start the nodes that otherwise start together with it.
	if w.base.Forced() {
		out = append(out, do.Bootstrap{Why: "it is already the only member"}.On(base), leading(w.base))
	} else {
		start := do.Bootstrap{Options: strings.TrimSpace(singleMode + " " + options), Why: "it starts as the only member"}.On(base)
		out = append(out, start, leading(w.base), do.Restart{Why: "this drops the one-time option"}.On(base), leading(w.base))
	}
	return append(out, afterwards(w.addAgain(others))...)
}

// shutOut keeps the old directories of members from ever starting again.
func shutOut(g *state.Group, others []*recovery.Host) []recovery.Action {
	out := do.OnEach(others, do.Disable{Why: "do this first: the old directories would elect their own leader"})
	for _, h := range others {
		for _, dir := range places(g, h) {
			out = append(out, do.SetAside{Path: dir, Why: "it must never be started again"}.On(h))
		}
	}
	return out
}

// places are the directories of a member on its host: those of the node there, or
// of any other if it was not given.
func places(g *state.Group, h *recovery.Host) []string {
	list := g.Servers()
	if len(list) == 0 {
		return []string{h.Data}
	}
	m := list[max(slices.IndexFunc(list, func(o *ondisk.Model) bool { return o.Name == h.Node }), 0)]
	return lists.Map(m.Homes(), func(dir string) string { return m.Home(h, dir) })
}

// others are the hosts of all members but one, given or not. That one has its
// name, or its address if it was not given.
func others(g *state.Group, one string) []*recovery.Host {
	out := lists.Map(lists.Where(g.Servers(), func(m *ondisk.Model) bool { return m.Name != one }), (*ondisk.Model).Host)
	_, absent := g.Unknown()
	for _, a := range absent {
		if a != one {
			out = append(out, newHost(g, a))
		}
	}
	return out
}

// replace puts a new node in the place of a member: with the data of the base,
// copied on the hosts, or with what the object store has. old are the directories that
// the host has, nil for a new one.
func (w *restart) replace(address string, h *recovery.Host, old []string) []recovery.Action {
	g, base := w.group, w.base.Host()
	place := slices.Index(g.Addr, address) + 1
	switch {
	case !w.base.OnStore() && !w.base.Forced() && w.base.Serves() && place > 0:
		stop := do.OnEach([]*recovery.Host{base, h}, do.Stop{Why: "it must not run while a directory is copied"})
		if old == nil {
			stop = stop[:1]
		}
		copying := slices.Concat(stop, w.clone(h, old, old == nil), []recovery.Action{do.Start{}.On(base)})
		if g.ListedAddress(address) == g.AddressNow(address) {
			return append(copying, startWith(h, forceChange(g, memberList(g, place)), "it takes the slot of "+address+" in the member list"))
		}
		copying = append(copying, awaitAnyLeader(base))
		return append(append(copying, join(g, base, h, g.AddressNow(address), address)...), dropOptions(h))
	case w.base.OnStore():
		return w.logger(h, g.AddressNow(address), address)
	case g.Source() != nil:
		return rebuildNode(g, base, withGuideLayout(g, h, guideDataDir), address)
	}
	return nil
}

// addAgain makes members of new nodes. They are copies of the base; where its
// tables are in an object store they are loggers: a branch has one data node
// (storage/smartengine, "Couldn't get object store lease lock").
func (w *restart) addAgain(hosts []*recovery.Host) []recovery.Action {
	base := w.base.Host()
	var out []recovery.Action
	if w.base.OnStore() {
		for _, h := range hosts {
			out = append(out, w.logger(h, w.address(h), "")...)
		}
		return out
	}
	out = append(out, do.Stop{Why: "it must not run while its directory is copied"}.On(base))
	out = append(out, analyze.Gather(hosts, func(h *recovery.Host) []recovery.Action { return w.clone(h, nil, false) })...)
	again := do.Bootstrap{}.On(base) // alone: the copies would lead alone too
	out = append(out, again, leading(w.base))
	out = append(out, do.OnEach(hosts, do.Enable{})...)
	for _, h := range hosts {
		out = append(out, join(w.group, base, h, w.address(h), "")...)
	}
	return append(out, do.OnEach(hosts, do.Restart{Why: "this drops the one-time options"})...)
}

// logger makes a new logger and adds it to the cluster. replaced is as for join.
func (w *restart) logger(h *recovery.Host, address, replaced string) []recovery.Action {
	g, base := w.group, w.base.Host()
	if leader := g.Leader(); leader != nil && !w.alone() {
		base = leader.Host()
	}
	h = withGuideLayout(g, h, "mysql_data_logger")
	switch {
	case h.Together(): // the pod has its options, and fills an empty volume by itself
		return slices.Concat(demote(g, base, replaced), emptyDirectory(h), join(g, base, h, address, ""))
	case slices.Contains(w.gone(), replaced):
		return replaceLogger(g, w.base, h, replaced)
	}
	return slices.Concat(demote(g, base, replaced), startNewLogger(g, h, address), admit(g, base, address))
}

func emptyDirectory(h *recovery.Host) []recovery.Action {
	return []recovery.Action{do.Enable{}.On(h), do.Empty{Path: h.Data, Why: "the server fills it at startup"}.On(h)}
}

func (w *restart) address(h *recovery.Host) string {
	if m := lists.First(w.group.Servers(), func(m *ondisk.Model) bool { return m.Name == h.Node }); m != nil {
		return cmp.Or(w.group.AddressNow(m.Own()), "IP:PORT")
	}
	return w.group.AddressNow(h.Node)
}

// join starts a node as a learner and makes it a member; it is to be restarted
// without the options then. replaced is the former address of the member whose place it takes, "" for none.
func join(g *state.Group, leader, h *recovery.Host, address, replaced string) []recovery.Action {
	out := append(demote(g, leader, replaced), startWith(h, forceChange(g, address), "it starts as a learner, so the address has no @ suffix"))
	return append(out, admit(g, leader, address)...)
}

// call runs a procedure of the leader for a member.
func call(leader *recovery.Host, procedure, address, why string) recovery.Action {
	return do.Query{SQL: "CALL dbms_consensus." + procedure + recovery.SQL("(%s)", address), Why: why}.On(leader)
}

// demote takes the vote from a member that is to be replaced, and removes it if its replacement has
// another address (WeSQL's manual, "Rebuild a WeSQL Cluster Data Node").
func demote(g *state.Group, leader *recovery.Host, replaced string) []recovery.Action {
	if replaced == "" {
		return nil
	}
	listed := g.ListedAddress(replaced)
	out := []recovery.Action{call(leader, "downgrade_follower", listed, "run this on the leader. Errors 3 and 10 mean that it is no longer a member: continue")}
	if listed != g.AddressNow(replaced) {
		out = append(out, call(leader, "drop_learner", listed, "remove the old address from the cluster, on the leader"))
	}
	return out
}

// admit makes a member of a node that runs as a learner. upgrade_learner looks
// only whether the leader's count of its entries lags by more than 10000, so
// that in a small cluster a host that never started becomes a voter, and the
// leader loses its majority (raft/consensus/algorithm/paxos.cc changeMember).
func admit(g *state.Group, leader *recovery.Host, address string) []recovery.Action {
	out := []recovery.Action{call(leader, "add_learner", address, "add the learner, on the leader. On error 4 (already known), continue; "+
		"on error 9, retry")}
	if slices.Contains(lists.Map(g.Learners, g.AddressNow), address) { // it never voted
		return out
	}
	return append(out,
		do.Check{SQL: "SELECT IP_PORT, ROLE, MATCH_INDEX FROM information_schema.wesql_cluster_global",
			Why: "continue when the MATCH_INDEX of " + address + " reaches the leader's. Promoting an empty member would stall the cluster"}.On(leader),
		call(leader, "upgrade_learner", address, "promote it to a voter. On error 6 (not caught up yet), retry"))
}

// never are starts that lose entries: of a node before it is mended, and of a
// majority without the base.
func (w *restart) never() []recovery.Action {
	var out []recovery.Action
	for _, d := range w.dirs {
		if x := d.model.Node.Start.Discards; x != nil && !d.copied && len(d.edits) > 0 {
			out = append(out, do.Start{Within: "before it is repaired", Why: "it would drop " +
				prose.Count(x.Entries, "entry")}.On(d.model.Host()))
		}
	}
	return append(out, w.rivals()...)
}

// rivals are a majority without the base that would elect a leader with fewer
// entries, or one that another node cannot follow.
func (w *restart) rivals() []recovery.Action {
	others := lists.Where(w.starting()[1:], w.group.Votes)
	if w.alone() || !w.orderMatters() || len(others) < w.group.Need() || w.base.Host().Together() {
		return nil
	}
	slices.SortStableFunc(others, state.Order)
	others = others[:w.group.Need()]
	leader := others[len(others)-1]
	why := ""
	if lacks := w.base.Log.Index - min(leader.Log.Index, w.base.Log.Index); lacks > 0 {
		why = "you would lose " + prose.Count(lacks, "entry") + restore.Only([]string{w.base.Name})
	} else if behind := w.starved(leader); len(behind) > 0 {
		why = leader.Name + " would become the leader, and " + prose.Join(behind) + " could not catch up from it"
	} else {
		return nil
	}
	return do.OnEach(hosts(others), do.Start{Within: "unless you also start " + w.base.Name, Why: why})
}

// stop stops the node before its files change.
func (d *directory) stop() recovery.Action {
	return do.Stop{Why: "do this even after a crash"}.On(d.model.Host())
}

// keepTail keeps the log files with entries that were never committed: the node
// deletes them when it follows the base.
func (d *directory) keepTail() []recovery.Action {
	m := d.model
	f := d.group.Fork(m, d.base)
	if m.Name == d.base.Name || f == nil {
		return nil
	}
	var out []recovery.Action
	for _, l := range m.Chain {
		if l.Listed && l.Log != nil && l.Log.LastIndex >= f.Index {
			out = append(out, do.Keep{
				Path: m.Place(m.Host(), l.Path),
				Why:  "its last entries were never committed, and the server deletes them at startup",
			}.On(m.Host()))
		}
	}
	return out
}

// bring makes the directory of a node what the plan starts.
func (d *directory) bring(written bool) []recovery.Action {
	switch {
	case written && d.isInstalled():
		return d.replacement()
	case len(d.edits) > 0:
		return append([]recovery.Action{d.stop()}, d.edits...)
	}
	return nil
}
