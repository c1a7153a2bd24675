package plans

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// premises returns what every plan that continues from base rests on, apart from the comparisons of the members.
func premises(g *state.Group, base *state.Member) []analyze.Premise {
	premises := []analyze.Premise{
		membersPremise(g, base),
		analyze.NoOutsideWrites.Of("").Standing("nothing changed a database except through the Raft log"),
		analyze.FilesComplete.Of(base.Name()).Shown("the segments and snapshots of "+base.Name()+" were checked for gaps", dataEvidence(base)),
		// cowsql/raft src/replication.c replicationQuorum; src/uv_fs.c opens segments with O_DSYNC
		analyze.CommitsDurable.Of("").Standing("a majority had synced each entry before it was acknowledged; no setting turns that off"),
	}
	if condition := checks.RollbackCondition(g, base); condition != "" {
		remedy := prose.Either(checks.PossibleMajority(g, base) == nil, "add the directories that the restore has replaced",
			"use lastwrite collect. If a backup or snapshot was restored, add the directories from before that")
		premises = append(premises, analyze.LatestState.Of("").Assumed(condition, base.LogEvidence()...).EndedBy(remedy))
	}
	return slices.Concat(premises, earlyEndPremises(g), sourcePremises(g, base))
}

// earlyEndPremises returns the condition under which the voters' logs have all committed entries, if their files suggest otherwise.
func earlyEndPremises(g *state.Group) []analyze.Premise {
	early := g.VotersEndingEarly()
	isSingle := len(g.Members) == 1 && !g.Members[0].HasPeers() // see logEndPremises
	if len(early) == 0 || len(g.Serving) > 0 || g.IsRestore() || isSingle {
		return nil
	}

	condition := fmt.Sprintf("%s on %s (the log ends %s)", analyze.NoOpenSegmentDeleted, prose.Join(state.Names(early)), g.WhyLogEndsEarly(early[0]))
	evidence := analyze.Gather(early, func(m *state.Member) []analyze.Evidence { return m.Itself("no used open segment") })
	return []analyze.Premise{analyze.LatestState.Of("").Assumed(condition, evidence...).EndedBy("look for open-* files on the hosts, or collect from them")}
}

// logEndPremises returns the condition under which the log of a single server has its last writes. Without its open
// segments, the directory of a crashed server equals that of a clean stop, and no peer can show the difference.
func logEndPremises(g *state.Group, m *state.Member) []analyze.Premise {
	if len(m.Log.Repeats) > 0 {
		old := m.Log.Repeats[0].File
		return []analyze.Premise{analyze.LatestState.Of("").Assumed("the old "+old+" has not overwritten a later one", m.QuoteFile(old, "")...)}
	}

	isWitnessed := m.IsInPlace() && (m.Node.Running || m.Node.Observed.WasStoppedCleanly())
	if isWitnessed || m.HasCurrentOpenSegment() {
		return nil
	}

	if lacksSegmentsOfCrash(g, m) {
		doubt := analyze.LatestState.Of("").Unknown(m.Name()+" crashed, and its open-* files are missing", m.Itself("no open segment")...)
		return []analyze.Premise{doubt.EndedBy("look for open-* files on the host")}
	}

	// A server keeps entries behind its own snapshot (cowsql/raft src/uv_snapshot.c uvRemoveOldSegmentsAndSnapshots).
	if s := m.NewestSnapshot(); s != nil && !s.IsImported() && len(m.Closed)+len(m.Log.Stretches) == 0 {
		condition := "the missing segments had no entries after the snapshot"
		return []analyze.Premise{analyze.LatestState.Of("").Assumed(condition, m.Itself("a snapshot, and no segment")...).Earlier()}
	}
	condition := analyze.LatestState.Of("").Assumed(analyze.NoOpenSegmentDeleted, m.Itself("no used open segment")...)
	condition.IsRoutine = true
	if m.IsInPlace() && m.IsIncusOrLXD() {
		condition = condition.EndedBy(daemonLogRequest(m))
	}
	return []analyze.Premise{condition}
}

// lacksSegmentsOfCrash reports whether the last run of a server has crashed, and so has left open segments, of which none is there.
func lacksSegmentsOfCrash(g *state.Group, m *state.Member) bool {
	history := m.Node.Observed.History
	served := history.Served()
	if len(m.Open) > 0 || !m.IsInPlace() || served == nil || served.State != startlog.Crashed {
		return false
	}

	// A later start closes them, even if it fails. A recovery installs a directory that has none.
	snapshot := m.NewestSnapshot()
	isImported := snapshot != nil && snapshot.IsImported() && len(m.Closed) == 0
	if len(history.Attempts) > 1 || isImported || m.Node.Observed.Facts.HasUnfinishedScript() {
		return false
	}

	// A shutdown may have closed them before it was killed. The log would then have all writes of db.bin.
	return served.EndedBy != startlog.Operator || hasDumpAfterLog(g, m)
}

// hasDumpAfterLog reports whether db.bin has writes after the end of the log. NewerDump omits one that the usual repair installs.
func hasDumpAfterLog(g *state.Group, m *state.Member) bool {
	isInstalledWithoutGap := m.Best != nil && m.Best.Dump != nil && len(m.Log.Holes) == 0
	isAhead := m.Database != nil && checks.HasDumpAheadOf(m, m.Database.Log)
	return isInstalledWithoutGap && isAhead || checks.NewerDump(g, m) != nil
}

// daemonLogRequest asks for the log that could show a clean stop. It returns "" if the input has the last run that served.
func daemonLogRequest(m *state.Member) string {
	switch log := m.Node.Observed.Log; {
	case log == nil:
		return "add the daemon's log, which shows a clean stop"
	case log.History(m.Node.System).Served() == nil:
		return "add the daemon's older logs, if they show a clean stop"
	}
	return ""
}

// dataEvidence quotes the log, or the dump of a member that has none.
func dataEvidence(m *state.Member) []analyze.Evidence {
	if evidence := m.LogEvidence(); len(evidence) > 0 || m.File(state.GlobalDatabase) == nil {
		return evidence
	}
	return m.QuoteFile(state.GlobalDatabase, "")
}

// sourcePremises says why the directory of the base may not be the last state of its server.
func sourcePremises(g *state.Group, base *state.Member) (premises []analyze.Premise) {
	claim := analyze.LatestState.Of("")
	switch {
	case g.IsRestore():
		return []analyze.Premise{claim.Unknown("writes after the backup are not in it")}
	case len(g.Members) > 1 || base.IsInPlace():
	case base.IsOldCopy():
		premises = append(premises, claim.Unknown(base.SourceName()+" may be a copy that was made before an update"))
	case base.IsLeftover(hostlayout.Staged):
		premises = append(premises, claim.Unknown("an earlier recovery may not have finished copying "+base.SourceName()))
	case g.Destination != nil && continues(g.Destination, base): // the plan accounts for all that happened since
	case base.Destination != "" || base.IsLeftover(hostlayout.SetAside):
		premises = append(premises, claim.Assumed(base.SourceName()+" is not an earlier copy"))
	}
	if g.IsSoleVoter() || len(g.Serving) > 0 {
		return premises
	}
	for _, m := range g.Members {
		for _, s := range m.Siblings {
			if sibling := (&state.Member{Model: s}); isAheadOf(sibling, base) {
				doubt := claim.Unknown(s.SourceName()+" of "+m.Name()+" has later entries", sibling.LogEvidence()...)
				premises = append(premises, doubt.EndedBy("give a copy of it the name "+path.Base(m.Home())+", and analyze again"))
			}
		}
	}
	return premises
}

// isAheadOf reports whether another directory of a host has writes after the end of the base.
func isAheadOf(m *state.Member, base *state.Member) bool {
	return !m.StandsAlone() && m.Compare(base) > 0 && m.FirstWriteNotIn(base.Model) > 0
}

// continues reports whether the server's own directory has an intact log that has gone on from all entries of a copy.
func continues(m *state.Member, source *state.Member) bool {
	copied := cmp.Or(source.AsFound, source)
	if !m.IsInPlace() || !m.Load.Starts() || m.Load.LastIndex < m.Log.End {
		return false
	}
	r := state.Compare(m.Log, copied.Log)
	wasStoppedSince := m.Log.End == copied.Log.End && copied.HasCurrentOpenSegment() && len(m.Open) == 0
	return len(r.Diffs) == 0 && r.Commands > 0 && (m.Log.End > copied.Log.End || wasStoppedSince)
}

func membersPremise(g *state.Group, base *state.Member) analyze.Premise {
	claim := analyze.MembersPresent.Of("")
	switch why := g.Unseen(); {
	case g.HasLeader():
		witnesses := analyze.Gather(g.Serving, func(m *state.Member) []analyze.Evidence { return m.Node.WitnessPremise().Evidence })
		return claim.Shown("the cluster has a leader, which has every committed entry", witnesses)
	case len(g.Serving) > 0:
		return claim.Standing("a majority of the voters keeps running, and one of them has every committed entry")
	case len(g.RemovedMajority()) > 0:
		return claim.Unknown(prose.Join(state.Addresses(g.RemovedMajority())) + " may have been ahead, and there is no copy of them")
	case why != "" && g.IsRestore():
		return claim.Unknown(why).InGeneral()
	case why != "" && g.IsSoleVoter() && base.Node.Position.Index == 0:
		return claim.Unknown("the log of " + base.Name() + " is missing")
	case why != "":
		return claim.Unknown(why)
	case g.Reference == nil:
		return claim.Assumed(restore.NoOthers)
	case g.IsSoleVoter() && len(checks.ReferenceEvidence(g)) == 0 && !base.HasPeers() && !base.ForgotSettings():
		return claim.Shown("the application's member list has no other server", base.Itself("no configuration in the log"))
	case len(replacedMembers(g)) > 0:
		condition := "the former members " + prose.Join(replacedMembers(g)) + " had no later entries"
		return claim.Assumed(condition, checks.ReferenceEvidence(g)...).EndedBy("add their old directories, or name them with --lost")
	}
	return claim.Shown("every majority of the voters includes one that was provided", checks.ReferenceEvidence(g))
}

// replacedMembers returns the addresses of the voters that a pending reconfiguration leaves out, and that were
// neither provided nor declared lost.
func replacedMembers(g *state.Group) []string {
	r := g.ReferenceReconfiguration()
	if r == nil {
		return nil
	}
	unseen := lists.Where(r.LeftOut(), func(s cowsql.Server) bool { return state.IsVoter(s) && g.IsAbsent(s) })
	return lists.Map(unseen, func(s cowsql.Server) string { return s.Address })
}

// ancestor is the comparison of a member whose log has no committed entry that the log of base lacks.
func ancestor(g *state.Group, m, base *state.Member) plan.Comparison {
	return plan.Ancestor(sharedHistory(g, m, base))
}

// sharedHistory returns the premise that m has no committed entry of its own below the position of base.
func sharedHistory(g *state.Group, m, base *state.Member) analyze.Premise {
	claim := analyze.InHistory.Of(m.Name())
	r := g.Relation(m, base)
	switch {
	case m.Node.Position.Index == 0: // only the listing can show an absence
		return claim.Shown(m.Name()+" has no entries of its own", m.Itself("no entry, no snapshot"))
	case m == base:
		return claim.Shown(m.Name()+" is the base", dataEvidence(m))
	case r.Equal > 0 || r.Shift != 0:
		text := fmt.Sprintf("the logs of %s and %s were compared at %s", m.Name(), base.Name(), prose.Range("index", r.From, r.To))
		return claim.Shown(text, append(m.LogEvidence(), base.LogEvidence()...))
	case haveOneElectorate(m, base): // Raft's leader completeness
		text := fmt.Sprintf("%s and %s have the same configuration, so every leader had the committed entries of both", m.Name(), base.Name())
		return claim.Shown(text, append(m.LogEvidence(), base.LogEvidence()...))
	case m.MayHaveRunAlone():
		condition := fmt.Sprintf("%s accepted no writes while separated from %s (their logs do not overlap)", m.Name(), base.Name())
		return claim.Assumed(condition, m.Itself(state.Position(m.Node.Position))...)
	}
	return claim.Standing(fmt.Sprintf("%s is an earlier state of the history of %s; their logs do not overlap", m.Name(), base.Name()))
}

// haveOneElectorate reports whether no change of members, and so no recovery, separates two members that cannot commit alone.
func haveOneElectorate(a, b *state.Member) bool {
	i, ofA := a.Configuration()
	j, ofB := b.Configuration()
	isAtOneIndex := ofA != nil && ofB != nil && i == j
	return isAtOneIndex && ofA.Equal(*ofB) && ofA.Voters() > 1
}

// keepUnprovenLogs backs up each directory whose start lets Raft overwrite entries that the base is not shown to have.
func (d *draft) keepUnprovenLogs() {
	for _, n := range d.Nodes {
		t, isStarted := d.started[n.Name]
		keepsNoLog := !isStarted || n.Name == d.Base || n.Fate != analyze.FateKept || t.Replaced
		if keepsNoLog || t.IsSpare() || t.Conflict == 0 && n.Comparison.IsProven() {
			continue
		}
		first := slices.IndexFunc(d.Actions, func(a recovery.Action) bool { return a.Op == recovery.Start })
		if first < 0 {
			return
		}
		h := t.Host()
		why := prose.Either(t.Conflict > 0, "the leader will truncate its log", "a snapshot will replace its log, which could not be compared")
		backup := do.Keep{Recursive: true, Path: t.Live(h, t.Home()), Why: answer.WhyKept(why, t.Node.DataBytes)}.On(h)
		d.Actions = slices.Insert(d.Actions, first, backup)
	}
}
