//go:build trials

package life

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	galeraSchema = `CREATE DATABASE shop; USE shop;
		CREATE TABLE writes (id BIGINT PRIMARY KEY, successor BIGINT, payload TEXT, ticket BIGINT, written DATETIME(6) DEFAULT NOW(6));
		CREATE TABLE products (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(40), price DECIMAL(8,2), KEY (name));
		CREATE TABLE filler (id INT PRIMARY KEY, content LONGBLOB);
		INSERT INTO products (name, price) SELECT CONCAT('product ', seq), seq / 4 FROM seq_1_to_50;
		CREATE DATABASE archive; CREATE TABLE archive.orders (id INT PRIMARY KEY)`

	// mixedSchema has an increment of 0, with which each node takes its own numbers.
	mixedSchema = "CREATE SEQUENCE shop.tickets INCREMENT BY 0; CREATE TABLE shop.visits (id BIGINT PRIMARY KEY, node VARCHAR(20)) ENGINE = MyISAM"
)

func init() { families["galera"] = newGalera }

// galera is Debian's MariaDB.
type galera struct {
	*life
	changes     int // numbers the objects that events create
	arbitrators int // that awaitService expects beside the hosts

	positions map[string]int64 // by host: what its server has told the last recovery by the guide
}

func newGalera(l *life) family {
	g := &galera{life: l}
	l.cluster = clusters.NewGalera(*suite)
	if l.site.has(inContainer) {
		l.cluster = clusters.NewContainers(*suite, "docker")
		l.cluster.Prefix = "node"
	}
	l.cluster.Files = g.siteFiles()
	return g
}

// form converts a standalone server that has data, and joins new ones.
func (g *galera) form() {
	size := 3
	if g.site.has(withArbitrator) {
		size--
	}
	require.NoError(g, g.cluster.Create(g.ctx, size))
	g.members = g.cluster.Hosts()
	first := g.members[0]
	require.NoError(g, testhost.Each(g.members, g.prepareHost))

	g.on(first, g.initialStart())
	require.NoError(g, g.awaitAnswer(first))
	g.exec(first, galeraSchema+";"+g.accounts())
	if g.site.has(mixedData) {
		g.exec(first, mixedSchema)
	}
	g.load(first)
	g.stop(first)
	if g.site.has(largeData) { // InnoDB takes the hole for free space
		g.on(first, fmt.Sprintf("truncate --size %d %s/archive/orders.ibd", analyze.MaxComparedBytes+4<<20, g.dataDir()))
	}

	g.configure(g.members...)
	require.NoError(g, g.bootstrap(first))
	for i, h := range g.members[1:] {
		g.on(h, g.startCommand())
		require.NoError(g, g.awaitService(g.members[:i+2]))
	}
	require.NoError(g, g.endBootstrap(first, g.members))

	// An SST fills the hole with zeros, which every clone would have to read.
	for _, h := range g.members[1:] {
		g.on(h, "fallocate --dig-holes "+g.dataDir()+"/archive/orders.ibd")
	}
}

// socket returns the path of a server's socket on this machine.
func (g *galera) socket(h *host) (string, error) {
	const socket = "/run/mysqld/mysqld.sock"
	if !g.site.has(inContainer) {
		return h.Path(socket), nil
	}

	// A race polls this, so it starts no process.
	programs, _ := filepath.Glob(h.Path("/proc/[0-9]*/comm")) // the pattern is valid
	for _, file := range programs {
		if name, _ := os.ReadFile(file); string(name) == "mariadbd\n" {
			return filepath.Dir(file) + "/root" + socket, nil
		}
	}
	return "", fmt.Errorf("no server runs on %s", h.Name)
}

// connect runs a function with one connection to a host's server.
func (g *galera) connect(ctx context.Context, h *host, use func(*sql.Conn) error) error {
	socket, err := g.socket(h)
	if err != nil {
		return err
	}

	config := mysql.NewConfig()
	config.User = "root"
	config.Passwd = g.password()
	config.Net = "unix"
	config.Addr = socket
	config.MultiStatements = true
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

func (g *galera) exec(h *host, statements string) {
	g.Helper()
	g.record(h.Name + "> " + statements)
	require.NoError(g, g.connect(g.ctx, h, func(conn *sql.Conn) error {
		_, err := conn.ExecContext(g.ctx, statements)
		return err
	}))
}

// query returns the rows of statements, with tabs between the values.
func (g *galera) query(ctx context.Context, h *host, statements string) (lines []string, err error) {
	err = g.connect(ctx, h, func(conn *sql.Conn) error {
		rows, err := conn.QueryContext(ctx, statements)
		if err != nil {
			return err
		}
		defer rows.Close()

		for hasResult := true; hasResult; hasResult = rows.NextResultSet() {
			for rows.Next() {
				line, err := scanLine(rows)
				if err != nil {
					return err
				}
				lines = append(lines, line)
			}
		}
		return rows.Err()
	})
	return lines, err
}

func scanLine(rows *sql.Rows) (string, error) {
	columns, err := rows.Columns()
	if err != nil {
		return "", err
	}

	values := lists.Map(columns, func(string) any { return new(sql.NullString) })
	err = rows.Scan(values...)
	return strings.Join(lists.Map(values, func(value any) string {
		if text := value.(*sql.NullString); text.Valid {
			return text.String
		}
		return "NULL"
	}), "\t"), err
}

func (g *galera) write(ctx context.Context, h *host) error {
	return g.connect(ctx, h, func(conn *sql.Conn) (err error) {
		for previous := int64(0); err == nil; pause(ctx, g.writeInterval(60*time.Millisecond)) {
			previous, err = g.writeAfter(ctx, conn, previous)
		}
		return err
	})
}

// writeAfter commits one transaction, which inserts a row and updates that of the previous write.
func (g *galera) writeAfter(ctx context.Context, conn *sql.Conn, previous int64) (id int64, err error) {
	ticket := "NULL"
	if g.site.has(mixedData) {
		if err := conn.QueryRowContext(ctx, "SELECT NEXTVAL(shop.tickets)").Scan(&ticket); err != nil {
			return 0, err
		}
	}

	id = time.Now().UnixNano()
	if err := commit(ctx, conn, writeStatements(id, previous, ticket)); err != nil {
		return 0, err
	}
	return id, g.cluster.Ledger.Append(strconv.FormatInt(id, 10))
}

func writeStatements(id, previous int64, ticket string) []string {
	return []string{
		fmt.Sprintf("UPDATE shop.writes SET successor = %d WHERE id = %d", id, previous),
		fmt.Sprintf("INSERT INTO shop.writes (id, payload, ticket) VALUES (%d, REPEAT('x', %d), %s)", id, id/1000%300, ticket),
	}
}

// commit sends each statement of a transaction on its own. If they are one query, MariaDB can report
// success for a transaction that it has rolled back after a conflict (measured by TestAcknowledgements).
func commit(ctx context.Context, conn *sql.Conn, statements []string) error {
	for _, statement := range slices.Concat([]string{"BEGIN"}, statements, []string{"COMMIT"}) {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

func (g *galera) ping(ctx context.Context, h *host) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	return g.connect(ctx, h, func(*sql.Conn) error { return nil })
}

func (g *galera) awaitAnswer(h *host) error {
	return testhost.Retry(g.ctx, serviceTimeout, func(ctx context.Context) error { return g.ping(ctx, h) })
}

func (g *galera) isUp(h *host) bool       { return g.ping(g.ctx, h) == nil }
func (g *galera) isStarting(h *host) bool { return !g.isUp(h) && g.hasProcess(h) }
func (g *galera) hasProcess(h *host) bool { return h.Run(g.ctx, "pgrep --exact mariadbd") == nil }

func (g *galera) awaitService(hosts []*host) error {
	// A node that joins under the zero UUID can report a cluster size of 0 for good.
	if g.known != "" {
		return g.awaitWithin(time.Minute, hosts)
	}
	return g.awaitWithin(serviceTimeout, hosts)
}

func (g *galera) awaitWithin(limit time.Duration, hosts []*host) error {
	return g.awaitSize(limit, hosts, len(hosts)+g.arbitrators)
}

// awaitSize waits until hosts are synced in a cluster with this many members.
func (g *galera) awaitSize(limit time.Duration, hosts []*host, size int) error {
	const status = "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_local_state_comment', 'wsrep_cluster_size', 'wsrep_ready')"
	want := fmt.Sprintf("wsrep_local_state_comment\tSynced wsrep_cluster_size\t%d wsrep_ready\tON", size)
	return testhost.Each(hosts, func(h *host) error {
		return testhost.Retry(g.ctx, limit, func(ctx context.Context) error {
			rows, err := g.query(ctx, h, status)
			if err == nil && strings.Join(rows, " ") != want {
				return fmt.Errorf("%s has %q", h.Name, rows)
			}
			return err
		})
	})
}

// read returns the rows and columns of the application's tables, and the accounts. The first column of each table is its key.
func (g *galera) read(h *host) (oracle.Contents, error) {
	tables, err := g.query(g.ctx, h, "SET wsrep_sync_wait = 15; "+
		"SELECT table_name FROM information_schema.tables WHERE table_schema = 'shop' AND table_type = 'BASE TABLE'")
	if err != nil {
		return oracle.Contents{}, err
	}
	statements := "SET wsrep_sync_wait = 15; SELECT 'account', CONCAT(User, '@', Host) FROM mysql.global_priv;" +
		"SELECT 'column', CONCAT(table_name, '.', column_name), column_type FROM information_schema.columns WHERE table_schema = 'shop';"
	for _, table := range tables {
		statements += fmt.Sprintf("SELECT '%s', t.* FROM shop.%[1]s t;", table)
	}
	lines, err := g.query(g.ctx, h, statements)

	contents := oracle.Contents{Rows: map[string]string{}}
	for _, line := range lines {
		table, row, _ := strings.Cut(line, "\t")
		key, _, _ := strings.Cut(row, "\t")
		contents.Rows[table+" "+key] = row
		if table == "writes" {
			contents.Writes = append(contents.Writes, key)
		}
	}
	return contents, err
}
