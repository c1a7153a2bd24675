package ondisk

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// statTablespace implements innodb.Options.Stat. The preparation of a backup renames files by rules of its own.
func (m *Reader) statTablespace(name string) innodb.TablespaceFile {
	file := m.Layout.DataFile(name)
	if !strings.HasPrefix(name, "./") || m.Backup != nil || !m.Has(file) {
		return innodb.TablespaceFile{}
	}
	found := innodb.TablespaceFile{Exists: true, Size: m.Sizes[file]}
	if s, hasHeader, _ := m.spaceIn(file); hasHeader { // a read error is reported when the dictionary's tables are compared
		found.Space = s
	}
	return found
}

// AddConflicts records the files that crash recovery fails on.
func (m *Directory) AddConflicts(conflicts []innodb.Conflict) {
	seen := map[string]bool{} // tablespaces can have one name in turn
	for _, c := range conflicts {
		file := m.Layout.DataFile(path.Clean(c.File))
		if !seen[file] {
			m.Obstacles = append(m.Obstacles, Obstacle{
				Error: c.Error, At: parse.Span{File: file}, Quote: fmt.Sprintf("%d bytes", m.Sizes[file]), Without: []string{file},
				Conflict: true, Discarded: c.Discarded, Unrenamed: c.Unrenamed,
			})
		}
		seen[file] = true
	}
}

// filesWithSameID compares the headers that readEnds has read in the directories of databases.
func (m *Reader) filesWithSameID() (pairs [][2]string) {
	first := map[uint32]string{}
	for _, name := range slices.Sorted(maps.Keys(m.reads.tablespaces)) {
		file, read := strings.TrimPrefix(name, m.Data+"/"), m.reads.tablespaces[name]
		if strings.Count(file, "/") != 1 || !read.hasHeader || read.space.ID == 0 { // a first page that was never written has the ID 0
			continue
		}

		if other, isTaken := first[read.space.ID]; isTaken {
			pairs = append(pairs, [2]string{other, file})
		} else {
			first[read.space.ID] = file
		}
	}
	return pairs
}

// spareFiles returns TableFiles.Spare. A step renames them, so it is not enough that no table has their name.
func (m *Reader) spareFiles(r *innodb.Recovery, claims *tablespaceClaims) (spare []string) {
	if len(m.Tables.SameID) == 0 || !claims.isComplete {
		return nil
	}

	owners := map[uint32]string{}
	for _, t := range slices.Concat(r.Tables, r.Created) {
		owners[t.Space] = m.Layout.DataFile(t.Name + ".ibd")
	}

	for _, pair := range m.Tables.SameID {
		id := m.reads.tablespaces[m.Layout.DataFile(pair[0])].space.ID
		owner, isOwned := owners[id]

		// The table must have its own file, and no rename in the log. Crash recovery may need even a tablespace without a table.
		isSettled := r.Log.Clean
		if isOwned {
			isSettled = m.reads.tablespaces[owner].space.ID == id && !claims.displaced[id]
		}

		for _, file := range pair {
			isTemporary := strings.Contains(file, "/#sql") && !claims.has(file) // its .frm file may be left too
			isAwaited := m.IsChanging(file) || slices.Contains(m.Tables.Discarded, file)
			if isSettled && (m.IsUnused(file) || isTemporary) && !isAwaited {
				spare = append(spare, file)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(spare)))
}
