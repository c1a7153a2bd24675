//go:build trials

package life

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestRepairUnderWrites types the steps that repair an Incus member with the files of one that keeps serving.
func TestRepairUnderWrites(t *testing.T) {
	r := newAimedRun(t)
	t.Run("incus", func(t *testing.T) { newLife(t, r, "incus", *firstSeed, site{}).family.(*incus).repairUnderWrites() })
}

func (c *incus) repairUnderWrites() {
	c.form()
	c.load(c.members...)

	// Each stop closes a segment. Without the first one, the member needs entries from the others.
	damaged, others := c.divide(1)
	c.stop(damaged...)
	c.start(damaged...)
	c.load(c.members...)
	c.stop(damaged...)
	c.on(damaged[0], "rm "+c.dataDir()+"/global/0000000000000001-*")

	stop := c.startLoad(others...)
	require.NoError(c, c.desk.Connect(c.ctx, c.members))
	r := c.analyze(c.collect("incident"))
	require.True(c, r.CarriesFiles(), "the plan needs no files of another member")
	require.NoError(c, c.desk.TypeSteps(c.ctx, slices.Concat(r.Answer.Now, r.Answer.Then)))
	stop()

	require.NoError(c, c.awaitService(c.members))
	contents, err := c.readAll(c.members)
	require.NoError(c, err)
	require.Empty(c, contents.Lacks(c.acknowledged()))

	// Every member answers from the leader, so only its files show that the repaired one has the same log.
	c.checkHealthy()
}
