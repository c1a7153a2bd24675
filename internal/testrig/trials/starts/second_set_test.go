//go:build trials

package starts

import "time"

// mariaDBSecondSet are causes that were chosen without knowledge of the catalogue, after the first set had been used to correct it.
var mariaDBSecondSet = []fault{
	{
		name: "collation-of-another-character-set", ids: "option-invalid", evidence: "latin1_swedish_ci",
		inject: "option character_set_server=utf8mb4 collation_server=latin1_swedish_ci",
	},
	{
		name: "included-directory-missing", ids: "path-missing option-file-unreadable", evidence: `site\.d`,
		inject: "save /etc/mysql/mariadb.cnf; echo '!includedir /etc/mysql/site.d/' >>/etc/mysql/mariadb.cnf", undo: "restore /etc/mysql/mariadb.cnf",
	},
	{
		name: "pid-directory-not-writable", ids: "permission-denied", evidence: "permission denied",
		inject: "option pid_file=/run/mariadb.pid",
	},
	{
		name: "client-certificate-is-not-pem", ids: "tls-file-invalid", evidence: "unable to get certificate",
		inject: "option ssl_cert=/etc/passwd ssl_key=/etc/other.pem",
	},
	{
		name: "gcache-owned-by-root", ids: "permission-denied", evidence: `galera\.cache`,
		inject: "chown root:root $data/galera.cache", undo: "chown mysql:mysql $data/galera.cache",
	},
	{
		name: "redo-log-deleted", ids: "redo-log-missing", evidence: "ib_logfile0",
		inject: "take $data/ib_logfile0", undo: "restore $data/ib_logfile0", isDamage: true,
	},
	{
		name: "undo-tablespace-deleted", ids: "tablespace-missing", evidence: "undo002|undo tablespace",
		inject: "take $data/undo002", undo: "restore $data/undo002", isDamage: true,
	},
	{
		name: "privilege-table-deleted", ids: "system-tables-missing", evidence: "privilege tables",
		inject: "take $data/mysql/db.frm", undo: "restore $data/mysql/db.frm", isDamage: true,
	},
	{
		name: "last-binlog-deleted", ids: "binlog-unreadable path-missing", evidence: `old\.000007`,
		inject: "install -d -o mysql /srv/old; echo /srv/old/old.000007 | install -o mysql /dev/stdin /srv/old/old.index; option log_bin=/srv/old/old",
	},
	{
		name: "file-size-limit", ids: "file-size-limit", evidence: "XFSZ|too large",
		inject: "override LimitFSIZE=1M",
	},
	{
		name: "environment-file-missing", ids: "unit-setup-failed path-missing", evidence: "environment files",
		inject: "override EnvironmentFile=/etc/sysconfig/mariadb",
	},
	{
		name: "required-unit-fails", ids: "unit-dependency-failed", evidence: "dependency",
		inject: `printf '[Service]\nType=oneshot\nExecStart=/bin/false\n' >/etc/systemd/system/unlock.service
			override '[Unit]' Requires=unlock.service After=unlock.service`,
	},
	{
		name: "provider-truncated", ids: "provider-not-loaded", evidence: "too short|dlopen",
		inject: "save /usr/lib/galera/libgalera_smm.so; rm /usr/lib/galera/libgalera_smm.so; : >/usr/lib/galera/libgalera_smm.so",
		undo:   "restore /usr/lib/galera/libgalera_smm.so",
	},
	{
		name: "cluster-address-without-scheme", ids: "cluster-address-malformed address-unusable option-invalid", evidence: "backend|URI",
		inject: "option wsrep_cluster_address=10.0.0.1,10.0.0.2",
	},
	{
		name: "cluster-address-with-wrong-port", ids: "peers-unreachable no-peer-reached", evidence: "4576|failed to reach primary view",
		inject: "option wsrep_cluster_address=gcomm://10.0.0.1:4576,10.0.0.2:4576",
	},
	{
		name: "sst-port-taken", ids: "port-in-use", evidence: "4444",
		inject: "rm $data/grastate.dat; listen 4444", undo: "no_intruder", hangsAfter: 30 * time.Second,
	},
	{
		name: "donor-cannot-read-a-file", ids: "permission-denied", evidence: "permission denied",
		inject:      "rm $data/grastate.dat",
		injectPeers: "install -m 600 /etc/passwd $data/real_load/export.ibd",
		undoPeers:   "rm $data/real_load/export.ibd", hangsAfter: 30 * time.Second,
	},
	{
		name: "system-call-filtered", ids: "unit-sandbox", evidence: "31/SYS",
		inject: "override SystemCallFilter=~listen",
	},
}

var incusSecondSet = []fault{
	{
		name: "local-patch-faulty", ids: "patch-failed schema-update-failed", evidence: `patch\.local\.sql`,
		inject: "echo 'UPDATE nodez SET id = 1;' >$data/database/patch.local.sql", undo: "rm -f $data/database/patch.local.sql",
	},
	{
		name: "strict-sandbox", ids: "unit-sandbox", evidence: "read-only",
		inject: "override ProtectSystem=strict",
	},
	{
		name: "directory-is-a-file", ids: "wrong-file-type", evidence: "not a directory",
		inject: "take $data/security; touch $data/security", undo: "rm $data/security; restore $data/security",
	},
	{
		name: "database-link-dangles", ids: "path-missing", evidence: "no such file",
		inject: "take $data/database; ln -s /mnt/fast/database $data/database", undo: "rm $data/database; restore $data/database",
	},
	{
		name: "daemon-of-another-architecture", ids: "program-not-executable unit-setup-failed", evidence: "exec format|203/EXEC",
		inject: `save /usr/libexec/incus/incusd; printf '\026' | dd of=/usr/libexec/incus/incusd bs=1 seek=18 conv=notrunc`,
		undo:   "restore /usr/libexec/incus/incusd",
	},
	{
		name: "no-route-to-peers", ids: "peers-unreachable member-unreachable", evidence: "no route to host",
		inject: "ip route add unreachable 10.0.0.1; ip route add unreachable 10.0.0.2",
		undo:   "ip route del unreachable 10.0.0.1; ip route del unreachable 10.0.0.2", hangsAfter: 30 * time.Second,
	},
	{
		name: "server-certificate-regenerated", ids: "certificate-rejected", evidence: "403|not authorized|untrusted",
		inject: "take $data/server.crt; take $data/server.key", undo: "restore $data/server.crt; restore $data/server.key", hangsAfter: 30 * time.Second,
	},
	{
		name: "raft-metadata-overwritten", ids: "metadata-damaged", evidence: "metadata1",
		inject: "save $data/database/global/metadata1; head -c 32 /etc/passwd >$data/database/global/metadata1",
		undo:   "restore $data/database/global/metadata1", isDamage: true,
	},
	{
		name: "address-space-limit", ids: "out-of-memory", evidence: "memory",
		inject: "override LimitAS=400M",
	},
	{
		name: "runs-without-root", ids: "user-invalid permission-denied", evidence: "as root|permission denied",
		inject: "override User=nobody",
	},
}
