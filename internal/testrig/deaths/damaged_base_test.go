//go:build trials

package deaths

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const confirmedVerdict = "The recovery is confirmed"

// TestDamagedBase recovers clusters whose newest node, node3, has a damaged page. node2 can join it by IST, and node1 needs an SST.
// The damage must reach no other node, whether collect has had the time to find it or not.
func TestDamagedBase(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	budgets := []struct {
		name, flags string
		isFound     bool
	}{
		{"within the budget", "", true},
		{"beyond the budget", " --check-pages 1ms", false},
	}
	for _, method := range []string{"mariabackup", "rsync"} {
		t.Run(method, func(parent *testing.T) {
			site := newArchiveSite(parent, method)
			for _, budget := range budgets {
				require.True(parent, parent.Run(budget.name, func(t *testing.T) {
					d := *site
					d.T, d.targets = t, site.targets+budget.flags
					defer d.logJournalsOnFailure()

					d.recoverFromDamagedBase(budget.isFound)
				}))
			}
		})
	}
}

func (d *desk) recoverFromDamagedBase(isFound bool) {
	d.run("stop", "node1")
	d.asRoot("node3", writePastCache, 0)
	d.run("stop", "node2")

	// Only node3 has this change, and it is in the table that gets the damage.
	d.asRoot("node3", "mariadb -e 'UPDATE shop.archive SET note = MD5(note) WHERE id % 100 = 0'", 0)
	want := d.run("on", "node3", sumOfArchive)
	d.run("stop", "node3")
	d.asRoot("node3", damageArchive(12)+" && rm -f /var/lib/mysql/ib_buffer_pool", 0)

	d.plan("")
	d.enter("rm -rf first damaged after; cp -a incident first; lastwrite analyze first")
	if !isFound {
		d.findDamageInTransfer()
	}
	d.must(0, "sh recover.sh --yes")
	d.asRoot("node3", "! innochecksum /var/lib/mysql.before-recovery/shop/archive.ibd", 0)

	assert.Contains(d, d.collectAndRead("after", " --previous incident", 0), confirmedVerdict)
	for _, host := range d.machines {
		assert.Equal(d, want, d.run("on", host, sumOfArchive), host)
	}
	d.assertAllWrites()
	d.must(0, "sh recover.sh cleanup --yes")
	d.everywhere("rm -rf /var/lib/mysql.before-recovery*")
}

// findDamageInTransfer runs a script that knows of no damage, and plans again.
func (d *desk) findDamageInTransfer() {
	d.must(1, "sh recover.sh --yes")
	d.asRoot("node1", "! pgrep -x mariadbd", 0)
	d.assertArchiveSurvives("node1")

	// An operator who looks again before the repair is not reassured.
	assert.NotContains(d, d.collectAndRead("damaged", " --previous first", 1), confirmedVerdict)

	// That screen leads to the stop of the damaged node.
	d.run("stop", "node3")
	d.plan("")
	d.enter("lastwrite analyze incident")
}
