package life

import (
	"context"
	"database/sql"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

const (
	galeraDataDir = "/var/lib/mysql"

	// galeraSizes are the only settings that differ from the package's, apart from those that every cluster needs.
	galeraSizes = `[mysqld]
innodb_log_file_size = 8M
innodb_log_buffer_size = 2M
innodb_buffer_pool_size = 16M
aria_pagecache_buffer_size = 1M
key_buffer_size = 64K
`
	// galeraOptions follows the comments of the package's 60-galera.cnf.
	galeraOptions = `[galera]
wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = gcache.size=2M
wsrep_cluster_name = shop
wsrep_cluster_address = gcomm://%s
wsrep_node_address = %s
binlog_format = row
innodb_autoinc_lock_mode = 2
bind-address = 0.0.0.0
`
	galeraSchema = `CREATE DATABASE shop; USE shop;
		CREATE TABLE writes (id BIGINT PRIMARY KEY, successor BIGINT, payload TEXT, written DATETIME(6) DEFAULT NOW(6));
		CREATE TABLE products (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(40), price DECIMAL(8,2), KEY (name));
		CREATE TABLE filler (id INT PRIMARY KEY, content LONGBLOB);
		INSERT INTO products (name, price) SELECT CONCAT('product ', seq), seq / 4 FROM seq_1_to_50`
)

var (
	recoveredSeqno = regexp.MustCompile(`Recovered position: [0-9a-f-]+:(\d+)`)
	savedSeqno     = regexp.MustCompile(`(?m)^seqno:\s*(\d+)`)
)

func init() { families["galera"] = newGalera }

// galera is Debian 13's MariaDB.
type galera struct {
	*life
	changes int // numbers the objects that events create
}

// newGalera gives every other life an error log. The package's own setting leaves the log to the journal.
func newGalera(l *life) family {
	l.cluster = clusters.NewGalera("trixie")
	l.cluster.Files = map[string]string{
		"/etc/mysql/mariadb.conf.d/80-sizes.cnf": galeraSizes,
		"/usr/local/bin/sync":                    "#!/bin/sh\n", // the SST script would flush every disk of the machine
	}
	if l.seed%2 == 0 {
		l.cluster.Files["/etc/mysql/mariadb.conf.d/81-log.cnf"] = "[mysqld]\nlog_error = /var/log/mysql/error.log\n"
	}
	return &galera{life: l}
}

func (*galera) unit() string    { return "mariadb" }
func (*galera) dataDir() string { return galeraDataDir }

func (*galera) filesWithLogs() []string {
	return []string{galeraDataDir + "*", "/etc/mysql", "/var/log/mysql", "/var/log/journal"}
}

// form converts a standalone server that has data, and joins two new ones.
func (g *galera) form() {
	require.NoError(g, g.cluster.Create(g.ctx, 3))
	g.members = g.cluster.Hosts()
	first := g.members[0]
	for _, h := range g.members {
		g.prepareHost(h)
	}
	g.on(first, "mariadb-install-db --skip-test-db --user=mysql && systemctl start mariadb")
	g.exec(first, galeraSchema)
	g.load(first)
	g.stop(first)

	g.configure(g.members...)
	g.on(first, "galera_new_cluster")
	for _, h := range g.members[1:] {
		g.on(h, "systemctl start mariadb")
	}
}

// prepareHost empties the data directory, which every host has from the shared root file system.
func (g *galera) prepareHost(h *host) {
	g.on(h, "systemctl stop 'mariadb*.socket'; rm -rf "+galeraDataDir+
		" && install -d -m 700 -o mysql -g mysql "+galeraDataDir+" && install -d -m 2750 -o mysql -g adm /var/log/mysql")
}

// configure writes the list of the present members to hosts.
func (g *galera) configure(hosts ...*host) {
	addresses := strings.Join(lists.Map(g.members, func(h *host) string { return h.Address }), ",")
	for _, h := range hosts {
		require.NoError(g, h.WriteFiles(map[string]string{"/etc/mysql/mariadb.conf.d/60-galera.cnf": fmt.Sprintf(galeraOptions, addresses, h.Address)}))
	}
}

// connect runs a function with one connection to a host's server.
func (g *galera) connect(ctx context.Context, h *host, use func(*sql.Conn) error) error {
	config := mysql.NewConfig()
	config.User = "root"
	config.Net = "unix"
	config.Addr = h.Path("/run/mysqld/mysqld.sock")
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
func (g *galera) query(ctx context.Context, h *host, statements string) ([]string, error) {
	out, err := h.Output(ctx, "mariadb --skip-ssl --batch --skip-column-names <<'EOF'\n"+statements+"\nEOF")
	return lists.Where(strings.Split(out, "\n"), func(line string) bool { return line != "" }), err
}

func (g *galera) write(ctx context.Context, h *host) error {
	return g.connect(ctx, h, func(conn *sql.Conn) error {
		for previous := int64(0); ; pause(ctx, 60*time.Millisecond) {
			id := time.Now().UnixNano()
			_, err := conn.ExecContext(ctx, fmt.Sprintf("BEGIN; UPDATE shop.writes SET successor = %[1]d WHERE id = %[2]d; "+
				"INSERT INTO shop.writes (id, payload) VALUES (%[1]d, REPEAT('x', %[3]d)); COMMIT", id, previous, id/1000%300))
			if err != nil {
				return err
			}
			if err := g.cluster.Ledger.Append(strconv.FormatInt(id, 10)); err != nil {
				return err
			}
			previous = id
		}
	})
}

func (g *galera) awaitService(hosts []*host) error {
	const status = "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_local_state_comment', 'wsrep_cluster_size', 'wsrep_ready')"
	want := fmt.Sprintf("wsrep_local_state_comment\tSynced wsrep_cluster_size\t%d wsrep_ready\tON", len(hosts))
	return testhost.Each(hosts, func(h *host) error {
		return testhost.Retry(g.ctx, serviceTimeout, func(ctx context.Context) error {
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
	tables, err := g.query(g.ctx, h, "SET wsrep_sync_wait = 15; SHOW TABLES FROM shop")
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

// recoverByGuide bootstraps the node with the highest seqno, which grastate.dat or --wsrep-recover tells. It empties a node that lacks a table.
func (g *galera) recoverByGuide(hosts []*host) error {
	const position = `cd ` + galeraDataDir + ` || exit
		[ -e shop/products.ibd ] || exec rm -rf ./*
		cat grastate.dat
		! grep -q 'seqno: *-1' grastate.dat || mariadbd --user=mysql --wsrep-recover --skip-log-error --socket= --pid-file=/tmp/recover.pid 2>&1`
	best, highest := hosts[0], int64(-1)
	for _, h := range hosts {
		out, err := h.Output(g.ctx, position)
		if err != nil {
			return err
		}
		for _, m := range append(savedSeqno.FindAllStringSubmatch(out, 1), recoveredSeqno.FindAllStringSubmatch(out, 1)...) {
			if seqno, _ := strconv.ParseInt(m[1], 10, 64); seqno > highest {
				best, highest = h, seqno
			}
		}
	}

	ctx, cancel := context.WithTimeout(g.ctx, serviceTimeout)
	defer cancel()
	err := best.Run(ctx, "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "+galeraDataDir+"/grastate.dat", "galera_new_cluster")
	for _, h := range hosts {
		if h != best && err == nil {
			err = h.Run(ctx, "systemctl start mariadb")
		}
	}
	return err
}
