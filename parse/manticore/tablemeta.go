package manticore

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/parse"
)

// Magic numbers of the binary table headers (src/sphinxrt.cpp
// META_HEADER_MAGIC, src/index_converter.cpp PQ_META_HEADER_MAGIC).
const (
	tableMagic     = 0x54525053 // "SPRT"
	percolateMagic = 0x50535451
)

// The newest meta_version that was measured, of real-time tables
// (src/sphinxrt.cpp META_VERSION) and of percolate tables (src/sphinxpq.cpp). A
// server refuses to serve a table whose version is newer than its own.
const (
	TableMetaVersion     = 25 // since 29.16.0
	PercolateMetaVersion = 9
)

// percolateVersionOf6 is what 6.3.8 writes. 7.0.0 returned to 9, and reserves 11 for the next change (src/sphinxpq.cpp META_VERSION).
const percolateVersionOf6 = 10

// maxChunks bounds the list of disk chunks.
const maxChunks = 1 << 16

// A TableMeta is the header of a real-time or percolate table.
type TableMeta struct {
	File      string        `json:"file"`
	Binary    bool          `json:"binary"` // the format before 5.0.0
	Percolate bool          `json:"percolate"`
	Version   int64         `json:"version"`
	Created   string        `json:"created"`   // meta_created_time_utc, the server's clock
	Documents int64         `json:"documents"` // of the RAM chunk and the disk chunks when it was saved, killed rows perhaps included
	Bytes     int64         `json:"bytes"`
	TID       int64         `json:"tid"` // number of commits in the files, -1 for a table without a log
	HasTID    bool          `json:"has_tid"`
	TIDAt     parse.Span    `json:"tid_at"`
	Chunks    []int64       `json:"chunks"`             // numbers of the disk chunks
	Columnar  bool          `json:"columnar,omitempty"` // an attribute is
	Damage    *parse.Damage `json:"damage"`

	// Older bundles lack these.
	Columns     int        `json:"columns,omitempty"` // fields and attributes
	DocumentsAt parse.Span `json:"documents_at,omitempty"`
	ChunksAt    parse.Span `json:"chunks_at,omitempty"`
}

// ReadTableMeta reads a table's .meta. The text is JSON since 5.0.0; of it
// only the members named in TableMeta are kept: the rest, stored queries of
// percolate tables among it, is the user's.
func ReadTableMeta(in io.Reader, file string, size int64) (*TableMeta, error) {
	m := &TableMeta{File: file}
	r := bufio.NewReader(in)
	head, err := r.Peek(28)
	if err != nil && err != io.EOF {
		return m, err
	}
	if len(head) >= 4 {
		switch magic := binary.LittleEndian.Uint32(head); magic {
		case tableMagic, percolateMagic:
			m.Binary, m.Percolate = true, magic == percolateMagic
			m.binary(bytes.Clone(head))
			return m, nil
		}
	}
	return m, m.json(r, size)
}

func (m *TableMeta) binary(head []byte) {
	c := parse.NewCursor(m.File, "", 0, head)
	c.U32("magic")
	m.Version = int64(c.U32("version"))
	if m.Percolate {
		// The TID is after the stored queries, which nothing bounds.
		c.Fail("tid", parse.BadVersion, 0, "a JSON header", "a binary percolate header")
		m.Damage = c.Damage()
		return
	}
	m.Documents = int64(c.U32("documents"))
	m.Bytes = int64(c.U64("bytes"))
	m.TIDAt = parse.Span{File: m.File, Offset: c.Offset(), Length: 8, Field: "tid"}
	m.TID = int64(c.U64("tid"))
	m.HasTID = c.OK()
	m.Damage = c.Damage()
}

func (m *TableMeta) json(in io.Reader, size int64) error {
	values := 0
	root, damage, err := readJSON(in, m.File, func(depth int, key string) bool {
		if depth > 2 { // in the schema
			return key == "" || key == "flags"
		}
		if depth > 1 {
			values++
			return values <= maxChunks
		}
		switch key {
		case "meta_created_time_utc", "meta_version", "index_format_version", "total_documents", "total_bytes", "tid", "chunk_names", "schema":
			return true
		case "pqs":
			m.Percolate = true
		}
		return false
	})
	m.Damage = damage
	if err != nil {
		return err
	}
	if root == nil || root.kind != jsonObject {
		if m.Damage == nil {
			m.Damage = &parse.Damage{Span: parse.Span{File: m.File, Length: size}, Kind: parse.BadText, Want: "an object", Got: "something else"}
		}
		return nil
	}
	m.Version, _ = root.child("meta_version").integer()
	m.Created = creationTime(root)
	m.Columns = countColumns(root.child("schema"))
	if x := root.child("total_documents"); x != nil {
		m.Documents, _ = x.integer()
		m.DocumentsAt = x.span(m.File, "total_documents")
	}
	m.Bytes, _ = root.child("total_bytes").integer()
	m.Percolate = m.Percolate || root.child("index_format_version") != nil
	if x := root.child("tid"); x != nil {
		m.TIDAt = x.span(m.File, "tid")
		if m.TID, m.HasTID = x.integer(); !m.HasTID && m.Damage == nil {
			m.Damage = &parse.Damage{Span: m.TIDAt, Kind: parse.BadValue, Want: "a number of 64 bits", Got: strconv.QuoteToASCII(x.text)}
		}
	} else if m.Damage == nil {
		m.Damage = &parse.Damage{Span: parse.Span{File: m.File, Length: size, Field: "tid"}, Kind: parse.BadText, Want: "a member tid", Got: "none"}
	}
	if x := root.child("chunk_names"); x != nil {
		m.ChunksAt = x.span(m.File, "chunk_names")
		for _, e := range x.children {
			if n, ok := e.integer(); ok {
				m.Chunks = append(m.Chunks, n)
			}
		}
	}
	m.Columnar = slices.ContainsFunc(root.child("schema").elements("attributes"), isColumnar)
	newest := int64(TableMetaVersion)
	if m.Percolate {
		newest = percolateVersionOf6
	}
	// What a newer release has changed looks like damage.
	if newer := m.Version > newest; newer || m.Version < 1 && m.Damage == nil {
		span := parse.Span{File: m.File, Field: "meta_version"}
		if x := root.child("meta_version"); x != nil {
			span = x.span(m.File, "meta_version")
		}
		m.Damage = &parse.Damage{Span: span, Kind: parse.UnknownVersion(m.Version, newest), Want: fmt.Sprintf("1 to %d", newest), Got: fmt.Sprint(m.Version)}
	}
	return nil
}
