package conclude

import (
	"context"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/analysis/incident"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func (k *conclusion) describeIncidents() {
	lastWrite := k.lastWrites()
	k.eachCluster(func(c *analyze.Cluster) {
		if !c.FromText { // text does not even show that there was an outage
			incident.Describe(c, k.Lost, lastWrite)
		}
	})
}

// confirmRecoveries checks a collection against the outage: unlike a copy, it shows whether the servers run.
func (k *conclusion) confirmRecoveries(ctx context.Context) {
	if k.Previous == nil {
		return
	}
	if len(k.Origins()) == 0 && !slices.ContainsFunc(k.Nodes(), func(n *analyze.Node) bool { return n.Observed.Running }) {
		return
	}

	var earlier []analyze.Cluster
	if k.Outage != nil {
		earlier = k.Outage.Result.Clusters
	}

	compare := k.comparisonWith(ctx, k.Outage)
	k.eachCluster(func(c *analyze.Cluster) {
		if before := k.Previous.ClusterOf(c); before != nil {
			incident.Confirm(c, before, k.Lost, func(a, b string) *analyze.Section { return compare(c.Name, a, b) }, earlier...)
			answer.OfferComparison(c, k.CommandLine.Line("plan"), len(k.Origins()) > 0)
		}
	})
}

// lastWrites returns when each node last wrote. Only the times of a server's own files count.
func (a *Analysis) lastWrites() func(*analyze.Node) time.Time {
	times := map[string]time.Time{}
	for _, n := range a.Result.Read {
		if m := a.Inputs[n.Node.Input].Manifest; m != nil && n.Node.Observed.Stopped {
			times[n.Node.Name] = incident.LastWrite(m.Files, path.Join(n.Candidate.Dir, n.Candidate.Data))
		}
	}
	return func(n *analyze.Node) time.Time { return times[n.Name] }
}

// comparisonWith reads the bundles of the outage together with those of now, because a family
// compares only nodes of one run. outage may be nil.
func (a *Analysis) comparisonWith(ctx context.Context, outage *Analysis) func(cluster, before, now string) *analyze.Section {
	none := func(string, string, string) *analyze.Section { return nil }
	isDirectory := func(n analyze.ReadNode) bool { return a.Inputs[n.Node.Input].Stored == nil }
	if outage == nil || slices.ContainsFunc(a.Result.Read, isDirectory) {
		return none
	}
	joint, err := pipeline.Run(ctx, lists.Map(slices.Concat(outage.Inputs, a.Inputs), (*pathlist.Input).Source), systems.All(), analyze.Options{})
	if err != nil || len(joint.Read) != len(outage.Result.Read)+len(a.Result.Read) {
		return none // the summary says that only positions were compared
	}
	both := &Analysis{Result: joint}
	find := func(read []analyze.ReadNode, name string, offset int) *analyze.Node { // names are numbered where they repeat
		i := slices.IndexFunc(read, func(n analyze.ReadNode) bool { return n.Node.Name == name })
		if i < 0 {
			return nil
		}
		return both.Node(joint.Read[offset+i].Node.Name)
	}
	return func(cluster, before, now string) *analyze.Section {
		x, y := find(outage.Result.Read, before, 0), find(a.Result.Read, now, len(outage.Result.Read))
		hasData := func(n *analyze.Node) bool { return n != nil && n.Model != nil }
		if !hasData(x) || !hasData(y) || x.System != y.System {
			return nil
		}
		if model, ok := x.Model.(analyze.ClusterComparer); ok {
			return model.CompareIn(cluster, y)
		}

		family := lists.First(systems.All(), func(s analyze.System) bool { return s.Name() == x.System })
		d, err := family.Compare(ctx, x, y, 1)
		if err != nil || len(d.Sections) == 0 {
			return nil
		}
		return &d.Sections[0]
	}
}
