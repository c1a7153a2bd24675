package pathlist

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// An Input is an opened directory, archive or file, or one path of a bundle. It is a source of the analysis, which
// reads the directories that were chosen in it.
type Input struct {
	Argument int      // number of the path on the command line, from 0
	Outer    *Input   // the directory or archive that contains it, nil for a path of the command line
	Archive  *Entry   // from which it was expanded, or nil
	Entries  []*Entry // in it
	Manifest *source.Manifest
	Stored   *StoredInput // of a bundle; the tree lists its files then

	// BackupSet says how the backup of an isolated input is kept.
	BackupSet *analyze.BackupSet
	// IsVerified says that an isolated backup has its verdict. Its files are not read in bulk again, and its defects need no note.
	IsVerified bool
	// Defects say why rows that are read from an isolated backup may be missing or outdated.
	Defects []string
	// ForecastsSweep says that the next Sweep of the inputs is all the bulk reading that the command has left.
	ForecastsSweep bool

	list    *List
	options Options
	name    string
	path    string
	kind    source.Kind
	form    source.Form
	parts   []string     // of a split archive
	tree    *source.Tree // nil while it is released
	partial error        // the archive is not whole

	recognized   int                 // entries
	surroundings map[string][]string // by directory: option files and keys for the backups below it
	searchErr    error
	isTruncated  bool // it has more than maxOtherFiles

	chosen      []pipeline.ChosenDirectory
	isolated    *Entry            // the only entry that it shows, or nil
	assembled   *mariabackup.View // nil if the files are read as they are stored
	withoutData collect.Place     // see Options.AdmitsMissingData
	data        *source.Tree      // the files of a collected bundle, once they were opened
	allowsLater bool              // see AllowLaterCopies
	parents     []*source.Tree    // see Parent
	redacted    *StoredInput      // its evidence under pseudonyms, which is analyzed in its place
}

var (
	_ analyze.BackupSource      = (*Input)(nil)
	_ pipeline.ChoosingSource   = (*Input)(nil)
	_ pipeline.DataLessSource   = (*Input)(nil)
	_ pipeline.DiagnosingSource = (*Input)(nil)
	_ pipeline.Forecaster       = (*Input)(nil)
	_ pipeline.HostLogSource    = (*Input)(nil)
	_ pipeline.HostSource       = (*Input)(nil)
	_ pipeline.IdleSource       = (*Input)(nil)
	_ pipeline.NamedSource      = (*Input)(nil)
	_ analyze.ObservingSource   = (*Input)(nil)
	_ pipeline.ServerDirectory  = (*Input)(nil)
	_ pipeline.SurroundedSource = (*Input)(nil)
	_ pipeline.TolerantSource   = (*Input)(nil)
	_ pipeline.WatchedSource    = (*Input)(nil)
)

// Name implements analyze.Source.
func (in *Input) Name() string { return in.name }

// SetName gives the input the NAME= of the path that contains it.
func (in *Input) SetName(name string) {
	in.name = name
	if in.Stored != nil {
		in.Stored.From.name = name
	}
}

// Path implements analyze.Source.
func (in *Input) Path() string { return in.path }

// Kind tells directories, archives and single files apart.
func (in *Input) Kind() source.Kind { return in.kind }

// Base is what the directory or archive itself is called, where Path is a dot.
func (in *Input) Base() string {
	whole, err := filepath.Abs(in.Path())
	if err != nil {
		return in.Path()
	}
	return source.ServerName(filepath.Base(whole))
}

// FS implements analyze.Source.
func (in *Input) FS() fs.FS {
	switch {
	case in.assembled != nil:
		return in.assembled
	case in.Origin() != nil:
		return collect.NewNodeFiles(in.tree.FS(), in.CollectedData, in.mayBeLater)
	}
	return in.tree.FS()
}

// Files is FS for an input that may have been released.
func (in *Input) Files(ctx context.Context) (fs.FS, error) {
	if in.tree == nil {
		tree, err := in.list.unpack(ctx, in.Archive)
		if tree == nil {
			return nil, err
		}
		in.tree = tree
		in.list.unpacked = append(in.list.unpacked, in)
	}
	return in.FS(), nil
}

func (in *Input) close() {
	if in.tree != nil {
		in.tree.Close()
	}
	if in.data != nil {
		in.data.Close()
	}
	for _, parent := range in.parents {
		parent.Close()
	}
	if in.Archive != nil {
		in.tree = nil // its index is large
	}
}

// Defect returns why the archive is not whole, nil if it is.
func (in *Input) Defect() *Defect {
	if in.partial == nil {
		return nil
	}
	d := defectOf(in.partial, in.path)
	if damage, ok := errors.AsType[*source.IncompleteError](in.partial); ok && !d.IsLimit {
		d.Text = "the archive is incomplete or damaged" + prose.If(damage.Member != "", " at %s", damage.Member) + " (" + damage.Err.Error() + ")"
	}
	return d
}

// Clutter returns the clutter that was met in a directory of the input.
func (in *Input) Clutter(dir string) []string {
	return lists.Where(in.tree.Clutter(), func(name string) bool { return IsWithin(name, dir) })
}

// Choose makes a data directory of the input a node of the analysis. name may be "".
func (in *Input) Choose(e *Entry, name string) {
	for _, d := range e.Directories {
		d.Name = name
		in.chosen = append(in.chosen, d)
	}
}

// Chosen implements analyze.ChoosingSource.
func (in *Input) Chosen() ([]pipeline.ChosenDirectory, error) { return in.chosen, in.searchErr }

// BackupSetOf implements analyze.BackupSource.
func (in *Input) BackupSetOf(string) *analyze.BackupSet { return in.BackupSet }

// Found implements analyze.Source.
func (in *Input) Found(dirs []string) error {
	switch {
	case in.isolated != nil && in.isolated.Kind == ToolBackup:
		return nil
	case len(dirs) == 0 && in.recognized == 0: // else other programs may have files open there, as dockerd has in its volumes
		dirs = []string{"."}
	}

	for _, dir := range dirs {
		// The helper of a container does not see the process of its server.
		if isHeld, _ := in.tree.HeldByServer(dir); isHeld || in.options.Container != nil && in.options.Container.Running {
			in.tree.PinRaftLog(dir)
		}
	}
	return in.tree.RefuseLive(dirs...)
}

// Sweep implements analyze.Source.
func (in *Input) Sweep(ctx context.Context, take func(string) analyze.Take) (err error) {
	read := in.tree.Read
	switch in.options.Digests {
	case AllDigests:
		read = in.tree.Sweep
	case NoDigests:
		read = in.tree.Scan
	case OnlyChecksums:
		read = in.tree.ReadWithChecksums
	}
	in.Manifest, err = read(ctx, func(name string) source.Consumer { return in.consumer(name, take) }, in.progress())
	return err
}

func (in *Input) consumer(name string, take func(string) analyze.Take) source.Consumer {
	if in.assembled != nil {
		name = in.assembled.NameOf(name)
	}
	if name == "" || in.IsVerified {
		return nil
	}
	return source.Consumer(take(name))
}

// Forecast announces a Sweep to the progress line, if ForecastsSweep is set.
func (in *Input) Forecast(ctx context.Context, take func(string) analyze.Take) {
	if in.ForecastsSweep {
		in.ForecastsSweep = false
		in.Expect(ctx, source.UntilSwept, func(name string) bool { return in.options.Digests == AllDigests || in.consumer(name, take) != nil })
	}
}

// Expect is that of source.Tree.
func (in *Input) Expect(ctx context.Context, until source.Until, selects func(name string) bool) {
	in.tree.Expect(ctx, until, selects)
}

// KeepMemos is that of source.Tree.
func (in *Input) KeepMemos() { in.tree.KeepMemos() }

// HashAll returns the digests of all files of the input.
func (in *Input) HashAll(ctx context.Context) (*source.Manifest, error) {
	if in.Manifest != nil && in.options.Digests == AllDigests {
		return in.Manifest, nil
	}
	if _, err := in.Files(ctx); err != nil {
		return nil, err
	}
	return in.tree.Sweep(ctx, nil, in.progress())
}

// Reading shows how much of the texts in it was read.
func (in *Input) Reading() (add func(int64), done func()) {
	progress := in.progress()
	progress.Start(0)
	return progress.Add, progress.Done
}

// Unread implements analyze.Source.
func (in *Input) Unread() []string {
	unread := lists.Where(in.tree.Strangers(), func(s source.Stranger) bool { return s.Unread })
	return lists.Map(unread, func(s source.Stranger) string { return s.Path })
}

// FromTree returns the input of a tree that the caller has opened, and closes.
func FromTree(tree *source.Tree) *Input {
	return &Input{tree: tree, path: tree.Path(), kind: tree.Kind()}
}

func (in *Input) progress() source.Progress { return in.options.Progress(in.Argument) }
