package ondisk

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
	"github.com/lastwrite/lastwrite/parse/mysql/serverstart"
)

// A Holding is what lies at a place outside of the data directory.
type Holding string

// The holdings. A start needs all of them; without the first two no position is
// exact.
const (
	RedoLog          Holding = "the redo log"
	SystemTablespace Holding = "the system tablespace"
	UndoLogs         Holding = "the undo tablespaces"
	BinaryLogs       Holding = "the binary logs"
	AriaLog          Holding = "the Aria log"
	DoubleWrite      Holding = "the doublewrite files"
	OneDatabase      Holding = "a database"
	OneTable         Holding = "a table"
)

// A Place is a part of the node that lies outside of its data directory, because
// an option or a link says so.
type Place struct {
	Holds Holding
	Path  string // on the host
	Given string // where it is in what was given, "" if it is not
	Link  string // the link that leads there, below the data directory; "" for an option
	At    parse.Span
	Quote string
}

// OptionPlaces are the directories that options name.
func (l *Layout) OptionPlaces(fsys fs.FS) {
	s := l.Server
	add := func(holds Holding, v optionfile.Value[string], dir string) {
		if dir = l.onHost(dir); v.Set && v.V != "" && !l.Inside(dir) {
			given, _ := locate(fsys, dir, l.Data, l.HostData(), l.Data, true)
			l.Places = append(l.Places, Place{Holds: holds, Path: dir, Given: given, At: v.At, Quote: v.V})
		}
	}
	add(SystemTablespace, s.InnoDBDataHomeDir, s.InnoDBDataHomeDir.V)
	add(RedoLog, s.LogGroupHomeDir, s.LogGroupHomeDir.V)
	add(UndoLogs, s.UndoDirectory, s.UndoDirectory.V)
	add(AriaLog, s.AriaLogDir, s.AriaLogDir.V)
	add(DoubleWrite, s.DoublewriteDir, s.DoublewriteDir.V)
	add(BinaryLogs, s.BinlogDir(), s.BinlogDir().V)
}

// HostData is the data directory on the host.
func (l *Layout) HostData() string {
	return path.Clean(cmp.Or(l.Server.DataDir.V, l.DefaultData, serverstart.DefaultDataDir))
}

// onHost is the absolute path of what an option or a link names.
func (l *Layout) onHost(p string) string {
	if path.IsAbs(p) {
		return path.Clean(p)
	}
	return path.Join(l.HostData(), p)
}

// Inside reports whether a path of the host is in the data directory.
func (l *Layout) Inside(p string) bool {
	return p == l.HostData() || strings.HasPrefix(p, l.HostData()+"/")
}

// linkPlaces are what symbolic links in the data directory lead to, and the link
// files of tables that were created with DATA DIRECTORY. People move databases to
// a larger disk so, as the manuals of MySQL and MariaDB describe; a copy holds the
// link alone.
func (m *Reader) linkPlaces() {
	l := &m.Layout
	dirs := lists.Where(slices.Sorted(maps.Keys(m.Dirs)), func(dir string) bool { return dir == m.Data || m.InData(dir) })
	for _, dir := range dirs {
		entries, _ := fs.ReadDir(m.FS, dir) // what cannot be listed was reported
		for _, e := range entries {
			name := path.Join(dir, e.Name())
			below := strings.TrimPrefix(name, m.Data+"/")
			holds, target := held(below), ""
			switch {
			case holds == "":
			case e.Type()&fs.ModeSymlink != 0:
				target, _ = fs.ReadLink(m.FS, name)
			case path.Ext(name) == ".isl":
				text, _, _ := readSmall(m.FS, name)
				target = strings.TrimSpace(string(text))
			}
			if target == "" {
				continue
			}
			if !path.IsAbs(target) {
				target = path.Join(path.Dir(below), target)
			}
			if target = l.onHost(target); l.Inside(target) {
				continue
			}
			m.leadsTo(target, Place{Holds: holds, Link: below, At: parse.Span{File: name}})
		}
	}
}

// leadsTo adds a place that something in the data directory leads to.
func (m *Reader) leadsTo(target string, p Place) {
	l := &m.Layout
	given, ok := locate(m.FS, target, m.Data, l.HostData(), m.Data, true)
	if !ok {
		given, _ = locate(m.FS, target, m.Data, l.HostData(), m.Data, false)
	}
	p.Path, p.Given, p.Quote = target, given, target
	l.Places = append(l.Places, p)
}

// remoteTables are the tables of MySQL 8 that were created with DATA DIRECTORY. It
// has no link files as older releases and MariaDB have them; its dictionary names
// the place.
func (m *Reader) remoteTables(tables []innodb.Table) {
	for _, t := range tables {
		if !path.IsAbs(t.Name) || m.Layout.Inside(t.Name) {
			continue
		}
		database, table := path.Split(t.Name)
		link := path.Join(path.Base(database), table+".isl")
		m.leadsTo(t.Name+".ibd", Place{Holds: OneTable, Link: link, At: parse.Span{File: m.Layout.DataFile("mysql.ibd")}})
	}
}

var (
	// databaseFolder matches what a server names the folder of a database: other
	// characters are encoded (MariaDB/server sql/sql_table.cc tablename_to_filename).
	databaseFolder = regexp.MustCompile(`^[A-Za-z0-9_@$]+$`)
	binlogFile     = regexp.MustCompile(`\.(\d{6,}|index)$`)
)

// held is what a name in the data directory stands for, "" if no start needs it.
func held(name string) Holding {
	base := path.Base(name)
	if strings.Contains(name, "/") {
		if slices.Contains([]string{".ibd", ".isl", ".MYD", ".MYI", ".MAD", ".MAI"}, path.Ext(base)) {
			return OneTable
		}
		return ""
	}
	switch {
	case strings.HasPrefix(base, "ib_logfile"), base == "#innodb_redo", innodb.IsArchivedLog(base):
		return RedoLog
	case strings.HasPrefix(base, "ibdata"):
		return SystemTablespace
	case undoFile.MatchString(base):
		return UndoLogs
	case strings.HasPrefix(base, "aria_log"):
		return AriaLog
	case binlogFile.MatchString(base):
		return BinaryLogs
	case databaseFolder.MatchString(base):
		return OneDatabase
	}
	return ""
}

// MissingPlaces are the places that no copy was given of.
func (l *Layout) MissingPlaces() []Place {
	return lists.Where(l.Places, func(p Place) bool { return p.Given == "" })
}

// MissingPlaces reports whether there is such a place for a part of the node.
func (m *Directory) notGiven(holds Holding) bool {
	return slices.ContainsFunc(m.Layout.MissingPlaces(), func(p Place) bool { return p.Holds == holds })
}

// DecidesPosition reports whether the position depends on it.
func (p Place) DecidesPosition() bool {
	return slices.Contains([]Holding{RedoLog, SystemTablespace, UndoLogs}, p.Holds)
}

// BehindLink reports whether a file of the data directory lies elsewhere, where a
// link leads.
func (m *Directory) BehindLink(file string) bool {
	return slices.ContainsFunc(m.Layout.Places, func(p Place) bool {
		return p.Link != "" && (file == p.Link || strings.HasPrefix(file, p.Link+"/"))
	})
}

// excuse takes back what InnoDB would say without the parts that were not given:
// on the host they are there.
func (m *Directory) excuse(e *Engine, f *engineFiles) {
	for i := range m.Layout.Places {
		p := &m.Layout.Places[i]
		read := map[Holding]bool{RedoLog: len(f.Log) > 0, SystemTablespace: len(f.System) > 0, UndoLogs: !e.lacksUndo()}[p.Holds]
		if p.Given == "" && p.Link == "" && read { // somebody put all parts into one directory
			p.Given = m.Data
		}
	}
	if !slices.ContainsFunc(m.Layout.MissingPlaces(), Place.DecidesPosition) {
		return
	}
	e.Refusal, e.Missing, e.Beyond = "", false, nil
	u, seqno, ok := m.SavedPosition()
	if !ok || m.View != nil { // it was killed, and only these parts know where
		e.Exact, e.Clean, e.Printed = false, false, ""
		return
	}
	e.Clean = true // a clean end leaves nothing in the log
	if e.UUID == u && e.Seqno == seqno {
		e.Exact, e.Doubts = true, nil
	}
}

// lacksUndo reports whether InnoDB misses undo tablespaces. One that is there and
// damaged was given.
func (e *Engine) lacksUndo() bool {
	return slices.ContainsFunc(e.Doubts, func(d Doubt) bool { return d.Cause() == innodb.SpaceMissing })
}

// String says where a part lies, and why: "shop is a link to /disk2/mysql/shop".
func (p Place) String() string {
	switch {
	case p.Link == "":
		verb := prose.Either(strings.HasSuffix(string(p.Holds), "s"), "are", "is")
		return fmt.Sprintf("%s %s in %s, according to %s", p.Holds, verb, p.Path, path.Base(p.At.File))
	case path.Ext(p.Link) == ".isl":
		return fmt.Sprintf("the tablespace of %s is at %s", strings.TrimSuffix(p.Link, ".isl"), p.Path)
	}
	return fmt.Sprintf("%s is a symlink to %s", prose.Either(p.Link == ".", "the data directory", p.Link), p.Path)
}
