package conclude

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// An Analysis is the result of pipeline.Run with its inputs. It tells which files are at hand, and so which commands can run here.
type Analysis struct {
	Inputs []*pathlist.Input
	Result *pipeline.Result
	Others []analyze.Cluster // that were not selected; a plan may need their files
}

// Node finds a node by its name, nil if there is none.
func (a *Analysis) Node(name string) *analyze.Node {
	for _, clusters := range [][]analyze.Cluster{a.Result.Clusters, a.Others} {
		for i := range clusters {
			if n := lists.First(clusters[i].Nodes, func(n *analyze.Node) bool { return n.Name == name }); n != nil {
				return n
			}
		}
	}
	return nil
}

// Nodes returns every node of the selected clusters once, by name: one host may be in several clusters.
func (a *Analysis) Nodes() []*analyze.Node {
	all := analyze.Gather(a.Result.Clusters, func(c analyze.Cluster) []*analyze.Node { return c.Nodes })
	byName := rank.By(all, func(n *analyze.Node) string { return n.Name })
	return lists.Map(byName, func(same []*analyze.Node) *analyze.Node { return same[0] })
}

// Origins returns where the collected inputs come from.
func (a *Analysis) Origins() (all []*pathlist.Collected) {
	for _, in := range a.Inputs {
		if origin := in.Origin(); origin != nil {
			all = append(all, origin)
		}
	}
	return all
}

// BundleWithoutData returns a bundle whose files are not at hand, or not those that the
// steps read. It returns nil if there is none.
func (a *Analysis) BundleWithoutData(steps []analyze.Step) *pathlist.Bundle {
	if !slices.ContainsFunc(a.Inputs, isStored) {
		return nil
	}

	// Steps that only generate files need no data, but from a strict bundle they would write pseudonyms.
	parts := analyze.Gather(steps, func(s analyze.Step) []analyze.Part { return s.Parts })
	onlyGenerates := len(parts) > 0 && !slices.ContainsFunc(parts, func(p analyze.Part) bool { return p.Node != "" })
	if onlyGenerates && !slices.ContainsFunc(a.Inputs, IsStrictBundle) {
		return nil
	}

	if in := lists.First(a.Inputs, (*pathlist.Input).IsBundleOnly); in != nil {
		return in.Stored.From
	}
	for _, part := range parts {
		if n := a.Node(part.Node); n != nil {
			if in := a.Inputs[n.Input]; in.Origin() != nil && !in.Origin().Node.HasFile(part.File) {
				return in.Stored.From
			}
		}
	}
	return nil
}

func isStored(in *pathlist.Input) bool { return in.Stored != nil }

// IsStrictBundle reports whether an input has pseudonyms instead of names.
func IsStrictBundle(in *pathlist.Input) bool {
	return in.Stored != nil && in.Stored.From.Manifest.Redaction == string(report.RedactStrict)
}

// IsBuiltForScript reports whether the repaired directory of a node is built and checked for a
// script. That is skipped for a node that installs none of it, if its tables were not collected.
func (a *Analysis) IsBuiltForScript(p *analyze.Plan, node string) bool {
	n := a.Node(node)
	if n == nil {
		return true
	}
	origin := a.Inputs[n.Input].Origin()
	return origin == nil || !origin.Node.WithoutTables || InstalledPaths(p)[node] != nil
}

// ScriptSteps returns the steps of a plan that are executed for its script.
func (a *Analysis) ScriptSteps(p *analyze.Plan) []analyze.Step {
	skipped := map[string]bool{}
	for _, n := range a.Nodes() {
		skipped[n.Name] = !a.IsBuiltForScript(p, n.Name)
	}
	return lists.Where(p.Steps, func(s analyze.Step) bool { return !skipped[s.Node] })
}

// InstalledPaths lists by node what its commands take from the repaired directories.
func InstalledPaths(p *analyze.Plan) map[string][]string {
	out := map[string][]string{}
	for _, c := range p.Commands {
		if c.Work == nil || c.Spec.Object.Takes == "" {
			continue
		}
		node := c.Work.Sites[0].Node
		if name := path.Clean(c.Spec.Object.Takes); !slices.Contains(out[node], name) {
			out[node] = append(out[node], name)
		}
	}
	return out
}
