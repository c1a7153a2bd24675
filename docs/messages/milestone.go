package messages

import "github.com/lastwrite/lastwrite/internal/sieve"

// A milestone is a line that changes the state of a server.
type milestone uint8

const (
	noMilestone       milestone = iota
	processStarted              // by the server or by systemd
	positionRecovered           // all that --wsrep-recover does
	groupConnecting             // the run is that of a Galera node
	primaryView
	nonPrimaryView
	groupLeft
	nodeSynced
	clientsAccepted
	transferRequested // by any member
	transferCompleted
	stopRequested
	stopCompleted
	startAborted
	processFailed
	fatalError // ends a start, but not always a running server
	backupStarted
	backupCompleted
	milestoneCount
)

var milestoneLines sieve.Set

// milestoneRules are tried in order. Each alternative holds a long literal, so that
// the set skips other lines quickly. The lines of Incus are in lxc/incus cmd/incusd/daemon.go and
// main_daemon.go, those of MicroK8s in canonical/k8s-dqlite pkg/server/server.go and cmd/root.go.
var milestoneRules = []struct {
	milestone milestone
	rule      *sieve.Rule
}{
	{processStarted, milestoneLines.Rule(`starting as process|Starting MariaDB \d|starting daemon version|is starting in normal mode|` +
		`msg="LXD is starting"|msg="Starting up"|=> Starting LXD|msg="Starting k3s |msg="Starting dqlite|` +
		`: Starting (?:mariadb\.service|mysql\.service|mysqld\.service|Percona XtraDB|incus\.service|Incus - |manticore\.service)|` +
		`: Started (?:snap\.microk8s\.daemon-k8s-dqlite|Service for snap application microk8s\.daemon-k8s-dqlite)`)},
	{positionRecovered, milestoneLines.Rule(`Recovered position: `)},
	{groupConnecting, milestoneLines.Rule(`gcomm: connecting to group`)},
	{primaryView, milestoneLines.Rule(`New COMPONENT: primary = yes`)},
	{nonPrimaryView, milestoneLines.Rule(`New COMPONENT: primary = no|Received NON-PRIMARY`)},
	{groupLeft, milestoneLines.Rule(`-> CLOSED \(TO: `)},
	{nodeSynced, milestoneLines.Rule(`Synchronized with group|INFO: Shifting JOINED -> SYNCED`)},
	{clientsAccepted, milestoneLines.Rule(`: ready for connections|\] accepting connections|msg="Daemon started"|=> LXD is ready|` +
		`: Started (?:incus\.service|Incus - )|k3s is up and running|msg="Started kine|msg="started k8s-dqlite server`)},
	{transferRequested, milestoneLines.Rule(`requested state transfer from`)},
	{transferCompleted, milestoneLines.Rule(`State transfer from .* complete`)},
	{stopRequested, milestoneLines.Rule(`Normal shutdown|Received SHUTDOWN from|Received shutdown signal|caught SIGTERM, shutting|Starting shutdown sequence`)},
	{stopCompleted, milestoneLines.Rule(`: Shutdown complete\b|\] shutdown complete|msg="Daemon stopped"|INFO: Exiting main loop`)},
	{startAborted, milestoneLines.Rule(`\[ERROR\] Aborting|\[Server\] Aborting`)},
	{processFailed, milestoneLines.Rule(`State transfer cannot be completed|(?:mysqld|mariadbd|garbd): Terminated\.|got signal \d+ ;|mysqld got signal|` +
		`failed to open gcomm backend connection|may not be safe to bootstrap|is not safe to bootstrap|Will never receive state|Failed to start mysqld for wsrep|` +
		`Failed to start the daemon|Failed to start daemon|Unable to start daemon|=> LXD failed to start|Error: unknown flag|Handling signal \d|killed dirtily with signal|FATAL: CRASH DUMP|` +
		`(?:mariadb|mysqld?|incus|lxd\.daemon|lxd|k8s-dqlite|k3s|manticore)\.service: (?:Main process exited, code=(?:killed|dumped|exited, status=[1-9])|Failed with result)`)},
	{fatalError, milestoneLines.Rule(`\d\] FATAL: |level=fatal msg|Error: Failed to |Error: create node|Error: start node`)},
	{backupStarted, milestoneLines.Rule(`Connecting to MariaDB server host|Connecting to MySQL server host`)},
	{backupCompleted, milestoneLines.Rule(` completed OK!`)},
}

func milestoneOf(line []byte) milestone {
	found := milestoneLines.Look(line)
	if found.None() {
		return noMilestone
	}
	for _, m := range milestoneRules {
		if m.rule.In(found) {
			return m.milestone
		}
	}
	return noMilestone
}
