package galera

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/format/frm"
	"github.com/lastwrite/lastwrite/parse/ddllog"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// tableFiles lists the missing files of tables, other than the tablespaces in
// engine.Gone. Paths are relative to the data directory.
type tableFiles struct {
	Definitions []string `json:",omitempty"` // .frm files of tables whose data is there
	Parts       []string `json:",omitempty"` // partition lists, files of MyISAM and Aria; these and definitions also if truncated
	FullText    []string `json:",omitempty"` // tablespaces of full-text indexes
	Indexed     []string `json:",omitempty"` // the .frm files of the tables that these indexes belong to
	WsrepSchema []string `json:",omitempty"` // tablespaces of mysql.wsrep_*

	// These are reported by checkOtherFiles.
	System     []string `json:"-"` // tablespaces and definitions of the server's other InnoDB tables
	Unprepared []string `json:"-"` // tablespaces that a backup lacks after --prepare
	Headless   []string `json:"-"` // tablespaces of the server's tables in a backup that do not begin with their own ID

	Crashed   []string `json:",omitempty"` // index files of MyISAM and Aria that are marked as crashed
	Discarded []string `json:",omitempty"` // tablespaces that wait for an import
	Unused    []string `json:",omitempty"` // .ibd files that no table uses, sorted

	AriaLog string `json:",omitempty"` // the log file that crash recovery needs for the Aria tables of applications

	// Shared are the .frm files, missing or not, of the tables in the system tablespace.
	Shared []string `json:",omitempty"`
	// Changing are the targets of the schema changes that the next start completes or
	// reverts. Their files may be missing or have temporary names.
	Changing []ddllog.Target `json:",omitempty"`
	// Unfinished tells that ddl_recovery.log has an unfinished statement, with or without a target.
	Unfinished bool `json:",omitempty"`

	Stale  []staleTable `json:",omitempty"`
	Zeroed []string     `json:",omitempty"` // .frm files that begin with zeros, also those of the server's own tables
}

// maxDDLLog is how much of ddl_recovery.log is read: 16,384 entries.
const maxDDLLog = 64 << 20

// readDDLLog notes the unfinished statements, and returns the log.
func (m *model) readDDLLog() ([]byte, error) {
	name := m.Layout.data(ddllog.File)
	if m.Sizes[name] == 0 {
		return nil, nil
	}
	log, err := readHead(m.FS, name, int(min(m.Sizes[name], maxDDLLog)))
	m.Tables.Changing = ddllog.Pending(log)
	m.Tables.Unfinished = ddllog.HasPending(log)
	return log, err
}

// findTableFiles compares the files with InnoDB's dictionary and with the table definitions.
func (m *model) findTableFiles(r *innodb.Recovery) error {
	ddlLog, err := m.readDDLLog()
	if err != nil {
		return err
	}
	m.findStaleTables(r, ddlLog)
	t := &m.Tables
	m.findAuxiliaryTablespaces(r)
	clean := r.Log.Clean && m.View == nil && m.State != nil && m.State.Seqno >= 0
	t.AriaLog = m.missingAriaLog(clean)
	if !m.hasSystemFile(".frm") { // MySQL 8, or a copy that was made without definitions
		m.findUnusedTablespaces(r, nil)
		return nil
	}
	defined := slices.Concat(r.Tables, r.Created, lists.Where(r.Shared, func(t innodb.Table) bool { return !t.Stale }))
	defined = slices.DeleteFunc(defined, m.hasFormerDefinition)
	t.Definitions = lists.Where(definitionsOf(defined), m.isMissing)
	t.Shared = definitionsOf(r.Shared)
	t.System = m.missingSystemFiles(r)
	engines, err := m.findTruncatedParts(clean)
	m.findZeroedSystemDefinitions(!r.Log.Clean)
	m.findMissingParts(engines)
	m.findUnusedTablespaces(r, engines)
	t.Unprepared = m.missingAfterPrepare(r, engines)
	t.Headless = m.headlessSystemTablespaces(r)
	t.Parts = slices.Compact(slices.Sorted(slices.Values(t.Parts)))
	return err
}

// hasFormerDefinition reports whether an interrupted RENAME has logged the new name of a table, and not
// yet moved its definition. MariaDB before 10.6 has no ddl_recovery.log that would show this.
func (m *model) hasFormerDefinition(t innodb.Table) bool {
	return t.Former != "" && m.killedInDDL() && m.Has(m.Layout.data(definitionOf(t.Former)))
}

// findAuxiliaryTablespaces looks for the tablespaces that hold no rows of an application.
func (m *model) findAuxiliaryTablespaces(r *innodb.Recovery) {
	t, owners := &m.Tables, map[string]innodb.Table{}
	for _, table := range slices.Concat(r.Tables, r.Shared) {
		owners[fmt.Sprintf("%016x", table.ID)] = table
	}
	var indexed []innodb.Table
	for _, table := range r.Tables {
		file := table.Name + ".ibd"
		if table.Remote || table.New || !m.isMissing(file) || m.beingRenamed(table) {
			continue
		}
		if id := fullText.FindStringSubmatch(path.Base(file)); id != nil {
			if owner := owners[id[2]]; holdsRows(owner.Name) && owner.Name != "" && !m.isChanging(owner.Name+".frm") {
				t.FullText, indexed = append(t.FullText, file), append(indexed, owner)
			}
		}
		if strings.HasPrefix(file, "mysql/wsrep_") && m.hasSystemFile(".ibd") {
			t.WsrepSchema = append(t.WsrepSchema, file)
		}
	}
	t.Indexed = definitionsOf(indexed)
	if r.Tables == nil { // the dictionary is unreadable, but an empty tablespace needs no other proof
		t.WsrepSchema = m.emptyWsrepTablespaces(r.Begun)
	}
}

// emptyWsrepTablespaces returns the empty tablespaces of mysql.wsrep_*, except those that the server was creating.
func (m *model) emptyWsrepTablespaces(begun []string) (files []string) {
	for _, name := range m.in(m.Layout.data("mysql")) {
		file := "mysql/" + name
		isWsrep := strings.HasPrefix(name, "wsrep_") && path.Ext(name) == ".ibd"
		if isWsrep && m.isMissing(file) && !slices.Contains(begun, file) {
			files = append(files, file)
		}
	}
	return files
}

// Offsets in a .frm file, and its numbers of storage engines (measured with MariaDB 10.11).
const (
	frmMagic          = "\xfe\x01"
	frmEngine         = 3
	frmLength         = 10 // u32
	frmVersionTag     = 64
	mariaDBVersionTag = "\x00\x10"

	frmMyISAM      = 9
	frmInnoDB      = 12
	frmPartitioned = 20
	frmAria        = 42
)

// engineExtensions are the files that a table needs besides its definition.
var engineExtensions = map[byte][]string{frmMyISAM: {".MYD", ".MYI"}, frmAria: {".MAD", ".MAI"}, frmPartitioned: {".par"}}

// indexExtensions are the index files of MyISAM and Aria, by their data files.
var indexExtensions = map[string]string{".MYD": ".MYI", ".MAD": ".MAI"}

// findMissingParts looks for the files that the storage engine of each table needs, and
// for empty definitions and the missing ones of MyISAM and Aria tables.
func (m *model) findMissingParts(engines map[string]byte) {
	withData, isMariaDB := m.copiedTables(), m.Has(m.Layout.data("aria_log_control"))
	for file := range m.sizes() {
		table := strings.TrimSuffix(file, path.Ext(file))
		if strings.Count(file, "/") != 1 || !holdsRows(table) {
			continue
		}
		if definition := definitionOf(table); m.Sizes[m.Layout.data(definition)] == 0 {
			index, isData := indexExtensions[path.Ext(file)]
			isEmpty := file == definition && withData && !m.killedInDDL()
			if (isEmpty || isData && m.Has(m.Layout.data(table+index))) && m.isMissing(definition) {
				m.Tables.Definitions = append(m.Tables.Definitions, definition)
			}
			continue
		}
		for _, extension := range neededExtensions(table, path.Ext(file), engines) {
			expected := withData
			if extension == ".par" {
				expected = isMariaDB // InnoDB of MySQL 5.7 partitions without this file
			}
			rewritten := m.killedInDDL() && m.Has(m.Layout.data(table+extension))
			if expected && !rewritten && m.isMissing(table+extension) {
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

// isMissing reports whether a file of a table is absent or empty, and no crash explains that.
func (m *model) isMissing(file string) bool {
	name := m.Layout.data(file)
	if m.Sizes[name] > 0 || m.behindLink(file) || m.isChanging(file) {
		return false
	}
	if m.Has(name) {
		return indexExtensions[path.Ext(file)] == "" // a table without rows may have an empty data file
	}
	_, err := fs.Lstat(m.FS, name) // DATA DIRECTORY makes a symbolic link
	return err != nil
}

// isChanging reports whether an interrupted schema change may have moved a file of a table.
func (m *model) isChanging(file string) bool {
	if len(m.Tables.Changing) == 0 {
		return false
	}
	database, table := path.Split(strings.TrimSuffix(definitionOf(strings.TrimSuffix(file, path.Ext(file))), ".frm"))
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

// definitionOf returns the .frm file of a table or of one of its partitions.
func definitionOf(table string) string { return subtable.ReplaceAllString(table, "") + ".frm" }

// definitionsOf returns the sorted .frm files of the application's tables among these.
func definitionsOf(tables []innodb.Table) (files []string) {
	for _, t := range tables {
		if strings.Count(t.Name, "/") == 1 && fs.ValidPath(t.Name) && holdsRows(t.Name) {
			files = append(files, definitionOf(t.Name))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// hasSystemFile reports whether the database mysql has a file with this extension.
func (m *model) hasSystemFile(extension string) bool {
	return slices.ContainsFunc(m.in(m.Layout.data("mysql")), func(name string) bool { return path.Ext(name) == extension })
}

// hasUserTables reports whether the directory holds a table of an application.
func (m *model) hasUserTables() bool {
	for file := range m.sizes() {
		extension := path.Ext(file)
		if (extension == ".frm" || extension == ".ibd") && strings.Count(file, "/") == 1 && holdsRows(file) {
			return true
		}
	}
	return false
}

// isStandalone reports whether the directory has tables of applications, and has never been in a cluster.
// A table counts also if only the dictionary still lists it.
func (m *model) isStandalone() bool {
	return m.Condition == fresh && (m.hasUserTables() || len(m.Engine.Gone)+len(m.Tables.Definitions) > 0)
}

// hasDatabase reports whether the tables of the directory are expected to be complete, with or without Galera.
func (m *model) hasDatabase() bool { return m.Condition.usable() || m.isStandalone() }

// tableOf returns the table of a file, as SQL names it.
func tableOf(file string) string {
	database, table := frm.TableOfFile(file)
	return database + "." + table
}

// tablesOf returns the tables of files, each once.
func tablesOf(files []string) []string { return lists.Distinct(files, tableOf) }

// mayFailAriaRecovery reports whether the next start may replay the Aria log on a table
// that lacks a file. The server aborted at an empty one (measured with MariaDB 10.11).
func (m *model) mayFailAriaRecovery() bool {
	return !m.Engine.Clean && slices.ContainsFunc(m.Tables.Parts, func(file string) bool { return strings.HasPrefix(path.Ext(file), ".MA") })
}

// mayBeRenamed reports whether an interrupted schema change has left a tablespace under a
// temporary name next to a file. TRUNCATE does so without an entry in ddl_recovery.log.
func (m *model) mayBeRenamed(file string) bool {
	return m.Condition == schemaChange && slices.ContainsFunc(m.in(path.Dir(m.Layout.data(file))), func(name string) bool {
		return strings.HasPrefix(name, "#sql") && path.Ext(name) == ".ibd"
	})
}
