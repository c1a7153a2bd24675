package nodestate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestPeersThatFormedLaterWereNotUnreachable(t *testing.T) {
	const gaveUp = "mariadbd[7]: [ERROR] WSREP: failed to open gcomm backend connection: 110: failed to reach primary view"
	for peerStart, want := range map[time.Duration]string{-time.Hour: peersUnreachable, 3 * time.Second: NoCluster} {
		peer := servingPeer()
		peer.Log = journalAt(epoch.Add(peerStart), joining, synced)
		failed := &Evidence{Node: "db2", Log: journal(begin, connecting, gaveUp, aborting, unitFailed)}
		assert.Equal(t, want, Assess([]*Evidence{failed, peer}, false)[0].Cause.ID, peerStart)
	}
}
