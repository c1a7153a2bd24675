package state

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// TIDs compare two histories only if the younger one began on tables of the older one. Its first node may instead have come from an
// even older history, or from one in between, and no file names that. This file weighs the evidence.

// InHistory returns the ranked members that have a state UUID.
func (r *Roster) InHistory(uuid string) []*Member {
	return lists.Where(r.Counted(), func(m *Member) bool { return m.UUID == uuid })
}

// hadAllHosts reports whether every host has been in the member's history, so that none can have brought tables from before it.
func (r *Roster) hadAllHosts(m *Member) bool {
	hosts := max(len(r.Members), len(m.Entry.Nodes))
	if m.View != nil && len(m.View.Members) >= hosts {
		return true
	}

	// The tables have no transactions from before it.
	if _, hasSeqno := m.LastSeqno(); hasSeqno && !m.Young() {
		return true
	}

	// All but its first node have asked for its tables.
	if len(lists.Where(r.Members, func(o *Member) bool { return o.Host.HasRequestedSST(m.UUID) })) >= hosts-1 {
		return true
	}
	return len(lists.Where(r.Members, func(o *Member) bool { return o.wasInHistoryOf(m) })) >= hosts
}

// wasInHistoryOf reports whether a member has records of the history of old, or was in a cluster while old was.
func (m *Member) wasInHistoryOf(old *Member) bool {
	if m.UUID == old.UUID || sharePast(m, old) {
		return true
	}
	created, isDated := ondisk.CreationTime(old.UUID)
	if !isDated {
		return false
	}

	// After a crash, gvwstate.dat keeps the ID of the process that created the state UUID a moment after it.
	if m.View != nil {
		if at, ok := m.View.MyUUID.Time(); ok && created.Sub(at).Abs() < time.Second {
			return true
		}
	}

	_, closedSince := old.LoggedStarts()
	return m.Arrival != nil && slices.ContainsFunc(m.Host.Runs()[:m.Arrival.FirstTry], func(r ondisk.ServerRun) bool {
		reachesHistory := r.LastTime().After(created.Add(m.Arrival.UtcOffset))
		return reachesHistory && !r.Logged(m.IsJoinFailure) && (closedSince.IsZero() || r.Start().Before(closedSince))
	})
}

// allSavedTables reports whether old was stopped cleanly, and each of its tables passes a comparison with the saved one of m.
func allSavedTables(m, old *Member, passes func(t, ofOld *ondisk.Table) bool) bool {
	return old.Clean() && len(old.Tables) > 0 && !slices.ContainsFunc(old.Tables, func(name string) bool {
		_, isKnown := m.TID(name)
		_, isOldKnown := old.TID(name)
		return !isKnown || !isOldKnown || !passes(m.Host.Tables[name], old.Host.Tables[name])
	})
}

// HasTablesOf reports whether a member without a state has saved the same tables as one that was stopped cleanly, and no more.
func (m *Member) HasTablesOf(o *Member) bool {
	return m.Revision() == o.Revision() && SameTIDs(m, o) && allSavedTables(m, o, isSavedAlike)
}

// isSavedAlike compares sizes too, because two histories can reach the same TID.
func isSavedAlike(a, b *ondisk.Table) bool {
	return a.Meta.TID == b.Meta.TID && a.Meta.Documents == b.Meta.Documents && a.Meta.Bytes == b.Meta.Bytes && a.RAM == b.RAM
}

func isSavedEarlier(a, b *ondisk.Table) bool {
	return isSavedAlike(a, b) || a.Meta.Created != "" && a.Meta.Created < b.Meta.Created
}

// succeeds reports whether the founder of m's history has been in that of old, and nothing hints at a third one since.
func (r *Roster) succeeds(m, old *Member) bool {
	if !ondisk.IsYounger(m.UUID, old.UUID) || old.Entry == nil || !r.hadAllHosts(old) {
		return false
	}
	return !slices.ContainsFunc(r.InHistory(m.UUID), func(o *Member) bool { return o.mayHaveRunBetween(old) })
}

// Descends reports whether the history of m began directly on tables of the history of old.
func (r *Roster) Descends(m, old *Member) bool {
	if !ondisk.IsYounger(m.UUID, old.UUID) || m.Entry == nil || old.Entry == nil {
		return false
	}
	if allSavedTables(m, old, isSavedAlike) {
		return true
	}

	if !r.succeeds(m, old) {
		return false
	}
	history := r.InHistory(m.UUID)

	// Complete logs would have shown a history in between.
	areLogged := !slices.ContainsFunc(history, func(o *Member) bool { joined, _ := o.LoggedStarts(); return len(joined) < 2 })
	if areLogged && old.FailedToJoin() {
		return true
	}
	return allSavedTables(m, old, isSavedEarlier) || slices.ContainsFunc(history, func(o *Member) bool {
		cameFromOld := func(x ondisk.Overwrite) bool { return x.IsLogged() && x.OldUUID == old.UUID && x.NewUUID == m.UUID }
		return sharePast(o, old) || slices.ContainsFunc(o.Host.Overwrites(), cameFromOld)
	})
}

// beganAfterAlter reports whether the history of m began on tables from after an ALTER CLUSTER that old has missed. That may have replaced
// a table, so TIDs do not order them. A node that was the last of its history has missed nothing, and a written history may have its own ALTER.
func (r *Roster) beganAfterAlter(m, old *Member) bool {
	own, earlier := m.Revision(), old.Revision()
	hasLaterEpoch := earlier.Epoch > 0 && own.Epoch > earlier.Epoch
	hasLaterFiles := haveOtherFiles(m, old) && own.FilesSeqno > max(earlier.FilesSeqno, old.reached()) && (old.hasInheritedFiles() || old.hasFirstTables())
	hasLaterTables := hasLaterEpoch || hasLaterFiles
	return hasLaterTables && !old.LedAlone() && r.IsUnwritten(m) && r.Descends(m, old)
}

// HaveCommonParent reports whether two histories began on tables of a third, as when hosts boot together.
func (r *Roster) HaveCommonParent(a, b *Member) bool {
	return a.UUID != b.UUID && slices.ContainsFunc(r.Counted(), func(old *Member) bool { return r.Descends(a, old) && r.Descends(b, old) })
}

// mayHaveRunBetween reports whether the member's log shows a run after the history of old that may have been in a third one.
func (m *Member) mayHaveRunBetween(old *Member) bool {
	overwrites := lists.Where(m.Host.Overwrites(), func(o ondisk.Overwrite) bool { return o.HasLoggedUUIDs })
	if m.Host.HasRequestedSST(m.UUID) && len(overwrites) > 0 {
		last := overwrites[len(overwrites)-1]
		return ondisk.IsYounger(last.OldUUID, old.UUID) || last.NewUUID != m.UUID && ondisk.IsYounger(last.NewUUID, old.UUID)
	}

	// The first node of a history logs no UUID.
	_, closedSince := old.LoggedStarts()
	joined, _ := m.LoggedStarts()
	if a := m.Arrival; a != nil { // restarts within its present history do not count
		joined = lists.Where(joined, func(at time.Time) bool { return !at.After(m.Host.Runs()[a.Run].Start()) })
	}
	return !closedSince.IsZero() && len(lists.Where(joined, closedSince.Before)) > 1
}

// IsUnwritten reports whether the member runs in a history that began on existing tables, and has no write set yet.
func (r *Roster) IsUnwritten(m *Member) bool {
	if seqno, isExact := m.Exact(false); isExact {
		return m.IsUp() && seqno == 0
	}

	// The cache of a joiner can still have write sets of its earlier history.
	return slices.ContainsFunc(r.InHistory(m.UUID), func(o *Member) bool {
		written, isKnown := r.since(o)
		isEmpty := o.Cache != nil && o.Cache.LastOwn() == 0 && isKnown && written == 0
		return isEmpty && o.IsUp() && (o == m || ondisk.RunTogether(o.Part, m.Part))
	})
}

// InheritedSeqno returns the seqno of the history of old up to which it, or the history of m, has all write sets.
func (k *Ranking) InheritedSeqno(m, old *Member) (seqno int64, ok bool) {
	seqno, ok, _ = k.Seqno(old)
	if !ok && old.HasOutlivedCrash() {
		seqno, ok = old.Memory.Seqno, true
	}

	// The position of a node that a plan gives up needs a second witness, unless its tables account for every write set.
	oldSum, hasSum := old.Sum()
	isCached := old.Cache != nil && old.Cache.LastOwn() >= seqno
	isCounted := old.Entry != nil && oldSum+old.Entry.Epoch-1 >= seqno
	ok = ok && (isCached || isCounted || !slices.Contains(k.Maxima, m))

	// Each further transaction was a write set, unless an ALTER CLUSTER has replaced the table.
	written, isKnown := k.since(m)
	sum, _ := m.Sum()
	if isKnown && hasSum && k.Descends(m, old) && m.Revision() == old.Revision() {
		seqno += max(0, sum-written-oldSum)
	}
	return seqno, ok
}

// isOrderShown reports whether more than counters show that upper has all writes of a member of another history.
func (c *comparison) isOrderShown(lower, upper *Member) bool {
	follows := func(m, old *Member) bool { return c.succeeds(m, old) || c.Descends(m, old) }
	areSiblings := slices.ContainsFunc(c.Counted(), func(old *Member) bool { return follows(lower, old) && follows(upper, old) })
	hasContent := c.IsPrefix(lower, upper) || c.ShareSide(lower, upper)
	isLinked := hasContent || follows(lower, upper) || follows(upper, lower) || areSiblings
	return isLinked && !c.haveOtherDocuments(lower, upper)
}

// haveOtherDocuments reports whether two members have equal TIDs and different numbers of documents, although no start
// is known to have skipped transactions. In different histories, they then have different writes.
func (r *Roster) haveOtherDocuments(a, b *Member) bool {
	if !SameTIDs(a, b) || len(r.DoubtfulStarts(a))+len(r.DoubtfulStarts(b)) > 0 {
		return false
	}
	return slices.ContainsFunc(a.Tables, func(name string) bool {
		x, y := a.IntactDocuments(name), b.IntactDocuments(name)
		return x != nil && y != nil && *x != *y
	})
}

// IntactDocuments counts the documents of a table whose own files show no loss, and is nil for others.
func (m *Member) IntactDocuments(name string) *int64 {
	t := m.Host.Tables[name]
	isLoaded := t != nil && t.Refused == "" && t.Known
	if !isLoaded || m.Host.BinlogOff || m.Host.BinlogAway || m.TableDefect(t) != nil {
		return nil
	}
	return m.Host.RecoverableDocuments(t)
}
