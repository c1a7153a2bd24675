package innodb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// learn keeps what the pages to come need: the descriptors of their extents,
// and the place of the doublewrite area.
func (v *verifier) learn(page []byte, number uint32, verdict Verdict) {
	s := v.result.Space
	if number%uint32(s.Physical) == 0 {
		v.extents = v.extents[:0]
		isReadable := verdict.Good() && (!verdict.Encrypted || number == 0)
		if isReadable && (verdict.Header.Type == TypeFSPHeader || verdict.Header.Type == TypeXDES) {
			v.extents = append(v.extents, page...)
		}
		if number == 0 && len(v.extents) > 0 {
			v.learnLimit(page)
		}
	}
	if s.ID != 0 || number >= extentPages(s.Logical) {
		return
	}
	if number == trxSysPage {
		v.areas = readDoublewrite(page, s, verdict.Good())
	}
	if verdict.Good() && !verdict.Encrypted && verdict.Header.Type == typeInode {
		if v.inodes == nil {
			v.inodes = map[uint32][]byte{}
		}
		v.inodes[number] = bytes.Clone(page)
	}
}

// free tells whether the descriptor of a page's extent says that the page is
// not in use. The descriptor may be older than the page; but then the redo log
// has the mini-transaction that took the page and wrote it again, and nobody
// reads the page before.
func (v *verifier) free(number uint32) bool { return isFree(v.extents, v.result.Space, number) }

// isFree looks into the page with the descriptors of the extents (MariaDB
// storage/innobase/include/fsp0fsp.h XDES_FREE_BIT, extra/innochecksum.cc is_page_free).
func isFree(descriptors []byte, s Space, number uint32) bool {
	bit := int(number % extentPages(s.Logical) * 2)
	at := descriptorAt(s, number) + xdesBitmap + bit/8
	return at < len(descriptors) && descriptors[at]>>(bit%8)&1 != 0
}

// descriptorAt is where the extent of a page is described, in the page with the descriptors.
func descriptorAt(s Space, number uint32) int {
	extent := extentPages(s.Logical)
	return xdesStart + xdesSize(extent)*int(number%uint32(s.Physical)/extent)
}

// typeInode is FIL_PAGE_INODE, the type of pages that describe segments.
const typeInode PageType = 3

// trxSysPage is the page of the transaction system, in the system tablespace.
const trxSysPage = 5

// doublewrite is where the two halves of the doublewrite area begin, and how
// long each is, in pages.
type doublewrite struct {
	first, second, length uint32
	inodePage             uint32 // of its segment, 0 if it is not known
	inodeOffset           int
}

// readDoublewrite reads the place of the doublewrite area from the transaction
// system page. If that page is damaged, the area is taken to be where every
// server puts it (MariaDB storage/innobase/include/trx0sys.h
// TRX_SYS_DOUBLEWRITE). MySQL 8.0.20 and later have none.
func readDoublewrite(page []byte, s Space, good bool) *doublewrite {
	const (
		fromEnd = 200
		magic   = 536853855
	)
	extent := extentPages(s.Logical)
	if !good {
		return &doublewrite{first: extent, second: 2 * extent, length: extent}
	}
	at := page[len(page)-fromEnd:]
	if binary.BigEndian.Uint32(at[10:]) != magic {
		return nil
	}
	return &doublewrite{
		first: binary.BigEndian.Uint32(at[14:]), second: binary.BigEndian.Uint32(at[18:]), length: extent,
		inodePage: binary.BigEndian.Uint32(at[4:]), inodeOffset: int(binary.BigEndian.Uint16(at[8:])),
	}
}

func (d *doublewrite) has(number uint32) bool {
	return d != nil && number > trxSysPage && (number-d.first < d.length || number-d.second < d.length)
}

// addCopy notes a page that is in the doublewrite area. Its tablespace may
// have any format.
func addCopy(copies []PageCopy, page []byte) []PageCopy {
	h, ok := ParseHeader(page)
	if !ok || parse.IsZero(page) {
		return copies
	}
	good := false
	for _, s := range formats(len(page)) {
		s.ID = h.SpaceID
		verdict := s.Check(page[:s.Physical], h.Number)
		good = good || verdict.Good() && verdict.Kind != NoSum
	}
	return append(copies, PageCopy{h.SpaceID, h.Number, h.LSN, good})
}

// ReadCopies reads a doublewrite file of MySQL, which holds nothing but copies
// of pages. Its name tells their size: #ib_16384_0.dblwr.
func ReadCopies(r io.Reader, name string) (copies []PageCopy, err error) {
	for _, size := range []int{4 << 10, 8 << 10, 16 << 10, 32 << 10, 64 << 10} {
		if !strings.HasPrefix(path.Base(name), fmt.Sprintf("#ib_%d_", size)) {
			continue
		}
		page := make([]byte, size)
		for {
			if _, err := io.ReadFull(r, page); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
				return copies, nil
			} else if err != nil {
				return copies, err
			}
			copies = addCopy(copies, page)
		}
	}
	return nil, nil
}
