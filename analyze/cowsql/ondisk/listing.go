package ondisk

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A listing is a directory that changes while a start is simulated: the files
// as found, sorted by name, without those that are gone, and those that were
// added. It copies nothing, for a directory can have 100,000 segments.
type listing struct {
	found []*File
	gone  map[string]bool
	added map[string]*File
}

func newListing(found []*File) *listing {
	return &listing{found: found, gone: map[string]bool{}, added: map[string]*File{}}
}

// get returns the file of that name, or nil.
func (l *listing) get(name string) *File {
	if f := l.added[name]; f != nil {
		return f
	}
	if l.gone[name] {
		return nil
	}
	return FindFile(l.found, name)
}

func (l *listing) put(f *File) { l.added[f.Name.File] = f }

func (l *listing) drop(name string) {
	delete(l.added, name)
	l.gone[name] = true
}

// all returns the files sorted by name.
func (l *listing) all() []*File {
	if len(l.gone) == 0 && len(l.added) == 0 {
		return l.found
	}
	out := make([]*File, 0, len(l.found)+len(l.added))
	for _, f := range l.found {
		if name := f.Name.File; !l.gone[name] && l.added[name] == nil {
			out = append(out, f)
		}
	}
	for _, f := range l.added {
		out = append(out, f)
	}
	slices.SortFunc(out, func(a, b *File) int { return cmp.Compare(a.Name.File, b.Name.File) })
	return out
}

// FindFile finds a file in a list that is sorted by name.
func FindFile(list []*File, name string) *File {
	i, ok := slices.BinarySearchFunc(list, name, func(f *File, name string) int { return cmp.Compare(f.Name.File, name) })
	if !ok {
		return nil
	}
	return list[i]
}

// raftFiles is UvList: pairs of a snapshot in order, then closed and open
// segments.
func (l *listing) raftFiles() (snapshots []*Snapshot, segments []*File) {
	all := l.all()
	segments = make([]*File, 0, len(all))
	for _, f := range all {
		switch f.Name.Kind {
		case cowsql.KindSnapshotMeta:
			data := l.get(strings.TrimSuffix(f.Name.File, ".meta"))
			if data != nil && data.Size != 0 {
				snapshots = append(snapshots, &Snapshot{Term: f.Name.Term, Index: f.Name.Index, Timestamp: f.Name.Timestamp, Meta: f, Data: data})
			}
		case cowsql.KindClosed, cowsql.KindOpen:
			segments = append(segments, f)
		}
	}
	slices.SortStableFunc(snapshots, func(a, b *Snapshot) int {
		return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Index, b.Index), cmp.Compare(a.Timestamp, b.Timestamp))
	})
	return snapshots, mergeSort(segments)
}

// mergeSort sorts segments as the library's comparison does under the C
// library's merge sort. For overlapping ranges the comparison says "after" in
// both directions, so that the result depends on the algorithm and on the
// order of the listing, which libuv sorts by name.
func mergeSort(list []*File) []*File {
	if inOrder(list) {
		return list
	}
	half := len(list) / 2
	a, b := mergeSort(list[:half]), mergeSort(list[half:])
	out := make([]*File, 0, len(list))
	for len(a) > 0 && len(b) > 0 {
		if segmentBefore(a[0].Name, b[0].Name) {
			out, a = append(out, a[0]), a[1:]
		} else {
			out, b = append(out, b[0]), b[1:]
		}
	}
	return append(append(out, a...), b...)
}

// inOrder reports whether the comparison puts every file before the next one;
// the merge sort leaves such a list as it is.
func inOrder(list []*File) bool {
	for i := 1; i < len(list); i++ {
		if !segmentBefore(list[i-1].Name, list[i].Name) {
			return false
		}
	}
	return true
}

// segmentBefore is uvSegmentInfoCompare(x, y) < 0.
func segmentBefore(x, y cowsql.Name) bool {
	switch {
	case x.Kind != y.Kind:
		return x.Kind == cowsql.KindClosed
	case x.Kind == cowsql.KindOpen:
		return x.Counter < y.Counter
	}
	return y.First > x.Last
}
