package isam

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"

	"github.com/lastwrite/lastwrite/parse"
)

// Offsets in the header of an Aria index file, and in its base information (MariaDB/server
// storage/maria/maria_def.h MARIA_STATE_INFO, ma_backup.c _ma_base_info_read).
const (
	offHeaderLength = 6
	offBasePosition = 12
	offDataFileType = 22
	blockRecord     = 3 // the type of data files that have pages

	baseKeyStart      = 16
	baseExtraOptions  = 90
	baseBlockSize     = 100
	baseTransactional = 106
	encryptedOption   = 1 // MA_EXTRA_OPTIONS_ENCRYPTED, set by ma_create.c; the value was measured with MariaDB 10.11
)

// LayoutSize is the number of bytes that ReadLayout may need.
const LayoutSize = 1 << 16

// A Layout says where the pages of an Aria table are.
type Layout struct {
	BlockSize int
	KeyStart  int64 // of the first page in the index file
	HasPages  bool  // the data file has them too: ROW_FORMAT=PAGE
	Encrypted bool  // the checksums are those of the plain text

	keyHeader int // bytes up to the end of an index page's length
}

// ReadLayout decodes the head of an Aria index file. It returns false if no server could open the table.
func ReadLayout(head []byte) (Layout, bool) {
	if len(head) < HeadSize || string(head[:len(ariaMagic)]) != ariaMagic {
		return Layout{}, false
	}
	length := int(binary.BigEndian.Uint16(head[offHeaderLength:]))
	at := int(binary.BigEndian.Uint16(head[offBasePosition:]))
	if at < HeadSize || at+baseTransactional >= length || length > len(head) {
		return Layout{}, false
	}
	base := head[at:]
	l := Layout{
		BlockSize: int(binary.BigEndian.Uint16(base[baseBlockSize:])),
		KeyStart:  int64(binary.BigEndian.Uint64(base[baseKeyStart:])),
		HasPages:  head[offDataFileType] == blockRecord,
		Encrypted: binary.BigEndian.Uint16(base[baseExtraOptions:])&encryptedOption != 0,
		keyHeader: 4, // the number of the index, flags, and the length
	}
	if base[baseTransactional] != 0 {
		const transactionID = 6
		l.keyHeader += lsnSize + transactionID
	}
	const minBlock = 1024
	return l, l.BlockSize >= minBlock && l.BlockSize%minBlock == 0 && l.KeyStart >= int64(length)
}

// Pages is the result of checking one file.
type Pages struct {
	Count    uint64
	Damaged  uint64
	FirstBad int64 // offset of the first damaged page
}

// CheckPages checks the index file or the data file of a table (storage/maria/ma_pagecrc.c). A used
// page of zeros counts as damaged before the offset written; after it, recovery may still write it.
func (l Layout) CheckPages(file io.Reader, isIndex bool, written int64) (found Pages, _ error) {
	in := bufio.NewReaderSize(file, l.BlockSize)
	var bitmap []byte
	for offset := int64(0); ; offset += int64(l.BlockSize) {
		page, err := in.Peek(l.BlockSize)
		if err != nil && err != io.EOF {
			return found, err
		}
		if len(page) == 0 {
			return found, nil
		}
		_, _ = in.Discard(len(page)) // it is buffered
		if isIndex && offset < l.KeyStart {
			continue
		}
		found.Count++
		number := offset / int64(l.BlockSize)
		within := int(number % l.bitmapCovers())
		if within == 0 {
			bitmap = append(bitmap[:0], page...)
		}
		mayBeZero := offset >= written || !isIndex && within > 0 && isEmptyPage(bitmap, within)
		if len(page) == l.BlockSize && l.isIntact(page, number, isIndex, mayBeZero) {
			continue
		}
		if found.Damaged == 0 {
			found.FirstBad = offset
		}
		found.Damaged++
	}
}

// bitmapCovers is the distance between the bitmap pages of a data file. Six bytes describe 16 pages.
func (l Layout) bitmapCovers() int64 { return int64(l.BlockSize-checksumSize)/6*16 + 1 }

// isEmptyPage looks up the three bits of a page. An empty one may never have been written.
func isEmptyPage(bitmap []byte, within int) bool {
	bit := (within - 1) * 3
	return binary.LittleEndian.Uint16(bitmap[bit/8:])>>(bit%8)&7 == 0
}

func (l Layout) isIntact(page []byte, number int64, isIndex, mayBeZero bool) bool {
	const noChecksum = 0xfffffffe // this one on bitmap pages, the next on others
	end := len(page) - checksumSize
	stored := binary.LittleEndian.Uint32(page[end:])
	switch {
	case stored == 0 && parse.IsZero(page):
		return mayBeZero
	case stored >= noChecksum, l.Encrypted:
		return true
	}
	if isIndex {
		end = min(end, int(binary.BigEndian.Uint16(page[l.keyHeader-2:])))
	}
	return stored == min(crc32.Update(uint32(number), crc32.IEEETable, page[:end]), noChecksum-1)
}

// LogNames reports whether a part of the Aria log may name a table, such as "mysql/db". Checkpoints and
// the first change after them name each table that recovery can change (storage/maria/ma_checkpoint.c
// collect_tables, ma_loghandler.c translog_assign_id_to_share). The log begins at an offset of its file.
func LogNames(log io.Reader, offset int64, table string) (bool, error) {
	const headers = 64 // of a page and its first chunk, at most
	name := []byte(table + "\x00")
	var before []byte
	for size := logPageSize - offset%logPageSize; ; size = logPageSize {
		page, err := io.ReadAll(io.LimitReader(log, size))
		if err != nil || len(page) == 0 {
			return false, err
		}
		if bytes.Contains(page, name) {
			return true, nil
		}
		for split := 1; split < len(name); split++ {
			if bytes.HasSuffix(before, name[:split]) && bytes.Contains(page[:min(len(page), headers+len(name))], name[split:]) {
				return true, nil
			}
		}
		before = page
	}
}
