package logline

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestDatedStamp(t *testing.T) {
	noon := time.Date(2026, 2, 28, 12, 0, 5, 0, time.UTC)
	early := noon.Add(-8 * time.Hour)
	for line, want := range map[string]time.Time{
		"2026-02-28 12:00:05 0 [Note]":             noon,
		"2026-02-28T12:00:05.123Z 0 [Note]":        noon,
		"2026-02-28  4:00:05 0 [Note]":             early,
		"2026-02-28 4:00:05 0 [Note]":              early,
		"time=2026-02-28T04:00:05Z level=error":    early,
		"260228  4:00:05 [Note]":                   early,
		"Feb 28 04:00:05 db1 mariadbd[9]":          early.AddDate(-2026, 0, 0),
		"[Sat Feb 28 04:00:05.123 2026] [9] FATAL": early,
		"2026-02-30 12:00:05 0 [Note]":             {},
		"2026-02-28 24:00:05 0 [Note]":             {},
		"no time":                                  {},
	} {
		assert.Equal(t, want, DatedStamp([]byte(line)).Second(), line)
	}
}
