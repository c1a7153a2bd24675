package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A cluster is judged in three stages. Each is a type that has the one before in
// it, and a question is a method of the first stage that can answer it, so that
// none can be asked too early.
//
//	roster      which directories are of one cluster, and whose logs agree
//	membership  who the members are, and which of them each directory is
//	group       who is newest, and what there is to say about it

// A Roster is the directories of one cluster, by name.
type Roster struct {
	Nodes    []*ondisk.Model // data nodes, loggers, stores
	Options  analyze.Options
	rows     map[[2]*ondisk.Model]*Relation
	Branches [][]*ondisk.Model // nodes whose logs agree as far as they go
}

// A Membership is a roster whose members are known. Nothing changes a directory
// after it has its seat.
type Membership struct {
	*Roster
	Addr     []string // members by the newest evidence
	Learners []string
}

// A Group is a cluster that was judged.
type Group struct {
	*Membership
	Verdict  analyze.Verdict
	Problems check.Problems // found by the cluster checks
}

// Rosters parts nodes into clusters: nodes belong together if their logs share
// entries or one names the other as a member. A node of which nothing is known
// joins the only cluster there is, unless it has tables that may be those of another server.
func Rosters(all []*ondisk.Model, o analyze.Options) []*Roster {
	rows := map[[2]*ondisk.Model]*Relation{}
	for i, b := range all {
		for _, a := range all[:i+1] {
			r := compareRuns(a.Runs, b.Runs)
			rows[[2]*ondisk.Model{a, b}], rows[[2]*ondisk.Model{b, a}] = r, r
		}
	}
	related := func(a, b *ondisk.Model) bool {
		r := rows[[2]*ondisk.Model{a, b}]
		return r.Equal > 0 || sameCluster(a, b, r)
	}
	var out, blank []*Roster
	for _, nodes := range rank.Group(all, related) {
		r := &Roster{Options: o, rows: rows, Nodes: nodes}
		if slices.ContainsFunc(nodes, (*ondisk.Model).HasCluster) {
			out = append(out, r)
		} else {
			blank = append(blank, r)
		}
	}
	clusters := out
	for _, r := range blank {
		if len(clusters) == 1 && clusters[0].CanClaim(r.Nodes[0]) {
			out[0].Nodes = append(out[0].Nodes, r.Nodes...)
		} else {
			out = append(out, r)
		}
	}
	for _, r := range out {
		slices.SortFunc(r.Nodes, func(a, b *ondisk.Model) int { return cmp.Compare(a.Name, b.Name) })
		r.Branches = r.parted()
	}
	return out
}

// parted returns the nodes that have a log in branches: the logs of one branch
// agree.
func (r *Roster) parted() [][]*ondisk.Model {
	logs := r.Logs()
	slices.SortStableFunc(logs, func(a, b *ondisk.Model) int { return Order(b, a) })
	branches := rank.Branches(logs, func(a, b *ondisk.Model) bool { return r.Fork(a, b) != nil || r.MayHaveForked(a, b) })
	for _, b := range branches {
		slices.SortFunc(b, func(x, y *ondisk.Model) int { return cmp.Compare(x.Name, y.Name) })
	}
	return branches
}

// sameCluster reports whether two nodes name each other, without entries in
// common that speak against it.
func sameCluster(a, b *ondisk.Model, r *Relation) bool {
	if r.Common() && r.Equal == 0 && r.First == 1 {
		return false // the first entry of a cluster is on all its nodes
	}
	ra, rb := a.RaftRows(), b.RaftRows()
	if ra != nil && rb != nil && ra.ClusterID != rb.ClusterID {
		return false
	}
	mine := a.Addresses()
	return slices.ContainsFunc(b.Addresses(), func(x string) bool { return slices.Contains(mine, x) })
}

// Servers are the directories of nodes, without object stores.
func (r *Roster) Servers() []*ondisk.Model {
	return slices.DeleteFunc(slices.Clone(r.Nodes), func(m *ondisk.Model) bool { return m.Layout != ondisk.LayoutServer })
}

// Stores are the directories that hold an object store.
func (r *Roster) Stores() []*ondisk.Model {
	return lists.Where(r.Nodes, func(m *ondisk.Model) bool { return m.Store != nil })
}

// Source returns the store that a rebuild takes the tables from: the one that
// reaches furthest.
func (r *Roster) Source() *ondisk.Model {
	usable := lists.Where(r.Stores(), func(m *ondisk.Model) bool {
		_, ok, _ := m.Store.Usable()
		return ok
	})
	isIntact := func(m *ondisk.Model) int { return rank.Int(m.Store.SnapshotFault == "") }
	return rank.Top(usable, func(a, b *ondisk.Model) int {
		return cmp.Or(isIntact(a)-isIntact(b), cmp.Compare(a.Store.Listed, b.Store.Listed))
	})
}

func (r *Roster) Logs() []*ondisk.Model {
	return lists.Where(r.Nodes, func(m *ondisk.Model) bool { return m.Position().Bound != analyze.None })
}

// Top returns the newest node that the verdict names.
func (g *Group) Top() *ondisk.Model {
	return lists.First(g.Nodes, func(m *ondisk.Model) bool { return m.Name == g.Verdict.Recommended })
}

func (r *Roster) Named(name string) *ondisk.Model {
	return r.Nodes[slices.IndexFunc(r.Nodes, func(m *ondisk.Model) bool { return m.Name == name })]
}

func Names(list []*ondisk.Model) []string {
	return lists.Map(list, func(m *ondisk.Model) string { return m.Name })
}

// CanClaim reports whether a directory has the log or the member list of a cluster, is known to an object store of this one, or has no tables to lose.
func (r *Roster) CanClaim(m *ondisk.Model) bool {
	hasTables := m.Layout == ondisk.LayoutServer && (m.Engine != nil || m.Tablespaces())
	return m.HasCluster() || !hasTables || r.identity(m).Address != ""
}
