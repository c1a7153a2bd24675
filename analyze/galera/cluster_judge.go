package galera

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A cluster is judged in three stages. Each is a type that has the one before in it,
// and a question is a method of the first stage that can answer it, so that none can be
// asked too early.
//
//	roster      which directories are of one cluster
//	comparison  how any two of them compare, and how far each reaches
//	group       who is newest, and what there is to say about it

// A roster is the directories of one cluster, by name.
type roster struct {
	options analyze.Options
	all     []*model
	nodes   []*model // those that are no arbitrators
	// nonMembers are replicas and standalone servers. They are not in all, and no plan touches them.
	nonMembers []*model
}

// A comparison knows how the data of any two nodes compares. The node checks run
// on it.
type comparison struct {
	roster
	relations map[[2]*model]relation
	reach     map[*model]bounds           // of the data, without view changes of its own
	sizes     map[*model]map[string]int64 // of the files in the data directory

	hasDigests map[[2]*model]bool // the pairs whose rows were compared
	failing    []string           // the nodes whose starts fail for a cause of their own
	isReplayed bool               // the base is to receive the write sets of the other nodes by a replay
}

// A group is a cluster that was judged.
type group struct {
	comparison
	clusters  int      // in the whole run
	up        []*model // the running nodes, if the cluster continues from them
	histories []history
	missing   []ondisk.Peer
	verdict   analyze.Verdict

	rollForward *rollForward // nil if none is needed or possible

	problems check.Problems // of all nodes and of the cluster
}

// rosters puts the nodes of one cluster together. A directory that nothing links to
// any cluster, because it never joined one, goes to the largest.
func rosters(models []*model, o analyze.Options) []roster {
	var out [][]*model
	var loose []*model
	for _, linked := range rank.Group(models, linked) {
		if len(linked) == 1 && linked[0].stray() {
			loose = append(loose, linked[0])
		} else {
			out = append(out, linked)
		}
	}
	if len(models) <= mostTogether {
		out = lists.Map(rank.Group(out, givenTogether), func(of [][]*model) []*model { return slices.Concat(of...) })
	}
	slices.SortStableFunc(out, func(a, b []*model) int { return -cmp.Compare(len(a), len(b)) })
	switch {
	case len(loose) == 0:
	case len(out) == 0:
		out = append(out, loose)
	default:
		for _, m := range loose {
			isOwnProject := func(o *model) bool { return m.project() != "" && o.project() == m.project() }
			at := max(0, slices.IndexFunc(out, func(cluster []*model) bool { return slices.ContainsFunc(cluster, isOwnProject) }))
			out[at] = append(out[at], m)
		}
	}
	return lists.Map(out, func(all []*model) roster {
		slices.SortFunc(all, func(a, b *model) int { return cmp.Compare(a.name(), b.name()) })
		return newRoster(o, all)
	})
}

func newRoster(o analyze.Options, all []*model) roster {
	g := roster{options: o, all: all}
	if slices.ContainsFunc(all, func(m *model) bool { return m.role() == roleMember && !m.UUID.IsZero() }) {
		isLeftAlone := func(m *model) bool { return m.isNonMember() && m.name() != o.Choose }
		g.nonMembers = lists.Where(all, isLeftAlone)
		g.all = slices.DeleteFunc(slices.Clone(all), isLeftAlone)
	}
	g.nodes = lists.Where(g.all, func(m *model) bool { return !m.Arbitrator })
	return g
}

// mostTogether is how many directories side by side are taken for one cluster. More of
// them are a collection.
const mostTogether = 16

// givenTogether reports whether directories that nothing in them links are of one
// cluster all the same, because they were given side by side. Settings and logs are
// often elsewhere, and a node that began a history of its own then has nothing in common
// with the others. Two clusters have two names, or a folder each.
func givenTogether(a, b []*model) bool {
	named := func(m *model) bool { return m.clusterName() != "" }
	if slices.ContainsFunc(a, named) && slices.ContainsFunc(b, named) {
		return false
	}
	return slices.ContainsFunc(a, func(m *model) bool {
		return slices.ContainsFunc(b, func(n *model) bool { return folder(m.name()) == folder(n.name()) && !areOfDifferentProjects(m, n) })
	})
}

// folder returns the folder of a node where several hold nodes: it is in the names then.
func folder(node string) string {
	in, _, several := strings.Cut(node, "/")
	if !several {
		return ""
	}
	return in
}

// stray reports whether nothing in a directory names a history.
func (m *model) stray() bool {
	return m.Condition == fresh || m.Condition == incomplete && m.UUID.IsZero() || m.Arbitrator
}

// linked reports whether two directories are of one cluster: a history, a
// process, a node or a cluster name that both know.
func linked(a, b *model) bool {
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
func (m *model) knownHistories() []galera.UUID {
	out := append(lists.Map(m.Transfers, func(t ondisk.Transfer) galera.UUID { return t.UUID }), m.Log.Histories...)
	out = append(out, m.UUID, cmp.Or(m.Engine, &ondisk.Engine{}).UUID, cmp.Or(m.State, &galera.StateFile{}).UUID, cmp.Or(m.Cache, &ondisk.Cache{}).UUID)
	return lists.Where(out, func(u galera.UUID) bool { return !u.IsZero() })
}

// processes are the members of the last view.
func (m *model) processes() []galera.UUID {
	var out []galera.UUID
	if m.View != nil {
		out = append(out, lists.Map(m.View.Members, func(p galera.ViewMember) galera.UUID { return p.UUID })...)
	}
	if !m.Log.UUID.IsZero() {
		out = append(out, m.Log.UUID)
	}
	return out
}

func (m *model) clusterName() string { return cmp.Or(m.Layout.Server.ClusterName.V, m.Log.ClusterName) }

// sharesPeer reports whether both saw a member of the same name and address.
func (m *model) sharesPeer(o *model) bool {
	v, w := m.lastView(), o.lastView()
	if v == nil || w == nil {
		return false
	}
	return slices.ContainsFunc(v.Members, func(p ondisk.Peer) bool {
		return p.Name != "" && p.Address != "" && slices.ContainsFunc(w.Members, func(q ondisk.Peer) bool { return p.Name == q.Name && p.Address == q.Address })
	})
}

// compared compares every node with every other, and finishes each of them with what
// that tells.
func (g roster) compared() comparison {
	g.boundByViews()
	c := comparison{roster: g, relations: relate(g.nodes), sizes: map[*model]map[string]int64{}}
	c.relateByViews()
	c.relateByRows()
	c.reach = c.reaches()
	for _, m := range c.nodes {
		c.sizes[m] = m.DataSizes()
		m.Forks = c.forksByViews(m)
		m.Concluded = c.conclusionsAbout(m)
	}
	for _, m := range lists.Where(c.nodes, (*model).hasDatabase) {
		m.Lost = c.lostTables(m)
	}
	for _, m := range g.all {
		m.Node.Position = m.position()
		m.Node.Identity = m.identity()
		m.Node.Names = m.names()
		m.Node.Gaps = m.gaps()
		m.Node.Ending = m.ending()
		m.Node.Standalone = m.isStandalone()
		if m.Node.Standalone && m.role() == roleReplica {
			m.Node.Role = roleReplica
		}
		m.Node.Empty = m.Condition == fresh && !m.Node.Standalone
		m.Node.Live = !m.Arbitrator && !m.Engine.Clean && m.Backup == nil
	}
	return c
}

func relate(nodes []*model) map[[2]*model]relation {
	out := map[[2]*model]relation{}
	for i, a := range nodes {
		for _, b := range nodes[i+1:] {
			r := compare(a, b)
			out[[2]*model{a, b}] = r
			out[[2]*model{b, a}] = r.reversed()
		}
	}
	return out
}

// conclusionsAbout returns the differences between a node and each of its peers, for diff.
func (g *comparison) conclusionsAbout(m *model) map[*model]conclusion {
	all := map[*model]conclusion{}
	for _, peer := range g.nodes {
		if r := g.relation(m, peer); r.Diverge > 0 || len(r.Backfilled) > 0 {
			all[peer] = conclusion{Diverge: r.Diverge, IsFork: r.fork(), MayBeFork: r.mayFork(), Tables: r.Tables, Backfilled: r.Backfilled}
		}
	}
	return all
}

// relation returns how a and b compare; a is side A.
func (g *comparison) relation(a, b *model) relation { return g.relations[[2]*model{a, b}] }

// reaches says how far the data of each node reaches. Where two nodes differ
// and one of them committed nothing but view changes from there on, these
// count for nothing.
func (g *comparison) reaches() map[*model]bounds {
	out := map[*model]bounds{}
	for _, m := range g.nodes {
		b := m.Span
		for _, o := range g.nodes {
			r := g.relation(m, o)
			onlyOtherWrote := r.Diverge > 0 && r.A.Data()+r.AMay == 0 && r.B.Data() > 0
			reaches := b.Known && b.Floor.Reaches(r.Diverge)
			if o != m && o.Condition.usable() && onlyOtherWrote && reaches {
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

func (g *comparison) node(name string) *model {
	return lists.First(g.all, func(m *model) bool { return m.name() == name })
}

// usable returns the nodes whose data may be continued from, without those that give way to a twin.
func (g *comparison) usable() []*model {
	return lists.Where(g.nodes, func(m *model) bool { return m.Condition.usable() && m.Twin == nil })
}

func (g *comparison) name() string { return cmp.Or(lists.Map(g.all, (*model).clusterName)...) }

func names(list []*model) []string { return lists.Map(list, (*model).name) }
