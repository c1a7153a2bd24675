//go:build trials

package life

import (
	"context"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// events are procedures of Manticore's manual: its chapters on replication, schema changes, compaction and logs.
func (m *manticore) events() []step {
	return []step{
		{"a rolling restart", m.restartInTurn},
		{"a table is rebuilt while a node is down", func() { m.start(m.rebuildWithoutOne()) }},
		{"a column is added outside the cluster", m.addColumn},
		{"a distributed table is added", m.addDistributed},
		{"documents of a disk chunk are deleted, replaced and updated", m.changeDiskChunk},
		{"the RAM chunks are flushed", func() { m.onAll("FLUSH TABLE products", "FLUSH TABLE writes", "FLUSH ATTRIBUTES") }},
		{"a table is optimized", m.optimize},
		{"a table is truncated and filled again", m.truncate},
		{"a host is replaced by a new one", m.replaceHost},
		{"the logs are rotated", m.rotateLogs},
		{"a table is frozen for a backup", m.backUp},
		{"a server crashes and is started again", m.crashOne},
		{"a node is cut off for a while", m.isolateOne},
	}
}

func (m *manticore) outages() []step {
	outages := lists.Where(m.commonOutages(), func(s step) bool { return m.isDurable() || !strings.Contains(s.name, "power") })
	return append(outages,
		step{"two servers crash, and the last one loses its quorum", m.loseQuorum},
		step{"one server is killed, and the others go on", func() {
			crashed, others := m.divide(1)
			m.kill(crashed...)
			m.load(others...)
		}},
		step{"all servers are stopped after a table was rebuilt without one", func() {
			absent := m.rebuildWithoutOne()
			m.stop(m.without(absent)...)
		}},
		step{"all servers are killed after a table was rebuilt on one of them", func() {
			m.rebuild(m.members, m.members[:1])
			m.kill(m.members...)
		}},
		step{"all servers are killed after a column was added", func() {
			m.addColumn()
			m.killAll()
		}},
		step{"all servers are killed after deletions in a disk chunk", func() {
			m.changeDiskChunk()
			m.killAll()
		}})
}

func (m *manticore) anyMember() *host { return m.members[m.random.IntN(len(m.members))] }

func (m *manticore) without(absent *host) []*host {
	return lists.Where(m.members, func(h *host) bool { return h != absent })
}

func (m *manticore) onAll(statements ...string) {
	for _, h := range m.members {
		m.exec(h, statements...)
	}
}

// start repeats a start whose peers did not answer within its second.
func (m *manticore) start(h *host) {
	require.NoError(m, testhost.Retry(m.ctx, serviceTimeout, func(ctx context.Context) error {
		m.on(h, "systemctl restart manticore")
		status, err := m.status(ctx, h)
		if err == nil && (status["status"] == "" || status["status"] == "recovery-required") {
			return fmt.Errorf("%s has not joined", h.Name)
		}
		return err
	}))
	require.NoError(m, m.awaitService(m.members))
}

func (m *manticore) createProducts(h *host) {
	m.exec(h, "CREATE TABLE products (title TEXT, price INT, tags MULTI, details JSON)", "ALTER CLUSTER posts ADD products")
}

// addProducts inserts documents one by one, and notes the result for the control.
func (m *manticore) addProducts(h *host, count int) {
	for range count {
		m.changes++
		m.exec(h, fmt.Sprintf(`INSERT INTO posts:products (id, title, price, tags, details) VALUES (%[1]d, 'product %[1]d', %[1]d, (1, %[1]d), '{"n":%[1]d}')`,
			m.changes))
	}
	contents, err := m.readTables(h, "products")
	require.NoError(m, err)
	m.products = contents.Rows
}

func (m *manticore) restartInTurn() {
	for _, h := range shuffled(m.random, m.members) {
		m.stop(h)
		m.load(m.without(h)...)
		m.start(h)
	}
}

// rebuild replaces the products on the serving hosts. The dropping ones delete the old table first, and with it its binlog.
func (m *manticore) rebuild(serving, dropping []*host) {
	m.exec(dropping[0], "ALTER CLUSTER posts DROP products")
	require.NoError(m, m.awaitService(serving))
	for _, h := range dropping {
		m.exec(h, "DROP TABLE products")
	}
	m.createProducts(dropping[0])
	m.addProducts(dropping[0], 2+m.random.IntN(6))
	require.NoError(m, m.awaitService(serving))
}

func (m *manticore) rebuildWithoutOne() (absent *host) {
	stopped, others := m.divide(1)
	m.stop(stopped...)
	m.rebuild(others, others)
	return stopped[0]
}

func (m *manticore) addColumn() {
	h := m.anyMember()
	m.exec(h, "ALTER CLUSTER posts DROP products", fmt.Sprintf("ALTER TABLE products ADD COLUMN stock%d INT", m.changes), "ALTER CLUSTER posts ADD products")
	m.addProducts(h, 3)
}

func (m *manticore) addDistributed() {
	m.changes++
	name := fmt.Sprint("catalog", m.changes)
	m.exec(m.anyMember(), "CREATE TABLE "+name+" type='distributed' local='products'", "ALTER CLUSTER posts ADD "+name)
}

func (m *manticore) changeDiskChunk() {
	h := m.anyMember()
	m.addProducts(h, 6)
	require.NoError(m, m.awaitService(m.members))
	m.onAll("FLUSH RAMCHUNK products")
	m.exec(h, fmt.Sprintf("DELETE FROM posts:products WHERE id IN (%d, %d)", m.changes, m.changes-1),
		fmt.Sprintf("REPLACE INTO posts:products (id, title, price) VALUES (%d, 'replaced', 7)", m.changes-2),
		fmt.Sprintf("UPDATE posts:products SET price = 9 WHERE id = %d", m.changes-3))
	m.addProducts(h, 2)
}

func (m *manticore) optimize() {
	m.changeDiskChunk()
	require.NoError(m, m.awaitService(m.members))
	m.onAll("FLUSH RAMCHUNK products", "OPTIMIZE TABLE products OPTION cutoff = 1, sync = 1")
}

func (m *manticore) truncate() {
	h := m.anyMember()
	m.exec(h, "TRUNCATE TABLE posts:products")
	m.addProducts(h, 5)
}

func (m *manticore) replaceHost() {
	retired, staying := m.divide(1)
	added, err := m.cluster.AddHost()
	require.NoError(m, err)
	m.boot(added)
	require.NoError(m, m.servers.Install(m.ctx, added, m.settings...))
	m.exec(added, m.servers.JoinStatement(staying[0]))
	require.NoError(m, m.awaitService(append(m.members, added)))

	m.stop(retired...)
	m.powerOff(retired...)
	m.members = append(staying, added)
	require.NoError(m, m.awaitService(m.members))
	m.exec(added, "ALTER CLUSTER posts UPDATE nodes")
}

// rotateLogs does what the package's logrotate file does.
func (m *manticore) rotateLogs() {
	for _, h := range m.members {
		m.on(h, `cd /var/log/manticore
			[ ! -e searchd.log.2.gz ] || mv searchd.log.2.gz searchd.log.3.gz
			[ ! -e searchd.log.1 ] || { mv searchd.log.1 searchd.log.2; gzip searchd.log.2; }
			cp -p searchd.log searchd.log.1; truncate -s 0 searchd.log`)
	}
}

func (m *manticore) backUp() {
	h := m.anyMember()
	m.exec(h, "FREEZE products")
	m.on(h, "mkdir -p /var/backups && cp -a "+manticoreDataDir+"/products /var/backups")
	m.exec(h, "UNFREEZE products")
}

func (m *manticore) crashOne() {
	crashed, others := m.divide(1)
	stop := m.startLoad(m.members...)
	m.kill(crashed...)
	stop()
	m.load(others...)
	m.start(crashed[0])
}

func (m *manticore) isolateOne() {
	isolated, others := m.divide(1)
	require.NoError(m, m.cluster.Partition(m.ctx, isolated...))
	require.NoError(m, m.awaitService(others))
	m.load(others...)
	require.NoError(m, m.cluster.Partition(m.ctx))
}

func (m *manticore) loseQuorum() {
	survivor, crashed := m.divide(1)
	stop := m.startLoad(m.members...)
	m.kill(crashed...)
	require.NoError(m, testhost.Retry(m.ctx, serviceTimeout, func(ctx context.Context) error {
		if status, err := m.status(ctx, survivor[0]); err != nil || status["status"] != "non-primary" {
			return fmt.Errorf("%s is %q: %w", survivor[0].Name, status["status"], err)
		}
		return nil
	}))
	stop()
}
