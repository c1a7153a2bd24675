// Package nodestate decides what the server of a node is doing, and why its start failed, for all families.
// Facts from the host outrank logs.
package nodestate

import (
	"cmp"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
)

// A State is what a server is doing.
type State string

// The states.
const (
	Unknown      State = "unknown" // a copy of a running server's files looks like that of a killed one
	Serving      State = "serving"
	Stalled      State = "stalled" // it is in a Primary Component, and cannot commit
	Running      State = "running" // it has completed its start, and nothing shows whether it has a quorum
	NoQuorum     State = "no_quorum"
	Disconnected State = "disconnected" // it runs outside its cluster, and does not return without a restart
	Receiving    State = "receiving"    // a state transfer
	Waiting      State = "waiting"      // its start needs a Primary Component, a leader or a connection
	Starting     State = "starting"
	Restarting   State = "restarting" // automatically, after a failed start
	Failed       State = "failed"     // its last start
	Stopped      State = "stopped"
	Held         State = "held"
)

// IsUp reports whether the server runs as a member of its cluster.
func (s State) IsUp() bool { return s.HasQuorum() || s == Running || s == NoQuorum }

// HasQuorum reports whether the server is known to be in a Primary Component, or to have a leader.
func (s State) HasQuorum() bool { return s == Serving || s == Stalled }

// IsStarting reports whether a start is in progress.
func (s State) IsStarting() bool {
	return s == Receiving || s == Waiting || s == Starting || s == Restarting
}

// Evidence is all that is known of one server.
type Evidence struct {
	Node      string
	Address   string // under which the cluster knows it
	Running   bool   // a process holds the data directory
	Opened    bool   // it has opened its storage engine
	Preparing bool   // it only prepares a start, and the log may be that of an earlier one
	Stopped   bool   // no process holds the server's own directory
	HasData   bool   // the directory has a database with a position
	Facts     *Facts
	Settings  *Settings
	Log       *startlog.History
	Backup    *startlog.Cause // why its backup for a joiner failed
	// BackupError is the first error in the log of that backup, known or not. Its Text is "" if there is none.
	BackupError startlog.Quote
	// DamageStopsTransfers says that such a backup has met a damaged page, and nothing shows a repair.
	DamageStopsTransfers bool
	// SchemaChange is the statement for which the commits of the server have waited for several seconds, or nil.
	SchemaChange *SchemaChange
	// PeerIsJoining says that another member was in a state transfer, whose donor this server may be.
	PeerIsJoining bool
	// PeerIsBusy says that a member to which it may relay queries was too busy to answer.
	PeerIsBusy bool
	// IsOutdated says that the server was seen without a quorum, and that later readings of its peers show that it may have one by now.
	IsOutdated bool
	// Stuck says how the files or the position of a running server show that it takes no part in its cluster. It follows "because".
	Stuck string
}

func (e *Evidence) facts() *Facts { return cmp.Or(e.Facts, &Facts{}) }

// onOwnClock converts a time of a peer's log or facts. Without the facts of both hosts, one time zone is assumed.
func (e *Evidence) onOwnClock(peer *Evidence, t time.Time) time.Time {
	own, other := e.Facts.Zone(), peer.Facts.Zone()
	if t.IsZero() || !own.IsKnown() || !other.IsKnown() {
		return t
	}
	return t.Add(own.Offset() - other.Offset())
}

func (e *Evidence) manager() *Manager { return cmp.Or(e.facts().Manager, &Manager{}) }

// State decides the state. Without a look at the host it is the state in which the log ends, if a killed server would not leave the same log.
func (e *Evidence) State() State {
	last, unit := e.Log.Last(), e.manager()
	switch {
	case e.CommitBlocker() != nil:
		return Stalled
	case e.Running:
		return e.stateOfProcess()
	case len(e.facts().Holds) > 0 && e.facts().Holds[0].Engine == "":
		return Held
	case unit.SubState == AutoRestart:
		return Restarting
	case last.HasFailed(), e.refusalToStart() != nil:
		return Failed
	case unit.State == Activating:
		return e.stateOfStart()
	case last.State == startlog.Starting && !e.Stopped:
		if state := e.stateOfStart(); state != Starting {
			return state
		}
		return Unknown
	case e.Log.Failure() != nil, unit.State == UnitFailed && !last.WasUp && last.EndedBy != startlog.Operator:
		return Failed
	case last.State == startlog.Stopped && !last.WasUp && last.EndedBy == "" && last.Error != nil: // it shut itself down
		return Failed
	case e.Stopped, last.State == startlog.Stopped, last.State == startlog.Crashed, last.State == startlog.Failed:
		return Stopped
	}
	return Unknown
}

func (e *Evidence) stateOfProcess() State {
	last, unit := e.Log.Last(), e.manager()
	if e.Stuck != "" {
		return Disconnected
	}
	if reply := e.facts().Reply; reply != nil && reply.State != "" {
		return reply.State
	}
	if e.ServesAlone() && e.isConfiguredMember() {
		return Disconnected
	}
	if e.Preparing {
		return e.stateOfStart()
	}
	switch last.State {
	case startlog.Running:
		if last.Family == "cowsql" { // its log shows no loss of quorum
			return Running
		}
		return Serving
	case startlog.NonPrimary:
		return NoQuorum
	case startlog.Disconnected:
		return Disconnected
	case startlog.Starting:
		if last.IsOnlyLaunched() && e.Opened && e.facts().Time.Sub(last.Start) > startlog.LaunchTime { // it has outlived the earlier failure
			return Running
		}
		return e.stateOfStart()
	case startlog.UnknownState:
		if e.Opened && unit.State != Activating {
			return Running
		}
		return e.stateOfStart()
	}
	switch {
	case e.hasOutlivedLog():
		return Running
	case unit.SubState == AutoRestart:
		return Restarting
	case e.Log.Failure() != nil:
		return Failed
	}
	return Stopped // the process is on its way out, or a leftover helper
}

// hasOutlivedLog reports whether a server is open although its log ends with a stop or a failure: then it logs elsewhere.
func (e *Evidence) hasOutlivedLog() bool {
	const longestExit = 2 * time.Minute
	last, unit := e.Log.Last(), e.manager()
	if !e.Opened || last.State == startlog.Stopping || unit.State == Activating || unit.State == Deactivating {
		return false
	}
	return unit.Kind == Systemd && unit.State == Active || e.facts().Time.Sub(last.End) > longestExit
}

func (e *Evidence) stateOfStart() State {
	last, transfer := e.Log.Last(), e.facts().Transfer
	switch {
	case transfer.IsConnected():
		return Receiving
	case e.isRestarting():
		return Restarting
	case e.Preparing || last.State != startlog.Starting:
		return Starting
	case last.Reached >= startlog.Transferring:
		return Receiving
	case last.Reached == startlog.Connecting && (last.Family == "cowsql" || e.hasWaited()):
		return Waiting
	}
	return Starting
}

// hasWaited reports whether the start has looked for its cluster for longer than a healthy one does.
func (e *Evidence) hasWaited() bool {
	const usualSearch = 10 * time.Second
	last := e.Log.Last()
	return last.Cause != nil || e.facts().Time.Sub(last.Changed) > usualSearch
}

// isRestarting reports whether a supervisor repeats a failed start. An operator who starts a unit may have removed the cause.
func (e *Evidence) isRestarting() bool {
	if unit := e.manager(); unit.Kind != "" {
		return unit.Restarts > 0 && e.Log.Failure() != nil
	}
	return e.Log.IsRestarting()
}

// NeedsStop reports whether a command to start the server would do nothing, because its process or the job of its unit still exists.
func (e *Evidence) NeedsStop() bool {
	state, unit := e.State(), e.manager()
	switch {
	case state.IsUp():
		return false
	case e.Running:
		return true
	case unit.Kind != "":
		return unit.State != Inactive && unit.State != UnitFailed
	}
	// After a failed start of Incus or LXD, "waitready" keeps the unit activating for ten minutes.
	return state.IsStarting() || state == Failed && e.Log.Last().Family == "cowsql"
}

// IsStalled reports whether a running server did not answer a query of its database, and no overload explains that.
func (e *Evidence) IsStalled() bool {
	isExplained := (e.Facts.IsBusy() || e.PeerIsBusy) && e.State().IsUp()
	return e.Facts.IsUnanswered() && !isExplained
}

// IsUnanswered reports whether a query of the database failed or timed out, for whatever reason.
func (f *Facts) IsUnanswered() bool { return f != nil && f.Reply != nil && f.Reply.Stalled }

// IsBusy reports whether the server was working while a query timed out.
func (f *Facts) IsBusy() bool { return f != nil && f.Reply != nil && f.Reply.Busy }
