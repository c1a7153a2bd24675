package ondisk

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddllog"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A schema change flushes InnoDB's redo log and ddl_recovery.log, but not the directory in which it
// renames and deletes files. After a power failure both logs can call it complete while the files
// are those from before. No start repairs that (measured with MariaDB 11.8 on ext4).

// What a schema change did to a StaleTable.
const (
	TableDropped = "dropped"
	TableRenamed = "renamed"
	TableAltered = "altered"
	TableRebuilt = "rebuilt"
)

// A StaleTable has the files from before a completed schema change. Paths are relative to the data directory.
type StaleTable struct {
	Change string
	File   string // the file that shows it
	Target string `json:",omitempty"` // the definition that a renamed or altered table should have

	// These complete the schema change, in this order. Both are empty if the files do not show how.
	SetAside []string     `json:",omitempty"`
	Renames  []fileRename `json:",omitempty"`
}

type fileRename struct{ From, To string }

// IsRepairable reports whether renaming files completes the schema change.
func (s StaleTable) IsRepairable() bool { return len(s.SetAside)+len(s.Renames) > 0 }

// hasTableFiles implements innodb.Options.HasFiles.
func (m *Directory) hasTableFiles(table string) bool {
	if m.Backup != nil || strings.Count(table, "/") != 1 || !HoldsRows(table) || !m.Has(m.Layout.DataFile(DefinitionOf(table))) {
		return false
	}
	return !subtable.MatchString(table) || m.Has(m.Layout.DataFile(table+".ibd"))
}

// findStaleTables sets Tables.Stale, and adds these tables to Tables.Changing: their files are not lost.
func (m *Reader) findStaleTables(r *innodb.Recovery, ddlLog []byte) {
	if m.Backup != nil || len(ddlLog) == 0 && m.KilledInDDL() { // without that log, the statement may be unfinished
		return
	}
	t := &m.Tables
	for _, alter := range ddllog.CompletedAlters(ddlLog) {
		if file := alter.Temporary + ".frm"; m.Has(m.Layout.DataFile(file)) && !m.IsChanging(file) {
			t.Stale = append(t.Stale, m.alteredTable(alter))
		}
	}
	for _, v := range r.Vacated {
		definition := DefinitionOf(v.Name)
		head, _ := readHead(m.FS, m.Layout.DataFile(definition), frmEngine+1) // findTruncatedParts reports the error
		isInnoDB := len(head) > frmEngine && strings.HasPrefix(string(head), FrmMagic) && (head[frmEngine] == FrmInnoDB || subtable.MatchString(v.Name))
		isKnown := slices.ContainsFunc(t.Stale, func(s StaleTable) bool { return s.File == definition || s.Target == definition })
		if isInnoDB && !isKnown && !m.IsChanging(definition) {
			t.Stale = append(t.Stale, m.vacatedTable(v))
		}
	}
	for _, u := range r.Unreplaced {
		if !slices.ContainsFunc(t.Stale, func(s StaleTable) bool { return s.Target == DefinitionOf(u.Name) }) {
			t.Stale = append(t.Stale, RebuiltTable(u))
		}
	}
	for _, s := range t.Stale {
		for _, file := range []string{s.File, s.Target} {
			if database, table := path.Split(strings.TrimSuffix(file, path.Ext(file))); table != "" {
				t.Changing = append(t.Changing, ddllog.Target{Database: path.Clean(database), Table: table, Encoded: true})
			}
		}
	}
}

// alteredTable moves each temporary file of the statement into its place.
func (m *Directory) alteredTable(alter ddllog.Alter) StaleTable {
	s := StaleTable{Change: TableAltered, File: alter.Temporary + ".frm"}
	database, temporary := path.Split(alter.Temporary)
	names := m.FilesIn(m.Layout.DataFile(database))
	definitions := lists.Where(names, func(name string) bool {
		table, isDefinition := strings.CutSuffix(name, ".frm")
		return isDefinition && strings.EqualFold(frm.NameOfFile(table), alter.Table)
	})
	if len(definitions) != 1 {
		return s
	}
	s.Target = database + definitions[0]
	if !alter.IsPlain {
		return s
	}
	for _, name := range names {
		extension, isTemporary := strings.CutPrefix(name, temporary)
		if !isTemporary || extension != path.Ext(name) {
			continue
		}
		target := strings.TrimSuffix(s.Target, ".frm") + extension
		if m.Has(m.Layout.DataFile(target)) {
			s.SetAside = append(s.SetAside, target)
		}
		s.Renames = append(s.Renames, fileRename{database + name, target})
	}
	return s
}

// RebuiltTable gives the new tablespace its name. The next start then completes the statement from ddl_recovery.log.
func RebuiltTable(u innodb.Unreplaced) StaleTable {
	s := StaleTable{Change: TableRebuilt, File: u.Temporary + ".ibd", Target: DefinitionOf(u.Name)}
	if u.InPlace && !subtable.MatchString(u.Name) {
		s.SetAside = []string{u.Name + ".ibd"}
		s.Renames = []fileRename{{s.File, u.Name + ".ibd"}}
	}
	return s
}

// vacatedTable sets the files of a dropped table aside, and gives those of a renamed one their new name.
func (m *Directory) vacatedTable(v innodb.Vacated) StaleTable {
	s := StaleTable{Change: TableDropped, File: DefinitionOf(v.Name)}
	if v.Successor != "" {
		s.Change = TableRenamed
		s.Target = DefinitionOf(v.Successor)
	}
	has := func(file string) bool { return m.Has(m.Layout.DataFile(file)) }
	hasOtherFiles := subtable.MatchString(v.Name) || has(v.Name+".TRG") || has(v.Name+".isl")
	mayBeAltered := slices.ContainsFunc(m.AlterLeftovers(), func(name string) bool { return path.Ext(name) == ".frm" })
	if hasOtherFiles || s.Change == TableRenamed && (mayBeAltered || has(s.Target)) {
		return s
	}
	complete := func(extension string, isKept bool) {
		switch file := v.Name + extension; {
		case !has(file):
		case isKept:
			s.Renames = append(s.Renames, fileRename{file, v.Successor + extension})
		default:
			s.SetAside = append(s.SetAside, file)
		}
	}
	complete(".frm", s.Change == TableRenamed)
	complete(".ibd", s.Change == TableRenamed && !v.Deleted && !has(v.Successor+".ibd"))
	return s
}
