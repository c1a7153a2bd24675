//go:build trials

package life

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	manticoreDataDir = "/var/lib/manticore"
	manticoreSocket  = "/run/manticore/trial.sock" // spares a client process for each statement
)

func init() { families["manticore"] = newManticore }

// manticore is the searchd in $MANTICORE.
type manticore struct {
	*life
	servers  *clusters.Manticore
	settings []string
	changes  int // numbers the documents and columns that events create

	products map[string]string // as the last event has left them
}

// newManticore keeps the package's binlog_flush in every other life. A power cut can then cost a second of commits, and to
// say so is no needless doubt. So only the lives with binlog_flush = 1 have power cuts.
func newManticore(l *life) family {
	m := &manticore{life: l, servers: clusters.NewManticore(false), settings: []string{"listen = " + manticoreSocket + ":mysql"}}
	if m.isDurable() {
		m.settings = append(m.settings, "binlog_flush = 1")
	}
	l.cluster = m.servers.Cluster
	return m
}

func (m *manticore) isDurable() bool { return m.seed%2 == 0 }

func (m *manticore) isUp(h *host) bool { return m.isActive(h, "manticore") }

func (*manticore) dataDir() string { return manticoreDataDir }

func (*manticore) filesWithLogs() []string {
	return []string{manticoreDataDir + "*", "/etc/manticoresearch", "/var/log/manticore", "/dev/shm"}
}

func (m *manticore) form() {
	require.NoError(m, m.cluster.Up(m.ctx, 3, m.settings...))
	m.members = m.cluster.Hosts()
	m.createProducts(m.members[0])
	m.addProducts(m.members[0], 30)
}

// startAtBoot starts all units within seconds, after each outage that has left no server running. The order decides which node begins a new history.
func (m *manticore) startAtBoot() {
	if !m.site.has(startsAtBoot) || len(m.runningMembers()) > 0 {
		return
	}

	m.count("manticore: outages with starts at boot")
	delays := map[*host]time.Duration{}
	for _, h := range m.members {
		delays[h] = time.Duration(m.random.IntN(8000)) * time.Millisecond
		m.notef("%s starts its server at boot, after %v", h.Name, delays[h])
	}
	require.NoError(m, testhost.Each(m.members, func(h *host) error {
		pause(m.ctx, delays[h])
		return h.Run(m.ctx, "systemctl start manticore")
	}))

	// The operator arrives after the transfers. One that hangs is a part of the outage.
	for _, h := range m.members {
		_ = testhost.Retry(m.ctx, arrivalTime, func(ctx context.Context) error {
			s, err := m.status(ctx, h)
			if err == nil && s["status"] == "primary" && s["node_state"] != "synced" {
				return fmt.Errorf("%s is %s", h.Name, s["node_state"])
			}
			m.notef("%s is %s, at %.8s:%s", h.Name, s["status"], s["state_uuid"], s["last_committed"])
			return err
		})
	}

	hasAllWrites := func(h *host) bool {
		contents, err := m.readTables(h, "writes")
		return err == nil && len(contents.Lacks(m.acknowledged())) == 0
	}
	if !slices.ContainsFunc(m.members, hasAllWrites) {
		m.known = "an SST at boot had overwritten the newest tables"
		m.notef("%s", m.known)
	}
}

// connect runs a function with one connection to a host's server.
func (m *manticore) connect(ctx context.Context, h *host, use func(*sql.Conn) error) error {
	config := mysql.NewConfig()
	config.Net = "unix"
	config.Addr = h.Path(manticoreSocket)
	config.ReadTimeout = serviceTimeout
	config.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return err
	}

	db := sql.OpenDB(connector)
	defer db.Close()
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	return use(conn)
}

// query returns the rows of a statement, with tabs between the values.
func (m *manticore) query(ctx context.Context, h *host, statement string) (lines []string, err error) {
	err = m.connect(ctx, h, func(conn *sql.Conn) error {
		rows, err := conn.QueryContext(ctx, statement)
		if err != nil {
			return fmt.Errorf("%s on %s: %w", statement, h.Name, err)
		}
		defer rows.Close()

		columns, _ := rows.Columns() // it fails only after Close
		values := lists.Map(columns, func(string) any { return new(sql.NullString) })
		for rows.Next() {
			if err := rows.Scan(values...); err != nil {
				return err
			}
			lines = append(lines, strings.Join(lists.Map(values, func(v any) string { return v.(*sql.NullString).String }), "\t"))
		}
		return rows.Err()
	})
	return lines, err
}

func (m *manticore) exec(h *host, statements ...string) {
	m.Helper()
	for _, statement := range statements {
		m.record(h.Name + "> " + statement)
		_, err := m.query(m.ctx, h, statement)
		require.NoError(m, err)
	}
}

func (m *manticore) write(ctx context.Context, h *host) error {
	return m.connect(ctx, h, func(conn *sql.Conn) error {
		for previous := int64(1); ; pause(ctx, 80*time.Millisecond) {
			id := time.Now().UnixNano()
			insert := fmt.Sprintf("INSERT INTO posts:writes (id, payload) VALUES (%d, '%s')", id, strings.Repeat("word ", int(id/1000%20)))
			if _, err := conn.ExecContext(ctx, insert); err != nil {
				return err
			}
			if err := m.cluster.Ledger.Append(strconv.FormatInt(id, 10)); err != nil {
				return err
			}

			// The oracle excuses a value that was in flight only if its document was too.
			replace := fmt.Sprintf("REPLACE INTO posts:writes (id, successor, payload) VALUES (%d, %d, 'draft')", id+1, previous)
			if _, err := conn.ExecContext(ctx, replace); err != nil {
				return err
			}
			previous = id
		}
	})
}

func (m *manticore) status(ctx context.Context, h *host) (map[string]string, error) {
	rows, err := m.query(ctx, h, "SHOW STATUS LIKE 'cluster_posts_%'")
	status := map[string]string{}
	for _, row := range rows {
		name, value, _ := strings.Cut(strings.TrimPrefix(row, "cluster_posts_"), "\t")
		status[name] = value
	}
	return status, err
}

// awaitService also waits until the hosts have applied the same write sets: searchd has no causal reads.
func (m *manticore) awaitService(hosts []*host) error {
	return testhost.Retry(m.ctx, serviceTimeout, func(ctx context.Context) error {
		var want string
		for i, h := range hosts {
			s, err := m.status(ctx, h)
			if err != nil {
				return err
			}
			if i == 0 {
				want = fmt.Sprintf("primary synced %d %s", len(hosts), s["last_committed"])
			}
			if got := strings.Join([]string{s["status"], s["node_state"], s["size"], s["last_committed"]}, " "); got != want {
				return fmt.Errorf("%s is %q, not %q", h.Name, got, want)
			}
		}
		return nil
	})
}

// read returns the columns and the documents of all tables that the cluster replicates.
func (m *manticore) read(h *host) (oracle.Contents, error) {
	status, err := m.status(m.ctx, h)
	if err != nil {
		return oracle.Contents{}, err
	}
	return m.readTables(h, strings.Split(status["indexes"], ",")...)
}

func (m *manticore) readTables(h *host, tables ...string) (oracle.Contents, error) {
	contents := oracle.Contents{Rows: map[string]string{}}
	for _, table := range tables {
		columns, err := m.query(m.ctx, h, "DESCRIBE "+table)
		if err != nil {
			return contents, err
		}
		contents.Rows["columns of "+table] = strings.Join(columns, "\n")

		rows, err := m.query(m.ctx, h, "SELECT * FROM "+table+" LIMIT 50000 OPTION max_matches = 50000")
		if err != nil {
			return contents, err
		}
		for _, row := range rows {
			id, _, _ := strings.Cut(row, "\t")
			contents.Rows[table+" "+id] += row // a document that is served twice differs
			if table == "writes" {
				contents.Writes = append(contents.Writes, id)
			}
		}
	}
	return contents, nil
}

// recoverByGuide is cases 3 and 6 of the manual. That does not say how to find the most advanced node after a crash, so this
// operator starts each server alone and reads its tables. --new-cluster-force needs a node list without peers that are down.
func (m *manticore) recoverByGuide(hosts []*host) error {
	best, err := m.mostAdvanced(hosts)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(m.ctx, serviceTimeout)
	defer cancel()
	const setNodes = `sed -i 's/"nodes":\[[^]]*\]/"nodes":[%s]/; s/"self_bootstrap_on_startup":true/"self_bootstrap_on_startup":false/' ` +
		manticoreDataDir + "/manticore.json"
	if err := best.Run(ctx, fmt.Sprintf(setNodes, ""), "manticore_new_cluster --force"); err != nil {
		return err
	}

	// A joiner keeps files that its donor does not send, so it begins without any.
	joined := []*host{best}
	for _, h := range lists.Where(hosts, func(h *host) bool { return h != best }) {
		if err := m.awaitService(joined); err != nil {
			return err
		}
		if err := h.Run(ctx, "rm -rf "+manticoreDataDir+"/* /dev/shm/mcrpl_*", "systemctl start manticore"); err != nil {
			return err
		}
		if _, err := m.query(ctx, h, m.servers.JoinStatement(best)); err != nil {
			return err
		}
		joined = append(joined, h)
	}
	return nil
}

// mostAdvanced returns the host with the most writes, among those whose products are as the last event left them.
func (m *manticore) mostAdvanced(hosts []*host) (best *host, err error) {
	most := -1
	for _, h := range hosts {
		// A failed start changes the state files, and its stop can change the tables.
		const copyAside = "cp -a " + manticoreDataDir + " /var/tmp/original"
		const putBack = "systemctl kill --signal=KILL manticore; systemctl stop manticore; rm -rf " + manticoreDataDir + " /dev/shm/mcrpl_*; " +
			"mv /var/tmp/original " + manticoreDataDir
		if err := h.Run(m.ctx, copyAside, "systemctl start manticore"); err != nil {
			return nil, err
		}
		writes, err := m.readTables(h, "writes")
		if err != nil {
			return nil, err
		}
		products, err := m.readTables(h, "products")
		if err == nil && maps.Equal(products.Rows, m.products) && len(writes.Writes) > most {
			best, most = h, len(writes.Writes)
		}
		if err := h.Run(m.ctx, putBack); err != nil {
			return nil, err
		}
	}

	if best == nil {
		return nil, fmt.Errorf("none of %v has the products", names(hosts))
	}
	return best, nil
}
