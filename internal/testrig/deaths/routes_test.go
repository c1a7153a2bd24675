//go:build trials

package deaths

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A routeAnswer is what must not depend on how the evidence arrives.
type routeAnswer struct {
	Answer struct {
		Kind  string
		Loses struct {
			Kind, Caveat string
			Entries      int
		}
	}
	Verdict struct {
		MostRecent []string `json:"most_recent"`
	}
}

func (a routeAnswer) losesNothing() bool {
	return a.Answer.Loses.Kind == "nothing" && a.Answer.Loses.Caveat == ""
}

// A routeOutage begins with a cluster that was stopped cleanly, and ends with stopped servers.
type routeOutage struct {
	name  string
	cause func(d *desk)
	// newest is the only node with some acknowledged writes, "" if several have all.
	newest string
	// isFork says that no node has all of them.
	isFork bool
}

// TestCollectEqualsCopy compares collect with tar copies of the same hosts, and both with what the test has written.
func TestCollectEqualsCopy(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	t.Run("galera", func(t *testing.T) {
		site := newStoppedSite(t, "dead-galera trixie")
		for _, o := range galeraRouteOutages() {
			for _, log := range []string{"journal", "rotated file"} {
				site.compareRoutes(o, log, "var/lib/mysql* etc/mysql var/log")
			}
		}
	})

	t.Run("incus", func(t *testing.T) {
		site := newStoppedSite(t, "dead-incus")
		for _, o := range incusRouteOutages() {
			for _, log := range []string{"journal", "rotated file"} {
				site.compareRoutes(o, log, "var/lib/incus/database var/lib/incus/*.crt var/log")
			}
		}
	})
}

func newStoppedSite(t *testing.T, kind string) *desk {
	d := newDesk(t, kind, func(h hosts) { h.boot(nil) }, 3)
	d.stopInTurn()
	d.run("copy", t.TempDir())
	return d
}

// stopInTurn stops the first host's server last, so that Galera may bootstrap it.
func (d *desk) stopInTurn() {
	for i := range d.machines {
		d.run("stop", d.machines[len(d.machines)-1-i])
	}
}

func (d *desk) onAll(command string) {
	for _, name := range d.machines {
		d.run("on", name, command)
	}
}

func (d *desk) compareRoutes(o routeOutage, log, files string) {
	const (
		logToFile = `[ ! -d /etc/mysql ] || { install -d -o mysql /var/log/mysql &&
			printf '[mysqld]\nlog_error = /var/log/mysql/error.log\n' >/etc/mysql/mariadb.conf.d/75-log.cnf; }`
		rotate = `for log in /var/log/mysql/error.log /var/log/incus/incus*.log; do [ ! -s $log ] ||
			{ gzip <$log >$log.2.gz && : >$log.1 && : >$log; }; done`
	)
	d.Run(o.name+", "+log, func(t *testing.T) {
		d := *d
		d.T = t
		defer d.logJournalsOnFailure()
		d.run("back")
		d.wake(d.machines...)

		if log == "journal" {
			o.cause(&d)
			d.onAll("rm -f /var/log/incus/incus*.log*")
		} else {
			d.onAll(logToFile)
			o.cause(&d)
			d.onAll(rotate)
		}
		d.wake(d.machines...)

		d.enter("lastwrite collect " + d.targets + " --out incident")
		for _, name := range d.machines {
			status, _ := d.enter(fmt.Sprintf(`ssh %[1]s "sudo sh -c 'journalctl --sync; cd /; tar --warning=none -cSf - %s; [ \$? -le 1 ]'" >%[1]s.tar`, name, files))
			require.Zero(t, status)
		}
		d.enter("lastwrite analyze *.tar | head -n 24")
		collected, copied := d.answerOf("incident"), d.answerOf("*.tar")

		assert.Equal(t, copied, collected)
		switch {
		case o.isFork:
			assert.Equal(t, "choose", collected.Answer.Kind)
		case o.newest != "":
			assert.Equal(t, []string{o.newest}, collected.Verdict.MostRecent)
		default:
			assert.True(t, collected.losesNothing())
		}
	})
}

func (d *desk) answerOf(paths string) routeAnswer {
	d.enter("lastwrite analyze -q -o json " + paths + " >report.json")
	var report struct{ Clusters []routeAnswer }
	require.NoError(d, json.Unmarshal([]byte(d.run("on", d.machines[0], "cat "+deskDir+"/report.json")), &report))
	require.Len(d, report.Clusters, 1)
	return report.Clusters[0]
}

func galeraRouteOutages() []routeOutage {
	const (
		start  = "systemctl start mariadb"
		option = "/etc/mysql/mariadb.conf.d/99-off.cnf"
	)
	// insert commits one transaction for each ID.
	insert := func(d *desk, node string, first, count, size int) {
		d.run("on", node, fmt.Sprintf(`seq %d %d | sed "s/.*/INSERT INTO writes VALUES (-&, NULL, REPEAT('x', %d));/" | mariadb real_load`,
			first, first+count-1, size))
	}
	startAll := func(d *desk) {
		d.run("on", "node1", "galera_new_cluster")
		d.run("on", "node2", start)
		d.run("on", "node3", start)
	}
	withoutGalera := func(end string) func(*desk) {
		return func(d *desk) {
			startAll(d)
			insert(d, "node1", 1, 5, 10)
			d.stopInTurn()

			d.run("on", "node3", `printf '[mysqld]\nwsrep_on = OFF\n' >`+option+" && "+start)
			insert(d, "node3", 100, 25, 10)
			d.run(end, "node3")
			d.run("on", "node3", "rm "+option)
		}
	}

	return []routeOutage{
		{name: "writes without replication", newest: "node3", cause: withoutGalera("stop")},
		{name: "the same with a crash", newest: "node3", cause: withoutGalera("crash")},
		{name: "stale bootstrap and IST", isFork: true, cause: func(d *desk) {
			startAll(d)
			d.run("stop", "node1")
			insert(d, "node2", 1, 40, 10)
			d.run("stop", "node3")
			d.run("stop", "node2")

			d.run("on", "node1", "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster")
			insert(d, "node1", 100, 60, 10)
			d.run("on", "node2", start)
			d.run("on", "node3", start)
			insert(d, "node1", 1000, 400, 60_000) // the caches wrap
			d.stopInTurn()
		}},
		{name: "an old leftover", cause: func(d *desk) {
			d.run("on", "node2", "cp -a /var/lib/mysql /var/lib/mysql.before-recovery")
			startAll(d)
			insert(d, "node1", 1, 20, 10)
			d.stopInTurn()
		}},
	}
}

func incusRouteOutages() []routeOutage {
	serve := func(d *desk) {
		d.onAll("systemctl start --no-block incus.socket incus")
		d.onAll("incus admin waitready --timeout=120")
		d.run("load", "3")
	}
	return []routeOutage{
		{name: "power cut", cause: func(d *desk) {
			serve(d)
			d.onAll("journalctl --sync")
			d.run("kill")
		}},
		{name: "failed start", cause: func(d *desk) {
			serve(d)
			d.run("crash")
			d.run("on", "server2", "cd /var/lib/incus/database/global && truncate -s -100 $(ls -d 0* | head -n 1)")
			d.run("on", "server2", "systemctl start --no-block incus; "+retried("journalctl -u incus | grep -qi 'error: failed to start'"))
			d.run("stop", "server2")
		}},
	}
}
