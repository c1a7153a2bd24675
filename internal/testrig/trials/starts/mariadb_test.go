//go:build trials

package starts

import (
	"context"
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

var mariaDB = product{
	name: "mariadb", unit: "mariadb", dataDir: "/var/lib/mysql",
	newCluster: func() *clusters.Cluster { return clusters.NewGalera("trixie") },
	halt: `systemctl is-active $unit || { systemctl stop --no-block $unit; systemctl kill -s KILL $unit || true; }
		systemctl stop $unit; systemctl reset-failed`,
	probe: `mariadb -e "SHOW STATUS LIKE 'wsrep_local_state_comment'" | grep -w Synced &&
		mariadb -e "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -w 3`,
	write: `mariadb -e "INSERT INTO real_load.writes VALUES ($(date +%s%N), NULL, '')"`,
	plant: plantMarkers,
	faults: map[string][]fault{
		"development": mariaDBDevelopment, "held-out": mariaDBHeldOut, "second": mariaDBSecondSet, "third": mariaDBThirdSet, "markers": mariaDBMarkers,
		"public": mariaDBPublicSet, "cluster": mariaDBClusterSet,
	},
	controls: []control{{"under-load", healthyUnderLoad}, {"slow-sst", slowSST}},
}

func slowSST(tr *trial) {
	tr.isClean = false
	tr.onVictim(tr.halt, "rm -r $data/*")
	tr.onPeers("throttle")
	tr.onVictim("systemctl start --no-block $unit")
	require.NoError(tr, testhost.Retry(tr.Context(), joinTimeout, func(ctx context.Context) error {
		return tr.victim().Run(ctx, "ss -Htn state established sport = :4444 | grep .")
	}))
	tr.sleepUpTo(20 * time.Second)
	a := tr.collect("receiving")
	tr.onPeers("no_throttle")
	tr.isClean = true
	err := a.verifyNoAccusation()
	if state := a.status(tr.victim().Name).State; err == nil && state != "receiving" {
		err = fmt.Errorf("the joiner's state is %q:\n%s", state, a.screen)
	}
	tr.check("control, slow SST", err)
	require.True(tr, tr.isServing(joinTimeout), "the transfer must survive the collection")
}

// mariaDBDevelopment are causes that were known when the diagnosis was written.
var mariaDBDevelopment = []fault{
	{
		name: "disk-full", ids: "disk-full", evidence: "no space left|error 28",
		inject: "fill_blocks", undo: "free_space",
	},
	{
		name: "read-only-file-system", ids: "read-only-file-system", evidence: "read-only",
		inject: "read_only", undo: "read_write",
	},
	{
		name: "killed-at-each-start", ids: "killed", evidence: "9/KILL",
		inject: "intruder sh -c 'while sleep 0.2; do ss -Hltn sport = :4567 | grep -q . && systemctl kill -s KILL mariadb; done'",
		undo:   "no_intruder",
	},
	{
		name: "start-timeout", ids: "start-timeout", evidence: "timed out",
		inject: "rm $data/grastate.dat; override TimeoutStartSec=10", injectPeers: "throttle", undoPeers: "no_throttle",
	},
	{
		name: "socket-directory-missing", ids: "socket-directory-missing", evidence: "unix socket: no such file",
		inject: "rm -r /run/mysqld", undo: "install -d -o mysql -g mysql /run/mysqld",
	},
	{
		name: "datadir-under-home", ids: "unit-sandbox", evidence: "/home/mysql",
		inject: "cp -a $data /home; option datadir=/home/mysql", undo: "rm -r /home/mysql",
	},
	{
		name: "backup-program-missing-on-donor", ids: "sst-program-missing", evidence: "not found in path",
		inject:      "rm $data/grastate.dat; option wsrep_sst_method=mariabackup",
		injectPeers: "take /usr/bin/mariadb-backup",
		undoPeers:   "restore /usr/bin/mariadb-backup",
	},
	{
		name: "provider-path-wrong", ids: "provider-not-loaded", evidence: "/usr/lib64",
		inject: "option wsrep_provider=/usr/lib64/galera-4/libgalera_smm.so",
	},
	{
		name: "removed-option", ids: "option-invalid", evidence: "wsrep_replicate_myisam",
		inject: "option wsrep_replicate_myisam=ON",
	},
	{
		name: "provider-option-typo", ids: "provider-option-invalid", evidence: "fc_limt",
		inject: `option 'wsrep_provider_options="gcache.size=8M;gcs.fc_limt=64"'`,
	},
	{
		name: "donor-name-unknown", ids: "donor-unknown", evidence: "select State Transfer donor",
		inject: "rm $data/grastate.dat; option wsrep_sst_donor=db1", hangsAfter: 30 * time.Second,
	},
	{
		name: "group-port-blocked", ids: "group-port-blocked port-blocked", evidence: "4567 timed out",
		inject: "drop sport 4567; drop dport 4567", undo: "no_drop",
	},
	{
		name: "ist-port-blocked", ids: "ist-port-blocked port-blocked", evidence: "4568",
		inject: "drop sport 4568", undo: "no_drop", hangsAfter: 40 * time.Second,
	},
	{
		name: "client-port-taken", ids: "port-in-use", evidence: "already in use",
		inject: "listen 3306", undo: "no_intruder",
	},
	{
		name: "aria-control-empty", ids: "aria-log-damaged", evidence: "aria_log_control",
		inject: "save $data/aria_log_control; : >$data/aria_log_control", undo: "restore $data/aria_log_control", isDamage: true,
	},
}

// mariaDBHeldOut are causes that were chosen without knowledge of the catalogue.
var mariaDBHeldOut = []fault{
	{
		name: "tmpdir-missing", ids: "path-missing", evidence: "/srv/tmp",
		inject: "option tmpdir=/srv/tmp",
	},
	{
		name: "inodes-exhausted", ids: "inodes-exhausted", evidence: "no space left",
		inject: "fill_inodes", undo: "free_space",
	},
	{
		name: "buffer-pool-too-large", ids: "out-of-memory", evidence: "memory|Cannot map",
		inject: "option innodb_buffer_pool_size=8G; override LimitAS=4G",
	},
	{
		name: "listen-address-not-local", ids: "address-not-local", evidence: "cannot assign",
		inject: `option 'wsrep_provider_options="gcache.size=8M;gmcast.listen_addr=tcp://10.0.0.99:4567"'`,
	},
	{
		name: "cluster-name-differs", ids: "cluster-name-differs", evidence: "invalid group|peer group|wsrep_cluster_name",
		inject: "option wsrep_cluster_name=other",
	},
	{
		name: "page-size-changed", ids: "settings-differ-from-files", evidence: "page.size",
		inject: "option innodb_page_size=8k",
	},
	{
		name: "binlog-directory-missing", ids: "path-missing", evidence: "/srv/binlog",
		inject: "option log_bin=/srv/binlog/bin",
	},
	{
		name: "sst-method-unknown", ids: "sst-program-missing sst-method-unusable", evidence: "xtrabackup-v2",
		inject: "rm $data/grastate.dat; option wsrep_sst_method=xtrabackup-v2",
	},
	{
		name: "rsync-missing-on-joiner", ids: "sst-program-missing", evidence: "rsync.{0,20}not found",
		inject: "rm $data/grastate.dat; take /usr/bin/rsync", undo: "restore /usr/bin/rsync",
	},
	{
		name: "option-without-group", ids: "option-invalid option-file-unreadable", evidence: "without preceding group",
		inject: "sed -i '1i max_connections=500' /etc/mysql/mariadb.cnf", undo: "sed -i 1d /etc/mysql/mariadb.cnf",
	},
	{
		name: "encryption-key-file-missing", ids: "encryption-key-missing path-missing", evidence: "keyfile",
		inject: "option plugin_load_add=file_key_management file_key_management_filename=/etc/mysql/keyfile innodb_encrypt_log=ON",
	},
	{
		name: "storage-engine-unknown", ids: "plugin-missing", evidence: "RocksDB",
		inject: "option default_storage_engine=RocksDB",
	},
	{
		name: "replication-tls-on-one-node", ids: "tls-mismatch", evidence: "ssl|handshake",
		inject: `option 'wsrep_provider_options="gcache.size=8M;socket.ssl_key=/etc/other.pem;socket.ssl_cert=/etc/other.pem"'`,
	},
	{
		name: "group-port-taken", ids: "galera-port-in-use port-in-use", evidence: "already in use",
		inject: "listen 4567", undo: "no_intruder",
	},
	{
		name: "peer-names-unresolvable", ids: "name-unresolved", evidence: "resolve",
		inject: "option wsrep_cluster_address=gcomm://db1.invalid,db2.invalid",
	},
	{
		name: "init-file-missing", ids: "path-missing", evidence: `init\.sql`,
		inject: "option init_file=/etc/mysql/init.sql",
	},
	{
		name: "unit-user-missing", ids: "unit-setup-failed user-invalid", evidence: "217/USER|credentials",
		inject: "override User=mariadb",
	},
	{
		name: "tablespace-locked", ids: "files-locked", evidence: "lock",
		inject: "lock $data/ibdata1 $data/aria_log_control", undo: "no_intruder",
	},
	{
		name: "tablespace-size-differs", ids: "settings-differ-from-files", evidence: "different size",
		inject: "option innodb_data_file_path=ibdata1:1G",
	},
	{
		name: "time-zone-unknown", ids: "time-zone-unknown", evidence: "Europe/Berlin",
		inject: "option default_time_zone=Europe/Berlin",
	},
}
