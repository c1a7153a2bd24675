package handback

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"slices"
	"sync"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// An undo reads backwards, and a log may be compressed, inside an archive, or growing. So the events from the selection on are
// copied into one temporary file. Their transactions are numbered from 1, and these numbers stand for seqnos.

// spoolFile is removed when the search is closed.
const spoolFile = "events.tmp"

// A spool is the copy of the events, without those that only frame a transaction. Their checksums are verified and removed.
type spool struct {
	from, to Bound
	file     *file
	buffer   *bufio.Writer
	decoder  *decoder

	logs    *logs.Sequence
	log     *logs.Log // that is being read
	entries []*spooled
	usual   transaction                // see record
	keys    func() (loggedKeys, error) // read when they are first needed

	// The transaction that is being read.
	current      spooled
	content      inspection
	isRolledBack bool
}

// A spooled is a transaction in the spool, or a gap.
type spooled struct {
	galera.Extent
	start          logs.Offset
	end            int64
	time, serverID uint32
	hasRows        bool
	gtid           string
	xid            uint64
	log            *logs.Log
	gap            string
	unusual        *transaction // nil unless it has statements or cannot be rendered, so that most entries stay small
}

func newSpool(f *os.File, from, to Bound, d *decoder) *spool {
	return &spool{
		from: from, to: to, file: &file{label: spoolFile, r: f}, buffer: bufio.NewWriterSize(f, windowSize), decoder: d,
		content: inspection{transaction: &transaction{}},
	}
}

// A temporary is a file that is removed when it is closed.
type temporary struct{ *os.File }

func (t temporary) Close() error { return errors.Join(t.File.Close(), os.Remove(t.Name())) }

// fill copies the transactions from the first selected one to the end of the logs.
func (s *spool) fill(ctx context.Context, binlogs *logs.Sequence) error {
	s.logs = binlogs
	binlogs = binlogs.FromRunOf(s.from.In).Since(ctx, s.from.Time)
	s.keys = sync.OnceValues(func() (loggedKeys, error) { return readLoggedKeys(ctx, binlogs, s.hasReached) })

	if err := binlogs.AtPosition(s.from.Position).ReadEvents(ctx, s); err != nil {
		return err
	}
	return s.buffer.Flush()
}

// BeginLog implements logs.SequenceVisitor.
func (s *spool) BeginLog(l *logs.Log) { s.log = l }

// Gap implements logs.SequenceVisitor.
func (s *spool) Gap(g *logs.Gap, _ bool) {
	s.current = spooled{} // the next run may have a transaction at the same position
	s.addGap(logs.Offset{Log: g.Log}, g.Text)
}

func (s *spool) addGap(at logs.Offset, reason string) {
	if len(s.entries) > 0 || s.from.Position.Log == "" {
		s.entries = append(s.entries, &spooled{start: at, gap: reason})
	}
}

// Describe implements logs.EventVisitor.
func (s *spool) Describe(f rowlog.Format) { s.decoder.format = f }

func (s *spool) hasBegun(g *logs.EventGroup) bool { return len(s.entries) > 0 || s.hasReached(g) }

// hasReached reports whether a transaction can be the first of the selection.
func (s *spool) hasReached(g *logs.EventGroup) bool {
	if s.from.Time.IsZero() {
		return g.Start == s.from.Position
	}
	return !g.Time.Before(s.from.Time)
}

// Event implements logs.EventVisitor.
func (s *spool) Event(e *binlog.Event, g *logs.EventGroup) error {
	if !s.hasBegun(g) {
		return nil
	}
	if g.Start != s.current.start {
		s.begin(g)
	}

	switch e.Type {
	case binlog.IntvarType, binlog.RandType, binlog.UserVarType: // no statement is reversed, so its values do not matter
		return nil
	case binlog.IncidentType:
		s.addGap(g.End, "the server has logged that changes are missing")
		return nil
	case binlog.QueryType:
		statement, _ := rowlog.ParseStatement(e) // follow reports a malformed one
		control, _ := statement.Control()
		s.isRolledBack = control == rowlog.Rollback
	}

	if s.current.gap == "" {
		if err := s.copy(e); err != nil {
			s.current.gap = damageReason(err)
		}
	}
	return nil
}

func (s *spool) begin(g *logs.EventGroup) {
	s.current = spooled{Extent: galera.Extent{Offset: s.file.size}, start: g.Start, gtid: g.GTID, log: s.log}
	*s.content.transaction = transaction{time: uint32(g.Time.Unix())}
	s.content.isInStatement, s.isRolledBack = false, false
	clear(s.decoder.byID)
}

// copy inspects and writes an event. It fails if that is malformed.
func (s *spool) copy(e *binlog.Event) error {
	table, isFraming, err := s.decoder.follow(e)
	if err != nil || isFraming {
		return err
	}

	length := binlog.HeaderSize + len(e.Body)
	s.buffer.Write(e.AppendHeader(s.buffer.AvailableBuffer(), uint32(length), 0))
	s.buffer.Write(e.Body)
	s.file.size += int64(length)
	return s.content.add(e, table, s.decoder)
}

// EndGroup implements logs.EventVisitor.
func (s *spool) EndGroup(g *logs.EventGroup) {
	if !s.hasBegun(g) {
		return
	}

	t := s.content.transaction
	s.content.finish()
	if s.isRolledBack && t.notRendered == nil {
		t.notRendered = errors.New("it was rolled back, so only its changes of tables without transactions took effect")
	}

	e := s.current
	e.Length, e.end, e.xid = s.file.size-e.Offset, g.End.Bytes, g.XID
	e.time, e.serverID, e.hasRows = t.time, t.serverID, t.hasRows
	if len(t.statements) > 0 || t.notRendered != nil {
		e.unusual = new(*t)
	}
	s.entries = append(s.entries, &e)
}

// bounds returns the selection in numbers and times.
func (s *spool) bounds() (from, to Bound, err error) {
	number := func(flag string, b Bound) (Bound, error) {
		if b.Position.Log == "" {
			return b, nil
		}
		i := slices.IndexFunc(s.entries, func(e *spooled) bool { return s.startsAt(e, b) })
		if i < 0 {
			return b, fmt.Errorf("%s %s is not the start of a transaction%s; lastwrite transactions shows the positions",
				flag, b.Position, prose.If(flag == "--to", " at or after --from"))
		}
		return Bound{Seqno: int64(i) + 1}, nil
	}
	from, errFrom := number("--from", s.from)
	to, errTo := number("--to", s.to)
	return from, to, cmp.Or(errFrom, errTo)
}

// startsAt also compares the runs where it can, because another transaction may have had the same position before a reset.
func (s *spool) startsAt(e *spooled, b Bound) bool {
	return e.start == b.Position && (b.In == nil || s.logs.CompareRuns(e.log, b.In) == 0)
}

// record returns the transaction or the gap with a number. A transaction without statements is valid until the next call.
func (s *spool) record(number int64) record {
	e := s.entries[number-1]
	if e.gap != "" {
		return record{kind: gap, first: number, last: number, reason: e.gap}
	}

	t := e.unusual
	if t == nil {
		t = &s.usual
		t.time, t.serverID, t.hasRows = e.time, e.serverID, e.hasRows
	}
	t.seqno, t.parts = number, append(t.parts[:0], part{file: s.file, Extent: e.Extent})
	return record{kind: applied, first: number, last: number, transaction: t}
}

// backward yields the transactions from the number last down to first.
func (s *spool) backward(first, last int64) iter.Seq[*transaction] {
	return func(yield func(*transaction) bool) {
		for number := last; number >= max(first, 1); number-- {
			if t := s.record(number).transaction; t != nil && !yield(t) {
				return
			}
		}
	}
}

// position returns where the transaction with a number starts, or the log of a gap.
func (s *spool) position(number int64) string {
	start := s.entries[number-1].start
	if start.Bytes == 0 {
		return start.Log
	}
	return start.String()
}
