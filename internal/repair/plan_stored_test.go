package repair

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestOnlyAnEarlyPlanIsSearchedForRemoteCommands(t *testing.T) {
	for step, want := range map[int]bool{0: true, 1: false} {
		f := File{Plan: analyze.Plan{Commands: []analyze.Command{{Step: step, Run: "kubectl cp OUT/n1 n1:/data"}, {Run: "true"}}}}
		f.markRemoteCommands()

		assert.Equal(t, want, f.Plan.Commands[0].Remote)
		assert.False(t, f.Plan.Commands[1].Remote)
	}
}
