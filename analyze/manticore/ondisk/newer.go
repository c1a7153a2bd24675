package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

func isNewer(d *parse.Damage) bool { return d != nil && d.IsNewer() }

// HasNewerLogs reports whether the binlogs, or their list, have a format that this program does not know.
func (h *Host) HasNewerLogs() bool {
	return h.Meta != nil && isNewer(h.Meta.Damage) || slices.ContainsFunc(h.Logs, func(l *LogFile) bool { return isNewer(l.Damage) })
}

func (h *Host) HasNewerMemory() bool { return h.Memory != nil && isNewer(h.Memory.Damage) }

func (t *Table) IsNewer() bool { return t.Meta != nil && isNewer(t.Meta.Damage) }

// hasUnknownLayout reports whether a table of a newer format lacks a known key, or has another kind of RAM chunk.
func (h *Host) hasUnknownLayout(t *Table) bool {
	chunk := h.Files.At(t.Base + ".ram").RAMChunk
	hasOtherRAM := t.RAM > 0 && chunk != nil && chunk.Damage != nil
	return t.IsNewer() && (!t.Meta.HasTID || hasOtherRAM)
}

// HasFlushedAll reports whether the tables have all transactions, whatever a newer binlog.meta says: a shutdown has
// saved the position in each cluster, and has left no binlog.
func (h *Host) HasFlushedAll() bool {
	return len(h.Logs) == 0 && len(h.Parts) > 0 && !slices.ContainsFunc(h.Parts, func(p *Part) bool { return !p.Clean() })
}
