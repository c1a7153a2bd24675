package innodb

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
)

// A Vacated is a table name that the redo log drops or renames, and that still has files.
type Vacated struct {
	Name string // such as "shop/orders"
	// Successor is the name under which the table lives on, "" if it was dropped.
	Successor string
	// Deleted tells that the log deletes the tablespace which had Name, as TRUNCATE does after a rename.
	Deleted bool
}

func isTemporaryName(table string) bool { return strings.HasPrefix(path.Base(table), "#sql") }

// noteName records that a tablespace has the file name of a table.
func (t *fileRecords) noteName(n *named, file string) {
	name := tableOfFile(file)
	if isTemporaryName(name) || name == n.tableName {
		return
	}
	n.tableName = name
	if len(t.holders) < maxTablespaces || t.holders[name] != nil {
		t.holders[name] = n
	}
}

// vacatedNames returns the names that no tablespace has at the end of the log, or is about to get back.
func (t *fileRecords) vacatedNames() []string {
	vacated := maps.Clone(t.holders)
	for _, n := range t.named {
		if !n.deleted {
			delete(vacated, n.tableName)
		}
	}
	return slices.Sorted(maps.Keys(vacated))
}

// findVacated sets Recovery.Vacated. The file operations of a DROP are those of DISCARD TABLESPACE,
// so the recovered dictionary has to tell them apart.
func (r *recovery) findVacated(ctx context.Context) error {
	_, isPhysical := r.Log.version.records.(physical)
	if r.options.HasFiles == nil || r.Log.Clean || !isPhysical {
		return nil
	}
	names := slices.DeleteFunc(r.player.files.vacatedNames(), func(name string) bool { return !r.options.HasFiles(name) })
	if len(names) == 0 {
		return nil
	}
	listed, err := r.recoveredTableNames(ctx)
	if listed == nil {
		return err
	}
	for _, name := range names {
		if listed[name] {
			continue
		}
		holder := r.player.files.holders[name]
		v := Vacated{Name: name, Deleted: holder.deleted}
		if listed[holder.tableName] {
			v.Successor = holder.tableName
		}
		r.Vacated = append(r.Vacated, v)
	}
	r.Discarded = slices.DeleteFunc(r.Discarded, func(t Table) bool { return !listed[t.Name] })
	return nil
}

// recoveredTableNames applies the log to SYS_TABLES, in a pass of its own. The result is nil if a page is unreadable.
func (r *recovery) recoveredTableNames(ctx context.Context) (map[string]bool, error) {
	s := &Snapshot{redo: map[uint32]map[uint32]*pageRedo{}}
	pass := &recovery{Recovery: &Recovery{Log: r.Log}, ring: r.ring} // r.scan has to stay at the end of the log
	err := pass.follow(ctx, func(m *mtr) {
		s.addRedo(m)
		maps.DeleteFunc(s.redo, func(space uint32, _ map[uint32]*pageRedo) bool { return space != 0 })
	})
	if err != nil {
		return nil, err
	}
	system := &Tablespace{spaceFiles: *r.store.system, snapshot: s}
	load := func(number uint32) (*image, error) {
		page := &image{id: pageID{0, number}, bytes: make([]byte, system.Physical)}
		page.blind = system.Read(number, page.bytes) != nil
		return page, nil
	}
	names := map[string]bool{}
	ok, err := walkDictionary(load, func(_ *image, rows []tableRow) {
		for _, row := range rows {
			names[row.Name] = true
		}
	})
	if !ok {
		return nil, err
	}
	return names, nil
}
