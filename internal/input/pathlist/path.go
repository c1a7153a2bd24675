package pathlist

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/clutter"
)

// addPath lists one path of the command line. If it is a split archive or a rotated log, it returns the other parts.
func (l *List) addPath(ctx context.Context, number int) (laterParts []string, err error) {
	name := l.Paths[number].Path
	if name == StandardInput {
		return nil, l.addStdin(ctx, number)
	}
	if place, ok := l.options.missingData(name); ok {
		in := l.addInput(source.List(name, nil, nil, fs.ErrNotExist), number, nil)
		in.withoutData = place
		l.search(ctx, in)
		return nil, nil
	}
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
		err := l.addFile(ctx, number, info)
		return append(source.LaterParts(name), l.joinRotatedLogs(number)...), err
	}
	if stored, err := openCollection(ctx, name); err != nil || len(stored) > 0 {
		l.addStored(stored, number, nil)
		return nil, err
	}
	return nil, l.addDirectory(ctx, number)
}

func (l *List) addDirectory(ctx context.Context, number int) error {
	options := l.options.Source
	options.KeepCompressed = true
	name := l.options.daemonDirectory(l.Paths[number].Path)
	probe, err := source.Open(ctx, name, options)
	if err != nil {
		return err
	}
	defer probe.Close()
	if source.IsCompressedBackup(probe.FS(), ".") {
		l.addEntry(&Entry{Kind: Archive, Path: name, Argument: number, IsDir: true}).describeDirectory(probe.FS(), ".")
		return nil
	}
	tree, err := source.Open(ctx, name, l.options.Source)
	if tree == nil {
		return err
	}
	in := l.addInput(tree, number, nil)
	if err := l.options.addParts(ctx, tree); err != nil {
		return err
	}
	if l.options.OnHost {
		tree.Skip(collect.InstanceDirs(tree.FS()))
	}
	l.search(ctx, in)
	return nil
}

func (l *List) addFile(ctx context.Context, number int, info fs.FileInfo) error {
	e := &Entry{Kind: Archive, Path: l.Paths[number].Path, Argument: number}
	e.describe(info)
	if clutter.Is(info.Name()) && len(l.Paths) > 1 { // from a wildcard
		return nil
	}
	file, err := source.OpenFile(e.Path, e.Path, l.options.Source)
	if err != nil { // its directory cannot be listed
		l.addEntry(e)
		return nil
	}
	_ = e.identify(file, onlyFile(file)) // opening it as an archive gives the error
	if !e.hasArchiveSignature() {
		tree, rejection := source.Open(ctx, e.Path, l.options.Source)
		if tree == nil {
			l.addSingleFile(file, e, rejection)
			return nil
		}
		tree.Close()
	}
	l.addEntry(e)
	return file.Close()
}

func onlyFile(file *source.Tree) string {
	if entries := analyze.List(file.FS(), "."); len(entries) == 1 {
		return entries[0].Name()
	}
	return ""
}

// addSingleFile lists a path that is neither a directory nor an archive. rejection says why it is no archive.
func (l *List) addSingleFile(file *source.Tree, e *Entry, rejection error) {
	e.In = l.addInput(file, e.Argument, nil)
	e.Member = onlyFile(file)
	e.Kind = Other
	e.Defect = defectOf(rejection, e.Path)
	e.classify()
	if e.Kind == Dump && e.Path != PipedName {
		e.LaterParts = source.LaterParts(e.Path)
	}
	l.addEntry(e)
}

// addStdin lists standard input. A backup stream is unpacked while it arrives; anything else is stored first.
func (l *List) addStdin(ctx context.Context, number int) error {
	if l.options.Stdin == nil {
		return errors.New("there is no standard input")
	}
	options := l.options.Source
	if l.options.KeepsPipedPages {
		options.SkipPages = nil
	}
	tree, other, err := source.OpenPipe(ctx, l.options.Stdin, PipedName, options)
	if other != nil {
		return l.addPipedFile(ctx, number, other)
	}
	if tree == nil {
		return err
	}
	l.addPipedArchive(ctx, number, tree, err)
	return nil
}

func (l *List) addPipedFile(ctx context.Context, number int, r io.Reader) error {
	file, err := source.OpenReader(r, PipedName, l.options.Source)
	if err != nil {
		return err
	}
	if stored, err := readBundle(ctx, file.FS(), source.StreamName, Path{l.Paths[number].Name, PipedName}); err != nil || len(stored) > 0 {
		file.Close()
		l.addStored(stored, number, nil)
		return err
	}
	tree, rejection := file.Unpack(ctx)
	if tree != nil {
		l.addPipedArchive(ctx, number, tree, rejection)
		return nil
	}
	e := &Entry{Path: PipedName, Argument: number}
	if info, err := fs.Stat(file.FS(), source.StreamName); err == nil {
		e.Size = info.Size()
	}
	err = e.identify(file, source.StreamName)
	l.addSingleFile(file, e, rejection)
	return err
}

func (l *List) addPipedArchive(ctx context.Context, number int, tree *source.Tree, partial error) {
	in := l.addInput(tree, number, nil)
	in.partial = partial
	l.search(ctx, in)
}
