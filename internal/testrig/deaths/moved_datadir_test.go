//go:build trials

package deaths

import (
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var tableChecksum = regexp.MustCompile(`real_load\.writes\s+(\d+)`)

// TestMovedDataDirectory follows the README on hosts whose data directory only the unit names. The old one is still there.
// Debian's unit recovers the position of the old directory at every start; Red Hat's recovers none.
func TestMovedDataDirectory(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	const copyHosts = `mkdir incident && for host in node1 node2 node3; do
		ssh $host sudo tar -C / --warning=none -cSf - etc/mysql etc/systemd/system srv/db var/lib/mysql >incident/$host.tar; done`
	routes := []struct{ name, fetch, input string }{
		{"collect", "lastwrite collect --ssh node1,node2,node3 --out incident", "incident"},
		{"host copies", copyHosts + "; lastwrite analyze incident/*.tar", "incident/*.tar --ssh node1=node1,node2=node2,node3=node3"},
	}

	for _, unit := range []string{"Red Hat", "Debian"} {
		t.Run(unit, func(t *testing.T) {
			site := newDesk(t, "dead-galera trixie", func(h hosts) {
				h.boot(map[string][]string{"Red Hat": {filepath.Join(filepath.Dir(h.program[0]), "redhat-unit.conf")}}[unit])
			}, 3)
			site.moveDataDirectories()

			for _, route := range routes {
				recovered := t.Run(route.name, func(t *testing.T) {
					d := *site
					d.T = t
					defer d.logJournalsOnFailure()
					d.under(8*time.Second, func() { d.run("kill") })
					d.wake(d.machines...)

					_, screen := d.enter("rm -rf incident recover.sh; " + route.fetch)
					assert.Contains(t, screen, "LWG070", "the old directories are mentioned")
					d.must(0, "lastwrite plan "+route.input+" -o recover.sh")
					d.must(0, "yes '' | sh recover.sh")
					d.requireEqualWrites()
				})
				require.True(t, recovered, "the next outage needs a cluster that is up")
			}
		})
	}
}

// moveDataDirectories copies the data of each node in turn, so that the old directories end at different positions.
func (d *desk) moveDataDirectories() {
	const move = `systemctl stop mariadb && mkdir -p /srv/db /etc/systemd/system/mariadb.service.d && cp -a /var/lib/mysql /srv/db/ &&
		printf '[Service]\nEnvironment=MYSQLD_OPTS=--datadir=/srv/db/mysql\n' >/etc/systemd/system/mariadb.service.d/datadir.conf &&
		systemctl daemon-reload && systemctl start mariadb`
	for _, name := range d.machines {
		d.run("load", "1")
		d.run("on", name, move)
	}
}

// requireEqualWrites requires every acknowledged row on every node, equal tables, and servers that use the moved directory.
func (d *desk) requireEqualWrites() {
	counts := writesThere.FindAllStringSubmatch(d.run("report"), -1)
	require.Len(d, counts, len(d.machines))

	checksums := map[string]bool{}
	for i, name := range d.machines {
		d.Log(counts[i][0])
		assert.Equal(d, counts[i][2], counts[i][1], name)

		out := d.run("on", name, `mariadb -NBe 'SELECT @@datadir; CHECKSUM TABLE real_load.writes'`)
		assert.Contains(d, out, "/srv/db/mysql")
		require.Regexp(d, tableChecksum, out)
		checksums[tableChecksum.FindString(out)] = true
	}
	require.Len(d, checksums, 1)
}
