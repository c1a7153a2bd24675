//go:build trials

package losses

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

var (
	raftFiles     = regexp.MustCompile(`(^|/)(metadata[12]|open-\d+|\d{16}-\d{16})$`)
	segmentFiles  = regexp.MustCompile(`^(open-\d+|\d{16}-\d{16})$`)
	snapshotFiles = regexp.MustCompile(`^snapshot-\d+-\d+-\d+(\.meta)?$`)
	metadataFiles = regexp.MustCompile(`^metadata[12]$`)
)

// A raftLog is the segments of one directory, in their order. A damage changes it together with the files.
type raftLog struct {
	member   string
	dir      string
	segments []segment
}

type segment struct {
	name    string
	isOpen  bool
	batches []batch
	named   []batch // those that the name of a closed segment proves, even if the file is truncated
}

type batch struct {
	raw     []byte
	entries []entry
}

type entry struct {
	index, term uint64
	isWrite     bool
	digest      [sha256.Size]byte // of the payload
}

func (b batch) last() entry { return b.entries[len(b.entries)-1] }

func entriesOf(batches []batch) (entries []entry) {
	for _, b := range batches {
		entries = append(entries, b.entries...)
	}
	return entries
}

func (l *raftLog) entries() (entries []entry) {
	for _, s := range l.segments {
		entries = append(entries, entriesOf(s.batches)...)
	}
	return entries
}

// readRaftLog reads the first Raft directory below root. Open segments continue the closed ones, or else the newest snapshot.
func (t *trial) readRaftLog(root string) *raftLog {
	l := &raftLog{member: filepath.Base(root), dir: root}
	if found := t.find(root, raftFiles); len(found) > 0 {
		l.dir = filepath.Join(root, path.Dir(found[0]))
	}

	names := t.find(l.dir, segmentFiles)
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(a[0], b[0]), len(a)-len(b), cmp.Compare(a, b)) })

	next := uint64(1)
	for _, name := range t.find(l.dir, snapshotFiles) {
		next = max(next, snapshotPosition(name).index+1)
	}

	for _, name := range names {
		var first, last uint64
		_, err := fmt.Sscanf(name, "%d-%d", &first, &last)

		s := segment{name: name, isOpen: err != nil}
		if s.isOpen {
			s.batches = decodeBatches(t.read(l.dir, name), next)
			next += uint64(len(entriesOf(s.batches)))
		} else {
			s.batches = decodeBatches(t.read(l.dir, name), first)
			s.named, next = s.batches, last+1
		}
		l.segments = append(l.segments, s)
	}
	return l
}

// decodeBatches reads a segment up to the first batch that is not intact.
func decodeBatches(data []byte, index uint64) (batches []batch) {
	const formatSize, prefixSize, headerSize = 8, 16, 16
	for data = data[min(formatSize, len(data)):]; len(data) >= prefixSize; {
		count := binary.LittleEndian.Uint64(data[8:])
		if count == 0 || count > uint64(len(data)-prefixSize)/headerSize {
			break
		}

		var b batch
		payloads := prefixSize + int(count)*headerSize
		end := payloads
		for header := range slices.Chunk(data[prefixSize:payloads], headerSize) {
			size := int(binary.LittleEndian.Uint32(header[12:]))
			if size > len(data)-end {
				return batches
			}
			isWrite := raftlog.EntryType(header[8]) == raftlog.Command
			b.entries = append(b.entries, entry{index, binary.LittleEndian.Uint64(header), isWrite, sha256.Sum256(data[end : end+size])})
			index, end = index+1, end+size
		}

		if raftlog.CRC(0, data[8:payloads]) != binary.LittleEndian.Uint32(data) || raftlog.CRC(0, data[payloads:end]) != binary.LittleEndian.Uint32(data[4:]) {
			break
		}
		b.raw, data = bytes.Clone(data[:end]), data[end:]
		batches = append(batches, b)
	}
	return batches
}

func encodeBatches(batches []batch) []byte {
	data := raftlog.Segment{}.Encode()
	for _, b := range batches {
		data = append(data, b.raw...)
	}
	return data
}

func snapshotPosition(name string) (e entry) {
	fmt.Sscanf(name, "snapshot-%d-%d-", &e.term, &e.index) // snapshotFiles has matched
	return e
}

// storedTerm returns the highest term of the metadata files.
func (t *trial) storedTerm(dir string) (term uint64) {
	for _, name := range t.find(dir, metadataFiles) {
		if data := t.read(dir, name); len(data) == 32 {
			term = max(term, binary.LittleEndian.Uint64(data[16:]))
		}
	}
	return term
}
