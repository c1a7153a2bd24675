package serverlog_test

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// TestLargeLog: a start in the middle of a large log is found at its offset and line, whatever surrounds it.
func TestLargeLog(t *testing.T) {
	for name, line := range map[string]string{
		"clients": "2026-03-01  4:30:00 9 [Warning] Aborted connection 9 to db: 'x' (Got an error reading communication packets)\n",
		"Galera":  "2026-03-01  4:30:00 0 [Note] WSREP: Member 1.0 (db2) synced with group.\n",
	} {
		t.Run(name, func(t *testing.T) {
			noise := bytes.Repeat([]byte(line), 5<<20/len(line))
			text := slices.Concat(noise, fixtures.Log(t, "no-quorum"), noise[:len(noise)/len(line)/4*len(line)])
			log, err := serverlog.Read(bytes.NewReader(text), "error.log")
			require.NoError(t, err)
			assert.EqualValues(t, bytes.Count(text, []byte("\n")), log.Lines)
			e, ok := log.LastOf(serverlog.Component)
			require.True(t, ok)
			assert.Contains(t, string(text[e.Offset:e.Offset+e.Length]), "New COMPONENT: primary = no")
			assert.EqualValues(t, bytes.Count(text[:e.Offset], []byte("\n"))+1, e.Line)

			short, err := serverlog.Condense(bytes.NewReader(text))
			require.NoError(t, err)
			assert.Less(t, len(short), 1<<20)
			assert.Contains(t, string(short), "New COMPONENT: primary = no")
			assert.True(t, bytes.HasSuffix(text, short[len(short)-200_000:]))
		})
	}
}
