package btree

import "bytes"

// MySQL 8 stores a long value as a list of entries, each of which names a page or a zlib stream
// (mysql/mysql-server storage/innobase/include/lob0first.h, lob0index.h, zlob0first.h, zlob0index.h, lob0impl.h).
const (
	lobList, zlobList = 64, 88 // in the first page: a count, then the address of the first entry
	lobFirstLength    = 54
	lobFirstData      = 96 + 10*lobEntrySize
	lobDataLength     = offData + 1 // in other pages
	lobData           = offData + 11

	entryNext, entryPage          = 6, 48
	entryFragment, entryLength    = 52, 54 // of a compressed value
	entryCompressedLength         = 58
	lobEntrySize, zlobEntrySize   = 60, 66
	fragmentEntrySize, zlobHeader = 24, 136
)

// readLOB starts with the current page, the first of the value.
func (o *offPageReader) readLOB(first uint32) error {
	list, entrySize, readEntry := lobList, lobEntrySize, o.readLOBEntry
	if u16(o.page, offType) == typeZLOBFirst {
		list, entrySize, readEntry = zlobList, zlobEntrySize, o.readZLOBEntry
	}
	entries, loaded := bytes.Clone(o.page), first
	for address := entries[list+4:]; u32(address, 0) != noPage; {
		number, at := u32(address, 0), u16(address, 4)
		if number != loaded {
			if err := o.load(number, entries, typeLOBFirst, typeLOBIndex, typeZLOBFirst, typeZLOBIndex); err != nil {
				return err
			}
			loaded = number
		}
		if at+entrySize > len(entries) {
			return errOffPage
		}
		if err := readEntry(entries[at:]); err != nil {
			return err
		}
		address = entries[at+entryNext:]
	}
	return nil
}

func (o *offPageReader) readLOBEntry(entry []byte) error {
	number := u32(entry, entryPage)
	if err := o.load(number, o.page, typeLOBFirst, typeLOBData); err != nil {
		return err
	}
	at, length := lobData, u32(o.page, lobDataLength)
	if u16(o.page, offType) == typeLOBFirst {
		at, length = lobFirstData, u32(o.page, lobFirstLength)
	}
	data, err := o.part(number, at, length)
	o.out = append(o.out, data...)
	return err
}

// readZLOBEntry reads a stream from linked pages. Its end may be a fragment of a shared page.
func (o *offPageReader) readZLOBEntry(entry []byte) error {
	var stream []byte
	for number := u32(entry, entryPage); int64(len(stream)) < int64(u32(entry, entryCompressedLength)); number = u32(o.page, offNext) {
		if err := o.load(number, o.page, typeZLOBFirst, typeZLOBData, typeZLOBFragments); err != nil {
			return err
		}
		at, length := lobData, u32(o.page, lobDataLength)
		switch u16(o.page, offType) {
		case typeZLOBFirst:
			at, length = zlobFirstData(len(o.page)), u32(o.page, lobFirstLength)
		case typeZLOBFragments:
			const directory, lengthAt, header = 12, 4, 8
			slot := len(o.page) - directory - 2*u16(entry, entryFragment)
			if slot < 0 || u16(o.page, slot)+header > len(o.page) {
				return errOffPage
			}
			fragment := u16(o.page, slot)
			at, length = fragment+header, uint32(u16(o.page, fragment+lengthAt)-header)
		}
		data, err := o.part(number, at, length)
		if err != nil {
			return err
		}
		stream = append(stream, data...)
	}
	return o.inflate(stream, int64(u32(entry, entryLength)))
}

// zlobFirstData returns where the data follows the two arrays of entries (lob/zlob0first.cc get_n_index_entries, get_n_frag_entries).
func zlobFirstData(pageSize int) int {
	counts := map[int][2]int{1 << 10: {5, 5}, 2 << 10: {20, 20}, 4 << 10: {40, 40}, 8 << 10: {80, 100}, 16 << 10: {100, 200}}[pageSize]
	return zlobHeader + counts[0]*zlobEntrySize + counts[1]*fragmentEntrySize
}
