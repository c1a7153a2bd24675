package startlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestStoppedReplicaIsNoGaleraNode(t *testing.T) {
	const prefix = "2027-01-02  1:46:09 6 [ERROR] "
	for log, want := range map[string]bool{"bin.000001": true, "FIRST": false} {
		l, err := ReadLog(strings.NewReader("2027-01-02  1:46:08 0 [Note] mariadbd: ready for connections.\n" +
			prefix + "mariadbd: Can't find record in 'orders'\n" +
			prefix + "Slave SQL: Could not execute Update_rows_v1 event on table shop.orders; Can't find record in 'orders', Error_code: 1032; " +
			"handler error HA_ERR_KEY_NOT_FOUND; the event's master log " + log + ", end_log_pos 5138\n"))
		require.NoError(t, err)
		assert.Equal(t, want, l.Diagnose().Quote.Answer.ID == "replication-stopped", log)
	}
}
