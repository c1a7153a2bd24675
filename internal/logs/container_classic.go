package logs

import (
	"context"
	"fmt"
	"io"
	"math"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A classic is a file of consecutive events, as all releases of MariaDB and MySQL write by default. It may be compressed.
type classic struct {
	*file
	contentSize int64 // of a compressed log, once it is known
	endsEarly   bool  // its compressed stream is damaged
}

func openClassic(f *file) container { return &classic{file: f} }

func classicName(series string, number int64) string { return fmt.Sprintf("%s.%06d", series, number) }

// classicGlob leaves out the file LOG.idx that MariaDB 11.4 and later keep next to each log.
func classicGlob(series string) (prefix, pattern string) { return series + ".", "*[0-9]" }

func (*classic) neighboursOf(int64) []*file { return nil }

func (*classic) mayPrecede(_ container, isLater bool) bool { return isLater }

// isForkOf is false, because every start of a server begins a new log.
func (*classic) isForkOf(context.Context, container) bool { return false }

func (c *classic) head(ctx context.Context) (h Head) {
	const headSize = 1 << 20
	_ = c.read(ctx, func(content io.Reader) error { // see container
		events := binlog.NewReader(content, c.Name, headSize, binlog.Options{})
		e := &events.Event
		if events.Next() {
			h.addFormat(e)
		}
		isOfRelay := e.Flags&binlog.FlagRelayLog != 0 // MariaDB/server sql/log.cc MYSQL_BIN_LOG::open
		if !events.Next() {
			return events.Err()
		}

		h.isOfServer = !isOfRelay && (e.Type == binlog.GTIDListType || e.Type == binlog.PreviousGTIDsType || e.Type == binlog.StartEncryptionType)
		switch e.Type {
		case binlog.GTIDListType:
			h.State = binlog.ParseGTIDList(e.Body)
		case binlog.PreviousGTIDsType:
			h.Set = binlog.ParsePreviousGTIDs(e.Body)
		}
		for more := true; more; {
			more = h.add(e) && events.Next()
		}
		return events.Err()
	})
	return h
}

func (c *classic) events(ctx context.Context, d depth, visit func(*binlog.Event) bool) (s stop, _ error) {
	size := c.size(ctx, d)
	isOpened := false
	err := c.read(ctx, func(content io.Reader) error {
		isOpened = true
		s = stopOf(c.scan(content, size, d, visit))
		return s.err
	})
	if !isOpened {
		return s, err
	}

	s.isDamaged = s.isDamaged || c.endsEarly && d != allBodies
	return s, nil
}

// scan returns the reader where it has stopped.
func (c *classic) scan(content io.Reader, size int64, d depth, visit func(*binlog.Event) bool) *binlog.Reader {
	var events *binlog.Reader
	var pieces []byte // of a large event

	var o binlog.Options
	switch d {
	case noBodies, statementBodies:
		o.KeepsWhole = d.keepsWhole
	case allBodies:
		o.Piece, o.Each = 256<<10, func(piece []byte) {
			// The reader has compared the length with the rest of the file, so this is no more than it is about to read.
			if length := events.Event.Length; len(pieces) == 0 && len(c.Compressions) == 0 && length > int64(cap(pieces)) {
				pieces = make([]byte, 0, length)
			}
			pieces = append(pieces, piece...)
		}
	}

	events = binlog.NewReader(content, c.Name, size, o)
	for e := &events.Event; events.Next(); pieces = pieces[:0] {
		if d == allBodies && !e.Whole() {
			e.Body, e.Omitted = pieces, 0
		}
		if !visit(e) {
			break
		}
	}
	return events
}

func stopOf(events *binlog.Reader) stop {
	s := stop{offset: events.Offset, err: events.Err(), isEncrypted: events.Encrypted, isInUse: events.Format != nil && events.Format.InUse}
	if d := events.Damage; d != nil && !s.isEncrypted {
		s.isTruncated = d.Kind == parse.Truncated
		s.isDamaged = !s.isTruncated
	}
	return s
}

// size returns that of the content. A compressed log is read once for it, except for a reading of all bodies: that is mostly the only
// one, and reports a damaged stream as its error.
func (c *classic) size(ctx context.Context, d depth) int64 {
	switch {
	case len(c.Compressions) == 0:
		return c.Size
	case d == allBodies:
		return 1 << 62 // the reader finds the end
	case c.contentSize == 0:
		_ = c.read(ctx, func(content io.Reader) (err error) { // what precedes an error is read
			c.contentSize, err = io.Copy(io.Discard, io.LimitReader(content, math.MaxUint32))
			c.endsEarly = err != nil
			return err
		})
	}
	return c.contentSize
}
