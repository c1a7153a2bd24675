// Package ibb reads the binary logs that MariaDB 12.3 writes with binlog_storage_engine=innodb (MariaDB/server
// Docs/replication/binlog.md, storage/innobase/fsp/fsp_binlog.cc and client/mysqlbinlog-engine.cc).
//
// A file has pages of 16 KiB, which end with a CRC-32C. The server allocates it in advance, so unused pages are zero. Page 0 is a header.
// The others hold records, which are cut into chunks and may continue in the next file. All numbers are little-endian.
//
//	offset size  chunk
//	     0    1  kind of the record; 0x80: not its first chunk; 0x40: its last chunk
//	     1    2  length of the data
//	     3       data
//
// A commit record has the events of one transaction, without checksums. The server writes a large transaction in parts while it runs,
// and its commit record then refers to those, which may be in earlier files.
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
	pageShift    = 14
	pageData     = PageSize - crc32.Size
	magic        = 0x010dfefe
	majorVersion = 1

	namePrefix, nameSuffix = "binlog-", ".ibb"
)

// Name returns that of the file with a number.
func Name(number int64) string { return fmt.Sprintf("%s%06d%s", namePrefix, number, nameSuffix) }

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

// checkHeader takes an intact page 0. It returns nil if that is the header of the file with a number.
func checkHeader(page []byte, number int64) *parse.Damage {
	le := binary.LittleEndian
	wrong := func(offset int64, field string, kind parse.Kind, want, got any) *parse.Damage {
		return &parse.Damage{File: Name(number), Offset: offset, Length: 4, Field: field, Kind: kind, Want: fmt.Sprint(want), Got: fmt.Sprint(got)}
	}

	switch shift, version, stated := le.Uint32(page[4:]), le.Uint32(page[8:]), le.Uint64(page[16:]); {
	case le.Uint32(page) != magic:
		return wrong(0, "magic", parse.BadMagic, "fefe0d01", fmt.Sprintf("%x", page[:4]))
	case version != majorVersion:
		return wrong(8, "version", parse.UnknownVersion(version, majorVersion), majorVersion, version)
	case shift != pageShift:
		return wrong(4, "page-size", parse.BadValue, pageShift, shift)
	case stated != uint64(number): // records refer to files by their numbers, so a renamed file would supply other events
		return wrong(16, "number", parse.BadValue, number, stated)
	}
	return nil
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

// IsUnwritten reports whether a file has at most a header. The server allocates the next log in advance, and writes a page only some time
// after it has begun it. All pages are read, because zeros in only the first ones are damage.
func IsUnwritten(r io.Reader) bool {
	page := make([]byte, PageSize)
	for n := 0; ; n++ {
		if _, err := io.ReadFull(r, page); err != nil {
			return err == io.EOF && n > 1
		}
		if n > 0 && !parse.IsZero(page) {
			return false
		}
	}
}
