package invocation

import (
	"path/filepath"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// findCluster returns the ID of the cluster that --cluster names: by its ID, its name, or its product.
func findCluster(clusters []analyze.Cluster, name string) (string, error) {
	for _, matches := range []func(analyze.Cluster) bool{
		func(c analyze.Cluster) bool { return c.ID == name },
		func(c analyze.Cluster) bool { return c.Name == name },
		func(c analyze.Cluster) bool { return strings.EqualFold(c.Product, name) },
	} {
		switch found := lists.Where(clusters, matches); len(found) {
		case 0:
		case 1:
			return found[0].ID, nil
		default:
			return "", Usage("--cluster %s matches several clusters; use an ID: %s", name, listClusters(found))
		}
	}
	return "", Usage("unknown cluster %q; available: %s", name, listClusters(clusters))
}

func listClusters(clusters []analyze.Cluster) string {
	return Listed(lists.Map(clusters, func(c analyze.Cluster) string { return c.ID + prose.If(c.Name != "", " (%s)", c.Name) }))
}

// unknownNode returns the error for a flag whose value is not among the analyzed nodes.
func (a *Analysis) unknownNode(flag, name string) error {
	names := lists.Distinct(a.Nodes(), func(n *analyze.Node) string { return n.Name })
	near := Nearest(names, name)
	return Usage("%s %s: no directory or bundle of that node was provided%s\nanalyzed nodes: %s",
		flag, name, prose.If(near != "", ". Did you mean %s?", near), Listed(names))
}

// refuseRepeatedNodes rejects a command line that reaches one node through two of its paths.
// That is usually a typing error for another node, and the steps would name a host that does not exist.
func (a *Analysis) refuseRepeatedNodes(args []Argument) error {
	for _, c := range a.Result.Clusters {
		reachedBy := map[string]int{} // the argument, by the location of the node
		for _, n := range c.Nodes {
			number := a.Inputs[n.Input].Argument
			location := a.locate(n)
			if first, seen := reachedBy[location]; seen && first != number {
				return Usage("%s and %s lead to the same node directory\npass each node once, and check that none is missing",
					args[min(first, number)], args[max(first, number)])
			}
			reachedBy[location] = number
		}
	}
	return nil
}

// locate returns a key for the place from which n was read, with symbolic links resolved.
func (a *Analysis) locate(n *analyze.Node) string {
	in := a.Inputs[n.Input]
	if in.Stored != nil { // bundles of different hosts record the same path
		return filepath.Join(resolvePath(in.Stored.From.Path), n.Path)
	}
	return resolvePath(n.Path)
}

// resolvePath returns an absolute path without symbolic links. Its end may be inside an archive.
func resolvePath(name string) string {
	if absolute, err := filepath.Abs(name); err == nil {
		name = absolute
	}
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		return resolved
	}
	if parent := filepath.Dir(name); parent != name {
		return filepath.Join(resolvePath(parent), filepath.Base(name))
	}
	return name
}
