package command

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/report"
)

// A collected is the origin of a bundle that collect fetched.
type collected struct {
	dir      string
	manifest *collect.Manifest
	target   collect.Record
	node     collect.Node
}

// dataFile returns the archive with the node's files.
func (c *collected) dataFile() string { return filepath.Join(c.dir, c.node.DataFile()) }

// origin returns nil unless the input is part of a collection.
func (in *input) origin() *collected {
	if in.stored == nil {
		return nil
	}
	return in.stored.from.origin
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
				return nil, usage("%s is missing or is not a bundle, although %s lists it", file, collect.ManifestName)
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
		if origin := in.origin(); origin != nil {
			all = append(all, origin)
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
		if origin := a.inputs[n.Node.Input].origin(); origin != nil && origin.target.Transport == collect.SSH {
			targets[n.Node.Name] = origin.target.Address
		}
	}
	return targets
}

// failedTargets returns the names of the targets that collect could not read.
func (a *analysis) failedTargets() []string {
	failed := analyze.Gather(a.origins(), func(c *collected) []collect.Record { return c.manifest.Failed() })
	return lists.Distinct(failed, func(r collect.Record) string { return r.Name })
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

// isBundleOnly reports whether the input is a bundle of whose files none is at hand.
func (in *input) isBundleOnly() bool {
	return in.stored != nil && (in.origin() == nil || !in.origin().node.Data)
}

// markCollectedData records that extract can read the nodes whose files were collected.
func (a *analysis) markCollectedData() {
	for _, n := range a.nodes() {
		n.Bundled = a.inputs[n.Input].isBundleOnly()
	}
}

// bundledWithoutData returns a bundle whose files are not at hand, or not those that the
// steps read. It returns nil if there is none.
func (a *analysis) bundledWithoutData(steps []analyze.Step) *bundled {
	if in := lists.First(a.inputs, (*input).isBundleOnly); in != nil {
		return in.stored.from
	}
	if a.bundled() == nil {
		return nil
	}
	for _, part := range partsOf(steps) {
		if n := a.node(part.Node); n != nil {
			if in := a.inputs[n.Input]; in.origin() != nil && !in.origin().node.HasFile(part.File) {
				return in.stored.from
			}
		}
	}
	return nil
}

// openFiles makes the content of all inputs readable for a command that runs steps. It opens
// the archives of "collect --data", and refuses other bundles.
func (a *analysis) openFiles(ctx context.Context, env Env, command string, steps []analyze.Step) (err error) {
	if b := a.bundledWithoutData(steps); b != nil && b.origin != nil {
		return usage("%s lacks the data files that %s needs; to fetch them, run:\n%s", b.origin.dir, command, b.origin.recollectLine(steps))
	} else if b != nil {
		return b.refuse(command)
	}
	for _, in := range a.inputs {
		if origin := in.origin(); origin != nil {
			if in.data, err = source.Open(ctx, origin.dataFile(), source.Options{TempDir: env.TempDir}); err != nil {
				return &exit{ExitUsage, err}
			}
		}
	}
	return nil
}

// recollectLine returns the command line that collects the same targets with the files that steps read.
func (c *collected) recollectLine(steps []analyze.Step) string {
	return c.manifest.RecollectLine(c.dir, lists.Map(partsOf(steps), func(p analyze.Part) string { return p.File }))
}

func partsOf(steps []analyze.Step) []analyze.Part {
	return analyze.Gather(steps, func(s analyze.Step) []analyze.Part { return s.Parts })
}

// collectedData returns the archive of "collect --data", nil unless openFiles has opened it.
func (in *input) collectedData() fs.FS {
	if in.data == nil {
		return nil
	}
	return in.data.FS()
}

// fetchBeforeSaving names the collection from which extract saves the discarded writes, if the
// only input is a collection without data.
func (a *analysis) fetchBeforeSaving(c *analyze.Cluster) {
	origins := a.origins()
	if len(origins) == 0 || slices.ContainsFunc(a.inputs, func(in *input) bool { return in.origin() == nil || in.origin().dir != origins[0].dir }) {
		return
	}
	if a.bundledWithoutData(nil) != nil {
		recovery.SaveAfterFetch(c, origins[0].recollectLine(nil), collect.DataDir(origins[0].dir))
	}
}
