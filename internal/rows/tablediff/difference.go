package tablediff

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Sections returns a section for each table and object, the diverged ones first. One is Identical if replication explains all of its differences.
func (r *Result) Sections(nodes [2]string) []analyze.Section {
	sections := lists.Map(r.Tables, func(t *Table) analyze.Section { return t.section(nodes) })
	sections = append(sections, lists.Map(r.Objects, func(o *Object) analyze.Section { return o.Section })...)
	order := []analyze.Relation{analyze.Diverged, analyze.Undecided, analyze.Apart, analyze.OneHistory}
	slices.SortStableFunc(sections, func(a, b analyze.Section) int { return slices.Index(order, a.History) - slices.Index(order, b.History) })
	return sections
}

func (t *Table) section(nodes [2]string) analyze.Section {
	s := analyze.Section{Title: t.Name, Noun: "row", History: analyze.OneHistory}
	switch {
	case t.NotCompared != "":
		s.History, s.Reason = analyze.Apart, t.NotCompared
	case t.IsDropped:
		s.Reason = fmt.Sprintf("a replicated statement at %s drops or renames it", prose.Seqno(t.ChangedAt))
	case t.IsSequence && t.Schema == "":
		s.Reason = "it is a sequence, whose value differs between healthy nodes"
	default:
		t.describeRows(&s, nodes)
	}
	if t.ChangedAt > 0 {
		s.Facts.Add("changed_at", t.ChangedAt, "")
	}
	s.Identical = s.History == analyze.OneHistory
	return s
}

func (t *Table) describeRows(s *analyze.Section, nodes [2]string) {
	parts := []string{t.Schema, prose.If(t.Changed > 0, "%s with different values", prose.Count(t.Changed, "row"))}
	s.Facts.Add("changed", t.Changed, "")
	for side, letter := range []string{"a", "b"} {
		parts = append(parts, prose.If(t.Only[side] > 0, "%s only on %s", prose.Count(t.Only[side], "row"), nodes[side]))
		s.Facts.Add("only_"+letter, t.Only[side], "")
		s.Facts.Add("rows_"+letter, t.Rows[side], "")
	}
	sizes := fmt.Sprintf("%s on %s, %s on %s", prose.Count(t.Rows[0], "row"), nodes[0], prose.Number(t.Rows[1]), nodes[1])
	if !t.areRowsCompared {
		sizes = "the definitions differ"
	}
	s.Reason = cmp.Or(strings.Join(slices.DeleteFunc(parts, func(p string) bool { return p == "" }), ", "), sizes)
	s.Facts.Add("explained", t.Explained, "%s", prose.If(t.Explained > 0, "Not counted: %s that the write sets explain.", prose.Count(t.Explained, "difference")))
	s.Facts.Add("unverified", t.Unverified, "%s", describeUnverified(t.Unverified))
	doubts := slices.Clone(t.Doubts)
	if t.Undecided != "" {
		doubts = append(doubts, t.Undecided)
	}
	for _, doubt := range doubts {
		s.Facts.Add("doubt", doubt, "Reason: %s.", doubt)
	}
	switch {
	case len(doubts) > 0:
		s.History, s.Unknown = analyze.Undecided, uint64(t.Differences())
	case t.Differences() > 0 || t.Schema != "":
		s.History, s.Different = analyze.Diverged, uint64(t.Differences())
	}
	if len(t.Shown) > 0 {
		columns := "(" + strings.Join(lists.Map(t.codec.columns, func(c tables.Column) string { return c.Name }), ",") + ")"
		s.Facts.Add("columns", columns, "columns: %s", columns)
	}
	for i, pair := range t.Shown {
		s.Differences = append(s.Differences, analyze.Pair{At: uint64(i + 1), A: pair[0], B: pair[1]})
	}
}

func describeUnverified(rows int64) string {
	return prose.If(rows > 0, "Not checked: the values of %s that a cascade or a partial row image changed.", prose.Count(rows, "differing row"))
}

// Verdict sums the sections up, and says what was not compared.
func (r *Result) Verdict() string {
	var explained, unverified int64
	ofTables := map[analyze.Relation]int{}
	for _, t := range r.Tables {
		ofTables[t.section([2]string{}).History]++
		explained += t.Explained
		unverified += t.Unverified
	}
	ofObjects := map[analyze.Relation]int{}
	for _, o := range r.Objects {
		ofObjects[o.History]++
	}
	diverged := func(count, all int, noun string) string {
		return prose.If(count > 0, "%s of %s DIVERGED. ", prose.Number(count), prose.Count(all, noun))
	}
	open := func(counts map[analyze.Relation]int, noun string) string {
		n := counts[analyze.Undecided] + counts[analyze.Apart]
		return prose.If(n > 0, "No verdict on %s. ", prose.Count(n, noun))
	}
	const other = "other object"
	text := diverged(ofTables[analyze.Diverged], len(r.Tables), "table") + diverged(ofObjects[analyze.Diverged], len(r.Objects), other)
	return cmp.Or(text, fmt.Sprintf("No divergence in %s. ", prose.Count(ofTables[analyze.OneHistory], "table"))) + open(ofTables, "table") +
		prose.If(text == "" && ofObjects[analyze.OneHistory] > 0, "No divergence in %s. ", prose.Count(ofObjects[analyze.OneHistory], other)) +
		open(ofObjects, other) +
		prose.If(explained > 0, "The write sets explain %s. ", prose.Count(explained, "differing row")) +
		prose.If(unverified > 0, "%s ", describeUnverified(unverified)) +
		"Not compared: " + strings.Join(r.unread, ", ") + "."
}
