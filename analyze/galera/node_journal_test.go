package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// TestFailedTransfer: the donor's log says why, the joiner's only that.
func TestFailedTransfer(t *testing.T) {
	const failed = "2026-12-17 15:43:04 0 [Warning] WSREP: 0.0 (n1): State transfer to 2.0 (n3) failed: No message of desired type\n"
	log := func(text string) func(*state.Model) {
		return func(m *state.Model) {
			var history loghistory.History
			history.Set(loghistory.InMemory("error.log", []byte(text)), false)
			m.Log = ondisk.ReadErrorLogs(&history)
		}
	}
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	clusters := judged(t, analyze.Options{},
		node(t, "n1", 1, common).with(log("2026-12-17 15:43:04 5 [Warning] WSREP: Cert index preload first seqno 26 not found from gcache (min available: 27)\n"+failed)),
		node(t, "n2", 1, common).with(log(failed)))
	analyzetest.AssertFound(t, clusters, analyzetest.Want{ID: "LWG056", File: "error.log", Says: "no longer had seqno 26"})
	require.Len(t, clusters[0].Timeline, 1)
	assert.Equal(t, "fails as the donor for n3", clusters[0].Timeline[0].Text)
}

func TestALaterTransferEndsAFailedOne(t *testing.T) {
	const (
		failed = "2026-12-17 15:43:04 0 [Warning] WSREP: 0.0 (n1): State transfer to 2.0 (n3) failed: No message of desired type\n"
		done   = "2026-12-17 15:43:04 0 [Note] WSREP: 0.0 (n1): State transfer to 2.0 (n3) complete.\n"
		other  = "2026-12-17 15:43:04 0 [Note] WSREP: 0.0 (n1): State transfer to 1.0 (n2) complete.\n"
	)
	for text, isOpen := range map[string]bool{failed + done: false, done + failed: true, failed + done + failed: true, failed + other: true} {
		var history loghistory.History
		history.Set(loghistory.InMemory("error.log", []byte(text)), false)

		// n3 is absent, so only the log can tell.
		n1 := node(t, "n1", 1, members("n1", "n3"), writes("w", 20)).with(func(m *state.Model) { m.Log = ondisk.ReadErrorLogs(&history) })
		assert.Equal(t, isOpen, isAlarm(t, "LWG056", n1), text)
	}
}
