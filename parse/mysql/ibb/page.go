// Package ibb checks the binary logs that MariaDB 12.3 writes with binlog_storage_engine=innodb (MariaDB/server
// Docs/replication/binlog.md, and client/mysqlbinlog-engine.cc read_page_mysqlbinlog).
//
// A file has pages of 16 KiB, which end with a CRC-32C. The server allocates it in advance, so unused pages are zero. Page 0 is a header.
package ibb

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// PageSize is the only size of pages that servers write.
const PageSize = 1 << pageShift

const (
	pageShift = 14
	pageData  = PageSize - crc32.Size

	namePrefix, nameSuffix = "binlog-", ".ibb"
)

// NumberOf returns the number in the name of a file, -1 for any other name.
func NumberOf(name string) int64 {
	rest, hasPrefix := strings.CutPrefix(name, namePrefix)
	digits, hasSuffix := strings.CutSuffix(rest, nameSuffix)
	if !hasPrefix || !hasSuffix || !parse.Digits(digits) {
		return -1
	}

	_, number := binlog.SplitName("binlog." + digits)
	return number
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// checkPage returns nil for a page that is intact or unused.
func checkPage(page []byte, file string, offset int64) *parse.Damage {
	if parse.IsZero(page) {
		return nil
	}
	stored, computed := binary.LittleEndian.Uint32(page[pageData:]), crc32.Checksum(page[:pageData], castagnoli)
	if stored == computed {
		return nil
	}

	return &parse.Damage{
		File: file, Offset: offset, Length: PageSize, Field: fmt.Sprintf("page[%d]", offset/PageSize),
		Kind: parse.BadChecksum, Want: fmt.Sprintf("%08x", stored), Got: fmt.Sprintf("%08x", computed),
	}
}

// CheckPages returns the first whole page of a file whose checksum is wrong, nil if there is none. The error is about reading.
func CheckPages(r io.Reader, file string) (*parse.Damage, error) {
	page := make([]byte, PageSize)
	for offset := int64(0); ; offset += PageSize {
		if _, err := io.ReadFull(r, page); err == io.EOF || err == io.ErrUnexpectedEOF {
			return nil, nil
		} else if err != nil {
			return nil, err
		}

		if d := checkPage(page, file, offset); d != nil {
			return d, nil
		}
	}
}
