package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// findPlaces finds the indexes of segments whose names don't tell them.
func findPlaces(d *ondisk.Directory) error {
	d.FindExchanged()
	newest := d.NewestState()
	if err := findMisnamed(d, newest); err != nil {
		return err
	}
	if err := findMisplaced(d, newest); err != nil {
		return err
	}
	nameless := lists.Where(d.Leftovers(), func(f *ondisk.File) bool {
		return f.Name.Kind == cowsql.KindMoved && f.Name.First == 0 && f.Content().Len() > 0
	})
	for _, f := range nameless[:min(len(nameless), mostNameless)] {
		first, err := findPlace(d, f, newest)
		if err != nil {
			return err
		}
		f.Begins = first
		f.Name = f.Placed().Name
	}
	return nil
}

// mostNameless is for how many segments without a number in their name a place
// is looked for: each costs a look at all others.
const mostNameless = 16

// findPlace returns the first index of a segment whose name has none: it is a copy
// of another one, it fills a gap between others, or its pages follow those at the
// end of the log. 0 means that nothing tells.
func findPlace(d *ondisk.Directory, f *ondisk.File, newest *ondisk.Snapshot) (uint64, error) {
	n, seg := uint64(f.Content().Len()), f.Content()
	known := append(d.InPlace(), lists.Where(d.Leftovers(), func(x *ondisk.File) bool { return x.Name.Kind == cowsql.KindMoved && x.Name.First > 0 })...)
	slices.SortStableFunc(known, func(a, b *ondisk.File) int { return cmp.Compare(a.Name.First, b.Name.First) })
	next := uint64(1)
	if newest != nil {
		next = newest.Index + 1
	}
	var last *ondisk.File
	for _, x := range known {
		switch {
		case x.Content() != nil && x.Content().Len() > 0 && x.IsCopy(f):
			return x.Name.First, nil
		case x.Name.First == next+n && (last != nil || newest == nil):
			return next, nil
		}
		if last == nil || x.Name.Last >= next {
			last, next = x, x.Name.Last+1
		}
	}
	at := next
	for _, x := range d.Open {
		if x.Content() == nil || x.Content().Len() == 0 {
			continue
		}
		if x.IsCopy(f) {
			return at, nil
		}
		if at += uint64(x.Content().Len()); x.Name.Counter < f.Name.Counter {
			last, next = x, at
		}
	}
	var ok bool
	var err error
	switch {
	case newest != nil && next+n <= newest.Index: // more is missing
	case last != nil:
		ok, err = follows(d, last, f)
	case newest == nil:
		ok, err = founds(d, f)
	case newest.Data.Snapshot != nil && seg.TermAt(0) >= newest.Term:
		ok, err = growsFrom(d, f, newest.Data.Snapshot)
	}
	if !ok {
		next = 0
	}
	return next, err
}

// findMisnamed finds the place of the closed segment that old releases named as
// the beginning of the log although a snapshot was beside it (canonical/raft
// issue 199): entry 1 of every log is a configuration, and this one is not. It
// belongs after the snapshot if its pages are those of a database that is at
// least as large.
func findMisnamed(d *ondisk.Directory, newest *ondisk.Snapshot) error {
	if newest == nil || newest.Data.Snapshot == nil {
		return nil
	}
	for _, f := range d.Closed {
		seg := f.Content()
		if f.Name.First != 1 || f.Begins > 0 || seg == nil || seg.Len() == 0 {
			continue
		}
		if seg.TypeAt(0) != cowsql.Command || seg.TermAt(0) < newest.Term {
			continue
		}
		grown, err := growsFrom(d, f, newest.Data.Snapshot)
		if err != nil {
			return err
		}
		if grown {
			f.Begins = max(newest.Index, d.Sorted[len(d.Sorted)-1].Name.Last) + 1
		}
	}
	return nil
}

// founds reports whether a segment is the first of the log: no snapshot was taken
// yet, it begins with a configuration, and the first pages there and in the open
// segments are all that the database has.
func founds(d *ondisk.Directory, f *ondisk.File) (whole bool, err error) {
	snapshots := slices.ContainsFunc(d.Files, func(x *ondisk.File) bool { return x.Name.Kind == cowsql.KindSnapshotData })
	if snapshots || f.Content().TypeAt(0) != cowsql.Change {
		return false, nil
	}
	written, size := uint64(0), uint64(1)
	for _, part := range append([]*ondisk.File{f}, d.Open...) {
		if written > 0 || err != nil {
			break
		}
		err = frames(d, part, func(_ string, page uint64, content []byte) bool {
			if page == 1 && len(content) >= 32 {
				size = uint64(binary.BigEndian.Uint32(content[28:]))
			}
			written++
			whole = written == size
			return written == page && !whole
		})
	}
	return whole, err
}

// growsFrom reports whether the first command that changes the size of a
// database finds it at least as large as in the snapshot. SQLite keeps the size
// in pages in bytes 28 to 31 of page 1.
func growsFrom(d *ondisk.Directory, f *ondisk.File, s *cowsql.Snapshot) (grows bool, err error) {
	size := map[string]uint32{}
	for _, x := range s.Databases {
		size[x.Name] = x.Pages
	}
	grows = len(size) > 0
	err = frames(d, f, func(database string, page uint64, content []byte) bool {
		if page == 1 && len(content) >= 32 {
			grows = binary.BigEndian.Uint32(content[28:]) >= size[database]
		}
		return page != 1
	})
	return grows, err
}

// findFollowed marks the segments that were moved away from between the closed
// and the open ones. An open segment does not say where it begins: either its
// entries follow the moved ones, or the node went on without those and gave
// their indexes to others. The pages tell: SQLite writes a page again with few
// changes, so the first ones in the open segment resemble the last ones before
// them.
func findFollowed(d *ondisk.Directory) error {
	var first *ondisk.File
	for _, f := range d.Open {
		if first == nil && f.Content() != nil && f.Content().Len() > 0 {
			first = f
		}
	}
	if first == nil {
		return nil
	}
	from, next := uint64(1), uint64(1) // where the one that is missing can begin, and the index that it has to hold
	if n := len(d.Sorted); n > 0 {
		from = d.Sorted[n-1].Name.Last + 1
		next = from
	} else if s := d.NewestSnapshot(); s != nil {
		next = s.Index + 1
	}
	for _, f := range d.Leftovers() {
		seg := f.Content()
		if f.Name.Kind == cowsql.KindCorrupt || f.Begins > 0 && f.IsCopy(first) { // went on without them, or has them
			continue
		}
		covers := from <= f.Name.First && f.Name.First <= next && next <= f.Name.Last
		if !covers || seg.Len() == 0 || uint64(seg.Len()) > f.Promised() {
			continue
		}
		if seg.TermAt(seg.Len()-1) > first.Content().TermAt(0) {
			continue
		}
		follows, err := follows(d, f, first)
		if err != nil {
			return err
		}
		if f.Followed = follows; follows {
			next = f.Name.Last + 1
			from = next
		}
	}
	return nil
}

// comparedPages is how many pages of an open segment are held against the
// versions in a closed one.
const comparedPages = 64

// follows reports whether the pages at the beginning of an open segment are
// nearer to the last than to the first versions in a closed one. Where that has
// none, the term tells: an election without it would have begun a new one.
func follows(d *ondisk.Directory, closed, open *ondisk.File) (bool, error) {
	type key struct {
		database string
		page     uint64
	}
	first, last := map[key][]byte{}, map[key][]byte{}
	if err := frames(d, closed, func(database string, page uint64, content []byte) bool {
		k := key{database, page}
		if first[k] == nil {
			first[k] = content
		}
		last[k] = content
		return true
	}); err != nil {
		return false, err
	}
	if len(first) == 0 {
		return closed.Content().TermAt(closed.Content().Len()-1) == open.Content().TermAt(0), nil
	}
	late, early, compared := 0, 0, 0
	err := frames(d, open, func(database string, page uint64, content []byte) bool {
		k := key{database, page}
		if first[k] != nil && !bytes.Equal(first[k], last[k]) {
			late += equalBytes(content, last[k])
			early += equalBytes(content, first[k])
			compared++
		}
		delete(first, k) // later versions are less like both
		return compared < comparedPages
	})
	return late > early, err
}

func equalBytes(a, b []byte) (n int) {
	for i := range min(len(a), len(b)) {
		if a[i] == b[i] {
			n++
		}
	}
	return n
}

// frames calls f for every page that the entries of a segment write, until it
// returns false.
func frames(d *ondisk.Directory, f *ondisk.File, page func(database string, page uint64, content []byte) bool) error {
	view := View{&Model{Directory: d}}
	for _, e := range view.entries(f) {
		c, damage, err := view.Command(e)
		if err != nil {
			return err
		}
		if damage != nil || c.Type != cowsql.CommandFrames {
			continue
		}
		for i, number := range c.Pages {
			if !page(c.Database, number, c.Content[i*c.PageSize:(i+1)*c.PageSize]) {
				return nil
			}
		}
	}
	return nil
}
