package cowsql

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// premises returns what every plan that continues from base rests on, apart from the comparisons of the members.
func (g *group) premises(base *member) []analyze.Premise {
	premises := []analyze.Premise{
		g.membersPremise(base),
		analyze.NoOutsideWrites.Of("").Standing("nothing changed a database except through the Raft log"),
		analyze.FilesComplete.Of(base.name()).Shown("the segments and snapshots of "+base.name()+" were checked for gaps", base.dataEvidence()),
		// cowsql/raft src/replication.c replicationQuorum; src/uv_fs.c opens segments with O_DSYNC
		analyze.CommitsDurable.Of("").Standing("a majority had synced each entry before it was acknowledged; no setting turns that off"),
	}
	if condition := g.rollbackCondition(base); condition != "" {
		remedy := prose.Either(g.possibleMajority(base) == nil, "add the directories that the restore has replaced",
			"use lastwrite collect. If a backup or snapshot was restored, add the directories from before that")
		premises = append(premises, analyze.LatestState.Of("").Assumed(condition, base.logEvidence()...).EndedBy(remedy))
	}
	return slices.Concat(premises, g.earlyEndPremises(), g.sourcePremises(base))
}

// earlyEndPremises returns the condition under which the voters' logs have all committed entries, if their files suggest otherwise.
func (g *group) earlyEndPremises() []analyze.Premise {
	early := g.votersEndingEarly()
	isSingle := len(g.members) == 1 && !g.members[0].hasPeers() // see logEndPremises
	if len(early) == 0 || len(g.serving) > 0 || g.isRestore() || isSingle {
		return nil
	}

	condition := fmt.Sprintf("%s on %s (the log ends %s)", analyze.NoOpenSegmentDeleted, prose.Join(names(early)), g.whyLogEndsEarly(early[0]))
	evidence := analyze.Gather(early, func(m *member) []analyze.Evidence { return m.itself("no used open segment") })
	return []analyze.Premise{analyze.LatestState.Of("").Assumed(condition, evidence...).EndedBy("look for open-* files on the hosts, or collect from them")}
}

// logEndPremises returns the condition under which the log of a single server has its last writes. Without its open
// segments, the directory of a crashed server equals that of a clean stop, and no peer can show the difference.
func (m *member) logEndPremises() []analyze.Premise {
	isWitnessed := m.isInPlace() && (m.Node.Running || m.Node.Observed.WasStoppedCleanly())
	if isWitnessed || m.hasCurrentOpenSegment() {
		return nil
	}

	// A server keeps entries behind its own snapshot (cowsql/raft src/uv_snapshot.c uvRemoveOldSegmentsAndSnapshots).
	if s := m.newestSnapshot(); s != nil && !s.isImported() && len(m.closed)+len(m.Log.Stretches) == 0 {
		condition := "the missing segments had no entries after the snapshot"
		return []analyze.Premise{analyze.LatestState.Of("").Assumed(condition, m.itself("a snapshot, and no segment")...).Earlier()}
	}
	condition := analyze.LatestState.Of("").Assumed(analyze.NoOpenSegmentDeleted, m.itself("no used open segment")...)
	if m.isInPlace() && m.isIncusOrLXD() {
		condition = condition.EndedBy(m.daemonLogRequest())
	}
	return []analyze.Premise{condition}
}

// daemonLogRequest asks for the log that could show a clean stop. It returns "" if the input has the last run that served.
func (m *member) daemonLogRequest() string {
	switch log := m.Node.Observed.Log; {
	case log == nil:
		return "add the daemon's log, which shows a clean stop"
	case log.History(m.Node.System).Served() == nil:
		return "add the daemon's older logs, if they show a clean stop"
	}
	return ""
}

// dataEvidence quotes the log, or the dump of a member that has none.
func (m *member) dataEvidence() []analyze.Evidence {
	if evidence := m.logEvidence(); len(evidence) > 0 || m.file(globalDatabase) == nil {
		return evidence
	}
	return m.whole(globalDatabase, "")
}

// sourcePremises says why the directory of the base may not be the last state of its server.
func (g *group) sourcePremises(base *member) (premises []analyze.Premise) {
	claim := analyze.LatestState.Of("")
	switch {
	case g.isRestore():
		return []analyze.Premise{claim.Unknown("writes after the backup are not in it")}
	case len(g.members) > 1 || base.isInPlace():
	case base.isOldCopy():
		premises = append(premises, claim.Unknown(base.sourceName()+" may be a copy that was made before an update"))
	case base.isLeftover(hostlayout.Staged):
		premises = append(premises, claim.Unknown("an earlier recovery may not have finished copying "+base.sourceName()))
	case g.destination != nil && g.destination.continues(base): // the plan accounts for all that happened since
	case base.Destination != "" || base.isLeftover(hostlayout.SetAside):
		premises = append(premises, claim.Assumed(base.sourceName()+" is not an earlier copy"))
	}
	if g.isSoleVoter() || len(g.serving) > 0 {
		return premises
	}
	for _, m := range g.members {
		for _, s := range m.Siblings {
			if sibling := (&member{model: s}); sibling.isAheadOf(base) {
				doubt := claim.Unknown(s.sourceName()+" of "+m.name()+" has later entries", sibling.logEvidence()...)
				premises = append(premises, doubt.EndedBy("give a copy of it the name "+path.Base(m.home())+", and analyze again"))
			}
		}
	}
	return premises
}

// isAheadOf reports whether another directory of a host has writes after the end of the base.
func (m *member) isAheadOf(base *member) bool {
	return !m.standsAlone() && m.compare(base) > 0 && m.firstWriteNotIn(base.model) > 0
}

// continues reports whether the server's own directory has an intact log that has gone on from all entries of a copy.
func (m *member) continues(source *member) bool {
	copied := cmp.Or(source.AsFound, source)
	if !m.isInPlace() || !m.Load.starts() || m.Load.LastIndex < m.Log.End {
		return false
	}
	r := compare(m.Log, copied.Log)
	wasStoppedSince := m.Log.End == copied.Log.End && copied.hasCurrentOpenSegment() && len(m.open) == 0
	return len(r.Diffs) == 0 && r.Commands > 0 && (m.Log.End > copied.Log.End || wasStoppedSince)
}

func (g *group) membersPremise(base *member) analyze.Premise {
	claim := analyze.MembersPresent.Of("")
	switch why := g.unseen(); {
	case g.hasLeader():
		witnesses := analyze.Gather(g.serving, func(m *member) []analyze.Evidence { return m.Node.WitnessPremise().Evidence })
		return claim.Shown("the cluster has a leader, which has every committed entry", witnesses)
	case len(g.serving) > 0:
		return claim.Standing("a majority of the voters keeps running, and one of them has every committed entry")
	case len(g.removedMajority()) > 0:
		return claim.Unknown(prose.Join(addresses(g.removedMajority())) + " may have been ahead, and there is no copy of them")
	case why != "" && g.isRestore():
		return claim.Unknown(why).InGeneral()
	case why != "" && g.isSoleVoter() && base.Node.Position.Index == 0:
		return claim.Unknown("the log of " + base.name() + " is missing")
	case why != "":
		return claim.Unknown(why)
	case g.reference == nil:
		return claim.Assumed(recovery.NoOthers)
	case len(g.replacedMembers()) > 0:
		condition := "the former members " + prose.Join(g.replacedMembers()) + " had no later entries"
		return claim.Assumed(condition, g.referenceEvidence()...).EndedBy("add their old directories, or name them with --lost")
	}
	return claim.Shown("every majority of the voters includes one that was provided", g.referenceEvidence())
}

// replacedMembers returns the addresses of the voters that a pending reconfiguration leaves out, and that were
// neither provided nor declared lost.
func (g *group) replacedMembers() []string {
	r := g.referenceReconfiguration()
	if r == nil {
		return nil
	}
	unseen := lists.Where(r.leftOut(), func(s cowsql.Server) bool { return isVoter(s) && g.isAbsent(s) })
	return lists.Map(unseen, func(s cowsql.Server) string { return s.Address })
}

// ancestor is the comparison of a member whose log has no committed entry that the log of base lacks.
func (g *group) ancestor(m, base *member) plan.Comparison {
	return plan.Ancestor(g.sharedHistory(m, base))
}

// sharedHistory returns the premise that m has no committed entry of its own below the position of base.
func (g *group) sharedHistory(m, base *member) analyze.Premise {
	claim := analyze.InHistory.Of(m.name())
	r := g.relation(m, base)
	switch {
	case m.Node.Position.Index == 0: // only the listing can show an absence
		return claim.Shown(m.name()+" has no entries of its own", m.itself("no entry, no snapshot"))
	case m == base:
		return claim.Shown(m.name()+" is the base", m.dataEvidence())
	case r.Equal > 0 || r.Shift != 0:
		text := fmt.Sprintf("the logs of %s and %s were compared at %s", m.name(), base.name(), prose.Range("index", r.From, r.To))
		return claim.Shown(text, append(m.logEvidence(), base.logEvidence()...))
	case haveOneElectorate(m, base): // Raft's leader completeness
		text := fmt.Sprintf("%s and %s have the same configuration, so every leader had the committed entries of both", m.name(), base.name())
		return claim.Shown(text, append(m.logEvidence(), base.logEvidence()...))
	case m.mayHaveRunAlone():
		condition := fmt.Sprintf("%s accepted no writes while separated from %s (their logs do not overlap)", m.name(), base.name())
		return claim.Assumed(condition, m.itself(position(m.Node.Position))...)
	}
	return claim.Standing(fmt.Sprintf("%s is an earlier state of the history of %s; their logs do not overlap", m.name(), base.name()))
}

// haveOneElectorate reports whether no change of members, and so no recovery, separates two members that cannot commit alone.
func haveOneElectorate(a, b *member) bool {
	i, ofA := a.configuration()
	j, ofB := b.configuration()
	isAtOneIndex := ofA != nil && ofB != nil && i == j
	return isAtOneIndex && ofA.Equal(*ofB) && ofA.Voters() > 1
}

// keepUnprovenLogs backs up each directory whose start lets Raft overwrite entries that the base is not shown to have.
func (d *draft) keepUnprovenLogs() {
	for _, n := range d.Nodes {
		t, isStarted := d.started[n.Name]
		keepsNoLog := !isStarted || n.Name == d.Base || n.Fate != analyze.FateKept || t.Replaced
		if keepsNoLog || t.isSpare() || t.Conflict == 0 && n.Comparison.IsProven() {
			continue
		}
		first := slices.IndexFunc(d.Actions, func(a recovery.Action) bool { return a.Op == recovery.Start })
		if first < 0 {
			return
		}
		h := t.host()
		why := prose.Either(t.Conflict > 0, "the leader will truncate its log", "a snapshot will replace its log, which could not be compared")
		backup := do.Keep{Recursive: true, Path: t.live(h, t.home()), Why: recovery.WhyKept(why, t.Node.DataBytes)}.On(h)
		d.Actions = slices.Insert(d.Actions, first, backup)
	}
}
