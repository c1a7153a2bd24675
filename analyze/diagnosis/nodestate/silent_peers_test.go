package nodestate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSearchdThatNoPeerAnswered(t *testing.T) {
	const (
		starts = "searchd[7]: [7] starting daemon version '29.2.2' ..."
		warns  = "searchd[7]: [7] WARNING: remote version check failed: cluster 'posts', failed to fetch donor user from any node\n" +
			"searchd[7]: [7] WARNING: no clusters to start"
		accepts = "searchd[7]: [7] accepting connections"
	)
	for peerStart, want := range map[time.Duration]string{-time.Hour: "peers-unreachable", 0: NoCluster, time.Second: NoCluster, time.Hour: NoCluster} {
		node := &Evidence{Node: "n1", Running: true, Opened: true, Log: journal(starts, warns, accepts)}
		peer := &Evidence{Node: "n2", Running: true, Opened: true, Log: journalAt(epoch.Add(peerStart), starts, accepts)}
		cause := Assess([]*Evidence{node, peer}, false)[0].Cause
		require.NotNil(t, cause)
		assert.Equal(t, want, cause.ID, peerStart)
	}
}
