package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
)

// WithOther returns the group as it is if the log of m has the segment that was
// left out in place of the one that was kept.
func (g *Group) WithOther(m *Member, o ondisk.Overlap) (*Group, *Member) {
	return g.withDirectory(m, m.swapped(o))
}

// withDirectory returns the group as it is if m has other segments.
func (g *Group) withDirectory(m *Member, d *ondisk.Directory) (*Group, *Member) {
	out := *g
	other, changed := g.with(m, d)
	out.comparison = other
	return &out, changed
}

// swapped is the directory with the segment that was left out in place of the one
// that was kept.
func (m *Member) swapped(o ondisk.Overlap) *ondisk.Directory {
	d := *m.Directory
	d.Closed = slices.Clone(d.Closed)
	kept := slices.IndexFunc(d.Closed, func(f *ondisk.File) bool { return f.Name.File == o.Kept })
	left := slices.IndexFunc(d.Closed, func(f *ondisk.File) bool { return f.Name.File == o.Left })
	d.Closed[kept], d.Closed[left] = d.Closed[left], d.Closed[kept]
	return &d
}

// with returns the comparison as it is if m has other segments.
func (g *comparison) with(m *Member, d *ondisk.Directory) (comparison, *Member) {
	changed, of, node := *m, *m.Model, *m.Node
	of.Directory, of.Node = d, &node
	of.Log = ondisk.ReadHistory(d, d.NewestSnapshot())
	of.Log.FindArtificial(d.NewestSnapshot())
	node.Position = of.position()
	changed.Model = &of

	members := slices.Clone(g.Members)
	members[slices.Index(g.Members, m)] = &changed
	return comparison{Options: g.Options, Members: members, relations: relate(members)}, &changed
}

// agreed counts the entries of m that other members have too.
func (g *comparison) agreed(m *Member) (entries uint64) {
	for _, o := range g.Members {
		entries += g.Relation(m, o).Equal
	}
	return entries
}

// settleTwice takes the segment that other members agree with where two hold the
// same indexes.
func (g *comparison) settleTwice() {
	for _, m := range g.Members {
		o, ok := m.Log.Twice()
		if !ok {
			continue
		}
		if other, changed := g.with(m, m.swapped(o)); other.agreed(changed) > g.agreed(m) {
			m.Model.Log = changed.Log
			m.moved()
			g.relations = relate(g.Members)
		}
	}
}

// undecidedTwice returns two segments of m of which nobody can say which one
// counts: no other member has entries there.
func (g *comparison) undecidedTwice(m *Member) (o ondisk.Overlap, ok bool) {
	if o, ok = m.Log.Twice(); !ok {
		return o, false
	}
	first := m.File(o.Kept).Name.First
	return o, !slices.ContainsFunc(g.Members, func(x *Member) bool {
		_, _, has := x.Log.At(first)
		return x != m && has
	})
}

// RolledBackMember returns a lone member as it was before the start that wrote from the index since on. changed is nil if that brings nothing back.
func (g *Group) RolledBackMember(w *Member) (back *Group, changed *Member, since uint64) {
	before, since := w.BeforeStart()
	if since == 0 {
		return nil, nil, 0
	}
	back, changed = g.withDirectory(w, before)
	changed.IsBeforeStart = true
	changed.AsFound = w
	changed.HasLaterDump = w.mayHaveDumpedSince(since)
	best, ok := back.Mend(changed)
	if !ok || best.Dump == nil && changed.Log.CommandsIn(since, best.End) == 0 {
		return nil, nil, 0
	}
	changed.Best = best
	return back, changed, since
}
