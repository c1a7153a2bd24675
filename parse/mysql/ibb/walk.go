package ibb

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// keptBody is how much of a body is kept, unless the caller needs all.
const keptBody = 256 << 10

// An UnreadError says why the rest of a file cannot be read, although it may be intact.
type UnreadError struct{ Reason string }

func (e *UnreadError) Error() string { return e.Reason }

// Options say how much a walk reads.
type Options struct {
	KeepsWhole func(binlog.Type) bool // selects the types whose bodies are never shortened; nil for none
	// NoteOthers, unless it is nil, gets the other files that have parts of the transaction at an offset, before its last event is shown.
	NoteOthers func(start int64, numbers []int64)
}

// An End says where and why a walk has ended. Without a reason, the caller has ended it.
type End struct {
	Offset  int64 // after the last complete record
	IsFull  bool  // the server continues in the next file
	IsInUse bool  // nothing more had been written
	Damage  *parse.Damage
}

// Walk shows the events of the records that start in a file to visit, until that returns false. The error is an UnreadError, or about reading.
//
// Events have no positions here. They get offsets within their record, so that a transaction starts and ends where its record does, or
// with the file. Every other chunk becomes an ignorable event, because a backup may state its end as a position.
//
// The oldest file that was kept often has transactions with parts in purged ones. Each of those ends with an event of
// binlog.MissingPartType and a commit, and the walk continues.
func Walk(files Files, number int64, o Options, visit func(*binlog.Event) bool) (End, error) {
	w := newWalk(files, number, o, visit)
	err := w.run()
	damage, isDamage := errors.AsType[*damageError](err)
	switch {
	case !isDamage:
		return w.End, err
	case damage.IsNewer():
		return w.End, &UnreadError{"it has the format of a later release"}
	case damage.File != Name(number): // this file may be intact
		return w.End, &UnreadError{"its last transaction continues in " + damage.File + ", which is damaged"}
	}
	w.Damage = &damage.Damage
	return w.End, nil
}

type walk struct {
	Options
	content
	End

	number int64
	size   int64 // of the file
	visit  func(*binlog.Event) bool

	hasRecord bool // one has started in the file, apart from its state
	event     binlog.Event
	shownUpTo int64 // the end of the last event of a transaction that visit has seen
	buffer    []byte
}

func newWalk(files Files, number int64, o Options, visit func(*binlog.Event) bool) *walk {
	w := &walk{Options: o, number: number, visit: visit}
	w.content = content{commit: newCursor(files), parts: newCursor(files), used: map[place]bool{}}
	w.parts.visited = map[int64]bool{}
	return w
}

func (w *walk) run() error {
	c := w.commit
	allocated, err := c.loadHeader(w.number)
	if errors.Is(err, errNoData) {
		return w.truncated()
	} else if err != nil {
		return err
	}
	w.size, w.Offset, c.next = c.size, PageSize, place{w.number, PageSize}

	for w.Offset < w.size {
		goesOn, err := w.record()
		if errors.Is(err, errNoData) {
			break
		}
		if err != nil || !goesOn {
			return err
		}
	}
	return w.explainEnd(allocated)
}

// record shows the next commit record, or the next chunk of any other.
func (w *walk) record() (goesOn bool, err error) {
	c := w.commit
	first, err := c.chunk()
	if err != nil {
		return false, err
	}
	c.adopt(first)

	isStart := first&isContinuation == 0
	w.hasRecord = w.hasRecord || isStart && c.kind != stateRecord
	switch {
	case c.kind == commitRecord && isStart:
		return w.transaction()
	case c.kind == commitRecord && w.hasRecord: // only one from the previous file has no first chunk here
		return false, c.wrong("the start of a record", "its continuation")
	case c.kind == 0, c.kind > xaCompleteRecord:
		return false, &UnreadError{fmt.Sprintf("it has a record of the unknown type %d", c.kind)}
	}

	// That includes the records of XA PREPARE and XA ROLLBACK. They have no GTID, and XA COMMIT writes an ordinary commit record, which
	// refers to the prepared parts (MariaDB/server storage/innobase/handler/innodb_binlog.cc chunk_data_cache).
	w.event = ignorableEvent(w.Offset, c.next.offset)
	w.Offset = c.next.offset
	return w.visit(&w.event), nil
}

func ignorableEvent(start, end int64) binlog.Event {
	return binlog.Event{Type: binlog.IgnorableType, Flags: binlog.FlagIgnorable, Offset: start, Length: end - start}
}

func (w *walk) transaction() (goesOn bool, err error) {
	if err := w.begin(); err != nil {
		return false, err
	}

	start := w.Offset
	goesOn, err = w.showEvents()
	if !w.isMissingPart(err) || w.shownUpTo <= start { // without its GTID, no visitor would see a transaction
		return goesOn, err
	}

	w.event = binlog.Event{Type: binlog.MissingPartType, Offset: w.shownUpTo}
	if !w.visit(&w.event) {
		return false, nil
	}
	w.event = binlog.Event{Type: binlog.XIDType, Body: make([]byte, 8)}
	w.locate(w.shownUpTo, true)
	return w.visit(&w.event), nil
}

// isMissingPart reports whether an error is about the parts of a transaction, and does not show that this file is damaged.
func (w *walk) isMissingPart(err error) bool {
	damage, isDamage := errors.AsType[*damageError](err)
	return w.current == w.parts && (errors.Is(err, errNoData) || isDamage && damage.File != Name(w.number))
}

func (w *walk) showEvents() (goesOn bool, err error) {
	var g binlog.Grouper
	for at := w.Offset; ; at = w.event.End() {
		if err := w.readEvent(); err != nil {
			return false, err
		}
		next := w.fill()
		isLast := next == io.EOF

		// A visitor must not take a part of a transaction for all of it.
		isComplete := g.Add(&w.event)
		if isComplete && next != nil && !isLast {
			return false, next
		} else if isComplete && !isLast || isLast && g.IsOpen() {
			return false, &UnreadError{"it has a record that is not one whole transaction"}
		}

		if isLast {
			w.noteOthers()
		}
		w.locate(at, isLast)
		w.shownUpTo = w.event.End()
		switch goesOn := w.visit(&w.event); {
		case isLast, !goesOn:
			return goesOn, nil
		case next != nil:
			return false, next
		}
	}
}

func (w *walk) noteOthers() {
	var others []int64
	for number := w.number + 1; number <= w.commit.loaded.file; number++ {
		others = append(others, number)
	}
	for number := range w.parts.visited {
		if number != w.number {
			others = append(others, number)
		}
	}

	if len(others) > 0 && w.NoteOthers != nil {
		slices.Sort(others)
		w.NoteOthers(w.Offset, others)
	}
}

// locate gives the event its offsets. Only the first one of a record is at its start, and only the last one reaches its end.
func (w *walk) locate(at int64, isLast bool) {
	w.event.Offset, w.event.Length = at, 0
	if at == w.Offset {
		w.event.Length = 1
	}
	if !isLast {
		return
	}

	w.Offset = w.size
	if end := w.commit.next; end.file == w.number {
		w.Offset = end.offset
	}
	w.event.Length = w.Offset - at
}

func (w *walk) readEvent() (err error) {
	if w.buffer, err = w.read(w.buffer[:0], binlog.HeaderSize, binlog.HeaderSize); err != nil {
		return err
	}
	e := binlog.Event{Header: binlog.Split(w.buffer).Header}
	size := e.Length - binlog.HeaderSize
	if size < 0 {
		return w.current.wrong("an event", fmt.Sprintf("a length of %d", e.Length))
	}

	kept := size
	if e.Type == binlog.FormatDescriptionType { // it alone has a checksum
		kept = max(0, size-crc32.Size)
	} else if w.KeepsWhole == nil || !w.KeepsWhole(e.Type) {
		kept = min(size, keptBody)
		e.Omitted = size - kept
	}

	w.buffer, err = w.read(w.buffer[:0], size, kept)
	e.Body = w.buffer
	w.event = e
	return err
}

// explainEnd finds out why nothing follows.
func (w *walk) explainEnd(allocated int64) error {
	c := w.commit
	isAtEndOfFile := c.next.file > w.number || c.next.offset >= w.size
	isWhole := w.size >= allocated || isAtEndOfFile && c.kind == paddingRecord
	switch {
	case !isWhole:
		return w.truncated()
	case isAtEndOfFile:
		w.IsInUse = c.next.file > w.number && w.Offset < w.size // the next file lacks the rest of a transaction
		w.IsFull = !w.IsInUse
		return nil
	}

	// A page that was overwritten with zeros has no checksum to fail. Only later data shows it.
	for at := (c.next.offset/PageSize + 1) * PageSize; at <= w.size-PageSize; at += PageSize {
		if err := c.load(place{w.number, at}); err != nil {
			return err
		}
		if !parse.IsZero(c.page) {
			return c.wrong("a chunk", "zero bytes")
		}
	}
	w.IsInUse = true
	return nil
}

func (w *walk) truncated() error {
	return truncatedAt(place{w.number, w.Offset})
}
