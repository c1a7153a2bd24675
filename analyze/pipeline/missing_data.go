package pipeline

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// A DataLessSource stands for a data directory of this machine that holds no database: it is empty, not mounted or behind a dangling link.
type DataLessSource interface {
	MissingData() (family, product string)
}

// layoutNoData is the Candidate.Layout of such a directory in every family. The family does not see that
// node, so it treats the member as not provided, and never as one that lost its data.
const layoutNoData = "no-data"

func (f *found) hasNoData() bool { return f.candidate.Layout == layoutNoData }

// isSuperseded reports whether the data of a stored node without any was provided later, as NAME=DIRECTORY.
func (r *run) isSuperseded(f *found) bool {
	return f.hasNoData() && f.stored != nil && slices.ContainsFunc(r.all, func(other *found) bool {
		return !other.hasNoData() && r.sources[other.source].Name() == f.stored.Name
	})
}

// A dataLessReading reads no files. The evidence is the Observation.
type dataLessReading struct{ node *found }

func (dataLessReading) Take(string) analyze.Take         { return nil }
func (dataLessReading) Evidence(func(string) string) any { return struct{}{} }
func (dataLessReading) Missing() []string                { return nil }
func (dataLessReading) Recall([]byte) error              { return nil }

func (r dataLessReading) Finish(context.Context) (*analyze.Node, error) {
	return &analyze.Node{
		Name: r.node.name, System: r.node.system.Name(), Product: r.node.candidate.Product, Member: "unknown", Empty: true,
		Position: analyze.Position{Bound: analyze.None}, Start: analyze.Start{Outcome: analyze.Unknown, Why: "no database was found"},
	}, nil
}

// addDataLessNodes adds each such node to the first cluster of its family, preferably of its product.
func (r *run) addDataLessNodes() {
	for _, n := range r.dataLess {
		at := slices.IndexFunc(r.result.Clusters, func(c analyze.Cluster) bool { return c.Product == n.Product })
		if at < 0 {
			at = slices.IndexFunc(r.result.Clusters, func(c analyze.Cluster) bool { return c.System == n.System })
		}
		if at < 0 {
			at = len(r.result.Clusters)
			r.result.Clusters = append(r.result.Clusters, analyze.Cluster{System: n.System, Product: n.Product, Verdict: analyze.Verdict{Reason: "no database was found"}})
		} else if slices.Contains(r.options.Lost, n.Name) {
			continue
		}
		addDataLessNode(&r.result.Clusters[at], n)
	}
}

func addDataLessNode(c *analyze.Cluster, n *analyze.Node) {
	up := lists.Map(lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Observed.IsUp() }), func(n *analyze.Node) string { return n.Name })
	n.IsOutsider = true
	c.Nodes = append(c.Nodes, n)
	if rebuildsIn(c, n.Path) {
		n.Holds = "empty, for the new node"
		return
	}

	c.Never = append(c.Never, analyze.Command{Why: "start " + n.Name + " without its data: it may create a new, empty database"})
	addLead(c, "LWX014", fmt.Sprintf("No database was found in %s on %s.", n.Path, n.Name), "", analyze.Quote(n.Name, parse.Span{File: "."}, n.Path))
	c.Findings[len(c.Findings)-1].Impact.Harmless = "the member counts as not provided"
	for i := range c.Plans {
		p := &c.Plans[i]
		if isIdle := len(p.Commands) == 0 && p.Kind != analyze.Wait; isIdle && len(up) > 0 {
			*p = analyze.RequestInstead(p, "Leave "+prose.Join(up)+" running", "the data of "+n.Name+" was not found")
			p.Commands = []analyze.Command{{Run: analyze.Task("Once the data is back in its place, collect and analyze again. If it is elsewhere, add --path DIR.")}}
		}
	}
}

// rebuildsIn reports whether the plan starts a new WeSQL member in a directory. The vendor's guide has the operator create it beforehand.
func rebuildsIn(c *analyze.Cluster, dir string) bool {
	if c.System != "wesql" || c.Verdict.Provisional || len(c.Plans) == 0 {
		return false
	}

	p := &c.Plans[0]
	isNewMember := func(s analyze.Site) bool { return s.Data == dir && p.FateOf(s.Node) == "" }
	return slices.ContainsFunc(p.Commands, func(x analyze.Command) bool {
		return x.Work != nil && x.Server() == analyze.Starts && slices.ContainsFunc(x.Work.Sites, isNewMember)
	})
}

// reportUnmountedVolumes reports the servers that started although their volume was missing. They may have created a new database.
func reportUnmountedVolumes(c *analyze.Cluster) {
	for _, n := range c.Nodes {
		if facts := n.Observed.Facts; n.Observed.IsUp() && facts != nil && facts.Storage != nil && facts.Storage.MissingMount != "" {
			point := facts.Storage.MissingMount
			sentence := fmt.Sprintf("%s runs without the volume that /etc/fstab names for %s, so it may not have its real data.", n.Name, point)
			addLead(c, "LWX015", sentence, "Stop the server before you mount it.", analyze.Quote(n.Name, parse.Span{File: "/etc/fstab"}, point))
			hasPeer := slices.ContainsFunc(c.Nodes, func(peer *analyze.Node) bool { return peer != n && peer.Observed.State() == analyze.StateServing })
			if hasPeer && n.Observed.State() == analyze.StateServing { // it has the data of its cluster, so the warning is enough
				c.Findings[len(c.Findings)-1].Lead = ""
			}
		}
	}
}
