//go:build trials

package starts

import "time"

// mariaDBThirdSet are causes that were chosen without knowledge of the catalogue, after the second set had been used to correct it.
var mariaDBThirdSet = []fault{
	{
		name: "size-with-unknown-suffix", ids: "option-invalid", evidence: "unknown suffix|max_allowed_packet",
		inject: "option max_allowed_packet=1.5G",
	},
	{
		name: "statement-binlog-format", ids: "setting-incompatible option-invalid", evidence: "binlog_format",
		inject: "option binlog_format=STATEMENT",
	},
	{
		name: "sql-mode-misspelled", ids: "option-invalid", evidence: "STRICT_TRANS_TABELS|sql_mode",
		inject: "option sql_mode=STRICT_TRANS_TABELS",
	},
	{
		name: "socket-path-too-long", ids: "option-invalid", evidence: "too long",
		inject: "option socket=/run/mysqld/$(seq -s - 50).sock",
	},
	{
		name: "privileged-client-port", ids: "client-port-denied", evidence: "permission denied",
		inject: "option port=443",
	},
	{
		name: "bind-name-unresolvable", ids: "address-not-local address-unusable", evidence: "create IP socket|resol",
		inject: "option bind_address=db3.invalid",
	},
	{
		name: "redo-directory-changed", ids: "redo-log-missing path-missing", evidence: "/srv/redo",
		inject: "install -d -o mysql /srv/redo; option innodb_log_group_home_dir=/srv/redo",
	},
	{
		name: "gcache-directory-missing", ids: "path-missing", evidence: "/srv/gcache",
		inject: `option 'wsrep_provider_options="gcache.size=8M;gcache.dir=/srv/gcache"'`,
	},
	{
		name: "gcache-larger-than-the-disk", ids: "gcache-no-space", evidence: "available storage|no space",
		inject: `option 'wsrep_provider_options="gcache.size=8T"'`,
	},
	{
		name: "plugin-directory-wrong", ids: "plugin-missing path-missing", evidence: `server_audit\.so`,
		inject: "option plugin_dir=/usr/lib64/mysql/plugin plugin_load_add=server_audit server_audit_logging=ON",
	},
	{
		name: "node-address-of-a-peer", ids: "address-not-local address-unusable", evidence: "cannot assign|wsrep_node_address",
		inject: "option wsrep_node_address=10.0.0.2", hangsAfter: 30 * time.Second,
	},
	{
		name: "socat-missing-on-joiner", ids: "sst-program-missing", evidence: "socat.{0,30}not found",
		inject: "rm $data/grastate.dat; option wsrep_sst_method=mariabackup; take /usr/bin/socat", undo: "restore /usr/bin/socat",
	},
	{
		name: "sst-script-not-executable-on-donor", ids: "permission-denied", evidence: "permission denied",
		inject:      "rm $data/grastate.dat",
		injectPeers: "chmod -x /usr/bin/wsrep_sst_rsync",
		undoPeers:   "chmod +x /usr/bin/wsrep_sst_rsync", hangsAfter: 30 * time.Second,
	},
	{
		name: "system-tablespace-header-overwritten", ids: "page-damaged", evidence: "ibdata1",
		inject: "save $data/ibdata1; seq 999999 | head -c 4M | dd of=$data/ibdata1 conv=notrunc", undo: "restore $data/ibdata1", isDamage: true,
	},
	{
		name: "transaction-log-garbage", ids: "tc-log-damaged", evidence: "tc.log",
		inject: "seq 9999 | install -o mysql /dev/stdin $data/tc.log", undo: "rm -f $data/tc.log", isDamage: true,
	},
	{
		name: "tmp-not-writable", ids: "permission-denied position-file-unwritable", evidence: "/tmp/.*permission denied",
		inject: "chmod 755 /tmp", undo: "chmod 1777 /tmp",
	},
	{
		name: "task-limit", ids: "thread-limit", evidence: "temporarily unavailable|create thread|fork",
		inject: "override LimitNPROC=8",
	},
	{
		name: "working-directory-missing", ids: "unit-setup-failed path-missing", evidence: "CHDIR|working directory",
		inject: "override WorkingDirectory=/srv/mysql",
	},
	{
		name: "private-network", ids: "unit-sandbox peers-unreachable", evidence: "network is unreachable|PrivateNetwork",
		inject: "override PrivateNetwork=true",
	},
	{
		name: "unit-condition-unmet", ids: "unit-condition-unmet", evidence: "condition",
		inject: "override '[Unit]' ConditionPathIsMountPoint=/srv/data",
	},
}

var incusThirdSet = []fault{
	{
		name: "cluster-certificate-truncated", ids: "tls-file-invalid", evidence: `PEM data|cluster\.crt`,
		inject: "save $data/cluster.crt; truncate -s 300 $data/cluster.crt", undo: "restore $data/cluster.crt",
	},
	{
		name: "cluster-key-deleted", ids: "certificate-rejected tls-file-invalid", evidence: `cluster\.(key|crt)|certificate`,
		inject: "take $data/cluster.key; save $data/cluster.crt", undo: "restore $data/cluster.key; restore $data/cluster.crt", hangsAfter: 30 * time.Second,
	},
	{
		name: "defaults-file-deleted", ids: "unit-setup-failed path-missing", evidence: "environment files",
		inject: "take /etc/default/incus", undo: "restore /etc/default/incus",
	},
	{
		name: "lxcfs-fails", ids: "unit-dependency-failed", evidence: "dependency",
		inject: `printf '[Unit]\nConditionVirtualization=\n[Service]\nExecStartPre=/bin/false\nRestart=no\n' |
			install -D /dev/stdin /etc/systemd/system/lxcfs.service.d/zz.conf
			systemctl daemon-reload; systemctl stop lxcfs`,
		undo: "rm /etc/systemd/system/lxcfs.service.d/zz.conf; systemctl daemon-reload",
	},
	{
		name: "global-directory-read-only", ids: "read-only-file-system", evidence: "read-only",
		inject: "data=$data/database/global read_only", undo: "umount $data/database/global",
	},
	{
		name: "sqlite-library-truncated", ids: "library-missing", evidence: "libsqlite3",
		inject: "f=$(realpath /usr/lib/*/libsqlite3.so.0); take $f; : >$f", undo: "restore $(realpath /usr/lib/*/libsqlite3.so.0)",
	},
	{
		name: "local-table-dropped", ids: "local-database-unusable", evidence: "no such table",
		prepare: "save $data/database/local.db; incus admin sql local 'DROP TABLE certificates'",
		undo:    "restore $data/database/local.db",
	},
	{
		name: "address-families-restricted", ids: "unit-sandbox", evidence: "address family",
		inject: "override 'RestrictAddressFamilies=AF_UNIX AF_NETLINK'", hangsAfter: 30 * time.Second,
	},
	{
		name: "interface-down", ids: "peers-unreachable", evidence: "network is unreachable",
		inject: "ip link set eth0 down", undo: "ip link set eth0 up", hangsAfter: 30 * time.Second,
	},
}
