package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestAJoinerWithoutRoomIsOfferedATransferInPlace(t *testing.T) {
	const beside, inside = "rm -rf /var/lib/mysql.before-recovery'", "rm -rf /var/lib/mysql/lost+found/.before-recovery-* "
	for name, test := range map[string]struct {
		mountPoint  string
		oldBytes    int64
		othersServe bool
		want        string
	}{
		"a directory":           {mountPoint: "/", oldBytes: 500 << 30, want: beside},
		"a mount point":         {mountPoint: "/var/lib/mysql", oldBytes: 500 << 30, want: inside},
		"a running cluster":     {mountPoint: "/", oldBytes: 500 << 30, othersServe: true, want: beside},
		"too little to gain":    {mountPoint: "/", oldBytes: 1 << 30},
		"the mounts are unseen": {oldBytes: 500 << 30},
	} {
		nodes := crashedTogether(t)
		if test.othersServe {
			copy(nodes, servingTogether(t)[:2])
		}
		for i, bytes := range []int64{500 << 30, 500 << 30, test.oldBytes} {
			nodes[i].Sizes[nodes[i].Layout.DataFile("ibdata1")] = bytes
		}
		nodes[2].SST = "sst_in_progress"
		plans.Storage(nodes[2].with(freeSpace(200 << 30)).Model).MountPoint = test.mountPoint

		commands := judged(t, analyze.Options{}, nodes...)[0].Plans[0].Commands
		at := slices.IndexFunc(commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.TestsSpace) })
		require.Positive(t, at, name)
		assert.Contains(t, commands[at].Why, "500 GiB", name)
		assert.True(t, slices.ContainsFunc(commands[:at], func(c analyze.Command) bool { return c.Spec.Object.Preserves == "/var/lib/mysql" }), name)

		if test.want == "" {
			assert.NotContains(t, commands[at].Run, "rm -rf", name)
		} else {
			assert.Contains(t, commands[at].Run, "run: "+test.want, name)
			assert.Contains(t, commands[at].Why, "That destroys", name)
		}
	}
}

// The volume is too small for two copies, so a test for a whole SST could never pass before the data is set aside.
func TestAFullDiskFirstNeedsOnlyALittleRoom(t *testing.T) {
	nodes := crashedTogether(t)
	copy(nodes, servingTogether(t)[:2])
	for _, n := range nodes {
		n.Sizes[n.Layout.DataFile("ibdata1")] = 700 << 30
	}
	nodes[2].SST = "sst_in_progress"
	plans.Storage(nodes[2].with(freeSpace(0)).Model).MountPoint = "/var/lib/mysql"

	commands := judged(t, analyze.Options{}, nodes...)[0].Plans[0].Commands
	rename := slices.IndexFunc(commands, func(c analyze.Command) bool { return c.Spec.Object.Preserves == "/var/lib/mysql" })
	test := slices.IndexFunc(commands, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.TestsSpace) })
	require.Positive(t, rename)
	require.Greater(t, test, rename)
	assert.Contains(t, commands[0].Why, "16 MiB")
	assert.Contains(t, commands[test].Run, "rm -rf")
}
