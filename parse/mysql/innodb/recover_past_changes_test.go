package innodb

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPastAgreesWithMap compares the list of changes with a map from which pages are deleted at once.
func TestPastAgreesWithMap(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		p, want, lsn := new(past), map[pageID]uint64{}, uint64(1)
		for range 120 {
			id := pageID{random.Uint32N(3), random.Uint32N(12)}
			switch n := random.IntN(100); {
			case n < 80:
				lsn += random.Uint64N(2) // a mini-transaction can change several pages
				p.changed(id, lsn)
				want[id] = lsn
			case n < 93:
				p.forget(id)
				delete(want, id)
			case n < 97:
				p.forgetFrom(id)
				maps.DeleteFunc(want, func(other pageID, _ uint64) bool { return other.space == id.space && other.number >= id.number })
			case n < 99:
				p.dropForgotten()
			default:
				p.forgetChanges()
				clear(want)
			}
		}
		overwritten := random.Uint64N(lsn)
		p.forgetUpTo(overwritten)
		maps.DeleteFunc(want, func(_ pageID, end uint64) bool { return end <= overwritten })
		require.Equal(t, want, p.lastChanges(func(pageID) bool { return true }), "seed %d", seed)

		newest := map[uint32][]PageLSN{}
		for id, end := range want {
			list := append(slices.Clone(newest[id.space]), PageLSN{id.number, end})
			slices.SortFunc(list, newestFirst)
			newest[id.space] = list[:min(len(list), maxWritten)]
		}
		require.Equal(t, newest, p.newestPages(), "seed %d", seed)
	}
}

func TestPastMemoryIsBounded(t *testing.T) {
	p := new(past)
	p.changed(pageID{1, 5}, 10)
	p.changed(pageID{2, 5}, 11)
	for number := range uint32(maxForgotten + 10) {
		p.forget(pageID{1, number})
		p.forgetFrom(pageID{3, number})
	}
	assert.Less(t, len(p.freed)+len(p.truncations), maxForgotten)
	assert.Equal(t, []pageChange{{pageID{2, 5}, 11}}, p.changes)
}
