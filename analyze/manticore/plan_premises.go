package manticore

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// compareWithSource ends a doubt about documents that no file may have.
const compareWithSource = "compare the documents with the source that the tables are filled from"

// premises returns what every plan that continues from base rests on, apart from the comparisons of the members.
func (g *group) premises(base *member) []analyze.Premise {
	return append([]analyze.Premise{
		g.membersPremise(base),
		analyze.NoOutsideWrites.Of("").Standing("no member changed a replicated table while it was outside the cluster"),
		base.filesPremise(),
		g.durabilityPremise(base),
	}, slices.Concat(g.lastStartPremises(base), g.setAsidePremises(base), g.logPlacePremises(base), g.unloggedSSTPremises(), g.bulkImportPremises(base))...)
}

// unloggedSSTPremises covers a new history whose joiners have no log of what they had. One of them may have had the newest tables.
func (g *group) unloggedSSTPremises() []analyze.Premise {
	for _, m := range g.counted() {
		older := lists.Where(g.counted(), func(o *member) bool { return o.past == m.past && isYounger(m.UUID, o.UUID) })
		wasLast := func(o *member) bool { return provider.IsMarkedSafe(o.State) }
		if len(older) == 0 || slices.ContainsFunc(older, wasLast) || g.wasBegunByPlan(m.UUID) {
			continue
		}

		// A joiner forgets its position if a peer has another cluster_epoch (src/searchdreplication.cpp ForceSst).
		isUnknown := func(o *member) bool {
			isLogged := slices.ContainsFunc(o.Host.overwrites(), func(x overwrite) bool { return x.newUUID == o.UUID && x.isLogged() })
			return !isLogged && !o.hasSupersededLogs()
		}
		claim := analyze.LatestState.Of("")
		if (m.tookSST() || m.isJoiner()) && isUnknown(m) {
			condition := "the SST to " + m.name() + " has overwritten no newer tables"
			return []analyze.Premise{claim.Assumed(condition, m.state("uuid")...).Earlier().EndedBy(compareWithSource)}
		}

		// The first node of the history has lost nothing.
		unknown := lists.Where(g.inHistory(m.UUID), isUnknown)
		isNamed := slices.ContainsFunc(unknown, func(o *member) bool { return o.tookSST() || o.isJoiner() })
		if len(unknown) > 1 && !isNamed {
			condition := "no SST between " + prose.Join(names(unknown)) + " has overwritten newer tables"
			lacksLog := slices.ContainsFunc(unknown, func(o *member) bool { return o.Host.Journal == nil })
			remedy := prose.Either(lacksLog, "add their searchd.log to the copies", compareWithSource)
			return []analyze.Premise{claim.Assumed(condition, m.state("uuid")...).Earlier().EndedBy(remedy)}
		}
	}
	return nil
}

// logPlacePremises covers a crash after which no copy has a binlog, and nothing shows where the servers keep theirs.
func (g *group) logPlacePremises(base *member) []analyze.Premise {
	// The members of a cluster are set up alike, so one binlog or one manticore.conf shows the place.
	isPlaceShown := slices.ContainsFunc(g.members, func(m *member) bool { return len(m.Host.Logs) > 0 || m.Host.Conf != nil })
	crashed := lists.First(g.counted(), func(m *member) bool { return m.crashed() && len(m.Tables) > 0 && m.Host.mayLogElsewhere() })

	// A member that was the last to stop, and did so cleanly, has all transactions in its tables.
	isBaseComplete := base.isUp() || base.clean() && provider.IsMarkedSafe(base.State)
	if isPlaceShown || crashed == nil || isBaseComplete {
		return nil
	}
	return []analyze.Premise{crashed.Host.logPlacePremise(analyze.FilesComplete.Of(crashed.name()))}
}

func (h *host) logPlacePremise(claim analyze.Claim) analyze.Premise {
	evidence := h.file(path.Join(h.BinlogDir, "binlog.meta"), "0 files")
	return claim.Assumed("binlog_path is not outside the copy ("+h.Name+" crashed, and has no binlog here)", evidence...).
		EndedBy("add manticore.conf to the copy, and the directory that its binlog_path names")
}

// setAsidePremises covers the members that an unfinished recovery has reset. Their latest writes are in the binlogs and
// RAM chunks that it renamed, so their tables no longer show what they had.
func (g *group) setAsidePremises(base *member) (premises []analyze.Premise) {
	for _, m := range lists.Where(g.members, func(m *member) bool { return m != base && m.zeroed() && !m.isUp() }) {
		file := lists.First(slices.Sorted(maps.Keys(m.Host.Sizes)), func(name string) bool {
			original := analyze.OriginalPath(path.Base(name))
			return original != path.Base(name) && (path.Ext(original) == ".ram" || strings.HasPrefix(original, "binlog."))
		})
		if file != "" {
			premises = append(premises, analyze.LatestState.Of(m.name()).Assumed(
				"the files that a recovery has set aside on "+m.name()+" have no writes that you still need", m.Host.file(file, "set aside")...).
				EndedBy("read the report that the unfinished recovery began with, which counts them"))
		}
	}
	return premises
}

// lastStartPremises covers a start that may already have lost documents: that of the base, or of its donor after a boot.
func (g *group) lastStartPremises(base *member) []analyze.Premise {
	isOneHistory := !slices.ContainsFunc(g.members, func(m *member) bool { return m.UUID != base.UUID })
	if base.isUp() && base.Entry != nil && isOneHistory { // the plan does not choose between tables
		return nil
	}
	return lists.Map(g.doubtfulStarts(base), func(m *member) analyze.Premise {
		line := m.unexplainedCount()
		reason := fmt.Sprintf("the last start of %s found a wrong document count, and may have skipped transactions (LWM051)", m.name())
		return analyze.FilesComplete.Of(base.name()).Unknown(reason, m.Host.file(m.Host.Journal.File, line)...).Earlier().EndedBy(compareWithSource)
	})
}

// positionEvidence quotes the TIDs of a member, or its seqno if it replicates no table.
func (m *member) positionEvidence() []analyze.Evidence {
	if evidence := m.tables(); len(evidence) > 0 {
		return evidence
	}
	return m.state("seqno")
}

func (g *group) membersPremise(base *member) analyze.Premise {
	claim := analyze.MembersPresent.Of("")
	switch why := g.unseen(); {
	case why != "" && g.verdict.Decided:
		return claim.Unknown(why)
	case base.Entry == nil:
		listing := lists.Where(g.members, func(m *member) bool { return m.Entry != nil })
		if len(listing) == 0 {
			return claim.Assumed("all members were provided (no manticore.json lists them)").EndedBy("restore the manticore.json of one member")
		}
		return claim.Shown("the node lists of the peers name no member that may be ahead and was not provided", analyze.Gather(listing, (*member).entry))
	}
	return claim.Shown("each listed member that may be ahead was provided", base.entry())
}

// entry quotes the cluster's entry in the member's manticore.json.
func (m *member) entry() []analyze.Evidence {
	return m.Host.at(m.Entry.Span, "nodes: "+prose.Join(m.Entry.Nodes))
}

func (m *member) filesPremise() analyze.Premise {
	h := m.Host
	claim := analyze.FilesComplete.Of(m.name())
	old := h.tablesWhere(m.Tables, (*table).isTooOld)
	uncertain := m.uncertainTables()
	uncounted := h.tablesWhere(m.Tables, func(t *table) bool {
		_, ok := m.missingDocuments(t)
		return !ok && !t.Meta.Percolate
	})
	switch {
	case m.isUp():
		return claim.Standing("the running server of " + m.name() + " has its tables")
	case len(old) > 0:
		return claim.Unknown(tooOld(old), evidenceOf(m, old[0])...).EndedBy("check the table with indextool --check")
	case len(h.Unlocated) > 0:
		return claim.Unknown("the files of table " + prose.Join(h.Unlocated) + " are not in the copy").EndedBy("copy them with their full paths, or use collect")
	case len(h.unmatchedLogTables()) > 0:
		return claim.Unknown("only manticore.conf says which files belong to table " + prose.Join(h.unmatchedLogTables())).
			EndedBy("add manticore.conf to the copy")
	case len(h.unlistedTables()) > 0 && h.inNone():
		return claim.Assumed(fmt.Sprintf("table %s, which manticore.json does not list, is not needed", prose.Join(h.unlistedTables()))).
			EndedBy("load that directory with IMPORT TABLE, or move it out of the data directory")
	case len(uncertain) > 0:
		return claim.Assumed(fmt.Sprintf("no merge has hidden changes of table %s on %s (LWM051)", prose.Join(uncertain), m.name()), evidenceOf(m, uncertain[0])...).
			EndedBy(compareWithSource)
	case len(uncounted) > 0:
		return claim.Standing(fmt.Sprintf("the chunks of %s on %s have all their documents; they could not be counted", prose.Join(uncounted), m.name()))
	case len(m.tables()) == 0:
		return claim.Standing(m.name() + " has no real-time table whose documents could be counted")
	}
	return claim.Shown("the chunks of each table on "+m.name()+" were compared with its .meta", m.tables())
}

// durabilityPremise says whether the members that ran last may have acknowledged commits that no binlog has. With binlog_flush 0 a commit is
// written once a second, with 3 and the default of 2 it is written at once and synced once a second (src/binlog.cpp Binlog_c::Configure).
func (g *group) durabilityPremise(base *member) analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	exposed := lists.Where(g.counted(), func(m *member) bool {
		// The others have applied all that a member acknowledged before they formed a view without it.
		hasOlderView := m.View != nil && base.View != nil && base.View.Seq > m.View.Seq
		hasLeftEarlier := hasOlderView && !base.View.Has(m.View.MyUUID) && !m.ledAlone()
		hasAllCommits := m.clean() || g.remembers(m) || m.hasOutlivedCrash()
		return m.UUID == base.UUID && !hasAllCommits && !hasLeftEarlier
	})
	isSaved := len(exposed) == 0 || base.clean() && provider.IsMarkedSafe(base.State)

	switch {
	case base.isUp() && g.cameBackUnchecked(base), (base.isUp() || isSaved) && g.beganAfterCrash(base):
		return flushPremise([]*member{base}).Earlier()
	case base.isUp():
		return claim.Standing("the running server on " + base.name() + " has all that it acknowledged")
	case isSaved:
		return claim.Shown("the last members were shut down, or their tables reach the position in shared memory", base.positionEvidence())
	}

	if witness := g.witnessOfLastView(exposed, base); witness != nil {
		return claim.Standing("no later view took writes without "+witness.name()+", whose host has kept its power", witness.positionEvidence()...)
	}
	return flushPremise(exposed)
}

// witnessOfLastView returns a member that shows that base has all commits of the exposed members, nil if there is none.
// A write set is delivered only when each member of the view has it (galera gcs/src/gcs_gcomm.cpp gcomm_send: O_SAFE).
func (g *group) witnessOfLastView(exposed []*member, base *member) *member {
	return lists.First(g.inHistory(base.UUID), func(witness *member) bool {
		// Its tables must have all that it received, and no power cut may have shortened its cache.
		if !witness.hasOutlivedCrash() || !g.remembers(witness) || witness.Cache == nil || witness.Cache.lastOwn() != witness.Memory.Seqno {
			return false
		}

		// A member with more transactions, or with another view, has gone on without the witness.
		hasGoneOn := func(m *member) bool {
			r := g.relate(witness, m)
			return !sameView(witness.part, m.part) || !r.OK || r.Order < 0 || g.lost(m) > 0
		}
		return sameTIDs(witness, base) && !slices.ContainsFunc(exposed, hasGoneOn)
	})
}

// beganAfterCrash reports whether the history of base has recently begun by itself, after a crash that may have cost
// commits. It looks at the runs in which the members arrived, so that no later restart changes the answer.
func (g *group) beganAfterCrash(base *member) bool {
	arrived := lists.Where(g.inHistory(base.UUID), func(m *member) bool { return m.arrival != nil })
	if len(arrived) == 0 { // without logs, only a member that has stayed in the earlier history shows the crash
		return slices.ContainsFunc(g.counted(), func(m *member) bool {
			mayHaveLostPower := m.crashed() && !m.isUp() && m.Memory == nil
			return isYounger(base.UUID, m.UUID) && m.past == base.past && mayHaveLostPower
		})
	}

	crashed := lists.Where(arrived, func(m *member) bool {
		return m.mayHaveLostCommitsBefore(m.arrival.firstTry) && m.Host.isRecent(m.arrival.began)
	})

	// The report of a plan has stated this doubt.
	wasPlanned := slices.ContainsFunc(arrived, func(m *member) bool {
		run := m.Host.runs()[m.arrival.run]
		return m.wasBootstrappedByPlan(overwrite{newUUID: m.UUID, line: run[len(run)-1]})
	})

	// A majority that was shut down has saved all that a crashed member had acknowledged.
	return len(crashed) > 0 && 2*len(crashed) >= len(arrived) && !wasPlanned
}

// mayHaveLostCommitsBefore reports whether a logged run follows a crash that the binlogs may not have survived whole.
func (m *member) mayHaveLostCommitsBefore(run int) bool {
	h := m.Host
	return run >= 0 && h.runs()[run].followsCrash() && !(h.keptPowerBefore(run) && m.writesEachCommit())
}

// hasRecentCrash is mayHaveLostCommitsBefore for the last run and all recent ones.
func (m *member) hasRecentCrash() bool {
	runs := m.Host.runs()
	for i, r := range runs {
		if (i == len(runs)-1 || m.Host.isRecent(r.start())) && m.mayHaveLostCommitsBefore(i) {
			return true
		}
	}
	return false
}

// cameBackUnchecked reports whether the running cluster follows a crash that may have cost commits, and no operator has attended to it.
// Starts by themselves then create a new state UUID. A bootstrap that kept the UUID had the position from shared memory or from a person.
func (g *group) cameBackUnchecked(base *member) bool {
	h := base.Host
	if !base.mayHaveLostCommitsBefore(len(h.runs()) - 1) {
		return false
	}
	if slices.ContainsFunc(g.counted(), func(m *member) bool { return m.UUID != base.UUID }) {
		return true
	}

	// All members but one get a new history by SST.
	if len(lists.Where(g.counted(), func(m *member) bool { return m.Host.startedAfterCrash() && !m.tookSST() })) > 1 {
		return false
	}

	// A history from before the last boot has survived it.
	created, isDated := creationTime(base.UUID)
	if facts := h.Node.Observed.Facts; facts != nil && isDated && created.Add(time.Duration(facts.UTCOffset)*time.Second).Before(facts.Booted) {
		return false
	}
	return !slices.ContainsFunc(g.counted(), func(m *member) bool { return !m.Host.startedAfterCrash() || m.clean() })
}

// flushPremise says whether the settings of servers that crashed put each commit on a disk.
func flushPremise(exposed []*member) analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	flush := func(value string) *member {
		return lists.First(exposed, func(m *member) bool { return m.Host.Conf != nil && m.Host.binlogFlush() == value })
	}
	const lastSecond = "the last second of commits may be gone"
	if m := lists.First(exposed, func(m *member) bool { return m.Host.BinlogOff }); m != nil {
		return claim.Unknown(m.name()+" crashed without a binlog", m.Host.at(m.Host.Conf.BinlogPath.Span, "binlog_path is empty")...)
	}
	for _, m := range exposed {
		if unlogged := m.Host.tablesWhere(m.Tables, (*table).isUnlogged); len(unlogged) > 0 {
			return claim.Unknown(fmt.Sprintf("%s crashed, and table %s has no binlog", m.name(), unlogged[0]), evidenceOf(m, unlogged[0])...)
		}
	}
	rotation := prose.If(slices.ContainsFunc(exposed, (*member).rotatesWithoutSync), ", and as much before a recent binlog rotation")
	if m := flush("0"); m != nil {
		return claim.Unsynced("the last commits reached a disk despite binlog_flush=0", "About "+lastSecond+rotation+" (binlog_flush=0)", m.Host.flushEvidence()...)
	}
	const risk = "If the hosts lost power, about " + lastSecond
	if m := cmp.Or(flush("2"), flush("3")); m != nil {
		option := "binlog_flush=" + m.Host.binlogFlush()
		return claim.Unsynced("the last commits reached a disk despite "+option, risk+rotation+" ("+option+")", m.Host.flushEvidence()...)
	}
	unconfigured := lists.Where(exposed, func(m *member) bool { return m.Host.Conf == nil })
	isTorn := func(m *member) bool {
		return slices.ContainsFunc(m.Host.Logs, func(l *logFile) bool { return !l.Missing && l.Damage != nil })
	}
	switch {
	case slices.ContainsFunc(unconfigured, isTorn):
		return claim.Unsynced("the hosts kept their power, or binlog_flush was 1", risk+" (unless binlog_flush was 1)")
	case len(unconfigured) > 0:
		return claim.Standing("the hosts kept their power, or binlog_flush was 1; no manticore.conf was provided")
	}
	// A flush of the RAM chunk deletes the binlog, but does not sync the attributes of disk chunks (src/sphinxrt.cpp ForceRamFlush).
	wasFlushed := func(t *table) bool { return t.RAM >= 0 && len(t.Meta.Chunks) > 0 }
	if slices.ContainsFunc(exposed, func(m *member) bool { return len(m.Host.tablesWhere(m.Tables, wasFlushed)) > 0 }) {
		return claim.Unsynced("the hosts kept their power for 30 seconds after the last flush of a table",
			"If the hosts lost power within 30 seconds of a table flush, UPDATEs before it may be gone")
	}
	return claim.Shown("binlog_flush is 1", analyze.Gather(exposed, func(m *member) []analyze.Evidence { return m.Host.flushEvidence() }))
}

// rotatesWithoutSync reports whether a full binlog may have lost its end without a trace. Only binlog_flush = 3 syncs
// it when the next one begins (src/binlog.cpp CheckDoRestart), and the default limit of 256 MiB is rarely reached.
func (m *member) rotatesWithoutSync() bool {
	h := m.Host
	if h.Conf == nil || h.binlogFlush() == "1" || h.binlogFlush() == "3" {
		return false
	}
	return h.Conf.SetsBinlogSize || slices.ContainsFunc(h.Logs, func(l *logFile) bool { return !l.Missing && l.Closed })
}

func (h *host) flushEvidence() []analyze.Evidence {
	if setting := h.Conf.BinlogFlush; setting.Set {
		return h.at(setting.Span, "binlog_flush = "+h.binlogFlush())
	}
	return h.file(h.Conf.File, "no binlog_flush")
}

// sharedHistory returns the premise that m has no transaction of its own below the position of base.
func (g *group) sharedHistory(m, base *member) analyze.Premise {
	claim := analyze.InHistory.Of(m.name())
	switch {
	case m.Member == "no":
		return claim.Shown(m.name()+" left the cluster, and its tables stay in its directory", m.positionEvidence())
	case g.isPrefix(m, base), g.shareSide(m, base), runTogether(m.part, base.part), m.outlastedCopyOf(base.part):
		text := fmt.Sprintf("a common view, or equal write sets or binlog records, link %s to %s", m.name(), base.name())
		return claim.Shown(text, append(m.positionEvidence(), base.positionEvidence()...))
	case m.UUID == base.UUID && !m.ledAlone() && m.clean(), m.UUID == base.UUID && !m.ledAlone() && m.View != nil && len(m.View.Members) > 1:
		return claim.Standing(fmt.Sprintf("%s continued the history that %s left while other members were running", base.name(), m.name()))
	case g.descends(m, base), g.descends(base, m), g.haveCommonParent(m, base):
		return claim.Standing(fmt.Sprintf("no third history took writes between those of %s and %s", m.name(), base.name()))
	case m.zeroed():
		return claim.Standing(m.name() + " has served no client since its state was marked as unsafe")
	}
	assumption := fmt.Sprintf("%s accepted no writes while separated from %s (no gcache, binlog or view links them)", m.name(), base.name())
	return claim.Assumed(assumption, m.positionEvidence()...)
}
