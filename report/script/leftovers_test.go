//go:build unix

package script

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestALeftoverIsNamedUntilItsRemoval(t *testing.T) {
	ban := []step.Leftover{{Setting: "hold", Owner: "a", Remedy: "clear the ban", IsHold: true}}
	sites := []analyze.Site{{Node: "a"}}
	r := Recovery{Cluster: &analyze.Cluster{}, Plan: &analyze.Plan{}}
	for i, s := range []step.Step{{Leaves: ban}, {Leaves: ban}, {Removes: ban}} {
		c := analyze.Command{Step: i + 1, Node: "a", Spec: s, Work: &analyze.Work{Sites: sites}}
		r.Plan.Commands = append(r.Plan.Commands, c)
	}

	var plan bytes.Buffer
	r.writeLeftovers(&plan, r.newSchedule(sites))

	for notes, mentions := range map[string]int{
		"log": 0, "1/begun": 1, "1/begun 2/begun": 1, "1/begun 3/begun": 1, "1/begun 3/done": 1,
		"1/begun 2/begun 3/begun 3/done": 0, "1/begun 1/reverted": 0, "1/begun; me=2": 0,
	} {
		_, out := runEngine(t, onSystemd("galera"), plan.String()+"has_leftovers=yes; mkdir 1 2 3; touch "+notes+"; name_leftovers")
		assert.Equal(t, mentions, strings.Count(out, ban[0].Remedy), notes)
	}
}
