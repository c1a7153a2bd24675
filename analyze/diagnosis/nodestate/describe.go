package nodestate

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var labels = map[State]string{
	Serving: "serving", Running: "running", NoQuorum: "running without quorum", Disconnected: "running outside the cluster",
	Receiving: "receiving a state transfer", Waiting: "waiting", Starting: "starting", Restarting: "restarting in a loop",
	Stopped: "stopped", Stalled: "running, but cannot commit",
}

// Trouble returns the state for a table, "" for a server that is up, simply stopped or unknown.
func (s *Status) Trouble() string {
	if s == nil || slices.Contains([]State{Serving, Running, NoQuorum, Stopped, Unknown}, s.State) {
		return ""
	}
	return string(s.State)
}

// Describe returns the status as sentences about nodes that share it.
func (s *Status) Describe(nodes []string) string {
	names := prose.Join(nodes)
	var sentences []string
	if s.Cause == nil || s.State == Receiving || s.State == Held {
		sentences = append(sentences, s.describeState(names))
	}
	switch {
	case s.isDoomed && s.Cause.ID == portInUse:
		sentences = append(sentences, "No data can arrive, because "+s.Cause.Clause+".")
	case s.isDoomed:
		sentences = append(sentences, "An earlier start of "+names+" failed"+s.describeCause(s.Cause), "That option is still set.")
	case s.Cause != nil:
		sentences = append(sentences, s.describeFailure(nodes)+s.describeCause(s.Cause))
	case s.earlierCause != nil && s.FailedStarts > 1:
		sentences = append(sentences, fmt.Sprintf("Its previous %d starts failed", s.FailedStarts)+s.describeCause(s.earlierCause))
	case s.earlierCause != nil:
		sentences = append(sentences, "Its previous start failed"+s.describeCause(s.earlierCause))
	}
	return strings.Join(sentences, " ")
}

// ReplaceSummary takes the sentence of a check that explains the failure better.
func (s *Status) ReplaceSummary(sentence string, quotesLog bool) {
	s.Summary = sentence
	s.omitsLog = !quotesLog
}

// Quotes reports whether the summary has a line of a log.
func (s *Status) Quotes(line string) bool {
	cause := cmp.Or(s.Cause, s.earlierCause, &Cause{})
	switch {
	case s.omitsLog, cause.ID == NoCluster:
		return false
	case len(s.Lines) > 0 && cause.Finding == "":
		return slices.Contains(s.Lines, line)
	}
	return cause.Quote == line
}

var actorClauses = map[startlog.Actor]string{
	startlog.Server: "it aborted", startlog.Manager: "systemd ended it", startlog.Kernel: "the kernel killed it",
	startlog.Signal: "it was killed with SIGKILL", startlog.Operator: "it was shut down",
}

func (s *Status) describeState(names string) string {
	switch t := s.Transfer; {
	case s.State == Held && s.Holds[0].Mask:
		return fmt.Sprintf("%s cannot start: %s has been masked since %s.", names, s.Holds[0].Unit, s.Holds[0].Since)
	case s.State == Held:
		return fmt.Sprintf("%s cannot start: recover.sh has held it since %s.", names, s.Holds[0].Since)
	case s.IsStuck():
		return "The server on " + names + " takes no part in its cluster, because " + s.stuck + "."
	case s.IsStalled():
		return fmt.Sprintf("The start of %s has shown no progress for %s%s", names, s.stalledFor, s.describeLines("its log"))
	case s.State == Receiving && t != nil && t.BytesPerSecond > 0 && t.Bytes == 0:
		return fmt.Sprintf("%s is receiving a state transfer: its volume grows by %s/s.", names, prose.Size(t.BytesPerSecond))
	case s.State == Receiving && t != nil && t.BytesPerSecond > 0:
		return fmt.Sprintf("%s is receiving a state transfer: %s so far, at %s/s.", names, prose.Size(t.Bytes), prose.Size(t.BytesPerSecond))
	case s.State == Receiving && !s.Observed:
		return "The log of " + names + " ends in a state transfer, which may still be in progress."
	case s.State == Unknown:
		return "The log of " + names + " ends in a start."
	case s.State == Stopped && s.EndedBy != "":
		return names + " is down: " + actorClauses[s.EndedBy] + prose.If(s.Since != "", " at %s", s.Since) + "."
	case s.State.IsStarting():
		return names + " is " + labels[s.State] + prose.If(s.Since != "", " (since %s)", s.Since) + "."
	}
	return names + " is " + labels[s.State] + "."
}

func (s *Status) describeFailure(nodes []string) string {
	names := prose.Join(nodes)
	switch {
	case s.State == Waiting:
		return prose.Either(s.Observed, "The start of "+names+" does not complete", "The log of "+names+" ends in a start that waits")
	case s.State == Disconnected, s.State.IsUp():
		return "The server on " + names + " is outside its cluster"
	case s.hadServed, s.State == Stopped && s.EndedBy == "":
		return "The server on " + names + " is down"
	case s.FailedStarts > 1 && len(nodes) == 1:
		return fmt.Sprintf("%s has failed to start %d times%s. The last start failed", names, s.FailedStarts, prose.If(s.Since != "", " since %s", s.Since))
	}
	return "The last start of " + names + " failed"
}

// endings are the causes whose line tells how a start ended, not why.
var endings = []string{"start-timeout", "killed", "unit-command-failed", "unit-dependency-failed"}

// describeCause ends a sentence about a failure.
func (s *Status) describeCause(c *Cause) string {
	quote := prose.If(c.Quote != "", " (%s%s: \"%s\")", path.Base(c.File), prose.If(c.isOfPeer, " of %s", c.Node), c.Quote)
	switch {
	case c.ID == NoCluster:
		return " because " + c.Clause + "."
	case c.IsObservation():
		return ". No logged line proves why. Observed: " + c.Clause + prose.If(c.Test != "", " (check with %s)", c.Test) + "."
	case slices.Contains(endings, c.ID):
		return ": " + c.Clause + quote + "."
	case c.Clause != "":
		return prose.If(c.Probable, ", probably") + " because " + c.Clause + quote + "."
	case c.ID != UnknownCause, c.Finding != "":
		return quote + "." + prose.If(c.Fix != "", " %s.", c.Title)
	}
	unknown := " for an unknown reason" + prose.If(s.EndedBy != "", ": %s", actorClauses[s.EndedBy])
	if c.Title != "" {
		unknown = " for an unknown reason. " + c.Title
	}
	if len(s.Lines) == 0 {
		return unknown + quote + "."
	}
	return unknown + s.describeLines(path.Base(c.File))
}

func (s *Status) describeLines(log string) string {
	if len(s.Lines) == 0 {
		return "."
	}
	return ". Unusual lines in " + log + ": \"" + strings.Join(s.Lines, "\", \"") + "\"."
}
