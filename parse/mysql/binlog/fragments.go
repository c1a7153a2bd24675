package binlog

import "encoding/binary"

// A fragment is the body of a Partial_rows event (MariaDB/server 12.3 sql/log_event_server.cc Partial_rows_log_event::write_data_header).
//
//	offset size
//	     0    4  number of fragments
//	     4    4  its own number, from 1
//	     8    1  flags: 0x01 the next field is there, which it is only in the first
//	     9    8  length of the rows event
//	   ...       the next part of that event, which has a header and no checksum
type fragment struct {
	total, number uint32
	eventLength   uint64
	part          []byte // as far as it was kept
	partLength    uint64
}

// FragmentStart is how much an Unpacker needs of the body of a fragment, to show the table ID and the flags of its rows event.
const FragmentStart = 17 + HeaderSize + 8

func parseFragment(e *Event) (f fragment, ok bool) {
	const fixed, hasLength = 9, 0x01
	if e.Type != PartialRowsType || len(e.Body) < fixed {
		return f, false
	}

	f.total, f.number, f.part = binary.LittleEndian.Uint32(e.Body), binary.LittleEndian.Uint32(e.Body[4:]), e.Body[fixed:]
	switch flags := e.Body[8]; {
	case f.number == 1 && flags == hasLength && len(f.part) >= 8+HeaderSize:
		f.eventLength, f.part = binary.LittleEndian.Uint64(f.part), f.part[8:]
	case f.number <= 1 || flags != 0: // an unknown flag may announce another field
		return f, false
	}
	f.partLength = uint64(len(f.part)) + uint64(e.Omitted)
	return f, f.total >= 2 && f.number <= f.total
}

// Why fragments are not joined.
const (
	missingFragment   = "a large row event that lacks a fragment (Partial_rows)"
	malformedFragment = "a malformed fragment of a large row event (Partial_rows)"
	tooLargeRows      = "fragments of a row event of 2 GiB or more (Partial_rows)"
)

// A joiner collects the fragments of one rows event. They follow each other without any event between them, and the server
// checks the same numbers (sql/log_event_server.cc Rows_log_event_assembler::append).
type joiner struct {
	event     Event  // so far
	stored    Header // of the first fragment
	next      uint32 // the number that is expected, 0 if none is
	total     uint32
	left      uint64 // bytes
	isKept    bool
	isRefused bool // so the fragments are passed on as they are
}

func (j *joiner) isOpen() bool { return j.next > 0 }

func (j *joiner) isContinuedBy(e *Event) bool {
	f, ok := parseFragment(e)
	return ok && f.number == j.next && f.total == j.total
}

// add takes a fragment that continues the open event, if there is one. It returns nil while it waits for more.
func (j *joiner) add(e *Event, keepsWhole func(Type) bool) *Event {
	f, ok := parseFragment(e)
	switch {
	case !ok:
		return withFault(e, malformedFragment)
	case f.number == 1:
		j.begin(e, &f, keepsWhole)
	case !j.isOpen():
		return withFault(e, missingFragment)
	}

	if j.next++; f.number == f.total {
		j.next = 0
	}
	if j.isRefused {
		return withFault(e, tooLargeRows)
	}

	// Only rows are ever split. Any other type would pass the checks that look at stored events.
	isSizeWrong := f.partLength > j.left || !j.isOpen() && f.partLength != j.left
	if isSizeWrong || !j.event.IsRows() {
		j.next = 0
		return withFault(e, malformedFragment)
	}

	j.extend(e, &f)
	if j.isOpen() {
		return nil
	}
	return &j.event
}

func (j *joiner) begin(e *Event, f *fragment, keepsWhole func(Type) bool) {
	*j = joiner{stored: e.Header, next: 1, total: f.total, event: Event{IsJoined: true}}
	j.event.decode(f.part, e.Offset)
	j.left = f.eventLength - min(f.eventLength, HeaderSize)
	j.isKept = keepsWhole != nil && keepsWhole(j.event.Type)
	j.isRefused = j.isKept && f.eventLength > MaxUnpacked
	f.part, f.partLength = f.part[HeaderSize:], f.partLength-HeaderSize
}

// extend grows the body with the bytes that were read, and never with a stated length.
func (j *joiner) extend(e *Event, f *fragment) {
	kept := f.part
	switch {
	case j.event.Omitted > 0:
		kept = nil
	case !j.isKept:
		kept = kept[:min(len(kept), keptBody-len(j.event.Body))]
	}

	j.event.Body = append(j.event.Body, kept...)
	j.event.Omitted += int64(f.partLength) - int64(len(kept))
	j.event.Length = e.End() - j.event.Offset
	j.left -= f.partLength
}

// abandon returns what stands for the fragments so far.
func (j *joiner) abandon() *Event {
	e := &Event{Header: j.stored, fault: missingFragment}
	*j = joiner{}
	return e
}
