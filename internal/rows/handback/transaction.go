package handback

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A transaction is one transaction or schema change. Its events stay in their files.
type transaction struct {
	seqno    int64
	parts    []part // several if it was streamed
	failedOn string // the node that saved it in a GRA file, if that is its only source

	// Set by decoder.inspect.
	time, serverID uint32
	hasRows        bool
	statements     [][]byte         // the texts of its schema changes
	parsed         []*ddl.Statement // the same
	isMySQL        bool
	notRendered    error  // why it cannot be replayed exactly
	hasLineBreak   bool   // in the name of a table
	unread         string // describes an event whose changes are not known
}

// A part is a sequence of events in a file.
type part struct {
	file *file
	galera.Extent
	checksums bool             // until a format description says otherwise
	writeSet  *galera.WriteSet // nil for a binary log
	entry     galera.Entry     // of the write set
}

// keys returns the certification keys; ok is false if a part has none.
func (t *transaction) keys(out []galera.Key) (_ []galera.Key, ok bool, err error) {
	for _, p := range t.parts {
		if p.writeSet == nil || p.writeSet.Keys.Length == 0 && p.Length > 0 {
			return out, false, nil
		}
		b, err := p.file.bytes(p.writeSet.Keys.Offset, p.writeSet.Keys.Length)
		if err != nil {
			return out, false, err
		}
		const smallestKey = 8
		if out, err = p.writeSet.AppendKeys(slices.Grow(out, len(b)/smallestKey), b); err != nil {
			return out, false, nil
		}
	}
	return out, true, nil
}

// isDamage reports whether an error is about the content of a file, and not about reading it.
func isDamage(err error) bool {
	return errors.Is(err, rowlog.ErrMalformed) || errors.Is(err, galera.ErrWriteSet) || errors.Is(err, errTruncated)
}

// A tableMap is a table map event with what follows from it.
type tableMap struct {
	*rowlog.TableMap
	event  binlog.Event
	name   string
	folded ddl.Name

	hasLineBreak bool

	rendered *replay.Table // for the definition below
	with     definition
	claims   *independence.Table // for the same; nil until it is needed
}

// maxTableMaps is how many distinct table maps stay decoded.
const maxTableMaps = 4096

// A decoder reads the events of transactions.
type decoder struct {
	format   rowlog.Format // of the first description that it met
	mysql    bool          // the events are those of MySQL
	hasRows  bool          // it met a rows event
	known    map[string]*tableMap
	byID     map[uint64]*tableMap
	stored   binlog.Event
	unpacker binlog.Unpacker
	place    place // of the event that is being visited
}

func newDecoder() *decoder {
	return &decoder{known: map[string]*tableMap{}, byID: map[uint64]*tableMap{}, unpacker: binlog.Unpacker{KeepsWhole: binlog.AllTypes}}
}

// outputFormat returns the format of the server that wrote the events read so far.
func (d *decoder) outputFormat() rowlog.Format {
	if d.format.Version == "" {
		return rowlog.DefaultFormat(d.mysql)
	}
	return d.format
}

// events visits the events of t, without those that only frame a transaction. A rows event
// comes with its table map. The event is valid during the call.
func (d *decoder) events(t *transaction, visit func(e *binlog.Event, table *tableMap) error) error {
	clear(d.byID)
	var failure error
	show := func(e *binlog.Event) bool {
		table, framing, err := d.follow(e)
		if failure = err; err == nil && !framing {
			failure = visit(e, table)
		}
		return failure == nil
	}
	for _, p := range t.parts {
		if err := cmp.Or(d.walk(p, show), failure); err != nil {
			return err
		}
	}
	return nil
}

// walk shows all events of a part to visit, until that returns false.
func (d *decoder) walk(p part, visit func(*binlog.Event) bool) error {
	defer d.unpacker.End(func(*binlog.Event) bool { return true }) // after an error, the next walk must not continue this one

	at, end := p.Offset, p.Offset+p.Length
	d.place = place{}
	show := func(e *binlog.Event) bool {
		index := 0
		if d.place.file != nil && d.place.Offset == e.Offset {
			index = d.place.index + 1
		}
		d.place = place{p, index}
		d.place.Extent = galera.Extent{Offset: e.Offset, Length: at - e.Offset}
		return visit(e)
	}

	for at < end {
		length, err := d.read(&p, at, end)
		if err != nil {
			return err
		}
		d.stored.Offset, d.stored.Length = at, length
		if at += length; !d.unpacker.Add(&d.stored, show) {
			return nil
		}
	}
	d.unpacker.End(show)
	return nil
}

// read reads the event at an offset into d.stored.
func (d *decoder) read(p *part, at, end int64) (length int64, err error) {
	b, err := p.file.bytes(at, binlog.HeaderSize)
	if err != nil {
		return 0, err
	}
	if length = binlog.Length(b); length < binlog.HeaderSize || length > end-at {
		return 0, fmt.Errorf("%w: length %d", rowlog.ErrMalformed, length)
	}
	if b, err = p.file.bytes(at, length); err != nil {
		return 0, err
	}
	describes := binlog.Type(b[4]) == binlog.FormatDescriptionType
	if d.stored, err = rowlog.Parse(b, p.checksums && !describes); err != nil || !describes {
		return length, err
	}
	format, checksums, err := rowlog.ParseFormat(&d.stored)
	if p.checksums = checksums; d.format.Version == "" {
		d.format = format
	}
	return length, err
}

// follow keeps track of table maps, and reports whether e only frames a transaction.
func (d *decoder) follow(e *binlog.Event) (table *tableMap, framing bool, err error) {
	switch e.Type {
	case binlog.FormatDescriptionType, binlog.XIDType, binlog.GTIDType, binlog.MySQLGTIDType, binlog.AnonymousGTIDType, binlog.TaggedGTIDType:
		return nil, true, nil
	case binlog.IntvarType:
		return nil, e.IsBinlogControl(), nil
	case binlog.QueryType:
		s, err := rowlog.ParseStatement(e)
		return nil, s.IsBoundary(), err
	case binlog.TableMapType:
		if table = d.known[string(e.Body)]; table == nil {
			m, err := rowlog.ParseTableMap(e)
			if err != nil {
				return nil, false, err
			}
			if len(d.known) == maxTableMaps {
				clear(d.known)
			}
			table = &tableMap{TableMap: m, event: *e, name: m.Name(), folded: ddl.NewName(m.Database, m.Table)}
			table.event.Body = bytes.Clone(e.Body)
			table.hasLineBreak = strings.Contains(m.Database+m.Table, "\n")
			d.known[string(e.Body)] = table
		}
		d.byID[rowlog.TableID(e)] = table
		return nil, false, nil
	}
	if e.IsRows() {
		d.mysql, d.hasRows = d.mysql || e.IsMySQLRows(), true
		if table = d.byID[rowlog.TableID(e)]; table == nil {
			return nil, false, fmt.Errorf("%w: rows without a table map", rowlog.ErrMalformed)
		}
	}
	return table, false, nil
}

// inspect fills in what t holds, without decoding its rows.
func (d *decoder) inspect(t *transaction) error {
	in := inspection{transaction: t}
	err := d.events(t, func(e *binlog.Event, table *tableMap) error { return in.add(e, table, d) })
	in.finish()
	return err
}

// An inspection fills in a transaction from its events.
type inspection struct {
	*transaction
	isInStatement bool
}

// add takes an event that does not only frame the transaction.
func (t *inspection) add(e *binlog.Event, table *tableMap, d *decoder) error {
	t.time, t.serverID = max(t.time, e.Time), e.ServerID
	switch {
	case table != nil:
		rows, err := rowlog.ParseRows(e)
		t.hasRows, t.isInStatement = true, rows.Flags&rowlog.EndOfStatement == 0
		return err
	case e.Type == binlog.QueryType:
		s, _ := rowlog.ParseStatement(e) // follow has parsed it
		if !s.IsSavepoint() {
			t.statements = append(t.statements, bytes.Clone(s.Text))
			t.parsed, t.isMySQL = append(t.parsed, ddl.Parse(string(s.Text), s.Database)), !d.outputFormat().IsMariaDB()
		}
		if err := replay.CheckForServer(&s, d.outputFormat()); err != nil {
			t.notRendered = err
		}
	case e.Type == binlog.TableMapType:
		t.hasLineBreak = t.hasLineBreak || d.byID[rowlog.TableID(e)].hasLineBreak
	case e.Unread() != "":
		t.unread = e.Unread()
	case rowlog.Annotation(e) == nil && e.Flags&binlog.FlagIgnorable == 0:
		t.notRendered = fmt.Errorf("it contains an event of the type %s", e.Type)
	}
	return nil
}

func (t *inspection) finish() {
	if t.unread != "" {
		t.notRendered = errors.New("it has " + t.unread + ", which lastwrite cannot read")
	} else if t.isInStatement {
		t.notRendered = errors.New("its last statement does not end")
	}
}

// digest returns a checksum of the row images of t, which is the same in a write set and in a binary log.
func (d *decoder) digest(t *transaction) (sum uint32, err error) {
	err = d.events(t, func(e *binlog.Event, table *tableMap) error {
		if rows, err := rowlog.ParseRows(e); table != nil && err == nil {
			sum = crc32.Update(sum, crc32.IEEETable, rows.Images)
		}
		return nil
	})
	return sum, err
}
