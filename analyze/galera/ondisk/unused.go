package ondisk

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// tablespaceClaims are the files that the dictionary and the redo log need. Names are in lower
// case, because a file that has lost its case still belongs to its table.
type tablespaceClaims struct {
	names       map[string]bool // .ibd files, and the .frm files of tables whose storage is known
	displaced   map[uint32]bool // tablespaces that may have a temporary name
	isComplete  bool            // the dictionary could be read
	isExternal  bool            // a table has a DATA DIRECTORY, which may be anywhere among the copies
	definitions bool            // the copy has .frm files
}

func (c *tablespaceClaims) add(file string)      { c.names[strings.ToLower(file)] = true }
func (c *tablespaceClaims) has(file string) bool { return c.names[strings.ToLower(file)] }

func (m *Directory) tablespaceClaims(r *innodb.Recovery) *tablespaceClaims {
	c := &tablespaceClaims{names: map[string]bool{}, displaced: map[uint32]bool{}, isComplete: len(r.Tables) > 0, definitions: m.HasSystemFile(".frm")}
	for _, t := range slices.Concat(r.Tables, r.Created) {
		c.add(t.Name + ".ibd")
		c.add(DefinitionOf(t.Name))
		c.isExternal = c.isExternal || t.Remote
		if t.Former != "" || m.Sizes[m.Layout.DataFile(t.Name+".ibd")] == 0 {
			c.displaced[t.Space] = true
		}
	}
	for _, t := range r.Shared {
		if !t.Stale {
			c.add(DefinitionOf(t.Name))
		}
	}
	for _, file := range r.Begun {
		c.add(file)
	}
	return c
}

// FindUnusedTablespaces finds the tables that wait for IMPORT TABLESPACE, and the .ibd files that no
// server reads. The state of such a file says nothing about the database.
func (m *Reader) FindUnusedTablespaces(r *innodb.Recovery, engines map[string]byte) {
	if m.Backup != nil && !r.Log.Clean {
		return // its preparation still creates and renames tablespaces
	}
	claims, t := m.tablespaceClaims(r), &m.Tables
	for _, table := range r.Discarded {
		if !claims.has(table.Name+".ibd") && m.awaitsImport(table, r.Log.Clean, claims, engines) {
			t.Discarded = append(t.Discarded, table.Name+".ibd")
		}
	}
	slices.Sort(t.Discarded)
	for table, engine := range engines {
		if engine == FrmMyISAM || engine == FrmAria {
			claims.add(table + ".frm")
		}
	}
	for file := range m.DataFiles() {
		_, isDiscarded := slices.BinarySearch(t.Discarded, file)
		if isDiscarded || path.Ext(file) == ".ibd" && !claims.has(file) && m.isLeftover(file, claims) {
			t.Unused = append(t.Unused, file)
		}
	}
	slices.Sort(t.Unused)
	t.Spare = m.spareFiles(r, claims)
}

// awaitsImport reports whether a table of innodb.Recovery.Discarded still exists without a tablespace.
// After a crash, the dictionary may be older than the import, which gives the file the table's ID.
func (m *Reader) awaitsImport(t innodb.Table, clean bool, claims *tablespaceClaims, engines map[string]byte) bool {
	file := t.Name + ".ibd"
	isDefined := HoldsRows(t.Name) && engines[t.Name] == FrmInnoDB && !claims.has(t.Name+".frm")
	if !isDefined || m.IsChanging(file) || m.Has(m.Layout.DataFile(t.Name+".isl")) {
		return false
	}
	s, hasHeader, _ := m.spaceIn(m.Layout.DataFile(file)) // it is usually missing
	return clean || !hasHeader || s.ID != t.Space || m.Sizes[m.Layout.DataFile(file)] < s.MinFileSize()
}

// isLeftover decides about an .ibd file whose name neither the dictionary nor the redo log claims.
func (m *Reader) isLeftover(file string, claims *tablespaceClaims) bool {
	table := strings.TrimSuffix(file, ".ibd")
	if isSystemDatabase(table) || strings.HasPrefix(file, ".sst/") { // the second is where a joiner receives a backup
		return false
	}
	isInDatabase, isDefined := strings.Count(file, "/") == 1, m.Has(m.Layout.DataFile(DefinitionOf(table)))
	if !claims.isComplete {
		needsDefinition := claims.definitions && isInDatabase && HoldsRows(table)
		return needsDefinition && !isDefined && !m.IsChanging(file)
	}
	s, hasHeader, _ := m.spaceIn(m.Layout.DataFile(file)) // an empty file has none
	switch {
	case hasHeader && claims.displaced[s.ID]:
		return false
	case !isInDatabase:
		return !claims.isExternal
	}
	return !isDefined || !hasHeader && m.Sizes[m.Layout.DataFile(file)] > 0 || claims.has(DefinitionOf(table))
}

// IsUnused reports whether a file of the data directory is in TableFiles.Unused.
func (m *Directory) IsUnused(file string) bool {
	_, found := slices.BinarySearch(m.Tables.Unused, file)
	return found
}
