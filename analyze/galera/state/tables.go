package state

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/bound"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// lostTables lists the tables of a node whose data file is gone or empty, or is that of
// another time or table: those that InnoDB's dictionary lists, and those that the node
// still defines while another node has the data. A server starts without them, and its joiners would lose them
// too. Where the dictionary cannot be read, a table is defined by its .frm file, and
// with MySQL 8, which has none, if another node has the table and no schema change
// lies between them.
func (g *Comparison) lostTables(m *Model) []string {
	gone := slices.Clone(m.Engine.Gone)
	sizes := g.Sizes[m]
	for _, o := range g.Usable() {
		if o == m || o.UUID != m.UUID {
			continue
		}
		alike := ondisk.IsFromMySQL(m.Node.Product) && g.SameSchema(m, o)
		samePartitions := m.Condition == Sound && o.Condition == Sound && g.SameSchema(m, o)
		held, lost := 0, []string{}
		for name, size := range g.Sizes[o] {
			table, tablespace := strings.CutSuffix(name, ".ibd")
			if !tablespace || size == 0 || !strings.Contains(name, "/") || strings.HasPrefix(path.Base(name), "#") {
				continue
			}
			here, there := sizes[name]
			_, elsewhere := sizes[table+".isl"]
			definition, _, isPartition := strings.Cut(table, "#P#")
			_, defined := sizes[definition+".frm"]
			defined = defined && (!isPartition || samePartitions)
			defined = !m.Engine.Listed && (defined || alike && ondisk.HoldsRows(table)) // else Gone has it
			switch {
			case there && here != 0:
				held++
			case slices.Contains(m.Engine.Begun, name), m.IsChanging(name): // it never had a row, or the next start restores it
			case there && m.KilledInDDL(): // MariaDB 10.5 creates a file before it logs that; Gone has those of committed tables
			case !m.Engine.Listed && m.mayBeRenamed(name):
			case (there || defined) && !elsewhere && !m.BehindLink(name):
				lost = append(lost, name)
			}
		}
		if held > 0 { // else it is a copy without tables
			gone = slices.Compact(slices.Sorted(slices.Values(append(gone, lost...))))
		}
	}
	replaced := lists.Where(slices.Concat(m.Engine.Older, m.Engine.Swapped, m.CutTables()), func(name string) bool { return !slices.Contains(gone, name) })
	withoutData := map[string]bool{}
	for _, name := range gone {
		withoutData[ondisk.DefinitionOf(strings.TrimSuffix(name, ".ibd"))] = true
	}
	undefined := lists.Where(g.undefined(m), func(definition string) bool { return !withoutData[definition] })
	return slices.Concat(gone, m.Tables.Parts, undefined, replaced)
}

// undefined lists the .frm files that are gone or empty while the data of their tables
// is there: MariaDB then starts, and says "Incorrect information in file" or that
// there is no such table when somebody reads it (measured with 10.11). A table that
// another node has without a definition too is an orphan, and no loss.
func (g *Comparison) undefined(m *Model) []string {
	others := lists.Where(g.Usable(), func(o *Model) bool { return o != m && o.UUID == m.UUID })
	definedElsewhere := func(definition string) bool {
		return slices.ContainsFunc(others, func(o *Model) bool { return g.Sizes[o][definition] > 0 })
	}
	out := lists.Where(m.Tables.Definitions, func(definition string) bool {
		orphan := slices.ContainsFunc(others, func(o *Model) bool {
			_, found := slices.BinarySearch(o.Tables.Definitions, definition)
			return found
		})
		return definedElsewhere(definition) || !orphan
	})
	for name, size := range g.Sizes[m] {
		extension := path.Ext(name)
		table, holdsData := strings.TrimSuffix(name, extension), slices.Contains([]string{".ibd", ".MYI", ".MAI"}, extension)
		if !holdsData || size == 0 || !strings.Contains(name, "/") || !ondisk.HoldsRows(table) {
			continue
		}
		definition := ondisk.DefinitionOf(table)
		if here, there := g.Sizes[m][definition]; here == 0 && (there || definedElsewhere(definition)) && !m.IsChanging(definition) {
			out = append(out, definition)
		}
	}
	// After a crash the dictionary of m may not list the tables in its system tablespace yet.
	needsPeers := !m.Engine.Clean || !m.Engine.Listed
	for _, o := range others {
		if m.Condition == Sound && needsPeers && g.SameSchema(m, o) {
			shared := slices.Concat(o.Tables.Shared, g.HiddenSharedDefinitions(o, m))
			out = append(out, lists.Where(shared, func(definition string) bool { return g.Sizes[o][definition] > 0 && m.IsMissing(definition) })...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(out)))
}

// HiddenSharedDefinitions replaces Tables.Shared of a peer of m if neither dictionary can be
// read, as under encryption. It returns the peer's .frm files that have no other file next to them.
func (g *Comparison) HiddenSharedDefinitions(peer, m *Model) []string {
	hasDefinitions := m.HasSystemFile(".frm") && m.HasUserTables() // else the copy was made without them
	if peer.Engine.Listed || m.Engine.Listed || !hasDefinitions || peer.Condition != Sound {
		return nil
	}
	files := map[string]int{}
	for name := range g.Sizes[peer] {
		if table := strings.TrimSuffix(name, path.Ext(name)); strings.Count(name, "/") == 1 && ondisk.HoldsRows(table) {
			files[ondisk.DefinitionOf(table)]++
		}
	}
	return lists.Where(slices.Sorted(maps.Keys(files)), func(definition string) bool { return files[definition] == 1 && g.Sizes[peer][definition] > 0 })
}

// SameSchema reports whether two nodes have the same tables: a cache proves that no
// schema was changed between any positions within their bounds.
func (g *Comparison) SameSchema(a, b *Model) bool {
	x, y := g.Reach[a], g.Reach[b]
	bounded := x.Known && x.Ceiling.IsProven() && y.Known && y.Ceiling.IsProven()
	if !bounded || g.Conflict(a, b) {
		return false
	}
	between := g.Itemise(a, min(x.Floor.LastProven(), y.Floor.LastProven())+1, max(x.Last(), y.Last()))
	return between.Schema+between.Unknown == 0
}

// Holds reports whether a node has data files of all these tables, which are theirs.
func (m *Model) Holds(tables []string) bool {
	return !slices.ContainsFunc(tables, func(name string) bool {
		return m.Sizes[m.Layout.DataFile(name)] == 0 || m.ReplacedFile(name) || slices.Contains(m.Tables.FullText, name)
	})
}

// ReplacedFile reports whether the file of a table is there and does not hold what the
// table had last.
func (m *Model) ReplacedFile(name string) bool {
	return slices.Contains(m.Engine.Older, name) || slices.Contains(m.Engine.Swapped, name) || slices.Contains(m.CutTables(), name)
}

// whole returns the nodes to prefer to best where all of these have lost data, or all have damaged tables:
// the intact ones that lack none of their transactions.
func (g *Comparison) whole(best []*Model) []*Model {
	best = g.without(best, (*Model).HasLostData)
	if !slices.ContainsFunc(best, (*Model).HasDamagedTables) {
		return best
	}
	return g.without(best, func(m *Model) bool { return m.HasLostData() || m.HasDamagedTables() })
}

func (m *Model) HasDamagedTables() bool { return m.Problems.Has(DamagedTables) }

// without returns the nodes that have all transactions of best, and lack a flaw. If there are none, it returns best.
func (g *Comparison) without(best []*Model, isFlawed func(*Model) bool) []*Model {
	if slices.ContainsFunc(best, func(m *Model) bool { return !isFlawed(m) }) {
		return slices.DeleteFunc(best, isFlawed)
	}
	top := best[0]
	out := slices.DeleteFunc(g.Usable(), func(m *Model) bool {
		if m.UUID != top.UUID || g.Conflict(m, top) {
			return true
		}
		if isFlawed(m) || !m.Span.Exact() || m.Stuck() {
			return true
		}
		return g.Reach[top].Floor.IsAbove(m.Span.Ceiling) && g.Itemise(top, m.Span.Floor.FirstUnproven(), g.Reach[top].Floor.LastProven()).MayHold()
	})
	if len(out) == 0 {
		return best
	}
	furthest := slices.MaxFunc(out, func(a, b *Model) int { return bound.CompareProven(a.Span.Floor, b.Span.Floor) }).Span.Floor
	return slices.DeleteFunc(out, func(m *Model) bool { return furthest.IsAbove(m.Span.Ceiling) })
}

// DifferInSchemaChange reports whether an interrupted statement took effect on only one of two nodes with the same position.
// No IST would repair that.
func (g *Comparison) DifferInSchemaChange(a, b *Model) bool {
	hasZeroUUID := func(m *Model) bool { return m.State != nil && m.State.UUID.IsZero() }
	if bound.CompareProven(a.Span.Floor, b.Span.Floor) != 0 || !hasZeroUUID(a) && !hasZeroUUID(b) {
		return false
	}
	for file, size := range g.Sizes[a] {
		isDefinition := strings.HasSuffix(file, ".frm") && !strings.Contains(file, "#sql")
		if other := g.Sizes[b][file]; isDefinition && min(size, other) > 0 && size != other {
			return true
		}
	}
	return false
}
