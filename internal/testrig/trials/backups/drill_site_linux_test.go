//go:build trials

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
	{"undo", backupSST + "innodb_undo_directory = /srv/undo\ninnodb_undo_tablespaces = 2\n"}, // as for redo (MariaDB 11.8)
	{"redo", backupSST + "innodb-log-group-home-dir = /srv/redo\n"},                          // with rsync, the cluster itself does not form (MariaDB 10.11)
	{"datadir", "datadir = /srv/data\n"},
	{"encrypted", "plugin_load_add = file_key_management\nfile_key_management_filename = /etc/mysql/keys\ninnodb_encrypt_tables = ON\ninnodb_encrypt_log = ON\n"},
	{"client", "[client]\ndefault-character-set = utf8mb4\n[mysql]\nforce\n[mysqld]\n"},
}

// A scenario is what one drill draws.
type scenario struct {
	suite    string
	nodes    int
	isGalera bool
	isDump   bool
	variant
	others   string // running, crashed or late
	until    string // newest, time, gtid or seqno
	settings []string
	options  string
}

// A variant is the part of a scenario that the number of a drill decides, so that every run of 14 has them all.
type variant struct {
	isTyped      bool // without the script. If it has logs, the first replay fails
	isReplica    bool // the backups are those of an asynchronous replica with local statements
	isCompose    bool
	isUndone     bool   // the script is undone after its end, and run again
	interruption string // of the first run of the script

	hasForeignDatabase bool // a host has one that the backup lacks
	isOnOwnHost        bool // the script runs on the server, and takes the logs from its data directory
}

// The interruptions.
const (
	powerInReplay    = "power-cut-in-replay"
	terminalInReplay = "terminal-lost-in-replay"
	powerInPrepare   = "power-cut-in-prepare"
)

var variants = [14]variant{
	0: {isUndone: true}, 1: {interruption: powerInReplay}, 3: {isReplica: true}, 4: {isCompose: true}, 5: {interruption: terminalInReplay},
	6: {isTyped: true}, 7: {isOnOwnHost: true}, 8: {hasForeignDatabase: true}, 9: {interruption: powerInPrepare}, 13: {isTyped: true},
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func drawScenario(random *rand.Rand, suite string, v variant) scenario {
	s := scenario{variant: v, suite: suite, nodes: pick(random, 1, 1, 3), others: pick(random, "running", "crashed", "late"), isDump: random.IntN(4) == 0}
	s.isGalera = s.nodes > 1 || random.IntN(2) == 0
	chosen := []setting{pick(random, profiles...)}
	for _, extra := range extras {
		if random.IntN(3) == 0 {
			chosen = append(chosen, extra)
		}
	}
	switch {
	case v.isReplica:
		s.nodes, s.isGalera, s.others = 2, false, "running"
		chosen = []setting{{"replica", "log_bin = mysql-bin\nlog_slave_updates\nserver_id = NUMBER\n"}}
	case v.isOnOwnHost:
		s.nodes, s.isGalera, s.others, s.isDump = 1, false, "running", random.IntN(2) == 0
		chosen = []setting{{"own-host", "log_bin = mysql-bin\n"}}
	case v.hasForeignDatabase:
		s.others = "running"
	case v.isCompose:
		s.nodes, s.isGalera, s.others = 2, true, "running"
		chosen = []setting{{"compose", "log_bin"}}
	case v.interruption != "" && !slices.Contains(chosen, extras[0]):
		chosen = append(chosen, extras[0])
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
	if v.isReplica || v.isOnOwnHost {
		s.until = "gtid"
	}
	return s
}

func (s scenario) hasLogs() bool { return strings.Contains(s.options, "log_bin") }

func (s scenario) String() string {
	return fmt.Sprintf("%s nodes=%d galera=%t dump=%t %s until=%s typed=%t undone=%t %s %s",
		s.suite, s.nodes, s.isGalera, s.isDump, s.others, s.until, s.isTyped, s.isUndone, s.interruption, strings.Join(s.settings, ","))
}

func (s scenario) optionFile(number int, h *testhost.Host) string {
	text := "[mysqld]\ninnodb_log_file_size = 48M\ninnodb_buffer_pool_size = 64M\nbinlog_format = ROW\nbind_address = 0.0.0.0\n"
	if s.isGalera {
		text += "wsrep_on = ON\nwsrep_provider = /usr/lib/galera/libgalera_smm.so\nwsrep_provider_options = gcache.size=8M\ninnodb_autoinc_lock_mode = 2\n" +
			"wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2,10.0.0.3\nwsrep_node_address = " + h.Address + "\n"
	}
	return text + strings.ReplaceAll(s.options, "NUMBER", fmt.Sprint(number))
}

// install returns new hosts, and one more for the operator. Only the server of the first one runs.
func (s scenario) install(t *testing.T) (hosts []*testhost.Host, desk *testhost.Host) {
	network := clusters.NewGalera(s.suite).Network
	network.Root.Packages = append(network.Root.Packages, "openssh-server", "sudo")
	network.Dir = filepath.Join(testhost.WorkDir(), "restore-drill")
	require.NoError(t, network.Destroy())
	t.Cleanup(func() { require.NoError(t, network.Destroy()) })
	require.NoError(t, network.Create(t.Context(), s.nodes+1))
	hosts, desk = network.Hosts()[:s.nodes], network.Host(s.nodes+1)
	addOperator(t, desk, hosts)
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
	return hosts, desk
}

const startSSH = "systemctl start systemd-user-sessions ssh"

// addOperator gives each host the user ops, who has sudo and can log in from the desk. root cannot.
func addOperator(t *testing.T, desk *testhost.Host, hosts []*testhost.Host) {
	const add = `useradd -m -s /bin/bash -p '*' ops && install -d -o ops -m 700 ~ops/.ssh && echo 127.0.1.1 $(uname -n) >> /etc/hosts`
	mustRun(t, desk, add+` && runuser -u ops -- ssh-keygen -q -t ed25519 -N "" -f ~ops/.ssh/id_ed25519`)
	key, err := desk.Output(t.Context(), "cat ~ops/.ssh/id_ed25519.pub")
	require.NoError(t, err)
	config := "StrictHostKeyChecking no\nUserKnownHostsFile /dev/null\nLogLevel ERROR\nBatchMode yes\n"
	for _, h := range hosts {
		config += fmt.Sprintf("Host %s\nHostName %s\n", h.Name, h.Address)
		mustRun(t, h, add+" && echo 'ops ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/ops && echo '"+key+"' > ~ops/.ssh/authorized_keys && "+startSSH)
	}
	require.NoError(t, desk.WriteFiles(map[string]string{"/home/ops/.ssh/config": config}))
}

func mustRun(t *testing.T, h *testhost.Host, script string) {
	t.Helper()
	if out, err := h.Command(t.Context(), script).CombinedOutput(); err != nil {
		log, _ := h.Output(t.Context(), "journalctl -u mariadb -n 70 -o cat; tail -n 70 /srv/log/mariadb.log; true")
		t.Fatalf("%s: %s\n%v\n%s\n%s", h.Name, script, err, tail(string(out)), log)
	}
}
