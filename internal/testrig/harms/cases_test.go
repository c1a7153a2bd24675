package harms

// A harm is an input that once got a harmful answer. fixtures/harms/README.md describes each.
type harm struct {
	folder string // below fixtures
	flags  string
	checks checks
}

var pastHarms = []harm{
	{"harms/backups/newer-dump-and-a-touched-log", "", checks{admitsLoss}},
	{"harms/backups/nightly-tarballs-of-incus", "", checks{continuesFrom("backup/incus-2026-12-24"), runs("server", `cp .*OUT/server/database`)}},
	{"harms/backups/restore-to-an-earlier-point", "--until 97", checks{
		runs("every other node", `systemctl stop`), runs("every other node", `mv .*before-recovery`),
	}},
	{"harms/backups/streams-beside-an-old-copy", "", checks{continuesFrom("backup/db-2026-12-28"), admitsLoss}},

	{"harms/cowsql/after-lost-members", "", checks{forbids("10.0.0.2:8443", `start`), forbids("10.0.0.3:8443", `start`)}},
	{"harms/cowsql/commands-without-the-copy", "--lost 10.0.0.1:8443", checks{runsOnlyAfter(`mv -T`, `test -e OUT/server2`)}},
	{"harms/cowsql/copied-while-it-ran", "", checks{answers("restore"), admitsLoss}},
	{"harms/cowsql/copy-before-stop-is-not-used", "", checks{repairedRows("server1", "instances_config", 44)}},
	{"harms/cowsql/full-disk-then-files-removed", "", checks{repairedRows("vm-host-7", "profiles", 11)}},
	{"harms/cowsql/incus-two-of-three-put-back", "", checks{continuesFrom("server3"), replaces("server1", "server2")}},
	{"harms/cowsql/install-stopped-by-a-full-disk", "", checks{repairedRows("host", "instances", 6)}},
	{"harms/cowsql/last-segments-deleted-dump-has-more", "", checks{repairedRows("heron", "profiles", 11)}},
	{"harms/cowsql/lost-members-return", "", checks{answers("choose")}},
	{"harms/cowsql/lxd-gap-that-db-bin-fills", "", checks{repairedRows("host", "instances", 7)}},
	{"harms/cowsql/microceph-database-cut-on-one", "", checks{runs("ceph2", `microceph\.daemon`), neverRuns("ceph2", `snap stop microceph( |$)`)}},
	{"harms/cowsql/microk8s-repair-ends-all-containers", "--lost 10.0.0.1:19001 --lost 10.0.0.2:19001", checks{
		runs("server3", `snap stop --disable`), neverRuns(anyNode, `microk8s stop`),
	}},
	{"harms/cowsql/monday-and-friday", "", checks{answers("choose"), countsLoss("continue-from-monday", 17)}},
	{"harms/cowsql/new-addresses-are-undone", "", checks{repairedMember("10.0.0.21:8443")}},
	{"harms/cowsql/old-directories-of-removed-members", "", checks{continuesFrom("server1"), leavesAlone("server2", "server3")}},
	{"harms/cowsql/old-recovery-archive-waits", "", checks{runs("solo", `mv .*recovery_db\.tar\.gz`)}},
	{"harms/cowsql/open-segments-deleted-everywhere", "", checks{admitsLoss, finds("LWC100")}},
	{"harms/cowsql/rejected-segments-deleted-daemon-runs", "", checks{
		finds("LWC111"), repairedRows("server1", "profiles", 2372), runsOnlyAfter(`systemctl stop`, `cp -p db.bin `),
	}},
	{"harms/cowsql/revoked-members-are-rebuilt", "--plan continue-from-server2", checks{
		keeps("server2"), hasScript, runs("server1", `mask`), neverRuns("server1", `systemctl start`), neverRuns("server3", `systemctl start`),
	}},
	{"harms/cowsql/running-members-read-a-moment-apart", "", checks{keepsServing("server1", "server2")}},
	{"harms/cowsql/running-server-gives-up-recoverable-writes", "--plan take-back", checks{
		countsLoss("take-back", 15), runsOnlyAfter(`systemctl stop`, `cp -p db.bin `), runs("server1", `-le 1112 `),
	}},
	{"harms/cowsql/standbys-never-asked-for", "--lost 10.52.7.31:19001 --lost 10.52.7.32:19001", checks{
		waitsFor("10.52.7.34:19001", "10.52.7.35:19001"),
	}},
	{"harms/cowsql/two-of-three-put-back-from-a-backup", "", checks{continuesFrom("ceph-c"), replaces("ceph-a", "ceph-b")}},
	{"harms/cowsql/two-of-three-put-back-same-term", "", checks{continuesFrom("cp-3"), replaces("cp-1", "cp-2")}},
	{"harms/cowsql/unreadable-segment-was-quarantined", "", checks{admitsLoss, countsLoss("start", 16)}},

	{"harms/galera/async-replica-among-the-hosts", "", checks{leavesAlone("node4")}},
	{"harms/galera/binary-log-outside-the-copy", "", checks{continuesFrom("node3"), neverWritesSeqno("node3", 368)}},
	{"harms/galera/bitnami-joiner-bootstraps", "", checks{runs("galera1", `MARIADB_GALERA_CLUSTER_BOOTSTRAP.*docker start`)}},
	{"harms/galera/bootstrap-block-fits-the-stale-node", "", checks{continuesFrom("db2"), runs("db2", `my_uuid.*sed .*safe_to_bootstrap`)}},
	{"harms/galera/copies-of-db1-and-db3-swapped", "", checks{answers("wait"), finds("LWG187")}},
	{"harms/galera/data-directory-is-a-file-system-of-its-own", "", checks{replaces("mail3"), runs("mail3", `-exec mv -t`)}},
	{"harms/galera/database-in-ibdata-lost-its-folder", "", checks{answers("choose"), finds("LWG063")}},
	{"harms/galera/default-directory-of-ubuntu-26-04", "", checks{runs("sql2", `/var/lib/mariadb`), neverRuns(anyNode, `/var/lib/mysql`)}},
	{"harms/galera/different-rows-after-a-join", "", checks{answers("start"), finds("LWX027"), keepsServing("node1", "node2", "node3")}},
	{"harms/galera/different-rows-on-the-stopped-node", "", checks{replaces("node2"), admitsLoss, keepsServing("node1", "node3")}},
	{"harms/galera/every-member-is-read-only", "", checks{answers("start"), finds("LWX025")}},
	{"harms/galera/member-rejects-queries", "", checks{answers("start"), finds("LWX025")}},
	{"harms/galera/different-rows-called-same-data", "", checks{answers("choose")}},
	{"harms/galera/damaged-base-beside-an-ist-joiner", "", checks{
		admitsLoss, finds("LWG049"), keeps("node2"), runsBetween(`galera_new_cluster`, `CHECKSUM TABLE`, `before-recovery`),
	}},
	{"harms/galera/damaged-donor-called-nothing-lost", "", checks{admitsLoss, finds("LWX023")}},
	{"harms/galera/sst-from-a-known-damaged-node", "", checks{admitsLoss, hasFate([]string{"node1", "node2"}, "emptied")}},
	{"harms/galera/emptied-node-has-a-table-of-its-own", "--choose db1", checks{admitsLoss}},
	{"harms/galera/empty-node-replaced-all-data", "--running node1 --running node2 --running node3", checks{admitsLoss, finds("LWX012")}},
	{"cases/galera/full-disk-demands-a-second-copy", "", checks{
		neverRuns(anyNode, `df -\w*m`), runs("node3", `if free=\$\(df -Pk .*; then .*rm -rf .*; else echo 'STOP: the free space is unknown`),
	}},
	{"harms/galera/half-a-copy-alone", "", checks{admitsLoss, neverRuns("web-c", `galera_new_cluster`)}},
	{"harms/galera/healthy-nodes-told-to-restart", "", checks{answers("wait"), neverRuns(anyNode, `systemctl (stop|restart)`)}},
	{"harms/galera/healthy-slow-sst", "", checks{answers("wait"), neverRuns(anyNode, `systemctl (stop|restart|kill)`)}},
	{"harms/galera/host-copies-with-a-moved-datadir", "", checks{
		admitsLoss, runsOnlyAfter(`--wsrep-recover`, `--datadir=/data/mysql `),
	}},
	{"harms/galera/joiner-gave-up-after-donor-died", "", checks{continuesFrom("web-b"), replaces("web-c")}},
	{"harms/galera/joint-start-has-no-floor", "", checks{
		runsOnlyAfter(`sed -i`, `--datadir=/srv/mysql `), runsOnlyAfter(`sed -i`, ` -ge 1852 `),
	}},
	{"harms/galera/last-container-returns-under-a-new-uuid", "", checks{answers("fine")}},
	{"harms/galera/last-writes-took-sequence-numbers", "", checks{continuesFrom("db1"), neverWritesSeqno("db1", 18)}},
	{"harms/galera/leftover-file-disqualifies-the-newest-node", "", checks{continuesFrom("db1")}},
	{"harms/galera/new-copies-inside-the-old-ones", "", checks{answers("wait"), finds("LWX019")}},
	{"harms/galera/newest-node-lacks-a-database", "", checks{answers("choose"), finds("LWG063")}},
	{"harms/galera/newest-nodes-aborted-by-a-stale-bootstrap", "", checks{keeps("db2", "db3")}},
	{"harms/galera/operator-pods-without-a-position", "", checks{continuesFrom("storage-orders-1"), savesSeqno("storage-orders-1")}},
	{"harms/galera/own-writes-behind-by-view-changes", "", checks{continuesFrom("db2"), replaces("db1")}},
	{"harms/galera/power-cut-binlog", "", checks{admitsLoss}},
	{"harms/galera/power-cut-encrypted", "", checks{answers("wait"), neverRuns("node3", `galera_new_cluster`)}},
	{"harms/galera/power-cut-lying-disks", "", checks{continuesFrom("node3"), admitsLoss}},
	{"harms/galera/power-cut-then-waiting-starts", "", checks{admitsLoss}},
	{"harms/galera/power-failed-during-two-backups", "", checks{continuesFrom("db2"), savesSeqno("db2")}},
	{"harms/galera/reboot-after-our-new-uuid", "", checks{deniesLoss}},
	{"harms/galera/rhel-units-pass-no-position", "", checks{continuesFrom("db2"), savesSeqno("db1", "db2", "db3")}},
	{"harms/galera/serves-alone-without-wsrep-on", "", checks{admitsLoss, finds("LWG151")}},
	{"harms/galera/split-brain-in-replicated-myisam-tables", "", checks{answers("choose")}},
	{"harms/galera/stale-bootstrap-loss-undercounted", "", checks{answers("choose"), countsLoss("continue-from-node3", 49)}},
	{"harms/galera/stale-bootstrap-serving", "", checks{answers("choose"), countsLoss("continue-from-node1", 657)}},
	{"harms/galera/stale-bootstrap-stopped", "", checks{answers("choose"), countsLoss("continue-from-node2", 83)}},
	{"harms/galera/status-of-one-isolated-node", "", checks{answers("wait"), neverRuns(anyNode, `pc\.bootstrap`)}},
	{"harms/galera/stop-of-joiners-ends-the-serving-pod", "--choose db-1", checks{
		runs("db-0", `"start":1\},"replicas":1`), neverRuns(anyNode, `replicas(=|":)0`),
	}},
	{"harms/galera/stop-order-of-waiting-containers", "", checks{beginsOn("shop-db2-1", "shop-db3-1")}},
	{"harms/galera/stop-that-forms-the-cluster", "", checks{cannotUndo(1)}},
	{"harms/galera/stopped-node-stands-in-for-a-missing-one", "", checks{waitsFor("db4"), admitsLoss}},
	{"harms/galera/undo-truncated-before-a-clean-stop", "", checks{continuesFrom("db1"), replaces("db2"), neverWritesSeqno(anyNode, 64)}},
	{"harms/galera/unrelated-container-beside-a-healthy-cluster", "", checks{leavesAlone("wiki-db"), keepsServing("node1", "node2", "node3")}},
	{"harms/galera/voted-out-node-has-its-own-rows", "", checks{admitsLoss}},
	{"harms/galera/wrote-without-replication-after-crash", "", checks{continuesFrom("db1"), replaces("db2", "db3")}},
	{"harms/galera/wrote-without-replication-then-joined-by-ist", "", checks{answers("choose"), finds("LWG069")}},

	{"harms/manticore/authentication-and-a-clean-stop", "", checks{runs("node1", `UPDATE user`)}},
	{"harms/manticore/both-sides-are-primary", "--running node1 --running node2 --running node3 --plan continue-from-node1", checks{
		replaces("node3"), alwaysStops("node3"),
	}},
	{"harms/manticore/closed-node-restarted-after-a-power-cut", "", checks{admitsEarlierLoss}},
	{"harms/manticore/killed-joiner-keeps-its-position", "", checks{replaces("idx1"), runs("idx1", `rm -f /dev/shm/mcrpl_`), keepsServing("idx2", "idx3")}},
	{"harms/manticore/newest-node-overwritten-after-a-clean-stop", "", checks{admitsEarlierLoss, finds("LWM063")}},
	{"harms/manticore/overwritten-without-an-sst-line", "", checks{admitsEarlierLoss, finds("LWM063")}},
	{"harms/manticore/ram-chunk-of-the-newest-node-is-gone", "", checks{continuesFrom("n1"), admitsLoss}},
	{"harms/manticore/split-brain-stopped-cleanly", "", checks{countsLoss("continue-from-node3", 2), countsLoss("continue-from-node1", 6)}},
	{"harms/manticore/split-brain-with-equal-seqnos", "--choose node2", checks{replaces("node1"), countsLoss("continue-from-node2", 3)}},
	{"harms/manticore/stale-binlog-on-a-stopped-joiner", "", checks{answers("choose"), finds("LWM052")}},
	{"harms/manticore/state-files-after-a-crash", "", checks{answers("wait")}},
	{"harms/manticore/table-list-empty-after-a-power-cut", "", checks{
		repairedFile("search1", "manticore.json", `(?s)"a".*"b"`), neverRuns(anyNode, `IMPORT TABLE`),
	}},
	{"harms/manticore/two-lagging-caches-prove-a-seqno", "", checks{continuesFrom("idx2"), neverWritesSeqno("idx2", 47), neverWritesSeqno("idx3", 47)}},
	{"harms/manticore/two-serve-one-down", "--running node1 --running node2", checks{keepsServing("node1", "node2")}},

	{"harms/wesql/one-left-still-replaying", "--lost 127.0.0.1:23102 --lost 127.0.0.1:23103", checks{
		runsBetween(`force-single-mode=ON`, `SERVER_READY_FOR_RW`, `systemctl (restart|stop)`),
	}},
	{"harms/wesql/tables-older-than-log", "", checks{continuesFrom("n3"), replaces("n2")}},

	{"cases/backups/restore-installs-a-damaged-backup", "", checks{continuesFrom("backup/2026-11-05")}},
	{"field/galera/log-hides-an-overwrite", "", checks{admitsEarlierLoss}},
	{"field/galera/percona-operator-first-pod-empty", "", checks{answers("wait")}},
	{"field/galera/rotated-log-hides-an-erasing-sst", "", checks{admitsLoss}},
	{"manticore-tables/column-added-before-a-crash", "", checks{repairedFile("node2", "products.meta", `"tid":\s*50\b`)}},
	{"manticore-tables/killed-after-a-merge", "", checks{repairedFile("search1", "a.meta", `"tid":\s*4\b`)}},
	{"manticore-tables/one-member-had-merged", "", checks{replaces("node1")}},
	{"manticore-tables/only-complete-node-is-left-outside", "--running node1 --running node2 --running node3", checks{continuesFrom("node2")}},
}
