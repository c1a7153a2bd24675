package pathlist

import (
	"path"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// An Access is a way to read the pages of tables after their checksums were verified.
type Access int

// The ways.
const (
	InPlace    Access = iota
	SecondPass        // the archive is decompressed again
	OneRun            // the same, or a pipe, but the backup tool itself wrote it: no file in it can be of another run
	ReadOnce          // a pipe
)

// Access says what it costs to read the pages of its tables again.
func (in *Input) Access() Access {
	isPiped := in.Path() == PipedName && in.form.Container == source.Stream
	isCompressed := len(in.form.Compressions) > 0 || in.form.Container == source.Zip || in.form.Members != ""
	switch {
	case !isPiped && !isCompressed:
		return InPlace
	case in.form.IsOneRun:
		return OneRun
	case isPiped:
		return ReadOnce
	}
	return SecondPass
}

// Locate returns the way to one of its files or directories from the command line.
func (in *Input) Locate(name string) analyze.KeptFile {
	kept := in.locate(name)
	kept.HasCompressedFiles = kept.HasCompressedFiles || in.form.Members != ""
	return kept
}

func (in *Input) locate(name string) analyze.KeptFile {
	switch {
	case in.form.Container == "" && in.Outer != nil: // a directory made with --compress
		return in.Outer.Locate(path.Join(in.Archive.Member, name))
	case in.form.Container == "":
		return analyze.KeptFile{Paths: []string{in.pathOf(name)}}
	case in.Outer == nil:
		kept := analyze.KeptFile{Paths: in.parts, Packings: []analyze.Packing{in.packing(name)}, IsPiped: in.Path() == PipedName}
		if len(in.parts) == 0 {
			kept.Paths = []string{in.Path()}
		}
		return kept
	}
	kept := in.Outer.Locate(in.Archive.Member)
	if len(kept.Packings) == 0 && len(in.parts) > 0 {
		kept.Paths = lists.Map(in.parts, in.Outer.pathOf)
	}
	kept.Packings = append(kept.Packings, in.packing(name))
	return kept
}

func (in *Input) packing(name string) analyze.Packing {
	return analyze.Packing{Format: in.form.Container, Compressions: in.form.Compressions, Member: name}
}

func (in *Input) pathOf(name string) string {
	if in.Kind() == source.File {
		return in.Path()
	}
	return path.Join(filepath.ToSlash(in.Path()), name)
}
