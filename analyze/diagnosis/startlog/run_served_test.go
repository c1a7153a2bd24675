package startlog

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestLastServedRunSkipsFailedStarts(t *testing.T) {
	const start = " 0 [Note] Starting MariaDB 10.11.6-MariaDB source revision  as process 7\n"
	served := "2026-03-01 20:00:00" + start +
		"2026-03-01 20:00:05 0 [Note] WSREP: Synchronized with group, ready for connections\n" +
		"2026-03-01 21:29:59+00:00 [Note] [Entrypoint]: a line of the next start\n"
	failed := strings.Repeat("2026-03-01 21:30:00"+start+"2026-03-01 21:30:31 0 [ERROR] Aborting\n", 3)

	history, err := Read(strings.NewReader(served+failed), int64(len(served+failed)))
	require.NoError(t, err)
	run := history.Served()
	require.NotNil(t, run)
	assert.Equal(t, Running, run.State)
	assert.Equal(t, "20:00:05", run.Changed.Format(time.TimeOnly))

	history, err = Read(strings.NewReader(failed), int64(len(failed)))
	require.NoError(t, err)
	assert.Nil(t, history.Served())
}
