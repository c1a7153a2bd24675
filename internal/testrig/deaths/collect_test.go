//go:build trials

package deaths

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A collectedOutage is an outage that an operator ends with collect, plan and recover.sh.
type collectedOutage struct {
	name       string
	cause      func(d *desk) // leaves the hosts on, and the cluster down
	options    string        // of collect
	script     string        // a text that recover.sh has to contain
	serversRun bool          // so the hosts change by themselves
	losesNode  bool          // the last host stays off, or the last volume is gone
}

// collectedOutages follow each other on one cluster of each kind.
func collectedOutages() map[string][]collectedOutage {
	powerCut := collectedOutage{name: "power cut under load", cause: func(d *desk) {
		d.under(8*time.Second, func() { d.run("kill") })
		d.wake(d.machines...)
	}}
	then := func(host int, command string) func(*desk) {
		return func(d *desk) { powerCut.cause(d); d.run("on", d.machines[host], command) }
	}
	lost := collectedOutage{name: "one host is lost", options: " --data", losesNode: true, cause: func(d *desk) {
		died(d.hosts)
		d.wake(d.machines[:2]...)
	}}
	hanging := func(start, started string) collectedOutage {
		return collectedOutage{name: "a server hangs in startup", serversRun: true, cause: then(1, start+"; "+retried(started))}
	}
	return map[string][]collectedOutage{
		"dead-galera trixie": {
			powerCut,
			{name: "files need repair", options: " --data", cause: func(d *desk) {
				then(0, "truncate -s 0 /var/lib/mysql/grastate.dat")(d)
				d.run("on", d.machines[2], "truncate -s 1M /var/lib/mysql/ibdata1")
			}},
			hanging("systemctl start --no-block mariadb", "journalctl -u mariadb --since -5s | grep -q 'gcomm: connecting'"),
			lost,
		},
		"dead-incus": {
			powerCut,
			{
				name: "files need repair", options: " --data", script: "\n#repaired ",
				cause: then(0, "cd /var/lib/incus/database/global && truncate -s -100 $(ls -d 0* | tail -n 1)"),
			},
			hanging("systemctl start --no-block incus", "ls -l /proc/*/fd | grep -q incus/database/global"),
			lost,
		},
		"dead-containers trixie docker": composeOutages(),
		"dead-kubernetes trixie":        kubernetesOutages(),
	}
}

// afterwards returns a cause that ends with a command on the only host.
func afterwards(cause func(*desk), command string) func(*desk) {
	return func(d *desk) { cause(d); d.run("on", "host1", command) }
}

// In composeOutages, db3 dies before the others. It is behind, and keeps them from finding each other again.
func composeOutages() []collectedOutage {
	inTurn := func(rest ...string) func(*desk) {
		return func(d *desk) {
			d.under(12*time.Second, func() { d.run("crash", "db3"); time.Sleep(8 * time.Second); d.run(rest...) })
		}
	}
	killed := inTurn("crash", "db1", "db2")
	together := func(d *desk) { d.under(8*time.Second, func() { d.run("crash") }) }
	return []collectedOutage{
		{name: "the servers were killed", cause: killed},
		{name: "files need repair", options: " --data", cause: afterwards(killed,
			"cd /var/lib/docker/volumes && truncate -s 0 shop_db1/_data/grastate.dat && truncate -s 1M shop_db3/_data/ibdata1")},
		{name: "the servers hang in startup", options: " --data", serversRun: true, cause: func(d *desk) { inTurn("kill")(d); d.run("wake") }},
		{name: "one volume is lost", losesNode: true, cause: afterwards(together, "docker rm shop-db3-1 && docker volume rm shop_db3")},
	}
}

func kubernetesOutages() []collectedOutage {
	scaledDown := func(d *desk) {
		d.under(8*time.Second, func() {
			d.run("on", "host1", "kubectl -n shop scale sts db --replicas=0 && kubectl -n shop wait --for=delete pod --all --timeout=5m")
		})
	}
	return []collectedOutage{
		{name: "the set was scaled down", cause: scaledDown},
		{name: "files need repair", options: " --data", cause: afterwards(scaledDown,
			"cd /opt/local-path-provisioner && truncate -s 0 *db-0/grastate.dat && truncate -s 1M *db-2/ibdata1")},
		{name: "the servers hang in startup", options: " --data", serversRun: true, cause: afterwards(scaledDown,
			"kubectl -n shop scale sts db --replicas=3 && "+retried("kubectl -n shop logs db-2 | grep -q 'gcomm: connecting'"))},
		{name: "one volume is lost", losesNode: true, cause: afterwards(scaledDown, "kubectl -n shop delete pvc data-db-2")},
	}
}

// TestThreeCommands takes real clusters from dead to confirmed with collect, plan and recover.sh.
// On hosts, an unprivileged user with sudo types them, and reaches every host through sshd.
func TestThreeCommands(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	all := collectedOutages()
	for _, kind := range slices.Sorted(maps.Keys(all)) {
		t.Run(kind, func(t *testing.T) {
			site := newDesk(t, kind, func(h hosts) { h.boot(nil) }, 3)
			for i, o := range all[kind] {
				d := *site
				recovered := t.Run(o.name, func(t *testing.T) {
					d.T = t
					defer d.logJournalsOnFailure()
					o.cause(&d)
					d.recoverFrom(o, fmt.Sprintf("inc-%d", i))
				})
				require.True(t, recovered, "the next outage needs a cluster that is up")
			}
		})
	}
}

var offersLost = regexp.MustCompile(` --lost \S+`)

func (d *desk) recoverFrom(o collectedOutage, dir string) {
	collect := "lastwrite collect " + d.targets + o.options + " --out "
	reached, before := d.machines, ""
	if o.losesNode && len(reached) > 1 {
		reached = reached[:len(reached)-1]
	}
	if !o.serversRun {
		before = d.state(reached)
		for _, moment := range []string{`pgrep -f '^head -c [0-9]'`, `pgrep -f '/lastwrite[.][^ ]*/lastwrite collect'`} {
			d.interrupt(collect+"interrupted", moment)
			require.Equal(d, before, d.state(reached), "after Ctrl-C")
		}
	}
	begin := time.Now()
	status, out := d.enter(collect + dir)
	took, lost := time.Since(begin), ""
	if !o.serversRun {
		require.Equal(d, before, d.state(reached), "after collect")
	}
	if o.losesNode && (status == 4 || len(d.machines) > 1) { // a pod that left before the others is not asked for
		require.Equal(d, 4, status)
		lost = offersLost.FindString(out)
		require.NotEmpty(d, lost)
	} else {
		require.Contains(d, []int{0, 1}, status)
	}
	begin = time.Now()
	for _, line := range []string{"lastwrite plan " + dir + lost + " -o " + dir + ".sh", "yes '' | sh " + dir + ".sh"} {
		status, out = d.enter(line)
		require.Equal(d, 0, status)
	}
	d.Logf("from dead to confirmed: %s", (took + time.Since(begin)).Round(time.Second))
	assert.Regexp(d, `Incident summary:\n.*(Cluster "|cluster of ).* Decision: .* Final state of .*(:\d+\.|entry \d+ or later)`, out)
	if o.script != "" {
		assert.Contains(d, d.run("on", d.machines[0], "cat "+deskDir+"/"+dir+".sh"), o.script)
	}

	d.enter("lastwrite collect " + d.targets + " --out after-" + dir)
	status, out = d.enter("lastwrite analyze after-" + dir + " --previous " + dir + lost)
	assert.Equal(d, 0, status)
	// After an SST, or without caches, only the positions can be compared. The acknowledged writes are counted below.
	assert.Regexp(d, "The recovery is confirmed|The service is back, but its data was not compared", strings.Join(strings.Fields(out), " "))
	counts := writesThere.FindAllStringSubmatch(d.run("report"), -1)
	members := 3
	if o.losesNode {
		members--
	}
	require.Len(d, counts, members)
	for _, m := range counts {
		assert.Equal(d, m[2], m[1], m[0])
	}
}

// TestCollectTenHosts compares ten hosts with one. Each login is delayed, so that waiting
// outweighs the processor time, which all test hosts share.
func TestCollectTenHosts(t *testing.T) {
	if !*deaths {
		t.Skip("real hosts boot only with -deaths")
	}
	d := newDesk(t, "dead-incus", func(h hosts) { h.run("up", "10", "standalone") }, 10)
	d.run("stop")
	measure := func(count int, dir string) time.Duration {
		begin := time.Now()
		_, out := d.enter(fmt.Sprintf("time lastwrite collect --ssh %s --out %s >/dev/null", strings.Join(d.machines[:count], ","), dir))
		require.Equal(t, count, strings.Count(out, ": collected "))
		return time.Since(begin)
	}
	one, ten := measure(1, "one"), measure(10, "ten")
	d.enter(fmt.Sprintf(`echo 'Match exec "sleep %.0f"' >>~/.ssh/config`, 2*ten.Seconds()+1))
	slowOne, slowTen := measure(1, "slow-one"), measure(10, "slow-ten")
	t.Logf("one host %s, ten %s; with slow logins %s and %s", one, ten, slowOne, slowTen)
	assert.Less(t, slowTen, 2*slowOne)
}
