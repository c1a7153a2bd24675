//go:build trials

package life

import (
	"fmt"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// events are the procedures of MariaDB's Galera manual, and of its chapters on backups, logs and accounts.
func (g *galera) events() []step {
	return lists.Map([]step{
		{"a rolling restart", g.restartInTurn},
		{"a node rejoins after the caches have wrapped", g.rejoinBySST},
		{"a node is reinitialized from an empty directory", g.reinitialize},
		{"the caches wrap", func() { g.wrapCaches(g.members[0]) }},
		{"schema changes in total order", g.changeSchema},
		{"a rolling schema upgrade", g.upgradeSchemaInTurn},
		{"a host is replaced by a new one", g.replaceHost},
		{"the logs are rotated", g.rotateLogs},
		{"a desynchronized node is backed up", g.backUp},
		{"a server crashes and is started again", g.crashOne},
		{"a node is cut off for a while", g.isolateOne},
		{"a large transaction is streamed", g.stream},
		{"tables are optimized and checked, and an account is added", g.maintain},
	}, g.withVisit)
}

// withVisit adds a write to the MyISAM table. It is replicated like a schema change, so the clients under load make none.
func (g *galera) withVisit(event step) step {
	if !g.site.has(mixedData) {
		return event
	}
	return step{event.name, func() {
		h := g.anyMember()
		g.exec(h, fmt.Sprintf("INSERT INTO shop.visits VALUES (%d, '%s')", time.Now().UnixNano(), h.Name))
		event.run()
	}}
}

func (g *galera) outages() []step {
	return append(g.commonOutages(),
		step{"one server is stopped, and the others serve", g.stopOne},
		step{"two servers crash, and the last one loses its quorum", g.loseQuorum},
		step{"all servers are stopped, and a normal start fails", g.failToStart},
		step{"all servers are killed just after a schema change", func() {
			g.changeSchema()
			g.kill(g.members...)
		}},
		step{"a node falls behind the caches, then all hosts lose power", g.cutWithStaleNode},
		step{"a crashed node loses a table file, then the others are killed", g.killWithDamagedNode})
}

func (g *galera) anyMember() *host { return g.members[g.random.IntN(len(g.members))] }

func (g *galera) start(h *host) {
	g.on(h, g.startCommand())
	require.NoError(g, g.awaitService(g.members))
}

func (g *galera) restartInTurn() {
	for _, h := range shuffled(g.random, g.members) {
		g.stop(h)
		g.load(slices.DeleteFunc(slices.Clone(g.members), func(other *host) bool { return other == h })...)
		g.start(h)
	}
}

func (g *galera) wrapCaches(h *host) {
	for i := range 12 {
		g.exec(h, fmt.Sprintf("REPLACE INTO shop.filler VALUES (1, REPEAT('%c', 200000))", 'a'+i))
	}
	g.exec(h, "DELETE FROM shop.filler")
}

func (g *galera) rejoinBySST() {
	absent, others := g.divide(1)
	g.stop(absent...)
	g.wrapCaches(others[0])
	g.start(absent[0])
}

func (g *galera) reinitialize() {
	h := g.anyMember()
	g.stop(h)
	g.on(h, "rm -rf "+g.dataDir()+"/*")
	g.start(h)
}

func (g *galera) changeSchema() {
	g.changes++
	g.exec(g.anyMember(), fmt.Sprintf(`USE shop; ALTER TABLE products ADD COLUMN stock%[1]d INT DEFAULT %[1]d;
		CREATE TABLE draft (id INT PRIMARY KEY, name VARCHAR(40)); INSERT INTO draft SELECT id, name FROM products;
		RENAME TABLE draft TO archive%[1]d; DROP TABLE IF EXISTS archive%[2]d; TRUNCATE filler`, g.changes, g.changes-1))
}

func (g *galera) upgradeSchemaInTurn() {
	g.changes++
	for _, h := range g.members {
		g.exec(h, fmt.Sprintf("SET SESSION wsrep_OSU_method = RSU; ALTER TABLE shop.products ADD INDEX price%d (price, name)", g.changes))
	}
}

// replaceHost adds a member, and retires another. The option files are edited without a restart.
func (g *galera) replaceHost() {
	retired, staying := g.divide(1)
	added, err := g.cluster.AddHost()
	require.NoError(g, err)
	g.boot(added)
	require.NoError(g, g.prepareHost(added))
	g.members = append(g.members, added)
	g.configure(added)
	g.start(added)

	g.stop(retired...)
	g.powerOff(retired...)
	g.members = append(staying, added)
	g.configure(g.members...)
}

// rotateLogs does what the package's logrotate file and journald do.
func (g *galera) rotateLogs() {
	for _, h := range g.members {
		g.on(h, `journalctl --rotate; cd /var/log/mysql; [ -e error.log ] || exit 0
			for i in 4 3 2; do [ ! -e error.log.$i.gz ] || mv error.log.$i.gz error.log.$((i+1)).gz; done
			[ ! -e error.log.1 ] || { mv error.log.1 error.log.2; gzip error.log.2; }
			mv error.log error.log.1`)
		g.exec(h, "FLUSH LOCAL ERROR LOGS")
	}
}

func (g *galera) backUp() {
	source, others := g.divide(1)
	stop := g.startLoad(others...)
	g.exec(source[0], "SET GLOBAL wsrep_desync = ON")
	g.on(source[0], g.besideServer("rm -rf /var/backups/full && mariadb-backup --backup --galera-info --user=root --target-dir=/var/backups/full"))
	g.exec(source[0], "SET GLOBAL wsrep_desync = OFF")
	stop()
}

func (g *galera) crashOne() {
	crashed, others := g.divide(1)
	stop := g.startLoad(g.members...)
	g.kill(crashed...)
	stop()
	g.load(others...)
	g.start(crashed[0])
}

func (g *galera) isolateOne() {
	isolated, others := g.divide(1)
	require.NoError(g, g.cluster.Partition(g.ctx, isolated...))
	require.NoError(g, g.awaitService(others))
	g.load(others...)
	require.NoError(g, g.cluster.Partition(g.ctx))
}

func (g *galera) stream() {
	g.exec(g.anyMember(), "SET SESSION wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 10; BEGIN; UPDATE shop.products SET price = price + 1; COMMIT")
}

func (g *galera) maintain() {
	g.changes++
	h := g.anyMember()
	g.on(h, g.besideServer("mariadb-check --optimize shop && mariadb-check --analyze shop"))
	g.exec(h, fmt.Sprintf("CREATE USER app%[1]d IDENTIFIED BY 'secret'; GRANT SELECT ON shop.* TO app%[1]d", g.changes))
}

func (g *galera) stopOne() {
	stopped, others := g.divide(1)
	g.stop(stopped...)
	g.load(others...)
}

func (g *galera) loseQuorum() {
	survivor, crashed := g.divide(1)
	stop := g.startLoad(g.members...)
	g.powerOff(crashed...)
	time.Sleep(suspectTime)
	stop()
	g.boot(crashed...)
	g.notef("%v still runs", names(survivor))
}

// failToStart is what follows a reboot of all hosts with enabled units. The starts give up after half a minute.
func (g *galera) failToStart() {
	g.stopInTurn()

	start := "! systemctl start mariadb"
	if g.site.has(inContainer) { // its restart policy may repeat the start
		start = "docker start db && docker wait db && docker stop --time 0 db"
	}
	require.NoError(g, testhost.Each(g.members, func(h *host) error { return h.Run(g.ctx, start) }))
}

func (g *galera) cutWithStaleNode() {
	stale, others := g.divide(1)
	g.kill(stale...)
	g.load(others...)
	g.wrapCaches(others[0])
	stop := g.startLoad(others...)
	g.powerOff(g.members...)
	stop()
	g.boot(g.members...)
}

// killWithDamagedNode makes the recovery set a directory aside, which every later outage then finds.
func (g *galera) killWithDamagedNode() {
	damaged, others := g.divide(1)
	g.kill(damaged...)
	g.on(damaged[0], "rm "+g.dataDir()+"/shop/products.ibd")
	stop := g.startLoad(others...)
	g.kill(others...)
	stop()
}
