package command

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/feature/repaired"
)

// knowRepaired recognizes the clusters whose directories were written by repair.
func (a *analysis) knowRepaired() {
	for i := range a.result.Clusters {
		repaired.Recognize(&a.result.Clusters[i], func(n *analyze.Node) string {
			if in := a.inputs[n.Input]; in.Stored == nil {
				return in.Path()
			}
			return ""
		})
	}
}
