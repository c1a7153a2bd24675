package ondisk

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// What the server says to tablespaces that are cut short or missing. All of it
// was measured; the functions are of mysql/mysql-server 8.0.39,
// storage/innobase.
const (
	// fsp/fsp0sysspace.cc SysTablespace::check_size
	saysOtherSize = "The Auto-extending innodb_system data file './%s' is of a different size %d pages (rounded down to MB) than specified in the .cnf file: initial %d pages"
	// srv/srv0start.cc srv_start
	saysNoTail = "Tablespace size stored in header is %d pages, but the sum of data file sizes is"
	// fil/fil0fil.cc Fil_shard::get_file_size and fil_report_invalid_page_access
	saysTooSmall = "The size of tablespace file './%s' is only %d, should be at least %d!"
	saysOutside  = "space name %s, which is outside the tablespace bounds"
	// fil/fil0fil.cc fil_tablespace_lookup_for_recovery
	saysNoFile = "Could not find any file associated with the tablespace ID: %d"
	// sql/dd/impl/bootstrap, when the folder "mysql" is not there
	saysNoSchema = "System schema directory does not exist."
)

// reservedSpaces begin the numbers of the server's own tablespaces: undo logs, the
// dictionary, temporary tables (include/dict0dict.h dict_sys_t).
const reservedSpaces = 0xf0000000

// unwhole returns the first tablespace that is shorter than its first page says,
// or that the redo log changes or the dictionary lists and no file holds; nil if
// there is none. changed has the tablespaces that the redo log speaks of: true for
// those that a start opens for it, false for those that it deletes.
func (m *Model) unwhole(changed map[uint32]bool) *lack {
	there := map[uint32]bool{}
	var found *lack
	for _, name := range m.Below(m.Data) {
		base := path.Base(name)
		undo := strings.HasPrefix(base, "undo_") || path.Ext(base) == ".ibu"
		system := strings.HasPrefix(base, "ibdata")
		if !undo && !system && path.Ext(base) != ".ibd" || m.Sizes[name] == 0 {
			continue
		}
		s, stated, ok := innodb.Stated(m.FS, name)
		if !ok {
			continue
		}
		there[s.ID] = true
		if m.Sizes[name] >= stated || system && !m.alone(base) || found != nil {
			continue
		}
		found = &lack{File: name, State: fmt.Sprintf("truncated (%d of %d bytes)", m.Sizes[name], stated)}
		if opened := system || s.ID >= reservedSpaces || changed[s.ID]; opened {
			found.Says = m.saysOf(name, s)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(changed)) {
		opened := changed[id] && id != 0 && id < reservedSpaces
		if opened && !there[id] && found == nil {
			found = &lack{File: m.In("#innodb_redo"), State: fmt.Sprintf("for tablespace %d, whose file is missing", id), Says: fmt.Sprintf(saysNoFile, id)}
		}
	}
	listed, damaged := m.inDictionary()
	if found == nil {
		found = damaged
	}
	for _, t := range listed {
		if _, logged := changed[t.Space]; !logged && !t.Remote && !there[t.Space] && found == nil {
			found = &lack{File: m.In(t.Name + ".ibd"), State: "missing"}
		}
	}
	return found
}

// inDictionary are the tablespaces that the dictionary lists, or what is wrong with it. A
// table that is being made or dropped when a server is killed has its file or not.
func (m *Model) inDictionary() ([]innodb.Table, *lack) {
	var dictionary innodb.File
	var copies []innodb.File
	for _, name := range m.Below(m.Data) {
		if path.Ext(name) != ".dblwr" && name != m.In("mysql.ibd") {
			continue
		}
		in, err := m.Open(name)
		if err != nil {
			return nil, nil
		}
		defer in.Close()
		f := innodb.File{Name: name, At: in, Size: m.Sizes[name]}
		if path.Ext(name) == ".dblwr" {
			copies = append(copies, f)
		} else {
			dictionary = f
		}
	}
	if dictionary.Size == 0 {
		return nil, nil
	}
	tables, damage, err := innodb.DictionaryTables(dictionary, copies)
	if err != nil {
		return nil, nil // the pass over the input reads the whole file, and reports this
	}
	if damage != nil {
		page := damage.Offset / damage.Length
		return nil, &lack{File: dictionary.Name, State: fmt.Sprintf("damaged on page %d, where it lists the tables", page), Says: fmt.Sprintf(innodb.DamagedDictionary, page)}
	}
	return slices.DeleteFunc(tables, func(t innodb.Table) bool { return strings.Contains(t.Name, "/#") }), nil
}

// alone reports whether a file is the whole system tablespace: its first page
// states the size of all its files.
func (m *Model) alone(system string) bool {
	list := m.Conf.DataFilePath.V
	return len(list) == 1 && path.Base(list[0].Name) == system || len(list) == 0 && system == "ibdata1"
}

// saysOf is what the server says when it opens a tablespace that is cut short.
func (m *Model) saysOf(name string, s innodb.Space) string {
	const newFile = 7 // pages that a table begins with (include/fil0fil.h FIL_IBD_FILE_INITIAL_SIZE)
	size, page, base := m.Sizes[name], int64(s.Physical), path.Base(name)
	within := strings.TrimPrefix(name, m.Data+"/")
	switch {
	case strings.HasPrefix(base, "ibdata"):
		initial := int64(12 << 20)
		if list := m.Conf.DataFilePath.V; len(list) > 0 {
			initial = list[0].Size
		}
		if size < initial {
			return fmt.Sprintf(saysOtherSize, base, size>>20<<20/page, initial/page)
		}
		return fmt.Sprintf(saysNoTail, s.Pages)
	case strings.HasPrefix(base, "undo_"):
		return fmt.Sprintf(saysOutside, "innodb_"+base)
	case size < newFile*page:
		return fmt.Sprintf(saysTooSmall, within, size, newFile*page)
	}
	return fmt.Sprintf(saysOutside, strings.TrimSuffix(within, ".ibd"))
}
