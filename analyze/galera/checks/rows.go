package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// CheckTwin reports a node whose history differs from that of another node, and whose data does not. It runs after the other node checks.
func CheckTwin(m *state.Model) check.Problems {
	if m.Twin == nil {
		return nil
	}
	return check.Problems{check.New("LWG201", m.Name(), append(m.PositionEvidence(), m.RowsEvidence()...),
		"Its history differs from that of %s, but their rows, definitions and accounts are equal, so there is nothing to choose. "+
			"It joins by SST, because an IST needs one history.", m.Twin.Name()).With(check.NeedsResync)}
}

// describeTables names the first tables that differ between two nodes, each with its difference.
func describeTables(a, b *state.Model, files []string) string {
	const mostNamed = 3
	named := files[:min(len(files), mostNamed)]
	tables := lists.Map(named, func(file string) string {
		return fmt.Sprintf("%s (%s)", ondisk.TableOf(file), describeTableDifference(a, b, file))
	})
	if more := len(files) - len(named); more > 0 {
		tables = append(tables, prose.Count(more, "more table"))
	}
	return prose.Join(tables)
}

// differentRowsProblem describes two nodes that differ although they have committed the same seqnos.
func differentRowsProblem(a, b *state.Model, files []string) check.Problem {
	var evidence []analyze.Evidence
	for _, m := range []*state.Model{a, b} {
		if _, isRead := m.Digests.Tables[files[0]]; isRead || !m.NeverHad(files[0]) {
			evidence = append(evidence, m.Whole(m.Layout.DataFile(files[0]), "its committed rows")...)
		}
	}
	p := check.New("LWG015", "", evidence,
		"%s and %s have committed the same seqnos, but their rows differ in %s. A write without replication leaves that, or an IST after the "+
			"bootstrap of a node that was behind. Galera does not notice it. diff --tables --rows shows the rows. You must choose a side.",
		a.Name(), b.Name(), describeTables(a, b, files))
	p.Title = "The nodes have different rows at the same position"

	places := ondisk.TablesOf(files)
	if columns := state.ChangedColumns(a, b, files[0]); len(columns) > 0 {
		places = append(columns, places[1:]...)
	}
	p.Lead = "The nodes have different rows in " + state.BriefList(places) + "."
	return p.With(check.Diverges)
}

// unexplainedRowsProblem describes two nodes that differ in more than the write sets which one of them has missed.
func unexplainedRowsProblem(a, b *state.Model, files []string) check.Problem {
	if a.Span.Last() > b.Span.Last() {
		a, b = b, a
	}

	tables := state.BriefList(ondisk.TablesOf(files))
	file := func(m *state.Model) []analyze.Evidence {
		return m.Whole(m.Layout.DataFile(files[0]), "its committed rows")
	}
	p := check.New("LWG015", "", append(file(a), file(b)...),
		"%s is behind %s, but the write sets that it has missed do not explain their different rows in %s. A write without replication "+
			"leaves that, on either node, and an IST would keep it. diff --tables --rows shows the rows. You must choose a side.",
		a.Name(), b.Name(), tables)
	p.Title = "The nodes have different rows that no write set explains"
	p.Lead = "The nodes have different rows in " + tables + "."
	if keys := analyze.Gather(files, a.BackfilledKeys); len(keys) > 0 { // the missed write sets name their rows by those keys
		p.Lead += " A schema change may have given each node its own values of the key " + state.BriefList(keys) + "."
	}
	return p.With(check.Diverges)
}

// lackedTablesProblem describes a node that differs from another only by tables that it lacks.
func lackedTablesProblem(g *state.Group, m, other *state.Model, files []string) check.Problem {
	tables, holders := state.BriefList(ondisk.TablesOf(files)), g.HoldersOf(other, files)
	fact := fmt.Sprintf("%s lacks %s, which %s %s", m.Name(), tables, prose.Join(holders), prose.Verb(len(holders), "has", "have"))
	p := check.New("LWG015", "", other.Whole(other.Layout.DataFile(files[0]), "a table that "+m.Name()+" lacks"),
		"%s and %s have committed the same seqnos, and differ in %s. No other difference was found. A CREATE TABLE that fails on one node leaves that, "+
			"and so does a CREATE or DROP without replication. You must choose whether the cluster keeps %s.",
		m.Name(), other.Name(), describeTables(m, other, files), prose.Verb(len(files), "the table", "the tables"))
	p.Title = "A table exists only on some nodes"
	p.Lead, p.IsOneHistory = fact+".", true
	return p.With(check.Diverges)
}

func describeTableDifference(a, b *state.Model, file string) string {
	x, isOnA := a.Digests.Tables[file]
	y, isOnB := b.Digests.Tables[file]
	switch columns := state.ChangedColumns(a, b, file); {
	case !isOnA && !isOnB:
		return "only on " + prose.Either(slices.Contains(a.Digests.Skipped, file), a.Name(), b.Name())
	case len(columns) > 0:
		return "equal keys, with other values of " + state.BriefList(columns)
	case !isOnA:
		return fmt.Sprintf("only on %s, with %s", b.Name(), prose.Count(y.Rows, "row"))
	case !isOnB:
		return fmt.Sprintf("only on %s, with %s", a.Name(), prose.Count(x.Rows, "row"))
	case x.Columns != y.Columns:
		return "other columns, as during a rolling schema upgrade"
	}
	return fmt.Sprintf("%s on %s, %s on %s", prose.Count(x.Rows, "row"), a.Name(), prose.Number(y.Rows), b.Name())
}

// checkBackfill reports added columns that the nodes have filled with different values.
func checkBackfill(g *state.Group) check.Problems {
	for _, a := range g.Nodes {
		b := lists.First(g.Nodes, func(o *state.Model) bool { return len(g.Relation(a, o).Backfilled) > 0 })
		if b == nil {
			continue
		}
		if keys := g.DifferentKeys(); len(keys) > 0 {
			return check.Problems{differentKeysProblem(a, b, keys)}
		}

		p := check.New("LWG202", "", append(a.RowsEvidence(), b.RowsEvidence()...),
			"%s and %s have the same keys, but other values of %s. When ALTER TABLE adds a column, each node computes its default for the "+
				"existing rows by itself. diff --node %[1]s --node %[2]s --tables --rows shows the values.",
			a.Name(), b.Name(), state.BriefList(g.Relation(a, b).Backfilled))
		p.Lead = "A schema change left different values of " + state.BriefList(g.Backfilled()) + " on the nodes."
		return check.Problems{p}
	}
	return nil
}

// differentKeysProblem describes added columns that have become a part of a key.
func differentKeysProblem(a, b *state.Model, keys []string) check.Problem {
	p := check.New("LWG202", "", append(a.RowsEvidence(), b.RowsEvidence()...),
		"The nodes have the same writes, but other values of %s, a part of the table's key. When ALTER TABLE adds a column, each node computes its "+
			"default for the existing rows by itself. The next change of such a row gets a node voted out, so one node must be the source of all others.",
		state.BriefList(keys))
	p.Title = "A schema change has given the rows different keys"
	p.Lead = "A schema change gave each node its own values of the key " + state.BriefList(keys) + "."
	return p
}

// checkUncomparedTables names the tables that a comparison of the rows has left out.
func checkUncomparedTables(g *state.Group) check.Problems {
	var skipped, unreadable []string
	var evidence []analyze.Evidence
	hasGap := false
	for _, m := range g.Nodes {
		hasGap = hasGap || slices.ContainsFunc(g.Nodes, func(o *state.Model) bool { return g.HaveGap(m, o) })
		if slices.ContainsFunc(g.Nodes, func(o *state.Model) bool { return g.HasDigests[[2]*state.Model{m, o}] }) {
			skipped = append(skipped, m.Digests.Skipped...)
			unreadable = append(unreadable, m.Digests.Unreadable...)
			evidence = append(evidence, m.Whole(m.Layout.SystemFile("ibdata1"), "data dictionary")...)
		}
	}
	if len(skipped)+len(unreadable) == 0 {
		return nil
	}

	list := func(files []string) string {
		return state.BriefList(lists.Map(slices.Compact(slices.Sorted(slices.Values(files))), ondisk.TableOf))
	}
	return check.Problems{check.New("LWG203", "", evidence,
		"%s%sThe other InnoDB tables were compared%s. diff --tables has no size limit.",
		prose.If(len(skipped) > 0, "The rows of %s did not fit into the %d MiB that are read of each node. ", list(skipped), analyze.MaxComparedBytes>>20),
		prose.If(len(unreadable) > 0, "The rows of %s could not be read exactly on every node. ", list(unreadable)),
		prose.If(hasGap, ", as far as the missed write sets allow"))}
}

func checkRecordedDifference(g *state.Comparison, m *state.Model) check.Problems {
	return check.DifferentRows(m.Node, state.NodesOf(g.Nodes))
}
