package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func TestALoggedViewHoldsOnlyAsFarAsTheLogReaches(t *testing.T) {
	viewAtEnd := func(first, last int64) *ondisk.Sighting {
		m := node(t, "n1", 10, members("n1", "n2"), writes("w", 20)).with(logged(first, last))
		m.Log.Views = m.Sightings
		m.Cache = nil
		state.JudgeAll([]*state.Model{m.Model})
		return m.ViewAt(30)
	}

	assert.NotNil(t, viewAtEnd(10, 30))
	assert.Nil(t, viewAtEnd(10, 29), "the log ends before the node")
	assert.Nil(t, viewAtEnd(11, 30), "the log has a gap after the view")
}
