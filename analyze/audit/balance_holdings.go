package audit

import "slices"

// holdingRanges returns what a node has, or is proven to have had, outside of its numbered log.
func (r *result) holdingRanges(n *Node) (ranges []Range) {
	for i := range n.Holdings {
		h := &n.Holdings[i]
		x := Range{Source: h.Source, Name: h.Name, First: h.First, Last: h.Last, Writes: h.Writes, IsSetAside: h.Directory != "" || h.WasRenamed}
		if h.First == 0 && h.Source != Dump {
			x.Term = h.Term
		}

		switch {
		case h.Source == Gap:
			ranges = append(ranges, r.gapRanges(n, h, x)...)
			continue
		case r.plan.Origin.has(n, h):
			ranges = append(ranges, r.appliedRanges(x)...)
			continue
		case h.IsSettled, h.Source == Sibling && r.servesAsCluster():
			x.Fate, x.Reason = Superseded, givenUp
		case h.IsRedundant, r.hasRowsOf(h.Directory):
			x.Fate, x.Reason = Superseded, sameRows
		case h.Source == Cache:
			x = r.withFateOfCache(n, x)
		case h.Source == StateFile:
			if slices.ContainsFunc(r.Nodes, func(peer *Node) bool { return peer.History == h.History }) || r.base.IsRunning {
				continue // the tables of that node stand for it
			}
			x.Fate, x.Reason = Unread, OnlyInStateFile
		case h.Source == Dump:
			x.Fate, x.Reason = r.fateOfDump(n, h)
		case h.Source == Leftover:
			x.Fate, x.Reason = r.fateOfLeftover(n, h)
		default:
			x = r.withFateOfEntries(n, h, x)
		}
		ranges = append(ranges, x)
	}

	if o := r.plan.Origin; o != nil && o.HasGaps && n == r.base {
		ranges = append(ranges, Range{Source: Gap, Fate: Unread, Reason: inNoFile})
	}
	return ranges
}

// servesAsCluster reports whether several voters keep running. They have accepted the loss of what their recovery has set aside.
func (r *result) servesAsCluster() bool {
	return r.keepsRunning() && len(r.base.lastView().voters()) > 1
}

// appliedRanges is for a holding that the plan makes its data of.
func (r *result) appliedRanges(x Range) []Range {
	x.Fate = Kept
	through := r.plan.Origin.Through
	if through == 0 || x.Last <= through {
		return []Range{x}
	}

	rest := x
	rest.First, rest.Writes, rest.Fate, rest.Reason = max(x.First, through+1), 0, Lost, afterEnd
	if x.First > through {
		return []Range{rest}
	}
	x.Last, x.Writes = through, 0
	return []Range{x, rest}
}

// hasRowsOf reports whether all rows of another directory of a single server were found in the one that the plan continues from.
func (r *result) hasRowsOf(directory string) bool {
	if r.origin != nil && r.origin.Source == Sibling {
		return slices.Contains(r.origin.HasRowsOf, directory)
	}
	return slices.Contains(r.base.HasRowsOf, directory)
}

// gapRanges returns the part of a gap that the result does not bridge with a snapshot or with the entries of another node.
func (r *result) gapRanges(n *Node, h *Holding, x Range) []Range {
	x.First = max(x.First, r.end+1)
	isInLogOf := func(peer *Node) bool { // that log has a range of its own
		entries, _ := peer.between(x.First-1, x.Last)
		return entries == x.Last-x.First+1
	}
	if x.First > x.Last || r.base.IsRunning && n != r.base || slices.ContainsFunc(r.Nodes, isInLogOf) {
		return nil
	}

	x.Fate, x.Reason = Lost, inNoFile
	if h.IsDoubtful || r.mayBeInOrigin(n, x.First) {
		x.Fate = Unread
	}
	if h.IsDoubtful && h.First == h.Last {
		x.Reason = MayBeMisnamed
	}
	if r.isOutvoted(n, max(n.Term, n.end().Term)) {
		x.Fate, x.Reason = Superseded, outvoted
	}
	return []Range{x}
}

// fateOfDump compares the ids of a dump with those of the result.
func (r *result) fateOfDump(holder *Node, h *Holding) (Fate, Reason) {
	switch {
	case r.precedesOrigin(h):
		return Superseded, olderState
	case h.WasDropped && !r.keepsRunning(): // its ids may be lower by now
		return Lost, bypassed
	}

	isAhead := false
	for _, n := range r.Nodes {
		p, isCompared := h.placeIn(n)
		if !isCompared || r.relations[n].fork > 0 {
			continue
		}
		if p.Later == 0 && (p.Index <= r.end || r.haveNoData(n, r.end+1, p.Index)) {
			return Superseded, olderState
		}
		isAhead = isAhead || p.Later > 0 && p.Index >= r.end
	}

	hasWholeLog := len(holder.Witnesses) > 0 && !slices.ContainsFunc(holder.Holdings, func(x Holding) bool { return x.Source == Gap || x.Source == OpenSegment })
	switch {
	case r.keepsRunning():
		return Superseded, olderState
	case isAhead && r.origin == nil:
		return Lost, higherIDs
	case !isAhead && h.Term > 0 && r.isOutvoted(holder, h.Term):
		return Superseded, olderState
	case h.IsDoubtful && hasWholeLog && holder == r.base && len(r.Nodes) == 1: // it was the only witness of the end of that log
		return Unread, IncompleteDump
	case len(h.Places) == 0 && hasWholeLog: // it is too large, empty or damaged
		return Superseded, copyOfLog
	}
	return Unread, notCompared
}

// precedesOrigin reports whether the result is made of a dump that has all of another one. With equal ids, either can have later updates.
func (r *result) precedesOrigin(h *Holding) bool {
	o := r.plan.Origin
	if o == nil {
		return false
	}
	return slices.ContainsFunc(h.Places, func(p Place) bool {
		isOrigin := p.Dump != "" && p.Node == o.Node && (p.Dump == o.Name || slices.Contains(o.Files, p.Dump))
		return isOrigin && (p.IsEqual || p.Lacks && p.Later == 0)
	})
}

// rangesAfterDump returns the entries that may have followed the dump which a plan installs. The logs lack those before it, so they
// do not show where the history ends. Only the last stops of enough voters do.
func (r *result) rangesAfterDump() []Range {
	if r.origin == nil || r.origin.Source != Dump || r.plan.Origin.IsContinued {
		return nil
	}

	voters := r.base.lastView().voters()
	stopped := 0
	for _, n := range r.Nodes {
		hasStoppedBefore := slices.ContainsFunc(n.Holdings, func(h Holding) bool {
			isOrigin := n.Name == r.plan.Origin.Node && h.Name == r.origin.Name
			return h.IsOfLastStop && (isOrigin || r.precedesOrigin(&h))
		})
		if hasStoppedBefore && (len(voters) < 2 || slices.Contains(voters, n.ID)) {
			stopped++
		}
	}

	if total := max(len(voters), 1); total-stopped < majority(total) {
		return nil
	}
	return []Range{{Nodes: []string{r.plan.Origin.Node}, Source: Gap, Name: r.origin.Name, Fate: Unread, Reason: AfterDump}}
}

// fateOfLeftover is for a directory of which only the position was read. Whether an earlier recovery has settled it, the plan's condition says.
func (r *result) fateOfLeftover(n *Node, h *Holding) (Fate, Reason) {
	isOrdered := h.History == r.base.History && h.Last > 0 && r.hasEnd
	switch {
	case isOrdered && h.Last <= r.end && h.Term == 0: // in a log with terms, the discarded side of a fork can end before the kept one
		return Superseded, olderState
	case !slices.Contains(r.plan.Conditions, n.Name):
		return Superseded, givenUp
	case isOrdered && h.Last > r.end:
		return Lost, afterEnd
	}
	return Unread, notCompared
}

// withFateOfEntries is for entries whose file does not prove their place. It leaves in the range only those that the result lacks, if any.
func (r *result) withFateOfEntries(n *Node, h *Holding, x Range) Range {
	lacking, isPlaced := r.lackingWrites(h)
	switch {
	case h.Writes == 0 && !h.WasDropped && h.Source != Sibling:
		x.Fate, x.Reason = Superseded, noData
	case r.loadsUnproven(n, h):
		x.Fate, x.Reason = Unread, malformed
	case isPlaced && lacking == 0 && !h.WasDropped:
		x.Fate = Kept
	case r.isOutvoted(n, h.Term):
		x.Fate, x.Reason = Superseded, outvoted
	case r.wasTruncated(h):
		x.Fate, x.Reason = Superseded, truncated
	case r.plan.Origin != nil && r.plan.Origin.LacksFiles:
		x.Fate, x.Reason = Unread, notInBundle
	case h.WasDropped:
		x.Fate, x.Reason = Lost, dropped
	case r.base.IsRunning && n != r.base:
		x.Fate, x.Reason = Kept, baseRuns
	case isPlaced:
		x.Fate, x.Reason, x.Writes = Lost, afterEnd, lacking
	case h.Last > 0 && h.Last <= r.end && !r.hasEntriesAt(h):
		x.Fate, x.Reason = Superseded, olderState
	case h.Last > 0 && h.Last <= r.end:
		x.Fate, x.Reason = Lost, otherEntries
	case h.Term > r.highestTerm(), h.Last > r.end && r.plan.Origin == nil, r.countsLossOf(n):
		x.Fate, x.Reason = Lost, afterEnd
	default:
		x.Fate, x.Reason = Unread, notPlaced
	}
	return x
}

// loadsUnproven reports whether the plan keeps an open segment of its base in the place of a missing one.
func (r *result) loadsUnproven(n *Node, h *Holding) bool {
	isOfBase := h.Source == OpenSegment && n == r.base && r.plan.Origin == nil
	return isOfBase && n.end().Index < h.LastWrite && h.LastWrite <= r.endAfterPlan(n)
}

// wasTruncated reports whether a leader has had the end of a segment removed, which it does only to entries that were not committed.
// The next entry would then be in no log of the cluster, and a sole voter never truncates.
func (r *result) wasTruncated(h *Holding) bool {
	isShared := func(p Place) bool { return p.Index > h.CutAt }
	return h.CutAt > 0 && len(r.base.lastView().voters()) > 1 && !slices.ContainsFunc(h.Places, isShared)
}

// lackingWrites counts the writes of a holding after the last one that the result has. isPlaced is false if no kept log has any of them.
func (r *result) lackingWrites(h *Holding) (lacking uint64, isPlaced bool) {
	for _, n := range r.logs {
		p, ok := h.placeIn(n)
		if fork := r.relations[n].fork; !ok || fork > 0 && fork <= p.Index {
			continue
		}

		_, afterEnd := n.between(r.end, p.Index)
		if count := min(h.Writes, p.Later+afterEnd); !isPlaced || count < lacking {
			lacking, isPlaced = count, true
		}
	}
	return lacking, isPlaced
}

// hasEntriesAt reports whether the log of the base has an entry at the last write of a holding. Its content is then another.
func (r *result) hasEntriesAt(h *Holding) bool {
	index := h.Last
	if h.Source == Sibling {
		index = h.LastWrite
	}
	_, has := r.base.runAt(index)
	return has
}

// highestTerm returns a term that no entry of the result exceeds.
func (r *result) highestTerm() (term uint64) {
	if r.origin != nil {
		return r.origin.Term
	}
	for _, n := range r.logs {
		term = max(term, n.end().Term)
	}
	return term
}

// termRanges returns the terms that the members have stored, and of which no file has an entry.
// A leader of such a term may have committed entries, if a majority lacks the ends of its logs.
func (r *result) termRanges() []Range {
	voters := r.base.lastView().voters()
	if !r.IsRaft || len(voters) < 2 || r.base.IsRunning {
		return nil
	}

	logged := r.highestLoggedTerm()
	x := Range{Source: StoredTerm, Fate: Superseded, Reason: noMajority}

	// The member that stops first misses the handover. If none has, a copy or an edit may have set the times of the files.
	trustsTimes := slices.ContainsFunc(r.Nodes, func(n *Node) bool { return slices.Contains(voters, n.ID) && n.Term <= logged })

	lacksOpen := false
	excluded := 0 // the voters that have no part in a commit of those terms
	for _, n := range r.Nodes {
		switch {
		case n.EndsInRecovery: // its term is that of a tool, or of an election that the tool has overruled
			return nil
		case !slices.Contains(voters, n.ID):
		case n.WasClosedLater && trustsTimes:
			excluded++
		case n.Term > logged && (n.MayLackEnd || n.HasBlankEnd):
			lacksOpen = lacksOpen || n.MayLackEnd
			x.Nodes, x.Term = append(x.Nodes, n.Name), max(x.Term, n.Term)
		case n.Term > 0:
			excluded++
		}
	}

	if len(x.Nodes) == 0 {
		return nil
	}

	// The term of a directory that may be an old copy excludes nothing.
	if len(voters)-excluded >= majority(len(voters)) || slices.Contains(r.plan.Conditions, "") {
		x.Fate, x.Reason = Unread, termWithoutLogs
		if lacksOpen {
			x.Reason = NoOpenSegment
		}
	}
	return []Range{x}
}

func (r *result) highestLoggedTerm() (term uint64) {
	for _, n := range r.Nodes {
		for _, w := range n.Witnesses {
			term = max(term, w.Term)
		}
		for _, h := range n.Holdings {
			if h.Source != Dump {
				term = max(term, h.Term)
			}
		}
	}
	return term
}
