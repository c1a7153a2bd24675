package galera

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/innodb"
	"github.com/lastwrite/lastwrite/parse/optionfile"
)

// A holding is what lies at a place outside of the data directory.
type holding string

// The holdings. A start needs all of them; without the first two no position is
// exact.
const (
	redoLog     holding = "the redo log"
	systemFile  holding = "the system tablespace"
	undoLogs    holding = "the undo tablespaces"
	binaryLogs  holding = "the binary logs"
	ariaLog     holding = "the Aria log"
	doubleWrite holding = "the doublewrite files"
	aDatabase   holding = "a database"
	aTable      holding = "a table"
)

// A place is a part of the node that lies outside of its data directory, because
// an option or a link says so.
type place struct {
	Holds holding
	Path  string // on the host
	Given string // where it is in what was given, "" if it is not
	Link  string // the link that leads there, below the data directory; "" for an option
	At    parse.Span
	Quote string
}

// optionPlaces are the directories that options name.
func (l *layout) optionPlaces(fsys fs.FS) {
	s := l.Server
	add := func(holds holding, v optionfile.Value[string], dir string) {
		if dir = l.onHost(dir); v.Set && v.V != "" && !l.inside(dir) {
			given, _ := locate(fsys, dir, l.Data, l.hostData(), l.Data, true)
			l.Places = append(l.Places, place{Holds: holds, Path: dir, Given: given, At: v.At, Quote: v.V})
		}
	}
	add(systemFile, s.InnoDBDataHomeDir, s.InnoDBDataHomeDir.V)
	add(redoLog, s.LogGroupHomeDir, s.LogGroupHomeDir.V)
	add(undoLogs, s.UndoDirectory, s.UndoDirectory.V)
	add(ariaLog, s.AriaLogDir, s.AriaLogDir.V)
	add(doubleWrite, s.DoublewriteDir, s.DoublewriteDir.V)
	add(binaryLogs, s.LogBin, path.Dir(s.LogBin.V))
}

// hostData is the data directory on the host.
func (l *layout) hostData() string { return path.Clean(cmp.Or(l.Server.DataDir.V, "/var/lib/mysql")) }

// onHost is the absolute path of what an option or a link names.
func (l *layout) onHost(p string) string {
	if path.IsAbs(p) {
		return path.Clean(p)
	}
	return path.Join(l.hostData(), p)
}

// inside reports whether a path of the host is in the data directory.
func (l *layout) inside(p string) bool {
	return p == l.hostData() || strings.HasPrefix(p, l.hostData()+"/")
}

// linkPlaces are what symbolic links in the data directory lead to, and the link
// files of tables that were created with DATA DIRECTORY. People move databases to
// a larger disk so, as the manuals of MySQL and MariaDB describe; a copy holds the
// link alone.
func (m *model) linkPlaces() {
	l := &m.Layout
	dirs := lists.Where(slices.Sorted(maps.Keys(m.Dirs)), func(dir string) bool { return dir == m.Data || m.inData(dir) })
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
			if target = l.onHost(target); l.inside(target) {
				continue
			}
			m.leadsTo(target, place{Holds: holds, Link: below, At: parse.Span{File: name}})
		}
	}
}

// leadsTo adds a place that something in the data directory leads to.
func (m *model) leadsTo(target string, p place) {
	l := &m.Layout
	given, ok := locate(m.FS, target, m.Data, l.hostData(), m.Data, true)
	if !ok {
		given, _ = locate(m.FS, target, m.Data, l.hostData(), m.Data, false)
	}
	p.Path, p.Given, p.Quote = target, given, target
	l.Places = append(l.Places, p)
}

// remoteTables are the tables of MySQL 8 that were created with DATA DIRECTORY. It
// has no link files as older releases and MariaDB have them; its dictionary names
// the place.
func (m *model) remoteTables(tables []innodb.Table) {
	for _, t := range tables {
		if !path.IsAbs(t.Name) || m.Layout.inside(t.Name) {
			continue
		}
		database, table := path.Split(t.Name)
		link := path.Join(path.Base(database), table+".isl")
		m.leadsTo(t.Name+".ibd", place{Holds: aTable, Link: link, At: parse.Span{File: m.Layout.data("mysql.ibd")}})
	}
}

var (
	// databaseFolder matches what a server names the folder of a database: other
	// characters are encoded (MariaDB/server sql/sql_table.cc tablename_to_filename).
	databaseFolder = regexp.MustCompile(`^[A-Za-z0-9_@$]+$`)
	binlogFile     = regexp.MustCompile(`\.(\d{6,}|index)$`)
)

// held is what a name in the data directory stands for, "" if no start needs it.
func held(name string) holding {
	base := path.Base(name)
	if strings.Contains(name, "/") {
		if slices.Contains([]string{".ibd", ".isl", ".MYD", ".MYI", ".MAD", ".MAI"}, path.Ext(base)) {
			return aTable
		}
		return ""
	}
	switch {
	case strings.HasPrefix(base, "ib_logfile"), base == "#innodb_redo":
		return redoLog
	case strings.HasPrefix(base, "ibdata"):
		return systemFile
	case undoFile.MatchString(base):
		return undoLogs
	case strings.HasPrefix(base, "aria_log"):
		return ariaLog
	case binlogFile.MatchString(base):
		return binaryLogs
	case databaseFolder.MatchString(base):
		return aDatabase
	}
	return ""
}

// notGiven are the places that no copy was given of.
func (l *layout) notGiven() []place {
	return lists.Where(l.Places, func(p place) bool { return p.Given == "" })
}

// notGiven reports whether there is such a place for a part of the node.
func (m *model) notGiven(holds holding) bool {
	return slices.ContainsFunc(m.Layout.notGiven(), func(p place) bool { return p.Holds == holds })
}

// wanting are the places without which a copy of the node is not whole. The others
// matter to a server that goes on, and not to its data.
func (m *model) wanting() []place {
	return lists.Where(m.Layout.notGiven(), func(p place) bool { return p.decides() || p.Holds == aDatabase || p.Holds == aTable })
}

// awaits reports whether the position is not known because a part of InnoDB lies
// in a place that was not given.
func (m *model) awaits() bool {
	return !m.Arbitrator && !m.Engine.Exact && slices.ContainsFunc(m.Layout.notGiven(), place.decides)
}

// decides reports whether the position depends on it.
func (p place) decides() bool {
	return slices.Contains([]holding{redoLog, systemFile, undoLogs}, p.Holds)
}

// behindLink reports whether a file of the data directory lies elsewhere, where a
// link leads.
func (m *model) behindLink(file string) bool {
	return slices.ContainsFunc(m.Layout.Places, func(p place) bool {
		return p.Link != "" && (file == p.Link || strings.HasPrefix(file, p.Link+"/"))
	})
}

// excuse takes back what InnoDB would say without the parts that were not given:
// on the host they are there.
func (m *model) excuse(e *engine, f *engineFiles) {
	for i := range m.Layout.Places {
		p := &m.Layout.Places[i]
		read := map[holding]bool{redoLog: len(f.Log) > 0, systemFile: len(f.System) > 0, undoLogs: !e.lacksUndo()}[p.Holds]
		if p.Given == "" && p.Link == "" && read { // somebody put all parts into one directory
			p.Given = m.Data
		}
	}
	if !slices.ContainsFunc(m.Layout.notGiven(), place.decides) {
		return
	}
	e.Refusal, e.Missing, e.Beyond = "", false, nil
	u, seqno, ok := m.claims()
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
func (e *engine) lacksUndo() bool {
	return slices.ContainsFunc(e.Doubts, func(d doubt) bool { return d.cause() == innodb.SpaceMissing })
}

// lacksLog reports whether the server was killed and no redo log was given.
func (m *model) lacksLog() bool {
	return !m.Arbitrator && !m.Engine.Clean && slices.ContainsFunc(m.Engine.Doubts, func(d doubt) bool { return d.cause() == innodb.LogMissing })
}
