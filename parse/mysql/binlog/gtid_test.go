package binlog

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

func FuzzGTIDSets(f *testing.F) {
	f.Add([]byte("aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:5-9:1-4:11,bbbbbbbb-bbbb-bbbb-bbbb-bbbbbbbbbbbb:1"))
	f.Add(slices.Concat([]byte{1, 7: 0}, make([]byte, 16), []byte{1, 7: 0}, []byte{1, 7: 0}, []byte{9, 7: 0}))
	f.Fuzz(func(t *testing.T, data []byte) {
		ParseGTIDList(data)
		ParseGTIDState(string(data))
		ParsePreviousGTIDs(data)
		set := ParseGTIDSet(string(data))
		assert.True(t, set.Includes(set))
	})
}
