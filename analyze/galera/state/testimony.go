package state

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// Testify implements audit.Directory. It states what was read, and uses nothing that the judge has concluded.
func (m *Model) Testify(string) audit.Testimony {
	d := m.Directory
	if d.Engine == nil { // an arbitrator
		return audit.Testimony{}
	}

	t := audit.Testimony{Digests: tableDigests(d), Local: localTables(d)}
	t.Alias = cmp.Or(d.Layout.Server.NodeName.V, d.Log.Name)
	t.HasLeft = d.Engine.Clean && d.View == nil && provider.HasPosition(d.State)
	t.IsBackup = d.Backup != nil || d.Node.BackupSet != nil
	t.RanAlone = d.Log.Unreplicated != nil || d.Log.Upgraded != nil
	t.IsUnsafe = !provider.HasHistory(d.State) || d.KilledInDDL() || d.Log.Inconsistent != nil
	t.IsOutsider = m.HasUserTables() && !hasTraceOfGalera(d) && !m.IsNamedByMember
	t.Overwrites = loggedOverwrites(d)
	if d.View != nil {
		t.ID = provider.ProcessID(d.View.MyUUID)
	} else if !d.Log.UUID.IsZero() {
		t.ID = provider.ProcessID(d.Log.UUID)
	}
	if d.View != nil && d.View.Complete && d.Node.Observed.AwaitsCluster() {
		t.Awaits = lists.Map(d.View.Members, func(member galera.ViewMember) string { return provider.ProcessID(member.UUID) })
		slices.Sort(t.Awaits)
	}
	if slices.ContainsFunc(d.Engine.Doubts, needsBinaryLog) {
		t.Unread = append(t.Unread, audit.BinaryLog)
	}

	// Seqnos under the zero UUID belong to no history. Without its redo log, InnoDB may still show the history before the last.
	history := d.Engine.UUID
	isOutdated := !d.Engine.Exact && d.State != nil && d.State.UUID != history
	if history.IsZero() || isOutdated {
		return t
	}

	t.History = history.String()
	t.Witnesses = positionWitnesses(d)
	t.MayReach = uint64(highestPossibleSeqno(d))
	if saved, seqno, isSaved := d.SavedPosition(); isSaved && saved != history && seqno > 0 {
		t.Loose = []audit.Loose{{Holding: audit.Holding{Source: audit.StateFile, History: saved.String(), First: 1, Last: uint64(seqno)}}}
	}
	t.Views = lastStatedView(d)
	t.Former = formerPositions(d)
	if slices.ContainsFunc(d.Engine.Prepared, func(p innodb.Prepared) bool { return p.SharesSegment }) {
		t.Unordered = uint64(max(d.Engine.Seqno-d.Engine.Settled, 0))
	}
	if d.Cache != nil && d.Cache.UUID == history {
		t.Entries = withRollbacks(provider.Entries(d.Cache.Index), d.VotedRollbacks())
	}
	return t
}

// withRollbacks states a write set that a vote has rolled back as an entry without data. It differs from that of a node which has committed it.
func withRollbacks(entries audit.Cursor, rolledBack []uint64) audit.Cursor {
	if len(rolledBack) == 0 {
		return entries
	}
	return func() audit.Entry {
		e := entries()
		if _, isRolledBack := slices.BinarySearch(rolledBack, e.Index); isRolledBack {
			return audit.Entry{Index: e.Index}
		}
		return e
	}
}

func hasTraceOfGalera(d *ondisk.Directory) bool {
	hasFiles := d.State != nil || d.View != nil || d.Cache != nil || d.SST != ""
	hasRun := !d.Engine.UUID.IsZero() || d.Log.Name != "" || len(d.Log.Histories) > 0
	settings := d.Node.Observed.Settings
	hasProvider := settings != nil && !slices.Contains([]string{"", "none"}, settings.Options["wsrep_provider"])
	isConfigured := hasProvider || d.Layout.Server.ClusterAddress.Set || d.Layout.Server.WsrepOn.V
	return hasFiles || hasRun || isConfigured
}

func positionWitnesses(d *ondisk.Directory) (witnesses []audit.Witness) {
	e := d.Engine
	add := func(source audit.Source, seqno int64) {
		if seqno >= 0 {
			witnesses = append(witnesses, audit.Witness{Source: source, Index: uint64(seqno)})
		}
	}

	add(audit.Engine, e.Seqno)
	if e.Beyond != nil {
		add(audit.RedoAfterGap, e.Beyond.Seqno)
	}

	// People edit grastate.dat, so it counts only where the closed gcache ends too. InnoDB records every view,
	// so a view after its position would mean that its files are older than these two.
	history, saved, isSaved := d.SavedPosition()
	c := d.Cache
	hasClosedCache := c != nil && c.UUID == e.UUID && !c.IsOpen
	isOfCleanStop := isSaved && history == e.UUID && e.Clean && d.View == nil
	if isOfCleanStop && hasClosedCache && c.Received() == uint64(saved) && c.Tally(uint64(e.Seqno+1), uint64(saved)).Views == 0 {
		add(audit.StateFile, saved)
	}
	return witnesses
}

// highestPossibleSeqno returns how far the data can go beyond InnoDB's position, 0 if that is exact.
func highestPossibleSeqno(d *ondisk.Directory) (highest int64) {
	e, c := d.Engine, cmp.Or(d.Cache, &ondisk.Cache{})
	_, saved, _ := d.SavedPosition()
	switch {
	case e.Exact && !e.UndoErased:
		// NEXTVAL commits without telling InnoDB, but no node commits what it has not received.
		isRefuted := c.UUID == e.UUID && c.Last > 0 && int64(c.Received()) < saved && !c.HasPagedEnd
		if e.Clean && saved > e.Seqno && !isRefuted {
			return saved
		}
		if e.Clean && saved < 0 && c.UUID == e.UUID && d.Node.Observed.OnlyStartedSinceShutdown() { // a start has reset the saved seqno
			return int64(c.Last)
		}
		return 0
	case len(e.Doubts) > 0 && len(lists.Where(e.Doubts, needsBinaryLog)) == len(e.Doubts):
		for _, p := range e.Prepared {
			highest = max(highest, p.Seqno)
		}
		return highest
	}

	highest = max(saved, int64(c.Last))
	for _, t := range d.Transfers {
		highest = max(highest, t.Seqno)
	}
	for _, line := range d.Log.Bounds {
		highest = max(highest, line.Seqno)
	}
	for _, view := range d.Log.Views {
		highest = max(highest, int64(view.Seqno))
	}
	return highest
}

func needsBinaryLog(d ondisk.Doubt) bool { return d.Cause() == innodb.PreparedUnknown }

// lastStatedView returns the newest primary view in the gcache, the log or the tables, if gvwstate.dat still has its members.
func lastStatedView(d *ondisk.Directory) []audit.View {
	sightings := slices.Clip(d.Sightings)
	if d.Recorded != nil {
		sightings = append(sightings, *d.Recorded)
	}
	var last ondisk.Sighting
	for _, s := range sightings {
		if s.Primary && s.UUID == d.Engine.UUID && s.Seqno >= last.Seqno {
			last = s
		}
	}

	isUnsaved := func(p ondisk.Peer) bool {
		return !slices.ContainsFunc(d.View.Members, func(m galera.ViewMember) bool { return m.UUID.SameProcess(p.UUID) })
	}
	if d.View == nil || len(last.Members) == 0 || slices.ContainsFunc(last.Members, isUnsaved) {
		return nil
	}

	view := audit.View{Index: last.Seqno}
	for _, p := range last.Members {
		view.Members = append(view.Members, audit.Member{ID: provider.ProcessID(p.UUID), Name: p.Name, Commits: !p.IsArbitrator()})
	}
	return []audit.View{view}
}

// formerPositions returns the last position that the node logged in each earlier history, if it was in the first view of its present one.
func formerPositions(d *ondisk.Directory) (positions []audit.Position) {
	if !slices.ContainsFunc(d.Log.Views, func(v ondisk.Sighting) bool { return v.UUID == d.Engine.UUID && v.Seqno == 1 }) {
		return nil
	}

	reached := map[string]uint64{}
	for _, view := range d.Log.Views {
		reached[view.UUID.String()] = view.Seqno
	}
	for _, line := range d.Log.Bounds {
		reached[line.UUID.String()] = max(reached[line.UUID.String()], uint64(line.Seqno))
	}
	delete(reached, d.Engine.UUID.String())

	for _, history := range slices.Sorted(maps.Keys(reached)) {
		positions = append(positions, audit.Position{History: history, Index: reached[history]})
	}
	return positions
}

// loggedOverwrites returns the recent SSTs that gave the node a lower position than it had, or another history.
func loggedOverwrites(d *ondisk.Directory) (overwrites []audit.Overwrite) {
	observed := &d.Node.Observed
	isRecent := func(at wallclock.Time) bool {
		if d.Node.MayHaveRecoveredSince(at) { // the plan of that script had to state it
			return false
		}
		return observed.Last != nil && !at.IsZero() && observed.Age(at) < audit.OverwriteNotice
	}

	abort, sst := d.Log.AbortedAhead, d.Log.LastSST
	followsAbort := abort != nil && sst != nil && d.Log.Precedes(abort.Span, sst.Span)
	if followsAbort && abort.Seqno > max(sst.Seqno, 0) && isRecent(d.CopiedAt()) {
		overwrites = append(overwrites, audit.Overwrite{Source: audit.ServerLog, From: uint64(abort.Seqno)})
	}

	if r := d.Node.Replacement(d.Engine.UUID.String()); r != nil && isRecent(observed.LineTime(r.File, r.Time)) {
		views := lists.Where(d.Log.Views, func(v ondisk.Sighting) bool { return v.UUID.String() == r.OldUUID })
		if r.OldSeqno > int64(len(views)) { // otherwise that history had no write
			overwrites = append(overwrites, audit.Overwrite{Source: audit.ServerLog, From: uint64(r.OldSeqno), History: r.OldUUID})
		}
	}
	return overwrites
}
