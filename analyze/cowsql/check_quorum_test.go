package cowsql_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withStandbys returns members of a cluster of three voters, n1 to n3, and two standbys,
// each with its number of transactions.
func withStandbys(lengths map[int]int) map[string]fstest.MapFS {
	members := voters(5)
	members.Servers[3].Role, members.Servers[4].Role = raftlog.Standby, raftlog.Standby
	dirs := map[string]fstest.MapFS{}
	for n, length := range lengths {
		log := [][]raftlog.Entry{{change(1, members)}, transactions(1, 2, length)}
		if length == 0 {
			log = nil
		}
		dirs[fmt.Sprint("n", n)] = node(n, 1, log...)
	}
	return dirs
}

func TestStandbys(t *testing.T) {
	twoVoters := []string{address(2), address(3)}
	for _, tt := range []struct {
		name          string
		lengths       map[int]int
		lost, missing []string
		base          string
	}{
		{"a majority of the voters", map[int]int{1: 4, 2: 4}, twoVoters[1:], nil, "n1"},
		{"two voters are missing", map[int]int{1: 4}, nil, []string{address(2), address(3), address(4), address(5)}, "n1"},
		{"two voters are lost", map[int]int{1: 4}, twoVoters, []string{address(4), address(5)}, "n1"},
		{"one is lost and one is empty", map[int]int{1: 4, 2: 0}, twoVoters[1:], []string{address(4), address(5)}, "n1"},
		{"one standby is provided", map[int]int{1: 4, 4: 8}, twoVoters, []string{address(5)}, "n4"},
		{"the standbys are lost too", map[int]int{1: 4}, append(twoVoters, address(4), address(5)), nil, "n1"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := analyzetest.Memory(withStandbys(tt.lengths)).Run(t, systems.All(), analyze.Options{Lost: tt.lost})[0]
			assert.ElementsMatch(t, tt.missing, c.Verdict.Missing)
			p := c.Plans[0]
			assert.Equal(t, tt.base, p.Base)
			for _, name := range lists.Where(tt.missing, func(name string) bool { return !slices.Contains(twoVoters, name) }) {
				on := func(c analyze.Command) bool { return c.On(name) }
				assert.False(t, slices.ContainsFunc(p.Commands, on), "%s is started", name)
				assert.True(t, slices.ContainsFunc(p.Never, on), name)
			}
		})
	}
}

func TestStandbyAloneGetsNoError(t *testing.T) {
	c := analyzetest.Memory(withStandbys(map[int]int{4: 4})).Run(t, systems.All(), analyze.Options{})
	analyzetest.AssertFound(t, c, analyzetest.Want{ID: "LWC060", Node: "n4", Severity: analyze.Warning})
}
