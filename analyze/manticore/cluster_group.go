package manticore

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/rank"
)

// A cluster is judged in four stages. Each is a type that has the one before in
// it, and its fields do not change once it is made. A question is a method of the
// first stage that can answer it, so that none can be asked too early.
//
//	roster      who belongs to the cluster, and whose tables count
//	comparison  how the tables of any two members compare
//	ranking     who holds the most, and what seqno that is
//	group       the verdict, and what there is to say about it

// A roster is the hosts of one cluster, by name.
type roster struct {
	name    string
	options analyze.Options
	members []*member
}

// A comparison is a roster whose members can be compared.
type comparison struct {
	*roster
	relations map[[2]*member]relation // what relate has found so far
	overlaps  map[[2]*part]overlap
	forks     map[[2]*part]*fork
	branches  [][]*member // members that count, parted where their contents differ
}

// A ranking knows who holds the most.
type ranking struct {
	*comparison
	maxima    []*member   // nobody is ahead of them; none if that is not known
	undecided *[2]*member // two of them that do not compare, nil if all do
	seqnos    proof
}

// A group is a cluster that was judged.
type group struct {
	*ranking
	verdict  analyze.Verdict
	all      []*group       // every cluster of the analysis, this one among them
	problems check.Problems // found by the cluster checks
}

// A member is a host in one cluster: what the report calls a node.
type member struct {
	*part
	standing
	Tables   []string
	UUID     string
	Start    analyze.Start  // forecast of a plain start
	Problems check.Problems // found by the node checks
	Skips    []skip         // see findSkips
	past     int            // members of one number have a past in common
}

// A standing says whether a host is a member, and whether its tables count.
type standing struct {
	Member string // yes, no (it left), or unknown
	Counts bool   // its tables are ranked
	Why    string // why it does not count, "" if it does
}

func (m *member) name() string { return m.Host.Name }

// tid is how many transactions of a table the member holds. ok is false if it
// does not replicate the table, or if the number says nothing.
func (m *member) tid(name string) (tid int64, ok bool) {
	t := m.Host.Tables[name]
	if t == nil || t.Meta == nil || !t.Known || !slices.Contains(m.Tables, name) {
		return 0, false
	}
	return t.Whole, true
}

// counted returns the members whose tables are ranked.
func (r *roster) counted() []*member {
	return slices.DeleteFunc(slices.Clone(r.members), func(m *member) bool { return !m.Counts })
}

// newestServer is the highest version that the files of any member prove.
func (r *roster) newestServer() (v version) {
	for _, m := range r.members {
		if x := m.Host.Server.Version; x.atLeast(v) {
			v = x
		}
	}
	return v
}

func (r *roster) member(name string) *member {
	return lists.First(r.members, func(m *member) bool { return m.name() == name })
}

func (r *roster) memberOn(h *host) *member {
	return lists.First(r.members, func(m *member) bool { return m.Host == h })
}

// inNone reports whether a host names no cluster, and could.
func (h *host) inNone() bool { return len(h.Parts) == 0 && !h.broken() }

// isLoopback reports whether an address means another host on every host.
func isLoopback(address string) bool {
	return strings.HasPrefix(address, "127.") || strings.HasPrefix(address, "localhost:") || strings.HasPrefix(address, "[::1]:")
}

// related reports whether two entries of the same name are of one cluster: the
// same history, or a list of nodes in common.
func related(a, b *part) bool {
	if a.uuid() != "" && a.uuid() == b.uuid() {
		return true
	}
	if a.Entry == nil || b.Entry == nil {
		return false
	}
	isOnOneMachine := len(lists.Where(a.Entry.Nodes, isLoopback)) > 1 || len(lists.Where(b.Entry.Nodes, isLoopback)) > 1 // a plan reduces a list to one
	trustsLoopback := isOnOneMachine || len(a.Entry.Nodes) > 1 && len(b.Entry.Nodes) > 1
	for _, n := range a.Entry.Nodes {
		if slices.Contains(b.Entry.Nodes, n) && (!isLoopback(n) || trustsLoopback) {
			return true
		}
	}
	// The node that began a cluster has an empty list for a while.
	return a.uuid() == "" || b.uuid() == "" || len(a.Entry.Nodes) == 0 || len(b.Entry.Nodes) == 0
}

// sameCluster reports whether two hosts were in one cluster with these parts.
// A directory that no manticore.json names belongs to the one whose history it
// has.
func sameCluster(a, b *part) bool {
	if a.Entry != nil && b.Entry != nil {
		return a.Name == b.Name && related(a, b)
	}
	return a.uuid() != "" && a.uuid() == b.uuid()
}

// rosters finds the clusters of all hosts, and the hosts that are in none.
func rosters(hosts []*host, o analyze.Options) (out []*roster, alone []*host) {
	var named, orphans []*part
	for _, h := range hosts {
		named, orphans = append(named, h.Parts...), append(orphans, h.Orphans...)
	}
	in := map[*host]bool{}
	for _, set := range rank.Group(append(named, orphans...), sameCluster) { // those with a name come first
		if set[0].Entry == nil && !slices.ContainsFunc(set, func(p *part) bool { return !in[p.Host] }) {
			continue // the left-over directory of a host that is in a cluster
		}
		name := set[0].Name
		if set[0].Entry == nil {
			name = lostName(set)
		}
		var parts []*part
		for _, p := range set {
			// A second directory of the same history on one host is an orphan of its own.
			if !slices.ContainsFunc(parts, func(q *part) bool { return q.Host == p.Host }) {
				in[p.Host] = true
				parts = append(parts, p)
			}
		}
		slices.SortFunc(parts, func(a, b *part) int { return cmp.Compare(a.Host.Name, b.Host.Name) })
		out = append(out, &roster{name: name, options: o, members: members(parts, o.Choose)})
	}
	slices.SortStableFunc(out, func(a, b *roster) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.members[0].name(), b.members[0].name()))
	})
	return out, slices.DeleteFunc(slices.Clone(hosts), func(h *host) bool { return in[h] })
}

// lostName finds the name of a cluster that no manticore.json names any more:
// the shared memory still has it.
func lostName(s []*part) string {
	for _, p := range s {
		if m := p.Host.Memory; m != nil && m.Damage == nil {
			for _, c := range m.Clusters {
				if c.UUID == p.uuid() {
					return c.Name
				}
			}
		}
	}
	return ""
}

// members makes the members of a cluster of its parts. The tables of the chosen host count whatever its grastate.dat says.
func members(parts []*part, chosen string) []*member {
	named := slices.ContainsFunc(parts, func(p *part) bool { return p.Entry != nil })
	var counted []*part
	standings := map[*part]standing{}
	for _, p := range parts {
		standings[p] = p.standing(named)
		if p.Host.Name == chosen && p.Entry != nil {
			standings[p] = standing{Member: "yes", Counts: true}
		}
		if standings[p].Counts {
			counted = append(counted, p)
		}
	}
	tables, history := allTables(parts, named), onlyHistory(counted)
	var out []*member
	for _, p := range parts {
		m := &member{part: p, standing: standings[p], Tables: tables, UUID: p.uuid(), Start: p.Host.start(p)}
		if p.Entry != nil {
			m.Tables = slices.Concat(p.Stored, p.droppedTables(parts))
		}
		if p.Entry != nil && !p.Host.Salvage.Whole && len(p.Host.Salvage.Tables) == 0 { // the file may end within its list of tables
			m.Tables = union(m.Tables, lists.Where(tables, func(name string) bool { return p.Host.Tables[name] != nil }))
		}
		if m.UUID == "" && m.Counts {
			m.UUID = history
		}
		out = append(out, m)
	}
	all := &roster{members: out}
	hasCommonPast := func(a, b *member) bool {
		return a.UUID == b.UUID || sharePast(a, b) || all.continues(a, b) || all.continues(b, a)
	}
	for i, set := range rank.Group(out, hasCommonPast) {
		for _, m := range set {
			m.past = i
		}
	}
	return out
}

// standing says what a host is in its cluster. named reports whether the
// manticore.json of any host names that.
func (p *part) standing(named bool) standing {
	var s standing
	switch {
	case p.Entry != nil:
		s = standing{Member: "yes", Counts: true}
	case p.Host.broken(), !named:
		s = standing{Member: "unknown", Counts: true}
	case p.crashed():
		s = standing{Member: "unknown", Why: "its manticore.json no longer lists the cluster"}
	default:
		s = standing{Member: "no", Why: "it left the cluster"}
	}
	if s.Counts && p.zeroed() {
		return standing{Member: s.Member, Why: "Galera marked its state as unsafe"}
	}
	return s
}

// allTables lists the tables of a cluster, for hosts that lost their own list:
// those that the others name, or, if nobody does, those that several hosts have.
func allTables(parts []*part, named bool) []string {
	hosts := map[string]int{}
	var out []string
	for _, p := range parts {
		out = union(out, p.Stored)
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
func onlyHistory(parts []*part) string {
	var known []string
	for _, p := range parts {
		if u := p.uuid(); u != "" {
			known = append(known, u)
		}
	}
	slices.Sort(known)
	if known = slices.Compact(known); len(known) == 1 {
		return known[0]
	}
	return ""
}

// defectOf ignores the files of a running server, which has its RAM chunks in memory.
func (m *member) defectOf(name string) *tableDefect {
	if m.isUp() {
		return nil
	}
	return m.tableDefect(m.Host.Tables[name])
}

// doubtfulStarts returns the members whose last start may have lost documents of m's tables: m itself, or its possible donors.
func (r *roster) doubtfulStarts(m *member) []*member {
	return lists.Where(r.members, func(o *member) bool { return (o == m || m.tookSST() && o.UUID == m.UUID) && o.unexplainedCount() != "" })
}
