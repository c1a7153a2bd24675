package nodestate

import (
	"cmp"
	"strconv"
)

// Activity is what the process list of a Galera server shows about its commits. It has no text of any statement.
type Activity struct {
	SchemaChange *SchemaChange `json:"schema_change,omitempty"` // the oldest one that has had its turn

	// WaitingWrites counts the writes of clients that have waited for LongWait, for their commit or for a global lock.
	WaitingWrites int    `json:"waiting_writes,omitempty"`
	WaitSeconds   uint32 `json:"wait_seconds,omitempty"` // of the oldest of them

	Lock Lock `json:"lock,omitempty" redact:"keep"` // that one of them, or an applier, waits for
}

// LongWait is the age in seconds from which a statement is a reason to watch a server. A younger one costs no time, and raises no alarm.
const LongWait = 2

// A Lock is a kind of lock.
type Lock string

// The locks.
const (
	GlobalLock Lock = "global" // of FLUSH TABLES WITH READ LOCK or BACKUP STAGE
	TableLock  Lock = "table"
)

// A SchemaChange is a statement that Galera executes in total order isolation: no later write set commits on a node
// before it has ended there (codership/galera galera/src/replicator_smm.cpp to_isolation_begin).
type SchemaChange struct {
	Kind         string `json:"kind,omitempty" redact:"keep"` // such as "ALTER TABLE"; "" if it is unknown
	Seconds      uint32 `json:"seconds,omitempty"`            // its age, 0 if that is unknown
	IsReplicated bool   `json:"is_replicated,omitempty"`      // an applier executes it
	WaitsForLock bool   `json:"waits_for_lock,omitempty"`
}

// Waits returns the activity of the server, which is empty if its process list was not read.
func (r *Reply) Waits() *Activity { return cmp.Or(r.Activity, &Activity{}) }

// HasLongWait reports whether a statement has held commits, or waited for one, for longer than is usual.
func (a *Activity) HasLongWait() bool {
	return a.WaitingWrites > 0 || a.SchemaChange != nil && a.SchemaChange.Seconds >= LongWait
}

// Queue returns the number of write sets that a Galera server has yet to apply.
func (r *Reply) Queue() int {
	queue, _ := strconv.Atoi(r.Values["wsrep_local_recv_queue"]) // other servers have none
	return queue
}

// IsDesynced reports whether a Galera server is exempt from flow control: as a donor, under a backup lock, or by wsrep_desync.
func (r *Reply) IsDesynced() bool { return r.Values["wsrep_local_state_comment"] == "Donor/Desynced" }

// HasBacklog reports whether a Synced Galera server has write sets to apply, or is paused by flow control. Both are usual for a moment.
func (r *Reply) HasBacklog() bool {
	return r.Values["wsrep_local_state_comment"] == "Synced" && (r.hasOwnBacklog() || r.isPaused())
}

// hasOwnBacklog reads the flag that only the sender of a pause has (codership/galera gcs/src/gcs.cpp gcs_get_stats).
func (r *Reply) hasOwnBacklog() bool {
	return r.Values["wsrep_flow_control_requested"] == "true" || r.Queue() > 0
}

func (r *Reply) isPaused() bool { return r.Values["wsrep_flow_control_active"] == "true" }
