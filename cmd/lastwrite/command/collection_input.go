package command

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/collect"
	"github.com/lastwrite/lastwrite/internal/source"
	"github.com/lastwrite/lastwrite/report"
)

// A collected is the origin of a bundle that collect fetched.
type collected struct {
	dir      string
	manifest *collect.Manifest
	target   collect.Record
	node     collect.Node
}

// dataFile returns the archive with the files of the bundle's nodes, "" if there is none.
func (b *bundled) dataFile() string {
	if b.origin == nil || !b.origin.node.Data {
		return ""
	}
	return filepath.Join(b.origin.dir, b.origin.node.DataFile())
}

// openCollection opens the bundles of a directory that collect wrote. The inputs are nil for
// any other path.
func openCollection(ctx context.Context, dir string) (inputs []*input, err error) {
	manifest, err := collect.Open(dir)
	if err != nil || manifest == nil {
		return nil, err
	}
	for _, target := range manifest.Targets {
		for _, n := range target.Nodes {
			file := filepath.Join(dir, n.BundleFile())
			opened, err := openBundle(ctx, argument{path: file})
			if err != nil {
				return nil, err
			}
			if len(opened) == 0 {
				return nil, usage("%s is missing or is not a bundle, and %s lists it", file, collect.ManifestName)
			}
			from := opened[0].stored.from
			from.origin = &collected{dir, manifest, target, n}
			for i := range from.bundle.Manifest.Nodes { // the engine knows more than the helper container saw
				observed := &from.bundle.Manifest.Nodes[i].Observed
				observed.Stopped = observed.Stopped && !n.Running
			}
			inputs = append(inputs, opened...)
		}
	}
	return inputs, nil
}

// origins returns where the collected inputs come from.
func (a *analysis) origins() (all []*collected) {
	for _, in := range a.inputs {
		if in.stored != nil && in.stored.from.origin != nil {
			all = append(all, in.stored.from.origin)
		}
	}
	return all
}

// collectedHostKind returns the value for --host that collect found on all targets, "" if
// there is none or an input was not collected.
func (a *analysis) collectedHostKind() string {
	origins := a.origins()
	if kinds := lists.Distinct(origins, func(c *collected) string { return c.node.Host }); len(kinds) == 1 && len(origins) == len(a.inputs) {
		return kinds[0]
	}
	return ""
}

// collectedSSHTargets returns by node the ssh destination through which collect reached it.
func (a *analysis) collectedSSHTargets() map[string]string {
	targets := map[string]string{}
	for _, n := range a.result.Read {
		if stored := a.inputs[n.Node.Input].stored; stored != nil && stored.from.origin != nil && stored.from.origin.target.Transport == collect.SSH {
			targets[n.Node.Name] = stored.from.origin.target.Address
		}
	}
	return targets
}

// collectionNotes names the targets that collect could not read.
func (a *analysis) collectionNotes() (notes []report.Note) {
	var seen []*collect.Manifest
	for _, c := range a.origins() {
		if slices.Contains(seen, c.manifest) {
			continue
		}
		seen = append(seen, c.manifest)
		for _, r := range c.manifest.Failed() {
			notes = append(notes, report.Note{Severity: analyze.Warning, Path: c.dir, Text: fmt.Sprintf("%s was not collected: %s", r.Name, r.Error)})
		}
	}
	return notes
}

// bundledWithoutData returns the first bundle whose files are not at hand, nil if there is none.
func (a *analysis) bundledWithoutData() *bundled {
	if in := lists.First(a.inputs, func(in *input) bool { return in.stored != nil && in.stored.from.dataFile() == "" }); in != nil {
		return in.stored.from
	}
	return nil
}

// openCollectedData opens the archives of "collect --data", so that contents serves their files.
func (a *analysis) openCollectedData(ctx context.Context, env Env) (err error) {
	for _, in := range a.inputs {
		if in.stored != nil && in.stored.from.dataFile() != "" {
			if in.data, err = source.Open(ctx, in.stored.from.dataFile(), source.Options{TempDir: env.TempDir}); err != nil {
				return &exit{ExitUsage, err}
			}
		}
	}
	return nil
}

// contents returns the files of an input. A bundle alone only lists them.
func (in *input) contents() fs.FS {
	if in.data != nil {
		return in.data.FS()
	}
	return in.FS()
}
