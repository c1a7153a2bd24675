package state

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Lacks says how much of the data of the recommended node m has not: a seqno
// can also be a change of members. It is "" where that is not known.
func (g *Group) Lacks(m *Model) string {
	if m.IsPartlyRestored() {
		return "partly restored"
	}
	if m.Condition == Inconsistent {
		return m.VoteEvidence().label()
	}
	if m.ServesAlone() {
		return "runs without replication"
	}
	if m.Condition == Incomplete && !m.Span.Known {
		return "incomplete data"
	}
	if m.Twin != nil {
		return "same data as " + m.Twin.Name()
	}
	w := g.Node(g.Verdict.Recommended)
	if w != nil && g.MissesWritesOf(m, w) {
		return "missing the unreplicated writes of " + w.Name()
	}
	if w != nil && w.Succeeds(m) && m.Succeeds(w) {
		return "same writes as " + w.Name()
	}
	if w != nil && w.Succeeds(m) && m.Crossings[w].IsBranch {
		return "no writes since its bootstrap"
	}
	if w != nil && w.Continues(m) {
		return "left before " + w.Name()
	}
	if w == nil || m.UUID != w.UUID || g.Conflict(m, w) || g.MissesWritesOf(w, m) {
		return ""
	}
	if !m.Span.Exact() && m.Span.Known && m.Span.Ceiling.IsProven() && m != w {
		return "somewhere " + m.Span.Between()
	}
	if !m.Span.Exact() || !w.Span.Floor.IsAbove(m.Span.Ceiling) {
		return ""
	}
	shared := g.reachWithin(m, w)
	t := g.Itemise(w, shared.Floor.FirstUnproven(), w.Span.Floor.LastProven())
	qualifier := prose.If(g.MayHoldMore(w), "at least ")
	switch distance := w.Span.Floor.LastProven() - shared.Last(); {
	case g.MayHoldMore(w) && (t.Data() == 0 || t.Unknown > 0):
		return "behind"
	case t.Unknown > 0:
		return ""
	case t.Data() == 0 && g.haveSameRows(m, w):
		return "same data (missed only membership changes)"
	case t.Data() == 0:
		return "same position (diff --tables compares the rows)"
	case t.Data() < distance: // the rest are view changes, or failed certification
		views, skipped := prose.Count(t.Views, "view change"), prose.Count(t.Skipped, "failed write set")
		return fmt.Sprintf("%s%d behind (%s%s%s)", qualifier, distance, prose.Count(t.Data(), "transaction"),
			prose.If(t.Views > 0, ", %s", views), prose.If(t.Skipped > 0, ", %s", skipped))
	}
	return qualifier + prose.Count(t.Data(), "transaction") + " behind"
}

// reachWithin returns how far m reaches in the history of w. The view changes of a stale bootstrap take seqnos that are transactions there.
func (g *Comparison) reachWithin(m, w *Model) bounds {
	if g.Relation(m, w).Diverge > 0 {
		return g.Reach[m]
	}
	return m.Span
}

// Lead counts the transactions that a has and b lacks, for two nodes of one history.
func (g *Comparison) Lead(a, b *Model) bound.Count {
	var least uint64
	shared := g.reachWithin(b, a)
	if end, isProven := shared.Ceiling.Index(); isProven {
		least = g.Itemise(a, end+1, g.Reach[a].Floor.LastProven()).Data()
	}
	if !g.Reach[a].Ceiling.IsProven() || !b.Span.Known || least > 0 && g.MayHoldMore(a) {
		return bound.Between(least, bound.Ceiling{})
	}
	all := g.Itemise(a, shared.Floor.FirstUnproven(), g.Reach[a].Last())
	return bound.Between(least, bound.At(all.Data()+all.Unknown))
}

// MayHoldMore reports whether a node may have committed transactions after its lower bound.
func (g *Comparison) MayHoldMore(m *Model) bool {
	return !m.Span.Exact() && (!m.Span.Ceiling.IsProven() || g.Itemise(m, m.Span.Floor.FirstUnproven(), m.Span.Last()).MayHold())
}

// Itemise counts what lies between two seqnos, from the cache of whoever
// holds most of it.
func (g *Comparison) Itemise(owner *Model, first, last uint64) ondisk.Tally {
	best := owner.Cache.Tally(first, last)
	for _, m := range g.Usable() {
		if m.UUID != owner.UUID || !m.CacheFits() || g.Conflict(m, owner) {
			continue
		}
		if t := m.Cache.Tally(first, last); t.Unknown < best.Unknown {
			best = t
		}
	}
	return best
}

// DataPremise implements analyze.DataWitness.
func (m *Model) DataPremise() analyze.Premise {
	claim := analyze.DataPresent.Of(m.Name())
	if m.Arbitrator {
		return claim.Standing("an arbitrator has no data", m.ConditionEvidence()...)
	}
	e := m.Engine
	system := m.Layout.SystemFile("ibdata1")
	switch {
	case len(m.Wanting()) > 0:
		return claim.Contradicted("parts of its database are in directories that were not provided")
	case e.Missing:
		return claim.Contradicted("it has no system tablespace", m.Whole(system, "no such file")...)
	case len(m.Lost) > 0:
		return claim.Contradicted("table files are missing or unusable: "+ondisk.FileList(m.Lost), m.Whole(m.Layout.DataFile(m.Lost[0]), "missing or unusable")...)
	case m.Condition == Fresh && !m.HasUserTables():
		return claim.Contradicted("it has no tables besides those of a new server", m.ConditionEvidence()...)
	case e.Listed:
		return claim.Shown("the tablespaces in its dictionary have their files", m.Whole(system, "data dictionary"))
	}
	if file := m.firstDataFile(); file != "" {
		return claim.Shown("it has table files; no dictionary could be read to compare them with", m.Whole(m.Layout.DataFile(file), "data file"))
	}
	if len(m.Tables.Shared) > 0 {
		return claim.Shown("its dictionary lists tables in the system tablespace", m.Whole(system, "data dictionary"))
	}
	return claim.Unknown("its dictionary could not be read, and no table has a data file of its own")
}

// firstDataFile returns a file with the rows of an application's table, "" if there is none.
func (m *Model) firstDataFile() (first string) {
	for file, size := range m.DataFiles() {
		isData := path.Ext(file) == ".ibd" || slices.Contains(ondisk.RowFileExtensions, path.Ext(file))
		isOfApplication := strings.Count(file, "/") == 1 && ondisk.HoldsRows(file)
		if isData && isOfApplication && size > 0 {
			first = min(cmp.Or(first, file), file)
		}
	}
	return first
}
