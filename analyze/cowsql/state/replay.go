package state

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// A replay is the way from a node's files to one state of its databases.
type replay struct {
	m           *Model
	base        *SnapshotView // nil if the log has everything, or with usesDump
	usesDump    bool
	first, Last uint64 // the entries that follow; unreadable ones are skipped
	crossesGaps bool   // all entries after the base follow instead, also those without indexes
}

// ReplayUpTo returns the replay of the newest intact snapshot and the entries after it, up to an index or the first gap.
// It is not ok if it ends before a damaged snapshot.
func (m *Model) ReplayUpTo(to uint64) (r replay, ok bool) {
	r = replay{m: m, first: 1}
	needed := uint64(0)
	states := m.States()
	for i, s := range slices.Backward((View{m}).Snapshots()) {
		if meta := states[i].Meta; s.Index > to || meta != nil && meta.Meta.Stop != cowsql.MetaGood {
			continue
		}
		if !s.Sound || s.Data == nil {
			needed = max(needed, s.Index)
			continue
		}
		r.base = &s
		r.first = s.Index + 1
		break
	}
	r.Last = min(to, m.Log.ContiguousFrom(r.first))
	return r, r.Last >= needed
}

// inBase returns a database of the snapshot, nil if it has none of that name.
func (r replay) inBase(name string) *cowsql.DatabaseImage {
	if r.base == nil {
		return nil
	}
	at := slices.IndexFunc(r.base.Data.Databases, func(d cowsql.DatabaseImage) bool { return d.Name == name })
	if at < 0 {
		return nil
	}
	return &r.base.Data.Databases[at]
}

// baseSize returns the bytes of a database in the snapshot.
func (r replay) baseSize(name string) uint64 {
	if d := r.inBase(name); d != nil {
		return d.MainSize + d.WALSize
	}
	return 0
}

var errTooLarge = errors.New("the database is too large to be read in memory")

// image returns a database in memory.
func (r replay) image(name string) (out image, err error) {
	const mostPages = MaxImage / ondisk.ServerPage
	if r.baseSize(name) > MaxImage {
		return nil, errTooLarge
	}

	// The size of a snapshot was read with its pages.
	out = make(image, 0, r.baseSize(name))
	isCut := false
	err = r.writes(name)(func(number uint64, content []byte) {
		if isCut = isCut || number > mostPages; number <= mostPages {
			out.put(number, content)
		}
	})
	if header, _ := sqlite.ReadHeader(out, "", 0); isCut && uint64(header.Pages) > mostPages {
		return nil, errTooLarge
	}
	if len(out) == 0 {
		return nil, err
	}
	return out, err
}

// newImage returns a database without pages, which may grow beyond the memory.
func (m *Model) newImage() *sqlite.Image { return sqlite.NewImage(ondisk.ServerPage, m.tempFile) }

// writes returns the pages of a database in the order of writing, without keeping any.
func (r replay) writes(name string) sqlite.Writes {
	view := View{r.m}
	return func(put func(uint64, []byte)) error {
		if err := r.putBase(name, put); err != nil {
			return err
		}

		apply := func(_ EntryView, c cowsql.CommandBody) error {
			if c.Database == name && c.PageSize == ondisk.ServerPage {
				for i, number := range c.Pages {
					put(number, c.Content[i*ondisk.ServerPage:(i+1)*ondisk.ServerPage])
				}
			}
			return nil
		}
		if !r.crossesGaps {
			return view.Pages(r.first, r.Last, apply)
		}
		payloads := payloadReader{m: r.m}
		defer payloads.close()
		return view.WalkStretches(view.Stretches(r.first-1), payloads.transactions(apply))
	}
}

// putBase reads a database from db.bin or the snapshot: its pages, and then the frames of its write-ahead log.
func (r replay) putBase(name string, put func(uint64, []byte)) error {
	if r.usesDump {
		dumped, err := r.m.dumpImage()
		return errors.Join(err, sqlite.ImageOf(dumped).Writes(put))
	}
	d := r.inBase(name)
	if d == nil {
		return nil
	}
	file, err := View{r.m}.OpenSnapshot(*r.base)
	if err != nil {
		return err
	}
	defer file.Close()
	in := bufio.NewReaderSize(file, 1<<18)

	if _, err := io.CopyN(io.Discard, in, d.MainOffset); err != nil {
		return err
	}
	frame := make([]byte, ondisk.ServerFrame)
	page := frame[ondisk.ServerFrame-ondisk.ServerPage:]
	for n := range d.MainSize / ondisk.ServerPage {
		if _, err := io.ReadFull(in, page); err != nil {
			return err
		}
		put(n+1, page)
	}

	if d.WALSize <= ondisk.WalHeader {
		return nil
	}
	if _, err := in.Discard(ondisk.WalHeader); err != nil {
		return err
	}
	for range (d.WALSize - ondisk.WalHeader) / ondisk.ServerFrame {
		if _, err := io.ReadFull(in, frame); err != nil {
			return err
		}
		put(uint64(binary.BigEndian.Uint32(frame)), page)
	}
	return nil
}

func (m *Model) dumpImage() (image, error) {
	main, wal, err := m.ReadDump()
	if err != nil {
		return nil, err
	}
	return sqlite.Checkpointed(main, wal)
}
