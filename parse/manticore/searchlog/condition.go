package searchlog

import (
	"math"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The kinds of filters (ESphFilter).
const (
	filterValues     = 0
	filterRange      = 1
	filterFloatRange = 2
	filterString     = 3
	filterNull       = 4
	filterStrings    = 6
)

// The flags of a filter (replication/serialize.cpp).
const (
	flagExclude = 1 << iota
	flagEqualMin
	flagEqualMax
	flagOpenLeft
	flagOpenRight
	flagIsNull
	flagCount = iota
)

// quantifierAll is SPH_MVAFUNC_ALL. Any other value selects ANY, which is the default.
const quantifierAll = 2

// A filter is one comparison of a condition.
type filter struct {
	attribute               string
	flags, kind, quantifier uint64
	low, high               uint64
	values                  []int64
	strings                 []string
}

func (f *filter) has(flag uint64) bool { return f.flags&flag != 0 }

// A treeNode is a filter, or joins two earlier nodes (sphinx.h FilterTreeItem_t). The last node is the root.
type treeNode struct {
	left, right, filter int32
	isOr                bool
}

// selection reads the condition of an UPDATE (replication/serialize.cpp SaveUpdate).
func (r *reader) selection() (ids []int64, where string) {
	match := r.text()
	var filters []filter
	for range r.repeat(r.fixed(4)) {
		f := filter{attribute: r.text(), flags: r.fixed(4), kind: r.fixed(1), quantifier: r.fixed(1), low: r.fixed(8), high: r.fixed(8)}
		f.values = integers(r.array(8), 8)
		for range r.repeat(r.fixed(4)) {
			f.strings = append(f.strings, r.text())
		}
		r.array(8) // external values, which are no longer used
		if f.attribute == "@id" {
			f.attribute = "id"
		}
		filters = append(filters, f)
	}
	var tree []treeNode
	for range r.repeat(r.fixed(4)) {
		tree = append(tree, treeNode{int32(r.fixed(4)), int32(r.fixed(4)), int32(r.fixed(4)), byte(r.fixed(4)) != 0})
	}
	if match == "" && len(filters) == 1 && filters[0].listsIDs() {
		return filters[0].values, ""
	}
	var terms []string
	switch {
	case strings.HasPrefix(strings.TrimSpace(match), "{"): // a query of the JSON API
		r.fail(errCondition)
	case match != "":
		terms = append(terms, "MATCH("+quote(match)+")")
	case len(filters) == 0:
		terms = append(terms, "id != 0") // UPDATE needs a condition
	}
	if len(filters) > 0 {
		terms = append(terms, r.condition(filters, tree))
	}
	return nil, strings.Join(terms, " AND ")
}

func (f *filter) listsIDs() bool {
	return f.attribute == "id" && f.kind == filterValues && !f.has(flagExclude) && len(f.values) > 0
}

// condition joins filters. Without a tree, all must hold.
func (r *reader) condition(filters []filter, tree []treeNode) string {
	terms := lists.Map(filters, func(f filter) string { return f.sql() })
	if slices.Contains(terms, "") || len(tree) > maxDepth {
		r.fail(errCondition)
		return ""
	}
	if len(tree) == 0 {
		return strings.Join(terms, " AND ")
	}
	useOnce := func(list []string, i int32) (term string) {
		if i < 0 || int(i) >= len(list) || list[i] == "" {
			r.fail(errCondition)
			return ""
		}
		term, list[i] = list[i], ""
		return term
	}
	var nodes []string
	for _, n := range tree {
		if n.filter >= 0 {
			nodes = append(nodes, useOnce(terms, n.filter))
		} else {
			nodes = append(nodes, "("+useOnce(nodes, n.left)+prose.Either(n.isOr, " OR ", " AND ")+useOnce(nodes, n.right)+")")
		}
	}
	return nodes[len(nodes)-1]
}

// sql returns "" for a filter that has no safe rendering, such as an expression or a user variable.
func (f *filter) sql() string {
	name, ok := columnName(f.attribute)
	if !ok {
		return ""
	}
	not := prose.If(f.has(flagExclude), " NOT")
	if f.quantifier != 0 { // the parser turns ANY(a) != 1 into "not ALL(a) = 1" (sphinxfilter.cpp FormatFilterQL)
		name = prose.Either(f.quantifier == quantifierAll != f.has(flagExclude), "ALL(", "ANY(") + name + ")"
	}
	switch {
	case f.kind == filterValues && len(f.values) > 0:
		return name + not + " IN " + literal(f.values)
	case f.kind == filterRange:
		return f.rangeSQL(name, int64(f.low), int64(f.high), int64(f.low) == math.MinInt64, int64(f.high) == math.MaxInt64)
	case f.quantifier != 0:
		return ""
	case f.kind == filterFloatRange:
		low, high := math.Float32frombits(uint32(f.low)), math.Float32frombits(uint32(f.high))
		return f.rangeSQL(name, low, high, low == -math.MaxFloat32, high == math.MaxFloat32)
	case f.kind == filterString && len(f.strings) == 1: // < and > are not replicated: peers test for equality too
		return name + prose.Either(f.has(flagExclude), " != ", " = ") + quote(f.strings[0])
	case f.kind == filterStrings && len(f.strings) > 0:
		return name + not + " IN (" + join(f.strings, quote) + ")"
	case f.kind == filterNull:
		return name + prose.Either(f.has(flagIsNull) != f.has(flagExclude), " IS NULL", " IS NOT NULL")
	}
	return ""
}

func (f *filter) rangeSQL(name string, low, high any, isLowest, isHighest bool) string {
	excludes := f.has(flagExclude)
	compare := func(operator, opposite string, equal uint64, bound any) string {
		return name + prose.Either(excludes, opposite, operator) + prose.Either(f.has(equal) != excludes, "= ", " ") + literal(bound)
	}
	above, below := compare(" >", " <", flagEqualMin, low), compare(" <", " >", flagEqualMax, high)
	switch {
	case isLowest || f.has(flagOpenLeft):
		return below
	case isHighest || f.has(flagOpenRight):
		return above
	case !excludes && f.has(flagEqualMin) && f.has(flagEqualMax):
		return name + " BETWEEN " + literal(low) + " AND " + literal(high)
	case f.quantifier != 0: // both bounds apply to the same element
		return ""
	}
	return "(" + above + prose.Either(excludes, " OR ", " AND ") + below + ")"
}
