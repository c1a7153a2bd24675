package plans

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/manticore/checks"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// needsReset reports whether a member must join without a position, so that it gets a full copy.
// The provider compares only the state UUID and the seqno: it does not notice a fork, and aborts
// on a node that is ahead (galera galera/src/replicator_str.cpp state_transfer_required).
func (d *directory) needsReset(g *state.Group, m *state.Member) bool {
	base := d.begin[g]
	if base == nil || m == base || m.Dir == "" {
		return false
	}
	switch {
	case m.IsLeftToQuorum(): // nothing shows that its tables reach its position
		return true
	case m.Problems.Has(state.IncompleteTable), base.Problems.Has(state.IncompleteTable): // equal seqnos do not mean equal documents
		return true
	case len(m.UncertainTables()) > 0, len(base.UncertainTables()) > 0: // nor here (measured with 29.2.2: hidden UPDATEs)
		return true
	case len(m.Host.StaleLogs(m.Tables)) > 0: // a start may have replayed them, which moves no seqno
		return true
	case hasLogOfReplacedTable(m, base):
		return true
	case checks.HasHiddenTransactions(m): // a transfer is safer than a replay from a lower TID
		return true
	case mayBorrowFilesSeqno(g, m, base): // it would pass the test that forces an SST after a missed bulk import
		return true
	case m.DiedAlone() && !ondisk.SameView(m.Part, base.Part), d.mayKeepStaleRAM(g, m):
		return true
	case m.UUID != base.UUID && isTestedAfterStop(g, m): // the reset has that test
		return true
	case m.UUID != base.UUID: // it gets a full copy in any case, but its cache could pass for one of the new history
		return !CompareWithBase(g, m, base).IsProven()
	case len(plan.NeedsResync(m.Problems, base.Problems)) > 0, CompareWithBase(g, m, base).Relation != plan.Contained:
		return true
	case len(g.Branches) > 1 && !g.IsPrefix(m, base):
		return true
	case d.baseRuns: // an IST would trust a position that its tables may not have
		return m.Problems.Has(state.ReplacedByTransfer) || m.Host.Replay.Outcome != analyze.Clean || mayOverstatePosition(g, m)
	}
	own, isProven, _ := g.Seqno(m)
	start, _, isWritten := g.Seqno(base)
	misleads := own > start || own == start && g.Relate(m, base).Order != 0
	return isProven && isWritten && misleads
}

// hasLogOfReplacedTable reports whether a member has a binlog of a table that the base has created again, with a lower TID.
// That file would outlast the SST, and the next start would replay it onto the new table (measured with 32.2.41).
func hasLogOfReplacedTable(m, base *state.Member) bool {
	if m.Entry == nil || base.Entry == nil || m.Revision() == base.Revision() {
		return false
	}
	return slices.ContainsFunc(m.Tables, func(name string) bool {
		t := m.Host.Tables[name]
		tid, ok := base.TID(name)
		return ok && t != nil && slices.ContainsFunc(t.Logs, func(l ondisk.TableLog) bool { return int64(l.Last) > tid })
	})
}

// mayBorrowFilesSeqno reports whether one of two members that differ gets the manticore.json of a peer.
func mayBorrowFilesSeqno(g *state.Group, m, base *state.Member) bool {
	return (m.Host.Broken() || base.Host.Broken()) && g.NewestServer().AtLeast(ondisk.HasFilesSeqno) && g.Relate(m, base).Order != 0
}

// mayOverstatePosition reports whether a joiner has recorded a position that its tables may not reach. An IST would skip the
// difference, and leave it synced without those documents (measured with 29.2.2).
func mayOverstatePosition(g *state.Group, m *state.Member) bool {
	// While clients write, the running nodes prove no seqno, so this cannot depend on a visible gap.
	if g.Ahead(m) > 0 || m.Memory != nil && mayLackLastCommits(m) {
		return true
	}

	// A single running peer is too few for an accusation, but enough to prefer a full copy.
	return slices.ContainsFunc(g.Seqnos.Votes, func(own state.Vote) bool {
		holdsMore := func(peer state.Vote) bool { return peer.Member.IsUp() && peer.K < own.K }
		return own.Member == m && !own.Received && slices.ContainsFunc(g.Seqnos.Votes, holdsMore)
	})
}

// mayLackLastCommits reports whether a start may not replay all that a crashed server had committed. Shared memory gets each
// seqno at once (src/replication/cluster_binlog.cpp WriteSeqno), whatever becomes of the binlog record.
func mayLackLastCommits(m *state.Member) bool {
	return !m.Clean() && (!m.WritesEachCommit() || m.LacksLog() || !state.HasWholeLogs(m.Host))
}

// mayKeepStaleRAM reports whether an SST could leave old documents on a member. It replaces only the files that the
// donor has, and a donor has no RAM chunk after a TRUNCATE or a flush to a disk chunk. The joiner then loads its own
// (src/replication/cluster_index_add_local.cpp AddReceivedIndex; measured with 29.2.2).
func (d *directory) mayKeepStaleRAM(g *state.Group, m *state.Member) bool {
	if m.Host.Server.Version.AtLeast(ondisk.ReplacesRAM) {
		return false
	}

	base := d.begin[g]
	own, _, hasOwn := g.Seqno(m)
	start, _, hasStart := g.Seqno(base)
	isLevel := hasOwn && hasStart && own == start && m.UUID == base.UUID
	keepsMemory := remembers(g, m) && len(m.Host.Parts) == 1 // the reset of another cluster removes the file that they share
	knowsSeqno := !d.baseRuns || m.Clean() || keepsMemory    // only a bootstrap writes it into grastate.dat
	if isLevel && knowsSeqno {                               // it needs no transfer
		return false
	}
	donors := lists.Where(g.Counted(), func(o *state.Member) bool {
		r := g.Relate(o, base)
		hasWholeTables := o == base || !o.Problems.Has(state.IncompleteTable)
		return o != m && r.OK && r.Order >= 0 && hasWholeTables
	})
	return slices.ContainsFunc(d.transferredTables(g, m), func(name string) bool {
		if t := m.Host.Tables[name]; !hasRAMChunk(m, t) || t.Meta.Documents == 0 && !t.Fresh {
			return false
		}
		return slices.ContainsFunc(donors, func(o *state.Member) bool { t := o.Host.Tables[name]; return t != nil && t.RAM < 0 && !t.Fresh })
	})
}

// transferredTables returns the tables of a member that an SST replaces. A table that the base cannot load leaves
// the cluster, and the member's files may be its only copy.
func (d *directory) transferredTables(g *state.Group, m *state.Member) []string {
	base := d.begin[g].Host
	unserved := lists.Where(base.Unserved(m.Tables), func(name string) bool { return d.baseRuns || !base.Tables[name].CanDropChunks() })
	return lists.Where(m.Tables, func(name string) bool { return !slices.Contains(unserved, name) })
}

// needsBackup reports whether an SST may overwrite transactions of a member that the base lacks.
func (d *directory) needsBackup(g *state.Group, m *state.Member) bool {
	base := d.begin[g]
	switch {
	case m == nil, base == nil, m == base, m.Member == "no":
		return false
	case m.UUID != base.UUID && m.Counts, m.IsLeftToQuorum(): // no file names the tables on which a history began, or none was read
		return true
	case CompareWithBase(g, m, base).IsProven() && !base.Problems.Has(state.IncompleteTable):
		return false
	}

	r := g.Relate(m, base)
	return !r.OK || r.Order != 0 || d.needsReset(g, m) // else it needs no transfer
}

// keepUnprovenTables backs up the tables of the members that need it, with the binlogs that continue them.
func (d *directory) keepUnprovenTables(on *recovery.Host) []recovery.Action {
	var dirs, logs []string
	var size int64
	for _, g := range d.groups {
		m := g.MemberOn(d.host)
		if !d.needsBackup(g, m) {
			continue
		}
		for _, name := range d.transferredTables(g, m) {
			if t := d.host.Tables[name]; t != nil && t.Base != "" && d.host.Dirs[path.Dir(t.Base)] && path.Dir(t.Base) != d.host.Data {
				dir := path.Dir(t.Base)
				dirs = append(dirs, dir)
				size += d.host.BytesBelow(dir)
				logs = state.Union(logs, d.remainingLogs(t))
			}
		}
	}
	for _, file := range logs {
		size += d.host.Sizes[file]
	}

	files := prose.Either(len(dirs) > 1, "the files of "+prose.Count(len(dirs), "table"), "these files")
	why := answer.WhyKept("a state transfer will overwrite "+files, size)
	return lists.Map(slices.Concat(dirs, logs), func(name string) recovery.Action {
		return do.Keep{Recursive: d.host.Dirs[name], Path: d.host.Live(on, name), Why: why}.On(on)
	})
}

// remainingLogs returns the binlogs with unsaved transactions of a table, unless a step keeps their originals anyway.
func (d *directory) remainingLogs(t *ondisk.Table) (files []string) {
	if d.host.Node.Observed.Running { // its stop saves the table, and deletes them
		return nil
	}
	if d.host.HasUnreadLogs {
		unread := lists.Where(d.host.Logs, func(l *ondisk.LogFile) bool {
			return !slices.ContainsFunc(d.dropped, func(a recovery.Action) bool { return a.Path == l.Path })
		})
		return lists.Map(unread, func(l *ondisk.LogFile) string { return l.Path })
	}
	for _, l := range t.Logs {
		isUntouched := slices.ContainsFunc(d.steps, func(s analyze.Step) bool { return s.File == l.File.Path && s.Op == analyze.Copy })
		if isUntouched && int64(l.Last) > t.Meta.TID {
			files = append(files, l.File.Path)
		}
	}
	return files
}

// hasRAMChunk reports whether a table has that file once its server is stopped.
func hasRAMChunk(m *state.Member, t *ondisk.Table) bool {
	if t == nil || t.Meta == nil || t.Meta.Percolate {
		return false
	}
	isLoaded := m.IsUp() || m.Host.Node.Observed.Running && (m.FailedToJoin() || m.IsLeftBehind)
	return t.RAM >= 0 || isLoaded && t.Refused == ""
}

// discardedTables returns the tables that the host gets by SST after a reset.
func (d *directory) discardedTables() (names []string) {
	for _, g := range d.groups {
		if m := g.MemberOn(d.host); m != nil && m.Entry != nil && d.needsReset(g, m) {
			names = append(names, d.transferredTables(g, m)...)
		}
	}
	return names
}

// dropLogs sets the binary logs aside if all their transactions are discarded, and reports whether it did. After an
// SST and another crash, searchd would replay those whose TIDs are above the donor's (src/binlog.cpp ReplayBinlog).
func (d *directory) dropLogs() bool {
	h := d.host
	discarded := d.discardedTables()
	logs := lists.Where(h.Logs, func(l *ondisk.LogFile) bool { return !l.Missing })
	isNeeded := slices.ContainsFunc(logs, func(l *ondisk.LogFile) bool {
		return slices.ContainsFunc(l.Tables, func(t manticore.LogTable) bool { return t.Transactions > 0 && !slices.Contains(discarded, t.Name) })
	})
	if h.HasUnreadLogs { // they may have records of any table
		isNeeded = slices.ContainsFunc(h.TableNames(), func(name string) bool { return !slices.Contains(discarded, name) })
	}
	switch isInData := h.BinlogDir == h.Data || ondisk.Below(h.BinlogDir, h.Data); {
	case len(logs) > 0 && h.Meta != nil && len(d.removableLogs()) == len(logs):
	case len(discarded) == 0, len(logs) == 0, isNeeded, !isInData, h.Meta == nil:
		return false
	}
	d.dropLog(path.Join(h.BinlogDir, "binlog.meta"))
	for _, l := range logs {
		d.dropLog(l.Path)
	}
	return true
}

func (d *directory) dropLog(name string) {
	const why = "searchd must not replay it onto the new tables"
	if d.host.Node.Observed.Running { // its clean stop deletes the file on the host, but not in a copy
		d.leaveOut(name, why)
		return
	}
	d.drop(name, do.SetAside{Why: why}.On(nil))
}

// removableLogs returns the stale binlogs that the plan sets aside, even on its base.
func (d *directory) removableLogs() []*ondisk.LogFile {
	return lists.Where(d.host.StaleLogs(d.host.TableNames()), d.host.CanSetAside)
}

// reset removes a member's position. The zero UUID also keeps a later analysis from ranking its tables.
// Its cache would keep the discarded write sets, which look like a fork once the seqnos are used again.
func (d *directory) reset(g *state.Group, m *state.Member) {
	s := galera.SavedState{Version: galera.StateVersion, Seqno: -1}
	if !m.IsErased() {
		d.add(analyze.Step{Op: analyze.Write, File: m.StatePath(), Because: "no position, so that it joins by SST", Parts: []analyze.Part{{Data: s.Encode()}}})
	}
	if provider.IsEditable(m.State) && !m.IsErased() {
		edit := do.Edit{Guards: stateGuards(m), Why: "reset the position, so that the node gets a full copy"}.On(nil)
		if isTestedAfterStop(g, m) {
			edit.Guards = []recovery.Guard{recovery.HasValue("", "seqno", "0")}
		}
		if m.State.SavedState != s || m.IsUp() { // an interrupted recovery may have done it
			edit.Lines = provider.StateLines(s, "uuid", "seqno", "safe_to_bootstrap")
		}
		d.edits[m.StatePath()] = []recovery.Action{edit}
	}
	if m.Cache != nil {
		d.drop(m.Cache.File, do.SetAside{Why: "the write sets in it may not belong to the history that the node joins"}.On(nil))
	}
	for _, name := range d.transferredTables(g, m) {
		if t := d.host.Tables[name]; hasRAMChunk(m, t) { // see mayKeepStaleRAM
			d.dropRAMChunk(t, "a state transfer may leave its old documents in place")
		}
	}
	if view := path.Join(m.Dir, "gvwstate.dat"); d.host.Has(view) { // a clean stop removes it too
		d.drop(view, do.Remove{Why: "the node must not restore its old Primary Component"}.On(nil))
	}
}

// dropRAMChunk moves the file out of the table's own directory.
func (d *directory) dropRAMChunk(t *ondisk.Table, why string) {
	h, file := d.host, t.Base+".ram"
	outside := h.OutsideTable(file)
	if outside == "" {
		d.drop(file, do.SetAside{Why: why}.On(nil))
		return
	}

	for number := 1; ; number++ {
		if to := fmt.Sprintf("%s%s-%d", outside, recovery.Aside, number); !h.Has(to) {
			d.drop(file, do.Rename{To: to, Why: why}.On(nil))
			return
		}
	}
}

// drop leaves a file out of the written directory. The action does the same on the host.
func (d *directory) drop(name string, action recovery.Action) {
	action.Path = name
	d.dropped = append(d.dropped, action)
	if d.host.Has(name) {
		d.leaveOut(name, action.Why)
	}
}

// isTestedAfterStop reports whether the reset of a running member can test that no client has written since the analysis.
// Its shutdown saves the seqno, which is then still 0 (measured with 29.2.2).
func isTestedAfterStop(g *state.Group, m *state.Member) bool {
	return provider.IsEditable(m.State) && g.IsUnwritten(m)
}

// stateGuards hold while grastate.dat is as analyzed. The stop of a running server changes it.
func stateGuards(m *state.Member) []recovery.Guard {
	if m.Host.Node.Observed.Running {
		return nil
	}
	return provider.SeqnoGuard(m.State, "")
}
