//go:build trials

package deaths

import (
	"encoding/json/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// becomeInstance turns a stopped node into mariadb@a, beside the directory that its package has installed.
const becomeInstance = `sed -i -E 's/^\[(mysqld|galera|mariadb)]/[mysqld.a]/' $(grep -rl ^wsrep_cluster_address /etc/mysql) &&
	printf '[mysqld.a]\ndatadir=/var/lib/mysql-a\nsocket=/run/mysqld/a.sock\npid-file=/run/mysqld/a.pid\n' >/etc/mysql/mariadb.conf.d/99-z.cnf &&
	mv /var/lib/mysql /var/lib/mysql-a && mariadb-install-db --user=mysql >/dev/null &&
	systemctl disable mariadb && systemctl enable mariadb@a`

// TestInstance types the steps for nodes that run as mariadb@a, after a clean stop and after a power cut.
func TestInstance(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	d.run("load", "2")
	const checksum = " -NBe 'CHECKSUM TABLE real_load.writes'"
	want := d.run("on", "node1", "mariadb"+checksum)
	d.asRoot("node1", "mariadb-dump --all-databases --single-transaction >"+deskDir+"/dump.sql", 0)
	d.run("stop", "node3", "node2", "node1")
	d.everywhere(becomeInstance)

	for range 2 {
		d.enter("rm -rf incident; lastwrite collect " + d.targets + " --out incident")
		_, refusal := d.enter("lastwrite plan incident -o recover.sh")
		assert.Contains(t, refusal, "is the instance mariadb@a")

		d.runCommandsOfPlan("incident --plan continue-from-node1")
		for _, host := range d.machines {
			assert.Equal(t, want, d.run("on", host, "mariadb -S /run/mysqld/a.sock"+checksum), host)
		}
		assert.Contains(t, d.must(0, "rm -rf healthy; lastwrite collect "+d.targets+" --out healthy"), "healthy.")

		d.run("kill")
		d.wake(d.machines...)
	}

	// A dump does not show the instance.
	d.must(0, "lastwrite restore dump.sql "+d.targets+" -o restore.sh")
	assert.Contains(t, d.must(1, "sh restore.sh --yes"), "has the instance mariadb@a")
	d.everywhere("! pgrep -x mariadbd && test ! -e /var/lib/mysql.before-recovery")
}

// runCommandsOfPlan runs the commands of the first plan on their hosts, one after another.
func (d *desk) runCommandsOfPlan(arguments string) {
	var report struct {
		Clusters []struct {
			Plans []struct {
				Commands []struct {
					Node string `json:"node"`
					Run  string `json:"run"`
				} `json:"commands"`
			} `json:"plans"`
		} `json:"clusters"`
	}
	text := d.run("on", d.machines[0], "cd "+deskDir+"; lastwrite analyze -o json "+arguments+" || true")
	require.NoError(d, json.Unmarshal([]byte(text), &report))
	require.NotEmpty(d, report.Clusters)

	for _, command := range report.Clusters[0].Plans[0].Commands {
		for host := range strings.SplitSeq(command.Node, ", ") {
			d.asRoot(host, command.Run, 0)
		}
	}
}
