package handback

import (
	"context"
	"slices"
	"strings"
)

// A documentSet is the documents that transactions have touched.
type documentSet struct {
	ids         map[string]map[int64]bool // by table
	wholeTables map[string]bool
	isUnknown   bool // they may have touched any document of any table
}

func newDocumentSet() *documentSet {
	return &documentSet{ids: map[string]map[int64]bool{}, wholeTables: map[string]bool{}}
}

func (f *documentSet) add(t *searchTransaction) {
	if f.ids[t.table] == nil {
		f.ids[t.table] = map[int64]bool{}
	}
	if t.problem != nil {
		for table := range strings.SplitSeq(t.table, ",") { // ALTER CLUSTER can name several
			f.wholeTables[table] = true
		}
		return
	}
	for _, c := range t.changes {
		ids, wholeTable := c.IDs()
		f.wholeTables[t.table] = f.wholeTables[t.table] || wholeTable
		for _, id := range ids {
			f.ids[t.table][id] = true
		}
	}
}

// overlaps reports whether a transaction may touch a document of the set.
func (f *documentSet) overlaps(t *searchTransaction) bool {
	touched := f.ids[t.table]
	for _, c := range t.changes {
		ids, wholeTable := c.IDs()
		if wholeTable && len(touched) > 0 || slices.ContainsFunc(ids, func(id int64) bool { return touched[id] }) {
			return true
		}
	}
	return f.isUnknown || f.wholeTables[t.table]
}

// addSide adds all that a side has committed on its own.
func (f *documentSet) addSide(ctx context.Context, s *searchSide) error {
	source, err := s.committed(ctx)
	if err != nil {
		return err
	}
	gaps, err := source(ctx, func(t *searchTransaction) error {
		f.add(t)
		f.wholeTables[t.table] = f.wholeTables[t.table] || s.schema(t.table).HasUUIDs()
		return nil
	})
	f.isUnknown = f.isUnknown || len(gaps) > 0 || s.OpenStart
	return err
}
