//go:build trials

package deaths

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestSingleServerFaults gives a server without Galera one repairable fault after another. The steps must bring it back with all its rows.
func TestSingleServerFaults(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	site := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	site.run("stop")
	site.machines, site.targets = site.machines[:1], "--ssh node1"

	site.asRoot("node1", "rm -r "+clusterOptions+" /var/lib/mysql/* && mariadb-install-db --user=mysql >/dev/null && systemctl start mariadb && "+
		`mariadb -e 'CREATE DATABASE shop; USE shop; CREATE TABLE archive (id INT PRIMARY KEY, note TEXT); INSERT INTO archive SELECT seq, MD5(seq) FROM seq_1_to_900'`, 0)
	want := site.run("on", "node1", sumOfArchive)

	const lateOptions = "/etc/mysql/mariadb.conf.d/99-late.cnf"
	for _, fault := range []struct{ name, cause string }{
		{"tc.log", "head -c 24576 /dev/zero | tr '\\0' A >tc.log && chown mysql: tc.log"},
		{"Aria control file", ": >aria_log_control"},
		{"owner", "chown root: ibdata1"},
		{"owner of all files", "chown -R root: ./*"},
		{"mode of all files", "find . -type f -exec chmod a-w {} +"},
		{"disabled engine", `printf '[mysqld]\nskip-innodb\n' >` + lateOptions},
		{"moved redo log", "mv ib_logfile0 ib_logfile0.bak"},
		{"unknown option", `printf '[mysqld]\nquery_cache_typo=1\n' >` + lateOptions},
	} {
		t.Run(fault.name, func(t *testing.T) {
			d := *site
			d.T = t
			defer d.logJournalsOnFailure()

			d.asRoot("node1", "systemctl reset-failed && systemctl stop mariadb && cd /var/lib/mysql && "+fault.cause, 0)
			d.asRoot("node1", "systemctl start mariadb", 1)

			d.enter("rm -rf incident recover.sh; lastwrite collect " + d.targets + " --out incident")
			_, page := d.enter("lastwrite analyze incident")
			require.NotContains(d, page, "lastwrite restore")

			if strings.Contains(page, "-o recover.sh") {
				d.must(0, "lastwrite plan incident -o recover.sh")
				d.must(0, "sh recover.sh --yes")
				d.must(0, "sh recover.sh cleanup --yes")
			} else { // a script could not undo the fix
				d.typeSteps("incident")
			}
			assert.Equal(d, want, d.run("on", "node1", sumOfArchive))
		})
	}
}
