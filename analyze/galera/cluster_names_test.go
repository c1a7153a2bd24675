package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func nodeNamed(name string) func(*state.Model) { return options("wsrep_node_name = " + name + "\n") }

func TestExchangedCopiesGetNoSteps(t *testing.T) {
	for own, isExchanged := range map[[3]string]bool{
		{"n3", "n2", "n1"}: true,
		{"n2", "n3", "n1"}: true,
		{"n1", "n2", "n3"}: false,
		{"n0", "n1", "n2"}: false,
		{"n1", "n1", "n1"}: false,
	} {
		nodes := crashedTogether(t)
		for i, m := range nodes {
			m.with(nodeNamed(own[i]))
		}
		c := judged(t, analyze.Options{}, nodes...)[0]
		assert.Equal(t, isExchanged, slices.Contains(findingIDs(c, "n1"), "LWG187"), own)
		assert.Equal(t, isExchanged, len(c.Plans[0].Commands) == 0, own)
	}
}
