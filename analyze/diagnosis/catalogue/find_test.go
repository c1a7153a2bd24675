package catalogue

import (
	"fmt"
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	mariadb = "2026-03-01  4:05:06 0 [ERROR] "
	mysql   = "2026-03-01T04:05:06.123456Z 0 [ERROR] "
	searchd = "[Tue Mar  3 04:05:06.123 2026] [812] FATAL: "
	journal = "Mar 03 04:05:06 juju-4f2a-lxd-1 "
)

func TestErrorNumbers(t *testing.T) {
	var cache Cache
	for _, e := range osErrors {
		if runtime.GOOS == "linux" {
			assert.EqualError(t, syscall.Errno(e.number), e.text)
		}
		for _, format := range []string{
			"InnoDB: Error number %d means 'x'",
			"InnoDB: preallocating 65536 bytes for file ./a/b.ibd failed with error %d",
			"mariadbd: Error writing file './x' (errno=%d)",
		} {
			line := mariadb + fmt.Sprintf(format, e.number)
			found := cache.Find(line, 0)
			require.Equal(t, e.pageID, ids(found), line)
			assert.Contains(t, found[0].Meaning, e.text)
		}
	}
}

func TestErrorOutranksOperation(t *testing.T) {
	for line, want := range map[string]string{
		mariadb + "Can't start server: can't create PID file: No space left on device":                   "disk-full",
		mariadb + "Can't start server : Bind on unix socket: Permission denied":                          "permission-denied",
		mariadb + "Can't start server: Bind on TCP/IP port. Got error: 98: Address already in use":       "port-in-use",
		mariadb + `mariadbd: File './bin.000002' not found (Errcode: 24 "Too many open files")`:          "open-file-limit",
		mysql + "[MY-013276] [Server] Failed to set datadir to '/d/' (OS errno: 13 - Permission denied)": "permission-denied",
		searchd + "failed to use JSON config /d/manticore.json: failed to open: Permission denied":       "permission-denied",
		searchd + "failed to write to pid file '/d/pid' (errno=28, msg=No space left on device)":         "disk-full",
		searchd + "bind() failed on 10.0.0.9: Cannot assign requested address":                           "address-not-local",
		"raft_start(): io: load closed segment 1-9: open: permission denied":                             "permission-denied",

		// The message says more, or the text is no error of the operating system.
		mariadb + "WSREP: wsrep_load(): dlopen(): /x.so: cannot open shared object file: No such file or directory":  "provider-not-loaded",
		mariadb + "WSREP: Process completed with error: wsrep_sst_rsync --role 'donor': 12 (Cannot allocate memory)": "sst-failed",
		mariadb + "Slave SQL: Could not execute Write_rows event on table a.b; (errno: 28 No space left on device)":  "inconsistent",
		mariadb + "InnoDB: Check also that the disk is not full or a disk quota exceeded.":                           "unknown-innodb-error",
		mariadb + "mariadbd: Error on rename (errno: 122 \"Internal (unspecified) error in handler\")":               "unknown-error",
	} {
		assert.Equal(t, want, ids(Find(line)), line)
	}
}

func TestProductScope(t *testing.T) {
	for line, want := range map[string]string{
		journal + "mysqld[7]: " + mariadb + "Bad magic header in tc log":          "tc-log-damaged",
		mariadb + "InnoDB: Tablespace 9 was not found at ./manticore/incus.ibd.":  "tablespace-missing",
		mariadb + "WSREP: Unable to start server":                                 "unknown-replication-error",
		mariadb + "database is locked":                                            "",
		journal + "systemd[1]: nginx.service: Main process exited, code=killed":   "",
		journal + "systemd[1]: mariadb.service: Main process exited, code=exited": "start-failed",
		journal + "cron[7]: write /var/spool/x: No space left on device":          "",
		journal + "incusd[7]: compaction failed":                                  "",
		journal + "microk8s.daemon-k8s-dqlite[7]: compaction failed":              "datastore-slow",
		searchd + "unknown option 'x'":                                            "unknown-error",
		"Active: failed (Result: signal)":                                         "unit-failed",
	} {
		assert.Equal(t, want, ids(FindIn("", line)), line)
	}
}

// Each message resembles one with another cause.
func TestSimilarMessages(t *testing.T) {
	const (
		gcomm    = mariadb + "WSREP: failed to open gcomm backend connection: "
		previous = "; recovery requires previous binary version"
	)
	for _, tt := range []struct{ want, line string }{
		{"port-denied", gcomm + "13: Failed to listen: bind: Permission denied"},
		{"group-communication-failed", gcomm + "71: something new"},
		{"donor-gcache-too-small", mariadb + "WSREP: Cert index preload first seqno 26 not found from gcache (min available: 27)"},
		{"change-buffer-unusable", mariadb + "InnoDB: The change buffer is corrupted or has been removed on upgrade to MariaDB 11.0 or later"},
		{"wrong-file-type", mariadb + "InnoDB: The data file './ibdata1' is not a regular file."},
		{"position-not-accepted", mariadb + "WSREP: SST failed for position 0:1 initialized 1 server_state synced"},
		{"sst-still-running", "WSREP_SST: [INFO] Previous SST is not completed, waiting for it to exit"},
		{"loose-option-ignored", "[Warning] mariadbd: unknown variable 'loose-x=1'"},
		{"binlog-too-new", searchd + "binlog meta file /d/binlog.meta is v.17, binary is v.16" + previous},
		{"binlog-version", searchd + "binlog meta file /d/binlog.meta is v.1, binary is v.16" + previous},
		{"replication-user-missing", "ERROR 1064 (42000): cluster 'c' has no effective replication user"},
		{"low-memory-guard", "not starting dqlite because of low memory guard lock"},
		{"member-unreachable", `level=debug msg="Cowsql: attempt 1: server a:8443: dial: Failed connecting to HTTPS endpoint \"a:8443\": EOF"`},
	} {
		assert.Equal(t, tt.want, ids(Find(tt.line)), tt.line)
	}
}

func TestPatternsMatchWholeWords(t *testing.T) {
	p := newPattern("table * is corrupt*")
	assert.True(t, p.matches("table t is corrupted"))
	assert.False(t, p.matches("tablespace t is corrupted"))
	assert.False(t, p.matches("table of this corruption"))
}

func FuzzFind(f *testing.F) {
	f.Add(journal + "mariadbd[1]: " + mariadb + "InnoDB: Operating system error number 24 in a file operation.")
	f.Add("\x1b[31m*\x00\xff")
	f.Fuzz(func(t *testing.T, line string) {
		for _, page := range Find(line) {
			require.NotEmpty(t, page.ID)
		}
	})
}
