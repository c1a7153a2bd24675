package smartengine

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// Tables are the index ids of the raft tables. 0: not known.
type Tables struct {
	Info    uint32 // mysql.consensus_info
	Applier uint32 // mysql.consensus_applier_info
	Worker  uint32 // mysql.consensus_applier_worker
}

// A State is what the raft tables hold. Fields are nil without a row.
type State struct {
	Info    *wesql.Info
	Applier *Applier
	Highest uint64 // apply index of a worker
	// InfoAt and ApplierAt say where the rows are: the record of the WAL, or
	// the block of the extent.
	InfoAt    parse.Span
	ApplierAt parse.Span
}

// findTables knows the tables by their rows, which have recognisable keys and
// values: of several that look right the one with the lowest id.
func findTables(r rows, mayBe func(subtable uint32) bool) (t Tables) {
	for k, v := range r {
		if v.deleted || !mayBe(k.subtable) {
			continue
		}
		found := func(id *uint32, damage *parse.Damage, right bool) {
			if damage == nil && right && (*id == 0 || k.subtable < *id) {
				*id = k.subtable
			}
		}
		_, info := ParseInfo("", 0, v.value)
		_, applier := ParseApplier("", 0, v.value)
		_, worker := ParseWorker("", 0, v.value)
		found(&t.Info, info, k.line == infoLine)
		found(&t.Applier, applier, k.line == applierLine)
		found(&t.Worker, worker, k.line > 0)
	}
	return t
}

// state reads the rows of the tables. Damage is that of rows that do not decode.
func (t Tables) state(r rows) (s State, damage []parse.Damage) {
	order := func(a, b rowKey) int { return cmp.Or(cmp.Compare(a.subtable, b.subtable), cmp.Compare(a.line, b.line)) }
	for _, k := range slices.SortedFunc(maps.Keys(r), order) {
		v := r[k]
		if v.deleted || k.subtable == 0 {
			continue
		}
		var d *parse.Damage
		switch {
		case k == rowKey{t.Info, infoLine}:
			var row wesql.Info
			if row, d = ParseInfo(v.span.File, v.span.Offset, v.value); d == nil {
				s.Info, s.InfoAt = &row, v.span
			}
		case k == rowKey{t.Applier, applierLine}:
			var row Applier
			if row, d = ParseApplier(v.span.File, v.span.Offset, v.value); d == nil {
				s.Applier, s.ApplierAt = &row, v.span
			}
		case k.subtable == t.Worker:
			var index uint64
			if index, d = ParseWorker(v.span.File, v.span.Offset, v.value); d == nil {
				s.Highest = max(s.Highest, index)
			}
		}
		if d != nil {
			d.Offset, d.Length = v.span.Offset, v.span.Length
			damage = append(damage, *d)
		}
	}
	return s, damage
}
