package ondisk

import (
	"bytes"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
)

// The files are of MariaDB 10.11.19. Seqno 5 is an INSERT into t.a, and 6 to 8 are NEXTVAL(t.`s-1`).
func TestOnlyWritesWithoutAPositionAreAnUnrecordedEnd(t *testing.T) {
	ring := fixtures.Gunzip(t, "testdata/nextval.cache.gz")
	sequence, table := fixtures.Gunzip(t, "testdata/sequence.frm.gz"), fixtures.Gunzip(t, "testdata/table.frm.gz")
	for name, tt := range map[string]struct {
		engine     Engine
		definition []byte
		want       bool
	}{
		"only NEXTVAL follows": {Engine{Seqno: 5, Clean: true}, sequence, true},
		"an INSERT follows":    {Engine{Seqno: 4, Clean: true}, sequence, false},
		"nothing follows":      {Engine{Seqno: 8, Clean: true}, sequence, false},
		"an ordinary table":    {Engine{Seqno: 5, Clean: true}, table, false},
		"an empty definition":  {Engine{Seqno: 5, Clean: true}, nil, false},
		"a crash":              {Engine{Seqno: 5}, sequence, false},
	} {
		cache, err := ReadCache(bytes.NewReader(ring), "galera.cache", int64(len(ring)))
		require.NoError(t, err)

		m := readerOfFiles(t, fstest.MapFS{"t/a.frm": {Data: table}, "t/s@002d1.frm": {Data: tt.definition}})
		m.Cache, m.Engine = cache, &tt.engine
		m.findUnrecordedEnd()
		assert.Equal(t, tt.want, cache.HasUnrecordedEnd, name)
	}
}

func readerOfFiles(t *testing.T, files fstest.MapFS) *Reader {
	t.Helper()
	tree, err := analyze.NewTree(t.Context(), files)
	require.NoError(t, err)
	return NewReader(&Directory{Data: ".", Tree: tree}, files)
}
