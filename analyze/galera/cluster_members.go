package galera

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// notGiven lists the data nodes of the newest configuration that nobody
// gave: they may hold what no given node holds. Who left before is behind.
func (g *comparison) notGiven() []ondisk.Peer {
	return lists.Where(g.absent(), func(p ondisk.Peer) bool { return !g.declaredLost(p) })
}

func (g *comparison) declaredLost(p ondisk.Peer) bool {
	return slices.ContainsFunc([]string{p.Name, p.Address, p.UUID.String()}, func(name string) bool { return slices.Contains(g.options.Lost, name) })
}

// unseen says why clients may have been told that transactions are stored which no
// given node has, "" if nobody is gone who may have had some: what a member wrote
// after the others had died, only its own directory tells.
func (g *comparison) unseen() string {
	gone := lists.Where(g.absent(), g.declaredLost)
	if len(gone) == 0 {
		return ""
	}
	return prose.Join(peerNames(gone)) + " may have been ahead, and there is no copy of " + prose.Verb(len(gone), "it", "them")
}

// absent lists the data nodes of the newest configuration without a directory.
func (g *comparison) absent() []ondisk.Peer {
	v := g.newestView()
	if v == nil {
		if slices.ContainsFunc(g.usable(), func(m *model) bool { return m.clean() && m.saysLast() }) {
			return nil // all others are behind the node that left last
		}
		return g.presumedMembers()
	}
	return g.absentFrom(v)
}

// absentFrom lists the data nodes of a view without a directory.
func (g *comparison) absentFrom(v *ondisk.Sighting) []ondisk.Peer {
	// An empty directory does not show how far its member got: its disk may not be mounted.
	isServing := slices.ContainsFunc(g.nodes, (*model).isPrimary)
	showsMember := func(m *model) bool { return isServing || !m.hasNoFiles() }
	all, nodes := lists.Where(g.all, showsMember), lists.Where(g.nodes, showsMember)
	unnamed := lists.Where(nodes, func(m *model) bool {
		u, name := m.self()
		hasOnlyPrefix := slices.ContainsFunc(v.Members, m.mayBe) && !slices.ContainsFunc(v.Members, m.is)
		return (u.IsZero() && name == "" || hasOnlyPrefix) && m.endedIn(v)
	})

	// A directory stands for one member, so its name does not count if it is the only copy of another. Clones get a condition of their own.
	isOnlyCopy := map[*model]bool{}
	for _, p := range v.Members {
		if copies := lists.Where(nodes, func(m *model) bool { return m.is(p) }); len(copies) == 1 {
			isOnlyCopy[copies[0]] = true
		}
	}

	out := lists.Where(v.Members, func(p ondisk.Peer) bool {
		return !p.IsArbitrator() && !slices.ContainsFunc(all, func(m *model) bool { return m.is(p) }) &&
			!slices.ContainsFunc(nodes, func(m *model) bool { return m.Node.Name == p.Name && !isOnlyCopy[m] })
	})
	if len(out) <= len(unnamed) || g.areArbitrators(out, v) {
		return nil
	}
	return out
}

// endedIn reports whether a directory without a name is that of some member of a view: its own last view is that one.
// Only where its files have no view, as with Galera 3 or encryption, is a position within the view taken for that.
func (m *model) endedIn(view *ondisk.Sighting) bool {
	if !m.Condition.usable() || m.UUID != view.UUID {
		return false
	}
	if own := m.viewAt(m.Span.Floor.LastProven()); own != nil {
		return slices.Equal(sortedProcesses(own.Processes()), sortedProcesses(view.Processes()))
	}
	// After a shutdown, its peers order nothing until they have a view without it.
	hasExactEnd := m.clean() && m.Span.Ceiling.IsProven()
	return !hasExactEnd || m.Span.Last() >= view.Seqno
}

// readNamesOfMissing reads the tables that readTables has spared, if a missing member has no name. It reports whether they had any.
func (g *group) readNamesOfMissing() (isFound bool) {
	if !slices.ContainsFunc(g.missing, func(p ondisk.Peer) bool { return p.Name == "" }) {
		return false
	}
	for _, m := range g.nodes {
		isFound = m.readRecordedView(g.options.Rows) || isFound
	}
	return isFound
}

// presumedMembers lists the members without a directory where no view names them, as after a clean
// stop with a cache that has wrapped. They are the hosts that could not be collected, and the pods
// whose ordinal is below that of a provided one.
func (g *comparison) presumedMembers() []ondisk.Peer {
	names := lists.Where(g.options.Uncollected, func(name string) bool {
		return !slices.ContainsFunc(g.all, func(m *model) bool { return m.Node.Name == name })
	})
	names = append(names, recovery.SkippedPods(lists.Map(g.nodes, (*model).host))...)
	names = lists.Distinct(names, func(name string) string { return name })
	return lists.Map(names, func(name string) ondisk.Peer { return ondisk.Peer{Name: name, Address: ondisk.UnknownAddress} })
}

// addPeers adds all members of all configurations that any node saw.
func (g *group) addPeers(c *analyze.Cluster) {
	seen := append(g.everyMember(), g.absent()...)
	if g.newestView() == nil {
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

// newestView returns the configuration with the highest seqno that a usable
// node committed; after a split brain each side has its own, and the highest
// of all is taken.
func (g *comparison) newestView() *ondisk.Sighting {
	seen := lists.Where(lists.Map(g.usable(), (*model).lastView), func(s *ondisk.Sighting) bool { return s != nil })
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
func (g *comparison) isUnrecorded(saved *ondisk.Sighting) bool {
	known := g.everyMember()
	return slices.ContainsFunc(saved.Members, func(p ondisk.Peer) bool {
		return !slices.ContainsFunc(known, func(q ondisk.Peer) bool { return q.UUID == p.UUID })
	})
}

// savedView is the newest gvwstate.dat of a usable node as a configuration, for
// caches and logs that do not reach back to the last one. It has no names but
// those that are known from elsewhere.
func (g *comparison) savedView() *ondisk.Sighting {
	saved := lists.Where(g.usable(), func(m *model) bool { return m.View != nil && m.View.Read })
	newest := rank.Top(saved, func(a, b *model) int { return a.View.View.Compare(&b.View.View) })
	if newest == nil {
		return nil
	}
	s := &ondisk.Sighting{UUID: newest.UUID, Seqno: newest.Span.Floor.LastProven(), Source: newest.View.ViewIDField.Span}
	s.Primary = true
	for _, x := range newest.View.Members {
		p := ondisk.Peer{UUID: x.UUID, Name: g.nameOf(x.UUID), Address: ondisk.UnknownAddress}
		isKnownArbitrator := slices.ContainsFunc(g.everyMember(), func(q ondisk.Peer) bool { return q.IsArbitrator() && q.UUID.SameProcess(x.UUID) })
		if isKnownArbitrator || slices.ContainsFunc(g.all, func(m *model) bool { u, _ := m.self(); return m.Arbitrator && u.SameProcess(x.UUID) }) {
			p.Address = ""
		}
		s.Members = append(s.Members, p)
	}
	return s
}

// member says whether a directory belongs to a member of the cluster.
func (g *group) member(m *model) string {
	if m.Condition == fresh {
		return "unknown"
	}
	if g.copyOf(m) != nil {
		return "no"
	}
	return "yes"
}

// copyOf returns the directory that m is an older copy of, or that proves m
// to be one; nil if m stands for itself.
func (g *comparison) copyOf(m *model) *ondisk.Sighting {
	if !m.Condition.usable() {
		return nil
	}
	for _, o := range g.usable() {
		if s := g.outlived(o, m); s != nil {
			return s
		}
	}
	return nil
}

// arbitrators returns the names of the arbitrators that any node saw, and
// whether one was a member of the newest configuration.
func (g *group) arbitrators() (names []string, last bool) {
	names = lists.Distinct(lists.Where(g.everyMember(), ondisk.Peer.IsArbitrator), func(p ondisk.Peer) string { return p.Name })
	if v := g.newestView(); v != nil {
		last = slices.ContainsFunc(v.Members, ondisk.Peer.IsArbitrator)
	}
	slices.Sort(names)
	return names, last
}

// everyMember are the members of all configurations that any node saw.
func (g *comparison) everyMember() []ondisk.Peer {
	seen := analyze.Gather(g.all, (*model).knownViews)
	return analyze.Gather(seen, func(s ondisk.Sighting) []ondisk.Peer { return s.Members })
}

// outlived returns the last configuration of a's history that proves b's
// directory to be an old copy: b, or another run of its node, is a member
// after the end of that directory.
func (g *comparison) outlived(a, b *model) *ondisk.Sighting {
	if a == b || a.UUID != b.UUID || g.conflict(a, b) {
		return nil
	}
	if !b.Span.Ceiling.IsProven() || !a.Span.Known {
		return nil
	}
	end := b.Span.Last()
	if b.Cache != nil && b.Cache.UUID == b.UUID {
		end = max(end, b.Cache.Received()) // if not applied
	}
	own, _ := b.self()
	var found *ondisk.Sighting
	seen := 0
	for i := len(a.Sightings) - 1; i >= 0; i-- {
		s := &a.Sightings[i]
		if s.UUID != a.UUID || !s.Primary || s.Seqno <= end || !a.Span.Floor.Reaches(s.Seqno) {
			continue
		}
		for _, p := range s.Members {
			if !b.is(p) {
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

// sameProcess reports whether two directories were written by one process: one
// was copied from the other, or both from a third.
func sameProcess(a, b *model) bool {
	x, _ := a.self()
	y, _ := b.self()
	return a.View != nil && b.View != nil && !x.IsZero() && x.SameProcess(y)
}

func peerNames(list []ondisk.Peer) []string {
	return lists.Map(list, func(p ondisk.Peer) string { return cmp.Or(p.Name, p.UUID.String()) })
}

// goneOn returns the first configuration after the end of a node's data that
// does not have it, and who committed it; nil if there is none.
func (g *group) goneOn(m *model) (first *ondisk.Sighting, witness *model) {
	if !m.Span.Ceiling.IsProven() {
		return nil, nil
	}
	for _, o := range g.usable() {
		if o == m || o.UUID != m.UUID || !o.Span.Known || g.conflict(o, m) {
			continue
		}
		for i := range o.Sightings {
			s := &o.Sightings[i]
			since := !m.Span.Floor.Reaches(s.Seqno) && o.Span.Floor.Reaches(s.Seqno)
			if s.UUID != m.UUID || !s.Primary || !since || slices.ContainsFunc(s.Members, m.is) {
				continue
			}
			if first == nil || s.Seqno < first.Seqno {
				first, witness = s, o
			}
		}
	}
	return first, witness
}

func (g *group) holder(s *ondisk.Sighting) string {
	for _, m := range g.all {
		if m.Recorded == s {
			return m.name()
		}
		for i := range m.Sightings {
			if &m.Sightings[i] == s {
				return m.name()
			}
		}
	}
	for _, m := range g.all {
		if m.View != nil && m.View.ViewIDField.Span == s.Source {
			return m.name()
		}
	}
	return ""
}
