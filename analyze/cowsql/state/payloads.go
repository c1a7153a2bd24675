package state

import (
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// errMoved says that a file does not hold what was read before.
var errMoved = errors.New("content changed while it was read")

// A payloadReader reads entries a second time. It keeps their segment open and reuses its memory,
// so a payload is valid only until the next one is read.
type payloadReader struct {
	m *Model

	name   string // of the open segment
	opened fs.File
	flips  []cowsql.Flip
	buffer []byte
}

// read returns the payload of an entry, if it still has its checksum.
func (r *payloadReader) read(e EntryView) ([]byte, error) {
	if err := r.open(e.File); err != nil {
		return nil, err
	}
	at, ok := r.opened.(io.ReaderAt)
	if !ok {
		return nil, &fs.PathError{Op: "read", Path: e.File, Err: errors.ErrUnsupported}
	}

	r.buffer = slices.Grow(r.buffer[:0], int(e.Size))[:e.Size] // Size bytes were read from this file once already
	if _, err := at.ReadAt(r.buffer, e.Offset); err != nil {
		return nil, err
	}

	cowsql.FlipBack(r.buffer, e.Offset, r.flips)
	if cowsql.CRC(0, r.buffer) != e.CRC {
		return nil, &fs.PathError{Op: "read", Path: e.File, Err: errMoved}
	}
	return r.buffer, nil
}

// command reads the command that an entry holds; none if it is of another type.
func (r *payloadReader) command(e EntryView) (c cowsql.CommandBody, damage *parse.Damage, err error) {
	if e.Type != cowsql.Command {
		return c, nil, nil
	}
	payload, err := r.read(e)
	if err != nil {
		return c, nil, err
	}
	c, damage = cowsql.ParseCommand(e.File, "command", e.Offset, payload)
	return c, damage, nil
}

func (r *payloadReader) open(name string) error {
	if r.opened != nil && r.name == name {
		return nil
	}
	r.close()

	opened, err := r.m.FS.Open(name)
	if err != nil {
		return err
	}
	r.name, r.opened, r.flips = name, opened, nil
	if f := r.m.File(Relative(r.m.Data, name)); f != nil {
		r.flips = f.Flips
	}
	return nil
}

func (r *payloadReader) close() {
	if r.opened != nil {
		r.opened.Close()
		r.opened = nil
	}
}
