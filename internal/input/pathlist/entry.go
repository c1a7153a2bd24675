package pathlist

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlitedump"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// A Kind is what an entry holds. Its content decides that.
type Kind int

// The kinds.
const (
	Other         Kind = iota
	DataDirectory      // of a server of any family, with the files of its host
	ToolBackup         // written by mariadb-backup or XtraBackup
	Dump               // SQL
	BinaryLog
	Archive // also a stream, and the directory of a --compress backup
	BundleFile
)

// An Entry is one thing that was provided.
type Entry struct {
	Kind     Kind
	Path     string // for people
	Place    string // below the directory that all paths of the command line share, so that it does not depend on their spelling
	Argument int    // number of the path on the command line
	In       *Input // nil for an archive that is such a path
	Member   string // its path in In, "." for all of it

	IsDir      bool
	Size       int64          // of a file
	FilesSize  int64          // of a directory: of the files directly in it
	Modified   time.Time      // of a directory: the latest of its files; zero if it is unknown
	Signature  source.Content // of a file
	DumpHead   *sqldump.Head  // of a file with the signature of a dump
	LaterParts []string       // of a split dump: members of In, or paths of this machine if the dump is a path of the command line
	LinksTo    string         // of a symbolic link
	Defect     *Defect        // why it cannot be opened as a directory or an archive

	Directories []pipeline.ChosenDirectory // of a data directory
	Content     *Input                     // of an archive that was expanded
	// HasStateFile says that another directory has the state file of a node, and so is the remainder of a copy.
	HasStateFile bool
	// IsForeign says that a directory is a backup in a format that is not read. Defect names the format.
	IsForeign bool
	// IsRepository says that such a directory belongs to a program that stores any files.
	IsRepository bool
	// OtherProduct names the database of a dump that is not of MariaDB or MySQL.
	OtherProduct string
	// IsOfIncus says that a dump is of a database of Incus or LXD.
	IsOfIncus bool
	// IsScript says that an .sql file is part of an application's code.
	IsScript bool
}

// A Defect keeps an entry from being read completely.
type Defect struct {
	Err  error
	Text prose.Text // a clause without the path, with the remedy
	// IsLimit says that the cause is in this program or this machine, so the entry may be intact.
	IsLimit bool
}

func limit(err error) *Defect { return &Defect{Err: err, Text: err.Error(), IsLimit: true} }

func defectOf(err error, where string) *Defect {
	d := &Defect{Err: err, Text: strings.TrimPrefix(err.Error(), source.Printable(where)+": "), IsLimit: true}
	if incomplete, ok := errors.AsType[*source.IncompleteError](err); ok {
		d.IsLimit = !incomplete.IsDamage()
	} else if input, ok := errors.AsType[*source.InputError](err); ok {
		d.IsLimit = input.Problem != source.Empty
	} else if other, ok := errors.AsType[*source.NotArchiveError](err); ok {
		d.IsLimit = other.What != "" && !other.IsCompressed
	}
	return d
}

// MayBeText reports whether the entry is a single file that may be a text, plain or gzipped.
func (e *Entry) MayBeText() bool {
	if e.Defect == nil || e.Kind == Dump || e.In == nil || e.In.kind != source.File {
		return false
	}
	other, ok := errors.AsType[*source.NotArchiveError](e.Defect.Err)
	return ok && (other.What == "" || other.Gzip)
}

// IsArgument reports whether the entry is a whole path of the command line.
func (e *Entry) IsArgument() bool {
	return e.In == nil || e.In.Outer == nil && (e.Member == "." || e.In.kind == source.File)
}

// MayBeUnrelated reports whether the entry is a backup that is not read, and need not be one of the databases next to it.
func (e *Entry) MayBeUnrelated() bool { return e.OtherProduct != "" || e.IsRepository }

// IsAlone reports whether nothing else was recognized in the input of the entry.
func (e *Entry) IsAlone() bool { return e.In != nil && e.In.recognized == 1 }

// System returns the family of the entry, "" if it is not known.
func (e *Entry) System() string {
	switch {
	case e.Kind == DataDirectory:
		return e.Directories[0].System
	case e.IsOfIncus:
		return "cowsql"
	case e.Kind == ToolBackup, e.Kind == Dump, e.Kind == BinaryLog:
		return "galera"
	}
	return ""
}

// DataDir returns the directory of the entry that a server opens.
func (e *Entry) DataDir() string {
	if e.Kind != DataDirectory {
		return e.Member
	}
	current := e.Directories[max(0, slices.IndexFunc(e.Directories, func(d pipeline.ChosenDirectory) bool { return !d.Stale }))]
	return path.Join(current.Dir, current.Data)
}

func (e *Entry) nesting() (depth int) {
	for in := e.In; in != nil; in = in.Outer {
		depth++
	}
	return depth
}

func (e *Entry) describe(info fs.FileInfo) {
	e.Size = info.Size()
	e.Modified = modified(info)
}

func modified(info fs.FileInfo) time.Time {
	if info.ModTime().Unix() <= 0 { // a stream has no times
		return time.Time{}
	}
	return info.ModTime().UTC().Truncate(time.Second)
}

// describeDirectory sets the size and the latest modification of the files in a directory, or its own time if it has none.
func (e *Entry) describeDirectory(fsys fs.FS, dir string) {
	e.FilesSize = 0
	e.Modified = time.Time{}
	for _, file := range analyze.List(fsys, dir) {
		info, err := file.Info()
		if err != nil || file.IsDir() {
			continue
		}
		e.FilesSize += info.Size()
		if modified(info).After(e.Modified) {
			e.Modified = modified(info)
		}
	}

	if info, err := fs.Stat(fsys, dir); err == nil && e.Modified.IsZero() {
		e.Modified = modified(info)
	}
}

func (e *Entry) hasArchiveSignature() bool {
	return e.Signature == source.TarContent || e.Signature == source.ZipContent || e.Signature == source.StreamContent
}

// identify reads the beginning of the entry's file, which a tree has under a name.
func (e *Entry) identify(tree *source.Tree, name string) error {
	found, err := tree.Identify(name)
	if e.Signature = found.Content; e.Signature == source.DumpContent {
		e.DumpHead = &found.DumpHead
	}
	return err
}

// classify applies the signature of a file that is no archive.
func (e *Entry) classify() {
	switch e.Signature {
	case source.DumpContent:
		e.Kind = Dump
	case source.OtherContent:
		e.IsScript = isScript(e.Member)
		if !e.IsScript && mayBeDump(e.Path, e.Size) {
			e.Kind = Dump
		}
	case source.OtherDumpContent:
		head := readHead(e.In.FS(), e.Member)
		if e.IsOfIncus = sqlitedump.Recognize(head); e.IsOfIncus {
			e.Kind = Dump
			return
		}
		e.OtherProduct = sqldump.OtherProduct(head)
		e.Kind = Other
		e.Defect = limit(fmt.Errorf("it is a dump of %s, which lastwrite cannot check", cmp.Or(e.OtherProduct, "another product")))
	case source.LogContent:
		e.Kind = BinaryLog
	case source.MixedStreamContent:
		const text = "the messages of the backup tool are mixed into the stream, so mbstream cannot unpack it; remove 2>&1 from the backup job"
		e.Kind = Other
		e.Defect = &Defect{Err: fmt.Errorf("%s: %s", source.Printable(e.Path), text), Text: text}
	}
}
