package btree_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/mysql/btree"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A forged tablespace has changed pages that pass for intact. They also serve as its undo log.
type forged struct {
	*innodb.Tablespace
	content        []byte
	areUncommitted bool
}

func (f forged) Read(number uint32, page []byte) error {
	if at := int64(number) * int64(len(page)); at < int64(len(f.content)) {
		copy(page, f.content[at:])
		return nil
	}
	return errors.New("no such page")
}

func (f forged) IsUncommitted(uint64) bool { return f.areUncommitted }

func (f forged) UndoPage(_ int, number uint32) ([]byte, error) {
	page := make([]byte, f.Format().Physical)
	return page, f.Read(number, page)
}

func stored(t testing.TB, name string) forged {
	content := fixtures.Gunzip(t, "../../../fixtures/tablespaces/"+name+".ibd.gz")
	space, err := new(innodb.Snapshot).Tablespace(innodb.File{At: bytes.NewReader(content), Size: int64(len(content))}, innodb.NoID)
	require.NoError(t, err)
	return forged{Tablespace: space, content: bytes.Clone(content)}
}

func readAll(t testing.TB, space forged, isMySQL bool) (rows, failures int) {
	x, err := btree.Open(t.Context(), space, space, btree.Layout{
		Root: 3, Key: []btree.Field{{FixedSize: 4}}, IsMySQL: isMySQL,
		Rest: []btree.Field{{Column: 1, IsNullable: true, IsLong: true}, {Column: 2, IsNullable: true, IsLong: true}},
	})
	if err != nil {
		return 0, 1
	}
	r, seen := x.NewReader(), map[uint32]bool{}
	require.NoError(t, x.Leaves(func(number uint32) bool {
		require.False(t, seen[number], "leaf %d is visited twice", number)
		seen[number] = true
		leaf, err := r.Leaf(number)
		for i := range leaf {
			if rowErr := r.Complete(&leaf[i]); rowErr == nil {
				rows++
			} else {
				failures++
			}
		}
		if err != nil {
			failures++
		}
		return true
	}))
	return rows, failures
}

// FuzzIndex applies edits of a page number, an offset and a byte.
func FuzzIndex(f *testing.F) {
	spaces := []forged{stored(f, "dynamic"), stored(f, "redundant"), stored(f, "compressed"), stored(f, "instant")}
	r := rand.New(rand.NewPCG(1, 1))
	for variant := range 256 {
		var edits []byte
		for range 1 + r.IntN(30) {
			edits = append(edits, byte(3+r.IntN(1+r.IntN(30))), byte(r.IntN(2)*r.IntN(16)), byte(r.Uint32()), byte(r.IntN(1+r.IntN(256))))
		}
		f.Add(byte(variant), edits)
	}
	f.Fuzz(func(t *testing.T, variant byte, edits []byte) {
		space := spaces[variant&3]
		space.content, space.areUncommitted = bytes.Clone(space.content), variant&4 != 0
		for ; len(edits) >= 4; edits = edits[4:] {
			space.content[(int(edits[0])*space.Format().Physical+int(binary.BigEndian.Uint16(edits[1:])))%len(space.content)] = edits[3]
		}
		readAll(t, space, variant&8 != 0)
	})
}

func TestCycles(t *testing.T) {
	const size, index, blob = 4096, 17855, 10
	for name, tt := range map[string]struct {
		kind     uint16
		edit     func(page []byte)
		rows     int
		failures bool
	}{
		"the root is its own child, and leaves follow themselves": {index, func(p []byte) {
			if copy(p[12:16], p[4:]); p[65] == 1 {
				copy(p[99+binary.BigEndian.Uint16(p[97:])+4:], p[4:8])
			}
		}, 600, false},
		"a record follows itself":           {index, func(p []byte) { clear(p[97+binary.BigEndian.Uint16(p[97:]):][:2]) }, 0, true},
		"a value continues on its own page": {blob, func(p []byte) { copy(p[42:46], p[4:]) }, 594, true},
		"a part is longer than its page":    {blob, func(p []byte) { p[38] = 0xff }, 594, true},
	} {
		space := stored(t, "dynamic")
		for at := 0; at < len(space.content); at += size {
			if binary.BigEndian.Uint16(space.content[at+24:]) == tt.kind {
				tt.edit(space.content[at:][:size])
			}
		}
		rows, failures := readAll(t, space, false)
		assert.Equal(t, tt.rows, rows, name)
		assert.Equal(t, tt.failures, failures > 0, name)
	}
}
