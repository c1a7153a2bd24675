package manticore

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// TIDs compare two histories only if the younger one began on tables of the older one. Its first node may instead have come from an
// even older history, or from one in between, and no file names that. This file weighs the evidence.

// inHistory returns the ranked members that have a state UUID.
func (r *roster) inHistory(uuid string) []*member {
	return lists.Where(r.counted(), func(m *member) bool { return m.UUID == uuid })
}

// hadAllHosts reports whether every host has been in the member's history, so that none can have brought tables from before it.
func (r *roster) hadAllHosts(m *member) bool {
	hosts := max(len(r.members), len(m.Entry.Nodes))
	if m.View != nil && len(m.View.Members) >= hosts {
		return true
	}

	// The tables have no transactions from before it.
	if _, hasSeqno := m.lastSeqno(); hasSeqno && !m.young() {
		return true
	}

	// All but its first node have asked for its tables.
	if len(lists.Where(r.members, func(o *member) bool { return o.Host.hasRequestedSST(m.UUID) })) >= hosts-1 {
		return true
	}
	return len(lists.Where(r.members, func(o *member) bool { return o.wasInHistoryOf(m) })) >= hosts
}

// wasInHistoryOf reports whether a member has records of the history of old, or was in a cluster while old was.
func (m *member) wasInHistoryOf(old *member) bool {
	if m.UUID == old.UUID || sharePast(m, old) {
		return true
	}
	created, isDated := creationTime(old.UUID)
	if !isDated {
		return false
	}

	// After a crash, gvwstate.dat keeps the ID of the process that created the state UUID a moment after it.
	if m.View != nil {
		if at, ok := m.View.MyUUID.Time(); ok && created.Sub(at).Abs() < time.Second {
			return true
		}
	}

	_, closedSince := old.loggedStarts()
	return m.arrival != nil && slices.ContainsFunc(m.Host.runs()[:m.arrival.firstTry], func(r serverRun) bool {
		reachesHistory := r.lastTime().After(created.Add(m.arrival.utcOffset))
		return reachesHistory && !r.logged(m.isJoinFailure) && (closedSince.IsZero() || r.start().Before(closedSince))
	})
}

// allSavedTables reports whether old was stopped cleanly, and each of its tables passes a comparison with the saved one of m.
func allSavedTables(m, old *member, passes func(t, ofOld *table) bool) bool {
	return old.clean() && len(old.Tables) > 0 && !slices.ContainsFunc(old.Tables, func(name string) bool {
		_, isKnown := m.tid(name)
		_, isOldKnown := old.tid(name)
		return !isKnown || !isOldKnown || !passes(m.Host.Tables[name], old.Host.Tables[name])
	})
}

// isSavedAlike compares sizes too, because two histories can reach the same TID.
func isSavedAlike(a, b *table) bool {
	return a.Meta.TID == b.Meta.TID && a.Meta.Documents == b.Meta.Documents && a.Meta.Bytes == b.Meta.Bytes && a.RAM == b.RAM
}

func isSavedEarlier(a, b *table) bool {
	return isSavedAlike(a, b) || a.Meta.Created != "" && a.Meta.Created < b.Meta.Created
}

// succeeds reports whether the founder of m's history has been in that of old, and nothing hints at a third one since.
func (r *roster) succeeds(m, old *member) bool {
	if !isYounger(m.UUID, old.UUID) || old.Entry == nil || !r.hadAllHosts(old) {
		return false
	}
	return !slices.ContainsFunc(r.inHistory(m.UUID), func(o *member) bool { return o.mayHaveRunBetween(old) })
}

// descends reports whether the history of m began directly on tables of the history of old.
func (r *roster) descends(m, old *member) bool {
	if !isYounger(m.UUID, old.UUID) || m.Entry == nil || old.Entry == nil {
		return false
	}
	if allSavedTables(m, old, isSavedAlike) {
		return true
	}

	if !r.succeeds(m, old) {
		return false
	}
	history := r.inHistory(m.UUID)

	// Complete logs would have shown a history in between.
	areLogged := !slices.ContainsFunc(history, func(o *member) bool { joined, _ := o.loggedStarts(); return len(joined) < 2 })
	if areLogged && old.failedToJoin() {
		return true
	}
	return allSavedTables(m, old, isSavedEarlier) || slices.ContainsFunc(history, func(o *member) bool {
		cameFromOld := func(x overwrite) bool { return x.isLogged() && x.oldUUID == old.UUID && x.newUUID == m.UUID }
		return sharePast(o, old) || slices.ContainsFunc(o.Host.overwrites(), cameFromOld)
	})
}

// beganAfterAlter reports whether the history of m began on tables from after an ALTER CLUSTER that old has missed. That may have replaced
// a table, so TIDs do not order them. A node that was the last of its history has missed nothing, and a written history may have its own ALTER.
func (r *roster) beganAfterAlter(m, old *member) bool {
	hasLaterEpoch := m.Entry != nil && old.Entry != nil && old.Entry.Epoch > 0 && m.Entry.Epoch > old.Entry.Epoch
	return hasLaterEpoch && !old.ledAlone() && r.isUnwritten(m) && r.descends(m, old)
}

// haveCommonParent reports whether two histories began on tables of a third, as when hosts boot together.
func (r *roster) haveCommonParent(a, b *member) bool {
	return a.UUID != b.UUID && slices.ContainsFunc(r.counted(), func(old *member) bool { return r.descends(a, old) && r.descends(b, old) })
}

// mayHaveRunBetween reports whether the member's log shows a run after the history of old that may have been in a third one.
func (m *member) mayHaveRunBetween(old *member) bool {
	overwrites := lists.Where(m.Host.overwrites(), func(o overwrite) bool { return o.hasLoggedUUIDs })
	if m.Host.hasRequestedSST(m.UUID) && len(overwrites) > 0 {
		last := overwrites[len(overwrites)-1]
		return isYounger(last.oldUUID, old.UUID) || last.newUUID != m.UUID && isYounger(last.newUUID, old.UUID)
	}

	// The first node of a history logs no UUID.
	_, closedSince := old.loggedStarts()
	joined, _ := m.loggedStarts()
	if a := m.arrival; a != nil { // restarts within its present history do not count
		joined = lists.Where(joined, func(at time.Time) bool { return !at.After(m.Host.runs()[a.run].start()) })
	}
	return !closedSince.IsZero() && len(lists.Where(joined, closedSince.Before)) > 1
}

// isUnwritten reports whether the member runs in a history that began on existing tables, and has no write set yet.
func (r *roster) isUnwritten(m *member) bool {
	if seqno, isExact := m.exact(false); isExact {
		return m.isUp() && seqno == 0
	}

	// The cache of a joiner can still have write sets of its earlier history.
	return slices.ContainsFunc(r.inHistory(m.UUID), func(o *member) bool {
		written, isKnown := r.since(o)
		isEmpty := o.Cache != nil && o.Cache.lastOwn() == 0 && isKnown && written == 0
		return isEmpty && o.isUp() && (o == m || runTogether(o.part, m.part))
	})
}

// inheritedSeqno returns the seqno of the history of old up to which it, or the history of m, has all write sets.
func (k *ranking) inheritedSeqno(m, old *member) (seqno int64, ok bool) {
	seqno, ok, _ = k.seqno(old)
	if !ok && old.hasOutlivedCrash() {
		seqno, ok = old.Memory.Seqno, true
	}

	// The position of a node that a plan gives up needs a second witness, unless its tables account for every write set.
	oldSum, hasSum := old.sum()
	isCached := old.Cache != nil && old.Cache.lastOwn() >= seqno
	isCounted := old.Entry != nil && oldSum+old.Entry.Epoch-1 >= seqno
	ok = ok && (isCached || isCounted || !slices.Contains(k.maxima, m))

	// Each further transaction was a write set, unless an ALTER CLUSTER has replaced the table.
	written, isKnown := k.since(m)
	sum, _ := m.sum()
	if isKnown && hasSum && k.descends(m, old) && m.Entry.Epoch == old.Entry.Epoch {
		seqno += max(0, sum-written-oldSum)
	}
	return seqno, ok
}

// isOrderShown reports whether more than counters show that upper has all writes of a member of another history.
func (c *comparison) isOrderShown(lower, upper *member) bool {
	follows := func(m, old *member) bool { return c.succeeds(m, old) || c.descends(m, old) }
	areSiblings := slices.ContainsFunc(c.counted(), func(old *member) bool { return follows(lower, old) && follows(upper, old) })
	hasContent := c.isPrefix(lower, upper) || c.shareSide(lower, upper)
	isLinked := hasContent || follows(lower, upper) || follows(upper, lower) || areSiblings
	return isLinked && !c.haveOtherDocuments(lower, upper)
}

// haveOtherDocuments reports whether two members have equal TIDs and different numbers of documents, although no start
// is known to have skipped transactions. In different histories, they then have different writes.
func (r *roster) haveOtherDocuments(a, b *member) bool {
	if !sameTIDs(a, b) || len(r.doubtfulStarts(a))+len(r.doubtfulStarts(b)) > 0 {
		return false
	}
	return slices.ContainsFunc(a.Tables, func(name string) bool {
		x, y := a.intactDocuments(name), b.intactDocuments(name)
		return x != nil && y != nil && *x != *y
	})
}

// intactDocuments counts the documents of a table whose own files show no loss, and is nil for others.
func (m *member) intactDocuments(name string) *int64 {
	t := m.Host.Tables[name]
	isLoaded := t != nil && t.Refused == "" && t.Known
	if !isLoaded || m.Host.BinlogOff || m.Host.BinlogAway || m.tableDefect(t) != nil {
		return nil
	}
	return m.Host.recoverableDocuments(t)
}
