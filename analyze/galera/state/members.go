package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

func (m *Model) identity() analyze.Identity {
	u, name := m.Self()
	seen := m.seen(func(p ondisk.Peer) bool { return name != "" && p.Name == name })
	id := analyze.Identity{Name: name, Address: cmp.Or(m.Layout.Server.NodeAddress.V, strings.TrimPrefix(seen.Address, ondisk.UnknownAddress))}
	if !u.IsZero() {
		id.UUID = u.String()
	}
	if provider.HasHistory(m.State) {
		id.ID, id.Source = m.State.UUID.String(), m.State.File
	} else if !m.HistoryName().IsZero() {
		id.ID, id.Source = m.UUID.String(), "ibdata1"
	}
	return id
}

// seen returns a member as the newest configuration shows it that has one like
// that, the zero value if none has.
func (m *Model) seen(like func(ondisk.Peer) bool) ondisk.Peer {
	for _, s := range slices.Backward(m.knownViews()) {
		if i := slices.IndexFunc(s.Members, like); i >= 0 {
			return s.Members[i]
		}
	}
	return ondisk.Peer{}
}

// Self returns the process UUID and the name of a node in its last run, as
// far as its own files tell.
func (m *Model) Self() (u galera.UUID, name string) {
	if m.View != nil {
		u = m.View.MyUUID
	}
	if u.IsZero() {
		u = m.Log.UUID
	}
	name = m.Layout.Server.NodeName.V
	if name == "" && (m.Log.UUID.IsZero() || u.IsZero() || m.Log.UUID.SameProcess(u)) {
		name = m.Log.Name
	}
	if name == "" {
		name = m.Named(u)
	}
	if m.Layout.Server.NodeName.V == "" && len(name) == MaxViewName { // it may be the prefix that all members share
		name = ""
	}
	if name == "" && m.seen(func(p ondisk.Peer) bool { return p.Name == m.Node.Name && !p.IsArbitrator() }).Name != "" {
		name = m.Node.Name // directories are named after nodes more often than not
	}
	return u, name
}

// Named looks a process up in what the node saw.
func (m *Model) Named(u galera.UUID) string {
	return m.seen(func(p ondisk.Peer) bool { return p.Name != "" && !u.IsZero() && p.UUID.SameProcess(u) }).Name
}

// Is reports whether a peer of a view is this node: its process, or another
// run of the node of that name.
func (m *Model) Is(p ondisk.Peer) bool {
	u, name := m.Self()
	if !u.IsZero() && u.SameProcess(p.UUID) {
		return true
	}
	return name != "" && name == p.Name && !m.Arbitrator
}

// MaxViewName is how many bytes of a member's name the server gets, and so writes to its log and its tables
// (codership/galera galera/src/galera_info.cpp galera_view_info_create). The gcache has entire names.
const MaxViewName = 31

// IsPrefixOf reports whether the name in a view can be a longer one. That identifies no node: the names of pods differ at their ends.
func IsPrefixOf(inView, name string) bool {
	return len(inView) == MaxViewName && len(name) > MaxViewName && strings.HasPrefix(name, inView)
}

// MayBe reports whether a peer is this node, or has the prefix of its name.
func (m *Model) MayBe(p ondisk.Peer) bool {
	_, name := m.Self()
	return m.Is(p) || IsPrefixOf(p.Name, name)
}

// LastView returns the newest primary configuration that the node saw in its
// history, nil if none.
func (m *Model) LastView() *ondisk.Sighting {
	last := m.recorded()
	if views := m.PrimaryViews(); len(views) > 0 && (last == nil || views[len(views)-1].Seqno >= last.Seqno) {
		return views[len(views)-1]
	}
	return last
}

// NotGiven lists the data nodes of the newest configuration that nobody
// gave: they may hold what no given node holds. Who left before is behind.
func (g *Comparison) NotGiven() []ondisk.Peer {
	return lists.Where(g.Absent(), func(p ondisk.Peer) bool { return !g.declaredLost(p) })
}

func (g *Comparison) declaredLost(p ondisk.Peer) bool {
	return slices.ContainsFunc([]string{p.Name, p.Address, p.UUID.String()}, func(name string) bool { return slices.Contains(g.Options.Lost, name) })
}

// Unseen says why clients may have been told that transactions are stored which no
// given node has, "" if nobody is gone who may have had some: what a member wrote
// after the others had died, only its own directory tells.
func (g *Comparison) Unseen() string {
	gone := lists.Where(g.Absent(), g.declaredLost)
	if len(gone) == 0 {
		return ""
	}
	return prose.Join(PeerNames(gone)) + " may have been ahead, and there is no copy of " + prose.Verb(len(gone), "it", "them")
}

// Absent lists the data nodes of the newest configuration without a directory.
func (g *Comparison) Absent() []ondisk.Peer {
	v := g.NewestView()
	if v == nil {
		if slices.ContainsFunc(g.Usable(), func(m *Model) bool { return m.Clean() && m.SaysLast() }) {
			return nil // all others are behind the node that left last
		}
		return g.presumedMembers()
	}
	return g.absentFrom(v)
}

// absentFrom lists the data nodes of a view without a directory.
func (g *Comparison) absentFrom(v *ondisk.Sighting) []ondisk.Peer {
	// An empty directory does not show how far its member got: its disk may not be mounted.
	isServing := slices.ContainsFunc(g.Nodes, (*Model).IsPrimary)
	showsMember := func(m *Model) bool { return isServing || !m.hasNoFiles() }
	all, nodes := lists.Where(g.All, showsMember), lists.Where(g.Nodes, showsMember)
	unnamed := lists.Where(nodes, func(m *Model) bool {
		u, name := m.Self()
		hasOnlyPrefix := slices.ContainsFunc(v.Members, m.MayBe) && !slices.ContainsFunc(v.Members, m.Is)
		return (u.IsZero() && name == "" || hasOnlyPrefix) && m.endedIn(v)
	})

	// A directory stands for one member, so its name does not count if it is the only copy of another. Clones get a condition of their own.
	isOnlyCopy := map[*Model]bool{}
	for _, p := range v.Members {
		if copies := lists.Where(nodes, func(m *Model) bool { return m.Is(p) }); len(copies) == 1 {
			isOnlyCopy[copies[0]] = true
		}
	}

	out := lists.Where(v.Members, func(p ondisk.Peer) bool {
		return !p.IsArbitrator() && !slices.ContainsFunc(all, func(m *Model) bool { return m.Is(p) }) &&
			!slices.ContainsFunc(nodes, func(m *Model) bool { return m.Node.Name == p.Name && !isOnlyCopy[m] })
	})
	if len(out) <= len(unnamed) || g.areArbitrators(out, v) {
		return nil
	}
	return out
}

// endedIn reports whether a directory without a name is that of some member of a view: its own last view is that one.
// Only where its files have no view, as with Galera 3 or encryption, is a position within the view taken for that.
func (m *Model) endedIn(view *ondisk.Sighting) bool {
	if !m.Condition.Usable() || m.UUID != view.UUID {
		return false
	}
	if own := m.ViewAt(m.Span.Floor.LastProven()); own != nil {
		return slices.Equal(sortedProcesses(own.Processes()), sortedProcesses(view.Processes()))
	}
	// After a shutdown, its peers order nothing until they have a view without it.
	hasExactEnd := m.Clean() && m.Span.Ceiling.IsProven()
	return !hasExactEnd || m.Span.Last() >= view.Seqno
}

// ReadNamesOfMissing reads the tables that readTables has spared, if a missing member has no name. It reports whether they had any.
func (g *Group) ReadNamesOfMissing() (isFound bool) {
	if !slices.ContainsFunc(g.Missing, func(p ondisk.Peer) bool { return p.Name == "" }) {
		return false
	}
	for _, m := range g.Nodes {
		isFound = m.ReadRecordedView(g.Options.Rows) || isFound
	}
	return isFound
}

// presumedMembers lists the members without a directory where no view names them, as after a clean
// stop with a cache that has wrapped. They are the hosts that could not be collected, and the pods
// whose ordinal is below that of a provided one.
func (g *Comparison) presumedMembers() []ondisk.Peer {
	names := lists.Where(g.Options.Uncollected, func(name string) bool {
		return !slices.ContainsFunc(g.All, func(m *Model) bool { return m.Node.Name == name })
	})
	names = append(names, recovery.SkippedPods(lists.Map(g.Nodes, (*Model).Host))...)
	names = lists.Distinct(names, func(name string) string { return name })
	return lists.Map(names, func(name string) ondisk.Peer { return ondisk.Peer{Name: name, Address: ondisk.UnknownAddress} })
}

// AddPeers adds all members of all configurations that any node saw.
func (g *Group) AddPeers(c *analyze.Cluster) {
	seen := append(g.everyMember(), g.Absent()...)
	if g.NewestView() == nil {
		seen = append(seen, g.presumedMembers()...)
	}
	if s := g.savedView(); s != nil {
		seen = append(seen, s.Members...)
	}
	for _, p := range seen {
		id := ""
		if !p.UUID.IsZero() {
			id = p.UUID.String()
		}
		c.AddPeer(p.Name, strings.TrimPrefix(p.Address, ondisk.UnknownAddress), id)
	}
}

// NewestView returns the configuration with the highest seqno that a usable
// node committed; after a split brain each side has its own, and the highest
// of all is taken.
func (g *Comparison) NewestView() *ondisk.Sighting {
	seen := lists.Where(lists.Map(g.Usable(), (*Model).LastView), func(s *ondisk.Sighting) bool { return s != nil })
	if len(seen) == 0 {
		return g.savedView()
	}
	newest := rank.Top(seen, func(a, b *ondisk.Sighting) int { return cmp.Compare(a.Seqno, b.Seqno) })
	if saved := g.savedView(); saved != nil && saved.Seqno >= newest.Seqno && g.isUnrecorded(saved) {
		return saved
	}
	return newest
}

// isUnrecorded reports whether a saved view has a member that is in no other view. A power cut
// then took that view from the caches.
func (g *Comparison) isUnrecorded(saved *ondisk.Sighting) bool {
	known := g.everyMember()
	return slices.ContainsFunc(saved.Members, func(p ondisk.Peer) bool {
		return !slices.ContainsFunc(known, func(q ondisk.Peer) bool { return q.UUID == p.UUID })
	})
}

// savedView is the newest gvwstate.dat of a usable node as a configuration, for
// caches and logs that do not reach back to the last one. It has no names but
// those that are known from elsewhere.
func (g *Comparison) savedView() *ondisk.Sighting {
	saved := lists.Where(g.Usable(), func(m *Model) bool { return m.View != nil && m.View.Read })
	newest := rank.Top(saved, func(a, b *Model) int { return a.View.View.Compare(&b.View.View) })
	if newest == nil {
		return nil
	}
	s := &ondisk.Sighting{UUID: newest.UUID, Seqno: newest.Span.Floor.LastProven(), Source: newest.View.ViewIDField.Span}
	s.Primary = true
	for _, x := range newest.View.Members {
		p := ondisk.Peer{UUID: x.UUID, Name: g.NameOf(x.UUID), Address: ondisk.UnknownAddress}
		isKnownArbitrator := slices.ContainsFunc(g.everyMember(), func(q ondisk.Peer) bool { return q.IsArbitrator() && q.UUID.SameProcess(x.UUID) })
		if isKnownArbitrator || slices.ContainsFunc(g.All, func(m *Model) bool { u, _ := m.Self(); return m.Arbitrator && u.SameProcess(x.UUID) }) {
			p.Address = ""
		}
		s.Members = append(s.Members, p)
	}
	return s
}

// Member says whether a directory belongs to a member of the cluster.
func (g *Group) Member(m *Model) string {
	if m.Condition == Fresh {
		return "unknown"
	}
	if g.CopyOf(m) != nil {
		return "no"
	}
	return "yes"
}

// CopyOf returns the directory that m is an older copy of, or that proves m
// to be one; nil if m stands for itself.
func (g *Comparison) CopyOf(m *Model) *ondisk.Sighting {
	if !m.Condition.Usable() {
		return nil
	}
	for _, o := range g.Usable() {
		if s := g.outlived(o, m); s != nil {
			return s
		}
	}
	return nil
}

// Arbitrators returns the names of the arbitrators that any node saw, and
// whether one was a member of the newest configuration.
func (g *Group) Arbitrators() (names []string, last bool) {
	names = lists.Distinct(lists.Where(g.everyMember(), ondisk.Peer.IsArbitrator), func(p ondisk.Peer) string { return p.Name })
	if v := g.NewestView(); v != nil {
		last = slices.ContainsFunc(v.Members, ondisk.Peer.IsArbitrator)
	}
	slices.Sort(names)
	return names, last
}

// everyMember are the members of all configurations that any node saw.
func (g *Comparison) everyMember() []ondisk.Peer {
	seen := analyze.Gather(g.All, (*Model).knownViews)
	return analyze.Gather(seen, func(s ondisk.Sighting) []ondisk.Peer { return s.Members })
}

// outlived returns the last configuration of a's history that proves b's
// directory to be an old copy: b, or another run of its node, is a member
// after the end of that directory.
func (g *Comparison) outlived(a, b *Model) *ondisk.Sighting {
	if a == b || a.UUID != b.UUID || g.Conflict(a, b) {
		return nil
	}
	if !b.Span.Ceiling.IsProven() || !a.Span.Known {
		return nil
	}
	end := b.Span.Last()
	if b.Cache != nil && b.Cache.UUID == b.UUID {
		end = max(end, b.Cache.Received()) // if not applied
	}
	own, _ := b.Self()
	var found *ondisk.Sighting
	seen := 0
	for i := len(a.Sightings) - 1; i >= 0; i-- {
		s := &a.Sightings[i]
		if s.UUID != a.UUID || !s.Primary || s.Seqno <= end || !a.Span.Floor.Reaches(s.Seqno) {
			continue
		}
		for _, p := range s.Members {
			if !b.Is(p) {
				continue
			}
			found = cmp.Or(found, s)
			if !own.IsZero() && !own.SameProcess(p.UUID) {
				return found // it was started again since
			}
			seen++
		}
	}
	if seen > 1 { // once may be the moment at which it died
		return found
	}
	return nil
}

// SameProcess reports whether two directories were written by one process: one
// was copied from the other, or both from a third.
func SameProcess(a, b *Model) bool {
	x, _ := a.Self()
	y, _ := b.Self()
	return a.View != nil && b.View != nil && !x.IsZero() && x.SameProcess(y)
}

func PeerNames(list []ondisk.Peer) []string {
	return lists.Map(list, func(p ondisk.Peer) string { return cmp.Or(p.Name, p.UUID.String()) })
}

// GoneOn returns the first configuration after the end of a node's data that
// does not have it, and who committed it; nil if there is none.
func (g *Group) GoneOn(m *Model) (first *ondisk.Sighting, witness *Model) {
	if !m.Span.Ceiling.IsProven() {
		return nil, nil
	}
	for _, o := range g.Usable() {
		if o == m || o.UUID != m.UUID || !o.Span.Known || g.Conflict(o, m) {
			continue
		}
		for i := range o.Sightings {
			s := &o.Sightings[i]
			since := !m.Span.Floor.Reaches(s.Seqno) && o.Span.Floor.Reaches(s.Seqno)
			if s.UUID != m.UUID || !s.Primary || !since || slices.ContainsFunc(s.Members, m.Is) {
				continue
			}
			if first == nil || s.Seqno < first.Seqno {
				first, witness = s, o
			}
		}
	}
	return first, witness
}

func (g *Group) Holder(s *ondisk.Sighting) string {
	for _, m := range g.All {
		if m.Recorded == s {
			return m.Name()
		}
		for i := range m.Sightings {
			if &m.Sightings[i] == s {
				return m.Name()
			}
		}
	}
	for _, m := range g.All {
		if m.View != nil && m.View.ViewIDField.Span == s.Source {
			return m.Name()
		}
	}
	return ""
}
