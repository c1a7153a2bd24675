package state

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// PrimaryViews returns the views of the node's own history, the oldest first.
func (m *Model) PrimaryViews() []*ondisk.Sighting {
	var views []*ondisk.Sighting
	for i := range m.Sightings {
		if s := &m.Sightings[i]; s.Primary && s.UUID == m.UUID && len(s.Members) > 0 {
			views = append(views, s)
		}
	}
	return views
}

// ViewAt returns the view that ordered a seqno, nil if the node's files may have missed it. A cache that
// a power cut has shortened lacks the latest views.
func (m *Model) ViewAt(seqno uint64) *ondisk.Sighting {
	if view := m.sightingAt(seqno); view != nil {
		return view
	}
	if view := m.recorded(); view != nil && view.Seqno <= seqno && m.Span.Floor.Reaches(seqno) {
		return view
	}
	return nil
}

// sightingAt is viewAt for the cache and the log.
func (m *Model) sightingAt(seqno uint64) *ondisk.Sighting {
	views := m.PrimaryViews()
	earlier := lists.Where(views, func(s *ondisk.Sighting) bool { return s.Seqno <= seqno })
	if len(earlier) == 0 {
		return nil
	}
	view := earlier[len(earlier)-1]
	isInCache := m.CacheFits() && m.Cache.Received() >= seqno
	isInLog := m.Clean() && m.hasLoggedSince(view.Seqno)
	isCovered := len(earlier) < len(views) || isInCache || isInLog
	if isCovered || m.View != nil && slices.Equal(sortedProcesses(m.SavedProcesses()), sortedProcesses(view.Processes())) {
		return view
	}
	return nil
}

func sortedProcesses(list []galera.UUID) []string {
	return slices.Sorted(slices.Values(lists.Map(list, galera.UUID.String)))
}

// SavedProcesses returns the members in gvwstate.dat.
func (m *Model) SavedProcesses() []galera.UUID {
	if m.View == nil || !m.View.Complete {
		return nil
	}
	return lists.Map(m.View.Members, func(p galera.ViewMember) galera.UUID { return p.UUID })
}

// A node commits a seqno only as a member of the view that ordered it, or while it joins by IST. Views
// therefore relate two nodes whose caches have no seqno in common.

// A WitnessedView is a view with the node whose files show it.
type WitnessedView struct {
	*ondisk.Sighting
	Witness *Model
}

// finalProcesses returns the members of the node's last Primary Component, nil if no durable file shows them.
func (m *Model) finalProcesses() []galera.UUID {
	if m.View != nil {
		return m.SavedProcesses()
	}
	if view := m.ViewAt(m.Span.Floor.LastProven()); view != nil && m.Clean() {
		return view.Processes()
	}
	return nil
}

// SharesRun reports whether one run of a server is in both lists. Every start changes the UUID of a process, so
// no bootstrap lies between two such views.
func SharesRun(a, b []galera.UUID) bool {
	return slices.ContainsFunc(a, func(u galera.UUID) bool { return !u.IsZero() && slices.Contains(b, u) })
}

// IsBootstrap reports whether the node's files show that a view did not continue the one before it.
func (m *Model) IsBootstrap(view *ondisk.Sighting) bool {
	views := m.PrimaryViews()
	at := slices.Index(views, view)
	return at > 0 && len(view.Members) == 1 && !SharesRun(views[at-1].Processes(), view.Processes())
}

// Excludes reports whether a view provably does not contain m.
func (g *Roster) Excludes(view *ondisk.Sighting, m *Model) bool {
	_, name := m.Self()
	couldBeIt := func(p ondisk.Peer) bool {
		return (name == "" || IsPrefixOf(p.Name, name)) && !p.IsArbitrator() && !slices.ContainsFunc(g.Nodes, func(o *Model) bool { return o.Is(p) })
	}
	return !slices.ContainsFunc(view.Members, m.Is) && !slices.ContainsFunc(view.Members, couldBeIt)
}

// DroppedFrom returns the view in which the component of a crashed node went on without it, for good.
func (g *Roster) DroppedFrom(m *Model) (first WitnessedView, ok bool) {
	own := m.SavedProcesses()
	if own == nil || !m.IsOutsideCluster() {
		return first, false
	}
	for _, o := range g.Nodes {
		final := o.finalProcesses()
		isLater := o.View == nil && SharesRun(final, own) || o.View != nil && o.View.Seq > m.View.Seq
		isNoWitness := o == m || o.UUID != m.UUID || final == nil
		if isNoWitness || !isLater || slices.ContainsFunc(final, m.View.MyUUID.SameProcess) {
			continue
		}
		for _, view := range slices.Backward(o.PrimaryViews()) {
			if m.Span.Floor.Reaches(view.Seqno) || !g.Excludes(view, m) {
				break
			}
			if SharesRun(view.Processes(), own) && (!ok || view.Seqno < first.Seqno) {
				first = WitnessedView{view, o}
				ok = true
			}
		}
	}
	return first, ok
}

// boundByViews gives a crashed node without an exact position the ceiling that a peer's view proves.
func (g *Roster) boundByViews() {
	for _, m := range lists.Where(g.Nodes, func(m *Model) bool { return !m.Span.Exact() && m.Span.Because != "" }) {
		if view, ok := g.DroppedFrom(m); ok && view.Seqno > m.Span.Seen {
			m.Span.Ceiling = m.Span.Ceiling.Lowered(view.Seqno - 1)
		}
	}
}

// separatingView returns the first view of a run in which one of two nodes committed, without the
// other, a seqno that both have.
func (g *Comparison) separatingView(lower, higher *Model) (WitnessedView, bool) {
	seqno := lower.Span.Floor.LastProven()
	var found WitnessedView
	for _, pair := range [][2]*Model{{lower, higher}, {higher, lower}} {
		witness := pair[0]
		view := g.viewWithout(witness, pair[1], seqno)
		// The views that followed a recorded one may be in no file, and may have admitted the higher node.
		if view == nil || witness == lower && (view == lower.Recorded || g.admittedOthersAfter(view)) {
			continue
		}
		if view = g.firstWithout(witness, pair[1], view); found.Sighting == nil || view.Seqno < found.Seqno {
			found = WitnessedView{view, witness}
		}
	}
	return found, found.Sighting != nil
}

// viewBeforeOverlap returns the view in which two nodes separated, if their caches differ from the first seqno that both still hold.
func (g *Comparison) viewBeforeOverlap(a, b *Model, r Relation) (found WitnessedView, ok bool) {
	for _, pair := range [][2]*Model{{a, b}, {b, a}} {
		witness := pair[0]
		view := witness.ViewAt(r.Diverge)
		if !r.Open || view == nil || !g.Excludes(view, pair[1]) {
			continue
		}
		view = g.firstWithout(witness, pair[1], view)
		if view.Seqno < r.Diverge && !g.hasCaughtUpSince(view, witness, pair[1]) && (!ok || view.Seqno < found.Seqno) {
			found = WitnessedView{view, witness}
			ok = true
		}
	}
	return found, ok
}

// hasCaughtUpSince reports whether m, which was absent from a view of witness, shares its history with a node that has the first
// write sets of that view. m was then only behind, and the fork began later.
func (g *Comparison) hasCaughtUpSince(view *ondisk.Sighting, witness, m *Model) bool {
	return slices.ContainsFunc(g.Nodes, func(donor *Model) bool {
		if donor == witness || donor == m {
			return false
		}
		fork, shared := g.Relation(witness, donor), g.Relation(donor, m)
		return !fork.Open && fork.Diverge > view.Seqno && shared.Overlap && shared.Diverge == 0
	})
}

// viewWithout returns the view in which witness committed a seqno, if m was neither a member of it nor joined later.
func (g *Comparison) viewWithout(witness, m *Model, seqno uint64) *ondisk.Sighting {
	view := witness.ViewAt(seqno)
	if view == nil || !g.Excludes(view, m) || view.Seqno == seqno && !witness.IsBootstrap(view) {
		return nil
	}
	joinedLater := slices.ContainsFunc(witness.PrimaryViews(), func(s *ondisk.Sighting) bool { return s.Seqno > seqno && slices.ContainsFunc(s.Members, m.Is) })
	if joinedLater || witness.View != nil && g.InView(m, &witness.View.View) {
		return nil
	}
	return view
}

// firstWithout goes back from a view to the first of the consecutive ones without m, or to a bootstrap.
func (g *Comparison) firstWithout(witness, m *Model, view *ondisk.Sighting) *ondisk.Sighting {
	views := witness.PrimaryViews()
	at := slices.Index(views, view)
	if at < 0 { // the recorded view has no known predecessor
		return view
	}
	for at > 0 && !witness.IsBootstrap(views[at]) && g.Excludes(views[at-1], m) {
		at--
	}
	return views[at]
}

// admittedOthersAfter reports whether members of a view later shared one with another node.
func (g *Comparison) admittedOthersAfter(view *ondisk.Sighting) bool {
	isOld := func(p ondisk.Peer) bool { return slices.Contains(PeerNames(view.Members), p.Name) }
	isNew := func(p ondisk.Peer) bool { return !isOld(p) && !p.IsArbitrator() }
	return slices.ContainsFunc(analyze.Gather(g.Nodes, func(m *Model) []ondisk.Sighting { return m.Sightings }), func(s ondisk.Sighting) bool {
		return s.UUID == view.UUID && s.Seqno > view.Seqno && slices.ContainsFunc(s.Members, isOld) && slices.ContainsFunc(s.Members, isNew)
	})
}

// forksByViews returns the seqnos from which m differs from other nodes, where only views show that.
func (g *Comparison) forksByViews(m *Model) map[string]uint64 {
	forks := map[string]uint64{}
	for _, o := range g.Nodes {
		if r := g.Relation(m, o); r.Separated.Sighting != nil {
			forks[o.Name()] = r.Diverge
		}
	}
	return forks
}

// A server with Galera 4 replaces the rows of mysql.wsrep_cluster and mysql.wsrep_cluster_members in one transaction whenever it commits a
// primary view (MariaDB/server sql/wsrep_schema.cc Wsrep_schema::store_view). They outlast a clean stop, a wrapped cache and a rotated log.

// ReadRecordedView reads the last view from the tables, unless the cache or the log has that view too. It reports whether it has found one.
func (m *Model) ReadRecordedView(rows analyze.RowReader) bool {
	isKnown := m.Recorded != nil || m.ViewAt(m.Span.Floor.LastProven()) != nil
	if rows.SystemRows == nil || isKnown || !m.hasReadableRows() {
		return false
	}
	found := rows.SystemRows(m.Node, "wsrep_cluster", "wsrep_cluster_members")
	if found == nil || len(found[0]) != 1 {
		return false
	}
	m.Recorded = RecordedView(found[0][0], found[1], m.Layout.DataFile("mysql/wsrep_cluster_members.ibd"))
	return m.Recorded != nil
}

// hasReadableRows reports whether the tables are at hand, and are those of the node's position.
func (m *Model) hasReadableRows() bool {
	// Containers that are started after a stop under the zero UUID wait for a cluster, and have not opened their tables.
	awaitsAfterStop := m.IsWaiting() && m.Clean() && m.StoppedUnnamed()
	isUnopened := !m.Node.Observed.Running || awaitsAfterStop
	isAtRest := isUnopened && !m.Node.Observed.IsUp() && m.Backup == nil
	hasTables := m.Condition.Usable() || m.Condition == Inconsistent
	return m.Late != nil && isAtRest && hasTables && !m.Engine.IsEncrypted()
}

// RecordedView returns nil for rows that no server writes.
func RecordedView(cluster analyze.Row, members []analyze.Row, file string) *ondisk.Sighting {
	history, isUUID := galera.ParseUUID(cluster["cluster_uuid"])
	seqno, err := strconv.ParseUint(cluster["view_seqno"], 10, 63)
	if !isUUID || err != nil || len(members) == 0 {
		return nil
	}

	view := &ondisk.Sighting{UUID: history, Seqno: seqno, Source: parse.Span{File: file}}
	view.Primary = true
	for _, row := range members {
		process, isUUID := galera.ParseUUID(row["node_uuid"])
		if !isUUID || row["cluster_uuid"] != cluster["cluster_uuid"] {
			return nil
		}
		view.Members = append(view.Members, ondisk.Peer{UUID: process, Name: row["node_name"], Address: row["node_incoming_address"]})
	}
	slices.SortStableFunc(view.Members, func(a, b ondisk.Peer) int { return cmp.Compare(a.UUID.String(), b.UUID.String()) })
	return view
}

// recorded returns the last view as the tables have it, nil if they were not read or are of another history.
func (m *Model) recorded() *ondisk.Sighting {
	if m.Recorded == nil || m.Recorded.UUID != m.UUID || len(m.Recorded.Members) == 0 {
		return nil
	}
	return m.Recorded
}

// knownViews returns all views that name members, the recorded one last. Unlike those of a cache or a log, they need not be consecutive.
func (m *Model) knownViews() []ondisk.Sighting {
	if m.Recorded == nil {
		return m.Sightings
	}
	return append(slices.Clip(m.Sightings), *m.Recorded)
}
