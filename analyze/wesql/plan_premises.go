package wesql

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/optionfile"
)

// premises returns what every plan that continues from base rests on, apart from the comparisons of the nodes.
func (g *group) premises(base *model) []analyze.Premise {
	return append([]analyze.Premise{
		g.membersPremise(base),
		analyze.NoOutsideWrites.Of("").Standing("no session wrote with sql_log_bin=0"),
		base.filesPremise(),
		g.durabilityPremise(base),
	}, slices.Concat(g.snapshotPremises(base), g.formerLogPremises())...)
}

// formerLogPremises covers the nodes whose current logs were not provided. Any of them may be ahead of the base.
func (g *group) formerLogPremises() []analyze.Premise {
	return lists.Map(lists.Where(g.servers(), (*model).hasOnlyFormerLog), func(m *model) analyze.Premise {
		dir := path.Dir(m.Conf.LogBin.V)
		return analyze.LatestState.Of(m.Name).Unknown("the log of "+m.Name+" is in "+dir+", which was not provided", m.file(m.ConfFile, "log_bin")...).
			EndedBy("copy that directory instead of the older log in the data directory")
	})
}

// snapshotPremises covers what this copy of the store does not show of its snapshot. That matters if the tables come from there, whichever
// log the plan continues from.
func (g *group) snapshotPremises(base *model) []analyze.Premise {
	source := g.source()
	if source == nil || source != base && slices.ContainsFunc(g.servers(), (*model).serves) {
		return nil
	}
	if source == base && base.Layout != layoutStore && base.serves() { // a data node that has the store below its directory
		return nil
	}
	return source.snapshotDoubts(analyze.FilesComplete.Of(source.Name))
}

func (m *model) snapshotDoubts(claim analyze.Claim) (doubts []analyze.Premise) {
	if part := m.Store.UnknownPart; part != "" {
		doubts = append(doubts, claim.Assumed("the snapshot is complete (part "+part+" has none of the expected files)", m.storeEnd()...).
			EndedBy("compare the copy of that part with the bucket"))
	}
	if m.Store.LacksExtents {
		doubts = append(doubts, claim.Assumed("the bucket has the table data (its folder smartengine is not in this copy)", m.storeEnd()...).
			EndedBy("add that folder to the copy"))
	}
	return doubts
}

func (m *model) positionEvidence() []analyze.Evidence {
	if m.Layout == layoutStore {
		return m.storeEnd()
	}
	return m.end()
}

// membersPremise leaves members that were not provided to the gate, and a lost majority to the strategy.
func (g *group) membersPremise(base *model) analyze.Premise {
	claim := analyze.MembersPresent.Of("")
	if len(g.addr) == 0 {
		return claim.Assumed(recovery.NoOthers)
	}
	return claim.Shown("the provided nodes were compared with the member list "+prose.Join(g.addr), base.positionEvidence())
}

func (m *model) filesPremise() analyze.Premise {
	claim := analyze.FilesComplete.Of(m.Name)
	if definition := m.tableWithoutEngine(); definition != "" {
		return claim.Unknown("the directory of smartengine was not provided, although "+m.Name+" has tables there", m.file(definition, "a table")...).
			EndedBy("add that directory to the copy")
	}
	if m.Layout == layoutStore {
		return claim.Shown("the slices of "+m.Name+" were compared with the index of the archive", m.storeEnd())
	}
	return claim.Shown("the log files of "+m.Name+" were compared with their index", m.file(m.IndexPath, prose.Count(len(m.Chain), "log file")))
}

// A member syncs its log only as sync_binlog says (wesql plugin/raft_replication/consensus_binlog.cc consensus_append_log_entry). A leader that
// crashed takes a logged transaction that its engine does not know for committed (consensus_recovery_manager.cc), so the engines must sync too.
var syncOptions = []string{"sync_binlog", "innodb_flush_log_at_trx_commit", "smartengine_flush_log_at_trx_commit"}

// lateSyncs returns the options with which the node acknowledges a commit before it is on the disk.
func (m *model) lateSyncs() []optionfile.Setting {
	return lists.Where(m.settings, func(s optionfile.Setting) bool {
		applies := s.Name == "sync_binlog" || !m.logger()
		return slices.Contains(syncOptions, s.Name) && s.HasValue && s.Value != "1" && applies
	})
}

func (m *model) wasShutDown() bool {
	isEngineClean := m.Engine == nil || !m.Engine.Crashed
	return !m.log.InUse && m.Redo.Known && m.Redo.Clean && isEngineClean
}

// durabilityPremise says whether the servers may have acknowledged commits that no disk has. That one serves now proves
// nothing: its files do not show whether it has started after a crash of all.
func (g *group) durabilityPremise(base *model) analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	crashed := lists.Where(g.servers(), func(m *model) bool { return !m.wasShutDown() })
	if len(crashed) == 0 {
		return claim.Shown("the servers were shut down", base.positionEvidence())
	}

	// While all members serve, the answer claims nothing about the past, so a setting alone is no alarm.
	if !slices.ContainsFunc(g.servers(), func(m *model) bool { return !m.Node.Observed.Serves() }) {
		crashed = nil
	}

	var options []string
	losesOnCrash := false
	var evidence []analyze.Evidence
	for _, m := range crashed {
		for _, s := range m.lateSyncs() {
			losesOnCrash = losesOnCrash || strings.HasSuffix(s.Name, "commit") && s.Value == "0"
			options = append(options, s.Name+"="+s.Value)
			evidence = append(evidence, m.at(s.Span, s.Name+"="+s.Value)...)
		}
	}
	slices.Sort(options)
	if listed := strings.Join(slices.Compact(options), ", "); listed != "" {
		risk := prose.Either(losesOnCrash, "The", "If the hosts lost power, the") + " last commits may be gone (" + listed + ")"
		condition := "the last commits reached a disk despite " + listed
		if base.Node.Observed.Serves() {
			return claim.Unsynced(condition, "The cluster may have restarted after a crash. "+risk, evidence...).Earlier()
		}
		return claim.Unsynced(condition, risk, evidence...)
	}
	if base.mayServe() {
		return claim.Standing("no commit was lost before the running server on "+base.Name+" started", base.positionEvidence()...)
	}
	if slices.ContainsFunc(crashed, func(m *model) bool { return m.ConfFile == "" }) {
		return claim.Standing(prose.Join(syncOptions) + " had their default of 1; no option file was provided")
	}
	return claim.Shown("the option files leave "+prose.Join(syncOptions)+" at 1",
		analyze.Gather(crashed, func(m *model) []analyze.Evidence { return m.file(m.ConfFile, "no other value") }))
}

// sharedHistory returns the premise that m has no committed entry of its own below the position of base.
func (g *group) sharedHistory(m, base *model) analyze.Premise {
	claim := analyze.InHistory.Of(m.Name)
	switch r := g.relate(m, base); {
	case m == base || m.position().Index == 0:
		return claim.Shown(m.Name+" has no entries of its own", m.positionEvidence())
	case r.common():
		text := fmt.Sprintf("the logs of %s and %s were compared at %s", m.Name, base.Name, prose.Range("entry", r.First, r.Last))
		return claim.Shown(text, append(m.positionEvidence(), base.positionEvidence()...))
	case m.forced() || base.forced():
		text := fmt.Sprintf("%s accepted no writes while separated from %s (one was forced to lead, and their logs do not overlap)", m.Name, base.Name)
		return claim.Assumed(text, m.positionEvidence()...)
	}
	return claim.Standing(fmt.Sprintf("%s and %s are states of one history; their logs do not overlap, and neither was forced to lead", m.Name, base.Name))
}
