package innodb

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var storedCounters = map[string]uint64{
	"":                     0,
	"\x02\x07":             7,
	"\x02\x82\xbc":         700,
	"\x02\xff\x81\x00\x05": 1<<40 + 5,
	"\x01\x01" + strings.Repeat("\x02", 12) + "\x02\x09": 9,
}

func TestUsedAutoIncrement(t *testing.T) {
	for metadata, want := range storedCounters {
		used, ok := UsedAutoIncrement([]byte(metadata))
		assert.True(t, ok, "%x", metadata)
		assert.Equal(t, want, used, "%x", metadata)
	}

	for _, malformed := range []string{"\x02", "\x02\x82", "\x03\x01", "\x01\x01\x00"} {
		_, ok := UsedAutoIncrement([]byte(malformed))
		assert.False(t, ok, "%x", malformed)
	}
}

func FuzzUsedAutoIncrement(f *testing.F) {
	for metadata := range storedCounters {
		f.Add([]byte(metadata))
	}
	f.Fuzz(func(t *testing.T, metadata []byte) {
		if used, ok := UsedAutoIncrement(metadata); ok {
			later, _ := UsedAutoIncrement(append(metadata, metadataAutoIncrement, 1))
			assert.Equal(t, max(used, 1), later)
		}
	})
}
