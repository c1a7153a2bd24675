package conclude

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
)

// markBundledNodes records that extract can read only the nodes whose files are at hand.
func (k *conclusion) markBundledNodes() {
	for _, n := range analyze.Gather(k.Result.Clusters, func(c analyze.Cluster) []*analyze.Node { return c.Nodes }) {
		in := k.Inputs[n.Input]
		n.Bundled = in.IsBundleOnly()
		n.LacksTables = in.Origin() != nil && in.Origin().Node.WithoutTables
	}
}

// fetchBeforeSaving names the collection from which extract saves the discarded writes, if the
// only input is a collection without data.
func (k *conclusion) fetchBeforeSaving(c *analyze.Cluster) {
	origins := k.Origins()
	if len(origins) == 0 || slices.ContainsFunc(k.Inputs, func(in *inventory.Input) bool { return in.Origin() == nil || in.Origin().Dir != origins[0].Dir }) {
		return
	}
	if k.BundleWithoutData(nil) != nil {
		recovery.SaveAfterFetch(c, origins[0].RecollectLine(nil), collect.DataDir(origins[0].Dir))
	}
}
