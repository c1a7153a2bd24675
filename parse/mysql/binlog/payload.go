package binlog

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"

	"github.com/klauspost/compress/zstd"

	"github.com/lastwrite/lastwrite/parse/compression"
)

// The body of a Transaction_payload event is fields of a type, a length and a value, up to the type 0, and then the events
// of one transaction without its GTID and without checksums (mysql/mysql-server libs/mysql/binlog/event/codecs/binary.cpp
// Transaction_payload::decode). All numbers are length-encoded.
const (
	endOfFields      = 0
	algorithmField   = 2
	contentSizeField = 3

	zstdAlgorithm = 0
	noAlgorithm   = 255
)

// Why a compressed transaction is not opened.
const (
	malformedPayload = "a compressed transaction that is malformed (Transaction_payload)"
	unknownAlgorithm = "a transaction with an unknown compression (Transaction_payload)"
	tooLargeInner    = "a compressed transaction with an event of 2 GiB or more (Transaction_payload)"
)

// A payloadReader streams the events of compressed transactions. It holds one of them, and a window of up to compression.MaxWindow.
type payloadReader struct {
	zstd    *zstd.Decoder
	stored  bytes.Reader
	content *bufio.Reader
	left    uint64 // bytes of it, by the header

	event Event
	body  bytes.Buffer
}

// read shows visit the events of e. After a fault it shows e itself, which ends the transaction.
func (p *payloadReader) read(e *Event, keepsWhole func(Type) bool, visit func(*Event) bool) bool {
	if fault := p.open(e); fault != "" {
		return visit(withFault(e, fault))
	}

	inner := Grouper{isOpen: true}
	for {
		if fault := p.next(keepsWhole); fault != "" {
			return visit(withFault(e, fault))
		}

		// The commit is shown only if all of the content is sound, and nothing follows it.
		isLast := p.left == 0
		if inner.Add(&p.event) != isLast || isLast && !p.isAtEnd() {
			return visit(withFault(e, malformedPayload))
		}

		p.event.Offset, p.event.Length = e.Offset, 0
		if isLast {
			p.event.Length = e.Length
			return visit(&p.event)
		}
		if !visit(&p.event) {
			return false
		}
	}
}

func (p *payloadReader) open(e *Event) (fault string) {
	algorithm, size, data, ok := splitPayload(e.Body)
	if !ok || !e.Whole() {
		return malformedPayload
	}
	if p.content == nil {
		p.content = bufio.NewReader(nil)
	}

	p.stored.Reset(data)
	switch algorithm {
	case noAlgorithm:
		p.content.Reset(&p.stored)
		p.left = uint64(len(data))
	case zstdAlgorithm:
		if p.resetDecoder() != nil {
			return malformedPayload
		}
		p.content.Reset(p.zstd)
		p.left = size
	default:
		return unknownAlgorithm
	}
	return ""
}

// resetDecoder keeps one decoder for all transactions. It starts no goroutine, so it needs no closing.
func (p *payloadReader) resetDecoder() (err error) {
	if p.zstd != nil {
		return p.zstd.Reset(&p.stored)
	}
	p.zstd, err = zstd.NewReader(&p.stored, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(compression.MaxWindow))
	return err
}

func (p *payloadReader) next(keepsWhole func(Type) bool) (fault string) {
	head, err := p.content.Peek(HeaderSize)
	if err != nil {
		return malformedPayload
	}

	e := &p.event
	*e = Event{}
	e.decode(head, 0)
	if e.Length < HeaderSize || uint64(e.Length) > p.left || !e.mayBeInPayload() {
		return malformedPayload
	}
	_, _ = p.content.Discard(HeaderSize) // they are in the buffer
	p.left -= uint64(e.Length)

	kept := e.Length - HeaderSize
	if isKept := keepsWhole != nil && keepsWhole(e.Type); !isKept && e.Length > window {
		kept, e.Omitted = keptBody, kept-keptBody
	} else if e.Length > MaxUnpacked {
		return tooLargeInner
	}
	if p.readBody(kept) != nil {
		return malformedPayload
	}
	return ""
}

// readBody lets the buffer grow with the bytes that arrive, and not with the stated length.
func (p *payloadReader) readBody(kept int64) error {
	p.body.Reset()
	if _, err := io.CopyN(&p.body, p.content, kept); err != nil {
		return err
	}

	p.event.Body = p.body.Bytes()
	_, err := io.CopyN(io.Discard, p.content, p.event.Omitted)
	return err
}

func (p *payloadReader) isAtEnd() bool {
	_, err := p.content.Peek(1)
	return errors.Is(err, io.EOF)
}

// mayBeInPayload is false for events that would change how the rest of the log is read.
func (h *Header) mayBeInPayload() bool {
	switch h.Type {
	case PayloadType, PartialRowsType, FormatDescriptionType, RotateType, StopType:
		return false
	}
	return !h.IsGTID()
}

// splitPayload passes over unknown fields, as the server does.
func splitPayload(b []byte) (algorithm, size uint64, data []byte, ok bool) {
	for {
		field, rest, ok := cutNumber(b)
		if !ok || field == endOfFields {
			return algorithm, size, rest, ok
		}
		length, rest, ok := cutNumber(rest)
		if !ok || length > uint64(len(rest)) {
			return 0, 0, nil, false
		}

		switch field {
		case algorithmField:
			algorithm, _, ok = cutNumber(rest[:length])
		case contentSizeField:
			size, _, ok = cutNumber(rest[:length])
		}
		if b = rest[length:]; !ok {
			return 0, 0, nil, false
		}
	}
}

// cutNumber reads a length-encoded integer.
func cutNumber(b []byte) (n uint64, rest []byte, ok bool) {
	if len(b) == 0 {
		return 0, nil, false
	}
	if b[0] < 252 {
		return uint64(b[0]), b[1:], true
	}

	size := [...]int{2, 3, 8, 8}[b[0]-252]
	if len(b) <= size {
		return 0, nil, false
	}
	var digits [8]byte
	copy(digits[:], b[1:1+size])
	return binary.LittleEndian.Uint64(digits[:]), b[1+size:], true
}
