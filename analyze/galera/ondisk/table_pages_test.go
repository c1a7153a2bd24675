package ondisk

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestPartitionListChecksum(t *testing.T) {
	var list []byte
	for _, word := range []uint32{5, 5 ^ 1 ^ 12 ^ 3, 1, 12, 3} {
		list = binary.LittleEndian.AppendUint32(list, word)
	}
	assert.True(t, isPartitionList(list))
	assert.False(t, isPartitionList(list[:16]))
	list[13] ^= 1
	assert.False(t, isPartitionList(list))
}

func TestBlankPagesThatTheLogExplains(t *testing.T) {
	for name, tt := range map[string]struct {
		engine             Engine
		damaged, undecided int
	}{
		"the log has nothing":       {Engine{}, 3, 0},
		"it initializes one":        {Engine{Made: map[pageID]bool{{7, 11}: true}}, 2, 0},
		"it creates the tablespace": {Engine{Made: map[pageID]bool{{7, 0}: true}}, 0, 0},
		"it is encrypted":           {Engine{Doubts: []Doubt{{string(innodb.LogEncrypted), parse.Span{}}}}, 0, 1},
	} {
		result := innodb.Result{File: table, Space: innodb.Space{ID: 7, Physical: pageBytes}, Blank: []innodb.PageRun{{First: 10, Count: 3}}}
		m := &Directory{Pages: []Tablespace{NewTablespace(result)}, Evidence: Evidence{Engine: &tt.engine}}
		m.countBlank(&m.Pages[0])
		assert.EqualValues(t, tt.damaged, m.Pages[0].Check.Damaged, name)
		assert.Len(t, m.undecidedBlank(), tt.undecided, name)
	}
}
