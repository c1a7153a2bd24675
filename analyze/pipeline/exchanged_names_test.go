package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestCopiesUnderEachOthersAddressesGetNoSteps(t *testing.T) {
	for name, test := range map[string]struct {
		addresses   map[string]string
		isExchanged bool
	}{
		"their own":        {map[string]string{"db1": "db1.example.com:9312", "db2": "db2:9312"}, false},
		"other names":      {map[string]string{"a": "db1:9312", "b": "db2:9312"}, false},
		"one host":         {map[string]string{"10.0.0.1": "10.0.0.1:1", "10": "10.0.0.1:2"}, false},
		"a clone":          {map[string]string{"db1": "db1:9312", "db2": "db1:9312"}, false},
		"exchanged":        {map[string]string{"db1": "db2.example.com:9312", "db2": "db1.example.com:9312", "db3": "db3:9312"}, true},
		"exchanged, by IP": {map[string]string{"10.0.0.1": "10.0.0.2:13306", "10.0.0.2": "10.0.0.1:13306"}, true},
	} {
		c := analyze.Cluster{Plans: []analyze.Plan{{Commands: []analyze.Command{{Run: "start"}}}}}
		for node, address := range test.addresses {
			c.Nodes = append(c.Nodes, &analyze.Node{Name: node, Identity: analyze.Identity{Address: address}})
		}
		withoutExchangedNames(&c)
		assert.Equal(t, test.isExchanged, len(c.Plans[0].Commands) == 0, name)
	}
}
