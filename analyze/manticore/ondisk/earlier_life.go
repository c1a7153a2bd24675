package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// ALTER CLUSTER ADD replaces a table's files on the other members, and leaves their binlogs. If the new table has a lower TID,
// a start replays the records of the old one onto it, and skips its own (src/binlog.cpp ReplayTxn; measured with 29.2.2).

// SeparateEarlierLives takes such records out of what the hosts hold, so that they count neither as a lead nor as a fork.
func SeparateEarlierLives(hosts []*Host) {
	parts := analyze.Gather(hosts, func(h *Host) []*Part { return h.Parts })
	for _, p := range parts {
		h := p.Host
		for _, name := range h.TablesWhere(p.Stored, func(t *Table) bool { return len(t.Logs) > 0 && t.Known }) {
			if first, ok := p.firstLogOfLife(name, parts); ok {
				h.forgetEarlierLife(h.Tables[name], first)
				h.ReplayLogs()
			}
		}
	}
}

// firstLogOfLife returns the index of the first binlog with records of the present table. ok is false if all records are.
func (p *Part) firstLogOfLife(name string, all []*Part) (first int, ok bool) {
	t := p.Host.Tables[name]
	if p.isUnwrittenSinceReceipt(name, all) {
		return len(t.Logs), true
	}

	// Between two runs of the server, an SST from an older history lowers a TID too. Those records are a loss.
	wasAltered := slices.ContainsFunc(all, func(o *Part) bool {
		if o.HistoryUUID() != p.HistoryUUID() || o.lastAlter(name) == 0 {
			return false
		}
		return o.Entry.Epoch > 2 || o.Entry.FilesSeqno > 0 && o.HasCachedDrop()
	})
	for i, l := range t.Logs {
		if l.Restart != nil || i > 0 && wasAltered && l.First <= t.Logs[i-1].finalTID() {
			first, ok = i, true
		}
	}
	return first, ok
}

// isUnwrittenSinceReceipt reports whether the last write set for a table is its ALTER CLUSTER. The cache may have lost its end
// in a power cut, so a member of the same view has to show the same table without such records.
func (p *Part) isUnwrittenSinceReceipt(name string, all []*Part) bool {
	t := p.Host.Tables[name]
	if p.lastAlter(name) == 0 || p.Cache.WriteSets.LastWrite[name] > p.lastAlter(name) || t.Whole == t.Meta.TID {
		return false
	}
	if p.IsUp() { // its cache may have been read before the first write
		position, _ := p.Exact(false)
		if position != p.Cache.LastOwn() {
			return false
		}
	}
	return slices.ContainsFunc(all, func(o *Part) bool {
		other := o.Host.Tables[name]
		if other == nil || other.Meta == nil || o.Name != p.Name || !SameView(p, o) {
			return false
		}
		return other.Meta.TID == t.Meta.TID && other.Meta.Bytes == t.Meta.Bytes && other.Whole == other.Meta.TID
	})
}

// HasCachedDrop reports whether the member has received an ALTER CLUSTER DROP in its history, as far as its cache shows.
func (p *Part) HasCachedDrop() bool {
	if p.Cache == nil || p.Cache.WriteSets == nil || p.Cache.UUID != p.HistoryUUID() {
		return false
	}
	_, isOwn := p.Cache.Own.Find(p.Cache.WriteSets.LastDrop)
	return isOwn && p.Cache.WriteSets.LastDrop > 0
}

// lastAlter returns the seqno of the last ALTER CLUSTER for a table that the member has received in its history, 0 if its cache has none.
func (p *Part) lastAlter(name string) int64 {
	if p.Cache == nil || p.Cache.WriteSets == nil || p.Cache.UUID != p.HistoryUUID() {
		return 0
	}
	seqno := p.Cache.WriteSets.LastAlter[name]
	if e, isOwn := p.Cache.Own.Find(seqno); !isOwn || !e.TOI() {
		return 0
	}
	return seqno
}

func (l TableLog) finalTID() uint64 {
	if l.Restart != nil {
		return l.Restart.Last
	}
	return l.Last
}

// forgetEarlierLife leaves a table only the records since the last restart of its TIDs, which is in the binlog at index first.
func (h *Host) forgetEarlierLife(t *Table, first int) {
	present := slices.Clone(t.Logs[first:])
	for i, l := range t.Logs[:min(first+1, len(t.Logs))] {
		kept := manticore.LogTable{Name: l.Name}
		if i == first && l.Restart == nil {
			continue
		} else if i == first {
			run := l.Restart
			kept = manticore.LogTable{Name: l.Name, First: run.First, Last: run.Last, Transactions: run.Last - run.First + 1, Digests: run.Digests}
			present[0].LogTable = &kept
		}

		if l.File.Listed && int64(l.Last) > t.Meta.TID {
			t.EarlierLife = l.File.Path
			t.Census, t.Rewind = nil, nil
		}
		l.File.replaceTable(kept)
	}
	t.Logs = present
}

// replaceTable changes a copy of what was parsed, which a bundle stores as it is.
func (l *LogFile) replaceTable(kept manticore.LogTable) {
	log := *l.Log
	log.Tables = slices.Clone(log.Tables)
	for i := range log.Tables {
		if log.Tables[i].Name == kept.Name {
			log.Tables[i] = kept
		}
	}
	l.Log = &log
	l.HasEarlierLife = true
}
