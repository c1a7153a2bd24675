package pathlist

import (
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// Keep describes an input and its files.
func (in *Input) Keep(described report.Input) (bundle.Input, error) {
	if in.Stored != nil {
		kept := in.Stored.From.Manifest.Inputs[in.Stored.Number]
		kept.Changed = nil // the notes have them by now
		return kept, nil
	}
	out := bundle.Input{
		Name: described.Node, Path: in.Path(), Kind: described.Kind, ManifestSHA256: described.ManifestSHA256, Changed: described.Changed,
		Files: []bundle.File{}, Directories: []string{}, BackupSet: in.BackupSet,
	}
	if in.Manifest == nil { // it could not be listed, as a note says
		return out, nil
	}
	holds := map[string]bool{}
	for _, f := range in.listedFiles() {
		out.Files = append(out.Files, bundle.File{
			Path: f.Path, Size: f.Size, Mode: uint32(f.Mode.Perm()), Modified: f.ModTime, SHA256: f.Digest(), Unreadable: f.Unreadable,
		})
		for dir := path.Dir(f.Path); !holds[dir]; dir = path.Dir(dir) {
			holds[dir] = true
		}
	}
	err := fs.WalkDir(in.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.IsDir() && !holds[name] {
			out.Directories = append(out.Directories, name)
		}
		return nil // what cannot be listed is among the notes
	})
	return out, err
}

// listedFiles returns the files as the analysis saw them. Those of an assembled backup have no digests.
func (in *Input) listedFiles() (files []source.ManifestFile) {
	if in.assembled == nil {
		return in.Manifest.Files
	}
	_ = fs.WalkDir(in.assembled, ".", func(name string, e fs.DirEntry, err error) error { // what cannot be listed is among the notes
		if err != nil || !e.Type().IsRegular() {
			return nil
		}
		if info, err := e.Info(); err == nil {
			files = append(files, source.ManifestFile{Path: name, Size: info.Size(), Mode: info.Mode(), ModTime: info.ModTime()})
		}
		return nil
	})
	return files
}

// Redacted returns inputs that stand for the originals, and have their redacted evidence.
func Redacted(originals []*Input, evidence *bundle.Bundle, r *report.Redactor) ([]*Input, error) {
	stored, err := BundleInputs(Path{}, evidence)
	if err != nil {
		return nil, err
	}
	var twins []*Input
	bundles := map[*Bundle]*Bundle{}
	for i, in := range originals {
		twin := FromTree(stored[i].tree)
		twin.name = r.Text(in.name)
		twin.Argument = in.Argument
		twin.Manifest = stored[i].Manifest
		twin.redacted = stored[i].Stored
		if at := slices.Index(originals[:i], in.Outer); at >= 0 {
			twin.Outer = twins[at]
		}
		if in.Stored != nil {
			if bundles[in.Stored.From] == nil {
				bundles[in.Stored.From] = in.Stored.From.redact(r)
			}
			twin.Stored = &StoredInput{twin, bundles[in.Stored.From], in.Stored.Number}
		}
		twins = append(twins, twin)
	}
	return twins, nil
}

// redact returns what command lines need of a bundle and its collection, under pseudonyms.
func (b *Bundle) redact(r *report.Redactor) *Bundle {
	inputs := lists.Map(b.Manifest.Inputs, func(in bundle.Input) bundle.Input { return bundle.Input{Name: r.Text(in.Name), Path: r.Text(in.Path)} })
	out := &Bundle{name: r.Text(b.name), Path: r.Text(b.Path), Bundle: &bundle.Bundle{Manifest: bundle.Manifest{Inputs: inputs}}}
	if c := b.Origin; c != nil {
		out.Origin = &Collected{r.Text(c.Dir), redacted(r, c.Manifest), redacted(r, c.Target), redacted(r, c.Node)}
	}
	return out
}

func redacted[T any](r *report.Redactor, v T) T { return r.Value(v).(T) }
