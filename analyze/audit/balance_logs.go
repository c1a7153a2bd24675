package audit

import "slices"

// A result is the data with which a plan continues, as far as the ledger shows it.
type result struct {
	*audit
	// end is the last entry of the base's history that it has for certain, and term is at most the term of that entry.
	end, term uint64
	// hasEnd is false if nothing numbers the data of the base, as after a crash of Manticore.
	hasEnd bool
	// logs are the nodes whose numbered logs it consists of.
	logs []*Node
	// origin is the holding that it is made of, nil if it continues a log.
	origin *Holding

	relations map[*Node]relation
}

// A relation is what a pass over the log and the tables of a node shows about it and the base.
type relation struct {
	fork     uint64 // the first index with another entry, 0 if there is none
	rejoined uint64 // see rejoinedAt

	hasEqualRows    bool
	hasNoOwnCommits bool // in the Manticore tables of another history
}

func (a *audit) result() *result {
	r := &result{audit: a, end: a.keptEnd(), hasEnd: len(a.base.Witnesses) > 0 || a.IsRaft, logs: []*Node{a.base}}
	r.relations = map[*Node]relation{}
	for _, n := range a.Nodes {
		if n != a.base && a.staysInElection(n) {
			r.logs = append(r.logs, n)
		}

		fork, _ := a.differingWrites(n)
		r.relations[n] = relation{
			fork: fork, rejoined: r.rejoinedAt(n, fork), hasEqualRows: a.hasEqualRows(n), hasNoOwnCommits: n.hasTIDs() && !a.hasOwnCommits(n),
		}
	}

	if o := a.plan.Origin; o != nil {
		if holder := a.node(o.Node); holder != nil {
			r.origin = holder.holding(o.Source, o.Name)
		}
		if !o.IsContinued {
			r.end, r.logs = max(o.Index, r.reachOfOrigin()), a.Nodes
		}
	}

	for _, n := range r.logs {
		r.term = max(r.term, r.keptTerm(n))
	}
	return r
}

// reachOfOrigin returns the last entry of a numbered log that the origin is shown to have.
func (r *result) reachOfOrigin() (reach uint64) {
	if r.origin == nil {
		return 0
	}
	for _, p := range r.origin.Places {
		// With equal ids, a log may still have later updates.
		if p.Dump == "" && (r.origin.Source != Dump || p.Later > 0 && !p.Lacks) {
			reach = max(reach, p.Index)
		}
	}
	return reach
}

// keptTerm returns the highest term that the result is shown to have of a node's log.
func (r *result) keptTerm(n *Node) (term uint64) {
	if r.relations[n].fork > 0 {
		return 0
	}

	// The entries of a malformed log are not at their own indexes, so they do not stand for those before them.
	end := r.end
	if n.MalformedFrom > 0 {
		end = min(end, n.MalformedFrom-1)
	}
	for _, w := range n.Witnesses {
		if w.Index <= end {
			term = max(term, w.Term)
		}
	}
	for _, run := range n.Log {
		if run.First <= end {
			term = max(term, run.Term)
		}
	}
	return term
}

// stateRanges returns what a node's snapshot or tables have, and what they may have beyond that.
func (r *result) stateRanges(n *Node) (ranges []Range) {
	var covered uint64
	for _, w := range n.Witnesses {
		if w.Index <= covered || w.Source == RaftLog && len(n.Log) > 0 {
			continue
		}
		ranges = append(ranges, r.split(n, Range{Source: w.Source, First: covered + 1, Last: w.Index})...)
		covered = w.Index
	}

	// No node commits what it has not received.
	reach := n.MayReach
	if len(n.Log) > 0 && n.Log[len(n.Log)-1].Last >= covered {
		reach = min(reach, n.Log[len(n.Log)-1].Last)
	}

	// The server of the base keeps whatever it recovers.
	first := max(covered, r.end) + 1
	if n != r.base && reach >= first && n.History == r.base.History {
		x := Range{Source: Engine, First: first, Last: reach, Fate: Unread, Reason: endNotProven}
		if fate, reason := r.fateAfterEnd(n, x.First, x.Last); fate != Lost {
			x.Fate, x.Reason = fate, reason
		}
		ranges = append(ranges, x)
	}
	return ranges
}

// logRanges returns the entries of a node's numbered log or gcache.
func (r *result) logRanges(n *Node) (ranges []Range) {
	source := Cache
	if r.IsRaft {
		source = RaftLog
	}

	unapplied := r.firstUnapplied(n)
	doubted := r.firstDoubtedReceipt(n)
	for _, run := range n.Log {
		x := Range{Source: source, First: run.First, Last: run.Last, Writes: run.Writes}
		switch {
		case unapplied > 0 && run.Last >= unapplied:
			ranges = append(ranges, r.unappliedRanges(n, x, unapplied)...)
		case !r.isOnlyReceived(n, run):
			ranges = append(ranges, r.split(n, x)...)
		case doubted > 0 && run.Last >= doubted, r.listsRun(n, run):
			x.Fate, x.Reason = Unread, inNoTable
			ranges = append(ranges, x)
		default:
			x.Fate, x.Reason = Superseded, onlyReceived
			ranges = append(ranges, x)
		}
	}
	return ranges
}

// isOnlyReceived reports whether a gcache has write sets that neither its node nor the result has committed.
func (r *result) isOnlyReceived(n *Node, run Run) bool {
	isAfterOwnEnd := !r.IsRaft && len(n.Witnesses) > 0 && run.First > n.end().Index
	isKept := n.History == r.base.History && run.Last <= r.end && !r.differs(run)
	return isAfterOwnEnd && !isKept
}

// inFlight is how many write sets a member receives before flow control stops the others (galera gcs/src/gcs_params.cpp, gcs.fc_limit).
const inFlight = 16

// firstDoubtedReceipt returns the first of the write sets in a gcache that no node has committed, if they are many, and otherwise 0.
// A client gets its answer only after its own node has committed, so a few were in flight. Of many, the tables may have lost the commits.
func (r *result) firstDoubtedReceipt(n *Node) uint64 {
	isExplained := r.plan.DoubtsFlushes || r.base.IsRunning || n.History != r.base.History
	if isExplained || len(n.Log) == 0 {
		return 0
	}

	committed := r.end
	for _, peer := range r.Nodes {
		if peer.History == n.History {
			committed = max(committed, peer.end().Index, peer.MayReach)
		}
	}
	if _, writes := n.between(committed, n.Log[len(n.Log)-1].Last); writes > inFlight {
		return committed + 1
	}
	return 0
}

// differs reports whether the base has other entries in the place of a run.
func (r *result) differs(run Run) bool {
	other, isShared := r.base.runAt(run.First)
	return isShared && other.Variant != run.Variant && !r.isReplayed(run)
}

// split divides some entries of a node where their fate changes: at its fork from the base, and at the end of the result.
func (r *result) split(n *Node, whole Range) (ranges []Range) {
	if n.History != r.base.History {
		whole.Fate, whole.Reason = r.fateInOtherHistory(n, whole)
		return []Range{whole}
	}

	fork, rejoined, unsound := r.relations[n].fork, r.relations[n].rejoined, r.firstUnsound(n)
	starts := []uint64{whole.First, fork, rejoined, unsound, r.end + 1, whole.Last + 1}
	starts = slices.DeleteFunc(starts, func(index uint64) bool { return index < whole.First || index > whole.Last+1 })
	slices.Sort(starts)
	starts = slices.Compact(starts)

	for i, first := range starts[:len(starts)-1] {
		x := Range{Source: whole.Source, First: first, Last: starts[i+1] - 1}
		if entries, writes := n.between(x.First-1, x.Last); entries == x.Last-x.First+1 {
			x.Writes = writes
		}

		switch {
		case fork > 0 && first >= fork && (rejoined == 0 || first < rejoined):
			x.Fate, x.Reason = r.fateOfOwnEntries(n, x.First, x.Last, otherEntries)
		case first > r.end:
			x.Fate, x.Reason = r.fateAfterEnd(n, x.First, x.Last)
		case unsound > 0 && first >= unsound:
			x.Fate, x.Reason = Unread, malformed
		default:
			x.Fate = Kept
		}
		ranges = append(ranges, x)
	}
	return ranges
}

// rejoinedAt returns the seqno from which a node has the write sets of the base again after a fork, 0 if it has not. An IST leaves that.
func (r *result) rejoinedAt(n *Node, fork uint64) (seqno uint64) {
	for _, run := range n.Log {
		switch _, isShared := r.base.runAt(run.First); {
		case !isShared, fork == 0, run.First < fork:
		case r.differs(run):
			seqno = 0
		case seqno == 0:
			seqno = run.First
		}
	}
	return seqno
}

// firstUnsound returns the index from which the result is the malformed log of a node, 0 if it is not.
func (r *result) firstUnsound(n *Node) uint64 {
	if n != r.base || r.plan.Origin != nil {
		return 0
	}
	return n.MalformedFrom
}

// fateAfterEnd is for entries of the base's history that the result is not shown to have.
func (r *result) fateAfterEnd(n *Node, first, last uint64) (Fate, Reason) {
	switch {
	case r.keepsRunning():
		return Kept, baseRuns
	case !r.hasEnd, len(n.Witnesses) == 0 && n.hasTIDs(): // tableRanges compares the commits
		return r.fateWithoutPosition(n, last)
	}

	fate, reason := r.fateOfOwnEntries(n, first, last, afterEnd)
	switch {
	case fate != Lost:
	case r.mayBeInOrigin(n, first):
		return Unread, notPlaced
	case !r.IsRaft && !r.listsLoss(n) && slices.Contains(r.plan.Doubts, n.Name): // the base may go further than its files show
		return Unread, notCompared
	}
	return fate, reason
}

// keepsRunning reports whether the result is the data of a running base. That has advanced since it was read.
func (r *result) keepsRunning() bool {
	return r.base.IsRunning && (r.plan.Origin == nil || r.plan.Origin.IsContinued)
}

// mayBeInOrigin reports whether the result is a database of an unknown position, which the entries of a node from one on may precede.
func (r *result) mayBeInOrigin(n *Node, first uint64) bool {
	if o := r.plan.Origin; o == nil || o.Source != Dump && o.Source != Text {
		return false
	}
	if r.origin == nil {
		return true
	}

	run, _ := n.runAt(first)
	place, _ := r.origin.placeIn(n)
	return run.Term <= r.origin.Term && !place.Lacks
}

// fateOfOwnEntries is for entries that the result lacks.
func (r *result) fateOfOwnEntries(n *Node, first, last uint64, reason Reason) (Fate, Reason) {
	switch {
	case r.haveNoData(n, first, last):
		return Superseded, noData
	case r.isIdle(n, first):
		return Superseded, housekeeping
	case n != r.base && r.relations[n].hasEqualRows, r.hasRowsOf(n.Directory):
		return Superseded, sameRows
	case r.isOutvoted(n, n.end().Term):
		return Superseded, outvoted
	}
	return Lost, reason
}

// isIdle reports whether a comparison of rows has shown that from an index on, only the daemon of a node has written.
func (r *result) isIdle(n *Node, first uint64) bool {
	if o := r.plan.Origin; o != nil && o.IsRestIdle && o.Node == n.Name && first > o.Index {
		return true
	}
	return slices.ContainsFunc(n.IdleFrom, func(index uint64) bool { return index <= first })
}

// haveNoData reports whether a log of the node's history shows that none of some entries is a write.
func (r *result) haveNoData(n *Node, first, last uint64) bool {
	if r.mayHaveWrite(n, first, last) {
		return false
	}
	return slices.ContainsFunc(r.Nodes, func(witness *Node) bool {
		entries, _ := witness.between(first-1, last)
		return witness.History == n.History && entries == last-first+1 && !r.mayHaveWrite(witness, first, last)
	})
}

func (r *result) mayHaveWrite(n *Node, first, last uint64) bool {
	return slices.ContainsFunc(n.runsBetween(first-1, last), func(run Run) bool { return run.Writes > 0 && first <= run.LastWrite })
}

// isOutvoted reports whether the result has the log of a leader that was elected after some entries of a node.
// That leader had every committed entry, so the rest was never acknowledged.
func (r *result) isOutvoted(n *Node, term uint64) bool {
	hasElections := r.IsRaft && len(r.base.lastView().voters()) != 1
	return hasElections && term < r.term && !r.mayHaveOwnQuorum(n)
}

func (r *result) fateInOtherHistory(n *Node, x Range) (Fate, Reason) {
	switch {
	case r.haveNoData(n, x.First, x.Last):
		return Superseded, noData
	case r.listsLoss(n): // positions and counts in two histories only suggest equal data
		return Lost, otherHistory
	case r.wasCarriedOver(n.History, x.Last, r.base.History):
		return Kept, renumbered
	case r.relations[n].hasEqualRows, r.relations[n].hasNoOwnCommits:
		return Superseded, sameRows
	case r.base.IsErased && r.isCountedInBase(n):
		return Superseded, countedInTables
	case n.History == "" || r.base.History == "":
		return Unread, notCompared
	}
	return Lost, otherHistory
}

// tableRanges returns the tables that show more than the logs: by their commits, or by rows that differ at the same position.
func (r *result) tableRanges(n *Node) (ranges []Range) {
	ahead := r.tablesAhead(n)
	if n.hasTIDs() && len(ahead) < len(n.Tables) && n.History == r.base.History {
		ranges = append(ranges, Range{Source: Rows, Fate: Kept})
	}
	if n == r.base || r.base.IsRunning || r.relations[n].hasEqualRows {
		return ranges
	}

	ofBase := r.base.tablesByName()
	for _, t := range ahead {
		ranges = append(ranges, Range{Source: Rows, Name: t.name(), Writes: t.Commits - ofBase[t.name()].Commits, Fate: Lost, Reason: afterEnd})
	}
	if n.History == r.base.History {
		for _, t := range r.differingTables(n) {
			ranges = append(ranges, Range{Source: Rows, Name: t.name(), Fate: Lost, Reason: otherRows})
		}
	}
	return ranges
}
