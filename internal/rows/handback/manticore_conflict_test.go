package handback

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/manticore/searchlog"
)

func TestManticoreConflicts(t *testing.T) {
	on := func(table string, c searchlog.Change) *searchTransaction {
		return &searchTransaction{table: table, changes: []*searchlog.Change{&c}}
	}
	deletion := func(table string, id int64) *searchTransaction {
		return on(table, searchlog.Change{Deleted: []int64{id}})
	}
	truncation, conditional := on("t", searchlog.Change{Truncate: true}), on("t", searchlog.Change{Updates: []searchlog.Update{{Where: "a > 1"}}})
	for name, c := range map[string]struct {
		kept, lost *searchTransaction
		conflicts  bool
	}{
		"another document":      {deletion("t", 1), deletion("t", 2), false},
		"another table":         {deletion("u", 1), truncation, false},
		"the same document":     {deletion("t", 1), on("t", searchlog.Change{Documents: []searchlog.Document{{ID: 1}}}), true},
		"a lost truncation":     {deletion("t", 1), truncation, true},
		"a kept truncation":     {truncation, deletion("t", 1), true},
		"a condition":           {deletion("t", 1), conditional, true},
		"an undecoded kept one": {&searchTransaction{table: "s,t", problem: errors.ErrUnsupported}, deletion("t", 1), true},
	} {
		f := newDocumentSet()
		f.add(c.kept)
		assert.Equal(t, c.conflicts, f.overlaps(c.lost), name)
	}
}
