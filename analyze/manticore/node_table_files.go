package manticore

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A tableDefect is a difference between the files of a table and its .meta that searchd need not notice.
type tableDefect struct {
	File   string
	Clause string
}

func (t *table) chunkBase(number int64) string { return fmt.Sprintf("%s.%d", t.Base, number) }

// unloadableChunk says why searchd fails to load a disk chunk of a table, "" if it loads all.
func (h *host) unloadableChunk(t *table) string {
	for _, n := range t.Meta.Chunks {
		base := t.chunkBase(n)
		needed := manticore.CommonChunkFiles()
		switch header := h.files.at(base + ".sph").DiskChunk; {
		case !h.Has(base + ".sph"):
			return fmt.Sprintf("disk chunk %d is missing", n)
		case header == nil:
		case header.Damage != nil:
			return fmt.Sprintf("the header of disk chunk %d cannot be parsed", n)
		case header.Known:
			needed = slices.Sorted(maps.Keys(header.MinSizes))
		default:
			needed = nil
		}
		if missing := slices.DeleteFunc(needed, func(extension string) bool { return h.Has(base + extension) }); len(missing) > 0 {
			return fmt.Sprintf("disk chunk %d lacks its %s %s", n, prose.Join(missing), prose.Verb(len(missing), "file", "files"))
		}
	}
	return ""
}

// tableDefect compares the files of a loadable table with its .meta, and returns nil if they agree.
// searchd loads a table without its RAM chunk silently (src/sphinxrt.cpp LoadRamChunk).
func (p *part) tableDefect(t *table) *tableDefect {
	h := p.Host
	hasNoChunks := t == nil || t.Refused != "" || t.Meta.Percolate || t.Meta.Binary
	if hasNoChunks || len(h.Newer) > 0 {
		return nil
	}
	if p.zeroed() { // a reset has set its RAM chunks aside, or a transfer is replacing the files
		return nil
	}
	ram := t.Base + ".ram"
	if chunk := h.files.at(ram).RAMChunk; chunk != nil && (chunk.Damage != nil || chunk.Columnar && !t.Meta.Columnar) {
		return &tableDefect{ram, "its RAM chunk is damaged"}
	}
	if file := h.shortChunkFile(t); file != "" {
		return &tableDefect{file, path.Base(file) + " is truncated"}
	}
	stored, ok := p.maxStoredDocuments(t)
	switch {
	case !ok || stored >= t.Meta.Documents:
		return nil
	case t.RAM < 0:
		return &tableDefect{ram, fmt.Sprintf("its RAM chunk is missing, with %s", prose.Count(t.Meta.Documents-stored, "document"))}
	}
	return &tableDefect{ram, fmt.Sprintf("its .meta counts %s, but its files hold %s", prose.Count(t.Meta.Documents, "document"), prose.Number(stored))}
}

func (h *host) shortChunkFile(t *table) string {
	for _, n := range t.Meta.Chunks {
		header := h.files.at(t.chunkBase(n) + ".sph").DiskChunk
		if header == nil {
			continue
		}
		for _, extension := range slices.Sorted(maps.Keys(header.MinSizes)) {
			if file := t.chunkBase(n) + extension; h.Sizes[file] < header.MinSizes[extension] {
				return file
			}
		}
	}
	return ""
}

// maxStoredDocuments returns how many documents the chunks of a table hold at most. ok is false if that cannot be compared with
// the count in its .meta: a flush writes the RAM chunk first, and the .meta of a new disk chunk counts documents of later transactions.
func (p *part) maxStoredDocuments(t *table) (documents int64, ok bool) {
	h := p.Host
	if t.Fresh && (t.RAM >= 0 || len(t.Meta.Chunks) > 0) {
		return 0, false
	}
	if t.RAM >= 0 {
		chunk := h.files.at(t.Base + ".ram").RAMChunk
		if chunk == nil || chunk.Columnar {
			return 0, false
		}
		documents = chunk.Documents
	}
	wasShutDown := p.clean() && len(h.Logs) == 0
	for _, n := range t.Meta.Chunks {
		header := h.files.at(t.chunkBase(n) + ".sph").DiskChunk
		if header == nil || !header.Known {
			return 0, false
		}
		documents += header.Rows
		// The map is written through mmap, so a crash can leave it newer than the .meta (src/sphinxrt.cpp RtIndex_c::Prealloc).
		if dead := h.files.at(t.chunkBase(n) + ".spm").DeadRows; dead != nil && wasShutDown {
			documents -= *dead
		}
	}
	return documents, true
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
