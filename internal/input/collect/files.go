package collect

import (
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// tableFile matches the files of storage engines, and error logs. They are nearly all of a data
// directory, and extract reads none of them: transactions are in write-set caches and binary logs.
var tableFile = regexp.MustCompile(`^(?:` +
	`.*\.ibd|ibdata\d+|undo_?\d+|.*\.ibu|ib_logfile\d+|ib_[0-9a-f]{16}\.log|#ib_.*|.*\.ibt|ib_buffer_pool` + // InnoDB
	`|.*\.(?:MA[DI]|MY[DI]|CSV|ARZ|sst)|aria_log\.\d+` + // Aria, MyISAM, CSV, Archive, MyRocks
	`|.*\.\d+\.sp[a-z]+|.*\.ram` + // Manticore's disk and RAM chunks
	`|.*\.err)$`)

func isTableFile(name string) bool { return tableFile.MatchString(path.Base(name)) }

// needsTableFiles reports whether a recovery is likely to install repaired files on a host. A repaired
// directory is checked as a whole. Raft nodes may be rebuilt because of another member, intact or not.
func needsTableFiles(clusters []analyze.Cluster) bool {
	return slices.ContainsFunc(clusters, func(c analyze.Cluster) bool {
		return !c.Units.Seqnos || slices.ContainsFunc(c.Plans, func(p analyze.Plan) bool { return answer.TakesCopies(&p) })
	})
}

// HasFile reports whether the collection has the content of a file that the node's bundle lists.
func (n Node) HasFile(name string) bool {
	_, excluded := recovery.LeftOut(name) // keys and option files stay on the host
	excluded = excluded || slices.Contains(n.Withheld, name)
	return n.Data && !excluded && (!n.WithoutTables || !isTableFile(name))
}

// MayHaveAdvanced reports whether the node's server may have written or deleted a file between the bundle and the copy.
// A table definition does not count: a newer one would not describe the rows of the bundle's write sets.
func (n Node) MayHaveAdvanced(name string) bool {
	return n.Running && n.HasFile(name) && path.Ext(name) != ".frm"
}

// NodeFiles is the directory of a collected node: the bundle lists it, and an archive has the
// content of the files that were copied.
type NodeFiles struct {
	listing fs.FS
	archive func() fs.FS
	// mayBeLater reports whether the reader can use a copy that is newer than the bundle's evidence.
	mayBeLater func(name string) bool
	dir        string
}

// NewNodeFiles returns the directory. archive returns nil until a command has opened it.
func NewNodeFiles(listing fs.FS, archive func() fs.FS, mayBeLater func(name string) bool) NodeFiles {
	return NodeFiles{listing, archive, mayBeLater, "."}
}

var (
	errNotCopied = errors.New("this file was not copied; collect again with --all-data")
	errChanged   = errors.New("this file changed while it was collected; copy the directory before you stop the server, and collect again")
)

// Open implements fs.FS.
func (f NodeFiles) Open(name string) (fs.File, error) {
	archive := f.archive()
	listed, err := f.Stat(name)
	if archive == nil || err != nil || listed.IsDir() {
		return f.listing.Open(name)
	}
	if f.mayBeLater(path.Join(f.dir, name)) {
		return archive.Open(path.Join(f.dir, name))
	}

	copied, err := fs.Stat(archive, path.Join(f.dir, name))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = errNotCopied
	case err == nil && (copied.Size() != listed.Size() || copied.ModTime().Unix() != listed.ModTime().Unix()):
		err = errChanged
	}
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: err}
	}
	return archive.Open(path.Join(f.dir, name))
}

// Stat implements fs.StatFS.
func (f NodeFiles) Stat(name string) (fs.FileInfo, error) { return fs.Stat(f.listing, name) }

// ReadDir implements fs.ReadDirFS.
func (f NodeFiles) ReadDir(name string) ([]fs.DirEntry, error) { return fs.ReadDir(f.listing, name) }

// Sub implements fs.SubFS.
func (f NodeFiles) Sub(dir string) (fs.FS, error) {
	listing, err := fs.Sub(f.listing, dir)
	return NodeFiles{listing, f.archive, f.mayBeLater, path.Join(f.dir, dir)}, err
}
