package ddllog

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

const testBlock = 256

func entry(kind byte, next uint32, fields ...string) []byte {
	b := make([]byte, 56, testBlock)
	b[0] = kind
	binary.LittleEndian.PutUint32(b[offNext:], next)
	for _, f := range fields {
		b = append(append(binary.LittleEndian.AppendUint16(b, uint16(len(f))), f...), 0)
	}
	return b[:testBlock]
}

func logOf(entries ...[]byte) []byte {
	header := append(make([]byte, 0, testBlock), magic+"\x00\x01\x38\x00"...)
	return append(header[:testBlock], slices.Concat(entries...)...)
}

func TestPending(t *testing.T) {
	const finished = 3
	rename := entry(actionEntry, 0, "InnoDB", "shop", "new", "InnoDB", "old-shop", "orders")
	renamed := []Target{{Database: "shop", Table: "new"}, {Database: "old-shop", Table: "orders"}}
	for name, tt := range map[string]struct {
		log  []byte
		want []Target
	}{
		"rename":             {logOf(entry(executeEntry, 2), rename), renamed},
		"finished statement": {logOf(entry(finished, 2), rename), nil},
		"finished step":      {logOf(entry(executeEntry, 3), rename, entry(finished, 2, "", "a", "b")), renamed},
		"partition": {
			logOf(entry(executeEntry, 2), entry(actionEntry, 0, "InnoDB", "", "./shop/t#P#p0")),
			[]Target{{Database: "shop", Table: "t#P#p0", Encoded: true}},
		},
		"database": {
			logOf(entry(executeEntry, 2), entry(actionEntry, 0, "", "a-b", "", "", "", "", "./a@002db/")),
			[]Target{{Database: "a@002db", Encoded: true}},
		},
		"cycle":          {logOf(entry(executeEntry, 2), entry(actionEntry, 2, "", "a", "b")), []Target{{Database: "a", Table: "b"}}},
		"beyond the end": {logOf(entry(executeEntry, 1<<31)), nil},
		"another format": {make([]byte, 3*testBlock), nil},
	} {
		t.Run(name, func(t *testing.T) { assert.Equal(t, tt.want, Pending(tt.log)) })
	}
}

func TestCompletedAlters(t *testing.T) {
	with := func(b []byte, offset int, value byte) []byte {
		b = slices.Clone(b)
		b[offset] = value
		return b
	}
	alter := with(entry(actionEntry, 0, "InnoDB", "shop", "#sql-alter-1-2", "InnoDB", "shop", "orders", "./shop/#sql-alter-1-2"), offAction, alterAction)
	query := with(entry(actionEntry, 1), offAction, queryAction)
	failed := entry(ignoredEntry, 2)
	succeeded := with(failed, offXID, 7)
	plain := []Alter{{Table: "orders", Temporary: "shop/#sql-alter-1-2", IsPlain: true}}
	other := []Alter{{Table: "orders", Temporary: "shop/#sql-alter-1-2"}}
	for name, tt := range map[string]struct {
		log  []byte
		want []Alter
	}{
		"succeeded":              {logOf(alter, query, succeeded), plain},
		"failed":                 {logOf(alter, query, failed), nil},
		"unfinished":             {logOf(alter, query, with(succeeded, 0, executeEntry)), nil},
		"with a rename":          {logOf(with(alter, offFlags, 1), query, succeeded), other},
		"reused by a failed one": {logOf(alter, query, succeeded, failed), other},
		"cycle":                  {logOf(query, query, succeeded), nil},
	} {
		assert.Equal(t, tt.want, CompletedAlters(tt.log), name)
		assert.Equal(t, name == "unfinished", HasPending(tt.log), name)
	}
}

func FuzzPending(f *testing.F) {
	f.Add(logOf(entry(executeEntry, 2), entry(actionEntry, 0, "InnoDB", "shop", "new", "InnoDB", "shop", "orders", "./shop/#sql-1")))
	f.Fuzz(func(t *testing.T, log []byte) {
		assert.LessOrEqual(t, len(Pending(log)), len(log))
		assert.LessOrEqual(t, len(CompletedAlters(log)), len(log))
	})
}
