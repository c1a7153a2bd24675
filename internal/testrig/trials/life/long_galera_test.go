//go:build trials

package life

import (
	"time"

	"github.com/stretchr/testify/require"
)

// longOutages puts plain outages after the others, whose traces must not alarm them.
func (g *galera) longOutages() []longOutage {
	return []longOutage{
		{"a node that is cut off is forced Primary, and takes writes", g.forcePrimaryApart},
		withControl(step{"all servers are stopped one after another", g.stopInTurn}),
		{"a stale node is bootstrapped by force, and stopped without a write", g.forceBootstrap},
		{"another program has the port of the SST", g.failTransfer},
		{"an option is mistyped", g.mistypeOption},
		withControl(step{"all hosts lose power under load", g.cutAll}),
	}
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
