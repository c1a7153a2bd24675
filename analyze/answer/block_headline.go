package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// headlineCells is the length up to which a headline names nodes. It then fits a line of a terminal.
const headlineCells = 80

// blockHeadline returns the news. It never abridges an instruction: those follow in full.
func blockHeadline(c *analyze.Cluster) (string, analyze.Tone) {
	a := &c.Answer
	switch {
	case len(a.Parts.ToClose) > 0:
		return closingHeadline(a.Parts.ToClose), analyze.ToneFailed
	case c.Incident != nil && c.Incident.Recovery != nil:
		return recoveryHeadline(c)
	case c.FromText && hasError(c):
		return "The text shows a failure, but not the state of the data.", analyze.ToneFailed
	case c.FromText:
		return "The text does not show enough for a plan.", analyze.ToneDoubt
	case c.Unread != nil:
		return "Some files could not be read, so there is no plan yet.", analyze.ToneDoubt
	case a.Kind == analyze.Choose && isSplitBrain(c):
		return "Split brain: choose the side to keep.", analyze.ToneFailed
	case a.Kind == analyze.Choose:
		return "The recovery needs your decision.", analyze.ToneDoubt
	case a.Kind == analyze.Restore:
		return "These files are not enough to recover.", analyze.ToneFailed
	case a.Kind == analyze.Wait:
		return waitHeadline(c)
	case isHealthy(c) && slices.ContainsFunc(c.Findings, isRestartFault):
		return subject(c) + " serves, but would not come back safely after a power cut.", analyze.ToneFailed
	case isIntactServer(c):
		return "The server was stopped cleanly, and no fault was found.", analyze.ToneSound
	case isHealthy(c):
		return subject(c) + " is healthy.", analyze.ToneSound
	}
	return planHeadline(c)
}

func recoveryHeadline(c *analyze.Cluster) (string, analyze.Tone) {
	switch r := c.Incident.Recovery; {
	case r.PositionsOnly:
		return "The service is back, but its data was not compared.", analyze.ToneDoubt
	case r.Unseen != "":
		return "The data is back, but the service was not fully checked.", analyze.ToneDoubt
	case !r.Confirmed:
		return "The recovery is not confirmed.", analyze.ToneFailed
	case lossTone(c) == analyze.ToneFailed || c.Answer.Loses.Entries > 0:
		return "The recovery is confirmed, but data was lost.", analyze.ToneFailed
	}
	return "The recovery is confirmed.", analyze.ToneSound
}

func waitHeadline(c *analyze.Cluster) (string, analyze.Tone) {
	failed := names(c, hasFailed)
	joining := names(c, func(n *analyze.Node) bool { return n.Status.IsInProgress() })

	running := names(c, isUp)

	switch {
	case slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.IsOutdated }):
		return "The cluster changed while it was read: collect again.", analyze.ToneDoubt
	case len(failed) > 0 && slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Status.IsDoomed() }):
		return naming(c, failed, " cannot start until the cause is fixed."), analyze.ToneFailed
	case len(failed) > 0:
		return naming(c, failed, " failed, and there is no plan yet."), analyze.ToneFailed
	case len(c.Answer.WaitsFor) > 0 && len(startedNodes(&c.Answer)) > 0:
		return "Look for the data of the missing members before you start the rest.", analyze.ToneDoubt
	case len(c.Answer.WaitsFor) > 0:
		return "Not all members were analyzed, so there is no plan yet.", analyze.ToneDoubt
	case len(joining) > 0:
		hasFailedBefore := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Status.IsInProgress() && n.Status.FollowsFailure() })
		rest := prose.Either(hasFailedBefore, " starting again, after a failure.", " still starting.")
		return naming(c, joining, prose.Verb(len(joining), " is", " are")+rest), analyze.ToneDoubt
	case len(running) == len(c.Nodes) && hasError(c):
		return runningHeadline(c, running, "", analyze.ToneFailed)
	case HasSteps(c):
		return "A plan needs more evidence first.", analyze.ToneDoubt
	case hasError(c) && !slices.ContainsFunc(c.Nodes, hasDataFiles):
		return "The input shows a fault, but a plan needs the data files.", analyze.ToneFailed
	}
	return "There is no safe plan yet.", analyze.ToneDoubt
}

// planHeadline says what the steps achieve, and whether data is lost.
func planHeadline(c *analyze.Cluster) (string, analyze.Tone) {
	running, failed, started := names(c, isUp), names(c, hasFailed), startedNodes(&c.Answer)
	members := names(c, func(n *analyze.Node) bool { return isUp(n) && !n.Observed.ServesAlone() })
	restartsMember := slices.ContainsFunc(started, func(name string) bool { return slices.Contains(members, name) })
	inSteps := prose.If(lastStep(&c.Answer) > 0, " in %s", prose.Count(lastStep(&c.Answer), "step"))
	cost, tone := costOf(c), planTone(c)

	switch {
	case len(c.Plans) > 0 && c.Plans[0].Restored && backupOf(c).Damage != "":
		return "The backup is damaged, so a restore loses data.", analyze.ToneFailed
	case len(c.Plans) > 0 && c.Plans[0].Restored && !backupOf(c).IsDeep:
		return "The steps restore a backup whose pages were not checked.", analyze.ToneDoubt
	case len(c.Plans) > 0 && c.Plans[0].Restored:
		return subject(c) + " can be restored " + restoredPoint(c) + cost + ".", tone
	case len(c.Plans) > 0 && c.Plans[0].Proof.Strategy == "salvage":
		return "No server can start on these files, but their readable data can be saved.", analyze.ToneFailed
	case len(c.Plans) > 0 && c.Plans[0].Base != "" && !slices.ContainsFunc(c.Nodes, hasDataFiles):
		return naming(c, []string{c.Plans[0].Base}, " has the highest position, but no data files were checked."), analyze.ToneDoubt
	case len(c.MayServe) > 0:
		return "Check whether the cluster still serves, before you repair it.", tone
	case len(running) > 0 && len(started) == 0:
		return runningHeadline(c, running, cost, tone)
	case len(failed) > 0 && cost == "" && len(started) > len(failed):
		return naming(c, failed, " failed, and the cluster can be restarted"+inSteps+"."), tone
	case len(failed) > 0 && cost == "":
		return naming(c, failed, " failed, and can be brought back"+inSteps+"."), tone
	case len(members) > 0 && !restartsMember:
		return naming(c, started, " can be brought back"+inSteps+cost+"."), tone
	case cost != "":
		return subject(c) + " can be recovered" + cost + ".", tone
	case c.Answer.Kind == analyze.Repair:
		return subject(c) + " can be repaired" + inSteps + ".", tone
	case replacesData(c):
		return subject(c) + " can be recovered" + inSteps + ", by replacing the data of some nodes.", tone
	case len(started) > 1 && startsUnchanged(c):
		return "The nodes can be started as they are.", tone
	}
	return subject(c) + " can be restarted" + inSteps + ".", tone
}

// costOf continues a headline with the loss. A condition of "Nothing is lost" is left to the loss statement.
func costOf(c *analyze.Cluster) string {
	switch tone := lossTone(c); {
	case tone == analyze.ToneFailed:
		return ", but data is lost"
	case tone == analyze.ToneDoubt && c.Answer.Loses.Upgraded().Kind != analyze.LosesNothing:
		return ", but data may be lost"
	}
	return ""
}

// planTone is green only if nothing is lost, and no fault needs the operator.
func planTone(c *analyze.Cluster) analyze.Tone {
	hasLead := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Lead != "" })
	switch tone := lossTone(c); {
	case tone == analyze.ToneFailed, slices.ContainsFunc(c.Nodes, hasFailed):
		return analyze.ToneFailed
	case tone == analyze.ToneSound && !hasLead && len(referrals(c)) == 0:
		return analyze.ToneSound
	}
	return analyze.ToneDoubt
}

// restoredPoint follows "restored".
func restoredPoint(c *analyze.Cluster) string {
	if r := c.Plans[0].Restore; r != nil && r.Time != "" {
		return "to " + r.Time
	}
	return "from a backup"
}

// backupOf returns the backup that the first plan restores. It is empty if nothing has verified it.
func backupOf(c *analyze.Cluster) analyze.BackupSet {
	for _, n := range c.Nodes {
		if n.Name == c.Plans[0].Base && n.BackupSet != nil {
			return *n.BackupSet
		}
	}
	return analyze.BackupSet{}
}

// startsUnchanged reports whether the plan is a normal start of a Raft cluster, which no node has to lead.
func startsUnchanged(c *analyze.Cluster) bool {
	isPlain := c.Answer.Kind == analyze.Fine || c.Answer.Kind == analyze.Begin
	if !isPlain || c.System != "cowsql" || hasError(c) {
		return false
	}

	all := commandsOf(&c.Answer)
	hasTasks := slices.ContainsFunc(all, func(x analyze.Command) bool { return x.Task() != "" })
	hasOrder := len(lists.Where(all, startsServer)) > 1
	return !hasTasks && !hasOrder && len(c.Answer.Parts.First)+len(c.Answer.Never) == 0
}

func startsServer(x analyze.Command) bool { return x.Work != nil && x.Server() >= analyze.Starts }

// runningHeadline is for servers that run and are not known to be healthy, so it is never green.
func runningHeadline(c *analyze.Cluster, running []string, cost string, tone analyze.Tone) (string, analyze.Tone) {
	state := naming(c, running, prose.Verb(len(running), " is", " are")+" running")
	if len(running) < len(c.Nodes) && !c.IsSingleServer() {
		state = prose.Number(uint64(len(running))) + " of " + prose.Count(len(c.Nodes), "node") + prose.Verb(len(running), " is", " are") + " running"
	}

	stalled := names(c, func(n *analyze.Node) bool { return n.Status != nil && n.Status.State == nodestate.Stalled })
	desynced := names(c, func(n *analyze.Node) bool { return len(analyze.HealthEvidence(n)[0].CheckSync()) > 0 })

	switch {
	case len(stalled) > 0: // writes wait now, which is more urgent than an earlier loss
		return naming(c, stalled, prose.Verb(len(stalled), " is", " are")+" running, but cannot commit."), analyze.ToneFailed
	case len(desynced) > 0 && !hasError(c):
		return naming(c, desynced, prose.Verb(len(desynced), " is", " are")+" desynced, and behind the other nodes."), analyze.ToneDoubt
	case tone == analyze.ToneFailed && cost != "":
		return state + cost + ".", tone
	case tone == analyze.ToneFailed, hasError(c), slices.ContainsFunc(c.Nodes, isStuck):
		return state + ", but there is a fault.", analyze.ToneFailed
	case cost != "":
		return state + cost + ".", analyze.ToneDoubt
	}
	return state + ", but not confirmed as healthy.", analyze.ToneDoubt
}

// naming begins a headline with some nodes, or with their number if the line would be too long.
func naming(c *analyze.Cluster, nodes []string, rest string) string {
	const mostNames = 3
	text := prose.Join(lists.Map(nodes, prose.Name)) + rest

	switch {
	case c.IsSingleServer() && len(nodes) == 1:
		return "The server" + rest
	case len(nodes) > 2 && len(nodes) == len(c.Nodes):
		return "All " + prose.Count(len(nodes), "node") + rest
	case len(nodes) > mostNames, len(text) > headlineCells:
		return prose.Count(len(nodes), "node") + rest
	}
	return text
}

func subject(c *analyze.Cluster) string {
	isRestoreOfServer := len(c.Plans) > 0 && c.Plans[0].Restore != nil && !c.Plans[0].Restore.IsCluster
	return prose.Either(c.IsSingleServer() || c.ShowsNoCluster || isRestoreOfServer, "The server", "The cluster")
}

// isHealthy reports whether servers run, and the analysis has found nothing to recover.
func isHealthy(c *analyze.Cluster) bool {
	return c.Answer.Kind == analyze.Fine && slices.ContainsFunc(c.Nodes, isUp)
}

// isSplitBrain reports whether a finding proves writes on two sides. Different histories alone do not.
func isSplitBrain(c *analyze.Cluster) bool {
	return len(c.Sides) > 0 || slices.ContainsFunc(c.Answer.Parts.Causes, func(x analyze.CausePart) bool { return x.IsNews && len(x.Findings) > 0 })
}

func hasDataFiles(n *analyze.Node) bool { return !n.IsExcerpt }

func isUp(n *analyze.Node) bool { return n.Running || n.Observed.IsUp() }

// hasFailed reports whether the last start of a server failed, or the present one will.
func hasFailed(n *analyze.Node) bool {
	s := n.Status
	return s != nil && (s.State == nodestate.Failed || s.State == nodestate.Restarting || s.IsDoomed())
}

// isStuck reports whether a server runs, and is known not to serve.
func isStuck(n *analyze.Node) bool {
	return n.Status != nil && n.Status.Service == nodestate.DoesNotServe
}

func hasError(c *analyze.Cluster) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error })
}

func replacesData(c *analyze.Cluster) bool {
	return len(c.Plans) > 0 && slices.ContainsFunc(c.Plans[0].Fates, func(f analyze.NodeFate) bool { return f.Fate.IsReplaced() })
}

func names(c *analyze.Cluster, is func(*analyze.Node) bool) []string {
	return lists.Map(lists.Where(c.Nodes, is), func(n *analyze.Node) string { return n.Name })
}

// startedNodes returns the nodes whose servers the answer starts.
func startedNodes(a *analyze.Answer) []string {
	starts := lists.Where(commandsOf(a), startsServer)
	nodes := analyze.Gather(starts, func(x analyze.Command) []string { return x.Hosts() })
	slices.SortFunc(nodes, strings.Compare)
	return slices.Compact(nodes)
}

func lastStep(a *analyze.Answer) (last int) {
	for _, s := range phrase.AnswerSteps(a) {
		last = max(last, s.Number)
	}
	return last
}
