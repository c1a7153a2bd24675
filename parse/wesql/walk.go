package wesql

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// Sizes in bytes.
const (
	headerSize   = binlog.HeaderSize
	consensusLen = 36 // body of a 101 event
)

// A walk goes over the events of one file.
type walk struct {
	log    *Log
	events *binlog.Reader
	size   int64 // offset of the end of the file
	offset int64 // of its first byte
	visit  func(*Entry)
	behind bool // after damage: nothing counts for a scan

	scan   scanner
	frozen bool   // the strict scan has ended
	sum    uint64 // of the pieces of a large body
	entry  Entry  // the open one, or the last
	open   bool
	last   uint64 // index of the last entry, 0 if none
	term   uint64
}

// note keeps damage, with its place in the slice that was read.
func (w *walk) note(d parse.Damage) {
	if len(w.log.Damage) < maxDamage {
		d.Offset -= w.offset
		w.log.Damage = append(w.log.Damage, d)
	}
}

// options are those of all readers of the file.
func (w *walk) options() binlog.Options {
	return binlog.Options{Checksum: w.log.Checksum, Lenient: true, Piece: digestChunk, Each: func(b []byte) { w.sum = digest(w.sum, b) }}
}

// run goes over events to the first that is not whole.
func (w *walk) run(events *binlog.Reader) {
	w.events = events
	for w.events.Next() {
		e := &w.events.Event
		if e.Wrong != nil { // the strict scan ends in front of it
			w.log.BadEvents++
			w.note(*e.Wrong)
			if !w.frozen && !w.behind {
				w.freeze()
			}
		}
		if e.Type == binlog.FormatDescriptionType && !w.log.Format {
			w.format(w.events.Format)
			continue
		}
		if !e.Whole() {
			w.sum |= 1
		}
		w.take(&e.Header, e.Body, w.sum, e.Wrong == nil)
		w.close101(&e.Header)
		w.sum = 0
	}
	if d := w.events.Damage; d != nil {
		w.note(*d)
	}
}

// format takes the format description.
func (w *walk) format(f *binlog.FormatDescription) {
	l := w.log
	l.Format, l.InUse, l.ServerID, l.Version = true, f.InUse, f.ServerID, f.ServerVersion
	l.Types, l.Checksum = len(f.PostHeaders), f.Checksum
	l.Events++
	l.Server.End = f.End()
}

// begin says what the first bytes of a file are, where no format description
// did.
func (w *walk) begin() {
	l, h := w.log, &w.events.Event.Header
	l.Magic = w.events.Magic
	switch {
	case !l.Magic:
		l.Server.End = 0
	case l.Format, h.Length == 0:
	case h.Type == binlog.FormatDescriptionType:
		l.InUse = h.Flags&binlog.FlagInUse != 0
	default:
		l.Server.Malformed, l.Server.From, l.Server.To = "First event is not a Format_description_event", 4, h.End()
	}
}

// freeze ends the strict scan where the other one is.
func (w *walk) freeze() {
	w.frozen, w.log.Strict = true, w.log.Server
	w.log.Strict.Open = w.scan.open
}

// take puts an event into its entry. sum is the digest of a body that is not
// here as a whole, else 0.
func (w *walk) take(h *binlog.Header, body []byte, sum uint64, good bool) {
	l := w.log
	l.Events++
	if h.Type != binlog.RotateType {
		l.NextFile = ""
	}
	l.Stopped = h.Type == binlog.StopType
	switch h.Type {
	case binlog.FormatDescriptionType, binlog.PreviousGTIDsType, binlog.StopType:
	case binlog.RotateType:
		if len(body) > 8 && len(body) < 8+512 {
			l.NextFile = strings.ToValidUTF8(string(body[8:]), "\uFFFD")
		}
	case binlog.PreviousConsensusIndexType:
		if len(body) == 8 && !w.behind {
			l.HasFirst, l.First = true, binary.LittleEndian.Uint64(body)
			w.scan.cur = l.First - 1
			w.last = l.First - 1
		}
	case binlog.ConsensusLogType:
		w.begin101(h, body, good)
	default:
		w.payload(h, body, sum, good)
	}
	if !w.behind {
		w.scan.after(h, &l.Server)
	}
}

// begin101 opens an entry.
func (w *walk) begin101(h *binlog.Header, body []byte, good bool) {
	w.finishEntry()
	if len(body) < consensusLen {
		w.note(parse.Damage{Span: parse.Span{File: w.log.File, Offset: h.Offset, Length: h.Length, Field: h.Type.String()}, Kind: parse.BadValue, Want: fmt.Sprintf("a body of %d bytes", consensusLen), Got: fmt.Sprint(len(body))})
		return
	}
	e := &w.entry
	*e = Entry{
		Flag: Flag(binary.LittleEndian.Uint32(body)), Term: binary.LittleEndian.Uint64(body[4:]), Index: binary.LittleEndian.Uint64(body[12:]),
		Length: binary.LittleEndian.Uint64(body[20:]),
		Offset: h.Offset, Start: h.End(), End: h.End(), Behind: w.behind,
	}
	e.Digest = mix(uint64(e.Flag)^mulA, mulB)
	if !good {
		e.Bad = h.Offset
	}
	w.open = true
	w.place(h)
	if !w.behind && !w.scan.open101(e, &w.log.Server) {
		w.log.Server.From, w.log.Server.To = h.Offset, h.End()
		if !w.frozen {
			w.freeze()
		}
		w.behind, e.Behind = true, true
	}
	if !slices.Contains(w.log.Servers, h.ServerID) && len(w.log.Servers) < maxServers {
		w.log.Servers = append(w.log.Servers, h.ServerID)
	}
}

// place compares index and term with the entry before.
func (w *walk) place(h *binlog.Header) {
	e, l := &w.entry, w.log
	span := parse.Span{File: l.File, Offset: h.Offset - w.offset + headerSize + 12, Length: 8, Field: "index"}
	follows := w.last != 0 || l.HasFirst && !w.behind
	if follows && e.Index != w.last+1 && len(l.Gaps) < maxDamage {
		l.Gaps = append(l.Gaps, Gap{span, w.last + 1, e.Index})
	}
	if e.Term < w.term && len(l.Decreases) < maxDamage {
		span.Offset, span.Field = span.Offset-8, "term"
		l.Decreases = append(l.Decreases, Gap{span, w.term, e.Term})
	}
	w.last, w.term = e.Index, e.Term
}

// payload adds an event to the open entry.
func (w *walk) payload(h *binlog.Header, body []byte, sum uint64, good bool) {
	e := &w.entry
	if !w.open {
		return
	}
	if !good && e.Bad == 0 {
		e.Bad = h.Offset
	}
	if e.Events++; e.Events == 1 {
		e.Time, e.Leader = h.Time, h.ServerID
	}
	e.End = h.End()
	head := uint64(h.Type) | uint64(h.Flags)<<8 | uint64(h.Time)<<32
	if h.Type != binlog.ConsensusEmptyType {
		head ^= mix(uint64(h.ServerID)^mulC, mulA)
	}
	switch h.Type {
	case binlog.ConsensusClusterInfoType:
		if len(body) >= 4 {
			if n := int64(binary.LittleEndian.Uint32(body)); n <= int64(len(body)-4) {
				body = body[4 : 4+n]
			}
		}
		if c, ok := parseChange(body); ok || len(c.Addresses) > 0 {
			e.Change = c
		}
		head = uint64(h.Type)
	case binlog.ConsensusEmptyType:
		e.Empty = e.Events == 1
	case binlog.XIDType:
		if len(body) == 8 {
			e.XID, e.HasXID = binary.LittleEndian.Uint64(body), true
		}
	case binlog.XAPrepareType:
		e.XA = true
	case binlog.QueryType:
		e.DDL = e.DDL || !bytes.HasSuffix(body, []byte("BEGIN"))
	}
	e.Digest = mix(e.Digest^head, mulB^uint64(e.Events))
	if sum != 0 {
		e.Digest = mix(e.Digest^sum, mulC)
	} else {
		e.Digest = digest(e.Digest, body)
	}
}

// close101 ends the open entry if its payload is whole.
func (w *walk) close101(h *binlog.Header) {
	if w.open && w.entry.Events > 0 && uint64(w.entry.End-w.entry.Start) == w.entry.Length && w.entry.End == h.End() {
		w.entry.Complete = true
		w.finishEntry()
	}
}

// finishEntry hands out the open entry, whole or not.
func (w *walk) finishEntry() {
	if !w.open {
		return
	}
	w.open = false
	e, l := &w.entry, w.log
	if e.Complete {
		w.count(e)
	} else if len(l.Misfits) < maxDamage {
		l.Misfits = append(l.Misfits, Misfit{
			parse.Span{File: l.File, Offset: e.Offset - w.offset, Length: e.End - e.Offset, Field: fmt.Sprintf("entry[%d].length", e.Index)},
			e.Index, e.Term, e.Length, uint64(e.End - e.Start),
		})
	}
	if w.visit != nil {
		w.visit(e)
	}
}

// count sums up an entry.
func (w *walk) count(e *Entry) {
	l := w.log
	if e.Behind {
		if l.Behind == 0 {
			l.BehindFirst = e.Index
		}
		l.Behind, l.BehindLast = l.Behind+1, e.Index
		return
	}
	if l.Entries == 0 {
		l.FirstIndex = e.Index
	}
	l.Entries, l.LastIndex = l.Entries+1, e.Index
	if n := len(l.Terms) - 1; n >= 0 && l.Terms[n].Term == e.Term && l.Terms[n].Last+1 == e.Index {
		l.Terms[n].Last = e.Index
	} else if len(l.Terms) < maxTerms {
		l.Terms = append(l.Terms, TermRange{e.Term, e.Index, e.Index})
	}
	if e.Change != nil && len(l.Changes) < maxChanges {
		l.Changes = append(l.Changes, e.Change)
	}
}

// close ends the scan at the end of the file.
func (w *walk) close() {
	w.finishEntry()
	w.log.Server.Open = w.scan.open
	if !w.frozen {
		w.log.Strict = w.log.Server
	}
}

// A scanner is what a start does with the last file of a log
// (plugin/raft_replication/consensus_binlog_recovery.cc).
type scanner struct {
	cur        uint64
	term       uint64
	open       bool
	start, end int64
	length     uint64
	flag       Flag
	large      bool
}

// open101 opens an entry; false means that the server gives up.
func (s *scanner) open101(e *Entry, out *Scan) bool {
	if e.Index < s.cur {
		out.Malformed = "Consensus_log_event log index out of order"
		return false
	}
	s.cur, s.term, s.flag, s.length = e.Index, e.Term, e.Flag, e.Length
	s.start, s.end, s.open = e.Start, e.Start, true
	return true
}

// after takes an event into account.
func (s *scanner) after(h *binlog.Header, out *Scan) {
	switch h.Type {
	case binlog.PreviousConsensusIndexType, binlog.ConsensusLogType, binlog.FormatDescriptionType, binlog.PreviousGTIDsType, binlog.RotateType:
	default:
		s.end = h.End()
		if s.open && s.end > s.start && uint64(s.end-s.start) == s.length && s.flag&FlagBlob == 0 {
			s.open, s.large = false, s.flag&FlagLarge != 0
		}
	}
	if s.open || context(h.Type) {
		return
	}
	out.Index, out.Term, out.End, out.InLarge = s.cur, s.term, h.End(), s.large
	if !s.large {
		out.Complete = s.cur
	}
}

// context reports whether an event only prepares the next one.
func context(t binlog.Type) bool {
	const intvar, random, userVar, rowsQuery = 5, 13, 14, 29
	switch t {
	case intvar, random, userVar, rowsQuery, binlog.MySQLGTIDType, binlog.AnonymousGTIDType:
		return true
	}
	return false
}
