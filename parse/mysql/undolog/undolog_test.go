package undolog_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/undolog"
)

// update is change 300 of table 18, with a key, an old value, a NULL and a virtual column.
const update = "\x00\x00\x0c\x81\x2c\x12\x20" + "\x00\x00\x00\x00\x09" + "\xe0\x80\x00\x00\x00\x00\x00\x00" + "\x01k" +
	"\x03" + "\x03\x02ab" + "\x04\xf0\xff\xff\xff\xff" + "\x83\xff\xf1\x00\x03\x00\x01o\x01n"

func TestParse(t *testing.T) {
	v, err := undolog.Parse([]byte(update), 0, 1)
	require.NoError(t, err)
	fields := []undolog.Field{{Position: 3, Bytes: []byte("ab")}, {Position: 4}}
	assert.Equal(t, undolog.Version{Number: 300, IsDeleted: true, Transaction: 9, Previous: 1 << 55, Fields: fields}, v)
	for end := range len(update) {
		_, err := undolog.Parse([]byte(update[:end]), 0, 1)
		assert.ErrorIs(t, err, undolog.ErrMalformed, end)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(update))
	f.Add([]byte("\x00\x07\x0f\x00\x12\x00\x00"))
	f.Fuzz(func(t *testing.T, page []byte) {
		v, _ := undolog.Parse(page, 0, 1)
		assert.LessOrEqual(t, len(v.Fields), len(page))
		assert.LessOrEqual(t, len(undolog.EmptiedTables(page, 0, len(page))), len(page))
	})
}
