package galera

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// judgePlainRemnants answers for logs and listings of which none shows Galera. They have no
// position and no bootstrap, so the answer is the cause of a failure and a request for the files.
func judgePlainRemnants(nodes []*remnant) analyze.Cluster {
	c := analyze.Cluster{System: "galera", ShowsNoCluster: true}
	c.Verdict.Reason = "The input shows no replication, so there is nothing to compare."
	setPlainProducts(&c, nodes)

	var moments []analyze.Moment
	for _, r := range nodes {
		c.Nodes = append(c.Nodes, r.node)
		c.Findings = append(c.Findings, r.Found...)
		moments = append(moments, r.moments(nodes)...)

		r.node.Lacks = "no data files were provided"
		detail := "No data files were provided, and nothing shows that the server is a member of a cluster."
		c.Findings = append(c.Findings, analyze.Finding{ID: "LWG060", Node: r.Name, Detail: detail})
	}
	c.Timeline = state.Merged(moments)

	const title = "File names do not show whether the data is intact. Analyze the data directory."
	c.Plans = plan.Build(plan.AskForFiles(title, lists.Map(nodes, (*remnant).host)))
	recovery.DiagnoseLogs(&c, "LWG110", lists.Map(nodes, func(r *remnant) *analyze.Excerpt { return r.Excerpt }))
	return c
}

func setPlainProducts(c *analyze.Cluster, nodes []*remnant) {
	shown := ""
	for _, r := range nodes {
		product, _ := r.shownProduct()
		if ondisk.IsFromMySQL(product) {
			product = plans.PlainMySQL
		}
		r.node.Product = product
		shown = cmp.Or(shown, product)
	}

	c.Product = cmp.Or(shown, ondisk.MariaDB)
	c.ShownProduct = map[string]string{ondisk.MariaDB: "MariaDB", plans.PlainMySQL: "MySQL", "": "MariaDB or MySQL"}[shown]
	for _, r := range nodes {
		r.node.Product = cmp.Or(r.node.Product, c.Product)
	}
}
