package catalogue_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// TestWeSQLClassification: a word that both errors and notes contain does not decide the answer.
// The lines are the server's format strings with values filled in.
func TestWeSQLClassification(t *testing.T) {
	const (
		raft    = "[2026-03-01 04:05:06.123456] [INFO] Server 2 : "
		system  = "2026-03-01T04:05:06.123456Z 0 [System] [MY-025100] [Server] "
		failure = "2026-03-01T04:05:06.123456Z 0 [ERROR] [MY-025100] [Server] "
		engine  = "[smartengine] (db_impl_open.cc:812) "

		receives   = "A follower receives entries; this is normal"
		rebuilds   = "The server reports on a rebuild from the object store"
		notRebuilt = "The rebuild from the object store failed"
		noState    = "The Raft state cannot be read"
		noEngine   = "smartengine does not open"
	)
	tests := []struct {
		line, title string
		matches     bool
	}{
		{raft + "msgId(7) onAppendLog start, receive logs from leader(1), msg.term(4) lli(90)", receives, true},
		{raft + "msgId(7) onAppendLog end, is_success 1", receives, true},
		{raft + "reject onAppendLog because this server is not in the current configure, server 3", "The members of the cluster are not known", true},
		{raft + "Downgrade term from 5 to 4 when onAppendLog, because I am learner!!", "The members elect a leader", true},
		{raft + "onAppendLogResponce skip reset waitForReply, msgid 7 guardid 9", "Messages between the WeSQL nodes are late or missing", true},

		{system + "Snapshot recovery: Crash recovery snapshot from object store", rebuilds, true},
		{system + "Snapshot recovery: Recovery data exists already, skip pull data from object store.", rebuilds, true},
		{system + "Snapshot recovery: persistent binlog recovery finish", rebuilds, true},
		{system + "Snapshot recovery: download mysql innodb clone file: key=a.tar file=/tmp/a.tar", notRebuilt, false},
		{failure + "Snapshot recovery: download mysql innodb clone file: key=a.tar file=/tmp/a.tar error=timeout", notRebuilt, true},
		{failure + "Snapshot recovery: download persistent binlog.index failed.", notRebuilt, true},
		{failure + "Snapshot recovery: Failed to create binlog archive dir.", notRebuilt, true},
		{failure + "Snapshot recovery: recovey snapshot binlog mismatch consensus recovery binlog.", notRebuilt, true},
		{failure + "Snapshot recovery: Crash recovery from object store, must set --objectstore_bucket", "The settings of the object store are missing or wrong", true},

		{failure + "Failed to read consensus meta 'consensus_info'", noState, true},
		{failure + "Failed to write consensus meta 'consensus_info'", noState, true},
		{"ERROR 1146 (42S02): Table 'mysql.consensus_info' doesn't exist", noState, true},
		{"SELECT * FROM mysql.consensus_info", noState, false},

		{engine + "failed to switch memtable during recovery", noEngine, true},
		{engine + "replay log fail", noEngine, true},
		{engine + "start switching memtable during recovery", noEngine, false},
		{engine + "finish flushing subtables during recovery", noEngine, false},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			found := catalogue.Find(tt.line)
			if tt.matches {
				require.Len(t, found, 1)
			}
			for _, a := range found {
				assert.Equal(t, tt.matches, a.Title == tt.title, a.Title)
			}
		})
	}
}
