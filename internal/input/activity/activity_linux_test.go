package activity

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/source"
)

func TestIsBeingWritten(t *testing.T) {
	f, err := os.Create(t.TempDir() + "/backup")
	require.NoError(t, err)
	job := exec.CommandContext(t.Context(), "sleep", "600")
	job.Stdout = f
	require.NoError(t, job.Start())
	require.NoError(t, f.Close())

	now := time.Now()
	isWrittenAfter := func(pause time.Duration, start time.Time) bool {
		require.NoError(t, os.Chtimes(f.Name(), now, now.Add(-pause)))
		return IsBeingWritten(t.Context(), f.Name(), start, new(source.ProcessScan))
	}
	assert.True(t, isWrittenAfter(time.Minute, now), "open")
	assert.False(t, isWrittenAfter(2*time.Hour, now), "hung")
	require.NoError(t, job.Process.Kill())
	require.Error(t, job.Wait())

	reader := exec.CommandContext(t.Context(), "sleep", "600")
	reader.Stdin, err = os.Open(f.Name())
	require.NoError(t, err)
	require.NoError(t, reader.Start())
	assert.False(t, isWrittenAfter(time.Minute, now), "ended")
	assert.True(t, isWrittenAfter(time.Minute, now.Add(-2*time.Minute)), "changed during the check")
}
