package pathlist

import (
	"context"
	"path"

	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// Isolate returns an input with the backup or data directory of the entry as its only node. name may be "".
// assembly, if it is not nil, takes the place of the stored files. The result is valid while the entry's own input is open.
func (e *Entry) Isolate(ctx context.Context, name string, assembly *mariabackup.Assembly) (*Input, error) {
	if _, err := e.In.Files(ctx); err != nil {
		return nil, err
	}
	in := e.In.blankCopy()
	in.isolated = e
	if !e.IsAlone() {
		names := []string{e.Member}
		for dir := e.Member; dir != "." && e.Kind == ToolBackup; {
			dir = path.Dir(dir)
			names = append(names, in.surroundings[dir]...)
		}
		in.tree = in.tree.Subset(names)
	}
	if assembly != nil && !assembly.IsUnchanged() {
		in.assembled = mariabackup.NewView(in.tree.FS(), e.Member, assembly)
	}
	dirs := e.Directories
	if e.Kind == ToolBackup { // an increment has a data directory only now
		dirs, in.searchErr = pipeline.FindDirectories(in, systems.All())
		dirs = lists.Where(dirs, func(d pipeline.ChosenDirectory) bool { return path.Join(d.Dir, d.Data) == e.Member })
	}
	in.Choose(&Entry{Directories: dirs}, name)
	return in, nil
}

// WithoutDigests turns off the hashing for an input that no report describes.
func (in *Input) WithoutDigests() { in.options.Digests = NoDigests }

// Texts returns an input with the unrecognized files alone, in which the analysis looks for logs and state files.
func (in *Input) Texts() *Input {
	files := lists.Where(in.Entries, func(e *Entry) bool { return e.Kind == Other && !e.IsDir })
	texts := in.blankCopy()
	texts.tree = in.tree.Subset(lists.Map(files, func(e *Entry) string { return e.Member }))
	return texts
}

// blankCopy returns a copy of the input in which nothing is chosen or read.
func (in *Input) blankCopy() *Input {
	other := *in
	other.chosen = nil
	other.searchErr = nil
	other.Manifest = nil
	return &other
}
