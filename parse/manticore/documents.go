package manticore

import (
	"cmp"
	"encoding/binary"
	"errors"
	"io"

	"github.com/lastwrite/lastwrite/parse"
)

// ErrUndecodable says that the document IDs of a file cannot be listed: it is damaged, or has columnar attributes.
var ErrUndecodable = errors.New("the document IDs cannot be decoded")

// A DocumentVisitor receives the ID of each row of a chunk. A row that was deleted or replaced is not alive.
type DocumentVisitor func(id int64, isAlive bool)

func (w *fileWalk) result() error {
	if w.err == nil && w.failed {
		return ErrUndecodable
	}
	return w.err
}

// EachRAMDocument visits the rows of a .ram file.
func EachRAMDocument(file *io.SectionReader, visit DocumentVisitor) error {
	for _, layout := range ramLayouts {
		var segments []ramSegment
		w := newFileWalk(file, file.Size())
		chunk := w.chunk(layout, func(s ramSegment) { segments = append(segments, s) })
		if w.err != nil {
			return w.err
		}
		if w.failed || chunk.Columnar || w.pos != w.size {
			continue
		}
		deadMap := newFileWalk(file, file.Size())
		var deadBits byte
		for _, s := range segments {
			w.require(s.end-s.start >= 8*s.rows)
			for row := int64(0); row < s.rows && !w.failed; row++ {
				w.seek(s.start + (s.end-s.start)/s.rows*row)
				if row%8 == 0 {
					deadMap.seek(s.end + row/8)
					deadBits = deadMap.byte()
				}
				visit(w.qword(), deadBits>>(row%8)&1 == 0)
			}
		}
		return cmp.Or(w.result(), deadMap.result())
	}
	return ErrUndecodable
}

// EachDocument visits the rows of a disk chunk, given its .spt file and the content of its .spm file.
func (c *DiskChunk) EachDocument(lookup *io.SectionReader, deadMap []byte, visit DocumentVisitor) error {
	w := newFileWalk(lookup, lookup.Size())
	w.require(c.Rows <= 8*int64(len(deadMap)))
	c.walkLookup(w, func(id, row int64) { visit(id, deadMap[row/8]>>(row%8)&1 == 0) })
	return w.result()
}

// uuidLookupVersion is the first format whose .spt has the offset of a UUID lookup (src/docidlookup.cpp LookupReader_c::SetData).
const uuidLookupVersion = 71

// readLookupHeader returns the number of rows for each checkpoint of a .spt file.
func (c *DiskChunk) readLookupHeader(w *fileWalk) (perCheckpoint int64) {
	documents := w.dword()
	perCheckpoint = w.dword()
	w.require(documents == c.Rows && perCheckpoint > 0 && documents <= w.size/4)
	w.skip(8) // the highest ID
	if c.format.version >= uuidLookupVersion {
		w.skip(8)
	}
	return perCheckpoint
}

// walkLookup decodes a .spt file (src/docidlookup.cpp DocidLookupWriter_c).
func (c *DiskChunk) walkLookup(w *fileWalk, visit func(id, row int64)) {
	perCheckpoint := c.readLookupHeader(w)
	pairs := newFileWalk(w.at, w.size)
	var id int64
	for i := int64(0); i < c.Rows && !w.failed; i++ {
		if i%perCheckpoint == 0 {
			id = w.qword()
			offset := w.qword()
			w.require(offset >= max(w.pos, pairs.pos))
			pairs.seek(offset)
		} else {
			id += pairs.varint()
		}
		row := pairs.dword()
		if w.require(!pairs.failed && row < c.Rows); !w.failed {
			visit(id, row)
		}
	}
	w.err = cmp.Or(w.err, pairs.err)
}

// A Change is what a transaction does to the set of a table's documents.
type Change struct {
	IsUpdate bool    // it changes attributes only; nothing else is set
	Bytes    int64   // what it adds to total_bytes
	Killed   []int64 // includes Written, so a second replay duplicates nothing (src/accumulator.cpp RtAccum_t::AddDocument)
	Written  []int64
}

// ParseChange decodes the payload of a transaction of a real-time table with row-wise attributes (src/sphinxrt.cpp RtIndex_c::BinlogCommit).
func ParseChange(payload []byte) (Change, error) {
	c := parse.NewCursor("", "", 0, payload)
	if c.U8("kind") == 0 && c.OK() {
		return Change{IsUpdate: true}, nil
	}
	commit, ok := ParseCommit(payload)
	if !ok {
		return Change{}, ErrUndecodable
	}
	change := Change{Killed: commit.Killed}
	if varint(c, "rows") > 0 {
		change.Bytes = int64(varint(c, "bytes"))
	}
	for _, row := range commit.Rows {
		change.Written = append(change.Written, int64(binary.LittleEndian.Uint64(row)))
	}
	return change, nil
}
