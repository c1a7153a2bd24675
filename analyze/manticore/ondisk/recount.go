package ondisk

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A start compares total_documents of each .meta with the chunks, and corrects it with a warning that names no table. After a
// crash that is routine: deletions reach the dead row maps at once, and the .meta only at the next flush (src/sphinxrt.cpp Prealloc).
// The same warning is the only trace of a lost RAM chunk, and of transactions that a merge has hidden.

// UnexplainedCount returns a warning with which the last start corrected a document count, "" if the files explain all of them.
func (p *Part) UnexplainedCount() (warning string) {
	h := p.Host
	isLogged := h.LastRunLogged(func(line string) bool {
		warning = line
		var before, after int64
		_, err := fmt.Sscanf(line, "WARNING: Detected wrong count of indexed documents: %d in meta vs %d", &before, &after)
		return err == nil && !p.isRoutineRecount(before-after)
	})
	if !isLogged || h.isAsStartFoundIt() || p.TookSST() {
		return ""
	}
	return warning
}

// isRoutineRecount reports whether deletions explain that the last start found fewer documents, and no merge can have hidden any.
func (p *Part) isRoutineRecount(missing int64) bool {
	h := p.Host
	if missing <= 0 || len(h.LastReplay) == 0 {
		return false
	}

	tables := h.TablesWhere(h.TableNames(), (*Table).HasChunks)
	if len(h.TablesWhere(tables, (*Table).wasMerged)) > 0 || p.hasEmptiedTable() { // the dead rows are gone
		return h.SkippedAtStart == 0
	}
	return slices.ContainsFunc(tables, func(name string) bool {
		_, dead, ok := h.StoredDocuments(h.Tables[name])
		return ok && dead >= missing
	})
}

// hasEmptiedTable reports whether a table that the last start replayed has been dropped, recreated or truncated.
func (p *Part) hasEmptiedTable() bool {
	for name, replay := range p.Host.LastReplay {
		if t := p.Host.Tables[name]; t == nil || t.Known && t.Whole < replay.last {
			return true
		}
	}
	if p.Cache == nil || p.Cache.WriteSets == nil {
		return false
	}
	return slices.ContainsFunc(p.Cache.WriteSets.Truncations, func(seqno int64) bool { _, isOwn := p.Cache.Own.Find(seqno); return isOwn })
}

// wasMerged reports whether the numbers of a table's disk chunks have a gap. They count from 0, and the result of a merge gets
// a new one (src/sphinxrt.cpp MergeNChunks).
func (t *Table) wasMerged() bool {
	return len(t.Meta.Chunks) > 0 && slices.Max(t.Meta.Chunks) >= int64(len(t.Meta.Chunks))
}

// isAsStartFoundIt reports whether no table was saved since the last start. The Census of each then tells more than the log.
func (h *Host) isAsStartFoundIt() bool {
	isUnchanged := func(name string) bool {
		t := h.Tables[name]
		replay, wasReplayed := h.LastReplay[name]
		switch c := t.Census; {
		case c == nil, c.IsUncertain, c.Missing+c.Surplus > 0, c.Rewind != t.Rewind:
			return false
		case wasReplayed:
			return len(t.Logs) > 0 && t.Meta.TID == replay.from
		}
		return t.Meta.TID == 0 || !h.hasBlankRAM(t)
	}
	tables := h.TablesWhere(h.TableNames(), (*Table).HasChunks)
	return len(h.LastReplay) > 0 && len(lists.Where(tables, isUnchanged)) == len(tables)
}
