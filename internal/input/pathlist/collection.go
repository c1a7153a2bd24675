package pathlist

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Collected is the origin of a bundle that collect fetched.
type Collected struct {
	Dir      string
	Manifest *collect.Manifest
	Target   collect.Record
	Node     collect.Node
}

// DataFile returns the archive with the node's files.
func (c *Collected) DataFile() string { return filepath.Join(c.Dir, c.Node.DataFile()) }

// Origin returns nil unless the input is part of a collection.
func (in *Input) Origin() *Collected {
	if in.Stored == nil {
		return nil
	}
	return in.Stored.From.Origin
}

// CollectedHostKind returns the value for --host that collect has found, "" if there is none.
func (in *Input) CollectedHostKind() string {
	if origin := in.Origin(); origin != nil {
		return origin.Node.Host
	} else if in.Stored != nil {
		return in.Stored.From.Manifest.Host
	}
	return ""
}

// FailedTargets returns the targets of the input's collection that could not be read.
func (in *Input) FailedTargets() []string {
	if origin := in.Origin(); origin != nil {
		return lists.Map(origin.Manifest.Failed(), func(r collect.Record) string { return r.Name })
	} else if in.Stored != nil {
		return in.Stored.From.Manifest.Uncollected
	}
	return nil
}

// openCollection opens the bundles of a directory that collect wrote. The inputs are nil for
// any other path.
func openCollection(ctx context.Context, dir string) (inputs []*Input, err error) {
	manifest, err := collect.Open(dir)
	if err != nil || manifest == nil {
		return nil, err
	}
	for _, target := range manifest.Targets {
		for _, n := range target.Nodes {
			file := filepath.Join(dir, n.BundleFile())
			opened, err := OpenBundle(ctx, Path{Path: file})
			if err != nil {
				return nil, err
			}
			if len(opened) == 0 {
				return nil, fmt.Errorf("%s is missing or is not a bundle, although %s lists it", file, collect.ManifestName)
			}
			from := opened[0].Stored.From
			from.Origin = &Collected{dir, manifest, target, n}
			for i := range from.Manifest.Nodes { // the engine knows more than the helper container saw
				observed := &from.Manifest.Nodes[i].Observed
				observed.Stopped = observed.Stopped && !n.Running
			}
			inputs = append(inputs, opened...)
		}
	}
	return inputs, nil
}

// IsBundleOnly reports whether the input is a bundle of whose files none is at hand.
func (in *Input) IsBundleOnly() bool {
	return in.Stored != nil && (in.Origin() == nil || !in.Origin().Node.Data)
}

// HasCollectedTables reports whether the input is part of a collection that has its entire data directory.
func (in *Input) HasCollectedTables() bool {
	return in.Origin() != nil && in.Origin().Node.Data && !in.Origin().Node.WithoutTables
}

// RecollectLine returns the command line that collects the same targets with the files that steps read.
func (c *Collected) RecollectLine(steps []analyze.Step) string {
	parts := analyze.Gather(steps, func(s analyze.Step) []analyze.Part { return s.Parts })
	return c.Manifest.RecollectLine(c.Dir, lists.Map(parts, func(p analyze.Part) string { return p.File }))
}

// CollectedData returns the archive of "collect --data", nil unless OpenCollectedData has opened it.
func (in *Input) CollectedData() fs.FS {
	if in.data == nil {
		return nil
	}
	return in.data.FS()
}

// OpenCollectedData opens the archive of "collect --data" of an input that is part of a collection.
func (in *Input) OpenCollectedData(ctx context.Context, tempDir string) (err error) {
	if origin := in.Origin(); origin != nil && in.data == nil {
		in.data, err = source.Open(ctx, origin.DataFile(), source.Options{TempDir: tempDir})
	}
	return err
}

// AllowLaterCopies opens the collected files of a running server even if they are newer than its bundle.
// The caller must check what it reads against the evidence.
func (in *Input) AllowLaterCopies() { in.allowsLater = true }

func (in *Input) mayBeLater(name string) bool {
	return in.allowsLater && in.Origin().Node.MayHaveAdvanced(name)
}
