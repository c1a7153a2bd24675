package catalogue_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// TestCowsqlClassification: a line gets the answer of a section only if the section is about it.
func TestCowsqlClassification(t *testing.T) {
	const (
		incusError = `incusd[812]: time="2026-03-01T04:05:06Z" level=error msg=`
		incusInfo  = `incusd[812]: time="2026-03-01T04:05:06Z" level=info msg=`
		incusDebug = `incusd[812]: time="2026-03-01T04:05:06Z" level=debug msg=`
		apiError   = `microk8s.daemon-kubelite[812]: E0301 04:05:06.123456 812 status.go:71] `
		jujuLog    = "machine-0: 04:05:06 "

		note    = "A note of the program, not an error"
		unknown = "The program reports an error"
		none    = ""
	)
	tests := map[string][]string{
		"The Kubernetes datastore answers slowly or not at all": {
			apiError + "etcdserver: request timed out, possibly due to previous leader failure",
			apiError + "rpc error: code = Unavailable desc = etcdserver: leader changed",
			apiError + "rpc error: code = Unavailable desc = etcdserver: unhealthy cluster",
			apiError + "etcdserver: mvcc: required revision has been compacted",
			apiError + "failed to list *v1.Pod: etcdserver: no leader",
			apiError + `"target":"etcd-endpoints://0xc000/kine.sock:12379","error":"rpc error: code = Unavailable desc = error reading from server: EOF"`,
		},
		"The daemon's own database is damaged or missing": {
			"Error: Error creating database: database disk image is malformed",
			"Error: Error creating database: file is not a database",
			"Error: Failed opening local database: database disk image is malformed",
			"Error: Failed to open local database: cannot open node database: unable to open database file",
		},
		"The schema update failed":               {"Error: failed to ensure schema: no such table: config"},
		"A patch failed after an upgrade":        {`Error: Failed applying patch "storage_zfs_unset_invalid_block_settings": exit status 1`},
		"A storage pool or a tool is missing":    {`Error: Failed applying patch "storage_missing_snapshot_records": Unavailable storage pools: [default]`},
		"The node is still known to the cluster": {"Error: The cluster already has a member with name: node2"},
		"This server already has cluster state": {
			"Error: The member is already part of a cluster",
			"Error: Inconsistent state: found leftover cluster certificate",
			"Error: Inconsistent state: Found leftover entries in cluster members",
		},
		"An unknown host tries to connect": {incusError + `"Invalid client certificate CN=root@node2,O=Linux Containers (3f2a) from 192.0.2.7:41234"`},
		"The directory cannot be used": {
			"create node: raft_init(): io: directory '/var/lib/app' does not exist",
			"create node: raft_init(): io: path '/var/lib/app' is not a directory",
			"create node: raft_init(): io: directory '/var/lib/app' is not writable",
			"raft_start(): io: open directory: no such file or directory",
		},
		"A snapshot cannot be read":                            {"LIBDQLITE restore snapshot 1024: encoded data is malformed"},
		"A snapshot or a part of the log could not be written": {"LIBRAFT short write: 512 bytes instead of 4096"},
		"Automatic recovery renamed damaged files": {
			"corrupt-1772337906123456789-0000000000000041-0000000000000120",
			"corrupt-1772337906123456789-open-1",
		},
		"An assertion in the library failed": {"incusd: src/log.c:87: refsTryInsert: Assertion `next_slot->term != term' failed."},
		"No node is the leader":              {incusError + `"503 not leader"`},
		"A member skips a periodic task; this is normal": {
			incusDebug + `"Skipping image synchronization task since we're not leader"`,
			`microcluster: level=debug msg="Skipping heartbeat for pending cluster member"`,
		},
		"The daemon is not running": {`Error: Get "http://unix.socket/1.0": EOF`},
		"Juju's controller waits for its database": {
			jujuLog + `ERROR juju.worker.dependency "db-accessor" manifold worker returned unexpected error: ensuring Dqlite is ready to process changes`,
		},
		"K3s's etcd is damaged, or this server is not a member": {
			"k3s[812]: this server is a not a member of the etcd cluster. Found [n1-55d03930=https://192.0.2.1:2380], expect: n1-55d03930=192.0.2.7",
			"k3s[812]: this server is not a member of the etcd cluster. Found [n1-55d03930=https://192.0.2.1:2380], expect: n1-55d03930=192.0.2.7",
		},
		note: {
			incusInfo + `"Updating the database schema. Backup made as \"local.db.bak\""`,
			incusInfo + `"Binding socket" socket=/var/lib/incus/unix.socket type="REST API Unix socket"`,
			"LIBDQLITE raft_start:175 restore snapshot with last index 1024 and last term 2",
		},
		unknown: {
			apiError + "etcdserver: mvcc: database space exceeded",
			apiError + "etcdserver: request is too large",
			apiError + "failed to list *v1.Pod: pods is forbidden",
			apiError + "rpc error: code = Unavailable desc = dial unix /run/containerd.sock: connect: connection refused",
			incusError + `"Failed to add member to cluster group: Cluster group not found"`,
			incusError + `"Disconnected from seccomp socket after short write: pid=812"`,
		},
		none: {
			"etcdserver: user name already exists",
			"etcdserver: authentication failed, invalid user ID or password",
			"Error: More than one file to download, but target is not a directory",
			`Error: Cache directory "/var/cache/incus" does not exist`,
			`Error: Get "http://unix.socket/1.0": dial unix /var/lib/incus/unix.socket: connect: permission denied`,
			"systemd[1]: snap.lxd.daemon.service: Deactivated successfully.",
			"systemd[1]: snap.lxd.activate.service: Deactivated successfully.",
			`k3s[812]: {"level":"info","msg":"starting an etcd server","initial-corrupt-check":true,"corrupt-check-time-interval":"0s"}`,
			jujuLog + "INFO juju.worker.dbaccessor host is configured as a Dqlite node",
			jujuLog + `ERROR juju.worker.dependency "uniter" manifold worker returned unexpected error: hook failed`,
		},
	}
	for title, lines := range tests {
		for _, line := range lines {
			t.Run(line, func(t *testing.T) {
				found := catalogue.Find(line)
				if title == none {
					assert.Empty(t, found)
					return
				}
				require.Len(t, found, 1)
				assert.Equal(t, title, found[0].Title)
			})
		}
	}
}

// TestCowsqlAdvice: the answers leave out steps that the programs refuse, or that lose data.
func TestCowsqlAdvice(t *testing.T) {
	tests := []struct{ line, says, omits string }{
		{"Wait for other cluster nodes to upgrade their versions, cluster not started yet", "--lost", "cluster remove"},
		{"Error: The member is already part of a cluster", "change nothing", "--force"},
		{"Error: Unsupported upgrade path, please first upgrade to LXD 4.0", "LWC068", "restore the old state"},
		{"Error: no available dqlite leader server found", "do not start the others", "restore-quorum"},
		{"k3s[812]: etcd cluster join failed", "`--server` set to a running server", "If no other node runs"},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			found := catalogue.Find(tt.line)
			require.Len(t, found, 1)
			assert.Contains(t, found[0].Next, tt.says)
			assert.NotContains(t, found[0].Next, tt.omits)
		})
	}
}
