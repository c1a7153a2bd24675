package ondisk

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// An SST replaces the tables of a joiner, and leaves its binlogs. A flush or a clean stop deletes one only when the
// new table has reached its last TID (src/binlog.cpp SingleBinlog_c::NotifyIndexFlush). Until then it is stale: the
// next start would replay the end of the old history onto the tables of the new one.

// markSupersededLogs takes the binlogs from before an SST out of what the nodes hold.
func markSupersededLogs(all []*Part) {
	// All are found before the first is marked, so that the order of the nodes does not matter.
	superseded := map[*Part][]TableLog{}
	for _, p := range all {
		for _, name := range p.Host.TablesWhere(p.Stored, func(t *Table) bool { return t.Known }) {
			logs := lists.Where(p.Host.Tables[name].Logs, func(l TableLog) bool { return p.isSuperseded(l, all) })
			superseded[p] = append(superseded[p], logs...)
		}
	}

	for _, p := range all {
		if len(superseded[p]) == 0 || p.canRestoreOverwrittenTables(superseded[p], all) {
			delete(superseded, p)
		}
	}

	for p, logs := range superseded {
		for _, l := range logs {
			if l.File.Superseded == nil {
				l.File.Superseded = map[string]bool{}
			}
			l.File.Superseded[l.Name] = true
			if t := p.Host.Tables[l.Name]; p.IsUp() || int64(l.Last) > t.Meta.TID { // they have counted its records
				t.Rewind, t.Census = nil, nil
			}
		}
		p.Host.ReplayLogs()
	}
}

func (p *Part) isSuperseded(l TableLog, all []*Part) bool {
	t := p.Host.Tables[l.Name]
	peers := lists.Where(p.sameHistory(all), func(o *Part) bool { return o != p })

	// Two nodes have the same .meta only after a transfer, and the donor's flush has deleted its own binlogs.
	wasTransferred := slices.ContainsFunc(peers, func(o *Part) bool {
		other := o.Host.Tables[l.Name]
		return other != nil && other.Meta != nil && other.Meta.TID == t.Meta.TID && other.Meta.Created == t.Meta.Created
	})

	switch {
	case p.Zeroed(), t.Refused != "":
		return false
	case p.IsUp() && p.loggedSST() && p.Host.wasReplayed(l):
		return true
	case int64(l.Last) <= t.Meta.TID: // a merge leaves such a binlog too, and that one is needed
		isReplayedOnly := p.Host.wasReplayed(l) && len(l.File.Tables) == 1 && p.Host.LastReplay[l.Name].from != t.Meta.TID
		return wasTransferred && (isReplayedOnly || p.predatesHistory(l, all))
	}

	// The founder of a history has such binlogs too, but its first save of the table reaches their end.
	if (wasTransferred || p.WasSavedInHistory(t)) && p.predatesHistory(l, all) {
		return true
	}
	return p.fellBelowReplay(l) || t.reusedTIDsOf(l) || p.outlastedCleanStop(l, peers)
}

// wasReplayed reports whether a binlog was complete before the last start.
func (h *Host) wasReplayed(l TableLog) bool {
	return h.LastReplay[l.Name].files[path.Base(l.File.Path)] == int64(l.Last)
}

// fellBelowReplay reports whether the table has got another .meta since the last start replayed a binlog beyond it.
func (p *Part) fellBelowReplay(l TableLog) bool {
	h := p.Host
	t := h.Tables[l.Name]
	from := h.LastReplay[l.Name].from
	if !h.wasReplayed(l) || from == t.Meta.TID || h.Refusal(l.Name) != "" {
		return false
	}

	// A repair lowers the TID on purpose (LWM051), and the replay itself can save a disk chunk.
	originals := []string{t.Meta.File, h.OutsideTable(t.Meta.File)} // earlier versions left it in the table's directory
	wasRepaired := slices.ContainsFunc(h.Below("."), func(name string) bool {
		original, _, isAside := strings.Cut(name, analyze.Aside)
		return isAside && original != "" && slices.Contains(originals, original)
	})
	wasFlushed := from < t.Meta.TID && t.RAM >= 0
	return !wasRepaired && (wasFlushed || p.IsJoiner() && p.TookSST())
}

// reusedTIDsOf reports whether a later binlog continues the table from a lower TID than l has reached.
func (t *Table) reusedTIDsOf(l TableLog) bool {
	return slices.ContainsFunc(t.Logs[slices.Index(t.Logs, l)+1:], func(later TableLog) bool {
		return later.File.Listed && later.First <= l.Last && int64(later.First) == t.Meta.TID+1
	})
}

// outlastedCleanStop reports whether a binlog goes beyond the table of a peer that was shut down at the same seqno or
// later, although the node has saved its own table. Only a history that began on other tables can explain that.
func (p *Part) outlastedCleanStop(l TableLog, peers []*Part) bool {
	t := p.Host.Tables[l.Name]
	wasSaved := p.Clean() && int64(l.First) != t.Meta.TID+1 && p.WasSavedInHistory(t)
	return wasSaved && beganOnTables(peers) && slices.ContainsFunc(peers, func(o *Part) bool {
		other := o.Host.Tables[l.Name]
		if other == nil || !other.Known || !o.Clean() {
			return false
		}
		return o.State.Seqno >= p.State.Seqno && t.Meta.TID <= other.Meta.TID && other.Whole < int64(l.Last)
	})
}

// predatesHistory reports whether a binlog was written before the node's present history began.
func (p *Part) predatesHistory(l TableLog, all []*Part) bool {
	seqno, hasSeqno := p.Exact(false)
	continuesTable := int64(l.First) == p.Host.Tables[l.Name].Meta.TID+1
	return slices.ContainsFunc(all, func(o *Part) bool {
		if o.Name != p.Name || !IsYounger(p.HistoryUUID(), o.HistoryUUID()) {
			return false
		}

		// A client that repeats its lost writes can give the first records of both histories the same content.
		equal, different := l.compareWith(o.Host)
		mayBeRepeated := continuesTable && (!hasSeqno || equal <= seqno)
		return equal > 0 && different == 0 && !mayBeRepeated
	})
}

func (p *Part) WasSavedInHistory(t *Table) bool {
	created, isDated := CreationTime(p.HistoryUUID())
	saved, err := time.Parse("2006-01-02T15:04:05", t.Meta.Created)
	return isDated && err == nil && saved.After(created)
}

// canRestoreOverwrittenTables reports whether the binlogs of a stopped node are the last copy of transactions, and
// continue tables that no client has changed since the SST. Their replay then undoes the loss.
func (p *Part) canRestoreOverwrittenTables(logs []TableLog, all []*Part) bool {
	mayBeWritten := func(o *Part) bool { seqno, isExact := o.Exact(false); return !isExact || seqno > 0 || o.IsUp() }
	leavesGap := func(l TableLog) bool { t := p.Host.Tables[l.Name]; return int64(t.Logs[0].First) > t.Meta.TID+1 }
	if slices.ContainsFunc(p.sameHistory(all), mayBeWritten) || slices.ContainsFunc(logs, leavesGap) {
		return false
	}

	return slices.ContainsFunc(logs, func(l TableLog) bool {
		hasCopy := func(o *Part) bool { return p.HasCopyOn(o, l) }
		return int64(l.Last) > p.Host.Tables[l.Name].Meta.TID && !slices.ContainsFunc(all, hasCopy)
	})
}

// HasCopyOn reports whether a node has stayed in the history that wrote a superseded binlog, and has reached its end.
func (p *Part) HasCopyOn(o *Part, l TableLog) bool {
	equal, different := l.compareWith(o.Host)
	isOfItsHistory := different == 0 && (equal > 0 || IsYounger(p.HistoryUUID(), o.HistoryUUID()))
	hasStayed := o.Name == p.Name && !o.Zeroed() && o.HistoryUUID() != p.HistoryUUID()
	return hasStayed && isOfItsHistory && o.Host.Held(l.Name) >= int64(l.Last)
}

// compareWith counts the records of a binlog for whose TIDs another host has equal and different ones.
func (l TableLog) compareWith(other *Host) (equal, different int64) {
	digests := other.Digests(l.Name)
	for tid, digest := range l.Digests.All {
		if theirs, ok := digests[tid]; ok && theirs == digest {
			equal++
		} else if ok {
			different++
		}
	}
	return equal, different
}

func (l TableLog) SharesRecordWith(other *Host) bool {
	equal, _ := l.compareWith(other)
	return equal > 0
}

// SupersededLogs returns the binlogs of a table that predate an SST.
func (h *Host) SupersededLogs(name string) []TableLog {
	if t := h.Tables[name]; t != nil {
		return lists.Where(t.Logs, func(l TableLog) bool { return l.File.Superseded[name] })
	}
	return nil
}

// HasSupersededLogs reports whether a binlog shows what a joiner had before its SST. LWM052 compares that.
func (p *Part) HasSupersededLogs() bool {
	return slices.ContainsFunc(p.Stored, func(name string) bool { return len(p.Host.SupersededLogs(name)) > 0 })
}

// StaleLogs returns the superseded binlogs that a start would replay onto one of the tables.
func (h *Host) StaleLogs(tables []string) []*LogFile {
	return lists.Where(h.Logs, func(l *LogFile) bool {
		return slices.ContainsFunc(l.Tables, func(x manticore.LogTable) bool {
			return l.Superseded[x.Name] && slices.Contains(tables, x.Name) && int64(x.Last) > h.Tables[x.Name].Meta.TID
		})
	})
}

// CanSetAside reports whether a stale binlog has no other records, and no stop will rewrite the list that names it.
func (h *Host) CanSetAside(l *LogFile) bool {
	isNeeded := func(x manticore.LogTable) bool { return x.Transactions > 0 && !l.Superseded[x.Name] }
	return !h.Node.Observed.Running && !slices.ContainsFunc(l.Tables, isNeeded)
}
