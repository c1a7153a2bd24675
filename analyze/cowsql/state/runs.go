package state

import (
	"cmp"
	"errors"
	"io"
	"io/fs"
	"math"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/overlay"
)

// runsOf returns all readable entries of a history in the order of writing, also those without indexes. It reads no pages.
func (m *Model) runsOf(h *ondisk.History) (runs []overlay.Run) {
	for i, s := range h.Stretches {
		counter := cowsql.ParseName(s.File).Counter
		run := overlay.Run{Stretch: overlay.Stretch(s), IsUnproven: h.Floating != "" && isOpen(s) && counter >= h.Floats}
		run.Follows = i > 0 && h.Stretches[i-1].Last()+1 == s.First && !run.IsUnproven
		runs = append(runs, run)
	}

	for _, s := range h.Unplaced {
		at := slices.IndexFunc(runs, func(r overlay.Run) bool { return m.compareWriting(ondisk.Stretch(r.Stretch), s) > 0 })
		if at < 0 {
			at = len(runs)
		} else {
			runs[at].Follows = false
		}
		runs = slices.Insert(runs, at, overlay.Run{Stretch: overlay.Stretch(s)})
	}
	return runs
}

// compareWriting orders two runs by the names of their files, and within one file by their offsets.
func (m *Model) compareWriting(a, b ondisk.Stretch) int {
	key := func(s ondisk.Stretch) []uint64 {
		name := m.File(s.File).Name
		if name.First == 0 {
			return []uint64{AtEnd, name.Counter, uint64(s.Run.BatchList()[0].Offset)}
		}
		return []uint64{name.First, 0, uint64(s.Run.BatchList()[0].Offset)}
	}
	return slices.Compare(key(a), key(b))
}

// historiesBeforeStarts returns the log as it was before each start that has quarantined entries which it has not got back, the latest first.
func (m *Model) historiesBeforeStarts() (histories []*ondisk.History) {
	const maxStarts = 4 // each costs a search

	files := lists.Map(m.Log.Leftovers, func(l ondisk.Leftover) *ondisk.File { return l.File })
	for _, quarantined := range slices.Backward(ondisk.Starts(files)) {
		hasSurplus := func(l ondisk.Leftover) bool { return l.Surplus > 0 && slices.Contains(quarantined, l.File) }
		closed := lists.Where(quarantined, func(f *ondisk.File) bool { return f.Name.First > 0 })
		if len(histories) == maxStarts || len(closed) == 0 || !slices.ContainsFunc(m.Log.Leftovers, hasSurplus) {
			continue
		}

		since := slices.MinFunc(closed, func(a, b *ondisk.File) int { return cmp.Compare(a.Name.First, b.Name.First) }).Name.First
		before := m.withQuarantined(quarantined, since)
		histories = append(histories, ondisk.ReadHistory(before, before.NewestState()))
	}
	return histories
}

// withQuarantined returns the directory with the files that a start has quarantined, and without what was written from an index on.
func (m *Model) withQuarantined(quarantined []*ondisk.File, since uint64) *ondisk.Directory {
	d := *m.Directory
	d.Open = slices.DeleteFunc(slices.Clone(quarantined), func(f *ondisk.File) bool { return f.Name.First > 0 })
	d.Closed = slices.DeleteFunc(slices.Concat(m.Closed, quarantined), func(f *ondisk.File) bool {
		return f.Name.First == 0 || f.Name.Kind == cowsql.KindClosed && f.Name.Last >= since
	})
	d.Pairs = slices.DeleteFunc(slices.Clone(m.Pairs), func(s *ondisk.Snapshot) bool { return s.Index >= since })
	return &d
}

// readRuns returns the runs of a history that have entries after an index, with the pages of one database.
// Without a snapshot, it leaves out the earliest ones if they exceed a budget, and then isComplete is false.
func (m *Model) readRuns(h *ondisk.History, database string, after uint64) (log *overlay.Log, isComplete bool, err error) {
	runs := m.runsOf(h)
	first := slices.IndexFunc(runs, func(r overlay.Run) bool { return r.First == 0 || r.IsUnproven || r.Last() >= after })
	if first < 0 {
		first = len(runs)
	}

	log = &overlay.Log{Read: m.readPage}
	budget := int64(math.MaxInt64)
	if after == 0 { // without a snapshot, only the entries from db.bin on can matter
		budget = maxCheckedBytes / 2
	}
	for i := len(runs) - 1; i >= first; i-- {
		run := runs[i]
		if budget < 0 {
			log.Runs = runs[i+1:]
			return log, false, nil
		}
		if runs[i].Transactions, err = m.transactionsOf(ondisk.Stretch(run.Stretch), database); err != nil {
			return nil, false, err
		}
		for position := run.From; position < run.To; position++ {
			budget -= int64(run.Run.SizeAt(position))
		}
	}
	log.Runs = runs[first:]
	return log, true, nil
}

// A runKey identifies the entries of a stretch, whatever their indexes are, and a database.
type runKey struct {
	run      *cowsql.Run
	from, to int
	database string
}

// transactionsOf lists the pages that a stretch writes. It reads each stretch once.
func (m *Model) transactionsOf(s ondisk.Stretch, database string) ([]overlay.Transaction, error) {
	key := runKey{s.Run, s.From, s.To, database}
	if known, ok := m.searched.transactions[key]; ok {
		return known, nil
	}

	payloads := payloadReader{m: m}
	defer payloads.close()
	var transactions []overlay.Transaction
	position := -1
	err := View{m}.WalkStretches([]ondisk.Stretch{s}, func(e EntryView) error {
		position++
		c, damage, err := payloads.command(e)
		hasPages := c.Type == cowsql.CommandFrames && c.Database == database && c.PageSize == ondisk.ServerPage
		if err != nil || damage != nil || !hasPages {
			return err
		}

		t := overlay.Transaction{Position: position}
		offset := e.Offset + int64(c.ContentOffset)
		for i, number := range c.Pages {
			if number > 0 { // SQLite has no such page
				checksum := cowsql.CRC(0, c.Content[i*c.PageSize:][:c.PageSize])
				t.Pages = append(t.Pages, overlay.Page{Number: number, CRC: checksum, Offset: offset + int64(i*c.PageSize)})
			}
		}
		transactions = append(transactions, t)
		return nil
	})
	if err != nil {
		return nil, err
	}

	if m.searched.transactions == nil {
		m.searched.transactions = map[runKey][]overlay.Transaction{}
	}
	m.searched.transactions[key] = transactions
	return transactions, nil
}

// readPage reads one page of a segment, if it still has its checksum.
func (m *Model) readPage(file string, page overlay.Page, content []byte) error {
	name := path.Join(m.Data, file)
	opened, err := m.FS.Open(name)
	if err != nil {
		return err
	}
	defer opened.Close()

	at, ok := opened.(io.ReaderAt)
	if !ok {
		return &fs.PathError{Op: "read", Path: name, Err: errors.ErrUnsupported}
	}
	if _, err := at.ReadAt(content, page.Offset); err != nil {
		return err
	}
	cowsql.FlipBack(content, page.Offset, m.File(file).Flips)
	if cowsql.CRC(0, content) != page.CRC {
		return &fs.PathError{Op: "read", Path: name, Err: errMoved}
	}
	return nil
}
