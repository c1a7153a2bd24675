package handback

import (
	"bufio"
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// An undo reads backwards, and a log may be compressed, inside an archive, or growing. So the events from the selection on are
// copied into one temporary file. Their transactions are numbered from 1, and these numbers stand for seqnos.

// A LogRequest selects transactions in the binary logs of one server.
type LogRequest struct {
	Logs     *backups.Sequence // with a position, it starts with that log
	Server   *node.Sources     // has the definitions of the tables; nil if no data directory was provided
	From, To Bound             // positions or times
}

// spoolFile is removed when the search is closed.
const spoolFile = "events.tmp"

// A spool is the copy of the events.
type spool struct {
	from, to Bound
	file     *file
	out      *replay.Binlog
	buffer   *bufio.Writer
	format   rowlog.Format

	log     *backups.Log // that is being read
	entries []spooled
	current spooled
	keys    loggedKeys
}

// A spooled is a transaction in the spool, or a gap.
type spooled struct {
	galera.Extent
	start, end   backups.Offset
	time         uint32
	gtid         string
	xid          uint64
	log          *backups.Log
	gap          string
	isRolledBack bool
}

// OpenLogSearch is OpenSearch for binary logs. It keeps a temporary file in dir until it is closed.
func OpenLogSearch(ctx context.Context, r LogRequest, c Criteria, dir string) (_ *Search, err error) {
	x := &Extraction{decoder: newDecoder()}
	defer func() {
		if err != nil {
			x.Close()
		}
	}()

	f, err := os.OpenFile(filepath.Join(dir, spoolFile), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	x.files.opened = append(x.files.opened, temporary{f})
	copied := &spool{keys: loggedKeys{}, from: r.From, to: r.To, buffer: bufio.NewWriter(f), file: &file{label: spoolFile, r: f}}
	if err := copied.fill(ctx, r.Logs); err != nil {
		return nil, err
	}
	s := newSearch(c)
	if s.from, s.to, err = copied.bounds(); err != nil {
		return nil, err
	}

	n := node.Sources{Name: r.Logs.First().Directory(), FS: embed.FS{}, Data: "."}
	if r.Server != nil {
		n = *r.Server
	}
	x.decoder.format = copied.format
	x.span = span{1, int64(len(copied.entries))}
	n.HasPosition, n.Lower, n.Upper, n.Index = true, x.last, x.last, &galera.Index{}
	n.IsMySQL = !x.decoder.outputFormat().IsMariaDB()
	n.IsClean = true // the script compares MySQL's definitions with those of the running server
	h := &history{node: &n, files: &x.files, decoder: x.decoder, spool: copied, progress: func(int64) {}}
	x.lost = &side{history: h, own: newNodeTables(ctx, &n), changes: schemaLog{isOnlySide: true}}

	if oldest := r.Logs.First(); !r.From.Time.IsZero() && oldest.Created.After(r.From.Time) {
		x.note("The logs start only at %s.", backups.Clock(oldest.Created))
	}
	s.Extraction = x
	return s, x.survey(ctx, &Request{Node: &n})
}

// A temporary is a file that is removed when it is closed.
type temporary struct{ *os.File }

func (t temporary) Close() error { return errors.Join(t.File.Close(), os.Remove(t.Name())) }

// fill copies the transactions from the first selected one to the end of the logs.
func (s *spool) fill(ctx context.Context, logs *backups.Sequence) error {
	if err := logs.Since(ctx, s.from.Time).ReadEvents(ctx, s); err != nil {
		return err
	}
	return s.buffer.Flush()
}

// BeginLog implements backups.SequenceVisitor.
func (s *spool) BeginLog(l *backups.Log) { s.log = l }

// Gap implements backups.SequenceVisitor.
func (s *spool) Gap(g *backups.Gap, _ bool) {
	s.current = spooled{} // the next run may have a transaction at the same position
	s.addGap(backups.Offset{Log: g.Log}, g.Text)
}

func (s *spool) addGap(at backups.Offset, reason string) {
	if len(s.entries) > 0 || s.from.Position.Log == "" {
		s.entries = append(s.entries, spooled{start: at, gap: reason})
	}
}

// Describe implements backups.EventVisitor.
func (s *spool) Describe(f rowlog.Format) {
	if s.format = f; s.out == nil {
		s.out = replay.NewBinlog(s.buffer, f)
		s.file.size = s.out.Size()
	}
}

func (s *spool) hasBegun(g *backups.EventGroup) bool {
	return len(s.entries) > 0 || g.Start == s.from.Position || !s.from.Time.IsZero() && !g.Time.Before(s.from.Time)
}

// Event implements backups.EventVisitor.
func (s *spool) Event(e *rowlog.Event, g *backups.EventGroup) error {
	const randType, userVariableType, incidentType = 13, 14, 26
	if !s.hasBegun(g) && e.Type == binlog.QueryType {
		s.keys.add(e)
	}
	if !s.hasBegun(g) || s.out == nil {
		return nil
	}
	if g.Start != s.current.start {
		s.current = spooled{Extent: galera.Extent{Offset: s.file.size}, start: g.Start, time: uint32(g.Time.Unix()), gtid: g.GTID, log: s.log}
	}

	switch e.Type {
	case rowlog.IntvarType, randType, userVariableType: // no statement is reversed, so its values do not matter
		return nil
	case incidentType:
		s.addGap(g.End, "the server has logged that changes are missing")
		return nil
	case binlog.PayloadType:
		s.current.gap = "it is compressed (binlog_transaction_compression)"
		return nil
	case binlog.QueryType:
		statement, _ := rowlog.ParseStatement(e) // the walk reports a malformed one
		s.current.isRolledBack = string(statement.Text) == string(binlog.Rollback)
	}
	s.out.Event(e)
	s.file.size = s.out.Size()
	return nil
}

// EndGroup implements backups.EventVisitor.
func (s *spool) EndGroup(g *backups.EventGroup) {
	if s.hasBegun(g) {
		s.current.end, s.current.xid = g.End, g.XID
		s.current.Length = s.file.size - s.current.Offset
		s.entries = append(s.entries, s.current)
	}
}

// bounds returns the selection in numbers and times.
func (s *spool) bounds() (from, to Bound, err error) {
	number := func(flag string, b Bound) (Bound, error) {
		if b.Position.Log == "" {
			return b, nil
		}
		i := slices.IndexFunc(s.entries, func(e spooled) bool { return e.start == b.Position })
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

// record returns the transaction or the gap with a number.
func (s *spool) record(number int64) record {
	e := &s.entries[number-1]
	if e.gap != "" {
		return record{kind: gap, first: number, last: number, reason: e.gap}
	}
	t := &transaction{seqno: number, parts: []part{{file: s.file, Extent: e.Extent, checksums: true}}, time: e.time}
	if e.isRolledBack {
		t.notRendered = errors.New("it was rolled back, so only its changes of tables without transactions took effect")
	}
	return record{kind: applied, first: number, last: number, transaction: t}
}

// position returns where the transaction with a number starts, or the log of a gap.
func (s *spool) position(number int64) string {
	start := s.entries[number-1].start
	return prose.Either(start.Bytes == 0, start.Log, start.String())
}

// name returns a transaction as people know it.
func (h *history) name(seqno int64) string {
	if h.spool != nil {
		return h.spool.position(seqno)
	}
	return prose.Seqno(seqno)
}
