package pipeline

import (
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/health"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// reportHealth gives an error to each server that its host shows unable to take writes, unless a diagnosis has done so.
func reportHealth(c *analyze.Cluster) {
	for _, n := range c.Nodes {
		if n.Observed.Facts == nil || n.Status == nil || n.Member == "no" || n.Role == "arbitrator" {
			continue
		}

		gaps := analyze.HealthEvidence(n)[0].Check().Fixable()
		if full := gaps.In(health.HasRoom); len(full) > 0 {
			reportFullDisk(c, n, full)
		} else if len(gaps) > 0 {
			reportNoService(c, n, gaps)
		}
	}
	reportNoWriter(c)
}

// reportNoWriter adds the error of a cluster in which every member is read-only.
func reportNoWriter(c *analyze.Cluster) {
	members := lists.Where(c.Nodes, func(n *analyze.Node) bool {
		return n.Member != "no" && n.Role != "arbitrator" && !n.Observed.IsAuxiliary
	})
	gaps := health.Cluster{Members: analyze.HealthEvidence(members...), Absent: c.Verdict.Missing}.CheckWriter()
	if len(gaps) == 0 {
		return
	}

	// A member that is up, and was not collected, may be the writer.
	size, _ := strconv.Atoi(members[0].Observed.Facts.Reply.Values["wsrep_cluster_size"]) // each has replied
	if size > len(lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Running })) {
		return
	}

	evidence := analyze.Gather(members, func(n *analyze.Node) []analyze.Evidence {
		return analyze.Quote(n.Name, parse.Span{File: ".", Field: "server"}, "it refuses writes")
	})
	rejects := slices.ContainsFunc(members, func(n *analyze.Node) bool { return n.Observed.Facts.Reply.RejectsQueries })
	addLead(c, "LWX025", "Every member is read-only"+prose.If(rejects, ", or rejects queries")+".", gaps[0].Fix, evidence)
	c.Findings[len(c.Findings)-1].Impact.Harmless = "it concerns the servers, not the data"
}

func reportFullDisk(c *analyze.Cluster, n *analyze.Node, full health.Gaps) {
	// Galera's plans compute the space for each start themselves.
	isInPlan := n.System == "galera" && !n.Observed.IsUp()
	isExpelled := n.Observed.History.WasVotedOut()
	if isInPlan && !isExpelled || n.Status.Cause.IsAboutSpace() {
		return
	}

	evidence := analyze.Quote(n.Name, parse.Span{File: ".", Field: "free space"}, full.String())
	f := addServerError(c, "LWX024", n, evidence, full.About(n.Name)+". Writes fail or wait as soon as a file has to grow.")
	f.Lead = full.String() + "."
	if isInPlan { // its log blames a missing table or row
		f.Lead = full.String() + ", which may be why a write failed there and the others voted it out."
		return
	}

	// A start does not help without room. A plan without steps gets the fix as its only one.
	if hasSteps(c) {
		c.StartFailures = append(c.StartFailures, analyze.StartFailure{Nodes: []string{n.Name}, Fix: full[0].Fix, Task: "free disk space", CanWait: true})
	}
}

func reportNoService(c *analyze.Cluster, n *analyze.Node, gaps health.Gaps) {
	// Missing members, or the errors that a plan repairs, explain more, and already give a status other than 0.
	isRepaired := hasSteps(c) && slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.IsError() && !f.IsOfHealth })
	hasRemedy := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Node == n.Name && f.IsError() && f.Remedy != "" })
	if c.Verdict.Provisional || isRepaired || hasRemedy || n.Status.Cause != nil {
		return
	}

	evidence := analyze.Quote(n.Name, parse.Span{File: ".", Field: "server"}, gaps.String())
	f := addServerError(c, "LWX025", n, evidence, gaps.About(n.Name)+".")
	if closed := gaps.In(health.TakesQueries, health.IsInService); len(closed) > 0 { // its status does not show that
		f.Lead = closed.String() + "."
	}
}

func hasSteps(c *analyze.Cluster) bool { return len(c.Plans) > 0 && len(c.Plans[0].Commands) > 0 }

func addServerError(c *analyze.Cluster, id string, n *analyze.Node, evidence []analyze.Evidence, detail string) *analyze.Finding {
	var found analyze.Findings
	found.Add(id, n.Name, evidence, "%s", detail)
	found.Found[0].Impact.Harmless = "it concerns the server, not the data"
	found.Found[0].IsOfHealth = true

	c.Findings = append(c.Findings, found.Found...)
	return &c.Findings[len(c.Findings)-1]
}
