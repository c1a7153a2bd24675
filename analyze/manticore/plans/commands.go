package plans

import (
	"fmt"
	"iter"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A procedure is what the operator does to begin clusters.
type procedure struct {
	draft  *plan.Draft
	dirs   []*directory
	hosts  []*recovery.Host // of dirs
	begin  begin
	groups []*state.Group
}

// commands fills in what to run: the smallest change to the files where they
// lie, and the same with whole directories that repair wrote.
func (r *procedure) commands() {
	edits, placement := r.fileChanges()
	r.draft.Guards = r.unchanged
	r.draft.Joiners = r.lateJoiners()
	onlyErases := r.groups[0].NewestServer().AtLeast(ondisk.StaysClosed)
	stop := do.OnEach(r.hosts, do.Disable{Why: "finish this step on each of these nodes first. " +
		"Otherwise a rebooted node could " + prose.Either(onlyErases, "erase its position", "bootstrap its own cluster")})
	start := r.starts(true)
	r.draft.Actions = slices.Concat(stop, edits, start)
	r.draft.Placement = slices.Concat(stop, placement, start)
	if r.draft.Kind == analyze.Begin {
		r.draft.Actions = r.starts(false)
	}
}

// lateJoiners names the hosts whose files can change after the bootstrap. They are disabled until their own starts.
func (r *procedure) lateJoiners() (names []string) {
	// A backup may be installed on the host of another node.
	if slices.ContainsFunc(r.dirs, func(d *directory) bool { return d.host.Node.BackupSet != nil }) {
		return nil
	}

	for i, d := range r.dirs {
		if on := r.hosts[i]; !r.begins(d.host) && !on.Together() && !on.Remote() {
			names = append(names, on.Node)
		}
	}
	return names
}

// fileChanges returns both forms of the changes to files. It sets the hosts, and the kind of the draft.
func (r *procedure) fileChanges() (edits, placement []recovery.Action) {
	var join, begin changes
	var replaced []do.Directory
	var dated []recovery.Action
	r.draft.Kind = analyze.Begin
	for _, d := range r.dirs {
		on := d.host.OnHost()
		r.hosts = append(r.hosts, on)
		c := &join
		if r.begins(d.host) {
			c = &begin
		}
		for _, s := range d.steps {
			if s.Op == analyze.Copy || s.Op == analyze.LeaveOut {
				continue
			}
			for _, e := range d.edits[s.File] {
				e.Host, e.Path = on, d.host.Live(on, s.File)
				switch {
				case path.Base(s.File) == "manticore.json":
					c.lists = append(c.lists, e)
				case e.Op == recovery.Cut || len(e.Lines) > 0: // else it is as good as it is
					c.lines = append(c.lines, e)
				}
			}
			if d.edits[s.File] == nil {
				c.files = append(c.files, d.replace(on, s.File))
			}
			if small := []string{"manticore.json", "grastate.dat"}; !slices.Contains(small, path.Base(s.File)) {
				r.draft.Kind = analyze.Repair
			} else if r.draft.Kind == analyze.Begin {
				r.draft.Kind = analyze.Edit
			}
		}
		if fixes := plan.Fixes(d.problems(), on); len(fixes) > 0 {
			c.lines = append(c.lines, fixes...)
			if r.draft.Kind == analyze.Begin {
				r.draft.Kind = analyze.Edit
			}
		}
		if backups := slices.Concat(installBackup(d.host, on), d.keepUnprovenTables(on), d.keepDamagedTables(on)); len(backups) > 0 {
			c.backups = append(c.backups, backups...)
			if r.draft.Kind == analyze.Begin {
				r.draft.Kind = analyze.Edit
			}
		}
		c.files = append(c.files, d.survivors(on)...)
		for _, a := range d.dropped {
			a.Host, a.Path = on, d.host.Live(on, a.Path)
			if a.Op == recovery.Rename {
				a.To = d.host.Live(on, a.To)
			}
			c.files = append(c.files, a)
		}
		c.stale = append(c.stale, r.forget(d, on)...)
		for from, to := range d.directories(on) {
			replaced = append(replaced, do.Directory{
				Host: on, Path: to, From: path.Join(d.host.Name, from),
				AboutCopy:     "OUT is the output of lastwrite repair. Restore keys as described in its restore-notes.txt",
				AboutOriginal: "keep it as a backup, and never start it again: it would cause a split brain",
			})
		}
		dated = append(dated, r.dateNewHistory(d, on)...)
	}
	return slices.Concat(join.all(), begin.all()), slices.Concat(do.Replace(replaced...), dated, join.stale, begin.stale)
}

// dateNewHistory gives a repaired copy the dated backup that edits in place leave. Without one, a later analysis cannot tell
// the new state UUID from that of an accidental bootstrap (ondisk.WasBootstrappedByPlan).
func (r *procedure) dateNewHistory(d *directory, on *recovery.Host) []recovery.Action {
	keepsHistory := slices.ContainsFunc(d.promise, func(p analyze.Promise) bool { return p.Node == d.host.Name })
	if !r.begins(d.host) || keepsHistory || len(r.dirs) == 1 {
		return nil
	}

	const why = "the date of this copy shows later analyses that the new state UUID was intended"
	return []recovery.Action{do.Keep{Path: path.Join(on.Data, "manticore.json"), Why: why}.On(on)}
}

// changes are what is done to files where they lie, by kind: the same for
// several hosts becomes one command.
type changes struct{ backups, lists, lines, files, stale []recovery.Action }

func (c changes) all() []recovery.Action {
	return slices.Concat(c.backups, c.lists, c.lines, c.files, c.stale)
}

func (r *procedure) begins(h *ondisk.Host) bool {
	return slices.ContainsFunc(r.groups, func(g *state.Group) bool { return r.begin[g] != nil && r.begin[g].Host == h })
}

// forget removes the position that the server keeps in shared memory after a
// crash, unless all tables of the host hold it.
func (r *procedure) forget(d *directory, on *recovery.Host) []recovery.Action {
	h := d.host
	stale := slices.ContainsFunc(r.groups, func(g *state.Group) bool {
		m := g.MemberOn(h)
		if m == nil || m.Entry == nil {
			return false
		}
		if d.baseRuns { // the host may have the file although the copy does not
			return mayLackLastCommits(m) || d.needsReset(g, m)
		}
		return !m.Clean() && !remembers(g, m) || d.needsReset(g, m)
	})
	if on.Bare() || !stale { // it goes with the container
		return nil
	}
	return []recovery.Action{do.Remove{Path: "/dev/shm/" + manticore.SharedMemoryName(h.DataDir), Why: "this position file in " +
		"shared memory may be ahead of the tables"}.On(on)}
}

// replace puts a file that repair wrote in the place of the old one.
func (d *directory) replace(on *recovery.Host, name string) recovery.Action {
	const why = "OUT is the output of lastwrite repair"
	file, from := d.host.Live(on, name), path.Join(d.host.Name, name)
	if !d.host.Has(name) { // only the copy may lack it
		return do.Place{Path: file, From: from, Guards: []recovery.Guard{recovery.IsMissing(file)}, Why: why}.On(on)
	}

	replacement := do.ReplaceFile{Path: file, From: from, Guards: d.tableGuards(on, name), AboutCopy: why, AboutOriginal: "keep it as a backup"}
	isEarlierOriginal := func(other string) bool { return strings.HasPrefix(other, name+analyze.Aside) }
	if outside := d.host.OutsideTable(name); path.Base(outside) == path.Base(name) && !slices.ContainsFunc(d.host.Below(path.Dir(name)), isEarlierOriginal) {
		replacement.KeepIn = path.Dir(d.host.Live(on, outside))
	}
	return replacement.On(on)
}

// survivors keeps a cache that has what no table holds.
func (d *directory) survivors(on *recovery.Host) (out []recovery.Action) {
	for _, g := range d.groups {
		if s, ok := g.Surviving(); ok && s.Member.Host == d.host && d.begin[g] != s.Member && !d.needsReset(g, s.Member) {
			out = append(out, do.SetAside{
				Path: d.host.Live(on, s.Member.Cache.File),
				Why:  fmt.Sprintf("it has the only copy of %s", prose.Range("write set", s.First, s.Last)),
			}.On(on))
		}
	}
	return out
}

// directories calls yield for each directory that repair writes and its place
// on the host.
func (d *directory) directories(on *recovery.Host) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		h := d.host
		elsewhere := h.BinlogDir != h.Data && !ondisk.Below(h.BinlogDir, h.Data)
		if yield(h.Data, on.Data) && h.Moved() && !h.BinlogOff && elsewhere {
			yield(h.BinlogDir, h.BinlogHome())
		}
	}
}

// identifier matches cluster names that need no quotes in a statement.
var identifier = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// starts is the order in which the servers are started. Each that begins a
// cluster comes after those that begin the others it is in, because it looks for
// them only once. Where two wait for each other, one is started again at the end.
func (r *procedure) starts(disabled bool) (out []recovery.Action) {
	up := map[*ondisk.Host]bool{}
	early := func(d *directory) bool {
		return slices.ContainsFunc(r.groups, func(g *state.Group) bool {
			w, m := r.begin[g], g.MemberOn(d.host)
			if w == nil || m == nil || m.Entry == nil {
				return false
			}
			return w.Host != d.host && !up[w.Host]
		})
	}
	var again, others []*recovery.Host
	var begun []*state.Group // the last one first: its node can be restarted once that cluster has its whole list
	left := lists.Where(r.dirs, func(d *directory) bool { return r.begins(d.host) })
	for len(left) > 0 {
		i := max(0, slices.IndexFunc(left, func(d *directory) bool { return !early(d) }))
		d := left[i]
		left = slices.Delete(left, i, i+1)
		on := r.on(d.host)
		if early(d) {
			again = append(again, on)
		}
		up[d.host] = true
		out = append(out, do.Bootstrap{Unlock: disabled, Why: "a normal start bootstraps the cluster; " +
			"--new-cluster is not needed"}.On(on))
		for _, g := range r.groups {
			if w := r.begin[g]; w != nil && w.Host == d.host {
				begun = slices.Insert(begun, 0, g)
				out = append(out, do.Check{SQL: askStatus(g), Expect: primary(g),
					Why: "continue when this command prints primary" + prose.If(d.host.HasAuthFile(), ". %s", loginAdvice)}.On(on))
				if !keepsUserAtBootstrap(w) {
					out = append(out, restoreUser(g, w, on)...)
				}
				if len(r.joining(g)) > 0 {
					out = append(out, d.checkServedTables(g, on)...)
				}
			}
		}
	}
	if len(r.hosts) == 1 {
		return out
	}
	for i, h := range r.hosts {
		if !r.begins(r.dirs[i].host) {
			others = append(others, h)
		}
	}
	why := "start one node at a time. Each one syncs from a running node"
	if slices.ContainsFunc(r.dirs, func(d *directory) bool { return d.asksAll }) {
		why = "start one node at a time. Two that start together can bootstrap another cluster"
	}
	for _, h := range others {
		out = append(out, do.Start{Unlock: disabled, Later: true, Order: analyze.OneAtATime, Why: why}.On(h))
		out = append(out, r.join(begun, h)...)
	}
	out = append(out, r.joined(begun, others, func(h *recovery.Host) bool { return !slices.Contains(again, h) })...)
	if len(again) > 0 {
		why := "the node then joins the clusters that were down at its first start"
		out = append(out, do.OnEach(again, do.Stop{Why: why, Later: true})...)
		for _, h := range again {
			out = append(out, do.Start{Why: why, Later: true}.On(h))
			out = append(out, r.join(begun, h)...)
		}
		out = append(out, r.joined(begun, again, func(h *recovery.Host) bool { return slices.Contains(again, h) })...)
	}
	return out
}

// unansweredJoin has the errors of a start that no peer has answered in time (manticoresearch src/replication/cluster_get_nodes.cpp
// CheckRemotesVersions, GetNodeListFromRemotes; cluster_check_node.cpp CheckRemotesReachThisNode). The node still has a valid
// replication user then. After "auth failed" it may have none.
const unansweredJoin = "failed to fetch donor user|no nodes available|no node answered the check"

// join waits until a node that was started is in the clusters that others began. A
// node asks them once, at its start, and stays closed if nobody answers within a
// second (manticoresearch src/searchdreplication.cpp, PreserveFailedCluster). Before
// 28.3.1 it forgets the cluster then, and a restart would erase it from manticore.json.
func (r *procedure) join(begun []*state.Group, h *recovery.Host) (out []recovery.Action) {
	for _, g := range begun {
		if slices.Contains(r.joining(g), h) {
			in := primary(g)
			in.Closed = ondisk.StatusClosed
			in.Cause, in.Curable = recovery.SQL("SHOW STATUS LIKE %s", "cluster_"+g.Name+"_last_error"), unansweredJoin
			out = append(out, do.Join{
				SQL: askStatus(g), Expect: in, Later: true,
				Why: "continue when this command prints primary. The loop restarts searchd if no peer has answered. " +
					"After another error or no output, do not restart it: that can erase the cluster from manticore.json",
			}.On(h))
		}
	}
	return out
}

// joined asks those of the nodes that join and were not asked yet whether they are
// in, and gives all the list of nodes that was shortened for the start.
func (r *procedure) joined(begun []*state.Group, known []*recovery.Host, these func(*recovery.Host) bool) (out []recovery.Action) {
	for _, g := range begun {
		hosts := lists.Where(r.joining(g), these)
		if len(hosts) == 0 {
			continue
		}
		// One that began another cluster must not start again before that has its whole list.
		hosts = lists.Where(hosts, func(h *recovery.Host) bool { return !slices.Contains(known, h) })
		out = append(out, do.OnEach(hosts, do.Check{SQL: askStatus(g), Expect: primary(g), Later: true, Why: "continue " +
			"when it prints primary"})...)
		if identifier.MatchString(g.Name) {
			out = append(out, do.Query{
				SQL: "ALTER CLUSTER " + g.Name + " UPDATE nodes", Later: true,
				Why: "restore the full node list on all nodes",
			}.On(r.on(r.begin[g].Host)))
		}
	}
	return out
}

// joining returns the hosts that follow the one that begins a cluster.
func (r *procedure) joining(g *state.Group) (out []*recovery.Host) {
	for i, d := range r.dirs {
		if m := g.MemberOn(d.host); m != nil && m.Entry != nil && m != r.begin[g] {
			out = append(out, r.hosts[i])
		}
	}
	return out
}

// on returns where the commands for a host run.
func (r *procedure) on(h *ondisk.Host) *recovery.Host {
	if i := slices.IndexFunc(r.dirs, func(d *directory) bool { return d.host == h }); i >= 0 {
		return r.hosts[i]
	}
	return h.OnHost()
}

// askStatus is the statement that shows whether a node is primary in the cluster.
func askStatus(g *state.Group) string {
	return recovery.SQL("SHOW STATUS LIKE %s", "cluster_"+g.Name+"_status")
}

// primary is what a node says that is in its cluster, even while it still receives
// data.
func primary(g *state.Group) recovery.Said {
	return recovery.Said{Query: askStatus(g), Value: "primary"}
}
