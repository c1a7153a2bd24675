package cowsql_test

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
)

// Old directories that come back after a plan: they are shut out where they
// could elect a leader without the others, and where they would start something
// else. Elsewhere raft itself keeps them out, and nobody is bothered.
func TestOldDirectoriesThatComeBack(t *testing.T) {
	for _, c := range []struct {
		what    string
		given   int
		emptied bool // n1, in place
		lost    []string
		later   string // the step that shuts them out
	}{
		{what: "a majority is gone", given: 1, lost: []string{address(2), address(3)}, later: "systemctl mask --now incus.service"},
		{what: "one of three is gone", given: 2, lost: []string{address(3)}},
		{what: "all are there", given: 3},
		{what: "one lost its data", given: 3, emptied: true},
	} {
		t.Run(c.what, func(t *testing.T) {
			dirs := map[string]fstest.MapFS{}
			for i := 1; i <= c.given; i++ {
				dirs["n"+string(rune('0'+i))] = below("var/lib/incus/database/global", healthy(i))
			}
			if c.emptied {
				for name := range dirs["n1"] {
					if !strings.HasSuffix(name, ".yaml") {
						delete(dirs["n1"], name)
					}
				}
			}
			found := analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{Lost: c.lost})[0]
			require.NotEmpty(t, found.Plans)
			p := found.Plans[0]
			var later []string
			for _, x := range p.Commands {
				if strings.Contains(x.Run, "config trust remove") {
					assert.Empty(t, later, "no step for an unreachable host may delay it")
					assert.Contains(t, x.Run, "'"+address(2)+"', '"+address(3)+"'")
				} else if x.Later {
					later = append(later, x.Node+": "+x.Run)
				}
			}
			if c.later == "" {
				assert.Empty(t, later)
			} else {
				require.Len(t, later, 1)
				assert.Contains(t, later[0], address(2)+", "+address(3)+": ")
				assert.Contains(t, later[0], c.later)
			}
			for _, never := range p.Never {
				assert.Equal(t, analyze.FateRebuilt, p.FateOf(never.Node))
			}
		})
	}
}

// The member with id 1 would make a new, empty database if it started first.
func TestEmptiedFirstMemberIsNotStartedFirst(t *testing.T) {
	nodes, _ := analyzetest.Field(t, "cowsql", "incus-global-deleted-on-two")
	p := nodes.Run(t, systems.All(), analyze.Options{})[0].Plans[0]
	require.Len(t, p.Never, 2)
	assert.Equal(t, "server1", p.Never[0].Node)
	assert.Contains(t, p.Never[0].Why, "it would create a new, empty database")
	assert.Contains(t, p.Never[1].Why, "no data")
}
