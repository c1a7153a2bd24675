package sqlite

import (
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Each check registers a file system in SQLite's global list.
func TestConcurrentChecksSeeTheirOwnPages(t *testing.T) {
	intact := sample(t, "types.db")
	zeroed := slices.Clone(intact)
	clear(zeroed[512:1024])

	var checks sync.WaitGroup
	for range 8 {
		checks.Go(func() {
			for range 25 {
				assert.NoError(t, CheckIntegrity(t.Context(), NewImage(512, nil), ImageOf(intact).Writes, MaxSize))
				assert.ErrorIs(t, CheckIntegrity(t.Context(), NewImage(512, nil), ImageOf(zeroed).Writes, MaxSize), ErrMalformed)
			}
		})
	}
	checks.Wait()
}
