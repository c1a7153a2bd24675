package ondisk

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/interrupt"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/wesql/smartengine"
)

// A rebuild copies the two parts of the latest snapshot as they are, and checks nothing in them (wesql
// sql/consistent_recovery.cc recovery_mysql_innodb, recovery_smartengine). These patterns match the files that the start then needs.
var (
	innoDBSnapshotFiles = []string{"ibdata*", "mysql.ibd", "undo_001", "undo_002", "#ib_redo*"}
	engineSnapshotFiles = []string{"CURRENT", "*.checkpoint"}
	otherSnapshotFiles  = []string{"ib_buffer_pool", "*.ibd", "#*", "*.manifest", "*.wal"}
)

// checkSnapshot records why the latest snapshot of the store cannot rebuild a data node.
func (m *Model) checkSnapshot(ctx context.Context, deep bool) error {
	if m.Store == nil || m.Store.Snapshot() == nil {
		return nil
	}
	s := m.Store
	for _, part := range []struct {
		key     string
		needed  []string
		inspect func(ctx context.Context, dir string, deep bool) (string, error)
	}{
		{s.Snapshot().InnoDB, innoDBSnapshotFiles, m.snapshotPagesFault},
		{s.Snapshot().Engine, engineSnapshotFiles, m.snapshotEngineFault},
	} {
		name := path.Join(s.Dir, "snapshot", path.Base(strings.TrimSuffix(part.key, "/")))
		if part.key == s.Snapshot().Engine && m.Has(name) { // an archive, whose list of extents is not read
			s.LacksExtents = !m.hasExtentFolder()
		}

		var fault string
		var err error
		switch {
		case m.Has(name) && m.Sizes[name] == 0:
			fault = "is empty"
		case m.Has(name) && deep:
			fault, err = m.snapshotArchiveFault(ctx, name, part.needed)
		case m.Dirs[name] && !deep && isUnknownLayout(m.Below(name)):
			s.UnknownPart = path.Base(name)
		case m.Dirs[name]:
			if fault = lacksFiles(lists.Where(m.Below(name), func(file string) bool { return m.Sizes[file] > 0 }), part.needed); fault == "" {
				fault, err = part.inspect(ctx, name, deep)
			}
		}
		if err != nil {
			return err
		}
		if fault != "" {
			s.SnapshotFault = "part " + path.Base(name) + " of the snapshot " + fault
			return nil
		}
	}
	return nil
}

// isUnknownLayout reports whether a part has files, but none that a known release writes. That proves no damage, and no snapshot either.
func isUnknownLayout(files []string) bool {
	known := slices.Concat(innoDBSnapshotFiles, engineSnapshotFiles, otherSnapshotFiles)
	return len(files) > 0 && !slices.ContainsFunc(known, func(pattern string) bool { return matchesAny(pattern, files) })
}

func matchesAny(pattern string, files []string) bool {
	return slices.ContainsFunc(files, func(file string) bool {
		matches, _ := path.Match(pattern, path.Base(file)) // the patterns are valid
		return matches
	})
}

// lacksFiles names the patterns that no file matches, "" if there are none.
func lacksFiles(files, patterns []string) string {
	missing := lists.Where(patterns, func(pattern string) bool { return !matchesAny(pattern, files) })
	return prose.If(len(missing) > 0, "lacks %s", strings.Replace(prose.Join(missing), "ibdata*", "ibdata1", 1))
}

// snapshotArchiveFault reads a part that is a .tar or a .tar.gz to its end.
func (m *Model) snapshotArchiveFault(ctx context.Context, name string, needed []string) (string, error) {
	file, err := m.FS.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	files, err := listArchive(interrupt.Reader(ctx, file), path.Ext(name) == ".gz")
	if _, isUnreadable := errors.AsType[*fs.PathError](err); isUnreadable || ctx.Err() != nil {
		return "", err
	}
	if err != nil {
		return "is a damaged archive", nil
	}
	return lacksFiles(files, needed), nil
}

func listArchive(in io.Reader, isCompressed bool) (files []string, err error) {
	if isCompressed {
		if in, err = gzip.NewReader(in); err != nil {
			return nil, err
		}
	}
	const maxFiles = 1 << 20
	for archive := tar.NewReader(in); len(files) < maxFiles; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err
		}
		if h.Size > 0 {
			files = append(files, h.Name)
		}
	}
	_, err = io.Copy(io.Discard, in) // the checksum of gzip is at the end
	return files, err
}

// snapshotPagesFault checks the tablespaces in a deep run. A clone copies whole pages, so none is torn.
func (m *Model) snapshotPagesFault(ctx context.Context, dir string, deep bool) (string, error) {
	for _, name := range lists.Where(m.Below(dir), func(name string) bool { return deep && innodb.IsTablespace(name) }) {
		in, err := m.Open(name)
		if err != nil {
			return "", err
		}
		result, err := innodb.Verify(interrupt.Reader(ctx, in), in, m.Sizes[name], name)
		if err = errors.Join(err, in.Close()); err != nil {
			return "", err
		}
		if len(result.Damage) > 0 {
			return "has damage in " + strings.TrimPrefix(name, dir+"/"), nil
		}
	}
	return "", nil
}

// snapshotEngineFault opens the engine of a snapshot. Later releases keep its files in the folders meta and wal
// (sql/consistent_archive.h). The extents are most of a store, so a copy without any is a fault only in a deep run, and otherwise a doubt.
func (m *Model) snapshotEngineFault(ctx context.Context, dir string, deep bool) (string, error) {
	sub := func(name string) fs.FS {
		if !m.Dirs[name] {
			name = dir
		}
		below, _ := fs.Sub(m.FS, name) // the tree has only valid paths
		return below
	}
	o := smartengine.Options{Deep: deep, WAL: sub(path.Join(dir, "wal")), Objects: branchObjects{m.FS, m.Store.Dir}}
	engine, err := smartengine.Read(ctx, sub(path.Join(dir, "meta")), o)
	if err != nil {
		return "", err
	}

	m.Store.LacksExtents = len(engine.Missing) > 0 && !deep && !m.hasExtentFolder()
	switch {
	case len(engine.Missing) > 0 && !m.Store.LacksExtents:
		return fmt.Sprintf("needs %s of table data that the store lacks, such as %s", prose.Count(len(engine.Missing), "object"), engine.Missing[0].Key()), nil
	case !engine.Opening.Opens:
		return "does not open: " + engine.Opening.Words, nil
	case engine.WALMissing || engine.HasMissing && !engine.MissingEmpty:
		return "lacks a write-ahead log or a manifest", nil
	case len(engine.Damage) > 0:
		return "has damage in " + engine.Damage[0].File, nil
	}
	return "", nil
}

func (m *Model) hasExtentFolder() bool {
	return m.Dirs[path.Join(m.Store.Dir, "smartengine/v1/__smartengine__")]
}

// branchObjects finds the keys of a bucket in the copy of one branch, whatever the folders above it are called.
type branchObjects struct {
	node   fs.FS
	branch string
}

func (b branchObjects) Open(key string) (fs.File, error) {
	_, rest, _ := strings.Cut(key, "smartengine/")
	return b.node.Open(path.Join(b.branch, "smartengine", rest))
}
