package catalogue_test

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// TestFind: lines as people paste them.
func TestFind(t *testing.T) {
	const refused = "The bootstrap was refused: this node is not marked as the last to leave the cluster"
	tests := []struct{ name, line, want string }{
		{"MariaDB", "2018-03-14 20:57:07 0 [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node. It was not the last one to leave the cluster and may not contain all the updates.", refused},
		{"Percona 8.0", "2023-01-31T03:08:36.594990Z 0 [ERROR] [MY-000000] [Galera] It may not be safe to bootstrap the cluster from this node.", refused},
		{"compose", "db-2  | 2023-01-31  3:08:36 0 [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node.", refused},
		{"stern", "galera-0 mariadb 2023-01-31  3:08:36 0 [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node.", refused},
		{"the journal", "Mar 03 04:05:06 db1 mariadbd[812]: 2023-01-31  3:08:36 0 [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node.", refused},
		{"a JSON log", `{"log":"2023-01-31  3:08:36 0 [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node.\n","stream":"stderr"}`, refused},
		{"colours", "\x1b[38;5;6mmariadb \x1b[38;5;5m20:57:07.19 \x1b[0m\x1b[31mERROR\x1b[0m ==> It is not safe to bootstrap form this node", "Bitnami's image refuses to bootstrap"},
		{"curly quotes", "“It may not be safe to bootstrap the cluster from this node”", refused},
		{"broken by an editor", "It may not be safe to bootstrap\n   the cluster from this node", refused},
		{"remembered in part", "may not be safe to bootstrap", refused},
		{"of Manticore", "[Tue Mar  3 04:05:06.123 2026] [812] WARNING: It may not be safe to bootstrap the cluster from this node.", "The bootstrap was refused"},
		{"the cause counts, not what passes it on", "Error: Failed to start the daemon: Failed to start dqlite server: raft_start(): io: closed segment 0000000000049266-0000000000049266 is past last snapshot snapshot-1-49152-31849044399", "Entries are missing between the newest snapshot and the log"},
		{"only passed on", "Failed to start the daemon: exit status 1", "The daemon does not start, or has exited"},
		{"a port in the error of an address", "2026-03-01 4:05:06 0 [ERROR] WSREP: gcs/src/gcs.cpp:gcs_open():1700: Failed to open channel 'shop' at 'gcomm://db1,db2': -98 (Address already in use)", "A Galera port is in use"},
		{"a damaged file in the error of an address", "[ERROR] WSREP: failed to open gcomm backend connection: 131: invalid UUID: 00000000 (FATAL) at gcomm/src/pc.cpp:PC():271", "A state file is damaged"},
		{"a harmless line of a script", "WSREP_SST: [INFO] Progress reporting tool pv not found in path: /usr/bin:/bin (20240423 19:48:05.150)", "A note at a normal start"},
		{"a missing program of a script", "WSREP_SST: [ERROR] mariabackup not in path: /usr/sbin:/sbin (20180318 15:30:45.409)", "A program for the SST is not installed"},
		{"a note", "2026-03-01 4:05:06 1 [Note] WSREP: ####### processing CC 1072, local, ordered", "A note of the server, not an error"},
		{"an error that nobody knows", "2026-03-01 4:05:06 1 [ERROR] WSREP: the moon is full", "Replication reports an error"},
		{"a note of LXD", "INFO[08-10|17:31:14] Raft: Installed remote snapshot", "A note of the program, not an error"},
		{"a month in another language", "8月 14 09:22:05 zfzf searchd[1060531]: FATAL: binlog: log open error: failed to open /var/lib/manticore/binlog/binlog.0231: No such file or directory", "The transaction log is damaged"},
		{"a lock that only another server holds", "[Sun Aug 24 13:32:00.231 2025] [2571265] FATAL: failed to lock '/var/lib/manticore/binlog/binlog.lock': 11 'Resource temporarily unavailable'", "Another searchd holds the files"},
		{"two halves may both write", "2025-03-11 02:10:44 0 [Warning] WSREP: Ignoring lack of quorum (allowed by configuration) from view: view_id(PRIM,1f79,22)", "The node is configured to continue without quorum"},
		{"a form that MariaDB shares with nobody", "2025-03-11  2:10:44 0 [Note] Plugin 'FEEDBACK' is disabled.", "A note of the server, not an error"},
		{"an option with a typing error", "2026-12-24  3:12:11 0 [ERROR] /usr/sbin/mariadbd: unknown variable 'wsrep_sst_metod=rsync'", "The server does not know an option"},
		{"the library was found", "2026-12-24  3:12:11 0 [Note] WSREP: wsrep_load(): Galera 26.4.19(r5db72dad) by Codership Oy <info@codership.com> loaded successfully.", "The Galera library was loaded; this is normal"},
		{"the library wasn't found", "2026-12-24  3:12:11 0 [ERROR] WSREP: wsrep_load(): dlopen(): /usr/lib/galera/libgalera_smm.so: cannot open shared object file", "The Galera library does not load"},
		{"a step of InnoDB", "2026-12-24T03:12:11.123456Z 1 [System] [MY-013577] [InnoDB] InnoDB initialization has ended.", "A note at a normal start"},
		{"a size that nobody changed", "2026-12-24  3:12:11 0 [Note] InnoDB: innodb_page_size=16384", "A note at a normal start"},
		{"an ordered stop", "2026-12-24  3:12:11 1 [Note] WSREP: Server status change disconnecting -> disconnected", "The node leaves the cluster; at a stop this is normal"},
		{"the arbitrator's unit", "garb-systemd[811]: None of the nodes in GALERA_NODES is accessible", "The arbitrator has no address to connect to"},
		{"Pacemaker's progress", "Dec 24 03:12:11 db1 galera(galera)[2213]: INFO: Last commit version found:  238", "Pacemaker reports a node's position"},
		{"Pacemaker can't start it", "galera(galera)[2213]: ERROR: MySQL server failed to start (pid=2213) (rc=0), please check your installation", "Pacemaker could not start the server"},
		{"a step of Incus", `time="2026-12-24T03:12:11Z" level=info msg="Connecting to global database"`, "The program starts or stops; this is normal"},
		{"a table of a newer Manticore", "[Thu Dec 24 03:12:11.123 2026] [2211] WARNING: table 'goods': prealloc: /var/lib/manticore/goods/goods.meta is v.21, binary is v.19 - NOT SERVING", "Another version of searchd wrote this table"},
		{"another token of K3s", `k3s[1123]: time="2026-12-24T03:12:11Z" level=fatal msg="starting kubernetes: preparing server: bootstrap data already found and encrypted with different token"`, "K3s was started with the wrong token"},
		{"of a web server", "nginx: [warn] conflicting server name \"example.org\" on 0.0.0.0:80, ignored", ""},
		{"of another database", "FATAL:  the database system is starting up", ""},
		{"of nobody in particular", "FATAL: the moon is full", ""},
		{"of ssh", "Warning: Permanently added '192.0.2.7' (ED25519) to the list of known hosts.", ""},
		{"no cluster's message", "kernel: usb 1-1: new high-speed USB device", ""},
		{"no message at all", "weather report", ""},
		{"empty", " \n", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			found := catalogue.Find(tt.line)
			if tt.want == "" {
				assert.Empty(t, found)
				return
			}
			require.Len(t, found, 1)
			assert.Equal(t, tt.want, found[0].Title)
		})
	}
}

// TestFamilies: a line that names its program is not explained by another one.
func TestFamilies(t *testing.T) {
	for line, family := range map[string]string{
		"WARNING: Could not open state file for reading: '/var/lib/manticore/grastate.dat'":      "manticore",
		"[Warning] WSREP: Could not open state file for reading: '/var/lib/mysql//grastate.dat'": "galera",
		"incusd: database is locked":                                  "cowsql",
		"[ERROR] [MY-025038] [Repl] Could not open log file.":         "wesql",
		"[ERROR] [MY-000000] [WSREP] wsrep::connect(gcomm://) failed": "galera",
	} {
		found := catalogue.Find(line)
		if assert.Len(t, found, 1, line) {
			assert.Equal(t, family, found[0].Family, line)
		}
	}
	assert.Len(t, catalogue.Find("Could not open log file."), 2, "nothing tells whose it is")
	assert.Empty(t, catalogue.Find("mariadbd: compaction failed"), "a message of another program")
}

// TestSharedLibrary: an answer of MariaDB's pages says how it holds in a program
// that shares only a library with it.
func TestSharedLibrary(t *testing.T) {
	const line = "Local state seqno is undefined"
	found := catalogue.Find("[Tue Mar  3 04:05:06.123 2026] [812] WARNING: " + line)
	require.Len(t, found, 1)
	assert.Contains(t, found[0].Meaning, "`searchd`")
	assert.Empty(t, found[0].Findings, "they are about MariaDB")
	found = catalogue.Find("[Warning] WSREP: " + line)
	require.Len(t, found, 1)
	assert.NotContains(t, found[0].Meaning, "searchd")
	assert.NotEmpty(t, found[0].Findings)
}

// TestBootstrapAdvice: a second Primary Component is a split brain, so no page advises a bootstrap
// or a forced recovery before it has asked whether another node runs.
func TestBootstrapAdvice(t *testing.T) {
	forces := regexp.MustCompile(`forceBootstrap|forceClusterBootstrap|pc\.bootstrap|safe_to_bootstrap: 1|galera_new_cluster|USR1|force a bootstrap|force-change-meta|` +
		`--cluster-reset|cluster recover-from-quorum-loss|\b[Bb]ootstrap (?:that one|the (?:most|node|component)|from it|an(?:other)? (?:one|intact))|Start the cluster from`)
	asks := regexp.MustCompile(`another node still runs|no other node runs|[Ii]f all (?:nodes )?are down`)
	advising := 0
	for _, a := range catalogue.All() {
		if at := forces.FindStringIndex(a.Next); at != nil {
			advising++
			assert.Regexp(t, asks, a.Next[:at[0]], a.Title)
		}
	}
	assert.Greater(t, advising, 15)
}
