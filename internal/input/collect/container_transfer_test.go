package collect

import (
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures"
)

// A growingVolume has larger files at each listing.
type growingVolume struct{ fstest.MapFS }

func (v growingVolume) ReadDir(name string) ([]fs.DirEntry, error) {
	for _, file := range v.MapFS {
		file.Data = make([]byte, len(file.Data)+1<<20)
	}
	return v.MapFS.ReadDir(name)
}

func TestGrowingVolumeShowsATransfer(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	const started = "2026-03-01  4:00:00 0 [Note] Starting MariaDB 11.8.9-MariaDB source revision 1 as process 7\n"
	const joiner = started + "2026-03-01  4:00:01 0 [Note] WSREP: Shifting PRIMARY -> JOINER (TO: 9)\n"
	receives := func(log, file string) bool {
		return (&Container{Running: true, Log: []byte(log)}).SampleTransfer(growingVolume{fstest.MapFS{file: {}}}).IsConnected()
	}
	assert.True(t, receives(joiner, "ibdata1"))
	assert.False(t, receives(joiner, "gcache.page.000000"))
	assert.False(t, receives(started, "ibdata1"))
}
