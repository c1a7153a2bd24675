package nodestate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Status is the state of a server with its explanation, as reports show it.
type Status struct {
	State        State          `json:"state" redact:"keep"`
	Service      Service        `json:"service,omitempty" redact:"keep"`
	Observed     bool           `json:"observed"` // on the host; otherwise State is how a copied log ends
	Summary      string         `json:"summary"`
	Since        string         `json:"since,omitempty"` // by the host's clock
	FailedStarts int            `json:"failed_starts"`   // since it last served
	EndedBy      startlog.Actor `json:"ended_by,omitempty" redact:"keep"`
	Cause        *Cause         `json:"cause,omitempty"`
	Evidence     []Observation  `json:"evidence,omitempty"` // of a server that fails or hangs, whatever its cause
	// Lines and Differences help where the cause is unknown: the warnings and errors that the last good start
	// did not have, and the settings in which the node differs from all serving peers.
	Lines       []string  `json:"lines,omitempty"`
	Differences []string  `json:"differences,omitempty"`
	DonorError  string    `json:"donor_error,omitempty"` // "NODE: LINE", where the cause of a failed transfer is unknown
	Transfer    *Transfer `json:"transfer,omitempty"`
	Holds       []Hold    `json:"holds,omitempty"`
	Unknown     []string  `json:"unknown,omitempty"` // facts that could not be read

	hadServed     bool // Cause ended a run, not a start
	mayReceive    bool // a restart has reached its transfer, whose progress is unknown
	mayBeCutOff   bool
	doubtfulMount string
	stuck         string        // as in Evidence
	omitsLog      bool          // a check of the files has written Summary
	earlierCause  *Cause        // of the failed start before one that an operator began
	isDoomed      bool          // Cause will end the start in progress, or has made it hang
	inTransfer    bool          // the failed start had begun a state transfer
	stalledFor    time.Duration // a start in progress has shown none for longer than usual
}

// Assess returns the status of each server of a cluster, nil where nothing is known. hasOthers says that members without evidence may be up.
func Assess(nodes []*Evidence, hasOthers bool) []*Status {
	c := &cluster{nodes: nodes, hasOthers: hasOthers}
	c.serving = lists.Where(nodes, func(e *Evidence) bool { return e.State().HasQuorum() || e.State() == Running && !e.IsStalled() })
	return lists.Map(nodes, c.assess)
}

type cluster struct {
	nodes, serving []*Evidence
	hasOthers      bool
}

func (c *cluster) assess(e *Evidence) *Status {
	last, facts := e.Log.Last(), e.facts()
	s := &Status{State: e.State(), Observed: e.Running || e.Stopped, Holds: facts.Holds, Unknown: facts.Unknown, Since: formatTime(last.Start)}
	s.Service = e.Service()
	s.stuck = e.Stuck
	if e.IsOutdated {
		s.Summary = e.Node + " had no quorum when it was read, but the cluster has changed since."
		return s
	}

	if !s.State.IsUp() {
		c.explain(s, e)
	} else if s.State == NoQuorum || e.IsStalled() {
		s.Cause, s.mayBeCutOff = c.blockedPort(e), len(c.serving) > 0
	}
	if s.State == NoQuorum && len(c.serving) > 0 {
		s.Evidence = c.observations(e, last, s.Cause)
	}
	if s.Cause != nil && s.Cause.IsObservation() {
		s.Cause.Probable = true
	}
	if s.State == Unknown && s.Cause == nil && s.earlierCause == nil {
		return nil
	}
	s.Summary = s.Describe([]string{e.Node})
	return s
}

// explain adds why a server is not up.
func (c *cluster) explain(s *Status, e *Evidence) {
	last, failure := e.Log.Last(), e.Log.Failure()
	attempt := cmp.Or(failure, last)
	s.Transfer, s.hadServed = e.facts().Transfer, attempt.WasUp && e.refusalToStart() == nil
	s.mayReceive = s.State == Restarting && s.Transfer == nil && last.State == startlog.Starting && last.Reached >= startlog.Transferring
	switch {
	case s.State == Failed, s.State == Restarting, s.State == Held && failure != nil:
		s.Cause = cmp.Or(e.refusalToStart(), c.causeOfFailure(e, attempt))
	case s.State.IsStarting(), s.State == Unknown && last.State == startlog.Starting:
		c.explainStart(s, e)
	case last.State == startlog.Disconnected && !last.WasUp:
		s.State, s.Cause = Disconnected, c.causeOfFailure(e, last)
	default:
		s.Since, s.Cause = formatTime(last.Changed), cmp.Or(c.missingVolume(e, last), e.outOfMemory(last), c.loggedCause(e, last))
	}
	if failed := e.Log.FailedStarts(); failure != nil || s.isDoomed && len(failed) > 0 {
		s.FailedStarts = len(failed)
		if s.Cause != nil {
			s.Since = formatTime(cmp.Or(failed[0].Start, failed[0].End))
		}
	}
	if s.EndedBy = attempt.EndedBy; s.State == Failed && e.refusalToStart() != nil {
		s.EndedBy = startlog.Manager
	}
	if cmp.Or(s.Cause, s.earlierCause) != nil || s.IsStalled() || s.State == Disconnected {
		s.Evidence = c.observations(e, attempt, s.Cause)
	}
	if s.Cause == nil {
		return
	}
	if s.Cause.ID != volumeNotMounted && len(c.serving) == 0 {
		s.doubtfulMount = e.storage().MissingMount
	}
	s.inTransfer = attempt.Reached >= startlog.Transferring && !attempt.WasUp
	mayBeNetwork := s.State == Waiting || s.Cause.isAboutNetwork || s.Cause.Clause == ""
	isExplained := s.Cause.Clause != "" && s.Cause.Quote != "" && !s.Cause.Probable
	s.mayBeCutOff = attempt.Reached == startlog.Connecting && !isExplained && mayBeNetwork && !c.hasMetPeers(attempt)
	if e.outOfMemory(attempt) != nil {
		s.EndedBy = startlog.Kernel
	}
	if s.Cause.ID == UnknownCause {
		s.Lines = lists.Map(attempt.Unusual, func(q startlog.Quote) string { return q.Message() })
		s.DonorError = c.donorError(e, attempt)
		if donor, _, ok := strings.Cut(s.DonorError, ": "); ok {
			s.Cause.Fix = "Find the cause of the error on the donor, " + donor + ", and remove it. Emptying " + e.Node + " alone will not help."
		}
	}
	if s.Cause.Clause == "" || s.Cause.Probable || len(s.Lines) > 0 {
		s.Differences = lists.Map(c.differences(e), difference.String)
	}
}

// explainStart adds what keeps a start in progress from completing, if anything does.
func (c *cluster) explainStart(s *Status, e *Evidence) {
	last := e.Log.Last()
	s.hadServed = false
	if !s.Transfer.IsConnected() && last.State == startlog.Starting {
		s.Cause = cmp.Or(c.blockedPort(e), c.peerCause(e, last), c.loggedCause(e, last))
		if s.Cause != nil && s.Cause.Probable && s.State == Receiving { // a guess must not end a transfer
			s.Cause = nil
		}
		if s.Cause != nil && s.Cause.Probable && s.Cause.isAboutNetwork {
			s.Cause = cmp.Or(c.isolation(e), s.Cause)
		}
		if s.Cause == nil && s.State == Waiting {
			s.Cause = c.causeOfWait(e, last)
		}
		if s.Cause == nil && s.State == Starting {
			c.explainStall(s, e)
		}
	}
	if s.Cause != nil {
		s.State = Waiting
	} else if s.Cause = cmp.Or(e.remainingOption(), e.takenTransferPort()); s.Cause != nil {
		s.isDoomed = true
	} else if failure := e.Log.Failure(); failure != nil {
		s.earlierCause = c.causeOfFailure(e, failure)
		if e.isRestarting() && !s.earlierCause.isAboutNetwork {
			s.Cause, s.earlierCause = s.earlierCause, nil
		}
	} else if s.State == Receiving {
		c.explainEarlierTransfers(s, e)
	}
}

// explainEarlierTransfers adds the transfers that failed before the current one. That it has got further does not show that their cause is gone.
func (c *cluster) explainEarlierTransfers(s *Status, e *Evidence) {
	failed := lists.Where(e.Log.FailedStarts(), func(a *startlog.Attempt) bool { return a.Reached >= startlog.Transferring })
	s.FailedStarts = len(failed)
	for _, attempt := range slices.Backward(failed) {
		cause := c.causeOfFailure(e, attempt)
		if cause.Clause != "" {
			s.earlierCause = cause
			return
		}
		s.earlierCause = cmp.Or(s.earlierCause, cause)
	}
}

// hasMetPeers reports whether a waiting Galera server has logged a component with all servers that run.
func (c *cluster) hasMetPeers(a *startlog.Attempt) bool {
	running := len(lists.Where(c.nodes, func(e *Evidence) bool { return e.Running }))
	all := fmt.Sprint("memb_num = ", running)
	return len(c.serving) == 0 && running > 1 && a.Mentions("memb_num = ") &&
		slices.ContainsFunc(c.nodes, func(e *Evidence) bool { return !e.Log.Last().WasUp && e.Log.Last().Mentions(all) })
}

// hadPeersUp reports whether another member may have been serving at a time.
func (c *cluster) hadPeersUp(e *Evidence, at time.Time) bool {
	return c.hasOthers || slices.ContainsFunc(c.nodes, func(peer *Evidence) bool {
		run := peer.Log.Last()
		isServing := slices.Contains(c.serving, peer)
		hadStarted := at.IsZero() || !e.onOwnClock(peer, run.Start).After(at)
		loggedLater := run.WasUp && e.onOwnClock(peer, run.End).After(at)
		return peer != e && hadStarted && (isServing || loggedLater)
	})
}

// IsInProgress reports whether the server should be left alone, because its start may complete without help.
func (s *Status) IsInProgress() bool {
	return s != nil && (s.State == Receiving || s.State == Starting || s.mayReceive)
}

// IsDoomed reports whether the start in progress is shown to fail or to hang.
func (s *Status) IsDoomed() bool { return s.IsInProgress() && s.isDoomed }

// UnrefutedCause returns the known cause of an earlier failure that the start in progress may repeat, nil if there is none.
func (s *Status) UnrefutedCause() *Cause {
	c := s.earlierCause
	if c == nil || !c.isCertain() || c.Fix == "" {
		return nil
	}

	// Data flows only after the donor has accepted the request, and through open ports.
	if isFlowing := s.Transfer != nil && s.Transfer.BytesPerSecond > 0; isFlowing && c.isAboutNetwork {
		return nil
	}
	return c
}

// FailsByItself reports whether the last start failed for a cause on its own host that an operator has to remove.
func (s *Status) FailsByItself() bool {
	if s == nil || s.Cause == nil || s.hadServed || s.inTransfer {
		return false
	}

	hasFailed := s.State == Failed || s.State == Restarting || s.State == Held
	involvesPeers := s.Cause.isOfPeer || s.mayBeCutOff
	return hasFailed && s.Cause.Fix != "" && !involvesPeers
}

// MayBeCutOff reports whether the server does not find its cluster, for a reason that may lie in the network.
func (s *Status) MayBeCutOff() bool { return s.mayBeCutOff }

// FailedInTransfer reports whether the failed start had begun a state transfer. Incomplete files are then its result, not its cause.
func (s *Status) FailedInTransfer() bool { return s.inTransfer }

// LacksVolume reports whether the node has to be analyzed again once a volume is mounted.
func (s *Status) LacksVolume() bool {
	return s != nil && (s.doubtfulMount != "" || s.Cause != nil && s.Cause.ID == volumeNotMounted)
}

// DoubtfulMount returns a mount point that lacks its volume and is not the cause, if no member serves: the volume may have the newest data.
func (s *Status) DoubtfulMount() string {
	if s == nil {
		return ""
	}
	return s.doubtfulMount
}

// FollowsFailure reports whether a start in progress comes after a failed one.
func (s *Status) FollowsFailure() bool { return s.earlierCause != nil }

func formatTime(t time.Time) string {
	switch {
	case t.IsZero():
		return ""
	case t.Year() == 0: // syslog
		return t.Format(time.Stamp)
	}
	return t.Format(time.DateTime)
}
