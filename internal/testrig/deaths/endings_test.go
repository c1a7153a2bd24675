//go:build trials

package deaths

import (
	"regexp"
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const forcesBootstrap = "cd /var/lib/mysql && rm -f gvwstate.dat && sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' grastate.dat && galera_new_cluster"

// dieIdle leaves all nodes at one seqno.
func (d *desk) dieIdle() {
	d.run("load", "2")
	d.run("kill")
	d.wake(d.machines...)
}

// startBesideScript releases node3 as soon as the script has bootstrapped node1, and runs a command there.
func (d *desk) startBesideScript(start string) (status int, out string) {
	d.dieIdle()
	d.plan("--plan continue-from-node1")

	isStarted := false
	status, out = d.converse("sh recover.sh --step", func(string) {
		if status, _ := d.on("node1", "systemctl is-active mariadb"); status == 0 && !isStarted {
			d.asRoot("node3", localScript+" release; "+start, 0)
			isStarted = true
		}
	})
	require.True(d, isStarted)
	return status, out
}

func joinerIsStartedByHand(d *desk) {
	status, _ := d.startBesideScript("systemctl start --no-block mariadb")
	require.Zero(d, status)
	d.everywhere(servesUnheld)
	d.asRoot("node3", "ls /var/lib/lastwrite/*/*/adopted", 0)
}

// joinerIsBootstrappedByHand is the control: node3 has the planned UUID and seqno, in a cluster of its own.
func joinerIsBootstrappedByHand(d *desk) {
	status, out := d.startBesideScript(forcesBootstrap)
	require.Equal(d, 4, status)
	assert.NotContains(d, out, "NEVER start node1")
	d.asRoot("node2", "! pgrep -x mariadbd", 0)

	d.asRoot("node3", "systemctl stop mariadb && find /var/lib/mysql -mindepth 1 -delete", 0)
	d.plan("")
	d.must(0, "sh recover.sh --yes")
}

func memberReturnsDuringOffer(d *desk) {
	d.dieIdle()
	defer d.configureUnit("[Service]\nExecStartPre=/bin/sh -c 'if [ -e /srv/broken ]; then sleep 20; false; fi'")()
	d.plan("--plan restore-primary-component")
	d.asRoot("node1", "touch /srv/broken", 0)

	status, out := d.converse("sh recover.sh", func(prompt string) {
		if strings.Contains(prompt, "[Enter] bootstrap") {
			d.asRoot("node1", "rm /srv/broken; systemctl start mariadb", 0)
		}
	})
	require.Zero(d, status)
	assert.NotContains(d, out, "\ngalera_new_cluster")
	d.everywhere(servesUnheld)
}

// scriptIsOutdated lets node2 commit after the analysis. It then hangs in a start, so only its crash recovery shows that.
func scriptIsOutdated(d *desk) {
	const forgetsView = "rm -f /var/lib/mysql/gvwstate.dat; sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 0/' /var/lib/mysql/grastate.dat"
	d.dieIdle()
	d.everywhere(forgetsView)
	d.plan("--plan continue-from-node1")

	d.asRoot("node2", forcesBootstrap, 0)
	d.asRoot("node2", "mariadb -e 'CREATE DATABASE later; CREATE TABLE later.t (id INT PRIMARY KEY); INSERT INTO later.t VALUES (1)'; sleep 2", 0)
	d.run("kill", "node2")
	d.wake("node2")
	d.everywhere("ip neighbour flush all")
	removeDelay := d.configureUnit("[Service]\nExecStartPre=/bin/sleep 600")
	d.asRoot("node2", forgetsView+"; systemctl start --no-block mariadb", 0)

	out := d.must(4, "sh recover.sh --yes")
	assert.Contains(d, out, "and the analysis has")
	assert.NotContains(d, out, "Fix the cause")

	removeDelay()
	d.plan("")
	d.must(0, "sh recover.sh --yes")
	d.asRoot("node1", "mariadb -e 'DROP DATABASE later'", 0)
}

// releasedScriptIsInterrupted finishes the script of each released program by the lines that a new script prints.
func releasedScriptIsInterrupted(d *desk) {
	if *releasedPrograms == "" {
		d.Skip("missing prerequisite: -released")
	}

	for program := range strings.SplitSeq(*releasedPrograms, ",") {
		d.dieIdle()
		d.install(program, "released")
		d.must(0, "rm -rf old *.sh; released collect "+d.targets+" --out old >/dev/null; "+
			"released plan old --plan continue-from-node1 -o old.sh && lastwrite plan old --plan continue-from-node1 -o recover.sh")

		// A run on one host has stored no copy.
		d.must(5, "sudo sh old.sh --local --yes")
		search := regexp.MustCompile(`grep -l .*`).FindString(d.must(0, "sudo sh recover.sh --node node1 undo"))
		assert.Equal(d, "old.sh", strings.TrimSpace(d.must(0, search)))

		// The run on all hosts is killed in its bootstrap, and its file is lost.
		d.must(0, `sh old.sh --yes & until pgrep -ax mariadbd | grep -q new-cluster || ! kill -0 $!; do sleep 1; done; kill -9 $! && rm old.sh`)
		d.asRoot("node1", retried("! ls -d /var/lib/lastwrite/*/*/busy && systemctl is-active mariadb"), 0)

		lines := regexp.MustCompile(`\(umask .*\nsh .*`).FindString(d.must(4, "sh recover.sh --yes"))
		require.NotEmpty(d, lines)
		d.must(0, lines+" --yes")
		d.everywhere(servesUnheld)
	}
}
