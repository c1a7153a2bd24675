//go:build trials

package deaths

import (
	"encoding/json"
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

var serverFiles = flag.String("server-files", "", "a directory with MariaDB 12.3 or later, its scripts and its units, as below the root of a host")

const (
	binlogDirectory = "/srv/binlogs"
	laterOptions    = "/etc/mysql/mariadb.conf.d/90-later.cnf"

	// recoverCopy prints the position that the server finds in a copy of its files, which only it sees.
	recoverCopy = `unshare -m sh -ec 'for dir in /var/lib/mysql ` + binlogDirectory + `; do
		cp -a $dir /tmp/copy${dir##*/}; mount --bind /tmp/copy${dir##*/} $dir; done
		mariadbd --user=mysql --wsrep-recover --socket=/tmp/copy.sock 2>&1'; rm -rf /tmp/copy*`
)

// TestOtherBuild cuts the power of a cluster of a release that Debian lacks, with the options that are new in it.
func TestOtherBuild(t *testing.T) {
	if !*deaths || *serverFiles == "" {
		t.Skip("it needs -deaths and -server-files")
	}
	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot([]string{*serverFiles}) }, 3)
	defer d.logJournalsOnFailure()
	d.everywhere("install -d -o mysql -g mysql " + binlogDirectory)

	d.Log("default options, and missing programs")
	d.dieAndComparePositions()
	d.refuseMissingPrograms()
	d.must(0, "sh recover.sh --yes")
	d.assertAllWrites()

	d.Log("binlog_directory")
	d.everywhere(`printf '[mysqld]\nlog_bin\nlog_slave_updates\nsync_binlog=1\nbinlog_directory=` + binlogDirectory + `\n' >` + laterOptions)
	d.everywhere("systemctl restart mariadb")
	hasArchive := strings.Contains(d.run("on", "node1", `mariadb -e "SHOW VARIABLES LIKE 'innodb_log_archive'"`), "OFF")
	if hasArchive {
		d.Log("and innodb_log_archive")
		d.everywhere("mariadb -e 'SET GLOBAL innodb_log_archive = ON' && echo innodb_log_archive=ON >>" + laterOptions)
	}
	d.dieAndComparePositions()
	d.must(0, "sh recover.sh --yes")
	d.assertAllWrites()

	d.Log("a restore")
	d.restoreBesideOldLogs(hasArchive)
}

// dieAndComparePositions leaves a script for the outage.
func (d *desk) dieAndComparePositions() {
	d.dieUnderLoad(0)
	d.plan("")
	d.enter("lastwrite analyze incident")
	_, text := d.enter("lastwrite analyze -o json incident >report.json; cat report.json")
	var report struct {
		Clusters []struct {
			Nodes []struct {
				Name     string
				Position analyze.Position
			}
		}
	}
	require.NoError(d, json.Unmarshal([]byte(text), &report))
	require.Len(d, report.Clusters[0].Nodes, len(d.machines))
	for _, n := range report.Clusters[0].Nodes {
		assert.Equal(d, analyze.Exact, n.Position.Bound, n.Name)
		assert.Regexp(d, fmt.Sprintf(`Recovered position: %s:%d\b`, n.Position.History, n.Position.Index), d.asRoot(n.Name, recoverCopy, 0))
	}
}

// refuseMissingPrograms takes the Galera package and then stunnel from a node, for a script that was written before.
func (d *desk) refuseMissingPrograms() {
	for _, c := range []struct{ fault, repair, named string }{
		{"mkdir /root/package && mv /usr/bin/galera_* /usr/bin/wsrep_sst_* /root/package", "mv /root/package/* /usr/bin", "mariadb-server-galera"},
		{`printf '[mysqld]\nssl_cert=/c.pem\nssl_key=/k.pem\n' >` + laterOptions, "rm " + laterOptions, "stunnel"},
	} {
		d.asRoot("node2", c.fault, 0)
		assert.Contains(d, d.must(1, "sh recover.sh --yes"), c.named)
		d.everywhere("! ls /etc/systemd/system/mariadb.service.d/zz-lastwrite-hold.conf /var/lib/mysql/*.before-recovery*")
		_, page := d.enter("rm -rf faulty; lastwrite collect " + d.targets + " --out faulty >/dev/null; lastwrite analyze faulty")
		assert.Contains(d, page, c.named)
		d.asRoot("node2", c.repair, 0)
	}
}

func (d *desk) restoreBesideOldLogs(hasArchive bool) {
	if hasArchive {
		d.asRoot("node1", "mariadb -e 'SET GLOBAL innodb_log_archive = OFF'", 0) // mariadb-backup reads only ib_logfile0
	}
	d.asRoot("node1", "mariadb-backup --backup --galera-info --target-dir /srv/backup 2>&1 | tail -n 3 && chown -R ops /srv/backup", 0)
	d.everywhere("touch " + binlogDirectory + "/mysqld-bin.000099")
	d.must(0, "lastwrite restore /srv/backup "+d.targets+" -o restore.sh")
	if hasArchive {
		assert.Contains(d, d.must(1, "sh restore.sh --yes"), "remove innodb_log_archive")
		d.everywhere("systemctl is-active mariadb && sed -i /innodb_log_archive/d " + laterOptions)
	}
	d.must(0, "sh restore.sh --yes")
	d.everywhere("[ ! -e " + binlogDirectory + "/mysqld-bin.000099 ] && mariadb -e 'SHOW BINARY LOGS'")
	d.assertAllWrites()
}
