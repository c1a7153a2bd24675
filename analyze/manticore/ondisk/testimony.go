package ondisk

import (
	"cmp"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Testify implements audit.Directory. It states what was read, and uses nothing that the judge has concluded.
func (h *Host) Testify(cluster string) (t audit.Testimony) {
	t.IsShared = len(h.Parts)+len(h.Orphans) > 1
	p := lists.First(h.Parts, func(p *Part) bool { return p.Name == cluster })
	if len(h.Parts) == 0 && len(h.Orphans) == 1 { // manticore.json has lost the name of its cluster
		p = new(*h.Orphans[0])
		p.Entry = cmp.Or(p.Entry, &manticore.Cluster{})
	}
	if p == nil {
		return t
	}

	for name := range h.Sizes {
		t.WasRecovered = t.WasRecovered || strings.Contains(name, analyze.Aside)
	}
	t.Epoch, t.FilesSeqno = uint64(max(p.Entry.Epoch, 0)), uint64(max(p.Entry.FilesSeqno, 0))
	t.HasDropped, t.IsErased = t.FilesSeqno > 0 && p.HasCachedDrop(), p.IsErased()
	for _, name := range slices.Sorted(slices.Values(p.Stored)) {
		if table := h.Tables[name]; table != nil && table.Known {
			t.Tables = append(t.Tables, audit.Table{Table: name, Commits: uint64(max(table.Whole, 0))})
		}
	}

	// A recovery empties the node list or writes a position, and has accounted for the members by then.
	isAsCrashed := len(p.Entry.Nodes) > 0 && !provider.HasPosition(p.State)
	if p.View != nil && p.View.Complete && isAsCrashed {
		t.ID = provider.ProcessID(p.View.MyUUID)
		t.Views = make([]audit.View, 1)
		for _, member := range p.View.Members {
			t.Views[0].Members = append(t.Views[0].Members, audit.Member{ID: provider.ProcessID(member.UUID), Commits: true})
		}
	}
	if !provider.HasHistory(p.State) {
		if p.Cache != nil && p.Cache.Last > 0 { // nothing ties it to a history, so only its count can be compared
			held := audit.Holding{Source: audit.Cache, First: uint64(p.Cache.First), Last: uint64(p.Cache.Last)}
			t.Loose, t.LeastCommits = []audit.Loose{{Holding: held}}, p.leastCommits(len(t.Tables))
		}
		return t
	}

	t.History = p.State.UUID.String()
	t.Overwrites = p.loggedOverwrites(t.History)
	if run, isClean := p.RunBeforeArrival(); isClean {
		t.LeftAt = run.Stopped.UnixMilli()
	}

	if p.Cache == nil || p.Cache.UUID != t.History {
		return t
	}
	t.Entries = provider.Entries(p.Cache.Own)
	t.WithoutTID, t.LeastCommits = p.withoutTID(), p.leastCommits(len(t.Tables))

	// grastate.dat may be edited or damaged, so it counts only where the gcache ends too. After a crash
	// only the TIDs are witnesses: the position in shared memory can be ahead of the tables.
	t.HasLeft = provider.HasPosition(p.State) && p.View == nil
	if t.HasLeft && p.Cache.Last == p.State.Seqno {
		t.Witnesses = []audit.Witness{{Source: audit.StateFile, Index: uint64(p.State.Seqno)}}
	}
	return t
}

// withoutTID counts the write sets of the gcache that are known to raise no TID.
func (p *Part) withoutTID() uint64 {
	count := uint64(len(p.Cache.WithoutTID))
	for e := range p.Cache.Own.Range(p.Cache.First, p.Cache.Last) {
		if e.TOI() {
			count++
		}
	}
	return count
}

// leastCommits returns how many write sets of the gcache raise a TID for certain, 0 if that cannot be compared with the tables.
// An UPDATE that matches nothing raises none.
func (p *Part) leastCommits(knownTables int) uint64 {
	if p.Cache.WriteSets == nil || knownTables < len(p.Stored) {
		return 0
	}
	updates, isAll := p.Cache.WriteSets.Updates()
	if !isAll {
		return 0
	}

	var writes uint64
	for e := range p.Cache.Own.Range(p.Cache.First, p.Cache.Last) {
		if e.Type() == galera.WriteSetAction && !e.Damaged() {
			writes++
		}
	}
	return writes - min(writes, p.withoutTID()+uint64(updates))
}

// loggedOverwrites returns the recent state transfers that took the node to a lower position in its present history.
func (p *Part) loggedOverwrites(history string) (overwrites []audit.Overwrite) {
	h := p.Host
	for _, o := range h.Overwrites() {
		at, end := h.InZone(LoggedTime(o.Line)), h.InZone(LoggedTime(h.Journal.Lines[len(h.Journal.Lines)-1]))
		isOld := max(end.Since(at), h.Node.Observed.Age(at)) >= audit.OverwriteNotice
		if o.OldSeqno > 0 && o.NewUUID == history && !isOld && !h.Node.MayHaveRecoveredSince(at) {
			overwrites = append(overwrites, audit.Overwrite{Source: audit.ServerLog, From: uint64(o.OldSeqno), WithoutTID: uint64(p.CachedWithoutTID())})
		}
	}
	return overwrites
}
