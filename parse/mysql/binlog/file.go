package binlog

import (
	"io"

	"github.com/lastwrite/lastwrite/parse"
)

// maxIslands is how many islands a File keeps.
const maxIslands = 32

// A Walk is a stretch of good events.
type Walk struct {
	Offset, End int64 // of the first event, after the last one
	Events      int64
	Types       map[Type]int64

	XIDs     map[uint64]bool // of XID events that the caller wants
	XIDCount int64           // of all XID events
	LastXID  uint64

	Checkpoint string // the last binlog checkpoint, "" if there was none

	// A transaction that has begun and not ended: where, or -1. Everything
	// before SafeEnd is whole transactions.
	Open    int64
	SafeEnd int64
}

// A File is what could be read of one log.
type File struct {
	Name      string
	Size      int64
	Magic     bool               // it begins as a log that MySQL has not encrypted
	Format    *FormatDescription // nil if the log has none that can be read
	Encrypted bool               // at all, or from End on
	Walk                         // from the beginning to the first damage

	Damage  *parse.Damage // what ended the walk, nil: the end of the file
	Islands []Walk        // good events after the damage
}

// InUse reports whether the log was not closed.
func (f *File) InUse() bool { return f.Format != nil && f.Format.InUse }

// Settings say what to read of a log.
type Settings struct {
	Options
	WantXID func(xid uint64) bool     // which numbers go to Walk.XIDs; nil: none
	Visit   func(e *Event, good bool) // sees every event, in islands with good false; Body is valid during the call
}

// Read reads a log of size bytes from r. at may be nil; with it events after
// damage are found. The error is about reading, never about content; what was
// read until then is returned with it.
func Read(r io.Reader, at io.ReaderAt, name string, size int64, s Settings) (*File, error) {
	if s.WantXID != nil && s.KeepsWhole == nil { // a compressed transaction has its XID inside
		s.KeepsWhole = IsPacked
	}
	reader := NewReader(r, name, size, s.Options)
	f := &File{Name: name, Size: size}
	f.Walk = walk(reader, s, true)
	f.Magic, f.Format, f.Encrypted, f.Damage = reader.Magic, reader.Format, reader.Encrypted, reader.Damage
	if err := reader.Err(); err != nil || f.Damage == nil || at == nil || !f.Magic {
		return f, err
	}
	if f.Format != nil {
		return f, f.islands(at, reader.Checksum, s)
	}
	// Without a format description most logs have checksums.
	if err := f.islands(at, CRC32, s); err != nil || len(f.Islands) > 0 {
		return f, err
	}
	return f, f.islands(at, NoChecksum, s)
}

// islands looks for events after the damage.
func (f *File) islands(at io.ReaderAt, checksum Checksum, s Settings) error {
	return AfterDamage(at, f.Name, f.Damage.Offset+1, f.Size, Options{Checksum: checksum}, func(r *Reader) {
		if island := walk(r, s, false); island.Events > 0 && len(f.Islands) < maxIslands {
			f.Islands = append(f.Islands, island)
		}
	})
}

// walk goes over events and sums up.
func walk(r *Reader, s Settings, good bool) Walk {
	w := Walk{Types: map[Type]int64{}, XIDs: map[uint64]bool{}, Open: -1}
	g := Grouper{AcceptsMissingGTID: true}
	var unpacker Unpacker
	noteXID := func(e *Event) bool {
		if xid, ok := ParseXID(e); ok {
			w.XIDCount, w.LastXID = w.XIDCount+1, xid
			if s.WantXID != nil && s.WantXID(xid) {
				w.XIDs[xid] = true
			}
		}
		return true
	}

	for r.Next() {
		e := &r.Event
		if w.Events == 0 {
			w.Offset = e.Offset
		}
		w.Events++
		w.Types[e.Type]++
		unpacker.Add(e, noteXID)
		if name, ok := ParseBinlogCheckpoint(e); ok {
			w.Checkpoint = name
		}
		if g.Add(e); g.IsOpen() {
			w.Open = g.Current.Start
		} else {
			w.Open, w.SafeEnd = -1, e.End()
		}
		if s.Visit != nil {
			s.Visit(e, good)
		}
	}
	w.End = r.Offset
	if w.Events == 0 {
		w.Offset, w.SafeEnd = w.End, w.End
	}
	return w
}
