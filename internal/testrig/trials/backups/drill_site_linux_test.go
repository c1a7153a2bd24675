package backups

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// A setting is a part of an option file. NUMBER stands for that of the host.
type setting struct{ name, options string }

const backupSST = "wsrep_sst_method = mariabackup\nwsrep_sst_auth = mysql:\n"

// profiles follow common deployments.
var profiles = []setting{
	{"documentation", "innodb_flush_log_at_trx_commit = 0\n"},
	{"ansible", "query_cache_type = 1\nquery_cache_size = 8M\n"},
	{"kolla", backupSST + "log_bin = mysql-bin\nlog_error = /srv/log/mariadb.log\n"},
	{"openstack-ansible", backupSST + "log_bin = mysql-bin\nlog_slave_updates\nserver_id = NUMBER\nextra_port = 3307\n"},
	{"bitnami", backupSST + "log_bin = mysql-bin\nsync_binlog = 0\ninnodb_flush_log_at_trx_commit = 2\n"},
	{"managed", backupSST + "log_bin = mysql-bin\nlog_slave_updates\ninnodb_flush_log_at_trx_commit = 2\nwsrep_gtid_mode = ON\nwsrep_gtid_domain_id = 100\n"},
}

var extras = []setting{
	{"strict-logs", "log_bin = /srv/log/mysql-bin\nlog_slave_updates\ngtid_strict_mode = ON\n"},
	{"undo", "innodb_undo_directory = /srv/undo\ninnodb_undo_tablespaces = 2\n"},
	{"redo", backupSST + "innodb-log-group-home-dir = /srv/redo\n"}, // with rsync, the cluster itself does not form (MariaDB 10.11)
	{"datadir", "datadir = /srv/data\n"},
	{"encrypted", "plugin_load_add = file_key_management\nfile_key_management_filename = /etc/mysql/keys\ninnodb_encrypt_tables = ON\ninnodb_encrypt_log = ON\n"},
	{"client", "[client]\ndefault-character-set = utf8mb4\n[mysql]\nforce\n[mysqld]\n"},
}

// A scenario is what one drill draws.
type scenario struct {
	suite     string
	nodes     int
	isGalera  bool
	isDump    bool
	isRetried bool   // the first replay fails
	others    string // running, crashed or late
	until     string // newest, time, gtid or seqno
	settings  []string
	options   string
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func drawScenario(random *rand.Rand, suite string) scenario {
	s := scenario{suite: suite, nodes: pick(random, 1, 1, 3), others: pick(random, "running", "crashed", "late"), isDump: random.IntN(4) == 0}
	s.isGalera = s.nodes > 1 || random.IntN(2) == 0
	chosen := []setting{pick(random, profiles...)}
	for _, extra := range extras {
		if random.IntN(3) == 0 {
			chosen = append(chosen, extra)
		}
	}
	for _, c := range chosen {
		s.settings = append(s.settings, c.name)
		s.options += c.options
	}
	s.until = pick(random, "newest", "time", "gtid", "seqno")
	hasSeqnos := s.isGalera && !s.isDump && !slices.Contains(s.settings, "encrypted")
	if !s.hasLogs() || s.until == "seqno" && !hasSeqnos {
		s.until = "newest"
	}
	s.isRetried = s.hasLogs() && random.IntN(6) == 0
	return s
}

func (s scenario) hasLogs() bool { return strings.Contains(s.options, "log_bin") }

func (s scenario) String() string {
	return fmt.Sprintf("%s nodes=%d galera=%t dump=%t %s until=%s retried=%t %s",
		s.suite, s.nodes, s.isGalera, s.isDump, s.others, s.until, s.isRetried, strings.Join(s.settings, ","))
}

func (s scenario) optionFile(number int, h *testhost.Host) string {
	text := "[mysqld]\ninnodb_log_file_size = 48M\ninnodb_buffer_pool_size = 64M\nbinlog_format = ROW\nbind_address = 0.0.0.0\n"
	if s.isGalera {
		text += "wsrep_on = ON\nwsrep_provider = /usr/lib/galera/libgalera_smm.so\nwsrep_provider_options = gcache.size=8M\ninnodb_autoinc_lock_mode = 2\n" +
			"wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2,10.0.0.3\nwsrep_node_address = " + h.Address + "\n"
	}
	return text + strings.ReplaceAll(s.options, "NUMBER", fmt.Sprint(number))
}

// install returns new hosts. Only the server of the first one runs.
func (s scenario) install(t *testing.T) []*testhost.Host {
	network := clusters.NewGalera(s.suite).Network
	network.Dir = filepath.Join(testhost.WorkDir(), "restore-drill")
	require.NoError(t, network.Destroy())
	t.Cleanup(func() { require.NoError(t, network.Destroy()) })
	require.NoError(t, network.Create(t.Context(), s.nodes))
	hosts := network.Hosts()
	for i, h := range hosts {
		require.NoError(t, h.WriteFiles(map[string]string{
			"/etc/mysql/mariadb.conf.d/70-drill.cnf": s.optionFile(i+1, h),
			"/etc/mysql/keys":                        "1;" + strings.Repeat("5a", 32) + "\n",
		}))
		mustRun(t, h, "systemctl stop 'mariadb*.socket'; rm -rf /var/lib/mysql && install -d -m 700 -o mysql -g mysql /var/lib/mysql /srv/{data,log,undo,redo}")
	}
	mustRun(t, hosts[0], "mariadb-install-db --skip-test-db --skip-log-bin --user=mysql")
	if s.isGalera {
		mustRun(t, hosts[0], "galera_new_cluster")
	} else {
		mustRun(t, hosts[0], "systemctl start mariadb")
	}
	return hosts
}

func mustRun(t *testing.T, h *testhost.Host, script string) {
	t.Helper()
	if out, err := h.Command(t.Context(), script).CombinedOutput(); err != nil {
		log, _ := h.Output(t.Context(), "journalctl -u mariadb -n 70 -o cat; tail -n 70 /srv/log/mariadb.log; true")
		t.Fatalf("%s: %s\n%v\n%s\n%s", h.Name, script, err, tail(string(out)), log)
	}
}
