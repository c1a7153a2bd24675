package innodb_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestConflicts(t *testing.T) {
	const a, b, page = "./t/a.ibd", "./t/b.ibd", 16 << 10
	type files = map[string]innodb.TablespaceFile
	file := func(id uint32, pages int64) innodb.TablespaceFile {
		return innodb.TablespaceFile{Exists: true, Size: pages * page, Space: innodb.Space{ID: id, Physical: page}}
	}
	discard := [][]byte{redolog.FileModify(9, b), redolog.FileModify(8, a), redolog.FileDelete(9, b)}
	rename := [][]byte{redolog.FileRename(8, a, b)}
	for name, tt := range map[string]struct {
		records           [][]byte
		files             files
		refuses, discards bool
	}{
		"discarded":                       {discard, files{a: file(8, 4)}, false, true},
		"copy of an open tablespace":      {discard, files{a: file(8, 4), b: file(8, 4)}, true, true},
		"copy of another tablespace":      {discard, files{a: file(8, 4), b: file(7, 4)}, false, true},
		"copy that recovery never opens":  {discard[1:], files{a: file(8, 4), b: file(8, 4)}, false, true},
		"copy of an imported tablespace":  {append(discard[:3:3], redolog.FileDelete(8, a)), files{a: file(8, 4), b: file(8, 4)}, true, true},
		"its own export":                  {discard, files{a: file(8, 4), b: file(9, 4)}, false, true},
		"part of its own export":          {discard, files{a: file(8, 4), b: file(9, 2)}, true, true},
		"another table takes the name":    {append(discard[:3:3], rename...), files{b: file(8, 4)}, false, false},
		"rename, pending":                 {rename, files{a: file(8, 4)}, false, false},
		"rename, done, with the old file": {rename, files{a: file(8, 4), b: file(8, 4)}, false, false},
		"rename onto another tablespace":  {rename, files{a: file(8, 4), b: file(7, 4)}, true, false},
		"rename onto an empty file":       {rename, files{a: file(8, 4), b: {Exists: true}}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode().crashed()
			n.log.Append(tt.records...)
			r := n.recover(t, innodb.Options{Stat: func(name string) innodb.TablespaceFile { return tt.files[name] }})
			assert.Equal(t, tt.discards, len(r.Discarded) > 0)
			if !tt.refuses {
				assert.Empty(t, r.Conflicts)
			} else if assert.Len(t, r.Conflicts, 1) {
				assert.Equal(t, b, r.Conflicts[0].File)
				assert.Equal(t, tt.discards, r.Conflicts[0].Discarded)
			}
		})
	}
}

// TestDeferredTablespaces: new files have no ID, so recovery goes by their names.
func TestDeferredTablespaces(t *testing.T) {
	const table, old = "./t/a.ibd", "./t/#sql-ib1.ibd"
	truncate := [][]byte{redolog.FileCreate(8, table), redolog.FileRename(8, table, old), redolog.FileCreate(9, table)}
	for name, tt := range map[string]struct {
		records [][]byte
		ids     map[string]uint32 // of the files
		refuses bool
	}{
		"the rename is lost":        {truncate, map[string]uint32{table: 0}, true},
		"the rename is done":        {truncate, map[string]uint32{table: 0, old: 0}, false},
		"the old file has its ID":   {truncate, map[string]uint32{table: 8}, false},
		"no new tablespace yet":     {truncate[:2], map[string]uint32{table: 0}, false},
		"the old one is deleted":    {append(truncate[:3:3], redolog.FileDelete(8, old)), map[string]uint32{table: 0}, false},
		"the old one is named anew": {append(truncate[:3:3], redolog.FileModify(8, old)), map[string]uint32{table: 0}, false},
	} {
		n := newNode().crashed()
		n.log.Append(tt.records...)
		r := n.recover(t, innodb.Options{Stat: func(name string) innodb.TablespaceFile {
			id, exists := tt.ids[name]
			return innodb.TablespaceFile{Exists: exists, Size: 64 << 10, Space: innodb.Space{ID: id, Physical: 16 << 10}}
		}})
		assert.Equal(t, int64(100), *r.LastFileOperation, name)
		if !tt.refuses {
			assert.Empty(t, r.Conflicts, name)
		} else if assert.Len(t, r.Conflicts, 1, name) {
			assert.Equal(t, table, r.Conflicts[0].File)
			assert.True(t, r.Conflicts[0].Unrenamed)
		}
	}
}

// A power cut after TRUNCATE can keep the deletion of the old file, and lose its record.
func TestDisplacedTablespaceIsNotCreatedAgain(t *testing.T) {
	const table, old = "./t/a.ibd", "./t/#sql-ib1.ibd"
	for isOldFileThere, refuses := range map[bool]bool{true: false, false: true} {
		n := newNode().crashed()
		n.log.Append(redolog.FileCreate(8, table), redolog.Write(8, 3, 100, 1))
		n.log.Append(redolog.FileRename(8, table, old), redolog.FileCreate(9, table), redolog.FileModify(8, old))
		exists := func(name string, _ uint32) bool { return name == table || isOldFileThere }
		r := n.recover(t, innodb.Options{Exists: exists, Stat: func(name string) innodb.TablespaceFile {
			return innodb.TablespaceFile{Exists: exists(name, 0), Size: 64 << 10, Space: innodb.Space{Physical: 16 << 10}}
		}})
		assert.Equal(t, refuses, r.StartError != "", r.StartError)
	}
}

func TestRebuildWhoseRenamesWereLost(t *testing.T) {
	const table, temporary, old, copied = "./t/a.ibd", "./t/#sql-alter-1.ibd", "./t/#sql-ib1.ibd", "./t/#sql-backup-1.ibd"
	lost := innodb.Unreplaced{Name: "t/a", Temporary: "t/#sql-alter-1"}
	inPlace := lost
	inPlace.InPlace = true
	for name, c := range map[string]struct {
		oldName   string
		isDeleted bool
		files     map[string]uint32
		want      []innodb.Unreplaced
	}{
		"power cut":             {old, true, map[string]uint32{table: 8, temporary: 0}, []innodb.Unreplaced{inPlace}},
		"power cut in a copy":   {copied, true, map[string]uint32{table: 8, temporary: 9}, []innodb.Unreplaced{lost}},
		"killed before renames": {old, false, map[string]uint32{table: 8, temporary: 0}, nil},
		"killed before unlink":  {old, true, map[string]uint32{old: 8, table: 0}, nil},
		"complete":              {old, true, map[string]uint32{table: 9}, nil},
	} {
		n := newNode().crashed()
		n.log.Append(redolog.FileCreate(9, temporary), redolog.FileRename(8, table, c.oldName), redolog.FileRename(9, temporary, table))
		if c.isDeleted {
			n.log.Append(redolog.FileDelete(8, c.oldName))
		}
		r := n.recover(t, innodb.Options{Stat: func(name string) innodb.TablespaceFile {
			id, exists := c.files[name]
			return innodb.TablespaceFile{Exists: exists, Size: 64 << 10, Space: innodb.Space{ID: id, Physical: 16 << 10}}
		}})
		assert.Equal(t, c.want, r.Unreplaced, name)
	}
}
