package galera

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
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// A position says how far the data reaches, not that the data is there. This
// file compares a directory with what it says about itself.

// gone returns the tablespaces that InnoDB's dictionary lists or its redo log creates,
// and whose files are missing or empty. A server that was shut down cleanly starts without them and
// says so only when somebody reads the table (measured with MariaDB 10.11).
func (m *model) gone(r *innodb.Recovery) []string {
	var out []string
	defined := lists.Where(r.Created, func(t innodb.Table) bool {
		return m.Backup == nil && m.Has(m.Layout.data(definitionOf(t.Name))) // the preparation of a backup puts new tables in place
	})
	for _, t := range slices.Concat(r.Tables, defined) {
		file := t.Name + ".ibd"
		elsewhere := t.Remote || m.Has(m.Layout.data(t.Name+".isl")) || m.behindLink(file)
		size, there := m.Sizes[m.Layout.data(file)]
		there = there && (size > 0 || slices.Contains(r.Begun, file))
		if elsewhere || !holdsRows(t.Name) || there || m.beingRenamed(t) {
			continue
		}
		out = append(out, file)
	}
	return slices.Compact(slices.Sorted(slices.Values(out)))
}

// emptiedLog reports whether the redo log of a crashed member is empty. A server takes such a log
// for that of a prepared backup, and starts on pages that were never recovered.
func (m *model) emptiedLog(r *innodb.Recovery, f *engineFiles) bool {
	crashed := m.View != nil && provider.HasHistory(m.State)
	return crashed && r.Log.Clean && len(f.Log) > 0 && f.Log[0].Size == 0
}

// mayFailOnShortTablespace reports whether crash recovery meets an empty or truncated tablespace.
// MariaDB 10.11 rebuilds or skips some, and aborts on others.
func (m *model) mayFailOnShortTablespace() bool {
	isEmpty := func(file string) bool { return m.Has(m.Layout.data(file)) }
	return !m.Engine.Clean && (len(m.cutTables()) > 0 || slices.ContainsFunc(m.Engine.Gone, isEmpty) || m.hasUnlistedEmptyTablespace())
}

// hasUnlistedEmptyTablespace reports whether the dictionary is unreadable, as under encryption, and a
// tablespace is empty that the server was not just creating.
func (m *model) hasUnlistedEmptyTablespace() bool {
	for file, size := range m.sizes() {
		if !m.Engine.Listed && size == 0 && path.Ext(file) == ".ibd" && !slices.Contains(m.Engine.Begun, file) {
			return true
		}
	}
	return false
}

// cannotRecreate returns the server's error for a tablespace that the redo log creates in a
// database directory that is missing, "" if there is none (measured with MariaDB 10.11).
func (m *model) cannotRecreate(r *innodb.Recovery) string {
	for _, t := range slices.Concat(r.Tables, r.Created) {
		database := path.Dir(t.Name)
		isLocal := !t.Remote && holdsRows(t.Name) && fs.ValidPath(t.Name)
		if !t.New || !isLocal || len(m.in(m.Layout.data(database))) > 0 {
			continue
		}
		if _, err := fs.Lstat(m.FS, m.Layout.data(database)); errors.Is(err, fs.ErrNotExist) && !m.beingRenamed(t) {
			return fmt.Sprintf("InnoDB: Cannot apply log to [page id: space=%d, page number=0] of corrupted file './%s.ibd'", t.Space, t.Name)
		}
	}
	return ""
}

// beingRenamed reports whether a table has its file under its former name, or one that
// a schema change gave it for a while: where the server was killed in it, the next start
// renames the file (MariaDB storage/innobase/log/log0recv.cc recv_rename_files, and
// its ddl_recovery.log).
func (m *model) beingRenamed(t innodb.Table) bool {
	holdsIt := func(name string) bool {
		s, ok, err := m.spaceIn(name)
		return err == nil && ok && isOfTable(s, t)
	}
	if t.Former != "" && holdsIt(m.Layout.data(t.Former+".ibd")) {
		return true
	}
	dir := path.Dir(m.Layout.data(t.Name))
	return slices.ContainsFunc(m.in(dir), func(name string) bool {
		return strings.HasPrefix(name, "#") && path.Ext(name) == ".ibd" && holdsIt(path.Join(dir, name))
	})
}

// isOfTable reports whether a file begins as that of a table does. The first page of a new
// table may be in the redo log alone.
func isOfTable(s innodb.Space, t innodb.Table) bool { return s.ID == t.Space || s.ID == 0 && t.New }

// holdsRows reports whether a tablespace has tables that applications made: one, or
// several in a tablespace of MySQL that has a name and no database. Others are the
// server's own, the index of a full-text search, or what a schema change left
// behind.
func holdsRows(tablespace string) bool {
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

// rsyncPart matches the file that rsync writes before it gives it its name.
var rsyncPart = regexp.MustCompile(`^\..+\.[A-Za-z0-9]{6}$`)

// halfCopy says what shows that the files are a part of those of another node,
// "" if nothing does. While a state transfer runs, grastate.dat names no history;
// the script that receives it removes its marker whenever it ends, also when it
// fails or is stopped (MariaDB/server scripts/wsrep_sst_common.sh), and some
// people remove it at each start.
func (m *model) halfCopy() string {
	if m.State == nil || !m.State.UUID.IsZero() || m.Log.Inconsistent != nil || m.Backup != nil {
		return ""
	}
	var signs []string
	if s := m.Log.Unfinished; s != nil {
		signs = append(signs, "the error log shows that an SST to this node started but never finished")
	}
	uncopied := lists.Where(m.Engine.Gone, func(file string) bool { return !slices.Contains(m.Engine.Unwritten, file) })
	if n := len(uncopied); n > 0 {
		signs = append(signs, fmt.Sprintf("%s in InnoDB's dictionary %s "+
			"missing (%s)", prose.Count(n, "table"), prose.Verb(n, "is", "are"), fileList(uncopied)))
	}
	if n := len(m.Engine.Cut); n > 0 {
		signs = append(signs, fmt.Sprintf("%s %s truncated (%s)", prose.Count(n, "tablespace"), prose.Verb(n, "is", "are"), fileList(m.Engine.Cut)))
	}
	if parts := m.leftByRsync(); len(parts) > 0 {
		signs = append(signs, fmt.Sprintf("rsync left %s partially written", fileList(parts)))
	}
	return prose.Join(signs)
}

// crashedInFirstBootstrap reports whether the node founded its history alone, and died before InnoDB
// stored the first view. It had no donor, so its tables are its own, as those of a converted standalone server.
func (m *model) crashedInFirstBootstrap() bool {
	if m.State == nil || m.View == nil || m.Cache == nil {
		return false
	}
	hasFirstViewOnly := m.Cache.UUID == m.State.UUID && m.Cache.Last == 1 && len(m.View.Members) == 1
	return hasFirstViewOnly && m.Engine.Exact && m.Engine.UUID.IsZero() && !m.State.UUID.IsZero()
}

// leftByRsync returns files that rsync had begun. The part of a tablespace without a definition proves no SST:
// if the dictionary lists that table, engine.Gone has it.
func (m *model) leftByRsync() []string {
	hasDefinitions := m.hasSystemFile(".frm") && m.Engine.Listed
	return slices.DeleteFunc(m.Below(m.Data), func(name string) bool {
		base := path.Base(name)
		if table, _, isTablespace := strings.Cut(base[1:], ".ibd."); isTablespace && hasDefinitions && !m.Has(path.Join(path.Dir(name), definitionOf(table))) {
			return true
		}
		return !rsyncPart.MatchString(base) || !strings.Contains(base, ".ibd.") && !strings.Contains(base, "ibdata") && !strings.Contains(base, ".frm.")
	})
}

// gaps reports whether files are missing that belong to the database.
func (m *model) gaps() bool {
	files := len(m.Lost) + len(m.Tables.FullText) + len(m.Tables.WsrepSchema)
	isAbsent := func(o obstacle) bool { return o.Absent || o.Unrenamed }
	return files+len(m.Tables.Stale) > 0 || m.lacksLog() || len(m.wanting()) > 0 || slices.ContainsFunc(m.Obstacles, isAbsent)
}

// torn reports whether files and redo log are not of one moment, or not of one server.
// No start repairs that.
func (m *model) torn() bool {
	return mixed(m.Engine) || slices.ContainsFunc(m.Engine.Doubts, func(d doubt) bool { return d.cause() == innodb.PageAhead })
}

// mixed reports whether the redo log is that of another server, or that of another
// time than the pages.
func mixed(e *engine) bool {
	return slices.ContainsFunc(e.Doubts, func(d doubt) bool { return d.cause() == innodb.LogForeign || d.cause() == innodb.PagesOlder })
}

// distrust takes back what a redo log says that does not fit the pages: they alone tell
// how far the node had come. A start applies the log all the same, ends with "Data
// structure corruption" or serves what comes of it (measured with MariaDB 10.11). It is
// harmless if there is nothing to apply, and if the node was shut down where the pages
// are.
func (m *model) distrust(e *engine, r *innodb.Recovery) {
	u, seqno, ok := m.claims()
	stopped := ok && m.View == nil && u == r.Stored.UUID && seqno == r.Stored.Seqno
	ofOthers := slices.ContainsFunc(e.Doubts, func(d doubt) bool { return d.cause() == innodb.LogForeign })
	if r.Log.Clean && stopped && ofOthers { // what it says of these pages means nothing
		e.Doubts = slices.DeleteFunc(e.Doubts, func(d doubt) bool { return d.cause() == innodb.LogForeign || d.cause() == innodb.PagesOlder })
		e.Exact = len(e.Doubts) == 0
		return
	}
	e.UUID, e.Seqno, e.From, e.Printed = r.Stored.UUID, r.Stored.Seqno, string(innodb.FromPages), ""
	e.Prepared, e.Settled, e.Holes = nil, r.Stored.Seqno, nil
}

// fileList names files, the first of them if there are many.
func fileList(files []string) string { return prose.JoinFirst(files, maxNamed) }

// maxNamed is how many tablespaces a finding names.
const maxNamed = 8

// missingAfterRename returns the server's error for a deleted tablespace that the redo log renames and
// changes, "" if there is none. Another table's file can have its former name (measured with MariaDB 10.11).
func (m *model) missingAfterRename(r *innodb.Recovery, gone []string) string {
	for _, t := range r.Tables {
		file := t.Name + ".ibd"
		isDeleted := slices.Contains(gone, file) && !m.Has(m.Layout.data(file))
		if isDeleted && t.Modified && !t.New && t.Former != "" {
			return fmt.Sprintf("InnoDB: Tablespace %d was not found at ./%s.ibd.", t.Space, t.Former)
		}
	}
	return ""
}
