package pathlist

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// A Bundle is one opened bundle file.
type Bundle struct {
	*bundle.Bundle
	Path   string
	Origin *Collected // nil unless it is part of a collection

	name   string // NAME= as given
	digest string // SHA-256 of the file when it was opened
}

// A StoredInput is one path that a bundle was made from, an analyze.StoredSource.
type StoredInput struct {
	*Input
	From   *Bundle
	Number int
}

var (
	_ pipeline.DiagnosingSource = (*StoredInput)(nil)
	_ pipeline.ExcerptSource    = (*StoredInput)(nil)
	_ analyze.StoredSource      = (*StoredInput)(nil)
)

// OpenBundle opens a path that is a bundle. The inputs are nil for every other.
func OpenBundle(ctx context.Context, p Path) ([]*Input, error) {
	b, ok, err := bundle.Open(ctx, p.Path)
	if err != nil || !ok {
		return nil, err
	}
	return BundleInputs(p, b)
}

// openBundle is OpenBundle for an entry.
func (l *List) openBundle(ctx context.Context, e *Entry) ([]*Input, error) {
	if e.In == nil {
		return OpenBundle(ctx, l.Paths[e.Argument])
	}
	files, err := e.In.Files(ctx)
	if err != nil || e.Signature != source.TarContent {
		return nil, nil // unpacking it reports the error
	}
	return readBundle(ctx, files, e.Member, Path{Path: e.Path})
}

func readBundle(ctx context.Context, files fs.FS, name string, p Path) ([]*Input, error) {
	f, err := files.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, ok, err := bundle.Read(ctx, f)
	if err != nil || !ok {
		return nil, err
	}
	return BundleInputs(p, b)
}

// NotInBundle begins what a report says in place of a detail that needs the files.
const NotInBundle = "not in bundle: "

// Source is the input as an analysis takes it.
func (in *Input) Source() analyze.Source {
	switch {
	case in.redacted != nil:
		return in.redacted
	case in.Stored != nil:
		return in.Stored
	}
	return in
}

// Name is the NAME= of a bundle with one node.
func (s *StoredInput) Name() string {
	if s.From.hasOneNode() {
		return s.From.name
	}
	return ""
}

// BundleInputs returns one input for each path that a bundle was made from.
func BundleInputs(arg Path, b *bundle.Bundle) ([]*Input, error) {
	from := &Bundle{name: arg.Name, Path: arg.Path, digest: FileDigest(arg.Path), Bundle: b}
	var out []*Input
	for i := range b.Manifest.Inputs {
		kept := &b.Manifest.Inputs[i]
		in := &Input{path: kept.Path, kind: source.Listing, BackupSet: kept.BackupSet, name: arg.Name, Manifest: &source.Manifest{}}
		for _, f := range kept.Files {
			file := source.ManifestFile{Path: f.Path, Size: f.Size, Mode: fs.FileMode(f.Mode).Perm(), ModTime: f.Modified, Unreadable: f.Unreadable}
			if n, err := hex.Decode(file.SHA256[:], []byte(f.SHA256)); err != nil || n != 0 && n != len(file.SHA256) {
				return nil, fmt.Errorf("%s: manifest.json: the digest of %q is not valid", arg.Path, f.Path)
			}
			in.Manifest.Files = append(in.Manifest.Files, file)
		}
		in.tree = source.List(kept.Path, in.Manifest.Files, kept.Directories, bundle.ErrNotInBundle)
		in.Stored = &StoredInput{in, from, i}
		out = append(out, in)
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("%s: the bundle is empty", arg.Path)
	}
	return out, nil
}

// Stored implements analyze.StoredSource.
func (s *StoredInput) Stored() []analyze.StoredNode {
	var out []analyze.StoredNode
	for i := range s.From.Manifest.Nodes {
		n := &s.From.Manifest.Nodes[i]
		if n.Input != s.Number {
			continue
		}
		node := analyze.StoredNode{System: n.System, Name: n.Name, Candidate: n.Candidate, Observed: n.Observed, Evidence: s.From.Evidence[i]}
		node.Name = s.From.nodeName(n.Name)
		out = append(out, node)
	}
	return out
}

// StoredExcerpts returns the nodes of the input of which only texts were given.
func (s *StoredInput) StoredExcerpts() (out []analyze.StoredExcerpt) {
	for _, e := range s.From.Manifest.Excerpts {
		if e.Input == s.Number {
			e.Name = s.From.nodeName(e.Name)
			out = append(out, e)
		}
	}
	return out
}

func (b *Bundle) hasOneNode() bool {
	return len(b.Manifest.Nodes)+len(b.Manifest.Excerpts) == 1
}

// nodeName puts the NAME= of a bundle with several nodes before the name of one.
func (b *Bundle) nodeName(stored string) string {
	if b.name == "" || b.hasOneNode() {
		return stored
	}
	return b.name + "/" + stored
}

// describe is the line of the report for the whole bundle.
func (b *Bundle) describe() report.Input {
	out := report.Input{Node: b.name, Path: b.Path, Kind: "bundle", Changed: []string{}, Unchanged: true}
	sum := sha256.New()
	for _, in := range b.Manifest.Inputs {
		out.Files += len(in.Files)
		for _, f := range in.Files {
			out.Bytes += f.Size
		}
		out.ManifestSHA256 = in.ManifestSHA256
		fmt.Fprintf(sum, "%s\n", in.ManifestSHA256)
	}
	if len(b.Manifest.Inputs) > 1 {
		out.ManifestSHA256 = hex.EncodeToString(sum.Sum(nil))
	}
	if FileDigest(b.Path) != b.digest {
		out.Changed, out.Unchanged = []string{b.Path}, false
	}
	return out
}

// notes are what the maker of the bundle could not read, and what it left out.
func (b *Bundle) notes() (out []report.Note) {
	m := &b.Manifest
	for _, n := range m.Notes {
		out = append(out, report.Note{Severity: n.Severity, Path: n.Path, Text: n.Text, Kind: string(strangerKind(n))})
	}
	for i, in := range m.Inputs {
		severity := analyze.Warning
		if slices.ContainsFunc(m.Nodes, func(n bundle.Node) bool { return n.Input == i && n.Observed.Running }) { // the answer says that it runs
			severity = analyze.Info
		}
		if len(in.Changed) > 0 {
			out = append(out, report.Note{Severity: severity, Path: in.Path, Text: "changed while the bundle was created: " +
				prose.JoinFirst(in.Changed, 20)})
		}
	}
	if b.Origin != nil { // all hosts have the same paths
		for i := range out {
			out[i].Path = b.Origin.Node.Name + ":" + out[i].Path
		}
	}
	if slices.ContainsFunc(m.Nodes, func(n bundle.Node) bool { return n.System == "wesql" }) {
		out = append(out, report.Note{Severity: analyze.Info, Path: b.Path, Text: NotInBundle + "the log and option files of WeSQL nodes, which plans " +
			"need; create plans from the directories"})
	}
	for _, text := range m.Missing {
		out = append(out, report.Note{Severity: analyze.Info, Path: b.Path, Text: NotInBundle + text})
	}
	return out
}
