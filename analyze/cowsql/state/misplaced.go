package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// mostMisplaced is how many segments outside of the log are looked at: each is
// read a second time, and so is the log.
const mostMisplaced = 16

// changes are how often databases had changed, as their page 1 counts it. SQLite
// raises the number whenever it writes that page (sqlite/sqlite src/pager.c
// pager_write_changecounter), so it tells which of two segments is the later one,
// whatever their names say.
type changes map[string]age

// An age orders the states of a database. In WAL mode the change counter can stand still. Then the size decides: it only
// falls with auto-vacuum, or by a VACUUM, which raises the schema cookie (sqlite/sqlite src/vacuum.c sqlite3RunVacuum).
type age [3]uint32

func ageOf(h sqlite.Header) age {
	if h.LargestRoot != 0 {
		return age{h.ChangeCounter}
	}
	return age{h.ChangeCounter, h.SchemaCookie, h.Pages}
}

func (a age) isAfter(b age) bool { return slices.Compare(a[:], b[:]) > 0 }

// after reports whether every database that both know changed later.
func (c changes) after(o changes) bool {
	later := false
	for name, n := range c {
		if was, ok := o[name]; ok {
			if !n.isAfter(was) {
				return false
			}
			later = true
		}
	}
	return later
}

// raise takes over higher numbers.
func (c changes) raise(o changes) {
	for name, n := range o {
		if was, ok := c[name]; !ok || n.isAfter(was) {
			c[name] = n
		}
	}
}

// changesIn returns the numbers with which a segment first and last writes page 1 of
// each database.
func changesIn(d *ondisk.Directory, f *ondisk.File) (first, last changes, err error) {
	first, last = changes{}, changes{}
	err = frames(d, f, func(database string, page uint64, content []byte) bool {
		if page == 1 && len(content) >= sqlite.HeaderSize {
			header, _ := sqlite.ReadHeader(content, "", 0) // only its counters matter
			n := ageOf(header)
			if _, ok := first[database]; !ok {
				first[database] = n
			}
			last[database] = n
		}
		return true
	})
	return first, last, err
}

// findMisplaced finds the places of closed segments that the loader passes over
// because their names put them before the log, and that are newer than all of it.
// Old releases closed segments under indexes that were too low (canonical/raft
// issue 199), and people rename files.
func findMisplaced(d *ondisk.Directory, newest *ondisk.Snapshot) error {
	log, outside := lastInRow(d)
	if len(log) == 0 || len(outside) == 0 || len(outside) > mostMisplaced {
		return nil
	}
	known := changes{}
	if newest != nil && newest.Data.Snapshot != nil {
		for _, image := range newest.Data.Snapshot.Databases {
			if image.WALSize <= ondisk.WalHeader { // else the log beside it may have a newer page 1
				known[image.Name] = ageOf(image.Header)
			}
		}
	}
	inLog := changes{}
	for _, f := range log {
		_, last, err := changesIn(d, f)
		if err != nil {
			return err
		}
		inLog.raise(last)
	}
	known.raise(inLog)
	next := log[len(log)-1].Name.Last + 1
	if newest != nil {
		next = max(next, newest.Index+1)
	}
	term := log[len(log)-1].Content().TermAt(log[len(log)-1].Content().Len() - 1)
	var placed []*ondisk.File
	for found := true; found; {
		found = false
		for i, f := range outside {
			first, last, err := changesIn(d, f)
			if err != nil {
				return err
			}
			// A segment between the snapshot and a gap is rightly newer than the snapshot.
			isNamedAfterSnapshot := newest != nil && f.Name.Last > newest.Index
			isNewest := first.after(known) && (!isNamedAfterSnapshot || first.after(inLog))
			if !isNewest || f.Content().TermAt(0) < term || slices.ContainsFunc(outside, func(o *ondisk.File) bool { return o != f && f.IsCopy(o) }) {
				continue
			}
			f.Begins = next
			next += uint64(f.Content().Len())
			known.raise(last)
			placed = append(placed, f)
			outside = slices.Delete(slices.Clone(outside), i, i+1)
			found = true
			break
		}
	}
	wentOn, err := wentOnWithout(d, known)
	if wentOn { // the open segments have other entries for these indexes
		for _, f := range placed {
			f.Begins = 0
		}
	}
	return err
}

// wentOnWithout reports whether the open segments were written by a program that
// lacked the last changes.
func wentOnWithout(d *ondisk.Directory, last changes) (bool, error) {
	for _, f := range d.Open {
		if f.Content() == nil || f.Content().Len() == 0 {
			continue
		}
		first, _, err := changesIn(d, f)
		if err != nil {
			return false, err
		}
		if len(first) > 0 {
			return !first.after(last), nil
		}
	}
	return false, nil
}

// lastInRow returns the closed segments that lead up to the highest index without a
// gap, in order, and those that are outside of that: the loader takes the first
// alone where a snapshot lies before them (cowsql/raft src/uv.c uvFilterSegments).
func lastInRow(d *ondisk.Directory) (log, outside []*ondisk.File) {
	whole := func(f *ondisk.File) bool {
		return f.Begins == 0 && f.ReadToEnd() && uint64(f.Content().Len()) == f.Promised()
	}
	endingAt, highest := map[uint64]*ondisk.File{}, uint64(0) // the first segment that ends at an index
	for _, f := range d.Closed {
		if !whole(f) {
			return nil, nil // other rules know more about these
		}
		if endingAt[f.Name.Last] == nil {
			endingAt[f.Name.Last] = f
		}
		highest = max(highest, f.Name.Last)
	}
	inLog := map[*ondisk.File]bool{}
	for f := endingAt[highest]; f != nil && !inLog[f]; f = endingAt[f.Name.First-1] {
		log, inLog[f] = append(log, f), true
	}
	slices.Reverse(log)
	for _, f := range d.Closed {
		if !inLog[f] {
			outside = append(outside, f)
		}
	}
	return log, outside
}
