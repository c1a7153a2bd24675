package startlog

import (
	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A milestone is a line that changes the state of a server.
type milestone uint8

const (
	noMilestone       milestone = iota
	processStarted              // the server's own first line
	startupWarning              // all that Incus and LXD log of a start without --verbose
	positionRecovered           // all that --wsrep-recover does
	groupConnecting             // the run is that of a Galera node
	primaryView
	nonPrimaryView
	viewRestored
	groupLeft
	groupSkipped // searchd continues without its clusters
	leaderAwaited
	leaderMissed // k8s-dqlite logs this in its start, and also in any later election
	votedOut
	groupStateShown
	localStateShown
	joinerEntered
	streamOpened
	stateReceived
	nodeSynced
	clientsAccepted
	transferRequested // by any member
	transferCompleted
	stopRequested
	stopCompleted
	startAborted
	daemonFailed // the line has the whole chain of errors
	processFailed
	fatalError // ends a start, but not always a running server
	backupStarted
	backupCompleted

	// The lines of systemd about the server's unit.
	unitStarting
	unitStarted
	unitReady // started, for a unit that waits for the database
	unitStopping
	unitStopped
	unitTimedOut
	unitCommandFailed
	unitCommandCancelled
	unitSetupFailed
	unitDependencyFailed
	unitOutOfMemory
	unitKilled
	unitExited
	unitFailed
	milestoneCount
)

func (m milestone) isOfUnit() bool { return m >= unitStarting }

func (m milestone) isStart() bool { return m == processStarted || m == unitStarting }

// supersedesErrors reports whether the errors before a line no longer matter.
func (m milestone) supersedesErrors() bool {
	return m.isStart() || m == stateReceived || m == nodeSynced || m == clientsAccepted
}

var milestoneLines sieve.Set

// milestoneRules are tried in order. Each alternative holds a long literal, so that
// the set skips other lines quickly. The lines of Incus are in lxc/incus cmd/incusd/daemon.go and
// main_daemon.go, those of MicroK8s in canonical/k8s-dqlite pkg/server/server.go and cmd/root.go.
var milestoneRules = []struct {
	milestone milestone
	rule      *sieve.Rule
}{
	{processStarted, milestoneLines.Rule(logline.AnyStart)},
	{startupWarning, milestoneLines.Rule(`Couldn't find the CGroup|AppArmor support has been disabled`)},
	{positionRecovered, milestoneLines.Rule(`Recovered position: `)},
	{groupConnecting, milestoneLines.Rule(`gcomm: connecting to group`)},
	{primaryView, milestoneLines.Rule(`New COMPONENT: primary = yes`)},
	{nonPrimaryView, milestoneLines.Rule(`New COMPONENT: primary = no|Received NON-PRIMARY`)},
	{viewRestored, milestoneLines.Rule(`promote to primary component`)},
	{groupLeft, milestoneLines.Rule(`-> CLOSED \(TO: `)},
	{groupSkipped, milestoneLines.Rule(`WARNING: no clusters to start`)},
	{leaderAwaited, milestoneLines.Rule(`Failed connecting to global database|Wait for other cluster (?:nodes|members) to`)},
	{leaderMissed, milestoneLines.Rule(`\[go-dqlite\] attempt \d+: server \S+ no known leader`)},
	{votedOut, milestoneLines.Rule(`Inconsistency detected|is inconsistent with group|Node consistency compromi`)},
	{groupStateShown, milestoneLines.Rule(`Group state: `)},
	{localStateShown, milestoneLines.Rule(`Local state: `)},
	{joinerEntered, milestoneLines.Rule(`Shifting PRIMARY -> JOINER`)},
	{streamOpened, milestoneLines.Rule(`Proceeding with SST`)},
	// After a failed SST, MariaDB logs a success with the undefined position (measured with 10.11.19).
	{noMilestone, milestoneLines.Rule(`SST succeeded for position 00000000-0000-|SST complete, seqno: -|Installed new state from SST: 00000000-0000-`)},
	{stateReceived, milestoneLines.Rule(`SST succeeded for position|SST complete, seqno|Installed new state from SST`)},
	{nodeSynced, milestoneLines.Rule(`Synchronized with group|INFO: Shifting JOINED -> SYNCED`)},
	{clientsAccepted, milestoneLines.Rule(`: ready for connections|\] accepting connections|^accepting connections|msg="Daemon started"|=> LXD is ready|` +
		`k3s is up and running|msg="Started kine|msg="started k8s-dqlite server`)},
	{transferRequested, milestoneLines.Rule(`requested state transfer from`)},
	{transferCompleted, milestoneLines.Rule(`State transfer from .* complete`)},
	{stopRequested, milestoneLines.Rule(`Normal shutdown|Received SHUTDOWN from|Received shutdown signal|caught SIGTERM, shutting|Starting shutdown sequence`)},
	{stopCompleted, milestoneLines.Rule(`: Shutdown complete\b|\] shutdown complete|WARNING: shutdown incomplete;|` +
		`msg="Daemon stopped"|INFO: Exiting main loop`)},
	{startAborted, milestoneLines.Rule(`\[ERROR\] Aborting|\[Server\] Aborting`)},
	{daemonFailed, milestoneLines.Rule(`Failed to start the daemon|Failed to start daemon|Unable to start daemon`)},
	{processFailed, milestoneLines.Rule(`State transfer cannot be completed|(?:mysqld|mariadbd|garbd): Terminated\.|got signal \d+ ;|mysqld got signal|` +
		`failed to open gcomm backend connection|may not be safe to bootstrap|is not safe to bootstrap|Will never receive state|` +
		`Failed to start mysqld for wsrep|mysql service has not been started automatically|` +
		`=> LXD failed to start|Error: unknown flag|Handling signal \d|killed dirtily with signal|FATAL: CRASH DUMP`)},
	{fatalError, milestoneLines.Rule(`\d\] FATAL: |level=fatal msg|Error: Failed to |Error: create node|Error: start node`)},
	{backupStarted, milestoneLines.Rule(`Connecting to MariaDB server host|Connecting to MySQL server host`)},
	{backupCompleted, milestoneLines.Rule(` completed OK!`)},
}

var mayBeOfUnit = milestoneLines.Rule(`systemd\[1\]: | systemd: |\.service`)

func milestoneOf(line []byte) milestone {
	found := milestoneLines.Look(line)
	if found.None() {
		return noMilestone
	}
	if mayBeOfUnit.In(found) {
		if m := unitMilestone(line); m != noMilestone {
			return m
		}
	}
	for _, m := range milestoneRules {
		if m.rule.In(found) {
			return m.milestone
		}
	}
	return noMilestone
}
