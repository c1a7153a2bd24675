package ondisk

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// What a start needs beside InnoDB, and what it says if it is not there. All
// of it was measured with MariaDB 10.11, one file taken away at a time.

// AbsentBinlog is the newest binary log that the index names, where it is
// missing: the server opens it at every start, after a clean stop too. Without
// the index it begins a new one.
func AbsentBinlog(m *Directory, name, shown, index string) Obstacle {
	o := Obstacle{Error: fmt.Sprintf("Failed to open log (file '%s', errno 2)", shown), At: parse.Span{File: name}, Quote: "no such file", Without: []string{index}, Absent: true}
	if state := strings.TrimSuffix(index, ".index") + ".state"; m.Has(state) {
		o.Without = append(o.Without, state)
	}
	return o
}

// findLostPrivileges looks for the tables that say who may connect. The server
// does without all others of the database mysql.
func (m *Reader) findLostPrivileges() {
	const locked = "Fatal error: Can't open and lock privilege tables: "
	lost := func(file, why string) {
		m.Obstacles = append(m.Obstacles, Obstacle{Error: locked + why, At: parse.Span{File: file}, Quote: "no such file", Absent: true})
	}
	file := func(table, end string) string { return m.Layout.DataFile("mysql/" + table + end) }
	if head, _, err := readSmall(m.FS, file("user", ".frm")); err == nil && strings.HasPrefix(string(head), "TYPE=VIEW") && !m.Has(file("global_priv", ".frm")) {
		lost(file("global_priv", ".frm"), "'mysql.user' is not of type 'TABLE'")
		return
	}
	if m.Has(file("global_priv", ".frm")) && !m.Has(file("db", ".frm")) {
		lost(file("db", ".frm"), "Table 'mysql.db' doesn't exist")
		return
	}
	if !m.copiedTables() {
		return
	}
	for _, table := range []string{"global_priv", "db"} {
		for _, engine := range [][2]string{{".MAD", ".MAI"}, {".MYD", ".MYI"}} { // data and index, of Aria and of MyISAM
			data, index := file(table, engine[0]), file(table, engine[1])
			switch {
			case m.Has(data) == m.Has(index):
			case m.Has(index):
				lost(data, fmt.Sprintf("File './mysql/%s' not found (Errcode: 2 \"No such file or directory\")", path.Base(data)))
			default:
				lost(index, fmt.Sprintf("Can't find file: './mysql/%s' (errno: 2 \"No such file or directory\")", path.Base(index)))
			}
		}
	}
}

// copiedTables reports whether the database mysql has a table with data and
// index. A copy without any was made without these files on purpose.
func (m *Directory) copiedTables() bool {
	dir := m.Layout.DataFile("mysql")
	return slices.ContainsFunc(m.FilesIn(dir), func(name string) bool {
		table := strings.TrimSuffix(strings.TrimSuffix(name, ".MAI"), ".MYI")
		return table != name && (m.Has(dir+"/"+table+".MAD") || m.Has(dir+"/"+table+".MYD"))
	})
}
