package ibb

import (
	"fmt"
	"io"
	"slices"
)

// A reference leads from a commit record to the parts of a transaction.
type reference struct {
	count uint64
	last  place
}

// A content is the events of a commit record: those in the record, which start with the GTID, and then those in its parts.
type content struct {
	commit, parts *cursor

	current    *cursor
	references []reference    // that have not been followed yet
	pending    []place        // the unread parts of the last one that was
	used       map[place]bool // a part belongs to one transaction. Otherwise a small file could describe any amount of events
}

// begin reads the references at the start of a commit record. There are two if tables with and without transactions were changed.
func (c *content) begin() error {
	c.current, c.references, c.pending = c.commit, nil, nil
	clear(c.parts.visited)
	for range 2 {
		r, err := c.commit.reference()
		if err != nil || r.count == 0 {
			return err
		}
		c.references = append(c.references, r)
	}
	return nil
}

func (c *cursor) reference() (r reference, err error) {
	if err := c.numbers(&r.count); err != nil || r.count == 0 {
		return r, err
	}
	if _, err := c.place(); err != nil { // of the first part
		return r, err
	}
	r.last, err = c.place()
	return r, err
}

func (c *cursor) place() (place, error) {
	var file, offset uint64
	if err := c.numbers(&file, &offset); err != nil {
		return place{}, err
	}
	if file > maxNumber || offset > maxNumber {
		return place{}, c.wrong("a place in a log", fmt.Sprintf("byte %d of file %d", offset, file))
	}
	return place{int64(file), int64(offset)}, nil
}

// collect lists the parts of a reference. They form binary trees in post-order, in which the right link of every node leads to the one
// before it (MariaDB/server storage/innobase/handler/innodb_binlog.cc innodb_binlog_oob_ordered).
func (c *content) collect(r reference) error {
	for at, left := r.last, r.count; left > 0; left-- {
		index, previous, err := c.parts.openPart(at)
		if err != nil {
			return err
		}
		if index != left-1 || c.used[at] {
			return c.parts.wrong(fmt.Sprintf("part %d of one transaction", left-1), "another part")
		}

		c.used[at] = true
		c.pending = append(c.pending, at)
		at = previous
	}

	slices.Reverse(c.pending)
	return nil
}

// openPart goes to the data of a part.
func (c *cursor) openPart(at place) (index uint64, previous place, err error) {
	c.next = at
	first, err := c.chunk()
	if err != nil {
		return 0, place{}, err
	}
	if first&^isLastChunk != partRecord {
		return 0, place{}, c.wrong("a part of a transaction", "another chunk")
	}
	c.adopt(first)

	if err := c.numbers(&index); err != nil {
		return 0, place{}, err
	}
	if _, err := c.place(); err != nil { // the left link
		return 0, place{}, err
	}
	previous, err = c.place()
	return index, previous, err
}

// fill makes data available in the current cursor. It returns io.EOF after the last event.
func (c *content) fill() error {
	err := c.current.fill()
	for err == io.EOF && len(c.pending)+len(c.references) > 0 {
		err = c.nextPart()
	}
	return err
}

func (c *content) nextPart() error {
	c.current = c.parts
	if len(c.pending) == 0 {
		if err := c.collect(c.references[0]); err != nil {
			return err
		}
		c.references = c.references[1:]
	}

	if _, _, err := c.parts.openPart(c.pending[0]); err != nil {
		return err
	}
	c.pending = c.pending[1:]
	return c.parts.fill()
}

// read consumes n bytes, and appends the first kept of them to out. So memory grows only with data that exists.
func (c *content) read(out []byte, n, kept int64) ([]byte, error) {
	for n > 0 {
		if err := c.fill(); err == io.EOF {
			return out, c.current.wrong("the rest of an event", "the end of the transaction")
		} else if err != nil {
			return out, err
		}

		data := c.current.data
		taken := min(n, int64(len(data)))
		out = append(out, data[:max(0, min(taken, kept))]...)
		c.current.data = data[taken:]
		n, kept = n-taken, kept-taken
	}
	return out, nil
}
