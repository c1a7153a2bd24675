package mariabackup

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// maxPath bounds the name in a .ren file.
const maxPath = 1024

// An Assembly is a backup as --prepare arranges it before it applies the redo log: tables that were dropped, renamed or
// created during the run have their final names, and an increment's pages lie over those of its base.
// All other files, the redo log included, are the backup's own.
type Assembly struct {
	Defects []Defect
	// LacksBaseLog says that the pages may be outdated: the redo log of a base is needed, and only a server can apply it.
	LacksBaseLog bool

	fsys        fs.FS
	record      *Record
	tablespaces map[string]*tablespace // by final name
	consumed    map[string]bool        // files of the backup that --prepare removes or renames
}

// Assemble arranges the backup at the root of fsys. base is nil for a full backup.
func Assemble(ctx context.Context, fsys fs.FS, r *Record, base *Assembly) (*Assembly, error) {
	a := &Assembly{fsys: fsys, record: r, tablespaces: map[string]*tablespace{}, consumed: map[string]bool{}}
	files := a.list()
	stored := map[string]string{} // by final name: the file, or the stem of its .delta and .meta files
	for _, name := range files {
		stem := stemOf(name)
		if innodb.IsTablespace(stem) && (stem != name) == (base != nil) {
			stored[stem] = stem
		}
		a.consumed[name] = stem != name || stored[name] != ""
	}
	if r.IsXtraBackup {
		a.applyTrackedChanges(files, stored)
	} else {
		a.applySchemaChanges(files, stored)
	}
	var patch *innodb.Patch
	if base != nil {
		var err error
		if patch, err = base.readPatch(ctx); err != nil {
			return nil, err
		}
		a.LacksBaseLog = base.LacksBaseLog || patch == nil
	}
	parents := base.bySpace()
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		source := stored[name]
		if exists(fsys, source) {
			a.tablespaces[name] = &tablespace{fsys: fsys, file: source, size: sizeOf(fsys, source)}
			continue
		}
		d, err := readDelta(fsys, source)
		if err != nil {
			a.Defects = append(a.Defects, defect(Unpreparable, source+deltaSuffix, "%s", err)...)
			continue
		}
		t := &tablespace{fsys: fsys, file: d.name, delta: d, patch: patch}
		a.tablespaces[name] = t
		a.link(name, t, base, parents)
	}
	if base != nil && !r.IsXtraBackup {
		a.findDuplicates(ctx, files, base)
	}
	return a, ctx.Err()
}

// findDuplicates looks for a table that was renamed early in the run of an increment, so that the tool copied it as a new one and
// noted nothing about its old name. --prepare then fails on two files with one tablespace ID (measured with MariaDB 10.11.19).
func (a *Assembly) findDuplicates(ctx context.Context, files []string, base *Assembly) {
	isMentioned := map[string]bool{}
	for _, name := range files {
		if table, rest, _ := strings.Cut(name, "."); rest != "frm" {
			isMentioned[table+".ibd"] = true
		}
	}
	copied := map[uint32]string{}
	for _, t := range a.tablespaces {
		if t.delta == nil && t.id() != 0 {
			copied[t.id()] = t.file
		}
	}

	logged := sync.OnceValue(func() map[string]uint32 { return base.loggedFiles(ctx) })
	for _, name := range slices.Sorted(maps.Keys(base.tablespaces)) {
		if len(copied) == 0 || path.Ext(name) != ".ibd" || isMentioned[name] {
			continue
		}

		id := base.tablespaces[name].id()
		if id == 0 { // the table was so new that only --prepare writes its first page
			id = logged()[name]
		}
		if file := copied[id]; file != "" {
			a.Defects = append(a.Defects, defect(Unpreparable, file, "--prepare fails, because %s has the tablespace ID of %s in the base", file, name)...)
		}
	}
}

// loggedFiles returns nil if the redo log cannot be read, which is a defect of its own.
func (a *Assembly) loggedFiles(ctx context.Context) map[string]uint32 {
	f, err := openFile(a.fsys, a.record.LogName())
	if err != nil {
		return nil
	}
	defer f.Close()

	ids, err := innodb.LoggedFiles(ctx, []innodb.File{{Name: a.record.LogName(), At: f, Size: f.size}})
	if err != nil {
		return nil
	}
	return ids
}

// list returns the files at the top and in the directories of databases.
func (a *Assembly) list() (files []string) {
	_ = fs.WalkDir(a.fsys, ".", func(name string, e fs.DirEntry, err error) error { // the analysis reports what cannot be listed
		switch {
		case err != nil:
		case e.IsDir() && strings.Contains(name, "/"):
			return fs.SkipDir
		case e.Type().IsRegular():
			files = append(files, name)
		}
		return nil
	})
	return files
}

// applySchemaChanges follows the .del, .ren and .new files, in the order of xtrabackup_prepare_func.
func (a *Assembly) applySchemaChanges(files []string, stored map[string]string) {
	renamed := map[string]string{}
	for _, name := range files {
		extension := path.Ext(name)
		table := strings.TrimSuffix(name, extension) + ".ibd"
		if !strings.Contains(name, "/") || extension != ".del" && extension != ".ren" {
			continue
		}
		a.consumed[name] = true
		source := stored[table]
		delete(stored, table)
		if extension == ".ren" {
			target, _ := readHead(a.fsys, name, maxPath) // an unreadable file names nothing
			if source == "" || !fs.ValidPath(string(target)) || strings.Count(string(target), "/") != 1 {
				a.Defects = append(a.Defects, defect(Unpreparable, name, "%s is damaged, or the tablespace that it renames is missing", name)...)
				continue
			}
			renamed[string(target)+".ibd"] = source
		}
	}
	maps.Copy(stored, renamed)
	for _, name := range files {
		stem := stemOf(name)
		if table, isNew := strings.CutSuffix(stem, ".new"); isNew && strings.Contains(name, "/") {
			a.consumed[name] = true
			stored[table+".ibd"] = stem
		}
	}
}

// readPatch reads the changes that happened during the run and before its last checkpoint. The copied pages may lack
// them, and so does the next increment, which has only pages that changed after that checkpoint.
func (a *Assembly) readPatch(ctx context.Context) (*innodb.Patch, error) {
	if a.record.IsPrepared() {
		return &innodb.Patch{}, nil
	}
	f, err := openFile(a.fsys, a.record.LogName())
	if err != nil {
		return nil, nil // a defect of the base
	}
	defer f.Close()
	return innodb.ReadPatch(ctx, []innodb.File{{Name: a.record.LogName(), At: f, Size: f.size}}, a.record.ToLSN)
}

// bySpace indexes the tables by tablespace ID, by which --prepare finds them after a RENAME (xb_delta_open_matching_space).
func (a *Assembly) bySpace() map[uint32]*tablespace {
	if a == nil {
		return nil
	}
	spaces := map[uint32]*tablespace{}
	for _, name := range slices.Sorted(maps.Keys(a.tablespaces)) {
		if t := a.tablespaces[name]; path.Ext(name) == ".ibd" && t.id() != 0 {
			spaces[t.id()] = t
		}
	}
	return spaces
}

// link lays a delta over its tablespace in the base. A table that is newer than the base has none.
func (a *Assembly) link(name string, t *tablespace, base *Assembly, parents map[uint32]*tablespace) {
	isTable := path.Ext(name) == ".ibd"
	if base != nil {
		t.below = parents[t.delta.space]
		if sameName := base.tablespaces[name]; t.below == nil && sameName != nil && (!isTable || sameName.id() == 0) {
			t.below = sameName
		}
	}
	if !isTable && t.delta.space == 0 { // the later files of the system tablespace have no header
		for other, earlier := range a.tablespaces {
			if earlier != t && earlier.delta != nil && earlier.delta.space == 0 && !strings.Contains(other, "/") {
				t.format = earlier.format
				t.first += uint32(earlier.size / int64(t.delta.pageSize))
			}
		}
	}
	if err := t.measure(); err != nil {
		a.Defects = append(a.Defects, defect(Unpreparable, t.file, "%s", err)...)
	}
}

// CheckDeltas verifies every page in the .delta files, and returns the number of pages in each.
func (a *Assembly) CheckDeltas(ctx context.Context, isSkipped func(tablespace string) bool) (pages map[string]uint64, found []Defect) {
	pages = map[string]uint64{}
	minLSN := a.record.FromLSN + 1
	if a.record.IsXtraBackup { // release 8 also copies pages at from_lsn (write_filt.cc wf_incremental_process)
		minLSN--
	}
	for _, name := range slices.Sorted(maps.Keys(a.tablespaces)) {
		t := a.tablespaces[name]
		if t.delta == nil || t.format.Physical == 0 || isSkipped(name) {
			continue
		}
		pages[t.file] = uint64(len(t.delta.numbers))
		if err := t.delta.checkPages(ctx, a.fsys, t.format, t.first, minLSN); err != nil {
			found = append(found, defect(Unpreparable, t.file, "%s", err)...)
		}
	}
	return pages, found
}

// IsUnchanged reports whether the assembly has the same files as the backup.
func (a *Assembly) IsUnchanged() bool {
	for name, isConsumed := range a.consumed {
		if t := a.tablespaces[name]; isConsumed && (t == nil || t.file != name) {
			return false
		}
	}
	return true
}
