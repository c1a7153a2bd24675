package galera

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func TestAPodBetweenServingPodsIsNotStopped(t *testing.T) {
	for fate, change := range map[analyze.Fate]func(*state.Model){analyze.FateKept: func(*state.Model) {}, analyze.FateEmptied: withoutUndo} {
		n := crashedTogether(t)
		for i, m := range n {
			m.Node.Path = fmt.Sprint("data-db-", i)
		}
		n[0].with(running(analyze.StateServing))
		n[1].with(change)
		n[2].with(running(analyze.StateServing))

		p := judged(t, analyze.Options{}, n...)[0].Plans[0]
		assert.Equal(t, fate, p.FateOf("n2"))
		assert.False(t, stopsNode(p, "n2"))
		assert.Contains(t, p.Commands[0].Run, "delete pod db-1")
		assert.Equal(t, fate == analyze.FateEmptied, strings.Contains(p.Commands[0].Run, "delete pvc data-db-1"))
	}
}
