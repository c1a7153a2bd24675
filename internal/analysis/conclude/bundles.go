package conclude

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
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
	if origin := k.onlyCollection(); origin != nil && k.BundleWithoutData(nil) != nil {
		answer.SaveAfterFetch(c, origin.RecollectLine(nil), collect.DataDir(origin.Dir))
	}
}

// TableFetch returns the command line that collects all files into a directory, if the only input is a collection that lacks tables.
func (a *Analysis) TableFetch() (line, dir string) {
	origin := a.onlyCollection()
	if origin == nil || !slices.ContainsFunc(a.Inputs, func(in *pathlist.Input) bool { return !in.HasCollectedTables() }) {
		return "", ""
	}
	return origin.Manifest.AllDataLine(origin.Dir), collect.DataDir(origin.Dir)
}

// onlyCollection returns nil unless all inputs are from one collection.
func (a *Analysis) onlyCollection() *pathlist.Collected {
	origins := a.Origins()
	isElsewhere := func(in *pathlist.Input) bool { return in.Origin() == nil || in.Origin().Dir != origins[0].Dir }
	if len(origins) == 0 || slices.ContainsFunc(a.Inputs, isElsewhere) {
		return nil
	}
	return origins[0]
}
