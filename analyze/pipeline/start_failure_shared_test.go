package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestPeersShareTheCausesOfTheirConnections(t *testing.T) {
	for id, isShared := range map[string]bool{
		"certificate-expired": true, "certificate-not-yet-valid": true, "certificate-untrusted": true, "tls-mismatch": true,
		"cluster-name-differs": true, "protocol-incompatible": true, "sst-password-wrong": true,
		"disk-full": false, "sst-port-blocked": false, "not-in-allowlist": false,
	} {
		c := &analyze.Cluster{System: "galera", Nodes: []*analyze.Node{{Name: "n1"}, {Name: "n2"}, {Name: "replica", Member: "no"}}}
		f := withPeersOf(c, analyze.StartFailure{Nodes: []string{"n2"}}, &nodestate.Cause{ID: id})

		assert.Equal(t, isShared, f.BlocksJoiners, id)
		assert.Equal(t, map[bool][]string{true: {"n1", "n2"}, false: {"n2"}}[isShared], f.Nodes, id)
	}
}

func TestARunningNodeReloadsItsCertificate(t *testing.T) {
	serving := analyze.Observation{Running: true, Opened: true, Last: &analyze.LastRun{State: analyze.StateServing, WasUp: true}}
	c := &analyze.Cluster{System: "galera", Nodes: []*analyze.Node{{Name: "n1", Observed: serving}, {Name: "n2"}}}

	f := withPeersOf(c, analyze.StartFailure{Nodes: []string{"n2"}}, &nodestate.Cause{ID: "certificate-expired"})
	assert.Contains(t, f.Fix, "socket.ssl_reload=1")
	assert.False(t, f.BlocksJoiners)
}
