//go:build trials

package life

import (
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// longOutages puts plain outages after the others, whose traces must not alarm them.
func (g *galera) longOutages() []longOutage {
	if g.site.has(withArbitrator) {
		return g.longOutagesWithArbitrator()
	}

	return []longOutage{
		{"a node that is cut off is forced Primary, and takes writes", g.forcePrimaryApart},
		withControl(step{"all servers are stopped one after another", g.stopInTurn}),
		{"a stale node is bootstrapped by force, and stopped without a write", g.forceBootstrap},
		{"another program has the port of the SST", g.failTransfer},
		{"an option is mistyped", g.mistypeOption},
		withControl(step{"all hosts lose power under load", g.cutAll}),
		{"one server is killed", g.killOne},
		withControl(step{"all hosts lose power during a schema change", g.cutDuringSchemaChange}),
		{"a backup hangs with its lock", g.hangBackup},
		{"a disk is full", g.fillDisk},
		{"a node is voted out", g.voteOut},
		withControl(step{"all hosts lose power, and one is reinstalled", g.cutAndReinstall}),
		{"the newest node has a damaged page", g.damageNewest},
		{"a node is bootstrapped beside the cluster, and takes writes", g.bootstrapApart},
		{"a schema change runs for long", g.holdBySchemaChange},
	}
}

func (g *galera) longOutagesWithArbitrator() []longOutage {
	g.addArbitrator()
	g.arbitrators = 1

	cut := func(hosts ...*host) outageFacts {
		stop := g.startLoad(g.members...)
		g.powerOff(hosts...)
		time.Sleep(suspectTime)
		stop()
		g.boot(hosts...)
		return outageFacts{}
	}
	return []longOutage{
		{"one server is killed", g.killOne},
		{"a data node and the arbitrator lose power", func() outageFacts { return cut(g.anyMember(), g.auxiliary[0]) }},
		{"both data nodes lose power", func() outageFacts { return cut(g.members...) }},
		{"both data nodes are restarted beside the arbitrator", g.restartBesideArbitrator},
		{"all hosts lose power", func() outageFacts { return cut(g.allHosts()...) }},
	}
}

func (g *galera) restartBesideArbitrator() outageFacts {
	g.stopInTurn()
	require.NoError(g, testhost.Each(g.members, func(h *host) error { return h.Run(g.ctx, "! timeout 90 systemctl start mariadb") }))
	return outageFacts{cause: "arbitrator"}
}

func (g *galera) killOne() outageFacts {
	killed, others := g.divide(1)
	stop := g.startLoad(g.members...)
	g.kill(killed...)
	stop()
	g.load(others...)
	return outageFacts{}
}

// startSchemaChange returns while all nodes copy a table for about half a minute. Its check constraint takes that time.
func (g *galera) startSchemaChange() {
	h := g.anyMember()
	g.exec(h, "USE archive; CREATE OR REPLACE TABLE slow (id INT PRIMARY KEY); INSERT INTO slow SELECT seq FROM seq_1_to_2000")
	g.on(h, `systemd-run --quiet --collect --setenv HOME=/root mariadb -e `+
		`"ALTER TABLE archive.slow ADD CHECK (LENGTH(SHA2(REPEAT(id, 700000), 512)) > 0), ALGORITHM = COPY"`)
	time.Sleep(2 * time.Second)
}

func (g *galera) cutDuringSchemaChange() {
	g.startSchemaChange()
	g.powerOff(g.members...)
	g.boot(g.members...)
}

func (g *galera) holdBySchemaChange() outageFacts {
	g.startSchemaChange()
	wait := func() {
		for _, h := range g.members {
			g.load(h)
		}
	}
	return outageFacts{cause: "schema change", removeCause: wait}
}

func (g *galera) hangBackup() outageFacts {
	h := g.anyMember()
	g.on(h, `systemd-run --quiet --collect --unit backup --setenv HOME=/root sh -c "(echo 'FLUSH TABLES WITH READ LOCK;'; sleep 600) | mariadb"`)
	return outageFacts{cause: "lock", removeCause: func() {
		g.on(h, "systemctl stop backup")
		require.NoError(g, g.awaitService(g.members))
	}}
}

// fillDisk gives one data directory a small file system for the time of the outage.
func (g *galera) fillDisk() outageFacts {
	h := g.anyMember()
	moveData := func(between string) {
		g.stop(h)
		g.on(h, fmt.Sprintf("cp -aT %[1]s /srv/moving && %s && cp -aT /srv/moving %[1]s && rm -r /srv/moving", g.dataDir(), between))
		g.start(h)
	}

	moveData("find " + g.dataDir() + " -mindepth 1 -delete && mount -t tmpfs -o size=500m tmpfs " + g.dataDir())
	g.on(h, "! cat /dev/zero >"+g.dataDir()+"/dump.sql")
	return outageFacts{
		cause: "full",
		removeCause: func() {
			g.on(h, "rm "+g.dataDir()+"/dump.sql")
			g.load(h) // a server that has met the full disk tries again within a minute
		},
		tidy: func() { moveData("umount " + g.dataDir()) },
	}
}

func (g *galera) voteOut() outageFacts {
	changed, others := g.divide(1)
	g.exec(changed[0], "SET wsrep_on = OFF; DELETE FROM shop.products WHERE name = 'product 7'")
	g.exec(others[0], "UPDATE shop.products SET price = price + 1 WHERE name = 'product 7'")
	require.NoError(g, g.awaitService(others))
	return outageFacts{cause: "voted out", mayLose: true}
}

// cutAndReinstall stops the writes first: the lost host must not be the only one that has any.
func (g *galera) cutAndReinstall() {
	_, err := g.readAll(g.members)
	require.NoError(g, err)

	g.powerOff(g.members...)
	g.boot(g.members...)
	g.on(g.anyMember(), "find "+g.dataDir()+" -mindepth 1 -delete")
}

// damageNewest leaves writes that only the gcache of the damaged node has.
func (g *galera) damageNewest() outageFacts {
	newest, others := g.divide(1)
	g.stop(others...)
	g.load(newest...)
	g.stop(newest...)

	const inRootPage = 3<<14 + 3392
	g.on(newest[0], fmt.Sprintf("printf damage | dd of=%s/shop/products.ibd bs=1 seek=%d conv=notrunc", g.dataDir(), inRootPage))
	return outageFacts{}
}

func (g *galera) bootstrapApart() outageFacts {
	stray, others := g.divide(1)
	g.stop(stray...)
	g.on(stray[0], "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "+g.dataDir()+"/grastate.dat")
	require.NoError(g, g.bootstrap(stray[0]))

	g.exec(stray[0], "INSERT INTO shop.products (name, price) VALUES ('only on one side', 2)")
	g.load(others...)
	return outageFacts{keeps: others}
}

func (g *galera) forcePrimaryApart() outageFacts {
	isolated, others := g.divide(1)
	require.NoError(g, g.cluster.Partition(g.ctx, isolated...))
	require.NoError(g, g.awaitService(others))
	g.load(others...)

	g.on(isolated[0], resetQuorum)
	require.NoError(g, g.awaitService(isolated))
	g.exec(isolated[0], "INSERT INTO shop.products (name, price) VALUES ('only on one side', 1)")

	require.NoError(g, g.cluster.Partition(g.ctx))
	return outageFacts{keeps: others}
}

// forceBootstrap is the usual advice of forums. Under Red Hat's unit it begins a new cluster UUID.
func (g *galera) forceBootstrap() outageFacts {
	stale, others := g.divide(1)
	g.kill(stale...)
	g.load(others...)
	g.stop(others...)

	g.on(stale[0], "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "+g.dataDir()+"/grastate.dat")
	require.NoError(g, g.bootstrap(stale[0]))
	g.stop(stale...)
	return outageFacts{}
}

func (g *galera) failTransfer() outageFacts {
	joiner, others := g.divide(1)
	g.stop(joiner...)
	g.wrapCaches(others[0])

	g.on(joiner[0], "systemd-run --unit other-program socat TCP-LISTEN:4444,fork,reuseaddr /dev/null")
	g.failStart(joiner[0])
	return outageFacts{cause: "port", removeCause: func() { g.stopAndRun(joiner[0], "systemctl stop other-program") }}
}

func (g *galera) mistypeOption() outageFacts {
	joiner, others := g.divide(1)
	g.stop(joiner...)
	g.load(others...)

	file := g.optionDir() + "/90-tuning.cnf"
	require.NoError(g, joiner[0].WriteFiles(map[string]string{file: "[mysqld]\nmax_conections = 500\n"}))
	g.failStart(joiner[0])
	return outageFacts{cause: "max_conections", removeCause: func() { g.stopAndRun(joiner[0], "rm "+file) }}
}

// failStart returns at a drawn moment after a start has failed. systemd may have begun the next one.
func (g *galera) failStart(h *host) {
	g.on(h, "! timeout 90 systemctl start mariadb")
	time.Sleep(time.Duration(g.random.IntN(12)) * time.Second)
}

// stopAndRun ends a restart loop, and removes its cause.
func (g *galera) stopAndRun(h *host, fix string) {
	g.on(h, "timeout 30 systemctl stop mariadb || { systemctl kill --signal KILL mariadb; systemctl stop mariadb; }")
	g.on(h, fix)
}
