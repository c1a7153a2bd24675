package prose_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/prose"
)

func TestWords(t *testing.T) {
	assert.Equal(t, "1 entry", prose.Count(1, "entry"))
	assert.Equal(t, "0 entries", prose.Count(uint64(0), "entry"))
	assert.Equal(t, "2 nodes", prose.Count(2, "node"))
	assert.Equal(t, "3 days", prose.Count(3, "day"))
	assert.Equal(t, "2 batches", prose.Count(2, "batch"))

	assert.Empty(t, prose.Join(nil))
	assert.Equal(t, "a", prose.Join([]string{"a"}))
	assert.Equal(t, "a and b", prose.Join([]string{"a", "b"}))
	assert.Equal(t, "a, b and c", prose.Join([]string{"a", "b", "c"}))

	assert.Equal(t, "was", prose.Verb(1, "was", "were"))
	assert.Equal(t, "were", prose.Verb(0, "was", "were"))

	assert.Equal(t, "index 7", prose.Range("index", 7, 7))
	assert.Equal(t, "indexes 7 to 9", prose.Range("index", 7, 9))

	assert.Equal(t, "seqno 7", prose.Places("seqno", []uint64{7}))
	assert.Equal(t, "seqnos 7 to 9", prose.Places("seqno", []uint64{7, 8, 9}))
	assert.Equal(t, "entries 1, 3 to 4, 9", prose.Places("entry", []uint64{1, 3, 4, 9}))
	assert.Equal(t, "seqnos 1, 3, 5, 7, 9, 11, 13, 15, and more (9 in all)", prose.Places("seqno", []uint64{1, 3, 5, 7, 9, 11, 13, 15, 17}))

	assert.Equal(t, "seqno 7", prose.Place(0, 7))
	assert.Equal(t, "term 3, entry 7", prose.Place(3, 7))

	assert.Equal(t, "Étage", prose.Sentence("étage"))
	assert.Equal(t, "grastate.dat is missing", prose.Sentence("grastate.dat is missing"))
	assert.Equal(t, "Done. x", prose.Sentence("done. x"))
	assert.Empty(t, prose.Sentence(""))
}
