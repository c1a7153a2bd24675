package nodestate

import (
	"cmp"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// IDs of commit blockers, apart from the faults of a disk.
const (
	ChangingSchema = "schema-change" // it ends by itself
	HeldByLock     = "lock"
	PausedByPeer   = "flow-control" // the server only waits for another member
)

// CommitBlocker returns what keeps a Galera server in a Primary Component from committing, or nil.
func (e *Evidence) CommitBlocker() *Cause {
	reply := cmp.Or(e.facts().Reply, &Reply{})
	isGalera := e.Log.Last().Family == "galera" || reply.Values["wsrep_cluster_status"] != ""
	if !e.Running || !isGalera || e.stateOfProcess() != Serving {
		return nil
	}
	if fault := e.storageFault(); fault != nil && fault.ID != readOnly { // the server may have another mount of the directory
		return fault
	}

	var blocker *Cause
	switch {
	case e.SchemaChange != nil:
		blocker = e.SchemaChange.blocker()
	case !reply.Frozen:
	case reply.IsDesynced():
		blocker = e.blockerOfDesynced(reply.Waits())
	default:
		blocker = reply.blockerOfSynced()
	}

	if blocker != nil {
		blocker.Node = e.Node
	}
	return blocker
}

func (s *SchemaChange) blocker() *Cause {
	name := "a schema change" + prose.If(s.Kind != "", " (%s)", s.Kind)
	if s.WaitsForLock {
		return &Cause{
			ID: HeldByLock, Clause: name + " waits for a lock" + prose.If(s.Seconds > 0, ", %s after its start", formatSeconds(s.Seconds)),
			Fix: "Waiting helps only if the session with the lock ends. Find it with SHOW PROCESSLIST, and end that session, not the schema change.",
		}
	}

	return &Cause{
		ID: ChangingSchema, Clause: name + prose.Either(s.Seconds > 0, " has run for "+formatSeconds(s.Seconds), " is running"),
		Fix: "Wait until the schema change ends. The commits then continue by themselves. SHOW PROCESSLIST shows it. Keep disk space free for a copy of its table.",
	}
}

// blockerOfDesynced returns nil unless clients wait. A desynced node delays no other, and may be set apart for backups.
func (e *Evidence) blockerOfDesynced(waits *Activity) *Cause {
	// An SST by rsync locks its donor by design, and ending that lock would end the transfer.
	if waits.WaitingWrites == 0 || e.PeerIsJoining {
		return nil
	}

	return &Cause{
		ID: HeldByLock, Clause: "it is desynced, and " + waits.describe(),
		Fix: "Send its clients to another node. If a backup or a state transfer still copies data there, let it finish. " +
			"Otherwise waiting does not help: end the session that holds the lock, such as that of a hung backup. The node then catches up.",
	}
}

func (r *Reply) blockerOfSynced() *Cause {
	const endSession = "Waiting helps only if the session with the lock ends. Find it with SHOW PROCESSLIST, and end it with KILL."
	const lookAtDisk = "Look for a full or hanging disk (df -h), and for a lock or a very large transaction (SHOW PROCESSLIST)."

	switch waits := r.Waits(); {
	case waits.Lock == GlobalLock && waits.WaitingWrites > 0:
		return &Cause{ID: HeldByLock, Clause: waits.describe(), Fix: endSession}
	case waits.Lock != "":
		return &Cause{ID: HeldByLock, Clause: "its replication waits for a " + string(waits.Lock) + " lock", Fix: endSession}
	case r.hasOwnBacklog():
		return &Cause{ID: "applier-blocked", Clause: "it has write sets in its queue, and applies none", Fix: lookAtDisk}
	case r.isPaused(), r.Activity == nil: // then only a backlog can have been the reason to watch it
		return &Cause{
			ID: PausedByPeer, Clause: "another member has paused the cluster by flow control",
			Fix: "Collect all members: the one with wsrep_flow_control_requested = true is the cause.",
		}
	case waits.WaitingWrites > 1: // a single one may be a large transaction that delays no other
		return &Cause{ID: "commits-wait", Clause: waits.describe(), Fix: lookAtDisk}
	}
	return nil
}

// describe returns a clause about the waiting writes.
func (a *Activity) describe() string {
	clause := prose.Count(a.WaitingWrites, "write") + prose.Verb(a.WaitingWrites, " has waited ", " have waited up to ") + formatSeconds(a.WaitSeconds)
	return clause + prose.If(a.Lock == GlobalLock, " for a global read lock, as FLUSH TABLES WITH READ LOCK or a backup takes it")
}

func formatSeconds(seconds uint32) string { return (time.Duration(seconds) * time.Second).String() }
