package analyze

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/health"
	"github.com/lastwrite/lastwrite/parse"
)

// HealthEvidence returns the nodes of one cluster as the rule for "healthy" and "confirmed" sees them.
func HealthEvidence(nodes ...*Node) []health.Member {
	return lists.Map(nodes, func(n *Node) health.Member {
		e := n.Observed.evidence()
		e.Node = n.Name
		return health.Member{
			Evidence: e, Family: n.System, IsFarBehind: n.Observed.IsFarBehind,
			ServesApart: n.ServesApart(nodes), HasLoggedCorruption: n.HasLoggedCorruption(),
		}
	})
}

// reportHealth gives an error to each server that its host shows unable to take writes, unless a diagnosis has done so.
func (c *Cluster) reportHealth() {
	for _, n := range c.Nodes {
		if n.Observed.Facts == nil || n.Status == nil || n.Member == "no" || n.Role == "arbitrator" {
			continue
		}

		gaps := HealthEvidence(n)[0].Check().Fixable()
		if full := gaps.In(health.HasRoom); len(full) > 0 {
			c.reportFullDisk(n, full)
		} else if len(gaps) > 0 {
			c.reportNoService(n, gaps)
		}
	}
}

func (c *Cluster) reportFullDisk(n *Node, full health.Gaps) {
	// Galera's plans compute the space for each start themselves.
	isInPlan := n.System == "galera" && !n.Observed.IsUp()
	if isInPlan || n.Status.Cause.IsAboutSpace() {
		return
	}

	evidence := Quote(n.Name, parse.Span{File: ".", Field: "free space"}, full.String())
	f := c.addServerError("LWX024", n, evidence, full.About(n.Name)+". Writes fail or wait as soon as a file has to grow.")
	f.Lead = full.String() + "."

	// A start does not help without room. A plan without steps gets the fix as its only one.
	if c.hasSteps() {
		c.StartFailures = append(c.StartFailures, StartFailure{Nodes: []string{n.Name}, Fix: full[0].Fix, Task: "free disk space", CanWait: true})
	}
}

func (c *Cluster) reportNoService(n *Node, gaps health.Gaps) {
	// Missing members, or the errors that a plan repairs, explain more, and already give a status other than 0.
	isRepaired := c.hasSteps() && slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.isError() && !f.IsOfHealth })
	hasRemedy := slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Node == n.Name && f.isError() && f.Remedy != "" })
	if c.Verdict.Provisional || isRepaired || hasRemedy || n.Status.Cause != nil {
		return
	}

	evidence := Quote(n.Name, parse.Span{File: ".", Field: "server"}, gaps.String())
	c.addServerError("LWX025", n, evidence, gaps.About(n.Name)+".")
}

func (c *Cluster) hasSteps() bool { return len(c.Plans) > 0 && len(c.Plans[0].Commands) > 0 }

func (c *Cluster) addServerError(id string, n *Node, evidence []Evidence, detail string) *Finding {
	var found Findings
	found.Add(id, n.Name, evidence, "%s", detail)
	found.Found[0].Impact.Harmless = "it concerns the server, not the data"
	found.Found[0].IsOfHealth = true

	c.Findings = append(c.Findings, found.Found...)
	return &c.Findings[len(c.Findings)-1]
}
