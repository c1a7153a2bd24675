package manticore_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TestScenarios has the cases of "Cluster recovery" in Manticore's manual. Nodes A, B and C are n1, n2 and n3.
func TestScenarios(t *testing.T) {
	all := []int{1, 2, 3}
	four := []int{1, 2, 3, 4}
	ofFour := func(number int) fstest.MapFS {
		return posts(number, 30, func(n *node) {
			n.clusters[0].members = four
			n.clusters[0].nodes = lists.Map(four, address)
		})
	}
	for _, c := range []struct {
		name                          string
		hosts                         map[string]fstest.MapFS
		running, plan, forms, started string
	}{
		{"Case 1: A is stopped", three(posts(1, 9, clean), inView(2, 30, 2, 3), inView(3, 30, 2, 3)), "n2 n3", "join-n2", "", "n1"},
		{"Case 2: A and B are stopped", three(posts(1, 9, clean), posts(2, 12, clean), inView(3, 30, 3)), "n3", "join-n3", "", "n1, n2"},
		{"Case 3: all are stopped", real(t, "clean-stop-staggered"), "", "continue-from-n2", "n2", "n1, n3"},
		{"Case 4: A disappears", three(inView(1, 9, all...), inView(2, 30, 2, 3), inView(3, 30, 2, 3)), "n2 n3", "join-n2", "", "n1"},
		{"Case 5: A and B disappear", three(inView(1, 30, all...), inView(2, 30, all...), inView(3, 30, all...)), "n3", "force-primary-n3", "", "n1, n2"},
		{"Case 6: all crash", real(t, "all-killed-one-behind"), "", "continue-from-n1", "n1", "n2, n3"},
		{"Case 7: half of four remain", map[string]fstest.MapFS{"n1": ofFour(1), "n2": ofFour(2), "n3": ofFour(3), "n4": ofFour(4)},
			"n1 n2", "force-primary-n1", "", "n3, n4"},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := run(t, c.hosts, analyze.Options{Running: strings.Fields(c.running)})[0].Plans[0]
			assert.Equal(t, c.plan, p.ID)
			assert.Equal(t, c.forms, nodesWith(p, analyze.Forms))
			assert.Equal(t, c.started, nodesWith(p, analyze.Starts))
			assert.Empty(t, p.Loses)
			for node := range strings.FieldsSeq(c.running) {
				assert.NotContains(t, nodesWith(p, analyze.Stops), node)
			}
		})
	}
}
