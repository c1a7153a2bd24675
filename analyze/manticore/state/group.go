package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A cluster is judged in four stages. Each is a type that has the one before in
// it, and its fields do not change once it is made. A question is a method of the
// first stage that can answer it, so that none can be asked too early.
//
//	roster      who belongs to the cluster, and whose tables count
//	comparison  how the tables of any two members compare
//	ranking     who holds the most, and what seqno that is
//	group       the verdict, and what there is to say about it

// A Roster is the hosts of one cluster, by name.
type Roster struct {
	Name    string
	Options analyze.Options
	Members []*Member
}

// A comparison is a roster whose members can be compared.
type comparison struct {
	*Roster
	relations map[[2]*Member]relation // what relate has found so far
	overlaps  map[[2]*ondisk.Part]overlap
	forks     map[[2]*ondisk.Part]*fork
	Branches  [][]*Member // members that count, parted where their contents differ
}

// A Ranking knows who holds the most.
type Ranking struct {
	*comparison
	Maxima    []*Member   // nobody is ahead of them; none if that is not known
	undecided *[2]*Member // two of them that do not compare, nil if all do
	Seqnos    proof
}

// A Group is a cluster that was judged.
type Group struct {
	*Ranking
	Verdict  analyze.Verdict
	All      []*Group       // every cluster of the analysis, this one among them
	Problems check.Problems // found by the cluster checks
}

// A Member is a host in one cluster: what the report calls a node.
type Member struct {
	*ondisk.Part
	Standing
	Tables   []string // see SetTables
	UUID     string
	Start    analyze.Start  // forecast of a plain start
	Problems check.Problems // found by the node checks
	Skips    []Skip         // see findSkips
	Past     int            // members of one number have a past in common

	isReplicated map[string]bool
}

// SetTables states which tables the member replicates.
func (m *Member) SetTables(names []string) {
	m.Tables, m.isReplicated = names, make(map[string]bool, len(names))
	for _, name := range names {
		m.isReplicated[name] = true
	}
}

// Replicates reports whether a table is among Tables. There can be thousands.
func (m *Member) Replicates(name string) bool { return m.isReplicated[name] }

// A Standing says whether a host is a member, and whether its tables count.
type Standing struct {
	Member string     // yes, no (it left), or unknown
	Counts bool       // its tables are ranked
	Why    prose.Text // why it does not count, "" if it does
}

func (m *Member) NodeName() string { return m.Host.Name }

// TID is how many transactions of a table the member holds. ok is false if it
// does not replicate the table, or if the number says nothing.
func (m *Member) TID(name string) (tid int64, ok bool) {
	t := m.Host.Tables[name]
	if t == nil || t.Meta == nil || !t.Known || !m.Replicates(name) {
		return 0, false
	}
	return t.Whole, true
}

// Counted returns the members whose tables are ranked.
func (r *Roster) Counted() []*Member {
	return slices.DeleteFunc(slices.Clone(r.Members), func(m *Member) bool { return !m.Counts })
}

// NewestServer is the highest version that the files of any member prove.
func (r *Roster) NewestServer() (v ondisk.Version) {
	for _, m := range r.Members {
		if x := m.Host.Server.Version; x.AtLeast(v) {
			v = x
		}
	}
	return v
}

func (r *Roster) Member(name string) *Member {
	return lists.First(r.Members, func(m *Member) bool { return m.NodeName() == name })
}

func (r *Roster) MemberOn(h *ondisk.Host) *Member {
	return lists.First(r.Members, func(m *Member) bool { return m.Host == h })
}

// InNone reports whether a host names no cluster, and could.
func InNone(h *ondisk.Host) bool { return len(h.Parts) == 0 && !h.Broken() }

// IsLoopback reports whether an address means another host on every host.
func IsLoopback(address string) bool {
	return strings.HasPrefix(address, "127.") || strings.HasPrefix(address, "localhost:") || strings.HasPrefix(address, "[::1]:")
}

// related reports whether two entries of the same name are of one cluster: the
// same history, or a list of nodes in common.
func related(a, b *ondisk.Part) bool {
	if a.HistoryUUID() != "" && a.HistoryUUID() == b.HistoryUUID() {
		return true
	}
	if a.Entry == nil || b.Entry == nil {
		return false
	}
	isOnOneMachine := len(lists.Where(a.Entry.Nodes, IsLoopback)) > 1 || len(lists.Where(b.Entry.Nodes, IsLoopback)) > 1 // a plan reduces a list to one
	trustsLoopback := isOnOneMachine || len(a.Entry.Nodes) > 1 && len(b.Entry.Nodes) > 1
	for _, n := range a.Entry.Nodes {
		if slices.Contains(b.Entry.Nodes, n) && (!IsLoopback(n) || trustsLoopback) {
			return true
		}
	}
	// The node that began a cluster has an empty list for a while.
	return a.HistoryUUID() == "" || b.HistoryUUID() == "" || len(a.Entry.Nodes) == 0 || len(b.Entry.Nodes) == 0
}

// sameCluster reports whether two hosts were in one cluster with these parts.
// A directory that no manticore.json names belongs to the one whose history it
// has.
func sameCluster(a, b *ondisk.Part) bool {
	if a.Entry != nil && b.Entry != nil {
		return a.Name == b.Name && related(a, b)
	}
	return a.HistoryUUID() != "" && a.HistoryUUID() == b.HistoryUUID()
}

// Rosters finds the clusters of all hosts, and the hosts that are in none.
func Rosters(hosts []*ondisk.Host, o analyze.Options) (out []*Roster, alone []*ondisk.Host) {
	var named, orphans []*ondisk.Part
	for _, h := range hosts {
		named, orphans = append(named, h.Parts...), append(orphans, h.Orphans...)
	}
	in := map[*ondisk.Host]bool{}
	for _, set := range rank.Group(append(named, orphans...), sameCluster) { // those with a name come first
		if set[0].Entry == nil && !slices.ContainsFunc(set, func(p *ondisk.Part) bool { return !in[p.Host] }) {
			continue // the left-over directory of a host that is in a cluster
		}
		name := set[0].Name
		if set[0].Entry == nil {
			name = lostName(set)
		}
		var parts []*ondisk.Part
		for _, p := range set {
			// A second directory of the same history on one host is an orphan of its own.
			if !slices.ContainsFunc(parts, func(q *ondisk.Part) bool { return q.Host == p.Host }) {
				in[p.Host] = true
				parts = append(parts, p)
			}
		}
		slices.SortFunc(parts, func(a, b *ondisk.Part) int { return cmp.Compare(a.Host.Name, b.Host.Name) })
		out = append(out, &Roster{Name: name, Options: o, Members: Members(parts, o.Choose)})
	}
	slices.SortStableFunc(out, func(a, b *Roster) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Members[0].NodeName(), b.Members[0].NodeName()))
	})
	return out, slices.DeleteFunc(slices.Clone(hosts), func(h *ondisk.Host) bool { return in[h] })
}

// lostName finds the name of a cluster that no manticore.json names any more:
// the shared memory still has it.
func lostName(s []*ondisk.Part) string {
	for _, p := range s {
		if m := p.Host.Memory; m != nil && m.Damage == nil {
			for _, c := range m.Clusters {
				if c.UUID == p.HistoryUUID() {
					return c.Name
				}
			}
		}
	}
	return ""
}

// Members makes the members of a cluster of its parts. The tables of the chosen host count whatever its grastate.dat says.
func Members(parts []*ondisk.Part, chosen string) []*Member {
	named := slices.ContainsFunc(parts, func(p *ondisk.Part) bool { return p.Entry != nil })
	var counted []*ondisk.Part
	standings := map[*ondisk.Part]Standing{}
	for _, p := range parts {
		standings[p] = standing(p, named)
		if isLeftToQuorum(p, parts) && standings[p].Counts {
			standings[p] = Standing{Member: "yes", Why: "its binlogs have a newer format"}
		}
		if p.Host.Name == chosen && p.Entry != nil {
			standings[p] = Standing{Member: "yes", Counts: true}
		}
		if standings[p].Counts {
			counted = append(counted, p)
		}
	}
	tables, history := allTables(parts, named), onlyHistory(counted)
	var out []*Member
	for _, p := range parts {
		m := &Member{Part: p, Standing: standings[p], UUID: p.HistoryUUID(), Start: p.Host.Start(p)}
		m.SetTables(tables)
		if p.Entry != nil {
			m.SetTables(slices.Concat(p.Stored, droppedTables(p, parts)))
		}
		if p.Entry != nil && !p.Host.Salvage.Whole && len(p.Host.Salvage.Tables) == 0 { // the file may end within its list of tables
			m.SetTables(Union(m.Tables, lists.Where(tables, func(name string) bool { return p.Host.Tables[name] != nil })))
		}
		if m.UUID == "" && m.Counts {
			m.UUID = history
		}
		out = append(out, m)
	}
	all := &Roster{Members: out}
	hasCommonPast := func(a, b *Member) bool {
		return a.UUID == b.UUID || sharePast(a, b) || all.continues(a, b) || all.continues(b, a)
	}
	for i, set := range rank.Group(out, hasCommonPast) {
		for _, m := range set {
			m.Past = i
		}
	}
	return out
}

// standing says what a host is in its cluster. named reports whether the
// manticore.json of any host names that.
func standing(p *ondisk.Part, named bool) Standing {
	var s Standing
	switch {
	case p.Entry != nil:
		s = Standing{Member: "yes", Counts: true}
	case p.Host.Broken(), !named:
		s = Standing{Member: "unknown", Counts: true}
	case p.Crashed():
		s = Standing{Member: "unknown", Why: "its manticore.json no longer lists the cluster"}
	default:
		s = Standing{Member: "no", Why: "it left the cluster"}
	}
	if s.Counts && p.Zeroed() {
		return Standing{Member: s.Member, Why: "Galera marked its state as unsafe"}
	}
	return s
}

// allTables lists the tables of a cluster, for hosts that lost their own list:
// those that the others name, or, if nobody does, those that several hosts have.
func allTables(parts []*ondisk.Part, named bool) []string {
	hosts := map[string]int{}
	var out []string
	for _, p := range parts {
		out = Union(out, p.Stored)
		for name := range p.Host.Tables {
			hosts[name]++
		}
	}
	if named {
		return out
	}
	for name, n := range hosts {
		if n > 1 || len(parts) == 1 {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

// onlyHistory returns the state UUID that all parts have that tell one, "" if
// they have several.
func onlyHistory(parts []*ondisk.Part) string {
	var known []string
	for _, p := range parts {
		if u := p.HistoryUUID(); u != "" {
			known = append(known, u)
		}
	}
	slices.Sort(known)
	if known = slices.Compact(known); len(known) == 1 {
		return known[0]
	}
	return ""
}

// DefectOf ignores the files of a running server, which has its RAM chunks in memory.
func (m *Member) DefectOf(name string) *ondisk.TableDefect {
	if m.IsUp() {
		return nil
	}
	return m.TableDefect(m.Host.Tables[name])
}

// DoubtfulStarts returns the members whose last start may have lost documents of m's tables: m itself, or its possible donors.
func (r *Roster) DoubtfulStarts(m *Member) []*Member {
	return lists.Where(r.Members, func(o *Member) bool { return (o == m || m.TookSST() && o.UUID == m.UUID) && o.UnexplainedCount() != "" })
}
