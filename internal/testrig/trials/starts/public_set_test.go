//go:build trials

package starts

import "time"

// forceBackupSST makes the victim ask for an SST by mariadb-backup.
const forceBackupSST = "rm $data/grastate.dat; option wsrep_sst_method=mariabackup"

// mariaDBPublicSet are the causes of resolved public reports, in the order in which a search returned them. Their evidence is the thing to correct.
var mariaDBPublicSet = []fault{
	{ // Red Hat bug 1372616
		name: "rsync-outlasts-the-timeout", ids: "start-timeout", evidence: "TimeoutStartSec",
		inject: "rm -r $data/*; override TimeoutStartSec=10", injectPeers: "throttle", undoPeers: "no_throttle",
	},
	{ // Percona's blog, February 2019
		name: "backup-outlasts-the-timeout", ids: "start-timeout", evidence: "TimeoutStartSec",
		inject: forceBackupSST + "; override TimeoutStartSec=10", injectPeers: "throttle", undoPeers: "no_throttle",
	},
	{ // a question about an SST by xtrabackup, on newbedev.com
		name: "foreign-directory-on-the-donor", ids: "sst-directory-unreadable permission-denied", evidence: "dbexport",
		inject: forceBackupSST, injectPeers: "install -d -m 700 $data/dbexport; seq 9 >$data/dbexport/all.sql", undoPeers: "rm -r $data/dbexport",
	},
	{ // first2host's blog, March 2024
		name: "all-started-without-a-bootstrap", ids: "no-cluster", evidence: "bootstrap|galera_new_cluster", endsCluster: true, isOutage: true, hangsAfter: 50 * time.Second,
		injectPeers: "systemctl kill -s KILL $unit; systemctl stop $unit; rm -f $data/gvwstate.dat; systemctl start --no-block $unit",
	},
	{ // MDEV-17934
		name: "recovery-outlasts-the-timeout", ids: "start-timeout", evidence: "TimeoutStartSec",
		inject: "override TimeoutStartSec=300ms",
	},
	{ // a question about options that are ignored after an upgrade to 10.1, on itecnotes.com
		name: "wsrep-on-missing", evidence: "wsrep_on",
		inject: "save $galera; sed -i /^wsrep_on/d $galera", undo: "restore $galera",
	},
	{ // paulczar/docker-percona_galera, report 15
		name: "ahead-of-the-cluster", ids: "ahead-of-cluster", evidence: "reversing history|diverged|split brain|ahead of", endsCluster: true,
		inject: `sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' $data/grastate.dat; galera_new_cluster
			for i in $(seq 20); do mariadb -e "INSERT INTO real_load.writes VALUES ($(date +%s%N), NULL, '')"; done; systemctl stop $unit`,
	},
	{ // mariadb-operator/mariadb-operator, report 289
		name: "memory-limit-during-the-transfer", ids: "out-of-memory", evidence: "LimitAS|memory limit",
		inject: forceBackupSST + "; override LimitAS=200M",
	},
	{ // bitnami/bitnami-docker-mariadb-galera, pull request 45
		name: "backup-option-invalid-on-all", ids: "option-invalid", evidence: "ftwrl|inno.backup.opts",
		inject:      forceBackupSST + " '[sst]' inno-backup-opts=--ftwrl_wait_timeout=soon",
		injectPeers: "option '[sst]' inno-backup-opts=--ftwrl_wait_timeout=soon", undoPeers: "reset_settings",
	},
	{ // colinmollenhour/mariadb-galera-swarm, report 71
		name: "sst-method-retired", ids: "sst-program-missing sst-method-unusable", evidence: "xtrabackup-v2|wsrep_sst_method",
		inject: "rm $data/grastate.dat; option wsrep_sst_method=xtrabackup-v2",
	},
	{ // MariaDB/mariadb-docker, reports 141 and 156
		name: "backup-program-missing-on-all", ids: "sst-program-missing", evidence: "maria(db-)?backup.{0,40}(not found|not installed|not in path)",
		inject: forceBackupSST + "; take /usr/bin/mariadb-backup", undo: "restore /usr/bin/mariadb-backup",
		injectPeers: "take /usr/bin/mariadb-backup", undoPeers: "restore /usr/bin/mariadb-backup",
	},
	{ // bitnami/charts, report 32518
		name: "identity-of-a-running-peer", ids: "duplicate-node-uuid LWG021", evidence: `gvwstate\.dat`, hangsAfter: 45 * time.Second,
		prepare: "save $data/gvwstate.dat",
		inject: `restore $data/gvwstate.dat; own=$(sed -n 's/^my_uuid: //p' $data/gvwstate.dat)
			other=$(awk '/^member:/ { print $2 }' $data/gvwstate.dat | grep -v -m 1 $own); sed -i "s/^my_uuid: .*/my_uuid: $other/" $data/gvwstate.dat`,
		undo: "rm -f $data/gvwstate.dat",
	},
	{ // bitnami/bitnami-docker-mariadb-galera, pull request 43
		name: "bootstraps-again", evidence: `wsrep.new.cluster|MYSQLD_OPTS`, endsCluster: true,
		inject: "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' $data/grastate.dat; override Environment=MYSQLD_OPTS=--wsrep-new-cluster",
	},
	{ // MDEV-8975
		name: "own-address-not-detected", ids: "address-unusable address-not-local loopback-address", evidence: `wsrep_node_address|127\.0\.0\.1`,
		inject: "rm $data/grastate.dat; option wsrep_node_address=127.0.0.1", hangsAfter: 60 * time.Second,
	},
}

var incusPublicSet = []fault{
	{ // canonical/lxd, report 2046
		name: "required-unit-fails", ids: "unit-dependency-failed", evidence: `incus-bridge`,
		inject: `printf '%s\n' '[Service]' Type=oneshot ExecStart=/bin/false >/etc/systemd/system/incus-bridge.service
			override '[Unit]' Requires=incus-bridge.service After=incus-bridge.service`,
		undo: "rm /etc/systemd/system/incus-bridge.service",
	},
	{ // canonical/lxd, report 7782
		name: "address-not-assigned", ids: "address-not-local", evidence: `10\.0\.0\.3\b`, hangsAfter: 40 * time.Second,
		inject: "ip address flush dev eth0; ip address add 10.0.0.33/24 dev eth0",
		undo:   "ip address flush dev eth0; ip address add 10.0.0.3/24 dev eth0",
	},
	{ // lxc/incus, report 1402
		name: "address-in-use", ids: "port-in-use", evidence: "8443", hangsAfter: 40 * time.Second,
		inject: "listen 8443", undo: "no_intruder",
	},
	{ // lxc/incus, report 2860
		name: "daemon-at-another-path", ids: "unit-setup-failed program-missing", evidence: "/usr/bin/incusd",
		inject: "override ExecStart= 'ExecStart=/usr/bin/incusd --group incus-admin'",
	},
	{ // lxc/incus, report 328
		name: "peer-not-upgraded", ids: "member-versions-differ", evidence: "upgrade", hangsAfter: 40 * time.Second,
		injectPeers: `incus admin sql global "UPDATE nodes SET schema = 1, api_extensions = 1 WHERE name = 'server1'"`,
		undoPeers:   `incus admin sql global "UPDATE nodes SET (schema, api_extensions) = (SELECT max(schema), max(api_extensions) FROM nodes)"`,
	},
	{ // canonical/lxd, report 1696
		name: "storage-helper-hangs", evidence: "btrfs", hangsAfter: 40 * time.Second,
		inject: `printf '#!/bin/sh\nwhile [ -e $0 ]; do sleep 1; done\n' >/usr/sbin/btrfs; chmod +x /usr/sbin/btrfs`, undo: "rm /usr/sbin/btrfs",
	},
}
