package innodb_test

import (
	"encoding/binary"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestBlankEnd: the first page counts two extents after the last page with descriptors,
// which is older and knows one of them, with four pages in use.
func TestBlankEnd(t *testing.T) {
	const extent, limitAt, stateAt, bitsAt, allFree = 256, 50, 170, 174, 0x55
	for _, group := range []uint32{0, small} {
		table := redolog.NewSpace(9, small, int(group)+2*extent)
		binary.BigEndian.PutUint32(table.Page(0)[limitAt:], group+2*extent)
		table.Seal(0)
		if group > 0 {
			table.Start(group, uint16(innodb.TypeXDES), 1)
		}
		descriptors := table.Page(group)
		binary.BigEndian.PutUint32(descriptors[stateAt:], 2)
		for i := 1; i < extent/4; i++ {
			descriptors[bitsAt+i] = allFree
		}
		table.Seal(group)

		page, err := innodb.BlankEnd(file("t/a.ibd", table.Bytes))
		require.NoError(t, err)
		assert.Equal(t, &innodb.BlankPage{Space: 9, Number: group + 3, InUseAt: 1}, page)

		table.Start(group+3, 17855, 1)
		page, err = innodb.BlankEnd(file("t/a.ibd", table.Bytes))
		require.NoError(t, err)
		assert.Nil(t, page)
	}
}
