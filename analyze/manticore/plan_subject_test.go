package manticore_test

import (
	"regexp"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestNodeWithAnInvalidatedStateThatIsAheadIsADecision(t *testing.T) {
	invalidated := func(nodes ...string) map[string]fstest.MapFS {
		in := real(t, "stale-clean-versus-crashed") // n1 is behind
		for _, name := range nodes {
			in[name][state] = file(regexp.MustCompile(`[0-9a-f-]{36}`).ReplaceAllString(string(in[name][state].Data), zero))
		}
		return in
	}
	assert.NotEmpty(t, one(t, invalidated("n1")).Plans[0].Commands)

	ahead := invalidated("n2", "n3")
	first := one(t, ahead).Plans[0]
	assert.Equal(t, "decide", first.ID)
	assert.Empty(t, first.Commands)

	chosen := lists.First(run(t, ahead, analyze.Options{Choose: "n2"})[0].Plans, func(p analyze.Plan) bool { return p.Base == "n2" })
	assert.Empty(t, chosen.Loses)
	assert.NotEmpty(t, chosen.Unproven)
	written := analyzetest.CarryOut(t, chosen, analyzetest.Memory(ahead))
	assert.Contains(t, string(written["n2"][state].Data), "safe_to_bootstrap: 1")
}
