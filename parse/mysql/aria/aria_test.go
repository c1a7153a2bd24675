package aria_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/mysql/aria"
)

// sample returns a file that MariaDB 10.11 wrote for:
//
//	CREATE TABLE t (id INT NOT NULL, c CHAR(9), v VARCHAR(300), b LONGBLOB) ENGINE=Aria CHARSET latin1;
//	INSERT INTO t VALUES (1, 'c', '', NULL), (2, 'gone', 'gone', 'gone'), (3, NULL, REPEAT('v', 300), REPEAT('b', 20000));
//	DELETE FROM t WHERE id = 2
func sample(t testing.TB, ending string) []byte {
	return fixtures.Gunzip(t, "testdata/t."+ending+".gz")
}

func read(index, data []byte) (rows [][][]byte, err error) {
	table, err := aria.ReadHeader(index)
	if err != nil {
		return nil, err
	}
	err = table.Each(bytes.NewReader(data), int64(len(data)), func(row [][]byte) { rows = append(rows, row) })
	return rows, err
}

func TestRows(t *testing.T) {
	data := sample(t, "MAD")
	rows, err := read(sample(t, "MAI"), data)
	require.NoError(t, err)
	assert.Equal(t, [][][]byte{
		{{1, 0, 0, 0}, []byte("c"), {}, nil},
		{{3, 0, 0, 0}, nil, bytes.Repeat([]byte("v"), 300), bytes.Repeat([]byte("b"), 20000)},
	}, rows)

	data[bytes.Index(data, bytes.Repeat([]byte("b"), 8000))]++
	rows, err = read(sample(t, "MAI"), data)
	assert.ErrorContains(t, err, "checksum")
	assert.Len(t, rows, 1)
}

// FuzzRows changes the header, or the first page with rows, whose checksum it replaces by the marker for none.
func FuzzRows(f *testing.F) {
	const pageSize = 8192
	index := sample(f, "MAI")
	data := sample(f, "MAD")
	copy(data[2*pageSize-4:], "\xff\xff\xff\xff")
	f.Add(true, uint16(12), []byte{0xff})
	f.Add(false, uint16(12), []byte{0x80, 0xff})
	f.Fuzz(func(_ *testing.T, isHeader bool, at uint16, damage []byte) {
		index, data := bytes.Clone(index), bytes.Clone(data)
		if isHeader {
			copy(index[at%1024:], damage)
		} else {
			copy(data[pageSize+at%pageSize:], damage)
		}
		_, _ = read(index, data)
	})
}
