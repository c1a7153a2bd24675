package nodestate

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// ServesAlone reports whether a Galera server answers that it runs without replication. It then takes
// writes that no other node gets. A node that has lost its cluster still has a provider, and is not ready.
func (e *Evidence) ServesAlone() bool {
	reply := e.facts().Reply
	if !e.Running || reply == nil || reply.State != "" {
		return false
	}
	return reply.Alone || strings.EqualFold(reply.Values["wsrep_cluster_status"], "disconnected")
}

// IsOnlyMember reports whether a Galera server answers that it is a Primary Component of one.
func (e *Evidence) IsOnlyMember() bool {
	reply := e.facts().Reply
	return e.Running && reply != nil && reply.State == Serving && reply.Values["wsrep_cluster_size"] == "1"
}

// isConfiguredMember reports whether the options name a cluster.
func (e *Evidence) isConfiguredMember() bool {
	return e.Settings != nil && e.Settings.Options["wsrep_cluster_address"] != ""
}

// Disagreement says, as a clause, which witness contradicts that the server serves; "" if none does.
func (e *Evidence) Disagreement() string {
	unit := e.manager()
	last := e.Log.Last()
	switch {
	case e.State() != Serving:
		return ""
	case unit.Kind == Systemd && unit.State == Activating:
		return fmt.Sprintf("systemd has not seen its start complete, and stops it at the timeout (the unit is activating%s)",
			prose.If(unit.Restarts > 0, ", after %s", prose.Count(unit.Restarts, "restart")))
	case unit.Kind == Systemd && unit.State == Deactivating:
		return "systemd is stopping it"
	case last.State == startlog.NonPrimary, last.State == startlog.Disconnected:
		return "its log ends outside a Primary Component"
	}
	return ""
}

// Witnesses names what could be asked about a running server, and what each said.
func (e *Evidence) Witnesses() (said []string) {
	if reply := e.facts().Reply; reply != nil && reply.State != "" {
		said = append(said, "reply: "+string(reply.State))
	}
	if unit := e.manager(); unit.Kind != "" {
		said = append(said, unit.Kind+": "+unit.State)
	}
	if e.Log.Last().State == startlog.Running {
		said = append(said, "log: started")
	}
	return said
}
