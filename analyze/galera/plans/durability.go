package plans

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const provideOptions = "provide the option files with each directory"

// durabilityPremises say whether the nodes that ran last may have acknowledged commits that no disk has.
func durabilityPremises(g *state.Group, base *state.Model) []analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	if base.IsUp() {
		return []analyze.Premise{runningDurabilityPremise(g, base)}
	}
	crashed := lists.Where(g.Nodes, func(m *state.Model) bool { return m.UUID == base.UUID && crashedLast(g, m, base) })
	if len(crashed) == 0 {
		return []analyze.Premise{claim.Shown("the last nodes were shut down or backed up, which flushes all commits", base.StateEvidence())}
	}
	if late := lists.Where(crashed, func(m *state.Model) bool { return mayHaveLostRedo(m, m.HasKeptPageCache()) }); len(late) > 0 {
		return []analyze.Premise{lateFlushPremise(late)}
	}
	var premises []analyze.Premise
	if p, ok := unsyncedBinlogPremise(g, crashed, base); ok {
		premises = append(premises, p)
	} else if slices.ContainsFunc(crashed, (*state.Model).HasUndecidedCommits) {
		premises = append(premises, claim.Standing("a binary log that was not read has every acknowledged commit"))
	}
	unconfigured := lists.Where(crashed, func(m *state.Model) bool { return !m.HasOptions() })
	switch {
	case len(unconfigured) > 0 && slices.ContainsFunc(crashed, showsPowerCut):
		return append(premises, claim.Unsynced("innodb_flush_log_at_trx_commit was 1", "The files point to a power cut, and no option file was provided: "+
			"unless innodb_flush_log_at_trx_commit was 1, about the last second of commits may be gone").EndedBy(provideOptions))
	case len(unconfigured) > 0:
		return append(premises, claim.Standing("innodb_flush_log_at_trx_commit had its default of 1; no option file was provided"))
	case slices.ContainsFunc(crashed, (*state.Model).FlushesLate):
		evidence := analyze.Gather(lists.Where(crashed, (*state.Model).FlushesLate), bootEvidence)
		return append(premises, claim.Shown("the hosts that flush late have not booted since their servers crashed", evidence))
	}
	return append(premises, claim.Shown("the option files leave innodb_flush_log_at_trx_commit at 1", analyze.Gather(crashed, flushEvidence)))
}

// showsPowerCut reports whether a short cache has no other explanation. A container that restarts after any crash has no position, which
// empties its cache. The end of that run removes gvwstate.dat.
func showsPowerCut(m *state.Model) bool {
	if !m.HasShortCache() {
		return false
	}

	wasRestarted := m.Node.Observed.Start != nil && (m.View == nil || m.WasStartedAfterCrash())
	return !wasRestarted || m.Cache.Index.Len() > 0
}

// runningDurabilityPremise is for a cluster that is up. If it has come back from a crash of all members, that crash
// may have cost commits. No plan changes that.
func runningDurabilityPremise(g *state.Group, base *state.Model) analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	hasRestarted := g.HasRestartedAfterCrash(base) || hasRecentTotalCrash(g, base)

	// Without a log, a restart may be unseen. While all nodes serve, the answer claims nothing about the past, so a setting alone is no alarm.
	hasOutage := slices.ContainsFunc(g.Nodes, func(m *state.Model) bool { return !m.Node.Observed.Serves() })
	mayHaveRestarted := hasRestarted || hasOutage && base.Node.Observed.Last == nil && !hasOutlivedMember(g, base)
	if mayHaveRestarted && !isRestartSettled(g, base) {
		late := lists.Where(g.Nodes, func(m *state.Model) bool { return mayHaveLostRedo(m, g.HasKeptPowerSinceCrash(m)) })
		if len(late) > 0 {
			return afterRestart(lateFlushPremise(late))
		}
		exposed := lists.Where(g.Nodes, func(m *state.Model) bool { return m.HasUnsyncedBinlog() && !g.HasKeptPowerSinceCrash(m) })
		if len(exposed) > 0 {
			return afterRestart(binlogPremise(exposed, "the last commits may have been rolled back"))
		}
		if hasRestarted && !base.HasOptions() {
			return claim.Assumed("innodb_flush_log_at_trx_commit was 1 when the cluster crashed").EndedBy(provideOptions).Earlier()
		}
	}
	return claim.Standing("no commit was lost before the running server on "+base.Name()+" started", base.ServerEvidence()...)
}

// hasOutlivedMember reports whether a member that is down was in a primary view with the present run of the base.
// The start of the base then belongs to an earlier incident, as in isRestartSettled.
func hasOutlivedMember(g *state.Group, base *state.Model) bool {
	// A server that still waits for its first primary view does not reply, and has the gvwstate.dat of its previous run.
	facts := base.Node.Observed.Facts
	if facts == nil || facts.Reply == nil || facts.Reply.State == "" || len(base.SavedProcesses()) == 0 {
		return false
	}

	return slices.ContainsFunc(g.Nodes, func(m *state.Model) bool { return !m.IsUp() && slices.Contains(m.SavedProcesses(), base.View.MyUUID) })
}

// hasRecentTotalCrash also finds a crash that later restarts have removed from the last run of every node.
func hasRecentTotalCrash(g *state.Group, base *state.Model) bool {
	restart := g.LastTotalCrash()
	return !restart.IsZero() && base.Node.Observed.Last != nil && !base.IsOldRestart(restart)
}

// isRestartSettled reports whether the start of the running base belongs to an earlier incident.
func isRestartSettled(g *state.Group, base *state.Model) bool {
	seen := &base.Node.Observed
	if seen.Last == nil || seen.Last.Start.IsZero() {
		return false
	}
	if base.IsOldRestart(seen.RunTime(seen.Last.Start)) {
		return true
	}

	// A member has served beside it since, and has then gone down: that is the present incident.
	return slices.ContainsFunc(g.Nodes, func(m *state.Model) bool {
		last := m.Node.Observed.Last
		return !m.IsUp() && last != nil && last.Served != nil && last.Served.Time.After(seen.Last.Start)
	}) || g.HasScriptEndedSinceCrash() // its plan has stated the risk
}

func afterRestart(p analyze.Premise) analyze.Premise {
	p.Risk = "The cluster may have restarted after a crash. " + p.Risk
	return p.Earlier()
}

// mayHaveLostRedo reports whether a crashed node may lack commits that it acknowledged. With the value 2, only a crash of the host loses them.
func mayHaveLostRedo(m *state.Model, hasKeptPageCache bool) bool {
	return m.FlushesLate() && (m.Layout.Server.FlushLog.V == 0 || !hasKeptPageCache)
}

func bootEvidence(m *state.Model) []analyze.Evidence {
	return m.Whole("/run/systemd/system", "booted by "+m.Node.Observed.Facts.Booted.Format(time.DateTime))
}

// crashedLast reports whether a node crashed, and the base is not shown to have outlived it.
func crashedLast(g *state.Group, m, base *state.Model) bool {
	hadNoData := !m.Condition.Usable() && !m.HadOwnData()
	if !m.HasCrashed() || m.Backup != nil || hadNoData {
		return false
	}
	view, isDropped := g.DroppedFrom(m)
	leftLast := base.Clean() && base.SaysLast() && base.Span.Floor.Reaches(m.Span.Last())
	return m == base || !leftLast && (!isDropped || !base.Span.Floor.Reaches(view.Seqno))
}

func flushEvidence(m *state.Model) []analyze.Evidence {
	if flush := m.Layout.Server.FlushLog; flush.Set {
		return m.At(flush.At, fmt.Sprintf("innodb_flush_log_at_trx_commit = %d", flush.V))
	}
	if len(m.Layout.Options) == 0 {
		return m.Whole("container command", "no innodb_flush_log_at_trx_commit")
	}
	return m.Whole(m.Layout.Options[0], "no innodb_flush_log_at_trx_commit")
}

// lateFlushPremise is for nodes that flush once a second. With 0 the log is not even written at a commit, so
// the crash of the server alone loses it (MariaDB/server storage/innobase/trx/trx0trx.cc trx_flush_log_if_needed).
func lateFlushPremise(late []*state.Model) analyze.Premise {
	values := lists.Map(late, func(m *state.Model) int64 { return m.Layout.Server.FlushLog.V })
	option := fmt.Sprintf("innodb_flush_log_at_trx_commit=%d", slices.Min(values))
	risk := prose.Either(slices.Min(values) == 0, "About", "If the hosts lost power, about") + " the last second of commits may be gone (" + option + ")"
	return analyze.CommitsDurable.Of("").Unsynced("the last commits reached a disk despite "+option, risk, analyze.Gather(late, flushEvidence)...)
}

// unsyncedBinlogPremise is for prepared transactions that a start rolls back although a client may have seen them committed.
func unsyncedBinlogPremise(g *state.Group, crashed []*state.Model, base *state.Model) (analyze.Premise, bool) {
	exposed := lists.Where(crashed, func(m *state.Model) bool { return m.HasUnsyncedBinlog() && !m.HasKeptPageCache() })
	seqnos := analyze.Gather(exposed, func(m *state.Model) []int64 { return m.RolledBackAfter(base.Span.Floor.LastProven()) })
	switch {
	case slices.ContainsFunc(exposed, (*state.Model).WasStartedAfterCrash):
		return binlogPremise(exposed, "the last commits may have been rolled back"), true
	case slices.ContainsFunc(exposed, func(m *state.Model) bool { return !m.Span.Ceiling.IsProven() }):
		return binlogPremise(exposed, "the last commits may be rolled back at the start"), true
	case len(seqnos) > 0:
		count := len(lists.Distinct(seqnos, func(s int64) int64 { return s }))
		return binlogPremise(exposed, "a start may roll back "+prose.Count(count, "prepared transaction")+", possibly acknowledged"), true
	}
	return analyze.Premise{}, false
}

func binlogPremise(exposed []*state.Model, consequence string) analyze.Premise {
	option := fmt.Sprintf("sync_binlog=%d", exposed[0].SyncBinlog())
	risk := fmt.Sprintf("If the hosts lost power, %s (%s)", consequence, option)
	evidence := analyze.Gather(exposed, func(m *state.Model) []analyze.Evidence { return m.Whole(cmp.Or(m.BinlogIndex(), m.Data), option) })
	return analyze.CommitsDurable.Of("").Unsynced("the last commits reached the binary log despite "+option, risk, evidence...)
}
