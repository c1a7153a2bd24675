package ondisk

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A TableDefect is a file that contradicts the other files of its table.
type TableDefect struct {
	File   string
	Clause string
}

// A deadChunk is a chunk with a missing or empty file, or without a readable header. searchd does not sync a new chunk
// before its .meta names it (src/sphinxrt.cpp SaveDiskChunk).
type deadChunk struct {
	TableDefect
	Number int64 // or ramChunkNumber
}

const ramChunkNumber = -1

func (t *Table) HasDeadRAM() bool {
	return slices.ContainsFunc(t.DeadChunks, func(c deadChunk) bool { return c.Number == ramChunkNumber })
}

func (t *Table) hasLiveRAM() bool { return t.RAM >= 0 && !t.HasDeadRAM() }

func (t *Table) ChunkBase(number int64) string { return fmt.Sprintf("%s.%d", t.Base, number) }

func (h *Host) chunkHeader(t *Table, number int64) *manticore.DiskChunk {
	return h.Files.At(t.ChunkBase(number) + ".sph").DiskChunk
}

// HasChunks reports whether a table is a real-time table whose list of disk chunks is known.
func (t *Table) HasChunks() bool { return t.hasReadableMeta() && !t.Meta.Percolate }

func (t *Table) hasReadableMeta() bool {
	if t.Meta == nil || t.Meta.Binary {
		return false
	}
	return t.Meta.Damage == nil || t.IsNewer() && !t.IsOpaque
}

func (t *Table) LiveChunks() []int64 {
	isDead := map[int64]bool{}
	for _, chunk := range t.DeadChunks {
		isDead[chunk.Number] = true
	}
	return lists.Where(t.Meta.Chunks, func(n int64) bool { return !isDead[n] })
}

// ChunkBases returns the paths of all live disk chunks, without extensions.
func (h *Host) ChunkBases() (bases []string) {
	for _, name := range h.TablesWhere(h.TableNames(), (*Table).HasChunks) {
		t := h.Tables[name]
		bases = append(bases, lists.Map(t.LiveChunks(), t.ChunkBase)...)
	}
	return append(bases, slices.Sorted(maps.Values(h.PlainTables))...)
}

// loadChunks finds the dead chunks of a table, and returns why searchd cannot use it; "" if it can (src/sphinxrt.cpp PreallocDiskChunks, LoadRamChunk).
func (h *Host) loadChunks(t *Table) string {
	for _, n := range t.Meta.Chunks {
		header := h.chunkHeader(t, n)
		if defect := h.UnloadableChunk(t.ChunkBase(n)); defect != nil {
			defect.Clause = fmt.Sprintf("disk chunk %d %s", n, defect.Clause)
			t.DeadChunks = append(t.DeadChunks, deadChunk{*defect, n})
		} else if header != nil && min(header.Columns, t.Meta.Columns) > 0 && header.Columns != t.Meta.Columns {
			t.DeadChunks = nil // dropping them would not help
			return fmt.Sprintf("disk chunk %d has other columns than the table, as after an interrupted ALTER", n)
		}
	}
	ram := t.Base + ".ram"
	isUnloadable := t.RAM == 0 || h.Refusal(t.Name) != ""
	if chunk := h.Files.At(ram).RAMChunk; t.HasChunks() && chunk != nil && chunk.Damage != nil && isUnloadable {
		defect := TableDefect{ram, "its RAM chunk is " + prose.Either(t.RAM == 0, "empty", "damaged")}
		t.DeadChunks = append(t.DeadChunks, deadChunk{defect, ramChunkNumber})
	}
	if len(t.DeadChunks) > 0 {
		return t.DeadChunks[0].Clause
	}
	return ""
}

// UnloadableChunk returns why a disk chunk is dead, as a clause without its subject; nil if it is not.
func (h *Host) UnloadableChunk(base string) *TableDefect {
	needed := manticore.CommonChunkFiles()
	header := h.Files.At(base + ".sph").DiskChunk
	switch {
	case !h.Has(base + ".sph"):
		return &TableDefect{base + ".sph", "is missing"}
	case header == nil:
	case header.Damage != nil:
		return &TableDefect{base + ".sph", prose.Either(h.Sizes[base+".sph"] == 0, "has an empty header", "has a damaged header")}
	default:
		needed = slices.Sorted(maps.Keys(header.MinSizes))
	}
	if missing := lists.Where(needed, func(extension string) bool { return !h.Has(base + extension) }); len(missing) > 0 {
		return &TableDefect{base + missing[0], fmt.Sprintf("lacks its %s %s", prose.Join(missing), prose.Verb(len(missing), "file", "files"))}
	}
	for _, extension := range needed {
		if header != nil && header.MinSizes[extension] > 0 && h.Sizes[base+extension] == 0 {
			return &TableDefect{base + extension, "has an empty " + extension + " file"}
		}
	}
	return nil
}

// TableDefect compares the files of a loadable table with its .meta, and returns nil if they agree.
// searchd loads a table without its RAM chunk silently (src/sphinxrt.cpp LoadRamChunk).
func (p *Part) TableDefect(t *Table) *TableDefect {
	h := p.Host
	if t == nil || t.Refused != "" || !t.hasReadableMeta() || h.HasUnreadLogs {
		return nil
	}
	if p.Zeroed() { // a reset has set its RAM chunks aside, or a transfer is replacing the files
		return nil
	}
	if t.Meta.Percolate { // it has no chunks, but fails on its .settings too (src/sphinxpq.cpp PercolateIndex_c::Prealloc)
		return h.DamagedTableFile(t)
	}
	if t.EarlierLife != "" {
		return &TableDefect{t.EarlierLife, "a start replays " + path.Base(t.EarlierLife) + ", which has transactions from before ALTER CLUSTER replaced the table"}
	}
	return cmp.Or(h.DamagedTableFile(t), p.wrongCount(t), t.brokenSequence(), t.gapInLogs())
}

func (h *Host) DamagedTableFile(t *Table) *TableDefect {
	ram := t.Base + ".ram"
	chunk := h.Files.At(ram).RAMChunk
	isDamaged := chunk != nil && (chunk.Damage != nil || chunk.Columnar && !t.Meta.Columnar)
	if isDamaged && t.hasLiveRAM() {
		return &TableDefect{ram, "its RAM chunk is damaged, which can keep the table from loading"}
	}
	if file := h.Files.At(t.Base + ".meta").DamagedFile; file == t.Base+".settings" {
		return &TableDefect{file, path.Base(file) + " is damaged, and the table does not load until you remove that file"}
	} else if file != "" {
		return &TableDefect{file, path.Base(file) + " is truncated, so searches can miss documents"}
	}
	return cmp.Or(lists.Map(t.LiveChunks(), func(n int64) *TableDefect { return h.DamagedChunkFile(t.ChunkBase(n)) })...)
}

func (h *Host) DamagedChunkFile(base string) *TableDefect {
	f := h.Files.At(base + ".sph")
	if f.DiskChunk == nil {
		return nil
	}
	for _, extension := range slices.Sorted(maps.Keys(f.DiskChunk.MinSizes)) {
		if file := base + extension; h.Sizes[file] < f.DiskChunk.MinSizes[extension] {
			return &TableDefect{file, path.Base(file) + " is truncated"}
		}
	}
	if f.DamagedFile != "" {
		return &TableDefect{f.DamagedFile, path.Base(f.DamagedFile) + " is damaged"}
	}
	return nil
}

// brokenSequence finds binlogs that a start replays on top of each other, although an SST has replaced the table between them.
func (t *Table) brokenSequence() *TableDefect {
	for i := 1; i < len(t.Logs); i++ {
		earlier, l := t.Logs[i-1], t.Logs[i]
		if l.File.Listed && l.First <= earlier.Last && int64(earlier.Last) > t.Meta.TID && !t.IsUnlogged() {
			return &TableDefect{earlier.File.Path, fmt.Sprintf("a start replays the outdated %s instead of later transactions", path.Base(earlier.File.Path))}
		}
	}
	return nil
}

// gapInLogs finds transactions that are missing before a later binlog. With binlog_flush = 2, searchd does not
// sync a binlog when it starts the next one (src/binlog.cpp CheckDoRestart).
func (t *Table) gapInLogs() *TableDefect {
	next := t.Meta.TID + 1
	for _, l := range slices.SortedFunc(slices.Values(t.Logs), func(a, b TableLog) int { return cmp.Compare(a.First, b.First) }) {
		if first := int64(l.First); first > next && t.Known && l.File.Version >= 15 {
			return &TableDefect{l.File.Path, "its binlogs lack " + prose.Range("transaction", next, first-1)}
		}
		next = max(next, int64(l.Last)+1)
	}
	return nil
}

func (p *Part) wrongCount(t *Table) *TableDefect {
	ram := t.Base + ".ram"
	missing, ok := p.MissingDocuments(t)
	switch {
	case !ok || missing == 0:
		return nil
	case missing < 0:
		return &TableDefect{t.Meta.File, "its chunks still have " + prose.Count(-missing, "deleted or replaced document")}
	case t.RAM < 0 && t.Rewind == nil:
		return &TableDefect{ram, fmt.Sprintf("its RAM chunk is missing, with %s", prose.Count(missing, "document"))}
	}
	return &TableDefect{ram, "its files lack at least " + prose.Count(missing, "document")}
}

// MissingDocuments returns at least how many of the documents that a .meta counts are in no file. It is negative if the files have more.
func (p *Part) MissingDocuments(t *Table) (documents int64, ok bool) {
	h := p.Host
	if t.Census != nil && h.Server.Version.AtLeast(correctsCount) {
		return t.Census.Missing - t.Census.Surplus, true
	}
	rows, dead, ok := h.StoredDocuments(t)
	if t.Rewind != nil || t.Fresh && (t.RAM >= 0 || len(t.Meta.Chunks) > 0) {
		return 0, false
	}
	hasEmptyList := h.Meta != nil && h.Meta.Damage == nil && !t.IsUnlogged()
	if len(h.Logs) == 0 && (p.Clean() || hasEmptyList && h.Server.Version.AtLeast(correctsCount)) { // it was shut down
		rows -= dead
	}
	return max(0, t.Meta.Documents-rows), ok
}

// StoredDocuments counts the rows of the RAM chunk and of the live disk chunks, and how many of these are dead.
func (h *Host) StoredDocuments(t *Table) (rows, dead int64, ok bool) {
	if t.hasLiveRAM() {
		chunk := h.Files.At(t.Base + ".ram").RAMChunk
		if chunk == nil || chunk.Columnar || chunk.Damage != nil {
			return 0, 0, false
		}
		rows = chunk.Documents
	}
	for _, n := range t.LiveChunks() {
		header := h.chunkHeader(t, n)
		deadRows := h.Files.At(t.ChunkBase(n) + ".spm").DeadRows
		if header == nil || !header.Known || deadRows == nil {
			return 0, 0, false
		}
		rows += header.Rows
		dead += *deadRows
	}
	return rows, dead, true
}

// MayHideTransactions reports whether the files leave open that a start skips transactions which the chunks lack.
func (t *Table) MayHideTransactions() bool {
	if t.Census != nil {
		return t.Census.IsUncertain && t.Refused == ""
	}
	return t.Rewind == nil && len(t.Meta.Chunks) > 0 && t.hasSkippedTransactions()
}

func (h *Host) TableNames() []string { return slices.Sorted(maps.Keys(h.Tables)) }

// TablesWhere returns those of the named tables that have a .meta and match.
func (h *Host) TablesWhere(names []string, matches func(*Table) bool) []string {
	return lists.Where(names, func(name string) bool {
		t := h.Tables[name]
		return t != nil && t.Meta != nil && matches(t)
	})
}

// IsTooOld reports whether a table has a binary .meta, whose list of chunks is not decoded.
func (t *Table) IsTooOld() bool { return t.Meta.Binary }

func TooOld(tables []string) string {
	return fmt.Sprintf("table %s is too old to be checked (a format before Manticore 5.0)", tables[0])
}

// MayHaveImported reports whether a table is of a release that has bulk imports, or of one shortly before it.
func (t *Table) MayHaveImported() bool {
	return !t.Meta.Percolate && t.Meta.Version >= importingVersion
}

const importingVersion = 25

// IsUnlogged reports whether a table has binlog='0'.
func (t *Table) IsUnlogged() bool { return t.Meta.HasTID && t.Meta.TID < 0 }

// CanDropChunks reports whether a table loads once its dead chunks are taken out of its .meta.
func (t *Table) CanDropChunks() bool {
	return len(t.DeadChunks) > 0 && t.Meta.ChunksAt.Length > 0 && t.Meta.DocumentsAt.Length > 0
}

// RecoverableDocuments returns the number of a table's documents after its repairs and a start, nil if that is unknown.
func (h *Host) RecoverableDocuments(t *Table) *int64 {
	switch {
	case t == nil, t.Refused != "" && !t.CanDropChunks():
		return new(int64)
	case t.Census != nil:
		return &t.Census.Recoverable
	case !t.HasChunks() || t.EarlierLife != "" || slices.ContainsFunc(t.Logs, func(l TableLog) bool { return !l.File.Superseded[l.Name] }):
		return nil
	}
	if rows, dead, ok := h.StoredDocuments(t); ok {
		return new(rows - dead)
	}
	return nil
}

// ServedDocuments is recoverableDocuments without a repair of the table.
func (h *Host) ServedDocuments(t *Table) *int64 {
	switch {
	case t.Refused != "":
		return new(int64)
	case t.Start < t.Whole:
		return nil
	case t.Census != nil && t.Rewind != nil:
		return &t.Census.Served
	}
	return h.RecoverableDocuments(t)
}
