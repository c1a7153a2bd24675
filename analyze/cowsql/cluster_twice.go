package cowsql

import (
	"slices"
)

// withOther returns the group as it is if the log of m has the segment that was
// left out in place of the one that was kept.
func (g *group) withOther(m *member, o overlap) (*group, *member) {
	return g.withDirectory(m, m.swapped(o))
}

// withDirectory returns the group as it is if m has other segments.
func (g *group) withDirectory(m *member, d *directory) (*group, *member) {
	out := *g
	other, changed := g.with(m, d)
	out.comparison = other
	return &out, changed
}

// swapped is the directory with the segment that was left out in place of the one
// that was kept.
func (m *member) swapped(o overlap) *directory {
	d := *m.directory
	d.closed = slices.Clone(d.closed)
	kept := slices.IndexFunc(d.closed, func(f *file) bool { return f.Name.File == o.Kept })
	left := slices.IndexFunc(d.closed, func(f *file) bool { return f.Name.File == o.Left })
	d.closed[kept], d.closed[left] = d.closed[left], d.closed[kept]
	return &d
}

// with returns the comparison as it is if m has other segments.
func (g *comparison) with(m *member, d *directory) (comparison, *member) {
	changed, of, node := *m, *m.model, *m.Node
	of.directory, of.Node = d, &node
	of.Log = readHistory(d, d.newestSnapshot())
	of.Log.findArtificial(d.newestSnapshot())
	node.Position = of.position()
	changed.model = &of

	members := slices.Clone(g.members)
	members[slices.Index(g.members, m)] = &changed
	return comparison{options: g.options, members: members, relations: relate(members)}, &changed
}

// agreed counts the entries of m that other members have too.
func (g *comparison) agreed(m *member) (entries uint64) {
	for _, o := range g.members {
		entries += g.relation(m, o).Equal
	}
	return entries
}

// settleTwice takes the segment that other members agree with where two hold the
// same indexes.
func (g *comparison) settleTwice() {
	for _, m := range g.members {
		o, ok := m.Log.twice()
		if !ok {
			continue
		}
		if other, changed := g.with(m, m.swapped(o)); other.agreed(changed) > g.agreed(m) {
			m.model.Log = changed.Log
			m.moved()
			g.relations = relate(g.members)
		}
	}
}

// undecidedTwice returns two segments of m of which nobody can say which one
// counts: no other member has entries there.
func (g *comparison) undecidedTwice(m *member) (o overlap, ok bool) {
	if o, ok = m.Log.twice(); !ok {
		return o, false
	}
	first := m.file(o.Kept).Name.First
	return o, !slices.ContainsFunc(g.members, func(x *member) bool {
		_, _, has := x.Log.at(first)
		return x != m && has
	})
}

// rolledBackMember returns a lone member as it was before the start that wrote from the index since on. changed is nil if that brings nothing back.
func (g *group) rolledBackMember(w *member) (back *group, changed *member, since uint64) {
	before, since := w.beforeStart()
	if since == 0 {
		return nil, nil, 0
	}
	back, changed = g.withDirectory(w, before)
	changed.IsBeforeStart = true
	changed.AsFound = w
	changed.HasLaterDump = w.mayHaveDumpedSince(since)
	best, ok := back.mend(changed)
	if !ok || best.Dump == nil && changed.Log.commandsIn(since, best.End) == 0 {
		return nil, nil, 0
	}
	changed.Best = best
	return back, changed, since
}
