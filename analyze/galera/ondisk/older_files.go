package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A file can be there and hold something else than its table had last: somebody put
// back the one of an earlier backup, or of another table. A server starts on both.
// Of the first it says nothing, and CHECK TABLE finds nothing wrong; the second table
// it calls corrupted when somebody reads it (measured with MariaDB 10.11,
// storage/innobase/fil/fil0fil.cc fil_ibd_open, fsp/fsp0file.cc Datafile::validate_for_recovery).

// replaced returns the tablespaces that the dictionary lists and whose files are older
// than the redo log, and those whose files belong to another table. An older one shows
// if the log still has one of the changes that it lacks.
func (m *Reader) replaced(r *innodb.Recovery) (older, swapped []string, err error) {
	for _, t := range r.Tables {
		file := t.Name + ".ibd"
		name := m.Layout.DataFile(file)
		if t.Remote || !HoldsRows(t.Name) || m.Sizes[name] == 0 || m.BehindLink(file) {
			continue
		}
		if m.isSkipped(file) || m.isReplacedByPrepare(t.Name) {
			continue
		}
		s, ok, err := m.spaceIn(name)
		if err != nil {
			return older, swapped, err
		}
		if ok && !isOfTable(s, t) && !m.beingRenamed(t) {
			// The DROP of a table without a file logs no deletion, so the dictionary's page may still list it (measured with MariaDB 10.11).
			isSuccessor := func(created innodb.Table) bool { return created.Name == t.Name && isOfTable(s, created) }
			if !slices.ContainsFunc(r.Created, isSuccessor) {
				swapped = append(swapped, file)
			}
			continue
		}
		if changes := r.Written[t.Space]; len(changes) > 0 {
			lacks, err := m.lacks(name, t.Space, changes)
			if err != nil {
				return older, swapped, err
			}
			if lacks {
				older = append(older, file)
			}
		}
	}
	slices.Sort(older)
	slices.Sort(swapped)
	return older, swapped, nil
}

func (m *Reader) lacks(name string, space uint32, changes []innodb.PageLSN) (bool, error) {
	if checked := m.reads.soundTablespaces[name]; checked != nil && checked.HasChanges(changes) {
		return false, nil
	}

	var f engineFiles
	f.paths = map[string]string{}
	defer f.close()
	in, err := f.add(m.FS, name, name)
	if err != nil {
		return false, err
	}
	_, older, err := innodb.Lacks(in, space, changes)
	return older, err
}
