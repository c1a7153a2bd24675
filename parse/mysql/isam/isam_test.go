package isam

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The heads are those of tables of a suspended MariaDB 10.11; the lengths are those of their files.
var samples = map[string]State{
	"testdata/emptied.MAI": {IndexLength: 8192, Closed: true, Transactional: true},
	"testdata/written.MAI": {IndexLength: 8192, DataLength: 8192, Closed: true, Transactional: true},
	"testdata/written.MYI": {IndexLength: 2048, DataLength: 376, Closed: true},
}

func TestReadState(t *testing.T) {
	for name, want := range samples {
		head, err := os.ReadFile(name)
		require.NoError(t, err)
		got, ok := ReadState(head)
		assert.True(t, ok, name)
		assert.Equal(t, want.Transactional, got.Written.File == "aria_log.00000001", name)
		want.Written = got.Written
		assert.Equal(t, want, got, name)
	}
	_, ok := ReadState(make([]byte, HeadSize))
	assert.False(t, ok)
}

func TestReadCheckpoint(t *testing.T) {
	control, err := os.ReadFile("testdata/aria_log_control")
	require.NoError(t, err)
	got, ok := ReadCheckpoint(control)
	assert.True(t, ok)
	assert.Equal(t, Place{File: "aria_log.00000001", Page: 0x64000, Offset: got.Offset}, got, "the server printed: checkpoint page: (1,0x64000)")
}

func FuzzReadCheckpoint(f *testing.F) {
	control, err := os.ReadFile("testdata/aria_log_control")
	require.NoError(f, err)
	f.Add(control)
	f.Fuzz(func(t *testing.T, control []byte) {
		checkpoint, _ := ReadCheckpoint(control)
		assert.GreaterOrEqual(t, checkpoint.Page, int64(0))
	})
}

func FuzzReadState(f *testing.F) {
	for name := range samples {
		head, err := os.ReadFile(name)
		require.NoError(f, err)
		f.Add(head)
	}
	f.Fuzz(func(t *testing.T, head []byte) {
		if _, ok := ReadState(head); ok {
			assert.GreaterOrEqual(t, len(head), HeadSize)
		}
	})
}
