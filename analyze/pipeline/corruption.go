package pipeline

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// reportCorruption adds the finding for each running node, unless a check of its database has found the damage itself.
func reportCorruption(c *analyze.Cluster) {
	for _, n := range lists.Where(c.Nodes, (*analyze.Node).HasLoggedCorruption) {
		hasError := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Node == n.Name && f.IsError() })
		isReported := hasError && n.System == "cowsql" // only that family checks the database of a running server
		if n.Observed.IsUp() && !isReported {
			c.Findings = append(c.Findings, n.CorruptionFinding(c.Nodes))
		}
	}
}
