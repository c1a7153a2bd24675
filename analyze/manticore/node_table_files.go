package manticore

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A tableDefect is a file that contradicts the other files of its table.
type tableDefect struct {
	File   string
	Clause string
}

// A deadChunk is a chunk with a missing or empty file, or without a readable header. searchd does not sync a new chunk
// before its .meta names it (src/sphinxrt.cpp SaveDiskChunk).
type deadChunk struct {
	tableDefect
	Number int64 // or ramChunkNumber
}

const ramChunkNumber = -1

func (t *table) hasDeadRAM() bool {
	return slices.ContainsFunc(t.DeadChunks, func(c deadChunk) bool { return c.Number == ramChunkNumber })
}

func (t *table) hasLiveRAM() bool { return t.RAM >= 0 && !t.hasDeadRAM() }

func (t *table) chunkBase(number int64) string { return fmt.Sprintf("%s.%d", t.Base, number) }

func (h *host) chunkHeader(t *table, number int64) *manticore.DiskChunk {
	return h.files.at(t.chunkBase(number) + ".sph").DiskChunk
}

// hasChunks reports whether a table is a real-time table whose list of disk chunks is known.
func (t *table) hasChunks() bool { return t.hasReadableMeta() && !t.Meta.Percolate }

func (t *table) hasReadableMeta() bool {
	if t.Meta == nil || t.Meta.Binary {
		return false
	}
	return t.Meta.Damage == nil || t.isNewer() && !t.isOpaque
}

func (t *table) liveChunks() []int64 {
	isDead := map[int64]bool{}
	for _, chunk := range t.DeadChunks {
		isDead[chunk.Number] = true
	}
	return lists.Where(t.Meta.Chunks, func(n int64) bool { return !isDead[n] })
}

// chunkBases returns the paths of all live disk chunks, without extensions.
func (h *host) chunkBases() (bases []string) {
	for _, name := range h.tablesWhere(h.tableNames(), (*table).hasChunks) {
		t := h.Tables[name]
		bases = append(bases, lists.Map(t.liveChunks(), t.chunkBase)...)
	}
	return append(bases, slices.Sorted(maps.Values(h.PlainTables))...)
}

// loadChunks finds the dead chunks of a table, and returns why searchd cannot use it; "" if it can (src/sphinxrt.cpp PreallocDiskChunks, LoadRamChunk).
func (h *host) loadChunks(t *table) string {
	for _, n := range t.Meta.Chunks {
		header := h.chunkHeader(t, n)
		if defect := h.unloadableChunk(t.chunkBase(n)); defect != nil {
			defect.Clause = fmt.Sprintf("disk chunk %d %s", n, defect.Clause)
			t.DeadChunks = append(t.DeadChunks, deadChunk{*defect, n})
		} else if header != nil && min(header.Columns, t.Meta.Columns) > 0 && header.Columns != t.Meta.Columns {
			t.DeadChunks = nil // dropping them would not help
			return fmt.Sprintf("disk chunk %d has other columns than the table, as after an interrupted ALTER", n)
		}
	}
	ram := t.Base + ".ram"
	isUnloadable := t.RAM == 0 || h.refusal(path.Base(t.Base)) != ""
	if chunk := h.files.at(ram).RAMChunk; t.hasChunks() && chunk != nil && chunk.Damage != nil && isUnloadable {
		defect := tableDefect{ram, "its RAM chunk is " + prose.Either(t.RAM == 0, "empty", "damaged")}
		t.DeadChunks = append(t.DeadChunks, deadChunk{defect, ramChunkNumber})
	}
	if len(t.DeadChunks) > 0 {
		return t.DeadChunks[0].Clause
	}
	return ""
}

// unloadableChunk returns why a disk chunk is dead, as a clause without its subject; nil if it is not.
func (h *host) unloadableChunk(base string) *tableDefect {
	needed := manticore.CommonChunkFiles()
	header := h.files.at(base + ".sph").DiskChunk
	switch {
	case !h.Has(base + ".sph"):
		return &tableDefect{base + ".sph", "is missing"}
	case header == nil:
	case header.Damage != nil:
		return &tableDefect{base + ".sph", prose.Either(h.Sizes[base+".sph"] == 0, "has an empty header", "has a damaged header")}
	default:
		needed = slices.Sorted(maps.Keys(header.MinSizes))
	}
	if missing := lists.Where(needed, func(extension string) bool { return !h.Has(base + extension) }); len(missing) > 0 {
		return &tableDefect{base + missing[0], fmt.Sprintf("lacks its %s %s", prose.Join(missing), prose.Verb(len(missing), "file", "files"))}
	}
	for _, extension := range needed {
		if header != nil && header.MinSizes[extension] > 0 && h.Sizes[base+extension] == 0 {
			return &tableDefect{base + extension, "has an empty " + extension + " file"}
		}
	}
	return nil
}

// tableDefect compares the files of a loadable table with its .meta, and returns nil if they agree.
// searchd loads a table without its RAM chunk silently (src/sphinxrt.cpp LoadRamChunk).
func (p *part) tableDefect(t *table) *tableDefect {
	h := p.Host
	if t == nil || t.Refused != "" || !t.hasReadableMeta() || h.hasUnreadLogs {
		return nil
	}
	if p.zeroed() { // a reset has set its RAM chunks aside, or a transfer is replacing the files
		return nil
	}
	if t.Meta.Percolate { // it has no chunks, but fails on its .settings too (src/sphinxpq.cpp PercolateIndex_c::Prealloc)
		return h.damagedTableFile(t)
	}
	if t.EarlierLife != "" {
		return &tableDefect{t.EarlierLife, "a start replays " + path.Base(t.EarlierLife) + ", which has transactions from before ALTER CLUSTER replaced the table"}
	}
	return cmp.Or(h.damagedTableFile(t), p.wrongCount(t), t.brokenSequence(), t.gapInLogs())
}

func (h *host) damagedTableFile(t *table) *tableDefect {
	ram := t.Base + ".ram"
	chunk := h.files.at(ram).RAMChunk
	isDamaged := chunk != nil && (chunk.Damage != nil || chunk.Columnar && !t.Meta.Columnar)
	if isDamaged && t.hasLiveRAM() {
		return &tableDefect{ram, "its RAM chunk is damaged, which can keep the table from loading"}
	}
	if file := h.files.at(t.Base + ".meta").DamagedFile; file == t.Base+".settings" {
		return &tableDefect{file, path.Base(file) + " is damaged, and the table does not load until you remove that file"}
	} else if file != "" {
		return &tableDefect{file, path.Base(file) + " is truncated, so searches can miss documents"}
	}
	return cmp.Or(lists.Map(t.liveChunks(), func(n int64) *tableDefect { return h.damagedChunkFile(t.chunkBase(n)) })...)
}

func (h *host) damagedChunkFile(base string) *tableDefect {
	f := h.files.at(base + ".sph")
	if f.DiskChunk == nil {
		return nil
	}
	for _, extension := range slices.Sorted(maps.Keys(f.DiskChunk.MinSizes)) {
		if file := base + extension; h.Sizes[file] < f.DiskChunk.MinSizes[extension] {
			return &tableDefect{file, path.Base(file) + " is truncated"}
		}
	}
	if f.DamagedFile != "" {
		return &tableDefect{f.DamagedFile, path.Base(f.DamagedFile) + " is damaged"}
	}
	return nil
}

// brokenSequence finds binlogs that a start replays on top of each other, although an SST has replaced the table between them.
func (t *table) brokenSequence() *tableDefect {
	for i := 1; i < len(t.Logs); i++ {
		earlier, l := t.Logs[i-1], t.Logs[i]
		if l.file.Listed && l.First <= earlier.Last && int64(earlier.Last) > t.Meta.TID && !t.isUnlogged() {
			return &tableDefect{earlier.file.Path, fmt.Sprintf("a start replays the outdated %s instead of later transactions", path.Base(earlier.file.Path))}
		}
	}
	return nil
}

// gapInLogs finds transactions that are missing before a later binlog. With binlog_flush = 2, searchd does not
// sync a binlog when it starts the next one (src/binlog.cpp CheckDoRestart).
func (t *table) gapInLogs() *tableDefect {
	next := t.Meta.TID + 1
	for _, l := range slices.SortedFunc(slices.Values(t.Logs), func(a, b tableLog) int { return cmp.Compare(a.First, b.First) }) {
		if first := int64(l.First); first > next && t.Known && l.file.Version >= 15 {
			return &tableDefect{l.file.Path, "its binlogs lack " + prose.Range("transaction", next, first-1)}
		}
		next = max(next, int64(l.Last)+1)
	}
	return nil
}

func (p *part) wrongCount(t *table) *tableDefect {
	ram := t.Base + ".ram"
	missing, ok := p.missingDocuments(t)
	switch {
	case !ok || missing == 0:
		return nil
	case missing < 0:
		return &tableDefect{t.Meta.File, "its chunks still have " + prose.Count(-missing, "deleted or replaced document")}
	case t.RAM < 0 && t.Rewind == nil:
		return &tableDefect{ram, fmt.Sprintf("its RAM chunk is missing, with %s", prose.Count(missing, "document"))}
	}
	return &tableDefect{ram, "its files lack at least " + prose.Count(missing, "document")}
}

// missingDocuments returns at least how many of the documents that a .meta counts are in no file. It is negative if the files have more.
func (p *part) missingDocuments(t *table) (documents int64, ok bool) {
	h := p.Host
	if t.Census != nil && h.Server.Version.atLeast(correctsCount) {
		return t.Census.Missing - t.Census.Surplus, true
	}
	rows, dead, ok := h.storedDocuments(t)
	if t.Rewind != nil || t.Fresh && (t.RAM >= 0 || len(t.Meta.Chunks) > 0) {
		return 0, false
	}
	hasEmptyList := h.Meta != nil && h.Meta.Damage == nil && !t.isUnlogged()
	if len(h.Logs) == 0 && (p.clean() || hasEmptyList && h.Server.Version.atLeast(correctsCount)) { // it was shut down
		rows -= dead
	}
	return max(0, t.Meta.Documents-rows), ok
}

// storedDocuments counts the rows of the RAM chunk and of the live disk chunks, and how many of these are dead.
func (h *host) storedDocuments(t *table) (rows, dead int64, ok bool) {
	if t.hasLiveRAM() {
		chunk := h.files.at(t.Base + ".ram").RAMChunk
		if chunk == nil || chunk.Columnar || chunk.Damage != nil {
			return 0, 0, false
		}
		rows = chunk.Documents
	}
	for _, n := range t.liveChunks() {
		header := h.chunkHeader(t, n)
		deadRows := h.files.at(t.chunkBase(n) + ".spm").DeadRows
		if header == nil || !header.Known || deadRows == nil {
			return 0, 0, false
		}
		rows += header.Rows
		dead += *deadRows
	}
	return rows, dead, true
}

// mayHideTransactions reports whether the files leave open that a start skips transactions which the chunks lack.
func (t *table) mayHideTransactions() bool {
	if t.Census != nil {
		return t.Census.IsUncertain && t.Refused == ""
	}
	return t.Rewind == nil && len(t.Meta.Chunks) > 0 && t.hasSkippedTransactions()
}

func (h *host) tableNames() []string { return slices.Sorted(maps.Keys(h.Tables)) }

// tablesWhere returns those of the named tables that have a .meta and match.
func (h *host) tablesWhere(names []string, matches func(*table) bool) []string {
	return lists.Where(names, func(name string) bool {
		t := h.Tables[name]
		return t != nil && t.Meta != nil && matches(t)
	})
}

// isTooOld reports whether a table has a binary .meta, whose list of chunks is not decoded.
func (t *table) isTooOld() bool { return t.Meta.Binary }

func tooOld(tables []string) string {
	return fmt.Sprintf("table %s is too old to be checked (a format before Manticore 5.0)", tables[0])
}

// isUnlogged reports whether a table has binlog='0'.
func (t *table) isUnlogged() bool { return t.Meta.HasTID && t.Meta.TID < 0 }

// canDropChunks reports whether a table loads once its dead chunks are taken out of its .meta.
func (t *table) canDropChunks() bool {
	return len(t.DeadChunks) > 0 && t.Meta.ChunksAt.Length > 0 && t.Meta.DocumentsAt.Length > 0
}

// recoverableDocuments returns the number of a table's documents after its repairs and a start, nil if that is unknown.
func (h *host) recoverableDocuments(t *table) *int64 {
	switch {
	case t == nil, t.Refused != "" && !t.canDropChunks():
		return new(int64)
	case t.Census != nil:
		return &t.Census.Recoverable
	case !t.hasChunks() || t.EarlierLife != "" || slices.ContainsFunc(t.Logs, func(l tableLog) bool { return !l.file.Superseded[l.Name] }):
		return nil
	}
	if rows, dead, ok := h.storedDocuments(t); ok {
		return new(rows - dead)
	}
	return nil
}

// servedDocuments is recoverableDocuments without a repair of the table.
func (h *host) servedDocuments(t *table) *int64 {
	switch {
	case t.Refused != "":
		return new(int64)
	case t.Start < t.Whole:
		return nil
	case t.Census != nil && t.Rewind != nil:
		return &t.Census.Served
	}
	return h.recoverableDocuments(t)
}
