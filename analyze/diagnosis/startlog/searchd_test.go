package startlog

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSearchdOutsideItsCluster(t *testing.T) {
	const at = "[Tue Dec 29 03:00:00.000 2026] [7] "
	log := at + "starting daemon version '29.2.2' ...\n" + at + "WARNING: secondary library not loaded; secondary index(es) disabled\n" +
		at + "WARNING: '10.0.0.1:9312': query timed out\n" + at + "WARNING: no clusters to start\n" + at + "accepting connections\n"
	quotes := NewHistory("manticore", linesOf(t, "log", log)).Last().NewErrors
	require.NotEmpty(t, quotes)
	assert.Contains(t, quotes[0].Text, "query timed out")

	log += "Dec 29 03:00:09 n1 systemd[1]: manticore.service: Main process exited, code=killed, status=9/KILL\n"
	killed := NewHistory("manticore", linesOf(t, "log", log)).Last()
	assert.Equal(t, Signal, killed.EndedBy)
	assert.False(t, killed.Cause != nil && killed.Cause.Answer.ID == interventions[unitKilled].page("manticore").ID, "the kill ended no start")
}

func TestSearchdStopWithRemainingBinlogsIsNoCrash(t *testing.T) {
	const at = "[Tue Dec 29 03:00:00.000 2026] [7] "
	const exit = "Dec 29 03:00:09 n1 systemd[1]: manticore.service: Main process exited, code=exited, status=1/FAILURE\n"
	log := at + "starting daemon version '29.2.2' ...\n" + at + "accepting connections\n" + at + "caught SIGTERM, shutting down\n"
	assert.Equal(t, Crashed, NewHistory("manticore", linesOf(t, "log", log+exit)).Last().State)

	log += at + "WARNING: shutdown incomplete; table persistence errors or recovery binlogs remain\n"
	assert.Equal(t, Stopped, NewHistory("manticore", linesOf(t, "log", log+exit)).Last().State)
}
