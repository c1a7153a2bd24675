//go:build trials

package deaths

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// A situation is an outage with a disturbance or an operator's mistake. It starts and ends with a healthy cluster.
type situation struct {
	name string
	run  func(d *desk)
}

// TestScriptSituations uses recover.sh on real hosts in the states in which outages leave them.
// Each situation must end with one cluster that has every acknowledged write.
func TestScriptSituations(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	all := map[string][]situation{"dead-galera trixie": galeraSituations(), "dead-incus": incusSituations()}
	for _, kind := range slices.Sorted(maps.Keys(all)) {
		t.Run(kind, func(parent *testing.T) {
			var site *desk
			for _, s := range all[kind] {
				passed := parent.Run(s.name, func(t *testing.T) {
					if site == nil {
						site = newDesk(parent, kind, func(h hosts) { h.boot(nil) }, 3)
						site.run("load", "2")
					}
					d := *site
					d.T = t
					defer d.logJournalsOnFailure()
					s.run(&d)
					d.assertAllWrites()
				})
				if !passed && site != nil {
					site.down()
					site = nil
				}
			}
		})
	}
}

// logJournalsOnFailure keeps what the servers said: the hosts of a failed situation are deleted.
func (d *desk) logJournalsOnFailure() {
	if !d.Failed() {
		return
	}
	if d.pods() {
		d.enter("kubectl -n shop get events --sort-by=.lastTimestamp | tail -n 40; ls -lA /opt/local-path-provisioner/*; head /opt/*/*/grastate.dat")
		return
	}
	for _, host := range d.machines {
		_, journal := d.on(host, "journalctl -u "+d.unit()+" -n 150 --no-pager")
		d.Logf("journal of %s:\n%s", host, journal)
	}
}

const (
	// localScript runs the steps of one host, as an operator without ssh between the hosts does.
	localScript = "sh /home/ops/recover.sh --local --yes"
	// anyStep tells the script that the other hosts are done, whether that is true or not.
	anyStep = " --after 99"
	// dataDir prints the data directory of MariaDB.
	dataDir = `$(my_print_defaults mysqld | sed -n 's/^--datadir=//p' | tail -n 1 | grep . || echo /var/lib/mysql)`
)

// must types a line that has to end with a status, and returns its output.
func (d *desk) must(status int, line string) string {
	d.Helper()
	got, out := d.enter(line)
	require.Equal(d, status, got, line)
	return out
}

// asRoot runs a line on a host, which has to end with one of the statuses.
func (d *desk) asRoot(host, line string, statuses ...int) string {
	d.Helper()
	status, out := d.on(host, line)
	d.Logf("%s# %s\n%s(status %d)", host, line, out, status)
	require.Contains(d, statuses, status, line)
	return out
}

func (d *desk) everywhere(line string) {
	d.Helper()
	for _, host := range d.machines {
		d.asRoot(host, line, 0)
	}
}

// powerOn boots hosts with their enabled services.
func (d *desk) powerOn(machines ...string) {
	d.wake(machines...)
	for _, host := range machines {
		d.run("on", host, "systemctl start --no-block multi-user.target")
	}
	d.run("on", d.machines[0], "ip neighbour flush all") // a test host boots with a new MAC address
}

// plan collects the evidence, writes recover.sh, and copies it to the hosts that are on.
func (d *desk) plan(options string) {
	d.Helper()
	d.enter("rm -rf incident recover.sh; lastwrite collect --data " + d.targets + " --out incident >/dev/null")
	d.must(0, "lastwrite plan incident -o recover.sh "+options)
	d.enter("for host in " + strings.Join(d.machines, " ") + "; do scp -q -o ConnectTimeout=3 recover.sh $host: ; done")
}

// assertAllWrites checks the hosts that are expected back.
func (d *desk) assertAllWrites() {
	out := d.run("report")
	d.Log(out)
	counts := writesThere.FindAllStringSubmatch(out, -1)
	require.Len(d, counts, len(d.machines))
	for _, m := range counts {
		assert.Equal(d, m[2], m[1], m[0])
	}
	if d.unit() == "mariadb.service" {
		d.assertRecovered()
		sums := regexp.MustCompile(`(?m)\t\d+$`).FindAllString(out, -1)
		assert.Len(d, slices.Compact(sums), 1, "table checksums")
	}
}

// dieUnderLoad cuts the power of the hosts in turn, and boots them without their servers.
func (d *desk) dieUnderLoad(pause time.Duration, first ...string) {
	d.under(6*time.Second, func() {
		for _, host := range first {
			d.run("kill", host)
			time.Sleep(pause)
		}
		d.run("kill")
	})
	d.wake(d.machines...)
}

// configureUnit adds a drop-in to mariadb.service until the situation ends.
func (d *desk) configureUnit(text string) (remove func()) {
	const dir = "/etc/systemd/system/mariadb.service.d"
	d.everywhere(recovery.Line("mkdir -p %s && echo %s >%s && systemctl daemon-reload", dir, text, dir+"/situation.conf"))
	return func() { d.everywhere("rm " + dir + "/situation.conf && systemctl daemon-reload") }
}

func (d *desk) useRedHatUnit() (remove func()) {
	text, err := os.ReadFile("testdata/redhat-unit.conf")
	require.NoError(d, err)
	return d.configureUnit(string(text))
}

// planJointStart leaves nodes of one view at different positions, and plans to start them together.
func (d *desk) planJointStart() {
	d.everywhere("mariadb -e 'SET GLOBAL innodb_flush_log_at_trx_commit = 0'")
	d.dieUnderLoad(1500*time.Millisecond, "node3")
	d.plan("--plan restore-primary-component")
}

// recoverAfterRefusal runs the script. If it refuses because servers have run since the
// analysis, the operator stops them as it says, and needs only one more analysis.
func (d *desk) recoverAfterRefusal() {
	status, out := d.enter("sh recover.sh --yes")
	if status == 0 {
		return
	}
	require.Equal(d, 4, status)
	if stop := regexp.MustCompile(`systemctl stop --no-block .*`).FindString(out); stop != "" {
		d.everywhere(stop + "; " + retried("! pgrep -x mariadbd"))
	}
	d.plan("")
	d.must(0, "sh recover.sh --yes")
}

func galeraSituations() []situation {
	return []situation{
		{"joint start with Red Hat's unit, then a reboot", func(d *desk) {
			defer d.useRedHatUnit()()
			d.planJointStart()
			d.must(0, "yes '' | sh recover.sh")
			d.run("kill", "node2")
			d.powerOn("node2")
			d.asRoot("node2", rejoin, 0)
		}},
		{"the node that is behind is run first", func(d *desk) {
			d.dieUnderLoad(9*time.Second, "node3")
			d.plan("")
			assert.Contains(d, d.asRoot("node3", localScript+anyStep, 1), "so it would hang")
			d.must(0, "sh recover.sh --yes")
		}},
		{"a joiner has a wrong option", joinerHasWrongOption},
		{"a joiner failed before the analysis", joinerFailedEarlier},
		{"a member of a joint start fails", jointMemberFails},
		{"a released script is interrupted", releasedScriptIsInterrupted},
		{"a joiner is started by hand", joinerIsStartedByHand},
		{"a member returns during the offer of a bootstrap", memberReturnsDuringOffer},
		{"the script is outdated", scriptIsOutdated},
		{"a joiner is bootstrapped by hand", joinerIsBootstrappedByHand},
		{"a joiner has no room for two copies", joinerHasNoRoom},
		{"the plan takes a survivor for down", survivorIsTakenForDown},
		{"all hang in startup, with another datadir", hangInStartup},
		{"root needs a password", rootNeedsPassword},
		{"ssh drops during the bootstrap", sshDropsInBootstrap},
		{"one node is non-Primary, and two are dead", func(d *desk) {
			d.under(6*time.Second, func() { d.run("kill", "node2", "node3") })
			d.wake("node2", "node3")
			d.asRoot("node1", retried(`mariadb -e "SHOW STATUS LIKE 'wsrep_cluster_status'" | grep non-Primary`), 0)
			d.asRoot("node1", "ip neighbour flush all", 0)
			d.plan("")
			d.must(0, "sh recover.sh --yes")
		}},
		{"one node is non-Primary, and a dead one reboots", rebootBesideSurvivor},
		{"one host is lost, and an SST outlasts the start timeout", slowTransfer},
		{"identical clones", func(d *desk) {
			d.run("stop", "node3", "node2", "node1")
			replace := recovery.Line("sudo sh -c %s", "cd "+dataDir+" && find . -mindepth 1 -delete && tar -x")
			for _, host := range d.machines[1:] {
				d.must(0, "sudo tar -C "+dataDir+recovery.Line(" -c . | ssh %s %s", host, replace))
			}
			d.plan("")
			assert.Contains(d, d.asRoot("node2", localScript, 4), "--node NAME")
			d.must(0, "sh recover.sh --yes")
		}},
		{"systemd keeps restarting the servers", func(d *desk) {
			defer d.configureUnit("[Service]\nRestart=always\nRestartSec=1")()
			d.run("stop", "node3", "node2", "node1")
			d.everywhere("systemctl start --no-block mariadb; " + retried("journalctl -u mariadb --since -3s | grep 'gcomm: connecting'"))
			d.plan("")
			d.asRoot("node3", retried("systemctl show -p NRestarts mariadb | grep -v =0"), 0)
			d.must(0, "sh recover.sh --yes")
		}},
		{"power cut in a joint start with Red Hat's unit", func(d *desk) {
			defer d.useRedHatUnit()()
			powerCutInJointStart(d)
		}},
		{"power cut in a joint start with Debian's unit", powerCutInJointStart},
		{"all reboot after the edits", func(d *desk) {
			defer d.useRedHatUnit()()
			d.planJointStart()
			for _, host := range d.machines {
				d.asRoot(host, localScript, 5)
			}
			d.run("kill")
			d.powerOn(d.machines...)
			d.everywhere("! systemctl start mariadb")
			d.must(0, "sh recover.sh --yes")
		}},
		{"the cluster is healthy", func(d *desk) {
			before := d.must(0, "for host in node1 node2 node3; do ssh $host pgrep -x mariadbd; done")
			d.enter("rm -rf incident recover.sh; lastwrite collect " + d.targets + " --out incident; lastwrite plan incident -o recover.sh && sh recover.sh --yes")
			d.enter("rm -f recover.sh; for host in node1 node2 node3; do " + recovery.Line(`ssh $host %s <%s >$host.tar.zst; done`,
				"cat >lastwrite && chmod +x lastwrite && sudo ./lastwrite bundle --live-ok $(uname -n)="+dataDir+" -o live.tar.zst >&2 && sudo cat live.tar.zst",
				"/usr/local/bin/lastwrite") +
				"; lastwrite plan node?.tar.zst --ssh node1=node1 --ssh node2=node2 --ssh node3=node3 -o recover.sh && sh recover.sh --yes")
			assert.Equal(d, before, d.must(0, "for host in node1 node2 node3; do ssh $host pgrep -x mariadbd; done"), "no server was restarted")
		}},
	}
}

// rebootBesideSurvivor types the steps around pc.bootstrap.
func rebootBesideSurvivor(d *desk) {
	d.under(6*time.Second, func() { d.run("kill", "node2", "node3") })
	d.wake("node3")
	d.asRoot("node1", retried(`mariadb -e "SHOW STATUS LIKE 'wsrep_cluster_status'" | grep non-Primary`), 0)
	d.powerOn("node2")
	d.asRoot("node2", retried("journalctl -u mariadb --since -20s | grep 'gcomm: connecting'"), 0)
	d.asRoot("node3", "rm "+dataDir+"/gvwstate.dat", 0) // so the quorum cannot return by itself
	d.enter("rm -rf incident; lastwrite collect " + d.targets + " --out incident")
	d.typeSteps("incident")
}

func hangInStartup(d *desk) {
	d.dieUnderLoad(9*time.Second, "node3")
	d.everywhere(`mv /var/lib/mysql /srv/data && printf '[mysqld]\ndatadir = /srv/data\n' >/etc/mysql/mariadb.conf.d/90-datadir.cnf`)
	for _, host := range []string{"node3", "node1"} {
		d.powerOn(host)
		d.asRoot(host, retried("journalctl -u mariadb --since -9s | grep 'gcomm: connecting'"), 0)
	}
	d.powerOn("node2")
	time.Sleep(10 * time.Second)
	d.everywhere("systemctl is-active mariadb | grep activating")
	d.plan("")
	d.must(0, "sh recover.sh --yes")
}

func rootNeedsPassword(d *desk) {
	d.run("load", "3")
	d.asRoot("node1", `mariadb -e "ALTER USER root@localhost IDENTIFIED BY 'x y'"`, 0)
	d.run("stop", "node3", "node2")
	d.run("kill")
	d.wake(d.machines...)
	d.plan("")
	assert.Contains(d, d.must(1, "sh recover.sh --yes"), "export MYSQL_PWD\n")
	typed := d.asRoot("node1", `(sleep 5; printf 'x y\n\n\n\n'; sleep 5) | script -qec 'sh /home/ops/recover.sh --local --after 3' /dev/null`, 0)
	assert.Contains(d, typed, "Password of the database user root")
	assert.NotContains(d, typed, "x y", "the password is not echoed")
	assert.Contains(d, d.must(0, "MYSQL_PWD='x y' sh recover.sh --yes"), "This run resumes an earlier one")
	d.asRoot("node1", `MYSQL_PWD='x y' mariadb -e "ALTER USER root@localhost IDENTIFIED VIA unix_socket"`, 0)
}

func sshDropsInBootstrap(d *desk) {
	d.under(6*time.Second, func() { d.run("stop", "node3", "node2"); d.run("kill") })
	d.wake(d.machines...)
	d.plan("")
	d.asRoot("node2", localScript, 5)
	d.asRoot("node3", localScript, 5)
	d.enter("ssh -tt node1 sudo " + localScript + anyStep + " </dev/null & " +
		`timeout 120 sh -c "until pgrep -f 'mariadbd.*--wsrep-new-cluste[r]'; do sleep 0.05; done"; kill $!`)
	server := d.asRoot("node1", retried("systemctl is-active mariadb")+"; pgrep -x mariadbd", 0)
	d.asRoot("node2", localScript+" --after 3", 0)
	d.must(0, "sh recover.sh --yes")
	assert.Equal(d, server, d.asRoot("node1", "pgrep -x mariadbd", 0), "node1 was bootstrapped once")
}

func slowTransfer(d *desk) {
	d.run("stop", "node3", "node2")
	d.run("load", "3")
	d.run("kill")
	d.wake(d.machines...)
	defer d.configureUnit("[Service]\nTimeoutStartSec=30")()
	d.run("kill", "node3")
	d.asRoot("node1", "rm "+dataDir+`/galera.cache && sed -i.fast '2i case "$*" in *donor*) sleep 35 ;; esac' /usr/bin/wsrep_sst_rsync`, 0)
	d.plan("--lost node3")
	status, out := d.enter("sh recover.sh --yes") // systemd ends the joiner, unless MariaDB extends the timeout in time
	assert.Contains(d, out, "running for 30 s")
	if status != 0 {
		require.Equal(d, 1, status)
		d.asRoot("node2", "sed -i s/=30/=infinity/ /etc/systemd/system/mariadb.service.d/situation.conf && systemctl daemon-reload", 0)
		d.must(0, "sh recover.sh --yes")
	}
	d.asRoot("node1", "mv /usr/bin/wsrep_sst_rsync.fast /usr/bin/wsrep_sst_rsync", 0)
	d.wake("node3")
	d.asRoot("node3", rejoin, 0)
}

// powerCutInJointStart cuts the power of the two most advanced nodes while they wait for the third.
func powerCutInJointStart(d *desk) {
	d.planJointStart()
	for _, host := range d.machines {
		d.asRoot(host, localScript, 5)
	}
	var scripts sync.WaitGroup
	for _, host := range d.machines[:2] {
		scripts.Go(func() { d.on(host, localScript+anyStep) })
	}
	for _, host := range d.machines[:2] {
		d.asRoot(host, retried("grep 'seqno: *-1' "+dataDir+"/grastate.dat"), 0)
	}
	d.run("kill", "node1", "node2")
	scripts.Wait()
	d.powerOn("node1", "node2")
	d.recoverAfterRefusal()
}

func incusSituations() []situation {
	return []situation{
		{"killed under load", func(d *desk) {
			d.dieUnderLoad(0)
			// After a boot, incus-user.socket stays open in the data directory.
			d.asRoot("server1", "systemctl start incus-user.socket && systemctl stop incus.service incus.socket && "+
				"lastwrite bundle server1=/var/lib/incus -o /tmp/server1.tar.zst", 0)
			d.plan("")
			assert.Contains(d, d.must(0, "sh recover.sh --yes"), "members online: 3")
		}},
		{"a daemon exits in its start", daemonExitsOnce},
		{"two are restored from a backup, and one reboots in the script", rebootWhileReplacing},
		{"two hosts are lost", func(d *desk) {
			d.run("load", "6")
			d.run("kill", "server2", "server3")
			d.machines = d.machines[:1]
			d.enter("rm -rf incident recover.sh; lastwrite collect " + d.targets + " --out incident")
			refusal := d.must(1, "lastwrite plan incident -o recover.sh --lost server2 --lost server3")
			d.asRoot("server1", regexp.MustCompile(`systemctl stop .*`).FindString(refusal), 0)
			d.plan("--lost server2 --lost server3")
			d.must(0, "sh recover.sh --yes")
			d.asRoot("server1", "incus profile create after-the-recovery", 0)
			d.asRoot("server1", retried("systemctl is-active incus-startup"), 0)
		}},
	}
}

// rebootWhileReplacing reboots a host after each of its commands.
func rebootWhileReplacing(d *desk) {
	restored := d.machines[:2]
	for _, host := range restored {
		d.asRoot(host, "systemctl stop incus.service incus.socket && cp -a /var/lib/incus/database ~/backup && systemctl start incus.service", 0)
	}
	died(d.hosts)
	d.wake(d.machines...)
	for _, host := range restored {
		d.asRoot(host, "cd /var/lib/incus && rm -r database && mv ~/backup database", 0)
	}
	d.plan("")
	for reboots := 0; ; reboots++ {
		out := d.asRoot("server2", fmt.Sprintf(`printf '\nq\n' | %s --step`, strings.TrimSuffix(localScript, " --yes")), 5)
		if strings.Contains(out, "\nsystemctl start") || strings.Contains(out, "This host must wait") {
			require.Positive(d, reboots)
			break
		}
		d.run("kill", "server2")
		d.powerOn("server2")
		d.asRoot("server2", "! systemctl start incus.service", 0)
	}
	d.must(0, "sh recover.sh --yes")
}
