package plans

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// premises returns what every plan that continues from base rests on, apart from the comparisons of the nodes.
func premises(g *state.Group, base *ondisk.Model) []analyze.Premise {
	return append([]analyze.Premise{
		membersPremise(g, base),
		analyze.NoOutsideWrites.Of("").Standing("no session wrote with sql_log_bin=0"),
		filesPremise(base),
		durabilityPremise(g, base),
	}, slices.Concat(snapshotPremises(g, base), formerLogPremises(g))...)
}

// formerLogPremises covers the nodes whose current logs were not provided. Any of them may be ahead of the base.
func formerLogPremises(g *state.Group) []analyze.Premise {
	return lists.Map(lists.Where(g.Servers(), (*ondisk.Model).HasOnlyFormerLog), func(m *ondisk.Model) analyze.Premise {
		dir := path.Dir(m.Conf.LogBin.V)
		return analyze.LatestState.Of(m.Name).Unknown("the log of "+m.Name+" is in "+dir+", which was not provided", m.File(m.ConfFile, "log_bin")...).
			EndedBy("copy that directory instead of the older log in the data directory")
	})
}

// snapshotPremises covers what this copy of the store does not show of its snapshot. That matters if the tables come from there, whichever
// log the plan continues from.
func snapshotPremises(g *state.Group, base *ondisk.Model) []analyze.Premise {
	source := g.Source()
	if source == nil || source != base && slices.ContainsFunc(g.Servers(), (*ondisk.Model).Serves) {
		return nil
	}
	if source == base && base.Layout != ondisk.LayoutStore && base.Serves() { // a data node that has the store below its directory
		return nil
	}
	return snapshotDoubts(source, analyze.FilesComplete.Of(source.Name))
}

func snapshotDoubts(m *ondisk.Model, claim analyze.Claim) (doubts []analyze.Premise) {
	if part := m.Store.UnknownPart; part != "" {
		doubts = append(doubts, claim.Assumed("the snapshot is complete (part "+part+" has none of the expected files)", m.StoreEnd()...).
			EndedBy("compare the copy of that part with the bucket"))
	}
	if m.Store.LacksExtents {
		doubts = append(doubts, claim.Assumed("the bucket has the table data (its folder smartengine is not in this copy)", m.StoreEnd()...).
			EndedBy("add that folder to the copy"))
	}
	return doubts
}

func positionEvidence(m *ondisk.Model) []analyze.Evidence {
	if m.Layout == ondisk.LayoutStore {
		return m.StoreEnd()
	}
	return m.End()
}

// membersPremise leaves members that were not provided to the gate, and a lost majority to the strategy.
func membersPremise(g *state.Group, base *ondisk.Model) analyze.Premise {
	claim := analyze.MembersPresent.Of("")
	if len(g.Addr) == 0 {
		return claim.Assumed(restore.NoOthers)
	}
	return claim.Shown("the provided nodes were compared with the member list "+prose.Join(g.Addr), positionEvidence(base))
}

func filesPremise(m *ondisk.Model) analyze.Premise {
	claim := analyze.FilesComplete.Of(m.Name)
	if definition := m.TableWithoutEngine(); definition != "" {
		return claim.Unknown("the directory of smartengine was not provided, although "+m.Name+" has tables there", m.File(definition, "a table")...).
			EndedBy("add that directory to the copy")
	}
	if m.Layout == ondisk.LayoutStore {
		return claim.Shown("the slices of "+m.Name+" were compared with the index of the archive", m.StoreEnd())
	}
	return claim.Shown("the log files of "+m.Name+" were compared with their index", m.File(m.IndexPath, prose.Count(len(m.Chain), "log file")))
}

// A member syncs its log only as sync_binlog says (wesql plugin/raft_replication/consensus_binlog.cc consensus_append_log_entry). A leader that
// crashed takes a logged transaction that its engine does not know for committed (consensus_recovery_manager.cc), so the engines must sync too.
var syncOptions = []string{"sync_binlog", "innodb_flush_log_at_trx_commit", "smartengine_flush_log_at_trx_commit"}

// lateSyncs returns the options with which the node acknowledges a commit before it is on the disk.
func lateSyncs(m *ondisk.Model) []optionfile.Setting {
	return lists.Where(m.Settings, func(s optionfile.Setting) bool {
		applies := s.Name == "sync_binlog" || !m.Logger()
		return slices.Contains(syncOptions, s.Name) && s.HasValue && s.Value != "1" && applies
	})
}

func wasShutDown(m *ondisk.Model) bool {
	isEngineClean := m.Engine == nil || !m.Engine.Crashed
	return !m.Log.InUse && m.Redo.Known && m.Redo.Clean && isEngineClean
}

// durabilityPremise says whether the servers may have acknowledged commits that no disk has. That one serves now proves
// nothing: its files do not show whether it has started after a crash of all.
func durabilityPremise(g *state.Group, base *ondisk.Model) analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	crashed := lists.Where(g.Servers(), func(m *ondisk.Model) bool { return !wasShutDown(m) })
	if len(crashed) == 0 {
		return claim.Shown("the servers were shut down", positionEvidence(base))
	}

	// While all members serve, the answer claims nothing about the past, so a setting alone is no alarm.
	if !slices.ContainsFunc(g.Servers(), func(m *ondisk.Model) bool { return !m.Node.Observed.Serves() }) {
		crashed = nil
	}

	var options []string
	losesOnCrash := false
	var evidence []analyze.Evidence
	for _, m := range crashed {
		for _, s := range lateSyncs(m) {
			losesOnCrash = losesOnCrash || strings.HasSuffix(s.Name, "commit") && s.Value == "0"
			options = append(options, s.Name+"="+s.Value)
			evidence = append(evidence, m.At(s.Span, s.Name+"="+s.Value)...)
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
	if state.MayServe(base) {
		return claim.Standing("no commit was lost before the running server on "+base.Name+" started", positionEvidence(base)...)
	}
	if slices.ContainsFunc(crashed, func(m *ondisk.Model) bool { return m.ConfFile == "" }) {
		return claim.Standing(prose.Join(syncOptions) + " had their default of 1; no option file was provided")
	}
	return claim.Shown("the option files leave "+prose.Join(syncOptions)+" at 1",
		analyze.Gather(crashed, func(m *ondisk.Model) []analyze.Evidence { return m.File(m.ConfFile, "no other value") }))
}

// sharedHistory returns the premise that m has no committed entry of its own below the position of base.
func sharedHistory(g *state.Group, m, base *ondisk.Model) analyze.Premise {
	claim := analyze.InHistory.Of(m.Name)
	switch r := g.Relate(m, base); {
	case m == base || m.Position().Index == 0:
		return claim.Shown(m.Name+" has no entries of its own", positionEvidence(m))
	case r.Common():
		text := fmt.Sprintf("the logs of %s and %s were compared at %s", m.Name, base.Name, prose.Range("entry", r.First, r.Last))
		return claim.Shown(text, append(positionEvidence(m), positionEvidence(base)...))
	case m.Forced() || base.Forced():
		text := fmt.Sprintf("%s accepted no writes while separated from %s (one was forced to lead, and their logs do not overlap)", m.Name, base.Name)
		return claim.Assumed(text, positionEvidence(m)...)
	}
	return claim.Standing(fmt.Sprintf("%s and %s are states of one history; their logs do not overlap, and neither was forced to lead", m.Name, base.Name))
}
