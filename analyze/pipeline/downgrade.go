package pipeline

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
)

// planBeforeUpgrade continues from the copy that Incus and LXD make before they change the schema.
const planBeforeUpgrade = "use-global.bak"

// wasDowngraded reports whether a single server has refused a schema that is newer than its program. n must have a cause.
func wasDowngraded(c *analyze.Cluster, n *analyze.Node) bool {
	return c.IsSingleServer() && n.Status.Cause.ID == "member-versions-differ" && strings.Contains(n.Status.Cause.Quote, "is more recent than expected")
}

// explainDowngrade replaces the words of the page about that line, which are for a cluster.
func explainDowngrade(c *analyze.Cluster, n *analyze.Node) {
	cause := n.Status.Cause
	cause.Clause, cause.Probable = "a newer version has upgraded its database", false
	cause.Fix = "Install that version again."
	if slices.ContainsFunc(c.Plans, func(p analyze.Plan) bool { return p.ID == planBeforeUpgrade }) {
		cause.Fix += " To keep the older version, add --plan " + planBeforeUpgrade + ": it gives up the changes since that copy was made."
	}
	n.Status.ReplaceSummary(n.Status.Describe([]string{n.Name}), true)
}
