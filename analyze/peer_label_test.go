package analyze_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestMemberLabel(t *testing.T) {
	c := &analyze.Cluster{Peers: []analyze.Peer{{"10.1.0.4:8443", "db4", "4"}, {"10.1.0.5:8443", "5"}, {"db6:9312", "db6"}, {"db7", "10.1.0.7:3306"}}}
	for address, label := range map[string]string{
		"10.1.0.4:8443": "db4 (10.1.0.4:8443)", "10.1.0.5:8443": "10.1.0.5:8443", "db6:9312": "db6:9312", "db7": "db7", "unknown:1": "unknown:1",
	} {
		assert.Equal(t, label, c.MemberLabel(address))
	}
}
