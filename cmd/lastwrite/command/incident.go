package command

import (
	"context"
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/feature/incident"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
)

// describeIncidents gives each cluster its incident summary. With --previous, a collection is
// checked against the outage: unlike a copy, it shows whether the servers run.
func (a *analysis) describeIncidents(ctx context.Context, o *inputOptions) {
	lastWrite := a.lastWrites()
	for i := range a.result.Clusters {
		incident.Describe(&a.result.Clusters[i], o.Lost, lastWrite)
	}
	isObserved := len(a.origins()) > 0 || slices.ContainsFunc(a.nodes(), func(n *analyze.Node) bool { return n.Observed.Running })
	if o.previous == nil || !isObserved {
		return
	}
	compare := a.comparisonWith(ctx, o.outage)
	for i := range a.result.Clusters {
		if c := &a.result.Clusters[i]; o.previous.ClusterOf(c) != nil {
			incident.Confirm(c, o.previous.ClusterOf(c), o.Lost, compare)
		}
	}
}

// lastWrites returns when each node last wrote. Only the times of a server's own files count.
func (a *analysis) lastWrites() func(*analyze.Node) time.Time {
	times := map[string]time.Time{}
	for _, n := range a.result.Read {
		if m := a.inputs[n.Node.Input].Manifest; m != nil && n.Node.Observed.Stopped {
			times[n.Node.Name] = incident.LastWrite(m.Files, path.Join(n.Candidate.Dir, n.Candidate.Data))
		}
	}
	return func(n *analyze.Node) time.Time { return times[n.Name] }
}

// comparisonWith reads the bundles of the outage together with those of now, because a family
// compares only nodes of one run. outage may be nil.
func (a *analysis) comparisonWith(ctx context.Context, outage *analysis) incident.Comparison {
	none := func(string, string) *analyze.Section { return nil }
	if outage == nil || slices.ContainsFunc(a.inputs, func(in *inventory.Input) bool { return in.Stored == nil }) {
		return none
	}
	joint, err := analyze.Run(ctx, lists.Map(slices.Concat(outage.inputs, a.inputs), (*inventory.Input).Source), systems.All(), analyze.Options{})
	if err != nil || len(joint.Read) != len(outage.result.Read)+len(a.result.Read) {
		return none // the summary says that only positions were compared
	}
	both := &analysis{result: joint}
	find := func(read []analyze.ReadNode, name string, offset int) *analyze.Node { // names are numbered where they repeat
		i := slices.IndexFunc(read, func(n analyze.ReadNode) bool { return n.Node.Name == name })
		if i < 0 {
			return nil
		}
		return both.node(joint.Read[offset+i].Node.Name)
	}
	return func(before, now string) *analyze.Section {
		x, y := find(outage.result.Read, before, 0), find(a.result.Read, now, len(outage.result.Read))
		hasData := func(n *analyze.Node) bool { return n != nil && n.Model != nil }
		if !hasData(x) || !hasData(y) || x.System != y.System {
			return nil
		}
		family := lists.First(systems.All(), func(s analyze.System) bool { return s.Name() == x.System })
		d, err := family.Compare(ctx, x, y, 1)
		if err != nil || len(d.Sections) == 0 {
			return nil
		}
		return &d.Sections[0]
	}
}
