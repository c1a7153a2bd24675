package ondisk

import (
	"math"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

const (
	// ServerPage is the page size that every server works with, in bytes; the
	// API to change it is not public (cowsql src/config.c).
	ServerPage  = 4096
	ServerFrame = 24 + ServerPage // of a write-ahead log, header included
	WalHeader   = 32
	// pointerSize is what the restore allocates for a page or a frame before
	// it copies the content, in bytes.
	pointerSize = 8
	// maxAllocation is the most that SQLite allocates at once, in bytes
	// (sqlite/sqlite src/malloc.c SQLITE_MAX_ALLOCATION_SIZE).
	maxAllocation = math.MaxInt32 - 256
	// maxAddress is more memory than a process has addresses for, in bytes.
	maxAddress = 1 << 47
	// maxReadVersion is the newest file format that SQLite reads.
	maxReadVersion = 2
	// maxSchemaFormat likewise; SQLite looks at the lowest byte.
	maxSchemaFormat = 4
)

// restore is the FSM stage: what the database layer makes of the snapshot. Its
// refusals have no text (src/fsm.c fsm__restore).
func (s *simulation) restore() {
	if s.Snapshot == nil || s.Snapshot.Data.Snapshot == nil {
		return
	}
	data := s.Snapshot.Data.Snapshot
	refuse := func() { s.Outcome, s.Stage, s.Message = analyze.Refuses, "raft_start", "" }
	if data.Format != 1 {
		refuse()
		return
	}
	for _, d := range data.Databases {
		result := restoreImage(d, data.Size, s.Implementation.ShortProducts)
		if s.Implementation.LZ4Only {
			result = restorePages(d, data.Size)
		}
		if s.Implementation.NoWAL && d.WALSize > 0 {
			result = analyze.Crashes
		}
		switch result {
		case analyze.Refuses:
			refuse()
			return
		case analyze.Crashes, analyze.Unknown:
			s.Outcome = result
			return
		}
		s.LosesRows = s.LosesRows || result == analyze.Discards
	}
	switch {
	case data.Count > 0 && len(data.Databases) == 0 && !data.PaddingCut: // cut before the content
		refuse()
	case data.Count > uint64(len(data.Databases)):
		// After the first database nothing counts the bytes that are left, and
		// in the padding of its name their count wraps around (src/lib/
		// serialize.h text__decode).
		s.Outcome = analyze.Crashes
	case s.LosesRows:
		s.Outcome = analyze.Discards
	}
}

// restoreImage is VfsRestore of cowsql and of dqlite up to 1.18.2 (src/vfs.c).
// It goes by page 1 and by the sum of the stated sizes, which may wrap around,
// and knows nothing of size, that of the whole payload in bytes. Reading past
// its end is undefined; mostly it crashes. With shortProducts some releases
// compute the bytes of all pages in 32 bits.
func restoreImage(d cowsql.DatabaseImage, size int64, shortProducts bool) analyze.Outcome {
	stated := d.MainSize + d.WALSize
	count := uint64(d.Header.Pages)
	pages := count * ServerPage
	var frames uint64
	if stated > pages {
		frames = (stated - pages - WalHeader) / ServerFrame % (1 << 32)
	}
	switch {
	case d.Name == "": // assertion: a database without a name is not kept in memory
		return analyze.Crashes
	case d.Header.PageSize != ServerPage: // assertions
		return analyze.Crashes
	case shortProducts && pages >= 1<<32 && pages%(1<<32) <= stated && count*pointerSize <= maxAllocation:
		return analyze.Unknown
	case pages > stated, !allocates(count):
		return analyze.Refuses
	case stated > pages && !wholeFrames(stated-pages): // assertions
		return analyze.Crashes
	case stated > pages && !allocates(frames) && !pastEnd(d, pages, size):
		return analyze.Refuses
	case pastEnd(d, stated, size):
		return analyze.Crashes
	case len(d.WAL.Damage) > 0: // SQLite leaves out the frames after it silently
		return analyze.Discards
	}
	return analyze.Clean
}

// allocates reports whether SQLite hands out memory for n pointers; it does
// not for none.
func allocates(n uint64) bool { return n > 0 && n*pointerSize <= maxAllocation }

// restorePages is decodeDatabase and restoreDatabase of dqlite since 1.18.3
// (src/fsm.c). It goes by the stated sizes alone, and then lets SQLite check
// the pages. size is that of the whole payload in bytes.
func restorePages(d cowsql.DatabaseImage, size int64) analyze.Outcome {
	pointers := d.MainSize / ServerPage * pointerSize // bytes
	switch {
	case d.MainSize > math.MaxUint64-d.WALSize:
		return analyze.Refuses
	case d.MainSize%ServerPage != 0: // assertion
		return analyze.Crashes
	case pointers >= maxAddress:
		return analyze.Refuses
	case pointers > maxAllocation: // depends on the memory that the machine has
		return analyze.Unknown
	case d.WALSize > WalHeader && !wholeFrames(d.WALSize): // assertion
		return analyze.Crashes
	case d.MainSize == 0 && d.WALSize <= WalHeader:
		return analyze.Refuses
	case pastEnd(d, d.MainSize, size), d.WALSize > WalHeader && pastEnd(d, d.MainSize+d.WALSize, size):
		return analyze.Unknown // crashes, or SQLite refuses what is there
	case d.Name == "": // SQLite opens a temporary file instead of a database in memory
		return analyze.Crashes
	case d.WALSize > WalHeader:
		// The frames of the log of an older release lie over the pages, without a
		// look at their checksums.
		if !d.WAL.Complete(int64(d.WALSize)) || len(d.StructuralProblems) > 0 || len(d.HeaderDamage) > 0 {
			return analyze.Unknown
		}
	case d.Header.PageSize == 0: // its file then has no length, and SQLite finds an empty database
		return analyze.Discards
	case d.Header.PageSize != ServerPage: // reads at places that depend on memory
		return analyze.Unknown
	case quickCheckFails(d):
		return analyze.Refuses
	}
	return analyze.Clean
}

// quickCheckFails reports what PRAGMA quick_check finds as far as the header
// and single pages tell; what takes following the pages is not looked for.
func quickCheckFails(d cowsql.DatabaseImage) bool {
	h := d.Header
	pages := d.MainSize / ServerPage
	for _, damage := range d.HeaderDamage {
		switch damage.Field {
		case "header.magic", "header.reserved", "header.payload-fractions":
			return true
		}
	}
	switch {
	case len(d.StructuralProblems) > 0, h.ReadVersion > maxReadVersion, h.SchemaFormat&0xff > maxSchemaFormat:
		return true
	case h.SchemaCookie == 0 && pages > 1: // taken for the empty schema of the moment before, to which no page belongs
		return true
	case h.PagesValid() && uint64(h.Pages) > pages, uint64(h.FreeTrunk) > pages:
		return true
	}
	return (h.FreeTrunk == 0) != (h.FreePages == 0)
}

// pastEnd reports whether n bytes of the database reach beyond the end of the
// payload.
func pastEnd(d cowsql.DatabaseImage, n uint64, size int64) bool { return n > uint64(size-d.MainOffset) }

// wholeFrames reports whether a write-ahead log of n bytes is a header and at
// least one frame.
func wholeFrames(n uint64) bool { return n > WalHeader && (n-WalHeader)%ServerFrame == 0 }

// checkEntries is what a start does with the configuration entries of the
// loaded log (src/restore.c RestoreEntries). It reports whether it gets
// through.
func (s *simulation) checkEntries() bool {
	if s.Implementation.BeginsWithChange && s.Snapshot == nil && len(s.Pieces) > 0 {
		if run := s.Pieces[0].Run; run != nil && run.TypeAt(0) != cowsql.Change {
			s.Outcome = analyze.Crashes // assertion in src/raft/start.c
			return false
		}
	}
	known := uint64(0)
	if s.Snapshot != nil {
		known = s.Snapshot.Meta.Meta.ConfigurationIndex
	}
	bad, last := false, false
	for _, p := range s.Pieces {
		if p.Run == nil {
			continue
		}
		for _, special := range p.Run.Specials {
			if special.Type != cowsql.Change || p.First+uint64(special.Pos) <= known || special.Payload == nil {
				continue
			}
			_, damage := cowsql.ParseConfiguration(p.File, "", 0, special.Payload)
			last = damage != nil
			bad = bad || last
		}
	}
	switch {
	case bad && s.Implementation.DecodesAllConfigurations:
		s.Outcome = analyze.Crashes // a double free during the cleanup
	case last:
		s.Outcome, s.Stage, s.Message = analyze.Refuses, "raft_start", ""
	default:
		return true
	}
	return false
}
