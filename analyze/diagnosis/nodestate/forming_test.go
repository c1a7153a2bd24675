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

func TestNoteOnTLSIsACauseOnlyBesideAServingPeer(t *testing.T) {
	const (
		note   = "mariadbd[7]: [Note] WSREP: Failed to establish connection: wrong version number"
		gaveUp = "mariadbd[7]: [ERROR] WSREP: failed to open gcomm backend connection: 110: failed to reach primary view"
	)
	failed := func(node string) *Evidence {
		return &Evidence{Node: node, Stopped: true, Log: journal(begin, connecting, note, gaveUp, aborting, unitFailed)}
	}
	assert.Equal(t, NoCluster, Assess([]*Evidence{failed("db1"), failed("db2")}, false)[0].Cause.ID)
	assert.Equal(t, "tls-mismatch", assessNextTo(servingPeer(), *failed("db3")).Cause.ID)
}
