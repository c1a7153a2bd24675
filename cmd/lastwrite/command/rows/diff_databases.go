package rows

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/rows/database"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// shownValue is how many characters of a value are shown.
const shownValue = 60

// compareDatabases rebuilds the databases of both nodes where their logs agree
// last, and where each ends, and compares their tables. A section for each
// place is followed by one for each table that differs.
func compareDatabases(a *invocation.Analysis, ctx context.Context, env invocation.Env, nodes [2]*analyze.Node, logs *analyze.Section, o *diffOptions) ([]analyze.Section, error) {
	var sides [2]*raftNode
	var ranges [2][]rebuild.Range
	for i, n := range nodes {
		var why []string
		var err error
		if sides[i], err = findRaftNode(a, n.Name); err != nil {
			return nil, err
		}
		if ranges[i], why = rebuild.Ranges(sides[i].view); len(ranges[i]) == 0 {
			return []analyze.Section{notRebuilt(n.Name, strings.Join(why, "; "))}, nil
		}
	}
	limit := uint64(math.MaxUint64)
	if logs.History == analyze.Forked {
		limit = logs.First - 1
	}
	common := rebuild.HighestCommon(ranges[0], ranges[1], limit)
	ends := [2]uint64{ranges[0][len(ranges[0])-1].Last, ranges[1][len(ranges[1])-1].Last}
	var places [][2]uint64
	if common > 0 {
		places = append(places, [2]uint64{common, common})
	}
	if ends != [2]uint64{common, common} {
		places = append(places, ends)
	}
	var out []analyze.Section
	for _, at := range places {
		found, err := compareAt(ctx, env, sides, at, o)
		if err != nil {
			return nil, err
		}
		out = append(out, found...)
	}
	return out, nil
}

func notRebuilt(node, why string) analyze.Section {
	return analyze.Section{Title: "Databases", Noun: "row", History: analyze.Apart, Reason: fmt.Sprintf("the databases of %s cannot "+
		"be rebuilt: %s", node, why)}
}

// compareAt compares the databases of both nodes at one index each.
func compareAt(ctx context.Context, env invocation.Env, sides [2]*raftNode, at [2]uint64, o *diffOptions) (out []analyze.Section, err error) {
	dir, err := os.MkdirTemp(env.TempDir, "lastwrite-diff-*")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	where := fmt.Sprintf("at entry %s", prose.Number(at[0]))
	where += prose.If(at[0] != at[1], " of %s and %s of %s", sides[0].Name, prose.Number(at[1]), sides[1].Name)
	var files [2]rebuild.Paths
	var names []string
	for i, s := range sides {
		files[i], err = rebuild.Into(ctx, s.view, at[i], filepath.Join(dir, strconv.Itoa(i)))
		var missing *rebuild.MissingError
		if errors.As(err, &missing) {
			return []analyze.Section{notRebuilt(s.Name, missing.Error())}, nil
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
		names = slices.AppendSeq(names, maps.Keys(files[i]))
	}
	slices.Sort(names)
	names = slices.Compact(names)
	empty, err := rebuild.Empty(dir)
	if err != nil {
		return nil, err
	}
	all := analyze.Section{Title: "Databases " + where, Noun: "row"}
	equal := 0
	for _, name := range names {
		d := databases{name, where, sides[0].Name, sides[1].Name, cmp.Or(files[0][name], empty), cmp.Or(files[1][name], empty)}
		for i := range sides {
			if files[i][name] == "" {
				all.Facts.Add(name, "", "database %s is only on %s", name, sides[1-i].Name)
			}
		}
		same, sections, err := d.compare(ctx, &all.Facts, o)
		if err != nil {
			return nil, err
		}
		equal += same
		out = append(out, sections...)
	}
	all.Identical = len(all.Facts)+len(out) == 0
	all.Reason = fmt.Sprintf("%d of %s %s equal", equal, prose.Count(equal+len(out), "table"), prose.Verb(equal+len(out), "is", "are"))
	return append([]analyze.Section{all}, out...), nil
}

// databases are the two files of one database.
type databases struct {
	name, where  string
	a, b         string // names of the nodes
	pathA, pathB string
}

// compare returns the number of equal tables and a section for each of the
// others. What concerns no table is added to facts.
func (d *databases) compare(ctx context.Context, facts *analyze.Facts, o *diffOptions) (equal int, out []analyze.Section, err error) {
	found, err := database.Diff(ctx, d.pathA, d.pathB)
	if errors.Is(err, database.ErrUnreadable) {
		facts.Add(d.name, "", "SQLite cannot open database %s of one node", d.name)
		return 0, nil, nil
	}
	if err != nil {
		return 0, nil, err
	}
	for _, s := range found.Schema {
		text := "has a different definition"
		if !s.InA {
			text = "is only on " + d.b
		} else if !s.InB {
			text = "is only on " + d.a
		}
		facts.Add(d.name, s.Name, "%s %s of database %s %s", s.Kind, s.Name, d.name, text)
	}
	for i := range found.Tables {
		t := &found.Tables[i]
		if t.Equal() {
			equal++
			continue
		}
		s := analyze.Section{Title: fmt.Sprintf("Table %s of database %s %s", t.Name, d.name, d.where), Noun: "row", Different: uint64(t.Changed)}
		s.Reason = fmt.Sprintf("%s on %s, %d on %s", prose.Count(t.RowsA, "row"), d.a, t.RowsB, d.b)
		if t.Problem != "" {
			s.Reason += "; " + t.Problem
		}
		s.OnlyA, s.OnlyB = onlyRows(d.a, t.OnlyA), onlyRows(d.b, t.OnlyB)
		if t.Changed > 0 {
			s.Facts.Add("changed", t.Changed, "%s changed", prose.Count(t.Changed, "row"))
		}
		if o.Rows {
			if err := d.rows(ctx, &s, t.Name, o.Limit); err != nil {
				return 0, nil, err
			}
		}
		out = append(out, s)
	}
	return equal, out, nil
}

func onlyRows(node string, n int64) []analyze.Only {
	if n == 0 {
		return nil
	}
	return []analyze.Only{{Why: "rows", Text: "only on " + node, Holds: []analyze.Count{{Noun: "row", N: uint64(n)}}}}
}

// rows adds the rows that differ, at most limit, all if limit is 0.
func (d *databases) rows(ctx context.Context, s *analyze.Section, table string, limit int) error {
	if limit == 0 {
		limit = math.MaxInt
	}
	found, err := database.DiffRows(ctx, d.pathA, d.pathB, table, limit)
	if err != nil {
		return err
	}
	for _, r := range found.Rows {
		a, b := named(found.Columns, r.A), named(found.Columns, r.B)
		switch r.Kind {
		case database.OnlyA:
			s.Facts.Add("row", a, "only on %s: %s", d.a, a)
		case database.OnlyB:
			s.Facts.Add("row", b, "only on %s: %s", d.b, b)
		default:
			s.Facts.Add("row", a, "%s: %s", d.a, a)
			s.Facts.Add("row", b, "%s: %s", d.b, b)
		}
	}
	if found.More {
		s.Facts.Add("more", true, "and more (--limit)")
	}
	return nil
}

// named joins the values of a row, written as in SQL, with the names of its
// columns.
func named(columns []string, row []any) string {
	var parts []string
	for i, value := range row {
		text := fmt.Sprint(value)
		switch v := value.(type) {
		case nil:
			text = "NULL"
		case string:
			text = "'" + strings.ReplaceAll(v, "'", "''") + "'"
		case []byte:
			text = "x'" + hex.EncodeToString(v) + "'"
		}
		if r := []rune(text); len(r) > shownValue {
			text = fmt.Sprintf("%s… (%d characters)", string(r[:shownValue]), len(r))
		}
		parts = append(parts, columns[i]+"="+text)
	}
	return strings.Join(parts, ", ")
}
