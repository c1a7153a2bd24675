package plans

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// JoinStarts makes one list of steps for the two databases of Canonical
// Kubernetes: its members have both on each host, and one start for them.
func JoinStarts(clusters []analyze.Cluster) {
	var both []*analyze.Cluster
	for i := range clusters {
		c := &clusters[i]
		ofKubernetes := c.Product == hostlayout.K8sDqlite || c.Product == hostlayout.K8sd
		if ofKubernetes && c.Verdict.Decided && !c.Verdict.Provisional && len(c.Plans) > 0 {
			both = append(both, c)
		}
	}
	if len(both) != 2 || both[0].Product == both[1].Product {
		return
	}
	hosts := map[string]string{}
	for _, c := range both {
		for _, n := range c.Nodes {
			hosts[n.Name], _, _ = strings.Cut(n.Path, "/snap/k8s/")
		}
	}
	plan.ShareStart(both[0], both[1], hosts)
}
