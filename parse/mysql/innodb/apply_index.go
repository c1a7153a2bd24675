package innodb

import "encoding/binary"

// Subtypes of the extended records that change index pages (MariaDB
// storage/innobase/include/mtr0types.h mrec_ext_t).
const (
	extCreateRedundant = 0
	extCreateCompact   = 1
	extInsertRedundant = 4
	extReuseRedundant  = 5
	extInsertCompact   = 6
	extReuseCompact    = 7
	extDeleteRedundant = 8
	extDeleteCompact   = 9
)

// More of the header of an index page, and the limits of a directory slot (include/page0page.h).
const (
	indexSlots      = offData
	indexFree       = offData + 6
	indexGarbage    = offData + 8
	indexLastInsert = offData + 10
	indexRecords    = offData + 16

	minOwned, maxOwned = 4, 8
)

// An indexEditor applies one extended record to an index page. Later records log only the bytes
// that differ, so the result must equal the server's in unused space too (page/page0cur.cc
// page_apply_insert_redundant and the three functions after it). Only the statistics of the insert
// direction are not kept.
type indexEditor struct {
	page      []byte
	arguments []byte
	isCompact bool
	failed    bool // an offset was outside of the page, or the record does not fit it
}

// applyToIndex reports whether the body of an extended record fits the page.
func applyToIndex(page, body []byte) bool {
	e := &indexEditor{page: page, arguments: body[1:]}
	subtype := body[0]
	e.isCompact = subtype == extCreateCompact || subtype == extInsertCompact || subtype == extReuseCompact || subtype == extDeleteCompact
	if subtype > extCreateCompact && e.isCompact != (e.get(indexHeap)&indexCompact != 0) {
		return false
	}
	switch subtype {
	case extCreateRedundant, extCreateCompact:
		e.create()
	case extInsertRedundant, extReuseRedundant:
		e.insertRedundant(subtype == extReuseRedundant)
	case extInsertCompact, extReuseCompact:
		e.insertCompact(subtype == extReuseCompact)
	case extDeleteRedundant, extDeleteCompact:
		e.remove()
	default:
		return false
	}
	return !e.failed
}

func (e *indexEditor) argument() int {
	v, n := varint(e.arguments)
	e.arguments, e.failed = e.arguments[n:], e.failed || n == 0 || n > 3
	return int(v & 0xffffff)
}

func (e *indexEditor) bytes(at, n int) []byte {
	if at < 0 || n < 0 || at+n > len(e.page) {
		e.failed = true
		return make([]byte, 2) // enough for get and set
	}
	return e.page[at : at+n]
}

func (e *indexEditor) get(at int) int { return int(binary.BigEndian.Uint16(e.bytes(at, 2))) }
func (e *indexEditor) set(at, v int)  { binary.BigEndian.PutUint16(e.bytes(at, 2), uint16(v)) }
func (e *indexEditor) add(at, n int)  { e.set(at, e.get(at)+n) }

// write stores parts one after the other.
func (e *indexEditor) write(at int, parts ...[]byte) {
	for _, part := range parts {
		copy(e.bytes(at, len(part)), part)
		at += len(part)
	}
}

func (e *indexEditor) headerSize() int {
	if e.isCompact {
		return newRecExtra
	}
	return recExtra
}

// predecessor reads the first argument: the record before the inserted or deleted one.
func (e *indexEditor) predecessor() int {
	if e.isCompact {
		return newInfimum + e.argument()
	}
	return oldInfimum + e.argument()
}

// next returns the successor in the list of records or in the free list, 0 for none.
func (e *indexEditor) next(record int) int {
	link := e.get(record - 2)
	if e.isCompact && link != 0 {
		return (record + link) & 0xffff
	}
	return link
}

func (e *indexEditor) setNext(record, next int) {
	if e.isCompact && next != 0 {
		next -= record
	}
	e.set(record-2, next)
}

func (e *indexEditor) heapNumber(record int) int { return e.get(record-e.headerSize()+1) >> 3 }

// redundantSizes returns the bytes before and after the origin of a record.
func (e *indexEditor) redundantSizes(record int) (header, data int) {
	bits := e.get(record - 4)
	count := bits >> 1 & 0x3ff
	if bits&1 != 0 {
		header = recExtra + count
		return header, int(e.bytes(record-header, 1)[0] & 0x7f)
	}
	header = recExtra + 2*count
	return header, e.get(record-header) & 0x3fff
}

// create empties the page (page/page0page.cc page_create_low).
func (e *indexEditor) create() {
	infimum, supremum, heap := oldInfimum, oldSupremum, 2
	limits := "\x08\x01\x00\x00\x03\x00\x74infimum\x00\x09\x01\x00\x08\x03\x00\x00supremum\x00"
	if e.isCompact {
		infimum, supremum, heap = newInfimum, newSupremum, 2|indexCompact
		limits = "\x01\x00\x02\x00\x0dinfimum\x00\x01\x00\x0b\x00\x00supremum"
	}
	clear(e.page[offData:indexLevel])
	clear(e.page[indexHeaderEnd : len(e.page)-trailerSize])
	copy(e.page[indexHeaderEnd:], limits)
	e.set(offType, int(TypeIndex))
	e.set(indexSlots, 2)
	e.set(indexHeap, heap)
	e.set(indexHeapTop, indexHeaderEnd+len(limits))
	e.set(e.slot(0), infimum)
	e.set(e.slot(1), supremum)
}

// allocate takes size bytes from the first free record or from the top of the heap, and returns the heap number.
func (e *indexEditor) allocate(size int, reuse bool) int {
	if reuse {
		free := e.get(indexFree)
		e.failed = e.failed || e.get(indexGarbage) < size
		e.set(indexFree, e.next(free))
		e.add(indexGarbage, -size)
		return e.heapNumber(free)
	}
	e.failed = e.failed || e.get(indexHeapTop)+size > e.slot(e.get(indexSlots)-1)
	e.add(indexHeapTop, size)
	e.add(indexHeap, 1)
	return e.get(indexHeap)&^indexCompact - 1
}

// An insertion is a logged record. It shares the end of its header and the start of its data with its predecessor.
type insertion struct {
	previous                 int
	flags                    int
	sharedHeader, sharedData int
}

func (e *indexEditor) insertCompact(reuse bool) {
	const instant, nodePointer = 4, 1
	in, shift := insertion{previous: e.predecessor()}, 0
	if reuse {
		shift = e.argument()
	}
	in.flags, in.sharedHeader, in.sharedData = e.argument(), e.argument(), e.argument()
	ownHeader := in.flags >> 3
	start := e.get(indexHeapTop)
	if reuse { // the lowest bit of the shift is its sign
		start = e.get(indexFree) - (ownHeader + in.sharedHeader + newRecExtra) + shift>>1*(1-shift&1*2)
	}
	status := in.flags & instant
	if e.get(indexLevel) > 0 {
		status = nodePointer
	}
	number := e.allocate(e.sizeOf(in), reuse)
	e.store(in, start, ownHeader, []byte{byte(in.flags & 3 << 4), byte(number >> 5), byte(number<<3 | status), 0, 0})
}

func (e *indexEditor) insertRedundant(reuse bool) {
	in := insertion{e.predecessor(), e.argument(), e.argument(), e.argument()}
	short, count := in.flags>>2&1, in.flags>>3+1
	start := e.get(indexHeapTop)
	if reuse {
		header, _ := e.redundantSizes(e.get(indexFree))
		start = e.get(indexFree) - header
	}
	bits := e.allocate(e.sizeOf(in), reuse)<<11 | count<<1 | short
	e.store(in, start, count*(2-short)-in.sharedHeader, []byte{byte(in.flags & 3 << 4), byte(bits >> 16), byte(bits >> 8), byte(bits), 0, 0})
}

func (e *indexEditor) sizeOf(in insertion) int {
	return e.headerSize() + in.sharedHeader + in.sharedData + len(e.arguments)
}

// store writes a record at start and links it. The remaining arguments are ownHeader bytes of its header, and its data.
func (e *indexEditor) store(in insertion, start, ownHeader int, fixedHeader []byte) {
	if e.failed = e.failed || ownHeader < 0 || ownHeader > len(e.arguments); e.failed {
		return
	}
	record := start + ownHeader + in.sharedHeader + len(fixedHeader)
	e.write(start, e.arguments[:ownHeader], e.bytes(in.previous-len(fixedHeader)-in.sharedHeader, in.sharedHeader), fixedHeader)
	e.setNext(record, e.next(in.previous))
	e.setNext(in.previous, record)
	e.write(record, e.bytes(in.previous, in.sharedData), e.arguments[ownHeader:])
	e.set(indexLastInsert, record)
	e.add(indexRecords, 1)
	e.growSlot(e.slotOf(record))
}

func (e *indexEditor) remove() {
	previous := e.predecessor()
	record := e.next(previous)
	var header, data int
	if e.isCompact {
		header, data = newRecExtra+e.argument(), e.argument()
	} else {
		header, data = e.redundantSizes(record)
	}
	slot := e.slotOf(record)
	owned := e.owned(e.owner(slot))
	if e.owner(slot) == record {
		e.set(e.slot(slot), previous)
	}
	e.setNext(previous, e.next(record))
	e.release(record, header, data)
	e.set(indexLastInsert, 0)
	e.add(indexRecords, -1)
	e.shrinkSlot(slot, owned-1)
}

// release returns the newest record of the heap to it, and puts any other on the free list (page_mem_free).
func (e *indexEditor) release(record, header, data int) {
	if e.heapNumber(record) == e.get(indexHeap)&^indexCompact-1 {
		e.add(indexGarbage, record+data-e.get(indexHeapTop))
		e.set(indexHeapTop, record-header)
		e.add(indexHeap, -1)
		clear(e.bytes(record-header, header+data))
		return
	}
	e.setNext(record, e.get(indexFree))
	e.set(indexFree, record)
	e.add(indexGarbage, header+data)
	clear(e.bytes(record, data))
}
