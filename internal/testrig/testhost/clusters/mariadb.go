package clusters

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

const (
	galeraOptionFile = "/etc/mysql/mariadb.conf.d/70-real.cnf"

	// galeraOptions are common to all nodes. The caches are small, so that copies are too.
	galeraOptions = `[mysqld]
wsrep_on = ON
wsrep_cluster_name = real
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = gcache.size=8M
wsrep_sst_method = rsync
innodb_log_file_size = 8M
innodb_buffer_pool_size = 32M
innodb_autoinc_lock_mode = 2
binlog_format = ROW
bind_address = 0.0.0.0
`
	ledgerSchema = `CREATE DATABASE real_load;
		CREATE TABLE real_load.writes (id BIGINT PRIMARY KEY, successor BIGINT, payload TEXT)`

	syncTimeout = 3 * time.Minute
)

var galeraPackages = []string{"galera-4", "galera-arbitrator-4", "mariadb-server", "mariadb-backup", "lsof", "procps", "rsync", "socat"}

// mariadb is the SQL side of a Galera cluster, whatever starts its servers.
type mariadb struct {
	*Cluster
	client func(node string) string // the command that connects to a node as root
}

func localClient(string) string { return "mariadb" }

func (m mariadb) query(ctx context.Context, node, statements string) (string, error) {
	h, err := m.hostOf(node)
	if err != nil {
		return "", err
	}
	return h.Output(ctx, m.client(node)+" --batch --skip-column-names --connect-timeout=20 <<'EOF'\n"+statements+"\nEOF")
}

func (m mariadb) awaitSynced(ctx context.Context, limit time.Duration, nodes ...string) error {
	return testhost.Each(nodes, func(node string) error {
		return testhost.Retry(ctx, limit, func(ctx context.Context) error {
			state, err := m.query(ctx, node, "SHOW GLOBAL STATUS LIKE 'wsrep_local_state_comment'")
			if err == nil && !strings.HasSuffix(state, "\tSynced") {
				return fmt.Errorf("%s is not synced: %s", node, state)
			}
			return err
		})
	})
}

func (m mariadb) createSchema(ctx context.Context) error {
	_, err := m.query(ctx, m.product.nodes()[0], ledgerSchema)
	return err
}

func (m mariadb) write(ctx context.Context, node string) error {
	h, err := m.hostOf(node)
	if err != nil {
		return err
	}
	if m.isPaced {
		defer pause(ctx, 5*time.Second)
	}
	return m.Ledger.writeSQL(ctx, h, m.client(node)+" --batch --skip-column-names --unbuffered --skip-reconnect real_load", func(id, previous string) string {
		if m.isPaced {
			pause(ctx, 150*time.Millisecond)
		}
		return fmt.Sprintf("UPDATE writes SET successor = %[1]s WHERE id = %[2]s; INSERT INTO writes VALUES (%[1]s, NULL, '%[3]s'); SELECT %[1]s;", id, previous, payload(id))
	})
}

func (m mariadb) storedWrites(ctx context.Context, node string) ([]string, error) {
	ids, err := m.query(ctx, node, "SET wsrep_sync_wait = 1; SELECT id FROM real_load.writes")
	return strings.Fields(ids), err
}

// awaitRecovery returns each node's checksum of the table.
func (m mariadb) awaitRecovery(ctx context.Context) string {
	if err := m.awaitSynced(ctx, syncTimeout, m.product.nodes()...); err != nil {
		return err.Error()
	}
	return m.checksums(ctx)
}

func (m mariadb) checksums(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	var lines []string
	for _, node := range m.product.nodes() {
		sum, err := m.query(ctx, node, "CHECKSUM TABLE real_load.writes")
		if err != nil {
			sum = "unavailable"
		}
		lines = append(lines, fmt.Sprintf("checksum on %s: %s", node, sum))
	}
	return strings.Join(lines, "\n")
}
