package innodb

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestRecordsWithoutPageChange: an index build names its root page after that was flushed.
func TestRecordsWithoutPageChange(t *testing.T) {
	const space, page = 7, 4
	for kind, tt := range map[byte]struct {
		body    int
		changes bool
	}{logIndexLoad: {8, false}, logTruncate: {8, false}, logFileExtend: {16, false}, logInit: {0, true}} {
		p := new(past)
		logical{mysqlShapes}.note(&mtr{end: 100, records: append([]byte{kind | logSingle, space, page}, make([]byte, tt.body)...)}, p)
		assert.Equal(t, tt.changes, len(p.changes) > 0, "type %d", kind)
	}
}

func TestMinFileSize(t *testing.T) {
	assert.EqualValues(t, 32*2048, Space{Pages: 33, Physical: 2048}.MinFileSize())
	assert.EqualValues(t, 4*4096, Space{ID: 7, Pages: 5, Logical: 4096, Physical: 2048, Compressed: true}.MinFileSize())
	blank, _ := ReadSpace(make([]byte, 256))
	assert.Zero(t, blank.MinFileSize())
	assert.EqualValues(t, 33*16384, Space{Pages: 33, Physical: 16384}.MinFileSize())
}
