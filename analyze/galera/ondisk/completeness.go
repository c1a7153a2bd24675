package ondisk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A position says how far the data reaches, not that the data is there. This
// file compares a directory with what it says about itself.

// gone returns the tablespaces that InnoDB's dictionary lists or its redo log creates,
// and whose files are missing or empty. A server that was shut down cleanly starts without them and
// says so only when somebody reads the table (measured with MariaDB 10.11).
func (m *Reader) gone(r *innodb.Recovery) []string {
	var out []string
	defined := lists.Where(r.Created, func(t innodb.Table) bool {
		return m.Backup == nil && m.Has(m.Layout.DataFile(DefinitionOf(t.Name))) // the preparation of a backup puts new tables in place
	})
	for _, t := range slices.Concat(r.Tables, defined) {
		file := t.Name + ".ibd"
		elsewhere := t.Remote || m.Has(m.Layout.DataFile(t.Name+".isl")) || m.BehindLink(file)
		size, there := m.Sizes[m.Layout.DataFile(file)]
		there = there && (size > 0 || slices.Contains(r.Begun, file))
		if elsewhere || !HoldsRows(t.Name) || there || m.beingRenamed(t) {
			continue
		}
		out = append(out, file)
	}
	return slices.Compact(slices.Sorted(slices.Values(out)))
}

// emptiedLog reports whether the redo log of a crashed member is empty. A server takes such a log
// for that of a prepared backup, and starts on pages that were never recovered.
func (m *Directory) emptiedLog(r *innodb.Recovery, f *engineFiles) bool {
	crashed := m.View != nil && provider.HasHistory(m.State)
	return crashed && r.Log.Clean && len(f.Log) > 0 && f.Log[0].Size == 0
}

// cannotRecreate returns the server's error for a tablespace that the redo log creates in a
// database directory that is missing, "" if there is none (measured with MariaDB 10.11).
func (m *Reader) cannotRecreate(r *innodb.Recovery) string {
	for _, t := range slices.Concat(r.Tables, r.Created) {
		database := path.Dir(t.Name)
		isLocal := !t.Remote && HoldsRows(t.Name) && fs.ValidPath(t.Name)
		if !t.New || !isLocal || len(m.FilesIn(m.Layout.DataFile(database))) > 0 {
			continue
		}
		if _, err := fs.Lstat(m.FS, m.Layout.DataFile(database)); errors.Is(err, fs.ErrNotExist) && !m.beingRenamed(t) {
			return fmt.Sprintf("InnoDB: Cannot apply log to [page id: space=%d, page number=0] of corrupted file './%s.ibd'", t.Space, t.Name)
		}
	}
	return ""
}

// beingRenamed reports whether a table has its file under its former name, or one that
// a schema change gave it for a while: where the server was killed in it, the next start
// renames the file (MariaDB storage/innobase/log/log0recv.cc recv_rename_files, and
// its ddl_recovery.log).
func (m *Reader) beingRenamed(t innodb.Table) bool {
	holdsIt := func(name string) bool {
		s, ok, err := m.spaceIn(name)
		return err == nil && ok && isOfTable(s, t)
	}
	if t.Former != "" && holdsIt(m.Layout.DataFile(t.Former+".ibd")) {
		return true
	}
	dir := path.Dir(m.Layout.DataFile(t.Name))
	return slices.ContainsFunc(m.FilesIn(dir), func(name string) bool {
		return strings.HasPrefix(name, "#") && path.Ext(name) == ".ibd" && holdsIt(path.Join(dir, name))
	})
}

// isOfTable reports whether a file begins as that of a table does. The first page of a new
// table may be in the redo log alone.
func isOfTable(s innodb.Space, t innodb.Table) bool { return s.ID == t.Space || s.ID == 0 && t.New }

// HoldsRows reports whether a tablespace has tables that applications made: one, or
// several in a tablespace of MySQL that has a name and no database. Others are the
// server's own, the index of a full-text search, or what a schema change left
// behind.
func HoldsRows(tablespace string) bool {
	_, name, _ := strings.Cut(tablespace, "/")
	return !isSystemDatabase(tablespace) && !strings.HasPrefix(name, "#") && !fullText.MatchString(name)
}

// isSystemDatabase reports whether a path starts with one of the server's own databases.
func isSystemDatabase(file string) bool {
	database, _, _ := strings.Cut(file, "/")
	return slices.Contains([]string{"mysql", "sys", "performance_schema", "information_schema"}, database)
}

// fullText matches the tables of a full-text index, of MariaDB and of MySQL 8.
var fullText = regexp.MustCompile(`^(FTS|fts)_([0-9a-f]{16})_`)

func readHead(fsys fs.FS, name string, n int) ([]byte, error) {
	in, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	head := make([]byte, n)
	got, err := io.ReadFull(in, head)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return head[:got], err
}

// HasMixedFiles reports whether the redo log is that of another server, or that of another
// time than the pages.
func HasMixedFiles(e *Engine) bool {
	return slices.ContainsFunc(e.Doubts, func(d Doubt) bool { return d.Cause() == innodb.LogForeign || d.Cause() == innodb.PagesOlder })
}

// distrust takes back what a redo log says that does not fit the pages: they alone tell
// how far the node had come. A start applies the log all the same, ends with "Data
// structure corruption" or serves what comes of it (measured with MariaDB 10.11). It is
// harmless if there is nothing to apply, and if the node was shut down where the pages
// are.
func (m *Directory) distrust(e *Engine, r *innodb.Recovery) {
	u, seqno, ok := m.SavedPosition()
	stopped := ok && m.View == nil && u == r.Stored.UUID && seqno == r.Stored.Seqno
	ofOthers := slices.ContainsFunc(e.Doubts, func(d Doubt) bool { return d.Cause() == innodb.LogForeign })
	if r.Log.Clean && stopped && ofOthers { // what it says of these pages means nothing
		e.Doubts = slices.DeleteFunc(e.Doubts, func(d Doubt) bool { return d.Cause() == innodb.LogForeign || d.Cause() == innodb.PagesOlder })
		e.Exact = len(e.Doubts) == 0
		return
	}
	e.UUID, e.Seqno, e.From, e.Printed = r.Stored.UUID, r.Stored.Seqno, string(innodb.FromPages), ""
	e.Prepared, e.Settled, e.Holes = nil, r.Stored.Seqno, nil
}

// FileList names files, the first of them if there are many.
func FileList(files []string) string { return prose.JoinFirst(files, MaxNamed) }

// MaxNamed is how many tablespaces a finding names.
const MaxNamed = 8

// missingAfterRename returns the server's error for a deleted tablespace that the redo log renames and
// changes, "" if there is none. Another table's file can have its former name (measured with MariaDB 10.11).
func (m *Directory) missingAfterRename(r *innodb.Recovery, gone []string) string {
	for _, t := range r.Tables {
		file := t.Name + ".ibd"
		isDeleted := slices.Contains(gone, file) && !m.Has(m.Layout.DataFile(file))
		if isDeleted && t.Modified && !t.New && t.Former != "" {
			return fmt.Sprintf("InnoDB: Tablespace %d was not found at ./%s.ibd.", t.Space, t.Former)
		}
	}
	return ""
}
