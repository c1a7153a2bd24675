// Package aria reads the rows of an Aria table with ROW_FORMAT=PAGE, in which MariaDB keeps routines, events and
// accounts. It does not apply Aria's log. File names in comments are below storage/maria of MariaDB/server.
package aria

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// A Table is the header of a .MAI file.
type Table struct {
	// Rows is how many rows the table had when the header was last written.
	Rows uint64

	columns      []column // in the order of the stored fields
	fixedColumns int      // the first ones, which are never NULL or empty
	nullBytes    int
	emptyBytes   int
	offsetBytes  int
	hasLengths   bool
	hasChecksum  bool
	pageSize     int
}

type column struct {
	number, kind, length, fillLength int
	nullAt, emptyAt                  int
	nullBit, emptyBit                byte
}

// Kinds of columns (include/my_base.h en_fieldtype).
const (
	kindChar    = 1
	kindBlob    = 4
	kindVarChar = 8
)

var errHeader = errors.New("its .MAI file has no readable header")

// ReadHeader reads the start of a .MAI file (ma_open.c _ma_state_info_read, _ma_base_info_read, _ma_columndef_read).
func ReadHeader(file []byte) (*Table, error) {
	const stateSize, baseSize, columnSize, blockRecord = 57, 110, 20, 3
	const checksumOption, encryptedOption = 32, 1
	if len(file) < stateSize || !bytes.HasPrefix(file, []byte{0xfe, 0xfe, 9, 3}) {
		return nil, errHeader
	}
	number := func(at int) int { return int(binary.BigEndian.Uint16(file[at:])) }
	end := number(6)
	base := number(12)
	if end > len(file) || base+baseSize > end {
		return nil, errHeader
	}
	if file[22] != blockRecord || number(base+90)&encryptedOption != 0 {
		return nil, errors.New("it is encrypted, or does not have ROW_FORMAT=PAGE")
	}
	t := &Table{
		Rows: binary.BigEndian.Uint64(file[49:]), hasChecksum: number(4)&checksumOption != 0, fixedColumns: number(base + 82),
		hasLengths: number(base+86) > 0, nullBytes: number(base + 92), offsetBytes: 2 * number(base+96), pageSize: number(base + 100),
		emptyBytes: number(base + 108),
	}
	count := number(base + 80)
	first := end - count*(columnSize+2) // a list of their numbers follows the columns
	if first < base || t.pageSize < 4096 {
		return nil, errHeader
	}
	for at := first; len(t.columns) < count; at += columnSize {
		c := column{number(at), number(at + 4), number(at + 6), number(at + 8), number(at + 10), number(at + 12), file[at+14], file[at+15]}
		if c.number >= count {
			return nil, errHeader
		}
		t.columns = append(t.columns, c)
	}
	return t, nil
}

// The layout of a page (ma_blockrec.c).
const (
	pageKindAt     = 7
	rowCountAt     = 8
	fullPageHeader = 8
	checksumSize   = 4
	headPage       = 1
)

// Each visits the rows of a .MAD file. A row has the values in the order of the definition: nil for NULL, strings
// without their length, and others as in the server's record. It continues after damage, and returns the first.
func (t *Table) Each(data io.ReaderAt, size int64, visit func(row [][]byte)) (damage error) {
	pagesPerBitmap := int64((t.pageSize-checksumSize)/6*16 + 1)
	bitmap := make([]byte, t.pageSize)
	for number := int64(0); number*int64(t.pageSize) < size; number++ {
		if number%pagesPerBitmap == 0 {
			_, err := data.ReadAt(bitmap, number*int64(t.pageSize))
			damage = cmp.Or(damage, err)
			continue
		}
		// The bitmap has three bits for each page. An unused one need not have been written.
		bit := (number%pagesPerBitmap - 1) * 3
		page, err := t.page(data, number)
		if binary.LittleEndian.Uint16(bitmap[bit/8:])>>(bit%8)&7 != 0 {
			damage = cmp.Or(damage, err)
		}
		if err != nil || page[pageKindAt]&7 != headPage {
			continue
		}
		for slot := range int(page[rowCountAt]) {
			r := &rowReader{table: t, file: data, rest: recordAt(page, slot), budget: size}
			if len(r.rest) == 0 {
				continue
			}
			if row := r.read(); r.err == nil {
				visit(row)
			}
			damage = cmp.Or(damage, r.err)
		}
	}
	return damage
}

// page reads and verifies a page (ma_pagecrc.c maria_page_crc_check).
func (t *Table) page(data io.ReaderAt, number int64) ([]byte, error) {
	const lowestMarker = 0xfffffffe // of a page without a checksum
	page := make([]byte, t.pageSize)
	if n, _ := data.ReadAt(page, number*int64(t.pageSize)); n < len(page) {
		return nil, fmt.Errorf("its .MAD file ends before page %d", number)
	}
	content := page[:len(page)-checksumSize]
	stored := binary.LittleEndian.Uint32(page[len(content):])
	if stored < lowestMarker && stored != min(crc32.Update(uint32(number), crc32.IEEETable, content), lowestMarker-1) {
		return nil, fmt.Errorf("page %d of its .MAD file has a wrong checksum", number)
	}
	return content, nil
}

// recordAt returns the bytes that an entry of the page's directory points to, nil if it is free.
func recordAt(page []byte, slot int) []byte {
	if slot >= int(page[rowCountAt]) {
		return nil
	}
	entry := page[len(page)-4*(slot+1):]
	start := int(binary.LittleEndian.Uint16(entry))
	end := start + int(binary.LittleEndian.Uint16(entry[2:]))
	if start == 0 || end > len(page) {
		return nil
	}
	return page[start:end]
}

// Checkpoint returns the log file and the offset in it of the last checkpoint, from aria_log_control (ma_control_file.c).
func Checkpoint(control []byte) (file string, offset int64, ok bool) {
	const fixedSizeAt, lsnSize = 20, 7
	if len(control) < fixedSizeAt+2 {
		return "", 0, false
	}
	at := int(binary.LittleEndian.Uint16(control[fixedSizeAt:])) + checksumSize
	if at+lsnSize > len(control) {
		return "", 0, false
	}
	return fmt.Sprintf("aria_log.%08d", littleEndian(control[at:at+3])), int64(binary.LittleEndian.Uint32(control[at+3:])), true
}
