package startlog_test

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
)

const (
	started  = "2026-03-01  4:00:00 0 [Note] mariadbd (server 10.11.19-MariaDB) starting as process 1 ...\n"
	ready    = "2026-03-01  4:00:05 0 [Note] mariadbd: ready for connections.\n"
	stopped  = "2026-03-01  5:00:00 0 [Note] mariadbd: Shutdown complete\n"
	redo     = "2026-03-01  4:00:02 0 [ERROR] InnoDB: Upgrade after a crash is not supported. The redo log was created with MariaDB 10.6.19.\n"
	plugin   = "2026-03-01  4:00:02 0 [ERROR] Plugin 'InnoDB' init function returned error.\n"
	aborting = "2026-03-01  4:00:02 0 [ERROR] Aborting\n"
	client   = "2026-03-01  4:30:00 9 [Warning] Aborted connection 9 to db: 'x' (Got an error reading communication packets)\n"
)

func TestReadLog(t *testing.T) {
	tests := []struct {
		name, log string
		cause     string // beginning of the title
		line      int64
	}{
		{"the cause is before its consequences", started + redo + plugin + aborting, "The redo log was written by another version", 2},
		{"only the last start counts", started + redo + aborting + started + plugin + aborting, "InnoDB does not start", 5},
		{"killed while it served", started + ready + client, "", 0},
		{"stopped cleanly", started + ready + stopped, "", 0},
		{"an error long before the last one", started + ready + strings.Replace(redo, "4:00:02", "4:20:00", 1) + strings.Replace(aborting, "4:00:02", "4:50:00", 1), "The start failed", 4},
		{"of the journal", "Mar 01 04:00:02 host incusd[9]: time=\"2026-03-01T04:00:02Z\" level=error msg=\"Failed to start the daemon\" err=\"raft_start(): io: closed segment 1-2 is past last snapshot snapshot-1-1-1\"\n", "Entries are missing", 1},
		{"long lines and no end", strings.Repeat("x", 200_000) + "\n" + strings.TrimSuffix(redo, "\n"), "The redo log was written", 2},
		{"empty", "", "", 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			log, err := startlog.ReadLog(strings.NewReader(tt.log))
			require.NoError(t, err)
			if tt.cause == "" {
				assert.Nil(t, log.Cause)
				return
			}
			require.NotNil(t, log.Cause)
			assert.True(t, strings.HasPrefix(log.Cause.Answer.Title, tt.cause), log.Cause.Answer.Title)
			assert.Equal(t, tt.line, log.Cause.Line)
		})
	}
}

// TestLargeLog: what is told of a log does not depend on the parts that it is read in.
func TestLargeLog(t *testing.T) {
	const refused, refusals = "2026-03-01  4:30:00 9 [Warning] Access denied for user 'x'@'10.0.0.1' (using password: YES)\n", 50_000
	undated := strings.TrimPrefix(redo, "2026-03-01  4:00:02 0 ")
	log, err := startlog.ReadLog(strings.NewReader(started + ready + strings.Repeat(refused, refusals) + undated))
	require.NoError(t, err)
	assert.EqualValues(t, refusals+3, log.Lines)
	require.Len(t, log.Events, 4)
	assert.EqualValues(t, refusals, log.Events[2].Lines, "one run of lines")
	assert.EqualValues(t, 3, log.Events[2].Line)
	assert.EqualValues(t, refusals+3, log.Cause.Line)
	assert.Equal(t, "04:30:00", log.Cause.Time.Format(time.TimeOnly), "of the line before")
}

// TestUnreadableLog: what was read until an error counts.
func TestUnreadableLog(t *testing.T) {
	broken := errors.New("broken")
	log, err := startlog.ReadLog(io.MultiReader(strings.NewReader(started+redo), iotest.ErrReader(broken)))
	assert.ErrorIs(t, err, broken)
	require.NotNil(t, log.Cause)
	assert.EqualValues(t, 2, log.Cause.Line)
}
