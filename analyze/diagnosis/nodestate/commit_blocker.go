package nodestate

import "cmp"

// PausedByPeer is the ID of the commit blocker of a server that only waits for another member.
const PausedByPeer = "flow-control"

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
	switch {
	case !reply.Frozen, reply.ChangesSchema: // commits wait for a schema change by design
		return nil
	case reply.hasOwnBacklog():
		return &Cause{
			ID: "applier-blocked", Node: e.Node, Clause: "it has write sets in its queue, and applies none",
			Fix: "Look for a full disk (df -h), and for a lock (SHOW PROCESSLIST).",
		}
	case e.PeerChangesSchema:
		return nil
	}
	return &Cause{
		ID: PausedByPeer, Node: e.Node, Clause: "another member has paused the cluster by flow control",
		Fix: "Collect all members: the one with wsrep_flow_control_requested = true is the cause.",
	}
}

// HasBacklog reports whether a Synced Galera server has write sets to apply, or is paused by flow control. Both are usual for a moment.
// A donor or a desynced node may have a queue for hours, and delays no other node.
func (r *Reply) HasBacklog() bool {
	return r.Values["wsrep_local_state_comment"] == "Synced" && (r.hasOwnBacklog() || r.Values["wsrep_flow_control_active"] == "true")
}

// hasOwnBacklog reads the flag that only the sender of a pause has (codership/galera gcs/src/gcs.cpp gcs_get_stats).
func (r *Reply) hasOwnBacklog() bool {
	return r.Values["wsrep_flow_control_requested"] == "true" || cmp.Or(r.Values["wsrep_local_recv_queue"], "0") != "0"
}
