package analyze

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A StartFailure is a cause outside the data that will also end the next start.
type StartFailure struct {
	Nodes []string // on which the cause has to be removed
	Fix   string   // an imperative sentence
	Task  string   // what Fix is about, as in "find the cause"; "" for the removal of a known cause

	CanWait  bool // other nodes can recover without the fix: the cause suggests no data that the analysis has missed
	CanRetry bool // the cause itself does not make another start dangerous

	// BlocksJoiners says that a node which starts without the fix serves, and keeps the cause until its next start. No other node can join it.
	BlocksJoiners bool

	AvoidedBy string // the ID of a plan that needs no fix
}

// AssessServers sets the Status of the nodes of one cluster. hasOthers says that members without evidence may be up.
// Run calls it for every cluster; a family whose plans read the result calls it earlier.
func AssessServers(nodes []*Node, hasOthers bool) {
	markOutdated(nodes)
	for i, status := range statusesOf(nodes, hasOthers) {
		nodes[i].Status = status
	}
}

// FailingServers names the nodes of a stopped cluster whose next start is likely to fail like their last, whatever the plan.
func FailingServers(nodes []*Node) (names []string) {
	for i, status := range statusesOf(nodes, false) {
		n := nodes[i]
		if !status.FailsByItself() {
			continue
		}

		// The plans repair what the files themselves forecast.
		isForecast := n.Start.Error != "" && PageOf(n.System, n.Start.Error).ID == cmp.Or(status.Cause.Symptom, status.Cause.ID)
		if !isForecast {
			names = append(names, n.Name)
		}
	}
	return names
}

func statusesOf(nodes []*Node, hasOthers bool) []*nodestate.Status {
	evidence := lists.Map(nodes, func(n *Node) *nodestate.Evidence {
		if n.Successor(nodes) != nil { // the unit and the journal of its host are not about it
			return &nodestate.Evidence{Node: n.Name}
		}
		e := n.Observed.Evidence()
		if backup := n.Observed.Backup; backup != nil {
			e.Backup = backup.Cause.logged(n.System, backup.File)
			e.BackupError = startlog.Quote{Text: backup.Error, File: backup.File, Time: backup.End}
		}
		e.DamageStopsTransfers = n.hasFailedAsDonor()
		e.Node = n.Name
		e.Address = n.Identity.Address
		e.HasData = !n.Empty && !n.Observed.IsDirectoryEmpty && n.Position.Bound != None
		return &e
	})
	return nodestate.Assess(evidence, hasOthers)
}

// ReloadCertificates follows a fix beside running nodes (codership/galera galerautils/src/gu_asio.cpp, ssl_param_set).
const ReloadCertificates = " Then let each running node load its files, without a restart: SET GLOBAL wsrep_provider_options='socket.ssl_reload=1'"
