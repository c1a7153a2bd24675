package galera

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// Activity records when the write sets of a MariaDB or MySQL cache were written, and
// which tables they change. It has no rows and no statements.
type Activity struct {
	Tables []binlog.TableMap
	// Base64 has varints for each write set, in the order of the file: the signed distances of
	// seqno and time from those before, the number of its tables, and their indexes in Tables.
	Base64 []byte
	// RowsOnlyBase64 has a bit for each of these write sets, which is set if it holds complete
	// row changes and no other statement. Evidence of earlier releases does not have it.
	RowsOnlyBase64 []byte `json:",omitempty"`

	seqno, time int64 // of the last write set
	count       int
}

// maxActiveTables is how many tables an Activity tells apart.
const maxActiveTables = 1 << 16

// MaxTablesOfWriteSet is how many tables an Activity records for one write set.
const MaxTablesOfWriteSet = 256

func (a *Activity) add(seqno, time int64, tables []uint64, rowsOnly bool) {
	if a.count%8 == 0 {
		a.RowsOnlyBase64 = append(a.RowsOnlyBase64, 0)
	}
	if rowsOnly {
		a.RowsOnlyBase64[a.count/8] |= 1 << (a.count % 8)
	}
	a.count++
	a.Base64 = binary.AppendVarint(binary.AppendVarint(a.Base64, seqno-a.seqno), time-a.time)
	a.Base64 = binary.AppendUvarint(a.Base64, uint64(len(tables)))
	for _, t := range tables {
		a.Base64 = binary.AppendUvarint(a.Base64, t)
	}
	a.seqno, a.time = seqno, time
}

// Each visits the write sets: time is in seconds since 1970, and tables are indexes of a.Tables.
func (a *Activity) Each(visit func(seqno, time int64, tables []uint64)) {
	var seqno, time int64
	var tables []uint64
	for u := (parse.Unpacker{Rest: a.Base64}); len(u.Rest) > 0; {
		seqno, time, tables = seqno+u.Signed(), time+u.Signed(), tables[:0]
		for range u.Count(1) {
			if t := u.Number(math.MaxUint64); t < uint64(len(a.Tables)) {
				tables = append(tables, t)
			}
		}
		if !u.Bad {
			visit(seqno, time, tables)
		}
	}
}

// Since returns the activity from a seqno on.
func (a *Activity) Since(first int64) *Activity {
	out, i := &Activity{Tables: a.Tables}, 0
	a.Each(func(seqno, time int64, tables []uint64) {
		if seqno >= first {
			out.add(seqno, time, tables, a.isRowsOnly(i))
		}
		i++
	})
	return out
}

func (a *Activity) isRowsOnly(i int) bool {
	return i/8 < len(a.RowsOnlyBase64) && a.RowsOnlyBase64[i/8]>>(i%8)&1 != 0
}

// RowsOnly reports for each entry of the cache's index whether it is an entire transaction
// that changes rows, and has no other statement.
func (a *Activity) RowsOnly(x *Index) []bool {
	const entire = Begin | Commit
	out, i, at := make([]bool, x.Len()), 0, 0
	a.Each(func(seqno, _ int64, _ []uint64) {
		if at++; at >= x.Len() || x.At(at).Seqno != seqno { // nearly all are in order
			at = x.Search(seqno)
		}
		if at < x.Len() && x.At(at).Seqno == seqno {
			e := x.At(at)
			out[at] = a.isRowsOnly(i) && e.Flags&(entire|TOI|Rollback) == entire && !e.Skipped() && !e.Damaged()
		}
		i++
	})
	return out
}

// An eventScanner finds the table maps in the data of a write set, which it gets in pieces.
type eventScanner struct {
	known  map[string]uint64 // indexes in Activity.Tables by the bytes of the names
	head   []byte            // of the current event, as far as it is needed
	skip   int64             // what is left of an event that is not
	broken bool              // the data is no sequence of events
	time   uint32
	tables []uint64
	added  []AddedColumn

	stored   binlog.Event
	unpacker binlog.Unpacker

	other   bool // it met an event that neither changes rows nor frames or annotates them
	defines bool // it met a CREATE statement
	ended   bool // the last rows event ends its statement
}

// tableMapHead is as much of a table map as can hold its names.
const tableMapHead = binlog.HeaderSize + 8 + 2*257

// rowsHead is a rows event up to its flags.
const rowsHead = binlog.HeaderSize + 8

func (s *eventScanner) reset() {
	s.head, s.skip, s.broken, s.time, s.tables = s.head[:0], 0, false, 0, s.tables[:0]
	s.other, s.ended, s.defines = false, false, false
	s.added, s.unpacker = nil, binlog.Unpacker{}
}

// hasRowsOnly reports whether the data so far is complete row changes and nothing else.
func (s *eventScanner) hasRowsOnly() bool {
	return s.ended && !s.other && s.skip == 0 && len(s.head) < 8 // a record set is padded
}

func (s *eventScanner) feed(a *Activity, b []byte) {
	fill := func(n int) bool {
		take := max(0, min(n-len(s.head), len(b)))
		s.head, b = append(s.head, b[:take]...), b[take:]
		return len(s.head) >= n
	}
	for !s.broken {
		n := min(s.skip, int64(len(b)))
		if b, s.skip = b[n:], s.skip-n; !fill(binlog.HeaderSize) {
			return
		}
		length := int64(binary.LittleEndian.Uint32(s.head[9:]))
		if s.broken = length < binlog.HeaderSize || !binlog.Type(s.head[4]).Known(); s.broken {
			return
		}
		needed := int64(rowsHead)
		switch binlog.Type(s.head[4]) {
		case binlog.TableMapType, binlog.QueryType:
			needed = tableMapHead
		case binlog.PartialRowsType:
			needed, s.ended = binlog.HeaderSize+binlog.FragmentStart, false // until its last fragment
		}
		if !fill(int(min(length, needed))) {
			return
		}

		s.stored = binlog.Split(s.head)
		s.stored.Omitted = length - int64(len(s.head))
		s.unpacker.Add(&s.stored, func(e *binlog.Event) bool {
			s.event(a, e.Type, e.Body, e.Whole())
			return true
		})
		s.time = max(s.time, binary.LittleEndian.Uint32(s.head))
		s.skip, s.head = length-int64(len(s.head)), s.head[:0]
	}
}

// event looks at the start of the body of an event, which may be all of it.
func (s *eventScanner) event(a *Activity, kind binlog.Type, body []byte, complete bool) {
	const rowsQuery, annotateRows, endOfStatement = 29, 160, 1
	switch kind {
	case binlog.TableMapType:
		s.tableMap(a, body)
	case 23, 24, 25, 30, 31, 32, 166, 167, 168, 169, 170, 171: // rows: version 1, version 2, compressed
		s.ended = len(body) > 6 && body[6]&endOfStatement != 0
	case binlog.QueryType:
		q, _ := binlog.ParseQuery(&binlog.Event{Header: binlog.Header{Type: kind}, Body: body})
		s.defines = s.defines || q.Class == "CREATE TABLE" || q.Class == "CREATE"
		if strings.HasPrefix(string(q.Class), "ALTER") {
			s.added = append(s.added, addedColumns(body, q.Database)...)
		}
		s.other = s.other || !complete || q.Class != binlog.Begin && q.Class != binlog.Commit
	case rowsQuery, annotateRows, binlog.XIDType, binlog.GTIDType, binlog.MySQLGTIDType, binlog.AnonymousGTIDType:
	default:
		s.other = true
	}
}

func (s *eventScanner) tableMap(a *Activity, body []byte) {
	end := 8
	for range 2 { // a length, a name and NUL
		if end >= len(body) {
			return
		}
		end += int(body[end]) + 2
	}
	index, ok := s.known[string(body[8:min(end, len(body))])]
	if !ok {
		m, ok := binlog.ParseTableMap(&binlog.Event{Header: binlog.Header{Type: binlog.TableMapType}, Body: body})
		if !ok || len(a.Tables) == maxActiveTables {
			return
		}
		if s.known == nil {
			s.known = map[string]uint64{}
		}
		index, a.Tables = uint64(len(a.Tables)), append(a.Tables, m)
		s.known[string(body[8:end])] = index
	}
	if len(s.tables) < MaxTablesOfWriteSet && !slices.Contains(s.tables, index) {
		s.tables = append(s.tables, index)
	}
}
