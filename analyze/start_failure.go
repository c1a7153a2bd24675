package analyze

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/parse"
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
		isForecast := n.Start.Error != "" && pageOf(n.System, n.Start.Error).ID == cmp.Or(status.Cause.Symptom, status.Cause.ID)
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
		e := n.Observed.evidence()
		if backup := n.Observed.Backup; backup != nil {
			e.Backup = backup.Cause.logged(n.System, backup.File)
			e.BackupError = startlog.Quote{Text: backup.Error, File: backup.File, Time: backup.End}
		}
		e.DamageStopsTransfers = n.hasFailedAsDonor()
		e.Node = n.Name
		e.Address = n.Identity.Address
		e.HasData = !n.Empty && !n.Observed.isDirectoryEmpty && n.Position.Bound != None
		return &e
	})
	return nodestate.Assess(evidence, hasOthers)
}

// diagnoseStarts reports each server that failed to start, is starting or is held.
func (c *Cluster) diagnoseStarts() {
	AssessServers(c.Nodes, c.Verdict.Provisional)
	manual := lists.Where(c.Findings, func(f Finding) bool { return f.Remedy != "" })
	for _, fix := range lists.Distinct(manual, func(f Finding) string { return f.Remedy }) {
		same := lists.Where(manual, func(f Finding) bool { return f.Remedy == fix })
		c.StartFailures = append(c.StartFailures, StartFailure{
			Nodes: lists.Map(same, func(f Finding) string { return f.Node }), Fix: fix,
			CanWait: same[0].OnlyBlocksStart, CanRetry: same[0].OnlyBlocksStart, BlocksJoiners: same[0].BlocksJoiners,
		})
	}
	failed := lists.Where(c.Nodes, func(n *Node) bool { return n.Status != nil && n.Status.Cause != nil })
	for _, n := range lists.Where(failed, c.wasDowngraded) {
		c.explainDowngrade(n)
	}
	failed = lists.Where(failed, func(n *Node) bool { return !c.adoptsCauseOfCheck(n) })
	for _, n := range lists.Where(failed, c.planRemovesCause) {
		n.Status.Cause.Fix, n.Status.Cause.Finding = "", c.relatedError(n).ID
		nodestate.DemoteIncidental(n.Status.Evidence)
	}
	for _, kind := range lists.Distinct(failed, failureKindOf) {
		c.reportFailure(lists.Where(failed, func(n *Node) bool { return failureKindOf(n) == kind }))
	}
	if !slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Lead != "" }) {
		c.reportFailedJoin()
	}
	c.askToCheckMounts()
	c.reportReplacedHistories()
	c.reportUnmountedVolumes()
	c.reportDisagreements()
	c.reportHealth()
	c.reportUnknownFacts()
	isUp := c.hasServerUp()
	for _, n := range c.Nodes {
		switch s := n.Status; {
		case s == nil || s.Cause != nil:
		case s.State == nodestate.Held:
			c.addLead("LWX011", s.Summary, "", Quote(n.Name, parse.Span{File: s.Holds[0].File}, s.Holds[0].Unit))
		case s.IsStuck():
			c.addLead("LWX022", s.Summary, "", Quote(n.Name, parse.Span{File: ".", Field: "server"}, n.Observed.stuck))
			c.Findings[len(c.Findings)-1].Impact.Harmless = "it concerns the server, not the data"
		case s.IsInProgress() && isUp, s.FollowsFailure(), s.IsStalled():
			c.addLead("LWX010", s.Summary, "", Quote(n.Name, parse.Span{File: n.Observed.history.Last().File}, string(s.State)))
		case len(s.Holds) > 0:
			var found Findings
			found.Add("LWX011", n.Name, Quote(n.Name, parse.Span{File: s.Holds[0].File}, s.Holds[0].Unit), "The server will not start at the next boot.")
			c.Findings = append(c.Findings, found.Found...)
		}
	}
}

// askToCheckMounts adds a step for the nodes that may have been analyzed without their real data.
func (c *Cluster) askToCheckMounts() {
	pointOf := func(n *Node) string { return n.Status.DoubtfulMount() }
	doubtful := lists.Where(c.Nodes, func(n *Node) bool { return pointOf(n) != "" })
	for _, point := range lists.Distinct(doubtful, pointOf) {
		same := lists.Where(doubtful, func(n *Node) bool { return pointOf(n) == point })
		c.StartFailures = append(c.StartFailures, StartFailure{
			Nodes: lists.Map(same, func(n *Node) string { return n.Name }), Task: "check the mount",
			Fix: "Unless the line of /etc/fstab for " + point + " is obsolete, mount that volume, and analyze again: it may have newer data.",
		})
	}
}

func (c *Cluster) reportUnknownFacts() {
	var found Findings
	for _, n := range c.Nodes {
		if n.Status != nil && len(n.Status.Unknown) > 0 {
			unknown := strings.Join(n.Status.Unknown, "; ")
			found.Add("LWX013", n.Name, Quote(n.Name, parse.Span{File: "."}, unknown), "These facts are unknown: %s.", unknown)
		}
	}
	c.Findings = append(c.Findings, found.Found...)
}

func (c *Cluster) hasServerUp() bool {
	return slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.Observed.IsUp() })
}

// adoptsCauseOfCheck reports whether a check of the files explains a node's failed start better than its log, and makes that the cause.
func (c *Cluster) adoptsCauseOfCheck(n *Node) bool {
	cause := n.Status.Cause
	isFounded := !cause.Probable || cause.Test != "" // by a line, or by a fact of the host
	isCertain := cause.Clause != "" && isFounded && cause.Fix != "" && cause.Node == n.Name
	quotesLog := func(f Finding) bool {
		return slices.ContainsFunc(f.Evidence, func(e Evidence) bool { return e.File == cause.File })
	}
	at := slices.IndexFunc(c.Findings, func(f Finding) bool { return f.Lead != "" && f.Node == n.Name && (quotesLog(f) || !isCertain) })
	if at >= 0 {
		cause.Finding = c.Findings[at].ID
		n.Status.ReplaceSummary(c.Findings[at].Lead, quotesLog(c.Findings[at]))
		if c.Findings[at].isError() { // a warning only reports the failure
			nodestate.DemoteIncidental(n.Status.Evidence)
		}
		if c.failsBesideRunningServers(n) {
			c.Findings[at].escalate()
		}
		c.reportRemainingCause(c.Findings[at], n)
	}
	return at >= 0
}

// reportRemainingCause adds the error for a failed start that a check only warns of. That warning stays one, because the node's files are intact.
func (c *Cluster) reportRemainingCause(warning Finding, n *Node) {
	if warning.isError() || n.Status.Cause.Fix == "" {
		return
	}

	var found Findings
	found.Add("LWX007", "", warning.Evidence, "The last start of %s failed: see %s.", n.Name, warning.ID)
	found.Found[0].Lead = warning.Lead
	found.Found[0].escalate()
	c.Findings = append(c.Findings, found.Found...)
}

// A failureKind is what nodes have in common if one sentence describes them.
type failureKind struct {
	id, clause, fix, lines string
	isWaiting              bool
}

func failureKindOf(n *Node) failureKind {
	s := n.Status
	return failureKind{s.Cause.ID, s.Cause.Clause, s.Cause.Fix, strings.Join(s.Lines, "\n"), s.State == nodestate.Waiting}
}

// planRemovesCause reports whether the checks of the files have found the same fault, so that the plans repair it.
func (c *Cluster) planRemovesCause(n *Node) bool {
	cause := n.Status.Cause
	isRefused := n.Start.Outcome != Clean && n.Start.Outcome != Unknown
	switch {
	case cause.ID == nodestate.UnknownCause && n.Status.FailedInTransfer() && c.hasServerUp():
		return false
	case isRefused && pageOf(n.System, n.Start.Error).ID == cmp.Or(cause.Symptom, cause.ID):
		return len(c.Plans) > 0
	case cause.Clause != "":
		return false
	case c.isRepairedByPlan(c.relatedError(n)):
		return true
	case !c.hasServerUp() && isRefused: // the files say more than a line without a cause
		return true
	}
	for _, other := range n.Start.Others { // Galera's first forecast is that of a bootstrap
		if isRefused && pageOf(n.System, other.Error).ID == cause.ID {
			return len(c.Plans) > 0
		}
	}
	return isRefused && c.relatedError(n).Node == n.Name
}

// isRepairedByPlan reports whether a step of the first plan removes a finding.
func (c *Cluster) isRepairedByPlan(f Finding) bool {
	return len(c.Plans) > 0 && slices.ContainsFunc(c.Plans[0].Proof.Handled, func(h FindingRef) bool { return h.ID == f.ID && h.Node == f.Node })
}

// relatedError returns the error in a node's files that the page about its failed start refers to, or an empty finding.
func (c *Cluster) relatedError(n *Node) Finding {
	return lists.First(c.Findings, func(f Finding) bool {
		return f.Node == n.Name && f.isError() && slices.Contains(n.Status.Cause.Related, f.ID)
	})
}

func (c *Cluster) reportFailure(nodes []*Node) {
	names, fix := lists.Map(nodes, func(n *Node) string { return n.Name }), nodes[0].Status.Cause.Fix
	causes := lists.Map(nodes, func(n *Node) *nodestate.Cause { return n.Status.Cause })
	c.addLead("LWX007", nodes[0].Status.Describe(names), fix, Gather(causes, func(x *nodestate.Cause) []Evidence {
		return Quote(x.Node, parse.Span{File: x.File, Offset: x.Offset}, cmp.Or(x.Quote, x.Clause))
	}))

	// Status 0 would tell a script that nothing keeps the servers from starting.
	if fix != "" || c.failsBesideRunningServers(nodes[0]) {
		c.Findings[len(c.Findings)-1].escalate()
	}
	if fix != "" {
		// What a peer shows can be wrong on either side.
		hosts := append(lists.Map(causes, func(x *nodestate.Cause) string { return x.Node }), names...)
		hosts = lists.Distinct(hosts, func(name string) string { return name })
		task := prose.If(causes[0].ID == nodestate.UnknownCause, "find the cause")

		// A log has the same error for both. Only the host tells them apart.
		if causes[0].ID == "disk-full" && nodes[0].Observed.Facts == nil {
			task = "free disk space or inodes (df -h, df -i)"
		}
		failure := StartFailure{
			Nodes: hosts, Fix: fix, Task: task, CanWait: !causes[0].MayHideData(), CanRetry: !causes[0].EndangersData(),
			AvoidedBy: prose.If(c.wasDowngraded(nodes[0]), planBeforeUpgrade),
		}
		c.StartFailures = append(c.StartFailures, c.withPeersOf(failure, causes[0]))
	}
}

// ReloadCertificates follows a fix beside running nodes (codership/galera galerautils/src/gu_asio.cpp, ssl_param_set).
const ReloadCertificates = " Then let each running node load its files, without a restart: SET GLOBAL wsrep_provider_options='socket.ssl_reload=1'"

// withPeersOf extends a failure to the members that may have its cause too, although they have not logged it.
func (c *Cluster) withPeersOf(f StartFailure, cause *nodestate.Cause) StartFailure {
	switch {
	case c.System != "galera" || !cause.IsSharedWithPeers():
	case c.hasServerUp():
		f.Fix += prose.If(cause.IsAboutCertificate(), ReloadCertificates)
	default:
		members := lists.Where(c.Nodes, func(n *Node) bool { return n.Member != "no" && n.BackupSet == nil || slices.Contains(f.Nodes, n.Name) })
		f.Nodes, f.BlocksJoiners = lists.Map(members, func(n *Node) string { return n.Name }), true
	}
	return f
}

// failsBesideRunningServers reports whether a failed start must give another exit status than a healthy cluster has.
func (c *Cluster) failsBesideRunningServers(n *Node) bool {
	return n.Status.Observed && c.hasServerUp()
}

// escalate makes the finding about a failed start an error, which changes no loss statement.
func (f *Finding) escalate() {
	if !f.isError() {
		f.Severity, f.Impact.Harmless = Error, "it concerns a start, not the data"
	}
}

func (c *Cluster) addLead(id, sentence, fix string, evidence []Evidence) {
	var found Findings
	found.Add(id, "", evidence, "%s", strings.TrimSpace(sentence+" "+fix))
	found.Found[0].Lead = sentence
	found.Found[0].Advice = fix
	c.Findings = append(c.Findings, found.Found...)
}

// reportFailedJoin reports what a donor or another member logged about the last join, if the joiner's own log was not provided.
func (c *Cluster) reportFailedJoin() {
	isSilentJoiner := func(n *Node) bool {
		return n.Position.Bound == None && n.Role != "arbitrator" && !n.Observed.IsAuxiliary && n.Observed.Last == nil
	}
	if !c.Verdict.Provisional && !slices.ContainsFunc(c.Nodes, isSilentJoiner) {
		return
	}
	report := func(n *Node, subject, file string, cause *Cause) {
		sentence := fmt.Sprintf("%s because %s (%s: \"%s\").", subject, cause.Clause, path.Base(file), cause.Quote)
		c.addLead("LWX007", sentence, cause.Fix, Quote(n.Name, parse.Span{File: file, Offset: cause.Offset}, cause.Quote))
		c.StartFailures = append(c.StartFailures, StartFailure{Nodes: []string{n.Name}, Fix: cause.Fix})
	}
	if n := lists.First(c.Nodes, func(n *Node) bool { return n.Observed.Backup != nil && n.Observed.Backup.Cause != nil }); n != nil {
		report(n, "The SST from "+n.Name+" failed", n.Observed.Backup.File, n.Observed.Backup.Cause)
	} else if n := lists.First(c.Nodes, func(n *Node) bool { return n.Observed.Last != nil && n.Observed.Last.PeerCause != nil }); n != nil {
		report(n, "A node could not join "+n.Name, n.Observed.Last.File, n.Observed.Last.PeerCause)
	}
}
