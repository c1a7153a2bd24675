package ondisk

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddllog"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TableFiles lists the missing files of tables, other than the tablespaces in
// engine.Gone. Paths are relative to the data directory.
type TableFiles struct {
	Definitions []string `json:",omitempty"` // .frm files of tables whose data is there
	Parts       []string `json:",omitempty"` // partition lists, files of MyISAM and Aria; these and definitions also if truncated
	FullText    []string `json:",omitempty"` // tablespaces of full-text indexes, also if truncated
	Indexed     []string `json:",omitempty"` // the .frm files of the tables that these indexes belong to
	WsrepSchema []string `json:",omitempty"` // tablespaces of mysql.wsrep_*

	// These are reported by checkOtherFiles.
	System     []string `json:"-"` // tablespaces and definitions of the server's other InnoDB tables
	Unprepared []string `json:"-"` // tablespaces that a backup lacks after --prepare
	Headless   []string `json:"-"` // tablespaces of the server's tables in a backup that do not begin with their own ID

	Crashed   []string `json:",omitempty"` // index files of MyISAM and Aria that are marked as crashed
	Discarded []string `json:",omitempty"` // tablespaces that wait for an import
	Unused    []string `json:",omitempty"` // .ibd files that no table uses, sorted

	SameID [][2]string `json:",omitempty"` // pairs of .ibd files with one tablespace ID
	Spare  []string    `json:",omitempty"` // those of them that neither a table nor crash recovery needs, sorted

	AriaLog string `json:",omitempty"` // the log file that crash recovery needs for the Aria tables of applications

	// Shared are the .frm files, missing or not, of the tables in the system tablespace.
	Shared []string `json:",omitempty"`
	// Changing are the targets of the schema changes that the next start completes or
	// reverts. Their files may be missing or have temporary names.
	Changing []ddllog.Target `json:",omitempty"`
	// Unfinished tells that ddl_recovery.log has an unfinished statement, with or without a target.
	Unfinished bool `json:",omitempty"`

	Stale  []StaleTable `json:",omitempty"`
	Zeroed []string     `json:",omitempty"` // .frm files that begin with zeros, also those of the server's own tables

	Oldest *DatedDefinition `json:",omitempty"` // among the tables that applications made under Galera; nil for MySQL
}

// maxDDLLog is how much of ddl_recovery.log is read: 16,384 entries.
const maxDDLLog = 64 << 20

// readDDLLog notes the unfinished statements, and returns the log.
func (m *Reader) readDDLLog() ([]byte, error) {
	name := m.Layout.DataFile(ddllog.File)
	if m.Sizes[name] == 0 {
		return nil, nil
	}
	log, err := readHead(m.FS, name, int(min(m.Sizes[name], maxDDLLog)))
	m.Tables.Changing = ddllog.Pending(log)
	m.Tables.Unfinished = ddllog.HasPending(log)
	return log, err
}

// FindTableFiles compares the files with InnoDB's dictionary and with the table definitions.
func (m *Reader) FindTableFiles(r *innodb.Recovery) error {
	ddlLog, err := m.readDDLLog()
	if err != nil {
		return err
	}
	m.findStaleTables(r, ddlLog)
	t := &m.Tables
	m.findAuxiliaryTablespaces(r)
	t.SameID = m.filesWithSameID()
	clean := r.Log.Clean && m.View == nil && m.State != nil && m.State.Seqno >= 0
	t.AriaLog = m.missingAriaLog(clean)
	if !m.HasSystemFile(".frm") { // MySQL 8, or a copy that was made without definitions
		m.FindUnusedTablespaces(r, nil)
		return m.findCopiedTablespaces()
	}
	defined := slices.Concat(r.Tables, r.Created, lists.Where(r.Shared, func(t innodb.Table) bool { return !t.Stale }))
	defined = slices.DeleteFunc(defined, m.hasFormerDefinition)
	t.Definitions = lists.Where(definitionsOf(defined), m.isStillMissing)
	t.Shared = definitionsOf(r.Shared)
	t.System = m.missingSystemFiles(r)
	engines, err := m.findTruncatedParts(r, clean)
	m.findZeroedSystemDefinitions(!r.Log.Clean)
	m.findMissingParts(engines)
	m.FindUnusedTablespaces(r, engines)
	t.Unprepared = m.missingAfterPrepare(r, engines)
	t.Headless = m.headlessSystemTablespaces(r)
	t.Parts = slices.Compact(slices.Sorted(slices.Values(t.Parts)))
	return err
}

// hasFormerDefinition reports whether an interrupted RENAME has logged the new name of a table, and not
// yet moved its definition. MariaDB before 10.6 has no ddl_recovery.log that would show this.
func (m *Directory) hasFormerDefinition(t innodb.Table) bool {
	return t.Former != "" && m.KilledInDDL() && m.Has(m.Layout.DataFile(DefinitionOf(t.Former)))
}

// findAuxiliaryTablespaces looks for the tablespaces that hold no rows of an application.
func (m *Reader) findAuxiliaryTablespaces(r *innodb.Recovery) {
	t, owners := &m.Tables, map[string]innodb.Table{}
	for _, table := range slices.Concat(r.Tables, r.Shared) {
		owners[fmt.Sprintf("%016x", table.ID)] = table
	}
	var indexed []innodb.Table
	for _, table := range r.Tables {
		file := table.Name + ".ibd"
		isTruncatedIndex := m.isShort(m.Layout.DataFile(file)) && fullText.MatchString(path.Base(file))
		lacksData := isTruncatedIndex || m.isStillMissing(file)
		if table.Remote || table.New || !lacksData || m.beingRenamed(table) {
			continue
		}
		if id := fullText.FindStringSubmatch(path.Base(file)); id != nil {
			if owner := owners[id[2]]; HoldsRows(owner.Name) && owner.Name != "" && !m.IsChanging(owner.Name+".frm") {
				t.FullText, indexed = append(t.FullText, file), append(indexed, owner)
			}
		}
		if strings.HasPrefix(file, "mysql/wsrep_") && m.HasSystemFile(".ibd") {
			t.WsrepSchema = append(t.WsrepSchema, file)
		}
	}
	t.Indexed = definitionsOf(indexed)
	if r.Tables == nil { // the dictionary is unreadable, but an empty tablespace needs no other proof
		t.WsrepSchema = m.emptyWsrepTablespaces(r.Begun)
	}
}

// emptyWsrepTablespaces returns the empty tablespaces of mysql.wsrep_*, except those that the server was creating.
func (m *Reader) emptyWsrepTablespaces(begun []string) (files []string) {
	for _, name := range m.FilesIn(m.Layout.DataFile("mysql")) {
		file := "mysql/" + name
		isWsrep := strings.HasPrefix(name, "wsrep_") && path.Ext(name) == ".ibd"
		if isWsrep && m.isStillMissing(file) && !slices.Contains(begun, file) {
			files = append(files, file)
		}
	}
	return files
}

// Offsets in a .frm file, and its numbers of storage engines (measured with MariaDB 10.11).
const (
	FrmMagic          = "\xfe\x01"
	frmEngine         = 3
	frmLength         = 10 // u32
	frmVersionTag     = 64
	mariaDBVersionTag = "\x00\x10"

	FrmMyISAM      = 9
	FrmInnoDB      = 12
	FrmPartitioned = 20
	FrmAria        = 42
)

// engineExtensions are the files that a table needs besides its definition.
var engineExtensions = map[byte][]string{FrmMyISAM: {".MYD", ".MYI"}, FrmAria: {".MAD", ".MAI"}, FrmPartitioned: {".par"}}

// indexExtensions are the index files of MyISAM and Aria, by their data files.
var indexExtensions = map[string]string{".MYD": ".MYI", ".MAD": ".MAI"}

// findMissingParts looks for the files that the storage engine of each table needs, and
// for empty definitions and the missing ones of MyISAM and Aria tables.
func (m *Reader) findMissingParts(engines map[string]byte) {
	withData, isMariaDB := m.copiedTables(), m.Has(m.Layout.DataFile("aria_log_control"))
	for file := range m.DataFiles() {
		table := strings.TrimSuffix(file, path.Ext(file))
		if strings.Count(file, "/") != 1 || !HoldsRows(table) {
			continue
		}
		if definition := DefinitionOf(table); m.Sizes[m.Layout.DataFile(definition)] == 0 {
			index, isData := indexExtensions[path.Ext(file)]
			isEmpty := file == definition && withData && !m.KilledInDDL()
			if (isEmpty || isData && m.Has(m.Layout.DataFile(table+index))) && m.isStillMissing(definition) {
				m.Tables.Definitions = append(m.Tables.Definitions, definition)
			}
			continue
		}
		for _, extension := range neededExtensions(table, path.Ext(file), engines) {
			expected := withData
			if extension == ".par" {
				expected = isMariaDB // InnoDB of MySQL 5.7 partitions without this file
			}
			rewritten := m.KilledInDDL() && m.Has(m.Layout.DataFile(table+extension))
			if expected && !rewritten && m.isStillMissing(table+extension) {
				m.Tables.Parts = append(m.Tables.Parts, table+extension)
			}
		}
	}
	m.Tables.Definitions = slices.Compact(slices.Sorted(slices.Values(m.Tables.Definitions)))
}

// neededExtensions returns the files that have to accompany one file of a table.
func neededExtensions(table, extension string, engines map[string]byte) []string {
	if partition.MatchString(table) { // it has no definition of its own
		for _, extensions := range engineExtensions {
			if slices.Contains(extensions, extension) {
				return extensions
			}
		}
	}
	if extension != ".frm" {
		return nil
	}
	return engineExtensions[engines[table]]
}

// IsMissing reports whether a file of a table is absent or empty, and no crash explains that.
func (m *Directory) IsMissing(file string) bool {
	name := m.Layout.DataFile(file)
	if m.Sizes[name] > 0 || m.BehindLink(file) || m.IsChanging(file) {
		return false
	}
	if m.Has(name) {
		return indexExtensions[path.Ext(file)] == "" // a table without rows may have an empty data file
	}
	return !m.Dirs[name] && !m.Special[name] // DATA DIRECTORY makes a symbolic link
}

// isStillMissing is IsMissing for a server that may have created the file since the directory was listed.
func (m *Reader) isStillMissing(file string) bool {
	if !m.IsMissing(file) {
		return false
	}
	name := m.Layout.DataFile(file)
	_, err := fs.Lstat(m.FS, name)
	return m.Has(name) || err != nil
}

// IsChanging reports whether an interrupted schema change may have moved a file of a table.
func (m *Directory) IsChanging(file string) bool {
	if len(m.Tables.Changing) == 0 {
		return false
	}
	database, table := path.Split(strings.TrimSuffix(DefinitionOf(strings.TrimSuffix(file, path.Ext(file))), ".frm"))
	return slices.ContainsFunc(m.Tables.Changing, func(t ddllog.Target) bool {
		matches := func(file, name string) bool {
			return strings.EqualFold(prose.Either(t.Encoded, file, frm.NameOfFile(file)), name)
		}
		return matches(path.Clean(database), t.Database) && (t.Table == "" || matches(table, subtable.ReplaceAllString(t.Table, "")))
	})
}

// partition matches the suffix of a partition's files, subtable also that of a vector index.
var (
	partition = regexp.MustCompile(`#[Pp]#.*$`)
	subtable  = regexp.MustCompile(`#[Ppi]#.*$`)
)

// DefinitionOf returns the .frm file of a table or of one of its partitions.
func DefinitionOf(table string) string {
	if strings.Contains(table, "#") { // this runs several times for each file
		table = subtable.ReplaceAllString(table, "")
	}
	return table + ".frm"
}

// definitionsOf returns the sorted .frm files of the application's tables among these.
func definitionsOf(tables []innodb.Table) (files []string) {
	for _, t := range tables {
		if strings.Count(t.Name, "/") == 1 && fs.ValidPath(t.Name) && HoldsRows(t.Name) {
			files = append(files, DefinitionOf(t.Name))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// HasSystemFile reports whether the database mysql has a file with this extension.
func (m *Directory) HasSystemFile(extension string) bool {
	return slices.ContainsFunc(m.FilesIn(m.Layout.DataFile("mysql")), func(name string) bool { return path.Ext(name) == extension })
}

// TableOf returns the table of a file, as SQL names it.
func TableOf(file string) string {
	database, table := frm.TableOfFile(file)
	return database + "." + table
}

// TablesOf returns the tables of files, each once.
func TablesOf(files []string) []string { return lists.Distinct(files, TableOf) }

// AlterLeftovers lists the temporary files that an interrupted ALTER TABLE left.
// Those that begin with #sql-ib are something else: dropped tables that wait for a
// purge.
func (m *Directory) AlterLeftovers() []string {
	return lists.Where(m.Below(m.Data), func(name string) bool {
		base := path.Base(name)
		return strings.HasPrefix(base, "#sql-") && !strings.HasPrefix(base, "#sql-ib")
	})
}
