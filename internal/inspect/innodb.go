package inspect

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// decodeTablespace checks every page of a tablespace file.
func decodeTablespace(r *reading) {
	head := r.head(64 << 10)
	s, ok := innodb.ReadSpace(head)
	r.is("InnoDB tablespace", "page 0 is not a tablespace header, or this is not its first file")
	if ok {
		size := fmt.Sprintf("pages of %d bytes", s.Logical)
		size += prose.If(s.Physical != s.Logical, ", %d in the file", s.Physical)
		size += prose.If(s.Encrypted, ", encrypted")
		r.Sum = []string{fmt.Sprintf("space %d", s.ID), size}
		r.fact("space %d, %s, flags %#x, %s by its header", s.ID, size, s.Flags, prose.Count(s.Pages, "page"))
	}
	if r.Brief {
		return
	}
	found, err := innodb.Verify(r.reader(), r.At, r.Size, r.Name)
	if r.failed(err) {
		return
	}
	r.Damage = found.Damage
	r.Sum = append(r.Sum, prose.Count(found.Pages, "page"))
	r.factIf(ok && found.Pages < uint64(s.Pages), "the file has %d fewer: they are in other files of the tablespace, or it "+
		"was truncated", uint64(s.Pages)-found.Pages)
	r.factIf(found.Guessed, "page 0 does not show the format; the one in which most pages are valid is assumed")
	for _, kind := range slices.Sorted(maps.Keys(found.Kinds)) {
		r.factIf(found.Kinds[kind] > 0, "%s: %s", kind, prose.Count(found.Kinds[kind], "page"))
	}
	r.factIf(found.Doublewrite > 0, "in the doublewrite area: %s", prose.Count(found.Doublewrite, "page"))
	r.factIf(found.FreeBad > 0, "damaged, and not used: %s", prose.Count(found.FreeBad, "page"))
	if len(found.Newest) > 0 {
		r.fact("page %d was written last, at LSN %d", found.Newest[0].Number, found.Newest[0].LSN)
	}
	more := int(found.Damaged) - len(found.Damage)
	r.factIf(more > 0, "%s more than are listed here", prose.Count(more, "damaged page"))
	if ok {
		r.pages(s)
	}
}

// pages adds the headers of pages; the rest of a page may be rows.
func (r *reading) pages(s innodb.Space) {
	first := Field{4, "checksum", Hex}
	if s.FullCRC32 {
		first.Name = "key version"
	}
	size := int64(s.Physical)
	page := make([]byte, size)
	for n := int64(0); (n+1)*size <= r.Size; n++ {
		if len(r.Rows) >= r.Limit {
			r.More = r.Size/size - n
			return
		}
		if _, err := r.At.ReadAt(page, n*size); r.failed(err) {
			return
		}
		h, _ := innodb.ParseHeader(page)
		verdict := s.Check(page, uint32(n))
		state := prose.Either(verdict.Good(), string(verdict.Kind),
			fmt.Sprintf("DAMAGED: %s, expected %#x, found %#x", verdict.Problem, verdict.Want, verdict.Got))
		fields := []Field{first, {4, "page number", Big}, {8, "previous, next", Hex}, {8, "LSN", Big}, {2, "type", Big}, {8, "", Hidden}, {4, "space ID", Big}}
		if verdict.Kind == innodb.Zero || int64(h.Number) != n || !verdict.Good() && h.SpaceID != s.ID {
			fields = nil // no header of this page: it may be content
		}
		r.row(n*size, size, fields, "page %d, %s, LSN %d", n, state, h.LSN)
	}
}

// decodeRedo reads a redo log, and its position with the tablespaces if they
// lie beside it.
func decodeRedo(r *reading) {
	files := innodb.Files{Log: []innodb.File{{Name: r.Name, At: r.At, Size: r.Size}}}
	defer r.tablespaces(&files)()
	if r.err != nil {
		return
	}
	if len(files.System) == 0 { // the log is looked at all the same
		files.System = []innodb.File{{Name: "ibdata1", At: bytes.NewReader(nil)}}
	}
	found, err := innodb.Recover(context.Background(), files, innodb.Options{})
	if r.failed(err) {
		return
	}
	l := found.Log
	r.is("InnoDB redo log", "no header of a redo log")
	for _, d := range found.Damage {
		if d.File == r.Name {
			r.damaged(&d)
		}
	}
	if l.Format != "" {
		r.Sum = []string{string(l.Format), l.Creator}
		r.fact("format %s (%#x), created by %s", l.Format, l.Number, l.Creator)
	}
	if l.Applied() {
		r.Sum = append(r.Sum, fmt.Sprintf("checkpoint at LSN %d", l.Checkpoint))
	}
	r.factIf(l.Encrypted, "encrypted: its content cannot be read without the key")
	r.factIf(l.Checkpoint > 0, "first LSN %d, checkpoint at LSN %d, its record at %d", l.First, l.Checkpoint, l.CheckpointEnd)
	r.factIf(l.Clean, "clean: nothing to apply")
	r.factIf(!l.Clean && l.Mtrs > 0, "%s to apply, %d bytes, up to LSN %d", prose.Count(l.Mtrs, "mini-transaction"), l.Bytes, l.End)
	r.factIf(l.Stop != innodb.StopNone, "it ends there because: %s", l.Stop)
	r.factIf(found.Bound != innodb.None, "with the tablespaces in its directory: position %s (%s)", found.Position, found.Bound)
	r.factIf(found.Bound == innodb.None && found.LogSeqno >= 0, "it contains %s, a lower bound of the node's position", prose.Seqno(found.LogSeqno))
	if b := found.Beyond; b != nil {
		r.fact("DAMAGED in the middle: %s after the end, LSN %d to %d", prose.Count(b.Mtrs, "mini-transaction"), b.First, b.Last)
		r.fact("a server starts without an error, at the older state before the damage")
		r.damaged(&parse.Damage{Span: parse.Span{File: r.Name, Field: "log"}, Kind: parse.BadChecksum, Want: "the end of the log", Got: fmt.Sprintf("records up to LSN %d after it", b.Last)})
	}
	if l.Format == innodb.Format108 || l.Format == innodb.Format11Encrypted { // mariadb storage/innobase/include/log0log.h
		r.row(0, 4096, []Field{{4, "format", Hex}, {4, "", Hidden}, {8, "first LSN", Big}, {32, "creator", Text}, {4, "encryption", Hex}, {456, "", Hidden}, {4, "CRC-32C", Hex}}, "header")
		for i := range int64(2) {
			r.row(4096*(i+1), 4096, []Field{{8, "checkpoint LSN", Big}, {8, "LSN of its record", Big}, {44, "", Hidden}, {4, "CRC-32C", Hex}}, "checkpoint block %d", i+1)
		}
	}
}

// tablespaces adds the system and undo tablespaces in the directory of the log
// to files. done closes them.
func (r *reading) tablespaces(files *innodb.Files) (done func()) {
	var open []*File
	entries, err := fs.ReadDir(r.FS, path.Dir(r.Path))
	r.failed(err)
	for _, e := range entries {
		to := map[galera.FileKind]*[]innodb.File{galera.KindSystemTablespace: &files.System, galera.KindUndoTablespace: &files.Undo}[galera.ParseName(e.Name()).Kind]
		if to == nil || !e.Type().IsRegular() {
			continue
		}
		f, err := Open(r.FS, path.Join(path.Dir(r.Path), e.Name()), e.Name())
		if r.failed(err) {
			break
		}
		open, *to = append(open, f), append(*to, innodb.File{Name: f.Name, At: f.At, Size: f.Size})
	}
	return func() {
		for _, f := range open {
			f.Close()
		}
	}
}
