package mariabackup

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// applyTrackedChanges is applySchemaChanges for XtraBackup's --lock-ddl=REDUCED. It writes FILE.crpt, ID.del, ID.ren with a version
// and the new name, and FILE.new (percona/percona-xtrabackup storage/innobase/xtrabackup/src/ddl_tracker.cc).
func (a *Assembly) applyTrackedChanges(files []string, stored map[string]string) {
	var names map[string]string // by tablespace ID
	renamed := map[string]string{}
	created := map[string]string{}
	for _, name := range files {
		stem := stemOf(name)
		switch extension := path.Ext(stem); extension {
		case ".crpt":
			delete(stored, strings.TrimSuffix(stem, extension))
		case ".new":
			created[strings.TrimSuffix(stem, extension)] = stem
		case ".del", ".ren":
			if names == nil {
				names = a.namesByID(stored)
			}
			id, _, _ := strings.Cut(path.Base(name), ".")
			source := stored[names[id]]
			delete(stored, names[id])
			if extension == ".del" {
				break
			}
			if target := a.renameTarget(name); target == "" {
				a.Defects = append(a.Defects, defect(Unpreparable, name, "%s is damaged", name)...)
			} else if source != "" {
				renamed[target] = source
			}
		default:
			continue
		}
		a.consumed[name] = true
	}
	maps.Copy(stored, renamed)
	maps.Copy(stored, created)
}

func (a *Assembly) namesByID(stored map[string]string) map[string]string {
	names := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		space, _, _ := innodb.Stated(a.fsys, name)
		if d, _ := readDelta(a.fsys, name); d != nil { // a damaged one is reported later
			space.ID = d.space
		}
		names[strconv.FormatUint(uint64(space.ID), 10)] = name
	}
	return names
}

// renameTarget returns the name in a .ren file, "" if it has none.
func (a *Assembly) renameTarget(name string) string {
	text, _ := readHead(a.fsys, name, maxPath) // an unreadable file names nothing
	_, target, _ := strings.Cut(strings.TrimSpace(string(text)), "\n")
	if target = path.Clean(target); !fs.ValidPath(target) || path.Ext(target) != ".ibd" {
		return ""
	}
	return target
}
