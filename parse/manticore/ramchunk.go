package manticore

import (
	"io"

	"github.com/lastwrite/lastwrite/parse"
)

// A RAMChunk is what the structure of a table's .ram file shows. The file has no checksum.
type RAMChunk struct {
	Documents int64         `json:"documents"` // rows that are alive
	Columnar  bool          `json:"columnar"`  // the walk ended at columnar data; that is damage unless the table has any
	Damage    *parse.Damage `json:"damage"`
}

// A ramLayout says which optional parts each segment has. That depends on the table's schema and version.
type ramLayout struct{ keywords, docstore, columnarFlag bool }

// ramLayouts begins with the default one.
var ramLayouts = []ramLayout{
	{true, true, true}, {true, false, true}, {false, true, true}, {false, false, true},
	{true, true, false}, {true, false, false}, {false, true, false}, {false, false, false},
}

// ReadRAMChunk follows the lengths in a .ram file (src/sphinxrt.cpp LoadRamChunk). The file is well formed if
// they lead to its last byte in one of the layouts. The error is for reading.
func ReadRAMChunk(at io.ReaderAt, file string, size int64) (*RAMChunk, error) {
	var columnar *RAMChunk
	for _, layout := range ramLayouts {
		w := newFileWalk(at, size)
		chunk := w.chunk(layout, func(ramSegment) {})
		switch {
		case w.err != nil:
			return chunk, w.err
		case w.failed:
		case chunk.Columnar:
			columnar = chunk
		case w.pos == size:
			return chunk, nil
		}
	}
	if columnar != nil {
		return columnar, nil
	}
	span := parse.Span{File: file, Length: size}
	return &RAMChunk{Damage: &parse.Damage{Span: span, Kind: parse.Mismatch, Want: "segments that end with the file", Got: "other lengths"}}, nil
}

// A ramSegment locates the rows of one segment. Their dead row map follows them.
type ramSegment struct{ rows, start, end int64 }

func (w *fileWalk) chunk(layout ramLayout, visit func(ramSegment)) *RAMChunk {
	c := &RAMChunk{}
	w.skip(4)
	for segments := w.dword(); segments > 0 && !w.failed; segments-- {
		rows := w.dword()
		alive := w.dword()
		w.failed = w.failed || alive > rows
		c.Documents += alive
		w.skip(4)
		w.vector(1) // words
		if layout.keywords {
			w.vector(1)
		}
		w.vector(16) // word checkpoints
		w.vector(1)  // document lists
		w.vector(1)  // hit lists
		start := w.pos + 4
		w.vector(4) // attributes
		visit(ramSegment{rows, start, w.pos})
		w.skip((rows + 31) / 32 * 4) // src/killlist.cpp DeadRowMap_Ram_c::Load
		w.vector(1)                  // blobs
		if layout.docstore {
			w.docstore()
		}
		if layout.columnarFlag {
			flag := w.byte()
			w.failed = w.failed || flag > 1
			if flag == 1 {
				c.Columnar = true
				return c
			}
		}
		w.vector(8) // infixes
	}
	w.vector(8) // lengths of the fields
	return c
}

// docstore follows src/docstore.cpp DocstoreLoad_T.
func (w *fileWalk) docstore() {
	for documents := w.varint(); documents > 0 && !w.failed; documents-- {
		w.skip(w.varint())
	}
}
