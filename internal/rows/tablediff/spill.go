package tablediff

import (
	"cmp"
	"context"
	"encoding/binary"
	"os"
	"slices"
)

// An origin is side 0, side 1, or an image in a write set.
type origin uint8

const (
	beforeImage origin = 2 + iota
	afterImage
	unverified // a cascade or an image without all columns changes the row of this key
	origins
)

type entry struct {
	digest
	table  uint32
	origin origin
}

const (
	partitions = 1024
	entrySize  = digestSize + 5
	blockSize  = 512 * entrySize
)

// A spill groups entries by key. It keeps one block of each partition in memory, and full blocks in a temporary file.
type spill struct {
	dir     string
	file    *os.File
	size    int64
	pending [partitions][]byte
	blocks  [partitions][]int64 // offsets in the file
	err     error
}

func (s *spill) add(e entry) {
	p := e.key / buckets % partitions
	s.pending[p] = append(binary.LittleEndian.AppendUint32(e.append(s.pending[p]), e.table), byte(e.origin))
	if len(s.pending[p]) < blockSize {
		return
	}
	if s.file == nil && s.err == nil {
		s.file, s.err = os.CreateTemp(s.dir, "lastwrite-digests-")
	}
	if s.err == nil {
		_, s.err = s.file.Write(s.pending[p])
	}
	s.blocks[p], s.pending[p] = append(s.blocks[p], s.size), s.pending[p][:0]
	s.size += blockSize
}

func (s *spill) close() {
	if s.file != nil {
		s.file.Close()
		os.Remove(s.file.Name())
	}
}

// eachKey visits the entries of each key of each table, sorted by row.
func (s *spill) eachKey(ctx context.Context, visit func([]entry)) error {
	var entries []entry
	block := make([]byte, blockSize)
	for p := 0; p < partitions && s.err == nil && ctx.Err() == nil; p++ {
		entries = appendEntries(entries[:0], s.pending[p])
		for _, offset := range s.blocks[p] {
			if _, err := s.file.ReadAt(block, offset); err != nil {
				return err
			}
			entries = appendEntries(entries, block)
		}
		slices.SortFunc(entries, func(a, b entry) int {
			return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(a.table, b.table), cmp.Compare(a.row, b.row))
		})
		start := 0
		for i, e := range entries {
			if i+1 == len(entries) || entries[i+1].key != e.key || entries[i+1].table != e.table {
				visit(entries[start : i+1])
				start = i + 1
			}
		}
	}
	return cmp.Or(s.err, ctx.Err())
}

func appendEntries(entries []entry, block []byte) []entry {
	for b := range slices.Chunk(block, entrySize) {
		entries = append(entries, entry{decodeDigest(b), binary.LittleEndian.Uint32(b[digestSize:]), origin(b[entrySize-1])})
	}
	return entries
}
