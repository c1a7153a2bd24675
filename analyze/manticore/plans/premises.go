package plans

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// compareWithSource ends a doubt about documents that no file may have.
const compareWithSource = "compare the documents with the source that the tables are filled from"

// premises returns what every plan that continues from base rests on, apart from the comparisons of the members.
func premises(g *state.Group, base *state.Member) []analyze.Premise {
	return append([]analyze.Premise{
		membersPremise(g, base),
		analyze.NoOutsideWrites.Of("").Standing("no member changed a replicated table while it was outside the cluster"),
		filesPremise(base),
		durabilityPremise(g, base),
	}, slices.Concat(lastStartPremises(g, base), setAsidePremises(g, base), logPlacePremises(g, base), unloggedSSTPremises(g), g.BulkImportPremises(base))...)
}

// unloggedSSTPremises covers a new history whose joiners have no log of what they had. One of them may have had the newest tables.
func unloggedSSTPremises(g *state.Group) []analyze.Premise {
	for _, m := range g.Counted() {
		older := lists.Where(g.Counted(), func(o *state.Member) bool { return o.Past == m.Past && ondisk.IsYounger(m.UUID, o.UUID) })
		wasLast := func(o *state.Member) bool { return provider.IsMarkedSafe(o.State) }
		if len(older) == 0 || slices.ContainsFunc(older, wasLast) || g.WasBegunByPlan(m.UUID) {
			continue
		}

		// A joiner forgets its position if a peer has another cluster_epoch (src/searchdreplication.cpp ForceSst).
		isUnknown := func(o *state.Member) bool {
			isLogged := slices.ContainsFunc(o.Host.Overwrites(), func(x ondisk.Overwrite) bool { return x.NewUUID == o.UUID && x.IsLogged() })
			return !isLogged && !o.HasSupersededLogs()
		}
		claim := analyze.LatestState.Of("")
		if (m.TookSST() || m.IsJoiner()) && isUnknown(m) {
			condition := "the SST to " + m.NodeName() + " has overwritten no newer tables"
			return []analyze.Premise{claim.Assumed(condition, m.QuoteState("uuid")...).Earlier().EndedBy(compareWithSource)}
		}

		// The first node of the history has lost nothing.
		unknown := lists.Where(g.InHistory(m.UUID), isUnknown)
		isNamed := slices.ContainsFunc(unknown, func(o *state.Member) bool { return o.TookSST() || o.IsJoiner() })
		if len(unknown) > 1 && !isNamed {
			condition := "no SST between " + prose.Join(state.Names(unknown)) + " has overwritten newer tables"
			lacksLog := slices.ContainsFunc(unknown, func(o *state.Member) bool { return o.Host.Journal == nil })
			remedy := prose.Either(lacksLog, "add their searchd.log to the copies", compareWithSource)
			return []analyze.Premise{claim.Assumed(condition, m.QuoteState("uuid")...).Earlier().EndedBy(remedy)}
		}
	}
	return nil
}

// logPlacePremises covers a crash after which no copy has a binlog, and nothing shows where the servers keep theirs.
func logPlacePremises(g *state.Group, base *state.Member) []analyze.Premise {
	// The members of a cluster are set up alike, so one binlog or one manticore.conf shows the place.
	isPlaceShown := slices.ContainsFunc(g.Members, func(m *state.Member) bool { return len(m.Host.Logs) > 0 || m.Host.Conf != nil })
	crashed := lists.First(g.Counted(), func(m *state.Member) bool { return m.Crashed() && len(m.Tables) > 0 && m.Host.MayLogElsewhere() })

	// A member that was the last to stop, and did so cleanly, has all transactions in its tables.
	isBaseComplete := base.IsUp() || base.Clean() && provider.IsMarkedSafe(base.State)
	if isPlaceShown || crashed == nil || isBaseComplete {
		return nil
	}
	return []analyze.Premise{logPlacePremise(crashed.Host, analyze.FilesComplete.Of(crashed.NodeName()))}
}

func logPlacePremise(h *ondisk.Host, claim analyze.Claim) analyze.Premise {
	evidence := h.File(path.Join(h.BinlogDir, "binlog.meta"), "0 files")
	return claim.Assumed("binlog_path is not outside the copy ("+h.Name+" crashed, and has no binlog here)", evidence...).
		EndedBy("add manticore.conf to the copy, and the directory that its binlog_path names")
}

// setAsidePremises covers the members that an unfinished recovery has reset. Their latest writes are in the binlogs and
// RAM chunks that it renamed, so their tables no longer show what they had.
func setAsidePremises(g *state.Group, base *state.Member) (premises []analyze.Premise) {
	for _, m := range lists.Where(g.Members, func(m *state.Member) bool { return m != base && m.Zeroed() && !m.IsUp() }) {
		file := lists.First(slices.Sorted(maps.Keys(m.Host.Sizes)), func(name string) bool {
			original := analyze.OriginalPath(path.Base(name))
			return original != path.Base(name) && (path.Ext(original) == ".ram" || strings.HasPrefix(original, "binlog."))
		})
		if file != "" {
			premises = append(premises, analyze.LatestState.Of(m.NodeName()).Assumed(
				"the files that a recovery has set aside on "+m.NodeName()+" have no writes that you still need", m.Host.File(file, "set aside")...).
				EndedBy("read the report that the unfinished recovery began with, which counts them"))
		}
	}
	return premises
}

// lastStartPremises covers a start that may already have lost documents: that of the base, or of its donor after a boot.
func lastStartPremises(g *state.Group, base *state.Member) []analyze.Premise {
	isOneHistory := !slices.ContainsFunc(g.Members, func(m *state.Member) bool { return m.UUID != base.UUID })
	if base.IsUp() && base.Entry != nil && isOneHistory { // the plan does not choose between tables
		return nil
	}
	return lists.Map(g.DoubtfulStarts(base), func(m *state.Member) analyze.Premise {
		line := m.UnexplainedCount()
		reason := fmt.Sprintf("the last start of %s found a wrong document count, and may have skipped transactions (LWM051)", m.NodeName())
		return analyze.FilesComplete.Of(base.NodeName()).Unknown(reason, m.Host.File(m.Host.Journal.File, line)...).Earlier().EndedBy(compareWithSource)
	})
}

// positionEvidence quotes the TIDs of a member, or its seqno if it replicates no table.
func positionEvidence(m *state.Member) []analyze.Evidence {
	if evidence := m.QuoteTables(); len(evidence) > 0 {
		return evidence
	}
	return m.QuoteState("seqno")
}

func membersPremise(g *state.Group, base *state.Member) analyze.Premise {
	claim := analyze.MembersPresent.Of("")
	switch why := g.Unseen(); {
	case why != "" && g.Verdict.Decided:
		return claim.Unknown(why)
	case base.Entry == nil:
		listing := lists.Where(g.Members, func(m *state.Member) bool { return m.Entry != nil })
		if len(listing) == 0 {
			return claim.Assumed("all members were provided (no manticore.json lists them)").EndedBy("restore the manticore.json of one member")
		}
		return claim.Shown("the node lists of the peers name no member that may be ahead and was not provided", analyze.Gather(listing, entry))
	}
	return claim.Shown("each listed member that may be ahead was provided", entry(base))
}

// entry quotes the cluster's entry in the member's manticore.json.
func entry(m *state.Member) []analyze.Evidence {
	return m.Host.At(m.Entry.Span, "nodes: "+prose.Join(m.Entry.Nodes))
}

func filesPremise(m *state.Member) analyze.Premise {
	h := m.Host
	claim := analyze.FilesComplete.Of(m.NodeName())
	old := h.TablesWhere(m.Tables, (*ondisk.Table).IsTooOld)
	uncertain := m.UncertainTables()
	uncounted := h.TablesWhere(m.Tables, func(t *ondisk.Table) bool {
		_, ok := m.MissingDocuments(t)
		return !ok && !t.Meta.Percolate
	})
	switch {
	case m.IsUp():
		return claim.Standing("the running server of " + m.NodeName() + " has its tables")
	case len(old) > 0:
		return claim.Unknown(ondisk.TooOld(old), state.EvidenceOf(m, old[0])...).EndedBy("check the table with indextool --check")
	case len(h.Unlocated) > 0:
		return claim.Unknown("the files of table " + prose.Join(h.Unlocated) + " are not in the copy").EndedBy("copy them with their full paths, or use collect")
	case len(h.UnmatchedLogTables()) > 0:
		return claim.Unknown("only manticore.conf says which files belong to table " + prose.Join(h.UnmatchedLogTables())).
			EndedBy("add manticore.conf to the copy")
	case len(h.UnlistedTables()) > 0 && state.InNone(h):
		return claim.Assumed(fmt.Sprintf("table %s, which manticore.json does not list, is not needed", prose.Join(h.UnlistedTables()))).
			EndedBy("load that directory with IMPORT TABLE, or move it out of the data directory")
	case len(uncertain) > 0:
		return claim.Assumed(fmt.Sprintf("no merge has hidden changes of table %s on %s (LWM051)", prose.Join(uncertain), m.NodeName()), state.EvidenceOf(m, uncertain[0])...).
			EndedBy(compareWithSource)
	case len(uncounted) > 0:
		return claim.Standing(fmt.Sprintf("the chunks of %s on %s have all their documents; they could not be counted", prose.Join(uncounted), m.NodeName()))
	case len(m.QuoteTables()) == 0:
		return claim.Standing(m.NodeName() + " has no real-time table whose documents could be counted")
	}
	return claim.Shown("the chunks of each table on "+m.NodeName()+" were compared with its .meta", m.QuoteTables())
}

// durabilityPremise says whether the members that ran last may have acknowledged commits that no binlog has. With binlog_flush 0 a commit is
// written once a second, with 3 and the default of 2 it is written at once and synced once a second (src/binlog.cpp Binlog_c::Configure).
func durabilityPremise(g *state.Group, base *state.Member) analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	exposed := lists.Where(g.Counted(), func(m *state.Member) bool {
		// The others have applied all that a member acknowledged before they formed a view without it.
		hasOlderView := m.View != nil && base.View != nil && base.View.Seq > m.View.Seq
		hasLeftEarlier := hasOlderView && !base.View.Has(m.View.MyUUID) && !m.LedAlone()
		hasAllCommits := m.Clean() || remembers(g, m) || m.HasOutlivedCrash()
		return m.UUID == base.UUID && !hasAllCommits && !hasLeftEarlier
	})
	isSaved := len(exposed) == 0 || base.Clean() && provider.IsMarkedSafe(base.State)

	switch {
	case base.IsUp() && cameBackUnchecked(g, base), (base.IsUp() || isSaved) && beganAfterCrash(g, base):
		return flushPremise([]*state.Member{base}).Earlier()
	case base.IsUp():
		return claim.Standing("the running server on " + base.NodeName() + " has all that it acknowledged")
	case isSaved:
		return claim.Shown("the last members were shut down, or their tables reach the position in shared memory", positionEvidence(base))
	}

	if witness := witnessOfLastView(g, exposed, base); witness != nil {
		return claim.Standing("no later view took writes without "+witness.NodeName()+", whose host has kept its power", positionEvidence(witness)...)
	}
	return flushPremise(exposed)
}

// witnessOfLastView returns a member that shows that base has all commits of the exposed members, nil if there is none.
// A write set is delivered only when each member of the view has it (galera gcs/src/gcs_gcomm.cpp gcomm_send: O_SAFE).
func witnessOfLastView(g *state.Group, exposed []*state.Member, base *state.Member) *state.Member {
	return lists.First(g.InHistory(base.UUID), func(witness *state.Member) bool {
		// Its tables must have all that it received, and no power cut may have shortened its cache.
		if !witness.HasOutlivedCrash() || !remembers(g, witness) || witness.Cache == nil || witness.Cache.LastOwn() != witness.Memory.Seqno {
			return false
		}

		// A member with more transactions, or with another view, has gone on without the witness.
		hasGoneOn := func(m *state.Member) bool {
			r := g.Relate(witness, m)
			return !ondisk.SameView(witness.Part, m.Part) || !r.OK || r.Order < 0 || g.Lost(m) > 0
		}
		return state.SameTIDs(witness, base) && !slices.ContainsFunc(exposed, hasGoneOn)
	})
}

// beganAfterCrash reports whether the history of base has recently begun by itself, after a crash that may have cost
// commits. It looks at the runs in which the members arrived, so that no later restart changes the answer.
func beganAfterCrash(g *state.Group, base *state.Member) bool {
	arrived := lists.Where(g.InHistory(base.UUID), func(m *state.Member) bool { return m.Arrival != nil })
	if len(arrived) == 0 { // without logs, only a member that has stayed in the earlier history shows the crash
		return slices.ContainsFunc(g.Counted(), func(m *state.Member) bool {
			mayHaveLostPower := m.Crashed() && !m.IsUp() && m.Memory == nil
			return ondisk.IsYounger(base.UUID, m.UUID) && m.Past == base.Past && mayHaveLostPower
		})
	}

	crashed := lists.Where(arrived, func(m *state.Member) bool {
		return mayHaveLostCommitsBefore(m, m.Arrival.FirstTry) && m.Host.IsRecent(m.Arrival.Began)
	})

	// The report of a plan has stated this doubt.
	wasPlanned := slices.ContainsFunc(arrived, func(m *state.Member) bool {
		run := m.Host.Runs()[m.Arrival.Run]
		return m.WasBootstrappedByPlan(ondisk.Overwrite{NewUUID: m.UUID, Line: run[len(run)-1]})
	})

	// A majority that was shut down has saved all that a crashed member had acknowledged.
	return len(crashed) > 0 && 2*len(crashed) >= len(arrived) && !wasPlanned
}

// mayHaveLostCommitsBefore reports whether a logged run follows a crash that the binlogs may not have survived whole.
func mayHaveLostCommitsBefore(m *state.Member, run int) bool {
	h := m.Host
	return run >= 0 && h.Runs()[run].FollowsCrash() && !(h.KeptPowerBefore(run) && m.WritesEachCommit())
}

// hasRecentCrash is mayHaveLostCommitsBefore for the last run and all recent ones.
func hasRecentCrash(m *state.Member) bool {
	runs := m.Host.Runs()
	for i, r := range runs {
		if (i == len(runs)-1 || m.Host.IsRecent(r.Start())) && mayHaveLostCommitsBefore(m, i) {
			return true
		}
	}
	return false
}

// cameBackUnchecked reports whether the running cluster follows a crash that may have cost commits, and no operator has attended to it.
// Starts by themselves then create a new state UUID. A bootstrap that kept the UUID had the position from shared memory or from a person.
func cameBackUnchecked(g *state.Group, base *state.Member) bool {
	h := base.Host
	if !mayHaveLostCommitsBefore(base, len(h.Runs())-1) {
		return false
	}
	if slices.ContainsFunc(g.Counted(), func(m *state.Member) bool { return m.UUID != base.UUID }) {
		return true
	}

	// All members but one get a new history by SST.
	if len(lists.Where(g.Counted(), func(m *state.Member) bool { return m.Host.StartedAfterCrash() && !m.TookSST() })) > 1 {
		return false
	}

	// A history from before the last boot has survived it.
	created, isDated := ondisk.CreationTime(base.UUID)
	if facts := h.Node.Observed.Facts; facts != nil && isDated && created.Before(facts.Zone().At(facts.Booted).Earliest()) {
		return false
	}
	return !slices.ContainsFunc(g.Counted(), func(m *state.Member) bool { return !m.Host.StartedAfterCrash() || m.Clean() })
}

// flushPremise says whether the settings of servers that crashed put each commit on a disk.
func flushPremise(exposed []*state.Member) analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	flush := func(value string) *state.Member {
		return lists.First(exposed, func(m *state.Member) bool { return m.Host.Conf != nil && m.Host.BinlogFlush() == value })
	}
	const lastSecond = "the last second of commits may be gone"
	if m := lists.First(exposed, func(m *state.Member) bool { return m.Host.BinlogOff }); m != nil {
		return claim.Unknown(m.NodeName()+" crashed without a binlog", m.Host.At(m.Host.Conf.BinlogPath.Span, "binlog_path is empty")...)
	}
	for _, m := range exposed {
		if unlogged := m.Host.TablesWhere(m.Tables, (*ondisk.Table).IsUnlogged); len(unlogged) > 0 {
			return claim.Unknown(fmt.Sprintf("%s crashed, and table %s has no binlog", m.NodeName(), unlogged[0]), state.EvidenceOf(m, unlogged[0])...)
		}
	}
	rotation := prose.If(slices.ContainsFunc(exposed, rotatesWithoutSync), ", and as much before a recent binlog rotation")
	if m := flush("0"); m != nil {
		return claim.Unsynced("the last commits reached a disk despite binlog_flush=0", "About "+lastSecond+rotation+" (binlog_flush=0)", flushEvidence(m.Host)...)
	}
	const risk = "If the hosts lost power, about " + lastSecond
	if m := cmp.Or(flush("2"), flush("3")); m != nil {
		option := "binlog_flush=" + m.Host.BinlogFlush()
		return claim.Unsynced("the last commits reached a disk despite "+option, risk+rotation+" ("+option+")", flushEvidence(m.Host)...)
	}
	unconfigured := lists.Where(exposed, func(m *state.Member) bool { return m.Host.Conf == nil })
	isTorn := func(m *state.Member) bool {
		return slices.ContainsFunc(m.Host.Logs, func(l *ondisk.LogFile) bool { return !l.Missing && l.Damage != nil })
	}
	switch {
	case slices.ContainsFunc(unconfigured, isTorn):
		return claim.Unsynced("the hosts kept their power, or binlog_flush was 1", risk+" (unless binlog_flush was 1)")
	case len(unconfigured) > 0:
		return claim.Standing("the hosts kept their power, or binlog_flush was 1; no manticore.conf was provided")
	}
	// A flush of the RAM chunk deletes the binlog, but does not sync the attributes of disk chunks (src/sphinxrt.cpp ForceRamFlush).
	wasFlushed := func(t *ondisk.Table) bool { return t.RAM >= 0 && len(t.Meta.Chunks) > 0 }
	if slices.ContainsFunc(exposed, func(m *state.Member) bool { return len(m.Host.TablesWhere(m.Tables, wasFlushed)) > 0 }) {
		return claim.Unsynced("the hosts kept their power for 30 seconds after the last flush of a table",
			"If the hosts lost power within 30 seconds of a table flush, UPDATEs before it may be gone")
	}
	return claim.Shown("binlog_flush is 1", analyze.Gather(exposed, func(m *state.Member) []analyze.Evidence { return flushEvidence(m.Host) }))
}

// rotatesWithoutSync reports whether a full binlog may have lost its end without a trace. Only binlog_flush = 3 syncs
// it when the next one begins (src/binlog.cpp CheckDoRestart), and the default limit of 256 MiB is rarely reached.
func rotatesWithoutSync(m *state.Member) bool {
	h := m.Host
	if h.Conf == nil || h.BinlogFlush() == "1" || h.BinlogFlush() == "3" {
		return false
	}
	return h.Conf.SetsBinlogSize || slices.ContainsFunc(h.Logs, func(l *ondisk.LogFile) bool { return !l.Missing && l.Closed })
}

func flushEvidence(h *ondisk.Host) []analyze.Evidence {
	if setting := h.Conf.BinlogFlush; setting.Set {
		return h.At(setting.Span, "binlog_flush = "+h.BinlogFlush())
	}
	return h.File(h.Conf.File, "no binlog_flush")
}

// sharedHistory returns the premise that m has no transaction of its own below the position of base.
func sharedHistory(g *state.Group, m, base *state.Member) analyze.Premise {
	claim := analyze.InHistory.Of(m.NodeName())
	switch {
	case m.Member == "no":
		return claim.Shown(m.NodeName()+" left the cluster, and its tables stay in its directory", positionEvidence(m))
	case g.IsPrefix(m, base), g.ShareSide(m, base), ondisk.RunTogether(m.Part, base.Part), m.OutlastedCopyOf(base.Part):
		text := fmt.Sprintf("a common view, or equal write sets or binlog records, link %s to %s", m.NodeName(), base.NodeName())
		return claim.Shown(text, append(positionEvidence(m), positionEvidence(base)...))
	case m.UUID == base.UUID && !m.LedAlone() && m.Clean(), m.UUID == base.UUID && !m.LedAlone() && m.View != nil && len(m.View.Members) > 1:
		return claim.Standing(fmt.Sprintf("%s continued the history that %s left while other members were running", base.NodeName(), m.NodeName()))
	case g.Descends(m, base), g.Descends(base, m), g.HaveCommonParent(m, base):
		return claim.Standing(fmt.Sprintf("no third history took writes between those of %s and %s", m.NodeName(), base.NodeName()))
	case m.IsErased() && m.HasTablesOf(base):
		return claim.Standing(fmt.Sprintf("the tables of %s and %s, which have equal counts and sizes, have the same documents", m.NodeName(), base.NodeName()))
	case m.Zeroed():
		return claim.Standing(m.NodeName() + " has served no client since its state was marked as unsafe")
	}
	assumption := fmt.Sprintf("%s accepted no writes while separated from %s (no gcache, binlog or view links them)", m.NodeName(), base.NodeName())
	return claim.Assumed(assumption, positionEvidence(m)...)
}
