// Package inspect takes single files of database nodes apart: one decoder for
// each format, each of which returns sentences and rows. What a file carries
// for users is never among them: rows, pages and statements are counted bytes,
// and passwords are left out.
package inspect

import (
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/lastwrite/lastwrite/parse"
)

// A Report is what a file says.
type Report struct {
	Kind   string   // what the file is
	Sum    []string // its content in a few words
	Facts  []string // sentences about the file as a whole
	Rows   []Row    // its structures, as many as asked for
	More   int64    // structures that are not among Rows
	Damage []parse.Damage
	Text   bool // a text file: there are no bytes to annotate
}

// A Row is one structure of a file.
type Row struct {
	Text   string
	At     int64   // offset of its first byte
	Size   int64   // bytes; what Fields does not cover is content, and never shown
	Fields []Field // from At on
}

// A Field is a few bytes of a structure.
type Field struct {
	Size int64
	Name string
	As   Format
}

// A Format says how the bytes of a Field read.
type Format uint8

// The formats.
const (
	Hidden Format = iota // never shown: unused space, addresses, content
	Little               // unsigned, little endian
	Big                  // unsigned, big endian
	Hex                  // a checksum or an identifier
	Text                 // up to a NUL byte
)

// A File is an open file of a node.
type File struct {
	fs.File
	FS   fs.FS
	Path string // in FS; what lies beside it may be needed to understand it
	Name string // that decides what it is
	Size int64
	At   io.ReaderAt
}

// Open opens a regular file that is called name.
func Open(fsys fs.FS, path, name string) (*File, error) {
	file, err := fsys.Open(path)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	at, ok := file.(io.ReaderAt)
	if err == nil && (!ok || !info.Mode().IsRegular()) {
		err = &fs.PathError{Op: "read", Path: path, Err: errors.ErrUnsupported}
	}
	if err != nil {
		file.Close()
		return nil, err
	}
	return &File{file, fsys, path, name, info.Size(), at}, nil
}

func (f *File) reader() io.Reader { return io.NewSectionReader(f.At, 0, f.Size) }

// maxText bounds what is read of a text file, in bytes.
const maxText = 4 << 20

// Options steer Read.
type Options struct {
	Limit int  // rows, 0 for all that memory allows
	Brief bool // Kind, Sum and Damage alone, where the rest would take long
}

// maxRows bounds the rows of a report.
const maxRows = 1 << 16

// A reading is a report under way.
type reading struct {
	*File
	Options
	Report
	err error // the first of reading, with which the report is dropped
}

// failed keeps an error.
func (r *reading) failed(err error) bool {
	if r.err == nil {
		r.err = err
	}
	return err != nil
}

// head returns the first n bytes.
func (r *reading) head(n int64) []byte {
	text, err := io.ReadAll(io.NewSectionReader(r.At, 0, min(n, r.Size)))
	r.failed(err)
	return text
}

// A decoder reads a file of one format.
type decoder func(r *reading)

// Read takes a file apart. It returns nil for a file that tells nothing about a
// position. The error is about reading, never about content.
func Read(f *File, o Options) (*Report, error) {
	if o.Limit == 0 {
		o.Limit = maxRows
	}
	r := &reading{File: f, Options: o}
	decode := find(f.Name, r.head(512))
	if decode == nil {
		decode = guess
	}
	if decode(r); r.err != nil || r.Kind == "" {
		return nil, r.err
	}
	return &r.Report, nil
}

// Known reports whether the name alone tells what a file is.
func Known(name string) bool { return find(name, nil) != nil }

// find returns the decoder for a file with such a name and beginning, nil if
// neither tells. Names come first, the most particular ones before the others.
func find(name string, head []byte) decoder {
	for _, family := range []func(string, []byte) decoder{findRaft, findManticore, findWesql, findGalera} {
		if d := family(name, head); d != nil {
			return d
		}
	}
	return nil
}

// is sets what the file is, and what it holds in a few words.
func (r *reading) is(kind string, sum ...string) { r.Kind, r.Sum = kind, sum }

// fact adds a sentence.
func (r *reading) fact(format string, args ...any) {
	r.Facts = append(r.Facts, fmt.Sprintf(format, args...))
}

// factIf adds a sentence that is not always true.
func (r *reading) factIf(yes bool, format string, args ...any) {
	if yes {
		r.fact(format, args...)
	}
}

// row adds a structure of size bytes at an offset, unless there are enough.
func (r *reading) row(at, size int64, fields []Field, format string, args ...any) {
	if len(r.Rows) >= r.Limit {
		r.More++
		return
	}
	r.Rows = append(r.Rows, Row{fmt.Sprintf(format, args...), at, size, fields})
}

// line adds a row of a text file.
func (r *reading) line(format string, args ...any) { r.row(0, 0, nil, format, args...) }

// last adds a line for each of the newest elements of a list.
func last[T any](r *reading, list []T, text func(T) string) {
	r.More = int64(max(0, len(list)-r.Limit))
	for _, x := range list[r.More:] {
		r.line("%s", text(x))
	}
}

func (r *reading) damaged(list ...*parse.Damage) {
	for _, d := range list {
		if d != nil {
			r.Damage = append(r.Damage, *d)
		}
	}
}

// textOf is the decoder of a small text file.
func textOf(read func(r *reading, text []byte)) decoder {
	return func(r *reading) {
		r.Text = true
		read(r, r.head(maxText))
	}
}
