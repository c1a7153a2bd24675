// Package picture draws the histories of a cluster's nodes in characters: one
// row a node, all over one axis of indexes or seqnos. It can be read without
// color and in plain ASCII.
package picture

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/escape"
)

// A Chart is a drawing of Width cells, all of the same size.
type Chart struct {
	Width   int
	Labels  string // the numbers over the ticks
	Ticks   string // the axis
	Rows    []Row
	Legend  []Key // the signs that occur, in drawing order
	ToScale bool  // every cell stands for the same number of entries

	axis    axis
	numbers []uint64 // that deserve a place on the axis, most important first
}

// A Row is the history of one node.
type Row struct {
	Node   string
	Cells  string  // one sign a cell, a blank where the node has nothing
	Blocks []Block // the same as geometry, in drawing order
}

// A Block is adjoining stretches of one mark. Those that would fall into the
// same cells are one, so that a row has at most as many as cells of each mark.
type Block struct {
	Key
	Cell, Cells int
	First, Last uint64 // index or seqno, both inclusive
}

// A Key explains a sign.
type Key struct {
	Sign    byte
	Mark    analyze.Mark
	Meaning string
}

// A Tick is a number on the axis.
type Tick struct {
	Percent int // of the width
	Index   uint64
	cell    int
}

// end is the mark of the last index of a snapshot, drawn over the entries.
const end analyze.Mark = "snapshot-end"

// keys returns all signs. A later one is drawn over an earlier one.
func keys() []Key {
	return []Key{
		{'.', analyze.MarkSnapshot, "in the snapshot"},
		{'=', analyze.MarkStored, "closed"},
		{'~', analyze.MarkOpen, "open"},
		{'#', analyze.MarkCommitted, "committed"},
		{'c', analyze.MarkCache, "cache"},
		{'S', end, "snapshot"},
		{'+', analyze.MarkReceived, "received, not committed"},
		{'?', analyze.MarkUncommitted, "never committed"},
		{'!', analyze.MarkDiscarded, "dropped at startup"},
		{'_', analyze.MarkGap, "gap"},
		{'x', analyze.MarkDamage, "damage"},
		{'Y', analyze.MarkForked, "diverged: content differs"},
		{'A', analyze.MarkArtificial, "written by a recovery tool"},
		{'-', givenUp, "given up by the plan"},
	}
}

// run is a stretch with an exclusive end.
type run struct {
	key      int
	from, to uint64
}

// Draw draws the histories of nodes in rows of at most width cells. ok is
// false if no node has anything to show.
func Draw(nodes []*analyze.Node, width int) (chart Chart, ok bool) {
	rows := make([][]run, len(nodes))
	var cuts []uint64
	for i, n := range nodes {
		rows[i] = runs(n.Picture)
		for _, r := range rows[i] {
			cuts = append(cuts, r.from, r.to)
		}
	}
	if len(cuts) == 0 || width < 1 {
		return Chart{}, false
	}
	slices.Sort(cuts)
	a := newAxis(slices.Compact(cuts), width)
	chart = Chart{Width: a.cells, ToScale: a.toScale, axis: a, numbers: remarkable(rows)}
	chart.Labels, chart.Ticks = a.ruler(chart.numbers)
	seen := map[int]bool{}
	for i, n := range nodes {
		row := Row{Node: n.Name}
		cells := []byte(strings.Repeat(" ", a.cells))
		for _, r := range rows[i] {
			seen[r.key] = true
			from, to := a.cell(r.from), a.cell(r.to-1)
			for c := from; c <= to; c++ {
				cells[c] = keys()[r.key].Sign
			}
			if k := len(row.Blocks) - 1; k >= 0 && row.Blocks[k].Key == keys()[r.key] && from < row.Blocks[k].Cell+row.Blocks[k].Cells {
				last := &row.Blocks[k]
				last.Cells, last.Last = max(last.Cells, to+1-last.Cell), max(last.Last, r.to-1)
				continue
			}
			row.Blocks = append(row.Blocks, Block{keys()[r.key], from, to + 1 - from, r.from, r.to - 1})
		}
		row.Cells = strings.TrimRight(string(cells), " ")
		chart.Rows = append(chart.Rows, row)
	}
	for i, key := range keys() {
		if seen[i] {
			chart.Legend = append(chart.Legend, key)
		}
	}
	return chart, true
}

// Numbers returns the numbers for an axis on which they need the share apart of
// the whole between them.
func (c *Chart) Numbers(apart float64) []Tick {
	var out []Tick
	for _, index := range c.numbers {
		cell := c.axis.cell(index)
		near := func(t Tick) bool { return float64(max(t.cell-cell, cell-t.cell)) < apart*float64(c.Width) }
		if !slices.ContainsFunc(out, near) {
			out = append(out, Tick{cell * 100 / c.Width, index, cell})
		}
	}
	slices.SortFunc(out, func(x, y Tick) int { return x.cell - y.cell })
	return out
}

// Lines returns the whole drawing as text, with the names of the nodes, cut
// to maxName cells, in front of the rows.
func (c *Chart) Lines(maxName int) []string {
	names, column := make([]string, len(c.Rows)), 0
	for i, row := range c.Rows {
		names[i] = displaywidth.TruncateString(escape.Text(row.Node), maxName, "...")
		column = max(column, displaywidth.String(names[i])+2)
	}
	lines := []string{strings.Repeat(" ", column) + c.Labels, strings.Repeat(" ", column) + c.Ticks}
	for i, row := range c.Rows {
		cells := cmp.Or(row.Cells, "empty")
		lines = append(lines, names[i]+strings.Repeat(" ", column-displaywidth.String(names[i]))+cells)
	}
	for _, key := range c.Legend {
		lines = append(lines, fmt.Sprintf("%*s%c %s", column, "", key.Sign, key.Meaning))
	}
	return lines
}

// runs returns the stretches of a node in drawing order, adjoining ones of the
// same mark as one.
func runs(picture []analyze.Stretch) []run {
	var out []run
	for _, s := range picture {
		key := slices.IndexFunc(keys(), func(k Key) bool { return k.Mark == s.Mark })
		if key < 0 || s.Last < s.First {
			continue
		}
		first, last := s.First, s.Last
		if last == math.MaxUint64 { // the exclusive end must be a number too
			last--
			first = min(first, last)
		}
		out = append(out, run{key, first, last + 1})
		if s.Mark == analyze.MarkSnapshot {
			mark := slices.IndexFunc(keys(), func(k Key) bool { return k.Mark == end })
			out = append(out, run{mark, last, last + 1})
		}
	}
	slices.SortFunc(out, func(a, b run) int {
		return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to))
	})
	merged := out[:0]
	for _, r := range out {
		if n := len(merged); n > 0 && merged[n-1].key == r.key && r.from <= merged[n-1].to {
			merged[n-1].to = max(merged[n-1].to, r.to)
			continue
		}
		merged = append(merged, r)
	}
	return merged
}

// remarkable returns the indexes that deserve a number on the axis, most
// important first: the two ends, where each node ends, then the bounds of
// what is drawn over plain entries.
func remarkable(rows [][]run) []uint64 {
	lowest, highest := uint64(math.MaxUint64), uint64(0)
	var ends, bounds []uint64
	plain := slices.IndexFunc(keys(), func(k Key) bool { return k.Mark == analyze.MarkCache })
	for _, row := range rows {
		last := uint64(0)
		for _, r := range row {
			lowest, highest, last = min(lowest, r.from), max(highest, r.to-1), max(last, r.to-1)
			if r.key > plain {
				bounds = append(bounds, r.from, r.to-1)
			}
		}
		if len(row) > 0 {
			ends = append(ends, last)
		}
	}
	slices.Sort(ends)
	slices.Reverse(ends)
	slices.Sort(bounds)
	return append(append([]uint64{lowest, highest}, ends...), bounds...)
}
