//go:build trials

package starts

import (
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

var incus = product{
	name: "incus", unit: "incus", dataDir: "/var/lib/incus",
	newCluster: func() *clusters.Cluster { return clusters.NewIncus().Cluster },
	halt: `systemctl is-active $unit || { systemctl stop --no-block $unit.socket $unit; systemctl kill -s KILL $unit || true; }
		systemctl stop $unit.socket $unit; systemctl reset-failed`,
	probe: "incus profile list",
	write: "for try in 1 2 3; do incus profile create p$(date +%s%N) </dev/null && break; done",
	faults: map[string][]fault{
		"development": incusDevelopment, "held-out": incusHeldOut, "second": incusSecondSet, "third": incusThirdSet, "public": incusPublicSet,
	},
	controls: []control{{"under-load", healthyUnderLoad}},
}

var incusDevelopment = []fault{
	{
		name: "disk-full", ids: "disk-full", evidence: "space",
		inject: "fill_blocks", undo: "free_space",
	},
	{
		name: "port-blocked", ids: "port-blocked", evidence: "8443",
		inject: "drop sport 8443; drop dport 8443", undo: "no_drop", hangsAfter: 40 * time.Second,
	},
	{
		name: "server-key-empty", ids: "tls-file-invalid", evidence: "PEM data",
		inject: "save $data/server.key; : >$data/server.key", undo: "restore $data/server.key",
	},
	{
		name: "local-database-damaged", ids: "local-database-unusable", evidence: "not a database",
		inject: "save $data/database/local.db; seq 9999 >$data/database/local.db", undo: "restore $data/database/local.db",
	},
	{
		name: "library-missing", ids: "library-missing", evidence: "libraft",
		inject: "for f in /usr/lib/*/libraft.so.0; do mv $f $f.off; done", undo: "for f in /usr/lib/*/libraft.so.0.off; do mv $f ${f%.off}; done",
	},
}

var incusHeldOut = []fault{
	{
		name: "key-does-not-match", ids: "tls-file-invalid", evidence: "does not match",
		inject: "save $data/cluster.key; cp /etc/other.pem $data/cluster.key", undo: "restore $data/cluster.key",
	},
	{
		name: "inodes-exhausted", ids: "inodes-exhausted", evidence: "no space left",
		inject: "fill_inodes", undo: "free_space",
	},
	{
		name: "unknown-flag", ids: "option-invalid", evidence: "unknown flag",
		inject: "override ExecStart= 'ExecStart=/usr/libexec/incus/incusd --group incus-admin --cpu-profile=/tmp/profile'",
	},
	{
		name: "group-missing", ids: "unit-dependency-failed unit-command-failed unit-setup-failed", evidence: "incus-admin|216/GROUP",
		inject: "save /etc/group; sed -i /^incus-admin:/d /etc/group", undo: "restore /etc/group",
	},
	{
		name: "log-directory-missing", ids: "path-missing", evidence: "/srv/logs",
		inject: "override ExecStart= 'ExecStart=/usr/libexec/incus/incusd --group incus-admin --logfile=/srv/logs/incus.log'",
	},
	{
		name: "open-file-limit", ids: "open-file-limit", evidence: "too many open files",
		inject: "override LimitNOFILE=16 CapabilityBoundingSet=~CAP_SYS_RESOURCE",
	},
	{
		name: "local-database-locked", ids: "database-locked", evidence: "is locked",
		inject: "lock $data/database/local.db", undo: "no_intruder", hangsAfter: 40 * time.Second,
	},
	{
		name: "local-schema-newer", ids: "member-versions-differ", evidence: "more recent",
		prepare: "save $data/database/local.db; incus admin sql local 'INSERT INTO schema (version, updated_at) SELECT max(version) + 1, 0 FROM schema'",
		undo:    "restore $data/database/local.db",
	},
	{
		name: "daemon-not-executable", ids: "program-not-executable unit-setup-failed permission-denied", evidence: "permission denied|203/EXEC",
		inject: "chmod -x /usr/libexec/incus/incusd", undo: "chmod +x /usr/libexec/incus/incusd",
	},
	{
		name: "required-program-missing", ids: "program-missing", evidence: "setfattr",
		inject: "take /usr/bin/setfattr", undo: "restore /usr/bin/setfattr",
	},
}
