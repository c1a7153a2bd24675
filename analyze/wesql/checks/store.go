package checks

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkArchivedLog reports slices that are missing, damaged or not listed.
func checkArchivedLog(g *state.Membership, m *ondisk.Model) (found check.Problems) {
	s := m.Store
	for _, x := range s.Missing {
		found = append(found, check.New("LWW051", m.Name, m.At(x.Span, x.Name),
			"The archive index lists slice %s, which is missing. A rebuild fails there and leaves an incomplete log.", x.Name))
	}
	for _, x := range s.Wrong {
		found = append(found, check.New("LWW051", m.Name, m.At(x.Line, fmt.Sprintf("%d bytes, %d expected", x.Size, x.Want)),
			"Slice %s has %d bytes instead of %d.", path.Base(x.Path), x.Size, x.Want))
	}
	for _, b := range s.Bad {
		p := check.New("LWW051", m.Name, m.QuoteDamage(b.File),
			"Entry %s of the archived log has a bad checksum.", prose.Number(b.Index))
		if m.Layout == ondisk.LayoutStore {
			p = p.With(ondisk.CorruptEntries)
		}
		found = append(found, p)
	}
	if damage := s.SliceDamage(); len(damage) > 0 && len(found) == 0 {
		found = append(found, check.New("LWW051", m.Name, m.At(damage[0].Span, damage[0].Quote()),
			"Slice %s is damaged. A rebuild leaves an incomplete log.", path.Base(damage[0].File)))
	}
	covered := slices.ContainsFunc(g.Servers(), func(o *ondisk.Model) bool { return o.Log.Index >= max(s.Listed, s.Last) })
	for i, p := range found {
		if covered {
			found[i] = p.Harmless("the log of a node reaches at least as far as the archive")
		} else {
			found[i] = p.LossUnknown(fmt.Sprintf("the archived log in %s is damaged, and no node's log reaches as far", m.Name))
		}
	}
	if s.UnlistedLast > s.Listed {
		evidence := m.File(s.Unlisted[len(s.Unlisted)-1].Path, "not listed")
		found = append(found, check.New("LWW053", m.Name, evidence,
			"The archive has slices that are not in its index, with entries up to %s; the index ends at %s. "+
				"These entries are committed, but a rebuild does not fetch them.", prose.Number(s.UnlistedLast), prose.Number(s.Listed)))
	}
	return found
}

// checkStoredMembership reports member lists in the store that do not parse.
func checkStoredMembership(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	for _, name := range slices.Sorted(maps.Keys(m.Store.Clusters)) {
		if c := m.Store.Clusters[name]; len(c.Damage) > 0 {
			p := check.New("LWW052", m.Name, m.QuoteDamage(c.File),
				"The member list of %s in the object store cannot be parsed. A node that reads it refuses to start.", name)
			found = append(found, p.Harmless("the object contains a member list, not data"))
		}
	}
	return found
}

// checkSnapshots reports whether each store can rebuild a data node.
func checkSnapshots(g *state.Group) (found check.Problems) {
	for _, m := range g.Stores() {
		s := m.Store
		snap := s.Snapshot()
		var p check.Problem
		switch index, ok, why := s.Usable(); {
		case len(s.NewerFormat()) > 0:
			p = check.New("LWX005", m.Name, m.QuoteDamage(s.NewerFormat()[0].File),
				"A newer release of WeSQL wrote this object store, and lastwrite cannot read it. This does not mean that it is damaged.")
			found = append(found, p.LossUnknown("the object store "+m.Name+" was not read"))
			continue
		case ok && s.SnapshotFault != "":
			p = check.New("LWW055", m.Name, m.At(snap.Span, fmt.Sprintf("snapshot at entry %s", prose.Number(snap.Index))),
				"No data node can be rebuilt from this copy of the object store: %s.", s.SnapshotFault)
			if m == g.Source() && !slices.ContainsFunc(g.Servers(), (*ondisk.Model).Serves) {
				found = append(found, p.LossUnknown("the latest snapshot in "+m.Name+" is incomplete or damaged"))
				continue
			}
		case ok:
			found = append(found, check.New("LWW054", m.Name, m.At(snap.Span, fmt.Sprintf("snapshot at entry %s", prose.Number(snap.Index))),
				"A data node can be rebuilt from the object store: "+
					"the latest snapshot is at entry %s, and the archived log continues to %s.%s", prose.Number(snap.Index), prose.Number(index),
				prose.If(s.LacksExtents, " The rebuild also needs the bucket's folder smartengine, which is not in this copy.")))
			continue
		case snap != nil:
			p = check.New("LWW055", m.Name, m.At(snap.Span, fmt.Sprintf("snapshot at entry %s", prose.Number(snap.Index))),
				"No data node can be rebuilt from the object store in its current state: %s.", why)
		default:
			p = check.New("LWW055", m.Name, m.File(s.Dir, "no snapshot"),
				"No data node can be rebuilt from the object store: %s.", why)
		}
		found = append(found, unlessTablesExist(g, p))
	}
	return found
}

// unlessTablesExist declares that a fault costs data only if no node and no store has
// usable tables.
func unlessTablesExist(g *state.Group, p check.Problem) check.Problem {
	if g.Source() != nil || slices.ContainsFunc(g.Servers(), (*ondisk.Model).Serves) {
		return p.Harmless("the plan takes the tables from a source that has them")
	}
	if len(g.Stores()) == 0 {
		return p.LossUnknown("the tables come from the object store, which was not analyzed")
	}
	return p.LossUnknown("no node and no object store has usable tables")
}

// checkArchiveEnd compares the end of each archived log with the nodes' logs.
func checkArchiveEnd(g *state.Group) (found check.Problems) {
	best := rank.Top(lists.Where(g.Servers(), func(o *ondisk.Model) bool { return o.Log.HasEntries }), state.Order)
	for _, m := range g.Stores() {
		s := m.Store
		if s.Last == 0 || best == nil {
			continue
		}
		evidence := append(m.StoreEnd(), best.End()...)
		switch p := best.Position(); {
		case s.Term > p.Term || s.Term == p.Term && s.Last > p.Index:
			ahead := check.New("LWW056", m.Name, evidence,
				"The archived log ends at %s, ahead of every analyzed log (%s). "+
					"Archived entries are committed, so a cluster started from these logs would lose %s.",
				prose.Entry(s.Term, s.Last), prose.Entry(p.Term, p.Index), prose.Range("entry", p.Index+1, s.Last))
			found = append(found, ahead.With(ondisk.ArchiveAhead).LossUnknown(fmt.Sprintf("the archived log in %s has committed entries that no node has", m.Name)))
		case s.Last < p.Index:
			have := state.Names(lists.Where(g.Servers(), func(o *ondisk.Model) bool { return o.Position().Index > s.Last && g.Fork(o, best) == nil }))
			found = append(found, check.New("LWW057", m.Name, evidence,
				"The archived log ends at entry %s. The rest (%s) exists only in the logs of %s. "+
					"Do not wipe or reinitialize a node while it has the only copy of these entries.",
				prose.Number(s.Last), prose.Range("entry", s.Last+1, p.Index), prose.Join(have)))
		}
	}
	return found
}
