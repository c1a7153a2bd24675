package wesql

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// A cluster is judged in three stages. Each is a type that has the one before in
// it, and a question is a method of the first stage that can answer it, so that
// none can be asked too early.
//
//	roster      which directories are of one cluster, and whose logs agree
//	membership  who the members are, and which of them each directory is
//	group       who is newest, and what there is to say about it

// A roster is the directories of one cluster, by name.
type roster struct {
	nodes    []*model // data nodes, loggers, stores
	options  analyze.Options
	rows     map[[2]*model]*relation
	branches [][]*model // nodes whose logs agree as far as they go
}

// A membership is a roster whose members are known. Nothing changes a directory
// after it has its seat.
type membership struct {
	*roster
	addr     []string // members by the newest evidence
	learners []string
}

// A group is a cluster that was judged.
type group struct {
	*membership
	verdict  analyze.Verdict
	problems check.Problems // found by the cluster checks
}

// rosters parts nodes into clusters: nodes belong together if their logs share
// entries or one names the other as a member. A node of which nothing is known
// joins the only cluster there is, unless it has tables that may be those of another server.
func rosters(all []*model, o analyze.Options) []*roster {
	rows := map[[2]*model]*relation{}
	for i, b := range all {
		for _, a := range all[:i+1] {
			r := compareRuns(a.runs, b.runs)
			rows[[2]*model{a, b}], rows[[2]*model{b, a}] = r, r
		}
	}
	related := func(a, b *model) bool {
		r := rows[[2]*model{a, b}]
		return r.Equal > 0 || sameCluster(a, b, r)
	}
	var out, blank []*roster
	for _, nodes := range rank.Group(all, related) {
		r := &roster{options: o, rows: rows, nodes: nodes}
		if slices.ContainsFunc(nodes, (*model).hasCluster) {
			out = append(out, r)
		} else {
			blank = append(blank, r)
		}
	}
	clusters := out
	for _, r := range blank {
		if len(clusters) == 1 && clusters[0].canClaim(r.nodes[0]) {
			out[0].nodes = append(out[0].nodes, r.nodes...)
		} else {
			out = append(out, r)
		}
	}
	for _, r := range out {
		slices.SortFunc(r.nodes, func(a, b *model) int { return cmp.Compare(a.Name, b.Name) })
		r.branches = r.parted()
	}
	return out
}

// parted returns the nodes that have a log in branches: the logs of one branch
// agree.
func (r *roster) parted() [][]*model {
	logs := r.logs()
	slices.SortStableFunc(logs, func(a, b *model) int { return order(b, a) })
	branches := rank.Branches(logs, func(a, b *model) bool { return r.fork(a, b) != nil || r.mayHaveForked(a, b) })
	for _, b := range branches {
		slices.SortFunc(b, func(x, y *model) int { return cmp.Compare(x.Name, y.Name) })
	}
	return branches
}

// sameCluster reports whether two nodes name each other, without entries in
// common that speak against it.
func sameCluster(a, b *model, r *relation) bool {
	if r.common() && r.Equal == 0 && r.First == 1 {
		return false // the first entry of a cluster is on all its nodes
	}
	ra, rb := a.rows(), b.rows()
	if ra != nil && rb != nil && ra.ClusterID != rb.ClusterID {
		return false
	}
	mine := a.addresses()
	return slices.ContainsFunc(b.addresses(), func(x string) bool { return slices.Contains(mine, x) })
}

// servers are the directories of nodes, without object stores.
func (r *roster) servers() []*model {
	return slices.DeleteFunc(slices.Clone(r.nodes), func(m *model) bool { return m.Layout != layoutServer })
}

// stores are the directories that hold an object store.
func (r *roster) stores() []*model {
	return lists.Where(r.nodes, func(m *model) bool { return m.Store != nil })
}

// source returns the store that a rebuild takes the tables from: the one that
// reaches furthest.
func (r *roster) source() *model {
	usable := lists.Where(r.stores(), func(m *model) bool {
		_, ok, _ := m.Store.usable()
		return ok
	})
	isIntact := func(m *model) int { return rank.Int(m.Store.SnapshotFault == "") }
	return rank.Top(usable, func(a, b *model) int {
		return cmp.Or(isIntact(a)-isIntact(b), cmp.Compare(a.Store.Listed, b.Store.Listed))
	})
}

func (r *roster) logs() []*model {
	return lists.Where(r.nodes, func(m *model) bool { return m.position().Bound != analyze.None })
}

// top returns the newest node that the verdict names.
func (g *group) top() *model {
	return lists.First(g.nodes, func(m *model) bool { return m.Name == g.verdict.Recommended })
}

func (r *roster) named(name string) *model {
	return r.nodes[slices.IndexFunc(r.nodes, func(m *model) bool { return m.Name == name })]
}

func names(list []*model) []string { return lists.Map(list, func(m *model) string { return m.Name }) }

// canClaim reports whether a directory has the log or the member list of a cluster, is known to an object store of this one, or has no tables to lose.
func (r *roster) canClaim(m *model) bool {
	hasTables := m.Layout == layoutServer && (m.Engine != nil || m.tablespaces())
	return m.hasCluster() || !hasTables || r.identity(m).Address != ""
}
