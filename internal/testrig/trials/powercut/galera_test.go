package powercut

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

const (
	dataDir      = "/var/lib/mysql"
	optionFile   = "/etc/mysql/mariadb.conf.d/80-trial.cnf"
	settingsFile = "/etc/mysql/mariadb.conf.d/81-flush.cnf"

	// smallOptions make starts and copies cheap. None of them changes when a server syncs.
	smallOptions = `[client]
skip_ssl
[mysqld]
skip_ssl
wsrep_provider_options = gcache.size=2M
innodb_log_file_size = 4M
innodb_log_buffer_size = 2M
innodb_buffer_pool_size = 16M
aria_pagecache_buffer_size = 1M
key_buffer_size = 64K
`
	binaryLogOptions  = "log_bin = binlog\nlog_slave_updates = ON\n"
	encryptionOptions = `plugin_load_add = file_key_management
file_key_management_filename = /etc/trial-keys
innodb_encrypt_tables = ON
innodb_encrypt_log = ON
`
)

var savedSeqno = regexp.MustCompile(`(?m)^seqno:\s*(\d+)`)

// galera is MariaDB under Debian's unit.
type galera struct {
	*trial
	hasBinaryLog  bool
	hasArbitrator bool // in the place of the third node
	hasReplica    bool
	disabled      *host // its unit does not start at boot
	early         *host // its server waits before the others start
	replicaPID    string
}

// newGalera takes the static options from the remainders of the seed, so that consecutive seeds have different combinations.
func newGalera(tr *trial) family {
	g := &galera{trial: tr, hasBinaryLog: tr.seed%3 == 0}
	g.hasArbitrator = tr.seed%6 == 1 && !*hasMistakes
	g.hasReplica = tr.seed%6 == 3 && !*hasMistakes
	tr.isEncrypted = tr.seed%4 == 0
	options := smallOptions
	if g.hasBinaryLog {
		options += binaryLogOptions
	}
	if g.isEncrypted {
		options += encryptionOptions
	}
	if tr.oneIn(2) {
		options += "innodb_undo_tablespaces = 0\n"
	}
	usesBackup := tr.seed%5 == 0
	if usesBackup {
		options += "wsrep_sst_method = mariabackup\nwsrep_sst_auth = mysql:\n"
	}
	tr.cluster = clusters.NewGalera(*suite)
	tr.cluster.Files = map[string]string{
		optionFile:                options,
		"/etc/trial-keys":         "1;" + strings.Repeat("5a", 32) + "\n",
		"/etc/mysql/debian-start": "#!/bin/sh\n", // it would check all tables after each start
	}
	tr.notef("binary log: %t; encryption: %t; mariabackup: %t", g.hasBinaryLog, g.isEncrypted, usesBackup)
	return g
}

func (g *galera) files() []string           { return []string{dataDir, "/etc/mysql"} }
func (g *galera) unit() string              { return "mariadb" }
func (g *galera) memberName(h *host) string { return h.Name }
func (g *galera) startsInTurn() bool        { return true }

func (g *galera) form() {
	size := clusterSize
	if g.hasArbitrator {
		size--
	}
	require.NoError(g, g.cluster.Up(g.ctx, size))
	g.hosts = g.cluster.Hosts()
	require.NoError(g, g.exec(g.ctx, g.hosts[0], "CREATE TABLE filler (id INT PRIMARY KEY, content LONGBLOB)"))
	if g.hasArbitrator {
		g.addArbitrator()
	}
	if g.hasReplica {
		g.addReplica()
	}
	g.collectUnderLoad()
}

// drawSettings leaves an option out for the server's default: 1 for innodb_flush_log_at_trx_commit, 0 for sync_binlog.
func (g *galera) drawSettings() (isDurable bool) {
	const unset = "DEFAULT"
	flush := pick(g.random, unset, unset, "1", "1", "2", "2", "0", "mixed")
	syncBinlog := unset
	if g.hasBinaryLog {
		syncBinlog = pick(g.random, unset, "1")
	}
	isDurable = !g.hasBinaryLog || syncBinlog == "1"
	var drawn []string
	for _, h := range g.hosts {
		own := flush
		if flush == "mixed" {
			own = pick(g.random, "0", "1", "2")
		}
		isDurable = isDurable && (own == "1" || own == unset)
		drawn = append(drawn, own)
		file := "[mysqld]\n"
		for _, option := range [][2]string{{"innodb_flush_log_at_trx_commit", own}, {"sync_binlog", syncBinlog}} {
			require.NoError(g, g.exec(g.ctx, h, "SET GLOBAL "+option[0]+" = "+option[1]))
			if option[1] != unset {
				file += option[0] + " = " + option[1] + "\n"
			}
		}
		require.NoError(g, h.WriteFiles(map[string]string{settingsFile: file}))
		g.run(h, "sync "+settingsFile+" "+filepath.Dir(settingsFile))
	}
	g.notef("innodb_flush_log_at_trx_commit: %v; sync_binlog: %s; durable: %t", drawn, syncBinlog, isDurable)
	g.count("settings: innodb_flush_log_at_trx_commit " + flush)
	if g.hasBinaryLog {
		g.count("settings: binary log, sync_binlog " + syncBinlog)
	}
	if g.isEncrypted {
		g.count("settings: encryption")
	}
	if g.useCopies = g.random.IntN(100) < *copyShare && !g.hasArbitrator; g.useCopies { // garbd has nothing to copy
		g.count("outages analyzed from tar copies")
	}
	return isDurable
}

// connect runs a function with one connection to a host's server.
func (g *galera) connect(ctx context.Context, h *host, use func(*sql.Conn) error) error {
	config := mysql.NewConfig()
	config.User = "root"
	config.Net = "unix"
	config.Addr = h.Path("/run/mysqld/mysqld.sock")
	config.DBName = "real_load"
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

func (g *galera) exec(ctx context.Context, h *host, statements string) error {
	return g.connect(ctx, h, func(conn *sql.Conn) error {
		_, err := conn.ExecContext(ctx, statements)
		return err
	})
}

// query returns the rows of a statement, with tabs between the values.
func query(ctx context.Context, conn *sql.Conn, statement string) (lines []string, err error) {
	rows, err := conn.QueryContext(ctx, statement)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", statement, err)
	}
	defer rows.Close()
	columns, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	for rows.Next() {
		targets := make([]any, len(columns))
		for i := range targets {
			targets[i] = new(sql.NullString)
		}
		if err := rows.Scan(targets...); err != nil {
			return nil, err
		}
		values := make([]string, len(columns))
		for i, target := range targets {
			values[i] = target.(*sql.NullString).String
		}
		lines = append(lines, strings.Join(values, "\t"))
	}
	return lines, rows.Err()
}

// write makes each write one transaction, so that a loss in transactions can be compared with the ledger.
func (g *galera) write(ctx context.Context, h *host) error {
	return g.connect(ctx, h, func(conn *sql.Conn) error {
		for previous := int64(0); ; pause(ctx, writeInterval) {
			id := time.Now().UnixNano()
			_, err := conn.ExecContext(ctx, fmt.Sprintf("BEGIN; UPDATE writes SET successor = %[1]d WHERE id = %[2]d; "+
				"INSERT INTO writes VALUES (%[1]d, NULL, REPEAT('x', %[3]d)); COMMIT", id, previous, id/1000%700))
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

// measurePosition lets the server recover a copy. After a clean shutdown, grastate.dat also counts the last changes of the membership.
func (g *galera) measurePosition(h *host) (position int64, isKnown bool) {
	ctx, cancel := context.WithTimeout(g.ctx, serviceTimeout)
	defer cancel()
	out, _ := h.Output(ctx, `cp --archive `+dataDir+` /run/copy
		mariadbd --user=mysql --datadir=/run/copy --wsrep-recover --skip-log-error --skip-networking --socket= --pid-file=/run/copy/pid 2>&1
		rm -rf /run/copy`)
	m := recoveredPosition.FindStringSubmatch(out)
	if m == nil {
		return 0, false
	}
	position, _ = strconv.ParseInt(m[1], 10, 64)
	state, _ := os.ReadFile(h.Path(dataDir + "/grastate.dat"))
	if m := savedSeqno.FindSubmatch(state); m != nil {
		saved, _ := strconv.ParseInt(string(m[1]), 10, 64)
		position = max(position, saved)
	}
	return position, true
}

func (g *galera) awaitService(hosts []*host) error {
	const status = "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_local_state_comment', 'wsrep_cluster_size')"
	size := len(hosts)
	if g.hasArbitrator {
		size++
	}
	if g.replicaPID != "" && g.replicaPID != g.unitProperty(g.auxiliary[0], "MainPID") {
		return errors.New("the replica was stopped")
	}
	want := fmt.Sprintf("wsrep_local_state_comment\tSynced wsrep_cluster_size\t%d", size)
	return testhost.Each(hosts, func(h *host) error {
		return testhost.Retry(g.ctx, time.Minute, func(ctx context.Context) error {
			return g.connect(ctx, h, func(conn *sql.Conn) error {
				rows, err := query(ctx, conn, status)
				if err == nil && strings.Join(rows, " ") != want {
					return fmt.Errorf("%s has %q", h.Name, rows)
				}
				return err
			})
		})
	})
}

// read describes each table by its number of rows, and a digest of its definition and its rows.
func (g *galera) read(h *host) (ids []string, tables map[string]string, err error) {
	tables = map[string]string{}
	err = g.connect(g.ctx, h, func(conn *sql.Conn) error {
		if _, err := conn.ExecContext(g.ctx, "SET wsrep_sync_wait = 15"); err != nil {
			return err
		}
		all, err := query(g.ctx, conn, "SHOW TABLES")
		if err != nil {
			return err
		}
		for _, table := range all {
			definition, definitionErr := query(g.ctx, conn, "SHOW CREATE TABLE "+table)
			rows, rowsErr := query(g.ctx, conn, "SELECT * FROM "+table+" ORDER BY id")
			if err := errors.Join(definitionErr, rowsErr); err != nil {
				return err
			}
			tables[table] = fmt.Sprintf("%d rows, %.6x", len(rows), sha256.Sum256(fmt.Append(nil, definition, rows)))
		}
		ids, err = query(g.ctx, conn, "SELECT id FROM writes")
		return err
	})
	return ids, tables, err
}

func (g *galera) hasOriginal(h *host) bool {
	found, _ := filepath.Glob(h.Path(dataDir + ".*/ibdata1"))
	return len(found) > 0
}

func (g *galera) damages() []string {
	return []string{"true", "true", "rm " + dataDir + "/grastate.dat", "rm " + dataDir + "/real_load/writes.ibd"}
}

func (g *galera) tidy(hosts []*host) {
	for _, h := range hosts {
		g.run(h, "rm -rf "+dataDir+".before-recovery* "+dataDir+"/*.before-recovery*")
	}
}
