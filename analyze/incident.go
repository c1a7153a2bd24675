package analyze

import (
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An Incident is the account of an outage for a ticket. Summary is the other fields as one paragraph.
type Incident struct {
	Summary  prose.Text     `json:"summary"`
	Outages  []Outage       `json:"outages"`
	Cause    prose.Text     `json:"cause"`    // of failed starts, and the errors in the data; "" if none was found
	Decision prose.Text     `json:"decision"` // the plan, or why there is none yet
	Loss     prose.Text     `json:"loss"`     // "" without a plan
	Recovery *RecoveryCheck `json:"recovery,omitempty"`

	BeforeLoss prose.Text `json:"-"` // the part of Summary that precedes Loss

	// DownSince is when the last node went down. It is zero unless that is known in UTC.
	DownSince time.Time `json:"-"`
}

// An Outage is how one node went down.
type Outage struct {
	Node string     `json:"node"`
	Kind OutageKind `json:"kind"`
	Time string     `json:"time"` // as in Moment, "" if unknown; of a killed server, its last sign of life
	Text prose.Text `json:"text"` // follows the name of the node

	IsBackup bool `json:"backup,omitempty"` // the entry stands for the backup of a restore, and for no server
}

// An OutageKind is how a server stopped serving.
type OutageKind string

// The kinds.
const (
	OutageNone     OutageKind = "running"
	OutageShutdown OutageKind = "stopped"
	OutageCrash    OutageKind = "crashed"
	OutageLeft     OutageKind = "left" // its cluster
	OutageUnknown  OutageKind = "unknown"
)

// A RecoveryCheck is the comparison of a cluster with the analysis of its outage.
type RecoveryCheck struct {
	Confirmed bool       `json:"confirmed"`
	Text      prose.Text `json:"text"`
	// PositionsOnly says that nothing contradicts the recovery, but that only positions could be compared.
	PositionsOnly bool `json:"positions_only,omitempty"`
	// Unseen says what could not be checked about the servers. It is set only if nothing contradicts the recovery.
	Unseen string `json:"unseen,omitempty"`

	NeedsRows bool `json:"-"` // a comparison of the running members is the next step
}

// HasFailed reports whether the evidence contradicts the recovery. r may be nil.
func (r *RecoveryCheck) HasFailed() bool {
	return r != nil && !r.Confirmed && !r.PositionsOnly && r.Unseen == ""
}

// A ServedRun is the end of the last run in which a server was up.
type ServedRun struct {
	Ending OutageKind `json:"ending"` // OutageUnknown if the log of that run ends without one
	Time   time.Time  `json:"time"`   // of its last change of state
}

var runEndings = map[startlog.State]OutageKind{
	startlog.Running: OutageUnknown, startlog.NonPrimary: OutageUnknown,
	startlog.Stopping: OutageShutdown, startlog.Stopped: OutageShutdown, startlog.Crashed: OutageCrash, startlog.Disconnected: OutageLeft,
}

// servedRun returns nil if the log has no such run, or no time for it.
func servedRun(a *startlog.Attempt) *ServedRun {
	if a == nil || a.IsBackup || a.Changed.IsZero() || runEndings[a.State] == "" {
		return nil
	}
	return &ServedRun{runEndings[a.State], a.Changed}
}
