package innodb

import (
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
)

// A Patch holds the records of a redo log from its checkpoint up to an LSN. It makes pages as a server
// would have written them at that LSN. It is safe for concurrent use.
type Patch struct{ records Snapshot }

// ReadPatch reads the records up to an LSN. The result is nil if the log is encrypted, of a format
// that only a server can apply, or ends before that LSN.
func ReadPatch(ctx context.Context, log []File, upTo uint64) (*Patch, error) {
	r := &recovery{Recovery: &Recovery{}, files: Files{Log: log}}
	readable, err := r.openLog(ctx)
	if err != nil || !readable {
		return nil, err
	}
	p := &Patch{}
	if r.Log.Checkpoint >= upTo {
		return p, nil
	}
	if _, isPhysical := r.Log.version.records.(physical); !isPhysical {
		return nil, nil
	}
	p.records.redo = map[uint32]map[uint32]*pageRedo{}
	r.Log.Confirmed = true
	var end uint64
	err = r.follow(ctx, func(m *mtr) {
		end = m.end
		if m.end <= upTo {
			p.records.addRedo(m)
		}
	})
	if err != nil || end < upTo {
		return nil, err
	}
	return p, nil
}

// Apply brings a page up to date, with its LSN and checksum. A page that is damaged or encrypted stays as it is.
// One that the records do not fit keeps its old checksum, so that no reader accepts it.
func (p *Patch) Apply(s Space, number uint32, page []byte) {
	redo := p.records.redo[s.ID][number]
	if redo == nil {
		return
	}
	var after uint64
	last := redo.lastLSN()
	if !redo.isFresh {
		after = binary.BigEndian.Uint64(page[offLSN:])
		t := &Tablespace{spaceFiles: spaceFiles{Space: s}}
		if after >= last || t.decode(number, page) != nil { // in this order, because decode reverses page compression in place
			return
		}
	}
	if redo.apply(pageID{s.ID, number}, page, after) {
		s.seal(page, number, last)
	}
}

// ApplyToHeader is Apply for the first IndexHeaderSize bytes of a page that is neither compressed as a whole nor encrypted.
func (p *Patch) ApplyToHeader(s Space, number uint32, header []byte) {
	redo := p.records.redo[s.ID][number]
	if redo == nil {
		return
	}
	page := make([]byte, s.Physical)
	if redo.isFresh {
		p.Apply(s, number, page)
	} else {
		copy(page, header)
		redo.applyToHeader(pageID{s.ID, number}, page)
		if lsn := binary.BigEndian.Uint64(header[offLSN:]); lsn > 0 {
			binary.BigEndian.PutUint64(page[offLSN:], max(lsn, redo.lastLSN()))
		}
	}
	copy(header, page)
}

func (p *pageRedo) lastLSN() (lsn uint64) {
	for rest := p.records; len(rest) > 0; {
		isSame := rest[0]&recSame != 0
		rest = rest[1:]
		if !isSame {
			var n int
			lsn, n = binary.Uvarint(rest)
			rest = rest[n:]
		}
		length, n := binary.Uvarint(rest)
		rest = rest[n:][length:]
	}
	return lsn
}

// seal completes a page as Check expects it (MariaDB storage/innobase/buf/buf0flu.cc buf_flush_init_for_writing).
func (s Space) seal(page []byte, number uint32, lsn uint64) {
	const offNumber = 4
	binary.BigEndian.PutUint32(page[offNumber:], number)
	binary.BigEndian.PutUint64(page[offLSN:], lsn)
	binary.BigEndian.PutUint32(page[offSpaceID:], s.ID)
	end := len(page) - 4
	switch {
	case s.FullCRC32:
		binary.BigEndian.PutUint32(page[end-4:], uint32(lsn))
		binary.BigEndian.PutUint32(page[end:], crc(page[:end]))
	case s.Compressed:
		binary.BigEndian.PutUint32(page, zipCRC(page))
	default:
		sum := classicCRC(page)
		binary.BigEndian.PutUint32(page, sum)
		binary.BigEndian.PutUint32(page[end-4:], sum)
		binary.BigEndian.PutUint32(page[end:], uint32(lsn))
	}
}

// A Prefetcher is a file whose pages are costly to read one by one, such as a member of a compressed archive.
type Prefetcher interface {
	// Prefetch announces the offsets of the pages that will be read, in ascending order.
	Prefetch(offsets []int64)
}

// PlanRecovery returns the pages of a single file that lack changes of the redo log, and announces them to a Prefetcher.
func (t *Tablespace) PlanRecovery() (numbers []uint32) {
	var offsets []int64
	file := t.files[0]
	head := make([]byte, offData)
	for _, number := range slices.Sorted(maps.Keys(t.snapshot.redo[t.ID])) {
		redo := t.snapshot.redo[t.ID][number]
		offset := int64(number) * int64(t.Physical)
		if !redo.isFresh && readFull(file, head, offset) == nil {
			if binary.BigEndian.Uint64(head[offLSN:]) >= redo.lastLSN() {
				continue
			}
			offsets = append(offsets, offset)
		}
		numbers = append(numbers, number)
	}
	if p, ok := file.At.(Prefetcher); ok {
		p.Prefetch(offsets)
	}
	return numbers
}

// FirstUnrecoverable applies the redo log to these pages, and returns the first on which that fails.
func (t *Tablespace) FirstUnrecoverable(numbers []uint32) (number uint32, err error) {
	page := make([]byte, t.Physical)
	for _, number := range numbers {
		if err := t.Read(number, page); err != nil && !errors.Is(err, ErrEncrypted) {
			return number, err
		}
	}
	return 0, nil
}
