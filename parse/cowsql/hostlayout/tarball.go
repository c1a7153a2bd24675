package hostlayout

import (
	"archive/tar"
	"compress/gzip"
	"io"
	"path"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// A Tarball is an archive that was made for a recovery. Term and Index are its last
// entry, 0 if they could not be read.
type Tarball struct {
	File  string      `json:"file"`
	Kind  TarballKind `json:"kind"`
	Term  uint64      `json:"term,omitempty"`
	Index uint64      `json:"index,omitempty"`
}

// A TarballKind says which program waits for an archive.
type TarballKind string

// The archives that programs unpack at their next start.
const (
	LXDRecovery          TarballKind = "lxd-recovery"          // replaces database/global
	MicroclusterRecovery TarballKind = "microcluster-recovery" // replaces database/
)

// maxUnpacked is how much of an archive is unpacked, in bytes.
const maxUnpacked = 256 << 20

// lastEntry reads how far the raft log in an archive goes. It does not check what
// lies between its segments: a start would not go further either.
func lastEntry(file string, packed io.Reader) (term, index uint64, damage []parse.Damage) {
	fail := func(want, got string) (uint64, uint64, []parse.Damage) {
		return 0, 0, []parse.Damage{{Span: parse.Span{File: file}, Kind: parse.BadText, Want: want, Got: got}}
	}
	unpacked, err := gzip.NewReader(packed)
	if err != nil {
		return fail("a tar.gz archive", "something else")
	}
	limited := &io.LimitedReader{R: unpacked, N: maxUnpacked}
	archive := tar.NewReader(limited)
	open := uint64(0) // entries in open segments, which follow the closed ones
	for {
		header, err := archive.Next()
		switch {
		case err == io.EOF:
			return term, index + open, nil
		case limited.N <= 0:
			return fail("at most "+byteCount(maxUnpacked), "more")
		case err != nil:
			return fail("a whole archive", "a damaged one")
		}
		n := cowsql.ParseName(path.Base(header.Name))
		switch n.Kind {
		case cowsql.KindSnapshotMeta:
			term, index = max(term, n.Term), max(index, n.Index)
		case cowsql.KindClosed, cowsql.KindOpen:
			segment, err := cowsql.ReadSegment(archive, nil, n.File, header.Size)
			if err != nil {
				return fail("a whole archive", "a damaged one")
			}
			if segment.Len() == 0 {
				continue
			}
			term = max(term, segment.TermAt(segment.Len()-1))
			if n.Kind == cowsql.KindOpen {
				open += uint64(segment.Len())
			} else {
				index = max(index, n.First+uint64(segment.Len())-1)
			}
		}
	}
}

// tarball reads an archive that waits for the next start.
func (r *reader) tarball(p string, kind TarballKind) {
	t := Tarball{File: p, Kind: kind}
	f, err := r.fsys.Open(p)
	if err != nil {
		r.errs = append(r.errs, err)
	} else {
		defer f.Close()
		var damage []parse.Damage
		t.Term, t.Index, damage = lastEntry(p, f)
		r.damage(damage)
	}
	r.app.Tarballs = append(r.app.Tarballs, t)
}
