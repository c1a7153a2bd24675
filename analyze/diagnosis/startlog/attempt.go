package startlog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A Progress is how far a start got.
type Progress uint8

// The steps of a start, in order. Only Galera nodes have those from Joined to Received.
const (
	Launched     Progress = iota
	Connecting            // it looks for a Primary Component or a leader
	Joined                // it is a member of a Primary Component
	Transferring          // a donor was selected
	Streaming             // the donor has connected; rsync does not log this
	Received              // the SST is complete or was bypassed; an IST may follow
	Served
)

// An Attempt is one start of a server, and the run that followed it.
type Attempt struct {
	Run
	File    string // of its last line
	Reached Progress
	EndedBy Actor
	Changed time.Time // when it last changed its state
	Version string
	Managed bool // systemd started it
	// Unusual are up to three warnings and errors of a failed start that the last good start did not have.
	Unusual []Quote
	// NewErrors are its first errors that the last good start did not have, and then the first such warning. They have no page.
	NewErrors []Quote
	// JoinFailures are the causes that it logged for the failed joins of other nodes.
	JoinFailures []*Cause
	DonorErrors  []Quote // the first of each transfer that it failed to send

	lines        []Line
	seen         [milestoneCount]bool
	lastAt       [milestoneCount]time.Time
	gainedQuorum time.Time
	cluesFrom    int     // the line at which the server last made progress
	servedAt     int     // the line at which it first served
	intervention int     // the line that ended it from outside, if EndedBy says so
	witnesses    []int64 // offsets of the lines that confirm or refute a cause

	followsFailure bool // a start has failed, and none has served since
}

// HasFailed reports whether the attempt ended without having served, and not on request.
func (a *Attempt) HasFailed() bool { return a.State == Failed && a.EndedBy != Operator }

// HasStartLine reports whether the log has the beginning of the attempt, with its time.
func (a *Attempt) HasStartLine() bool {
	return (a.seen[processStarted] || a.seen[unitStarting]) && !a.Start.IsZero()
}

// Mentions reports whether a line of the attempt contains a text.
func (a *Attempt) Mentions(text string) bool {
	return slices.ContainsFunc(a.lines, func(l Line) bool { return strings.Contains(l.Text, text) })
}

// HasBegunBy reports whether the attempt has a line in a file at or before an offset.
func (a *Attempt) HasBegunBy(file string, offset int64) bool {
	return slices.ContainsFunc(a.lines, func(l Line) bool { return l.File == file && l.Offset <= offset })
}

// mayHaveServed also holds for a daemon that logs nothing after a good start.
func (a *Attempt) mayHaveServed() bool { return a.WasUp || a.State == UnknownState }

// IsOnlyLaunched reports whether a start counts as incomplete only because an earlier one has failed. systemd calls a simple unit
// started as soon as it has forked (systemd.service(5), Type=), and the server has logged no milestone since.
func (a *Attempt) IsOnlyLaunched() bool {
	isSimpleUnit := a.seen[unitStarted] && !a.seen[unitStarting]
	return isSimpleUnit && a.State == Starting && !a.seen[processStarted] && a.Reached == Launched
}

// LaunchTime is longer than a daemon that logs no milestones needs to repeat a failure.
const LaunchTime = time.Minute

func (a *Attempt) hasEnded() bool { return a.State == Failed || a.State == Crashed }

// isPositionQuery reports whether the run was one of --wsrep-recover, which operators run after a failed start.
func (a *Attempt) isPositionQuery() bool {
	return a.seen[positionRecovered] && !a.seen[groupConnecting] && !a.seen[clientsAccepted] && !a.hasEnded()
}

// splitAttempts cuts lines into attempts, oldest first.
func splitAttempts(family string, lines []Line) []*Attempt {
	all := []*Attempt{{Run: Run{Family: family}}}
	for _, line := range lines {
		if isSkippedStart(line.Text) {
			continue
		}
		a := all[len(all)-1]
		if carried, isNew := a.boundaryBefore(line); isNew && len(a.lines) > 0 {
			previous := a
			a = &Attempt{Run: Run{Family: family}}
			a.followsFailure = previous.HasFailed() || previous.followsFailure && !previous.mayHaveServed()
			at := len(previous.lines) - carried
			for _, earlier := range previous.lines[at:] {
				a.add(earlier)
			}
			previous.lines, previous.End = previous.lines[:at], previous.lines[at-1].Time
			all = append(all, a)
		}
		a.add(line)
	}
	return slices.DeleteFunc(all, func(a *Attempt) bool { return len(a.lines) == 0 || !a.Managed && a.isPositionQuery() })
}

const (
	// silenceGap is longer than the cleanup after a failed start of Incus or LXD, and than the pause between two of its searches for a leader.
	silenceGap = 90 * time.Second
	warningGap = 2 * time.Second // between the warnings of one start
)

// boundaryBefore reports whether a line belongs to the next attempt, and how many lines before it do too.
func (a *Attempt) boundaryBefore(line Line) (carried int, isNew bool) {
	if line.Begins {
		return 0, true
	}
	isUnitOpen := a.Managed && !a.seen[unitFailed] && !a.seen[unitStopped]
	switch line.milestone {
	case unitStarting, unitDependencyFailed:
		return 0, true
	case unitStarted: // a simple unit logs no "Starting", and a power cut no end
		isSecondLaunch := a.seen[unitStarted] && !a.seen[unitStarting]
		return 0, a.hasEnded() && !isUnitOpen || a.State == Stopped || isSecondLaunch
	case unitReady:
		return 0, a.hasEnded()
	case unitSetupFailed:
		return 0, !isUnitOpen
	case processStarted:
		isFirst := !a.seen[processStarted] || a.isPositionQuery()
		return 0, !isUnitOpen || a.WasUp || !isFirst
	case startupWarning:
		isSameStart := a.seen[startupWarning] && line.Time.Sub(a.lastAt[startupWarning]) <= warningGap
		isAnnounced := a.State == Starting && !a.seen[startupWarning]
		return 0, !isUnitOpen && (a.hasEnded() || !isSameStart && !isAnnounced)
	case startAborted: // a server that refuses an option may not log its start
		return a.trailingLines(line.Time), !isUnitOpen && (a.seen[startAborted] || a.State == Stopped)
	case daemonFailed:
		return 0, !isUnitOpen && (a.seen[daemonFailed] || a.mayHaveServed())
	case nodeSynced: // the joiner's, after the temporary server that Percona's SST script runs
		return 0, a.seen[processStarted] && a.seen[stopCompleted] && !a.seen[groupConnecting]
	case leaderAwaited:
		return 0, !isUnitOpen && (a.hasEnded() || a.WasUp)
	case noMilestone: // a later line of a silent daemon is the only sign of its good start
		isSilentDaemon := a.Family == "cowsql" && !isUnitOpen && strings.Contains(line.Text, " msg=")
		isDown := a.State == Failed || a.State == Starting && a.seen[leaderAwaited]
		return 0, isSilentDaemon && isDown && line.Time.Sub(a.Changed) > silenceGap
	}
	return 0, false
}

// trailingLines counts the lines after the last milestone that were logged just before a time.
func (a *Attempt) trailingLines(at time.Time) (count int) {
	for i := len(a.lines) - 1; i > 0 && a.lines[i].milestone == noMilestone && at.Sub(a.lines[i].Time) <= warningGap; i-- {
		count++
	}
	return count
}

var serverVersion = regexp.MustCompile(`(?:Starting MariaDB |\((?:mysqld|server) |daemon version '| version=)(\d+\.\d+[\d.]*)`)

func (a *Attempt) add(line Line) {
	a.lines, a.File, a.End = append(a.lines, line), line.File, line.Time
	if a.IsOnlyLaunched() && a.End.Sub(a.Start) > LaunchTime {
		a.State = UnknownState
	}
	if a.survivesFatalError(line) {
		a.State, a.EndedBy = UnknownState, ""
	}

	m := line.milestone
	switch {
	case m == noMilestone:
		return
	case m.isOfUnit():
		a.followUnit(m)
	case a.EndedBy == "" || a.EndedBy == Server || a.State == Stopping: // a server that systemd gave up on may still reach Synced
		a.followStart(m)
		a.followEnd(m)
	}
	if m == processStarted {
		if version := serverVersion.FindStringSubmatch(line.Text); version != nil {
			a.Version = version[1]
		}
	}
	a.seen[m], a.lastAt[m], a.Changed = true, line.Time, line.Time
}

// survivesFatalError reports whether searchd continues after a FATAL line, in a log without its start.
// A running searchd also logs failed requests at that level.
func (a *Attempt) survivesFatalError(next Line) bool {
	onlyFatalError := [milestoneCount]bool{fatalError: true}
	return a.Family == "manticore" && a.seen == onlyFatalError && strings.Contains(next.Text, "] WARNING: ")
}

func (a *Attempt) isUp() bool {
	return a.State == Running || a.State == NonPrimary || a.State == UnknownState
}

func (a *Attempt) markServing() {
	if a.State != Running {
		a.gainedQuorum = a.End
	}
	a.cluesFrom = len(a.lines)
	a.State, a.WasUp, a.Reached, a.EndedBy, a.servedAt = Running, true, Served, "", cmp.Or(a.servedAt, a.cluesFrom)
}

var transferProgress = map[milestone]Progress{joinerEntered: Transferring, streamOpened: Streaming, stateReceived: Received}

// followStart handles the server's milestones on its way up.
func (a *Attempt) followStart(m milestone) {
	switch m {
	case processStarted:
		if !a.hasEnded() { // galera_recovery reports a failure first, and then prints the log of that start
			a.State, a.Start = Starting, cmp.Or(a.Start, a.End)
		}
	case groupConnecting:
		a.Reached = max(a.Reached, Connecting)
		if a.State == UnknownState && a.Family == "galera" { // an excerpt may begin after the first line
			a.State = Starting
		}
	case leaderAwaited:
		if !a.hasEnded() && !a.WasUp && a.EndedBy == "" {
			a.State, a.Reached = Starting, Connecting
		}
	case leaderMissed:
		if a.State == Starting {
			a.Reached = Connecting
		}
	case primaryView:
		if a.isUp() {
			a.markServing()
		} else if a.State == Starting && a.Reached < Joined {
			a.Reached, a.cluesFrom = Joined, len(a.lines)
		}
	case joinerEntered, streamOpened, stateReceived:
		a.Reached = max(a.Reached, transferProgress[m])
	case nodeSynced:
		if a.isUp() || a.State == Starting {
			a.markServing()
		}
	case clientsAccepted:
		needsSync := a.seen[groupConnecting] && a.Family != "manticore"
		if a.seen[groupSkipped] {
			a.State, a.EndedBy = Disconnected, ""
		} else if !needsSync && a.State != NonPrimary {
			a.markServing()
		}
	case backupStarted:
		if a.State == UnknownState {
			a.State, a.IsBackup = Starting, true
		}
	}
}

// followEnd handles the server's milestones on its way down.
func (a *Attempt) followEnd(m milestone) {
	switch {
	case m == nonPrimaryView && a.isUp():
		a.State, a.WasUp = NonPrimary, true
	case m == groupLeft && a.isUp():
		a.State = Disconnected
	case m == stopRequested:
		a.stop(Stopping)
	case m == stopCompleted:
		a.stop(Stopped)
	case m == startAborted: // old servers report Synced before InnoDB starts
		a.WasUp = false
		a.fail()
	case m == processFailed, m == daemonFailed, m == fatalError && !a.WasUp:
		a.fail()
	case m == backupCompleted && (a.IsBackup || a.State == UnknownState):
		a.State, a.IsBackup, a.WasUp = Stopped, true, true
	}
}

func (a *Attempt) stop(state State) {
	if !a.hasEnded() && a.State != Stopped {
		a.WasUp = a.WasUp || a.isUp()
		a.State = state
		if a.WasUp { // a server also shuts itself down after a failed join
			a.EndedBy = Operator
		}
	}
}

func (a *Attempt) fail() {
	// A Raft daemon that waits for its quorum may have to be killed. That completes the operator's stop, and is no fault to fix.
	isBeingStopped := a.EndedBy == Operator && (a.State == Stopping || a.State == Stopped)
	if a.Family == "cowsql" && !a.WasUp && isBeingStopped {
		a.State = Stopped
		return
	}

	a.State, a.EndedBy = Failed, cmp.Or(a.EndedBy, Server)
	if a.WasUp {
		a.State = Crashed
	}
}

// followUnit handles the lines of systemd.
func (a *Attempt) followUnit(m milestone) {
	if a.State == UnknownState && a.seen[unitStarted] && a.End.Sub(a.lastAt[unitStarted]) > burstGap {
		a.WasUp = true
	}
	switch m {
	case unitStarting:
		a.State, a.Start, a.Managed = Starting, a.End, true
	case unitStarted:
		a.Start, a.Managed = cmp.Or(a.Start, a.End), true
		if a.State == Starting && !a.seen[processStarted] && a.Reached == Launched { // the server logs elsewhere
			a.State = UnknownState
		}
		if a.State == UnknownState && a.followsFailure && !a.seen[unitStarting] {
			a.State = Starting
		}
	case unitReady:
		a.markServing()
	case unitStopping:
		a.stop(Stopping)
		a.EndedBy = cmp.Or(a.EndedBy, Operator)
	case unitStopped:
		a.stop(Stopped)
		if a.EndedBy == "" || a.EndedBy == Signal && a.End.Sub(a.lastAt[unitKilled]) <= warningGap { // the kill completed this stop
			a.EndedBy = Operator
		}
	case unitCommandCancelled: // a stop during the start goes straight to SIGTERM, without "Stopping" (systemd src/core/service.c service_stop)
		if a.EndedBy == "" {
			a.stop(Stopping)
			a.EndedBy = Operator
		}
	case unitExited, unitFailed:
		isCancelled := a.seen[unitCommandCancelled] && a.EndedBy == Operator

		// searchd ends a requested stop with status 1 if binlogs remain (measured with 29.2.2).
		isStopped := a.Family == "manticore" && a.seen[stopCompleted] && a.EndedBy == Operator
		if !isCancelled && !isStopped {
			a.fail()
		}
	default:
		a.intervene(m)
	}
}

func (a *Attempt) intervene(m milestone) {
	namesSender := m == unitOutOfMemory && a.EndedBy == Signal
	if a.EndedBy == "" || namesSender {
		a.EndedBy, a.intervention = interventions[m].actor, len(a.lines)-1
		if a.EndedBy == Manager && !a.seen[unitStarted] && !a.seen[unitReady] { // the unit's start failed, whatever the server reached
			a.WasUp = false
		}
	}
	// searchd notifies systemd once it accepts connections (src/searchd.cpp, sd::ready), so the journal shows that without its log.
	wasReady := a.Family == "manticore" && a.State == Starting && a.seen[unitStarting] && a.seen[unitStarted]
	a.WasUp = a.WasUp || m == unitKilled && wasReady
	a.fail()
}
