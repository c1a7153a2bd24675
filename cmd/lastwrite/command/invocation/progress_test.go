package invocation

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// A count is a progress that only counts.
type count struct{ read, started, ended int64 }

func (c *count) Start(int64) { c.started++ }
func (c *count) Add(n int64) { c.read += n }
func (c *count) Done()       { c.ended++ }

// TestTextsShowProgress: a pasted log may have gigabytes.
func TestTextsShowProgress(t *testing.T) {
	file := filepath.Join(t.TempDir(), "error.log")
	line := "2026-11-21 23:51:00 0 [Note] WSREP: Shifting SYNCED -> OPEN\n"
	require.NoError(t, os.WriteFile(file, []byte(strings.Repeat(line, 1000)), 0o600))
	shown := &count{}
	list, err := pathlist.Open(t.Context(), []pathlist.Path{{Path: filepath.Dir(file)}}, pathlist.Options{Progress: func(int) source.Progress { return shown }})
	require.NoError(t, err)
	defer list.Close()
	_, err = pipeline.Run(context.Background(), []analyze.Source{list.Inputs[0]}, systems.All(), analyze.Options{})
	require.NoError(t, err)
	assert.Equal(t, int64(1000*len(line)), shown.read)
	assert.Equal(t, shown.started, shown.ended)
}

func TestNth(t *testing.T) {
	assert.Equal(t, "reading", nth("reading", 1, 1))
	assert.Equal(t, "reading 2 of 3", nth("reading", 2, 3))
}
