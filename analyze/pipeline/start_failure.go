package pipeline

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// diagnoseStarts reports each server that failed to start, is starting or is held.
func diagnoseStarts(c *analyze.Cluster) {
	analyze.AssessServers(c.Nodes, c.Verdict.Provisional)
	manual := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Remedy != "" })
	for _, fix := range lists.Distinct(manual, func(f analyze.Finding) string { return f.Remedy }) {
		same := lists.Where(manual, func(f analyze.Finding) bool { return f.Remedy == fix })
		c.StartFailures = append(c.StartFailures, analyze.StartFailure{
			Nodes: lists.Map(same, func(f analyze.Finding) string { return f.Node }), Fix: fix,
			CanWait: same[0].OnlyBlocksStart, CanRetry: same[0].OnlyBlocksStart, BlocksJoiners: same[0].BlocksJoiners,
		})
	}
	failed := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Status != nil && n.Status.Cause != nil })
	for _, n := range lists.Where(failed, func(n *analyze.Node) bool { return wasDowngraded(c, n) }) {
		explainDowngrade(c, n)
	}
	failed = lists.Where(failed, func(n *analyze.Node) bool { return !adoptsCauseOfCheck(c, n) })
	for _, n := range lists.Where(failed, func(n *analyze.Node) bool { return planRemovesCause(c, n) }) {
		n.Status.Cause.Fix, n.Status.Cause.Finding = "", cmp.Or(relatedError(c, n).ID, faultBehindCrash(c, n).ID)
		nodestate.DemoteIncidental(n.Status.Evidence)
	}
	for _, kind := range lists.Distinct(failed, failureKindOf) {
		reportFailure(c, lists.Where(failed, func(n *analyze.Node) bool { return failureKindOf(n) == kind }))
	}
	if !slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Lead != "" }) {
		reportFailedJoin(c)
	}
	askToCheckMounts(c)
	c.ReportReplacedHistories()
	reportUnmountedVolumes(c)
	reportDisagreements(c)
	reportHealth(c)
	reportUnknownFacts(c)
	isUp := hasServerUp(c)
	for _, n := range c.Nodes {
		switch s := n.Status; {
		case s == nil || s.Cause != nil:
		case n.Observed.IsOutdated:
			addLead(c, "LWX028", s.Summary, "", analyze.Quote(n.Name, parse.Span{File: ".", Field: "server"}, string(s.State)))
		case s.State == nodestate.Held:
			addLead(c, "LWX011", s.Summary, "", analyze.Quote(n.Name, parse.Span{File: s.Holds[0].File}, s.Holds[0].Unit))
		case s.IsStuck():
			addLead(c, "LWX022", s.Summary, "", analyze.Quote(n.Name, parse.Span{File: ".", Field: "server"}, n.Observed.Stuck))
			c.Findings[len(c.Findings)-1].Impact.Harmless = "it concerns the server, not the data"
		case s.IsInProgress() && isUp, s.FollowsFailure(), s.IsStalled():
			addLead(c, "LWX010", s.Summary, "", analyze.Quote(n.Name, parse.Span{File: n.Observed.History.Last().File}, string(s.State)))
		case len(s.Holds) > 0:
			var found analyze.Findings
			found.Add("LWX011", n.Name, analyze.Quote(n.Name, parse.Span{File: s.Holds[0].File}, s.Holds[0].Unit), "The server will not start at the next boot.")
			c.Findings = append(c.Findings, found.Found...)
		}
	}
}

// askToCheckMounts adds a step for the nodes that may have been analyzed without their real data.
func askToCheckMounts(c *analyze.Cluster) {
	pointOf := func(n *analyze.Node) string { return n.Status.DoubtfulMount() }
	doubtful := lists.Where(c.Nodes, func(n *analyze.Node) bool { return pointOf(n) != "" })
	for _, point := range lists.Distinct(doubtful, pointOf) {
		same := lists.Where(doubtful, func(n *analyze.Node) bool { return pointOf(n) == point })
		c.StartFailures = append(c.StartFailures, analyze.StartFailure{
			Nodes: lists.Map(same, func(n *analyze.Node) string { return n.Name }), Task: "check the mount",
			Fix: "Unless the line of /etc/fstab for " + point + " is obsolete, mount that volume, and analyze again: it may have newer data.",
		})
	}
}

func reportUnknownFacts(c *analyze.Cluster) {
	var found analyze.Findings
	for _, n := range c.Nodes {
		if n.Status != nil && len(n.Status.Unknown) > 0 {
			unknown := strings.Join(n.Status.Unknown, "; ")
			found.Add("LWX013", n.Name, analyze.Quote(n.Name, parse.Span{File: "."}, unknown), "These facts are unknown: %s.", unknown)
		}
	}
	c.Findings = append(c.Findings, found.Found...)
}

func hasServerUp(c *analyze.Cluster) bool {
	return slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.IsUp() })
}

// adoptsCauseOfCheck reports whether a check of the files explains a node's failed start better than its log, and makes that the cause.
func adoptsCauseOfCheck(c *analyze.Cluster, n *analyze.Node) bool {
	cause := n.Status.Cause
	isFounded := !cause.Probable || cause.Test != "" // by a line, or by a fact of the host
	isCertain := cause.Clause != "" && isFounded && cause.Fix != "" && cause.Node == n.Name
	quotesLog := func(f analyze.Finding) bool {
		return slices.ContainsFunc(f.Evidence, func(e analyze.Evidence) bool { return e.File == cause.File })
	}
	at := slices.IndexFunc(c.Findings, func(f analyze.Finding) bool { return f.Lead != "" && f.Node == n.Name && (quotesLog(f) || !isCertain) })
	if at >= 0 {
		cause.Finding = c.Findings[at].ID
		n.Status.ReplaceSummary(c.Findings[at].Lead, quotesLog(c.Findings[at]))
		if c.Findings[at].IsError() { // a warning only reports the failure
			nodestate.DemoteIncidental(n.Status.Evidence)
		}
		if failsBesideRunningServers(c, n) {
			escalate(&c.Findings[at])
		}
		reportRemainingCause(c, c.Findings[at], n)
	}
	return at >= 0
}

// reportRemainingCause adds the error for a failed start that a check only warns of. That warning stays one, because the node's files are intact.
func reportRemainingCause(c *analyze.Cluster, warning analyze.Finding, n *analyze.Node) {
	if warning.IsError() || n.Status.Cause.Fix == "" {
		return
	}

	var found analyze.Findings
	found.Add("LWX007", "", warning.Evidence, "The last start of %s failed: see %s.", n.Name, warning.ID)
	found.Found[0].Lead = warning.Lead
	escalate(&found.Found[0])
	c.Findings = append(c.Findings, found.Found...)
}

// A failureKind is what nodes have in common if one sentence describes them.
type failureKind struct {
	id, clause, fix, lines string
	isWaiting              bool
}

func failureKindOf(n *analyze.Node) failureKind {
	s := n.Status
	return failureKind{s.Cause.ID, s.Cause.Clause, s.Cause.Fix, strings.Join(s.Lines, "\n"), s.State == nodestate.Waiting}
}

// planRemovesCause reports whether the checks of the files have found the same fault, so that the plans repair it.
func planRemovesCause(c *analyze.Cluster, n *analyze.Node) bool {
	cause := n.Status.Cause
	isRefused := n.Start.Outcome != analyze.Clean && n.Start.Outcome != analyze.Unknown
	switch {
	case cause.ID == nodestate.UnknownCause && n.Status.FailedInTransfer() && hasServerUp(c):
		return false
	case isRefused && analyze.PageOf(n.System, n.Start.Error).ID == cmp.Or(cause.Symptom, cause.ID):
		return len(c.Plans) > 0
	case cause.Clause != "":
		return false
	case isRepairedByPlan(c, relatedError(c, n)), faultBehindCrash(c, n).ID != "":
		return true
	case !hasServerUp(c) && isRefused: // the files say more than a line without a cause
		return true
	}
	for _, other := range n.Start.Others { // Galera's first forecast is that of a bootstrap
		if isRefused && analyze.PageOf(n.System, other.Error).ID == cause.ID {
			return len(c.Plans) > 0
		}
	}
	return isRefused && relatedError(c, n).Node == n.Name
}

// faultBehindCrash returns the error in a node's own files that explains a start without a known cause, or an empty finding.
// Only a server that has ended by itself counts: no file makes the kernel or systemd end it.
func faultBehindCrash(c *analyze.Cluster, n *analyze.Node) analyze.Finding {
	s := n.Status
	wasEnded := s.EndedBy != startlog.Server && s.EndedBy != ""
	if s.Cause.ID != nodestate.UnknownCause || wasEnded || s.FailedInTransfer() || len(c.Plans) == 0 {
		return analyze.Finding{}
	}
	return lists.First(c.Findings, func(f analyze.Finding) bool {
		return f.Node == n.Name && f.IsError() && f.Impact.Harmless == "" && c.Plans[0].Handles(f)
	})
}

// isRepairedByPlan reports whether a step of the first plan removes a finding.
func isRepairedByPlan(c *analyze.Cluster, f analyze.Finding) bool {
	return len(c.Plans) > 0 && slices.ContainsFunc(c.Plans[0].Proof.Handled, func(h analyze.FindingRef) bool { return h.ID == f.ID && h.Node == f.Node })
}

// relatedError returns the error in a node's files that the page about its failed start refers to, or an empty finding.
func relatedError(c *analyze.Cluster, n *analyze.Node) analyze.Finding {
	return lists.First(c.Findings, func(f analyze.Finding) bool {
		return f.Node == n.Name && f.IsError() && slices.Contains(n.Status.Cause.Related, f.ID)
	})
}

func reportFailure(c *analyze.Cluster, nodes []*analyze.Node) {
	names, fix := lists.Map(nodes, func(n *analyze.Node) string { return n.Name }), nodes[0].Status.Cause.Fix
	causes := lists.Map(nodes, func(n *analyze.Node) *nodestate.Cause { return n.Status.Cause })
	addLead(c, "LWX007", nodes[0].Status.Describe(names), fix, analyze.Gather(causes, func(x *nodestate.Cause) []analyze.Evidence {
		return analyze.Quote(x.Node, parse.Span{File: x.File, Offset: x.Offset}, cmp.Or(x.Quote, x.Clause))
	}))

	// Status 0 would tell a script that nothing keeps the servers from starting.
	if fix != "" || failsBesideRunningServers(c, nodes[0]) {
		escalate(&c.Findings[len(c.Findings)-1])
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
		failure := analyze.StartFailure{
			Nodes: hosts, Fix: fix, Task: task, CanWait: !causes[0].MayHideData(), CanRetry: !causes[0].EndangersData(),
			AvoidedBy: prose.If(wasDowngraded(c, nodes[0]), planBeforeUpgrade),
		}
		c.StartFailures = append(c.StartFailures, withPeersOf(c, failure, causes[0]))
	}
}

// withPeersOf extends a failure to the members that may have its cause too, although they have not logged it.
func withPeersOf(c *analyze.Cluster, f analyze.StartFailure, cause *nodestate.Cause) analyze.StartFailure {
	switch {
	case c.System != "galera" || !cause.IsSharedWithPeers():
	case hasServerUp(c):
		f.Fix += prose.If(cause.IsAboutCertificate(), analyze.ReloadCertificates)
	default:
		members := lists.Where(c.Nodes, func(n *analyze.Node) bool {
			return n.Member != "no" && n.BackupSet == nil || slices.Contains(f.Nodes, n.Name)
		})
		f.Nodes, f.BlocksJoiners = lists.Map(members, func(n *analyze.Node) string { return n.Name }), true
	}
	return f
}

// failsBesideRunningServers reports whether a failed start must give another exit status than a healthy cluster has.
func failsBesideRunningServers(c *analyze.Cluster, n *analyze.Node) bool {
	return n.Status.Observed && hasServerUp(c)
}

// escalate makes the finding about a failed start an error, which changes no loss statement.
func escalate(f *analyze.Finding) {
	if !f.IsError() {
		f.Severity, f.Impact.Harmless = analyze.Error, "it concerns a start, not the data"
	}
}

func addLead(c *analyze.Cluster, id, sentence, fix string, evidence []analyze.Evidence) {
	var found analyze.Findings
	found.Add(id, "", evidence, "%s", strings.TrimSpace(sentence+" "+fix))
	found.Found[0].Lead = sentence
	found.Found[0].Advice = fix
	c.Findings = append(c.Findings, found.Found...)
}

// reportFailedJoin reports what a donor or another member logged about the last join, if the joiner's own log was not provided.
func reportFailedJoin(c *analyze.Cluster) {
	isSilentJoiner := func(n *analyze.Node) bool {
		return n.Position.Bound == analyze.None && n.Role != "arbitrator" && !n.Observed.IsAuxiliary && n.Observed.Last == nil
	}
	if !c.Verdict.Provisional && !slices.ContainsFunc(c.Nodes, isSilentJoiner) {
		return
	}
	report := func(n *analyze.Node, subject, file string, cause *analyze.Cause) {
		sentence := fmt.Sprintf("%s because %s (%s: \"%s\").", subject, cause.Clause, path.Base(file), cause.Quote)
		addLead(c, "LWX007", sentence, cause.Fix, analyze.Quote(n.Name, parse.Span{File: file, Offset: cause.Offset}, cause.Quote))
		c.StartFailures = append(c.StartFailures, analyze.StartFailure{Nodes: []string{n.Name}, Fix: cause.Fix})
	}
	if n := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Backup != nil && n.Observed.Backup.Cause != nil }); n != nil {
		report(n, "The SST from "+n.Name+" failed", n.Observed.Backup.File, n.Observed.Backup.Cause)
	} else if n := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Last != nil && n.Observed.Last.PeerCause != nil }); n != nil {
		report(n, "A node could not join "+n.Name, n.Observed.Last.File, n.Observed.Last.PeerCause)
	}
}
