package btree

import (
	"bytes"
	"errors"
	"io"
	"slices"

	"github.com/klauspost/compress/zlib"
)

// Types of the pages of off-page values (include/fil0fil.h; from 18 on, the same file of MySQL).
const (
	typeBlob           = 10
	typeCompressedBlob = 11
	typeCompressedMore = 12
	typeSDIBlob        = 18
	typeCompressedSDI  = 19
	typeLOBIndex       = 22
	typeLOBData        = 23
	typeLOBFirst       = 24
	typeZLOBFirst      = 25
	typeZLOBData       = 26
	typeZLOBIndex      = 27
	typeZLOBFragments  = 28
)

var errOffPage = errors.New("its pages do not add up to its length")

// An offPageReader appends long values to out. Its memory grows with the pages that it has read, not with a stored length.
type offPageReader struct {
	space Tablespace
	out   []byte
	page  []byte
	seen  map[[2]uint32]bool // the parts of the current value, by page and offset
}

// read returns the whole value of a field that ends with a reference (btr/btr0cur.cc btr_copy_externally_stored_field).
func (o *offPageReader) read(field []byte) ([]byte, error) {
	if len(field) < referenceSize {
		return nil, errOffPage
	}
	if o.page == nil {
		o.page, o.seen = make([]byte, o.space.Format().Physical), map[[2]uint32]bool{}
	}
	clear(o.seen)
	prefix, reference := field[:len(field)-referenceSize], field[len(field)-referenceSize:]
	first, length, start := u32(reference, 4), int64(u32(reference, 16)), len(o.out)
	o.out = append(o.out, prefix...)
	err := o.load(first, o.page, typeBlob, typeSDIBlob, typeCompressedBlob, typeCompressedSDI, typeLOBFirst, typeZLOBFirst)
	if err != nil {
		return nil, err
	}
	switch u16(o.page, offType) {
	case typeBlob, typeSDIBlob:
		err = o.readChain(first)
	case typeCompressedBlob, typeCompressedSDI:
		err = o.readCompressedChain(first, length)
	default:
		err = o.readLOB(first)
	}
	if err == nil && (length == 0 || int64(len(o.out)-start-len(prefix)) != length) {
		err = errOffPage
	}
	return o.out[start:], err
}

func (o *offPageReader) load(number uint32, page []byte, types ...int) error {
	if err := o.space.Read(number, page); err != nil {
		return &PageError{number, err}
	}
	if !slices.Contains(types, u16(page, offType)) {
		return &PageError{number, errForeignPage}
	}
	return nil
}

// part returns bytes of the current page. No value has the same part twice, so this ends every cycle.
func (o *offPageReader) part(number uint32, at int, length uint32) ([]byte, error) {
	place := [2]uint32{number, uint32(at)}
	if o.seen[place] || int64(at)+int64(length) > int64(len(o.page)) {
		return nil, errOffPage
	}
	o.seen[place] = true
	return o.page[at:][:length], nil
}

// readChain starts with the current page. Each has a length, the next page and data.
func (o *offPageReader) readChain(number uint32) error {
	for {
		data, err := o.part(number, offData+8, u32(o.page, offData))
		o.out = append(o.out, data...)
		if number = u32(o.page, offData+4); err != nil || number == noPage {
			return err
		}
		if err := o.load(number, o.page, typeBlob, typeSDIBlob); err != nil {
			return err
		}
	}
}

// readCompressedChain starts with the current page. All pages together hold one zlib stream (btr_copy_zblob_prefix).
func (o *offPageReader) readCompressedChain(number uint32, length int64) error {
	var stream []byte
	for {
		data, err := o.part(number, offData, uint32(len(o.page)-offData))
		if err != nil {
			return err
		}
		stream = append(stream, data...)
		if number = u32(o.page, offNext); number == noPage {
			return o.inflate(stream, length)
		}
		if err := o.load(number, o.page, typeCompressedMore, typeCompressedSDI); err != nil {
			return err
		}
	}
}

func (o *offPageReader) inflate(stream []byte, length int64) error {
	z, err := zlib.NewReader(bytes.NewReader(stream))
	if err != nil {
		return err
	}
	out := bytes.NewBuffer(o.out)
	_, err = out.ReadFrom(io.LimitReader(z, length+1))
	o.out = out.Bytes()
	return err
}
