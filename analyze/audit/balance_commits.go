package audit

// A crashed Manticore node has no seqno. Its tables count commits, and its gcache has what it received.

// firstUnapplied returns the first write set in the gcache of a node that the commits of no table account for, 0 if there is none.
// It is the latest that the counts allow, since the TIDs also count commits that the gcache does not have.
func (r *result) firstUnapplied(n *Node) uint64 {
	count := r.unappliedCount(n)
	if count == 0 || n.History != r.base.History || len(n.Log) == 0 {
		return 0
	}
	last := n.Log[len(n.Log)-1].Last
	return last - min(last, count) + 1
}

func (r *result) unappliedCount(n *Node) uint64 {
	if r.hasEnd || r.base.IsRunning {
		return 0
	}

	var most uint64
	for _, peer := range r.Nodes {
		if peer.mayHaveDroppedTable() {
			return 0
		}
		most = max(most, peer.tableCommits()+1-max(peer.Epoch, 1))
	}
	return n.LeastCommits - min(n.LeastCommits, most)
}

// isCountedInBase reports whether the tables of the base have as many commits as those of a node, and these account for its gcache.
func (r *result) isCountedInBase(n *Node) bool {
	hasNoOwnFiles := n.FilesSeqno == r.base.FilesSeqno || r.hasMissedFiles(n)
	areCounted := n.hasTIDs() && r.base.hasTIDs()
	return areCounted && hasNoOwnFiles && len(r.tablesAhead(n)) == 0 && r.unappliedCount(n) <= uint64(len(r.Nodes))
}

// withFateOfCache is for the gcache of a node whose grastate.dat names no history.
func (r *result) withFateOfCache(n *Node, x Range) Range {
	x.Fate, x.Reason = Superseded, countedInTables
	if count := r.unappliedCount(n); count > uint64(len(r.Nodes)) {
		x.First, x.Fate, x.Reason = x.Last-min(x.Last, count)+1, Unread, inNoTable
	}
	return x
}

// unappliedRanges divides a run at the first write set that no table has. A client gets its answer only after its own node has
// committed, so one for each member is no loss. More were in flight too, or the tables have lost their commits.
func (r *result) unappliedRanges(n *Node, run Range, unapplied uint64) (ranges []Range) {
	if run.First < unapplied {
		ranges = r.split(n, Range{Source: run.Source, First: run.First, Last: unapplied - 1})
		run.First, run.Writes = unapplied, 0
	}

	run.Fate, run.Reason = Superseded, onlyReceived
	if count := n.Log[len(n.Log)-1].Last - unapplied + 1; count > uint64(len(r.Nodes)) {
		run.Fate, run.Reason = Unread, inNoTable
	}
	return append(ranges, run)
}

func (r *result) fateWithoutPosition(n *Node, last uint64) (Fate, Reason) {
	isInCache := len(r.base.Log) > 0 && last <= r.base.Log[len(r.base.Log)-1].Last
	switch {
	case n == r.base, isInCache:
		return Kept, ""
	case n.hasTIDs() && r.base.hasTIDs() && len(r.tablesAhead(n)) == 0 && !r.listsLoss(n):
		return Superseded, sameRows
	case r.listsLoss(n):
		return Lost, afterEnd
	}
	return Unread, notCompared
}
