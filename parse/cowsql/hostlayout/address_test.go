package hostlayout

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWithPort(t *testing.T) {
	for address, want := range map[string]string{
		"10.0.0.1": "10.0.0.1:7", "10.0.0.1:": "10.0.0.1:7", "10.0.0.1:9": "10.0.0.1:9", "db1": "db1:7", ":9": ":9",
		"fd00:0::1": "[fd00::1]:7", "[fd00::1]": "[fd00::1]:7", "[fd00::1]:": "[fd00::1]:7", "[fd00::1]:9": "[fd00::1]:9",
	} {
		assert.Equal(t, want, WithPort(address, "7"), address)
	}
}

func TestOwnRecordWithTheDefaultPort(t *testing.T) {
	member := Node{Address: Value[string]{V: "10.0.0.1:8443", Set: true}}
	own, ok := (&LocalDB{ClusterAddress: Value[string]{V: "10.0.0.1", Set: true}, Nodes: []Node{member}}).Own()
	assert.True(t, ok)
	assert.Equal(t, member, own)
}
