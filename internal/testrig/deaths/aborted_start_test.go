//go:build trials

package deaths

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestAbortedStart gives one node an unknown option, which its server refuses only after it has joined. An SST deletes
// unknown files in the schema directories, so a marker there shows whether the old directory of each node still exists.
func TestAbortedStart(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	options := filepath.Join(t.TempDir(), "99-sst.cnf")
	require.NoError(t, os.WriteFile(options, []byte("[mysqld]\nwsrep_sst_method=mariabackup\nwsrep_sst_auth=mysql:\n"), 0o600))
	site := newDesk(t, "dead-galera trixie", func(h hosts) { h.addSSH("mariadb-backup"); h.boot([]string{options}) }, 3)
	site.run("load", "1")

	var rounds []abortedStart
	for i := range 10 {
		round := abortedStart{plan: "restore-primary-component", broken: site.machines[i%3], behind: site.machines[i/3%3]}
		if i%2 == 0 {
			round.waitsAtBoot, round.behind = true, site.machines[(i+1+i/6)%3]
		}
		rounds = append(rounds, round)
	}
	rounds = append(rounds, abortedStart{plan: "continue-from-node1", broken: "node2", behind: "node2"})

	for i, round := range rounds {
		require.True(t, t.Run(fmt.Sprintf("%d %s %s", i+1, round.plan, round.broken), func(t *testing.T) {
			d := *site
			d.T = t
			defer d.logJournalsOnFailure()
			round.run(&d)
		}))
	}
}

// An abortedStart is one power cut, and its recovery by a plan.
type abortedStart struct {
	plan        string
	broken      string // the node with the unknown option
	behind      string // the node that loses its power first
	waitsAtBoot bool   // the units start at the boot, and wait for each other
}

const (
	misspelledOptionFile = "/etc/mysql/mariadb.conf.d/99-typo.cnf"
	directoryMarker      = "mysql/marker-$(uname -n)"

	// lateOption belongs to a plugin that the host has and the server does not load, so the script's check passes it.
	lateOption = "server_audit_file_rotations"
)

func (a abortedStart) run(d *desk) {
	d.everywhere("rm -rf /var/lib/mysql.before-recovery* && touch /var/lib/mysql/" + directoryMarker)
	d.under(3*time.Second, func() {
		d.run("kill", a.behind)
		if a.waitsAtBoot { // the others form a view without it
			d.asRoot(a.broken, retried(`mariadb -NBe "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep 2`), 0)
		}
		time.Sleep(time.Second)
		d.run("kill")
	})
	d.wake(d.machines...)
	d.asRoot(a.broken, `printf '[mysqld]\n`+lateOption+` = 500\n' >`+misspelledOptionFile, 0)
	if a.waitsAtBoot { // the node that is behind starts first, so that it is in the way of the others
		for _, host := range append([]string{a.behind}, d.machines...) {
			d.asRoot(host, "systemctl start --no-block mariadb; "+retried("ss -ltn | grep :4567"), 0)
		}
	}
	d.plan("--plan " + a.plan)

	status, out := d.enter("timeout 400 sh recover.sh --yes")
	assert.NotZero(d, status)
	lines := strings.Split(strings.TrimSpace(out), "\n")
	assert.Contains(d, strings.Join(lines[max(0, len(lines)-23):], "\n"), lateOption+"=500", "the last screen")

	// The unit would restart after 5 seconds. Then the operator corrects the option, and starts the server by hand.
	time.Sleep(7 * time.Second)
	d.asRoot(a.broken, "! pgrep -x mariadbd", 0)
	d.assertMarkers()
	d.asRoot(a.broken, "rm "+misspelledOptionFile+" && timeout 60 systemctl start mariadb", 0, 1)
	d.assertMarkers()

	if status != 4 {
		status, _ = d.enter("sh recover.sh --yes")
		d.assertMarkers()
	}
	if status != 0 {
		d.plan("")
		d.must(0, "sh recover.sh --yes")
	}
	d.assertMarkers()
	d.everywhere(servesUnheld)
	d.assertAllWrites()
}

// assertMarkers passes if each host has its marker, in its data directory or in one that was set aside.
func (d *desk) assertMarkers() {
	d.Helper()
	d.everywhere("ls /var/lib/mysql*/" + directoryMarker)
}
