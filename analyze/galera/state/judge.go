package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A cluster is judged in three stages. Each is a type that has the one before in it,
// and a question is a method of the first stage that can answer it, so that none can be
// asked too early.
//
//	roster      which directories are of one cluster
//	comparison  how any two of them compare, and how far each reaches
//	group       who is newest, and what there is to say about it

// A Roster is the directories of one cluster, by name.
type Roster struct {
	Options analyze.Options
	All     []*Model
	Nodes   []*Model // those that are no arbitrators
	// NonMembers are replicas and standalone servers. They are not in all, and no plan touches them.
	NonMembers []*Model
}

// A Comparison knows how the data of any two nodes compares. The node checks run
// on it.
type Comparison struct {
	Roster
	relations map[[2]*Model]Relation
	Reach     map[*Model]bounds           // of the data, without view changes of its own
	Sizes     map[*Model]map[string]int64 // of the files in the data directory

	gapResults map[[2]*Model]tableResults // of the pairs of which one node is behind

	HasDigests map[[2]*Model]bool // the pairs whose rows were compared
	Failing    []string           // the nodes whose starts fail for a cause of their own
	IsReplayed bool               // the base is to receive the write sets of the other nodes by a replay
}

// A Group is a cluster that was judged.
type Group struct {
	Comparison
	Clusters  int      // in the whole run
	Up        []*Model // the running nodes, if the cluster continues from them
	Histories []History
	Missing   []ondisk.Peer
	Verdict   analyze.Verdict

	RollForward *RollForward // nil if none is needed or possible

	Problems check.Problems // of all nodes and of the cluster
}

// Rosters puts the nodes of one cluster together. A directory that nothing links to
// any cluster, because it never joined one, goes to the largest.
func Rosters(models []*Model, o analyze.Options) []Roster {
	var out [][]*Model
	var loose []*Model
	for _, linked := range rank.Group(models, Linked) {
		if len(linked) == 1 && linked[0].stray() {
			loose = append(loose, linked[0])
		} else {
			out = append(out, linked)
		}
	}
	if len(models) <= MostTogether {
		out = lists.Map(rank.Group(out, givenTogether), func(of [][]*Model) []*Model { return slices.Concat(of...) })
	}
	slices.SortStableFunc(out, func(a, b []*Model) int { return -cmp.Compare(len(a), len(b)) })
	switch {
	case len(loose) == 0:
	case len(out) == 0:
		out = append(out, loose)
	default:
		for _, m := range loose {
			isOwnProject := func(o *Model) bool { return m.Project() != "" && o.Project() == m.Project() }
			at := max(0, slices.IndexFunc(out, func(cluster []*Model) bool { return slices.ContainsFunc(cluster, isOwnProject) }))
			out[at] = append(out[at], m)
		}
	}
	return lists.Map(out, func(all []*Model) Roster {
		slices.SortFunc(all, func(a, b *Model) int { return cmp.Compare(a.Name(), b.Name()) })
		return NewRoster(o, all)
	})
}

func NewRoster(o analyze.Options, all []*Model) Roster {
	g := Roster{Options: o, All: all}
	if slices.ContainsFunc(all, func(m *Model) bool { return m.Role() == RoleMember && !m.UUID.IsZero() }) {
		isLeftAlone := func(m *Model) bool { return m.IsNonMember() && m.Name() != o.Choose }
		g.NonMembers = lists.Where(all, isLeftAlone)
		g.All = slices.DeleteFunc(slices.Clone(all), isLeftAlone)
	}
	g.Nodes = lists.Where(g.All, func(m *Model) bool { return !m.Arbitrator })
	return g
}

// MostTogether is how many directories side by side are taken for one cluster. More of
// them are a collection.
const MostTogether = 16

// givenTogether reports whether directories that nothing in them links are of one
// cluster all the same, because they were given side by side. Settings and logs are
// often elsewhere, and a node that began a history of its own then has nothing in common
// with the others. Two clusters have two names, or a folder each.
func givenTogether(a, b []*Model) bool {
	named := func(m *Model) bool { return m.clusterName() != "" }
	if slices.ContainsFunc(a, named) && slices.ContainsFunc(b, named) {
		return false
	}
	return slices.ContainsFunc(a, func(m *Model) bool {
		return slices.ContainsFunc(b, func(n *Model) bool { return Folder(m.Name()) == Folder(n.Name()) && !areOfDifferentProjects(m, n) })
	})
}

// Folder returns the folder of a node where several hold nodes: it is in the names then.
func Folder(node string) string {
	in, _, several := strings.Cut(node, "/")
	if !several {
		return ""
	}
	return in
}

// stray reports whether nothing in a directory names a history.
func (m *Model) stray() bool {
	return m.Condition == Fresh || m.Condition == Incomplete && m.UUID.IsZero() || m.Arbitrator
}

// Linked reports whether two directories are of one cluster: a history, a
// process, a node or a cluster name that both know.
func Linked(a, b *Model) bool {
	if slices.ContainsFunc(a.knownHistories(), func(u galera.UUID) bool { return slices.Contains(b.knownHistories(), u) }) ||
		slices.ContainsFunc(a.processes(), func(u galera.UUID) bool { return slices.ContainsFunc(b.processes(), u.SameProcess) }) {
		return true
	}
	if areOfDifferentProjects(a, b) { // each has its own names
		return sharesAddress(a, b)
	}
	x, y := a.clusterName(), b.clusterName()
	if x != "" && y != "" {
		return x == y
	}
	return a.sharesPeer(b)
}

// knownHistories are the group UUIDs that a directory names anywhere.
func (m *Model) knownHistories() []galera.UUID {
	out := append(lists.Map(m.Transfers, func(t ondisk.Transfer) galera.UUID { return t.UUID }), m.Log.Histories...)
	out = append(out, m.UUID, cmp.Or(m.Engine, &ondisk.Engine{}).UUID, cmp.Or(m.State, &galera.StateFile{}).UUID, cmp.Or(m.Cache, &ondisk.Cache{}).UUID)
	return lists.Where(out, func(u galera.UUID) bool { return !u.IsZero() })
}

// processes are the members of the last view.
func (m *Model) processes() []galera.UUID {
	var out []galera.UUID
	if m.View != nil {
		out = append(out, lists.Map(m.View.Members, func(p galera.ViewMember) galera.UUID { return p.UUID })...)
	}
	if !m.Log.UUID.IsZero() {
		out = append(out, m.Log.UUID)
	}
	return out
}

func (m *Model) clusterName() string { return cmp.Or(m.Layout.Server.ClusterName.V, m.Log.ClusterName) }

// sharesPeer reports whether both saw a member of the same name and address.
func (m *Model) sharesPeer(o *Model) bool {
	v, w := m.LastView(), o.LastView()
	if v == nil || w == nil {
		return false
	}
	return slices.ContainsFunc(v.Members, func(p ondisk.Peer) bool {
		return p.Name != "" && p.Address != "" && slices.ContainsFunc(w.Members, func(q ondisk.Peer) bool { return p.Name == q.Name && p.Address == q.Address })
	})
}

// Compared compares every node with every other, and finishes each of them with what
// that tells.
func (g Roster) Compared() Comparison {
	g.boundByViews()
	c := Comparison{Roster: g, relations: relate(g.Nodes), Sizes: map[*Model]map[string]int64{}}
	c.relateByViews()
	c.relateByRows()
	c.Reach = c.reaches()
	for _, m := range c.Nodes {
		c.Sizes[m] = m.DataSizes()
		m.Forks = c.forksByViews(m)
		m.Concluded = c.conclusionsAbout(m)
	}
	for _, m := range lists.Where(c.Nodes, (*Model).HasDatabase) {
		m.Lost = c.lostTables(m)
	}
	for _, m := range g.All {
		m.Node.Position = m.position()
		m.Node.Identity = m.identity()
		m.Node.Names = m.names()
		m.Node.Gaps = m.Gaps()
		m.Node.Ending = m.ending()
		m.Node.Standalone = m.IsStandalone()
		if m.Node.Standalone && m.Role() == RoleReplica {
			m.Node.Role = RoleReplica
		}
		m.Node.Empty = m.Condition == Fresh && !m.Node.Standalone
		m.Node.Live = !m.Arbitrator && !m.Engine.Clean && m.Backup == nil
	}
	return c
}

func relate(nodes []*Model) map[[2]*Model]Relation {
	out := map[[2]*Model]Relation{}
	for i, a := range nodes {
		for _, b := range nodes[i+1:] {
			r := Compare(a, b)
			out[[2]*Model{a, b}] = r
			out[[2]*Model{b, a}] = r.reversed()
		}
	}
	return out
}

// conclusionsAbout returns the differences between a node and each of its peers, for diff.
func (g *Comparison) conclusionsAbout(m *Model) map[*Model]Conclusion {
	all := map[*Model]Conclusion{}
	for _, peer := range g.Nodes {
		if r := g.Relation(m, peer); r.Diverge > 0 || len(r.Backfilled) > 0 {
			all[peer] = Conclusion{Diverge: r.Diverge, IsFork: r.Fork(), MayBeFork: r.MayFork(), Tables: r.Tables, Backfilled: r.Backfilled}
		}
	}
	return all
}

// Relation returns how a and b compare; a is side A.
func (g *Comparison) Relation(a, b *Model) Relation { return g.relations[[2]*Model{a, b}] }

// reaches says how far the data of each node reaches. Where two nodes differ
// and one of them committed nothing but view changes from there on, these
// count for nothing.
func (g *Comparison) reaches() map[*Model]bounds {
	out := map[*Model]bounds{}
	for _, m := range g.Nodes {
		b := m.Span
		for _, o := range g.Nodes {
			r := g.Relation(m, o)
			onlyOtherWrote := r.Diverge > 0 && r.A.Data()+r.AMay == 0 && r.B.Data() > 0
			reaches := b.Known && b.Floor.Reaches(r.Diverge)
			if o != m && o.Condition.Usable() && onlyOtherWrote && reaches {
				b.Floor = bound.AtLeast(r.Diverge - 1)
				b.Seen = min(b.Seen, r.Diverge-1)
				if b.Ceiling.IsProven() {
					b.Ceiling = b.Ceiling.Lowered(r.Diverge - 1)
				}
			}
		}
		out[m] = b
	}
	return out
}

func (g *Comparison) Node(name string) *Model {
	return lists.First(g.All, func(m *Model) bool { return m.Name() == name })
}

// Usable returns the nodes whose data may be continued from, without those that give way to a twin.
func (g *Comparison) Usable() []*Model {
	return lists.Where(g.Nodes, func(m *Model) bool { return m.Condition.Usable() && m.Twin == nil })
}

func (g *Comparison) Name() string { return cmp.Or(lists.Map(g.All, (*Model).clusterName)...) }

func Names(list []*Model) []string { return lists.Map(list, (*Model).Name) }
