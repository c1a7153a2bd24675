package startlog

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// A syslog has the lines of other units too. Older releases of systemd name a job by the unit's description only.
const (
	serverUnit = `(?:mariadb|mysqld?|manticore|incus|lxd|k3s|juju(?:agent)?d-machine-\d+|snap\.(?:lxd|microceph|microcloud|microovn)\.daemon|` +
		`snap\.microk8s\.daemon-k8s-dqlite|snap\.k8s\.k8s(?:d|-dqlite))(?:@[\w.-]+)?\.service`
	serverDescription = `MariaDB [\d. ]*database server|Percona XtraDB|MySQL (?:Community )?Server|Incus - (?:Main d|D)aemon|` +
		`Service for snap application (?:microk8s\.daemon-k8s-dqlite|lxd\.daemon)`
)

var (
	jobLine  = regexp.MustCompile(`(?:^|: )(Starting|Started|Stopping|Stopped|Dependency failed for) (` + serverUnit + `|` + serverDescription + `)`)
	unitLine = regexp.MustCompile(`(?:^| )` + serverUnit + `:? (.*)`)
	// The units of Incus and LXD run "waitready" before they count as started.
	waitingUnit = regexp.MustCompile(`^(?i:incus|lxd)`)
)

var jobMilestones = map[string]milestone{
	"Starting": unitStarting, "Started": unitStarted, "Stopping": unitStopping, "Stopped": unitStopped, "Dependency failed for": unitDependencyFailed,
}

// unitMessages are tried in order. They are those of systemd 257, and two of 219, in lower case because older releases differ in that.
var unitMessages = []struct {
	milestone milestone
	pattern   *regexp.Regexp
}{
	{unitTimedOut, regexp.MustCompile(`^start(?:-pre|-post)? operation timed out`)},
	{unitOutOfMemory, regexp.MustCompile(`killed by the oom killer|^failed with result 'oom-kill'`)},
	{unitSetupFailed, regexp.MustCompile(`^failed at step |^failed to load environment files|^failed to (?:spawn|run) 'start`)},
	{unitCommandFailed, regexp.MustCompile(`^control process exited, code=exited,? status=[1-9]`)},
	{unitCommandCancelled, regexp.MustCompile(`^control process exited, code=killed,? status=15\b`)},
	{unitKilled, regexp.MustCompile(`^main process exited, code=killed, status=9/`)},
	{unitExited, regexp.MustCompile(`^main process exited, code=(?:killed|dumped|exited, status=[1-9])`)},
	{unitFailed, regexp.MustCompile(`^failed with result|^entered failed state`)},
}

func unitMilestone(line []byte) milestone {
	if job := jobLine.FindSubmatch(line); job != nil {
		m := jobMilestones[string(job[1])]
		if m == unitStarted && waitingUnit.Match(job[2]) {
			return unitReady
		}
		return m
	}
	if match := unitLine.FindSubmatch(line); match != nil {
		message := bytes.ToLower(match[1])
		for _, m := range unitMessages {
			if m.pattern.Match(message) {
				return m.milestone
			}
		}
	}
	return noMilestone
}

// An Actor is who ended an attempt.
type Actor string

// The actors. "" means that the attempt has not ended, or that the log does not show it.
const (
	Server   Actor = "server"
	Manager  Actor = "service_manager"
	Kernel   Actor = "kernel"
	Signal   Actor = "signal" // SIGKILL from an unknown sender
	Operator Actor = "operator"
)

// An intervention ends an attempt from outside. The errors after it are consequences.
type intervention struct {
	actor          Actor
	id, cause, fix string
}

var interventions = map[milestone]intervention{
	unitTimedOut: {Manager, "start-timeout", "systemd ended it when TimeoutStartSec had passed",
		"Set TimeoutStartSec=infinity in the [Service] section of the unit, with systemctl edit."},
	unitCommandFailed: {Manager, "unit-command-failed", "systemd stopped it after a command in ExecStartPre or ExecStartPost failed",
		"Correct or remove the failed command, which systemctl status shows."},
	unitSetupFailed: {Manager, "unit-setup-failed", "systemd could not run the unit's command",
		"Correct the program, user, directory or file that the unit names; systemctl cat shows them."},
	unitDependencyFailed: {Manager, "unit-dependency-failed", "a mount or another unit that it requires has failed",
		"Find that unit with systemctl --failed, and repair it."},
	unitOutOfMemory: {Kernel, "out-of-memory", "the kernel killed it when it ran out of memory",
		"Raise its memory limit, free memory on the host, or make the server's caches smaller."},
	unitKilled: {Signal, "killed", "it was killed with SIGKILL",
		"Find the sender of the signal: journalctl -k shows the out-of-memory killer; otherwise look for a watchdog."},
}

func (i intervention) page(family string) *catalogue.Page {
	return &catalogue.Page{
		ID: i.id, Family: family, Cause: i.cause, Fix: i.fix, Next: i.fix,
		Title:   "The server was ended from outside: " + i.cause,
		Meaning: "The server is down because " + i.cause + ". Errors after this line are consequences.",
		Data:    "committed data is safe. An interrupted state transfer has to be repeated.",
	}
}

// OutOfMemory returns the page about a server that the kernel killed.
func OutOfMemory() *catalogue.Page { return interventions[unitOutOfMemory].page("") }

var skippedStart = regexp.MustCompile(`systemd\[1\]: .*(?:Assertion failed for |asserts failed|unmet condition check|Condition check resulted in )`)

// isSkippedStart reports whether systemd declined to start a unit, as it does for a held one. That is no sign of life of the run before.
func isSkippedStart(line string) bool {
	return strings.Contains(line, "systemd[1]: ") && skippedStart.MatchString(line)
}

var unmetCondition = regexp.MustCompile(`(?:` + serverUnit + `|` + serverDescription + `).*(?:unmet condition check|being skipped)`)

// lastSkippedStart returns the line with which systemd skipped the last start because of a condition of the unit, or nil: src/core/job.c.
func lastSkippedStart(lines []Line) *Line {
	for _, line := range slices.Backward(lines) {
		if isSkippedStart(line.Text) && unmetCondition.MatchString(line.Text) {
			line.Text = Redact(line.Text)
			return &line
		}
		if line.milestone != noMilestone {
			break
		}
	}
	return nil
}
