package galera

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// judgeAll judges the directories. Those without grastate.dat come last: whether such
// a node was voted out shows in the others.
func judgeAll(models []*model) {
	var stated, silent []*model
	for _, m := range models {
		if m.Arbitrator || m.State != nil {
			m.judge()
			stated = append(stated, m)
		} else {
			silent = append(silent, m)
		}
	}
	slices.SortFunc(stated, func(a, b *model) int { return cmp.Compare(a.name(), b.name()) })
	for _, m := range silent {
		m.judge(stated...)
		m.IsNamedByMember = m.Condition == fresh && slices.ContainsFunc(models, func(o *model) bool { return o.namesPeer(path.Base(m.name())) })
	}
}

// judge derives what follows from one directory. Of one without grastate.dat, others
// that were judged before tell whether the node was voted out.
func (m *model) judge(others ...*model) {
	if m.Arbitrator {
		m.Condition, m.Why = arbitrator, "an arbitrator has no data"
		m.Node.Observed.IsAuxiliary = true
		return
	}
	m.UUID = m.history()
	m.Condition, m.Why = m.condition()
	m.IsReinstated = false
	m.Span = m.bounds()
	if o := m.votedOutBy(others); o != nil {
		m.Condition = inconsistent
		m.Why = fmt.Sprintf("it was shut down cleanly but has no grastate.dat, while %s has one and is at least as advanced: "+
			"the server removes this file when a node is voted out, or it was deleted to force an SST", o.name())
	}
	if m.Condition == inconsistent && m.voteEvidence() != voteProven && m.abortedAhead() {
		m.reinstate()
	}
}

// votedOutBy returns a node that went on while m left cleanly and has no grastate.dat,
// nil if there is none. Percona XtraDB Cluster removes the file of a node that was voted
// out when it stops (percona/galera#315), and people delete it for the same end: the
// next start takes a full state transfer.
func (m *model) votedOutBy(others []*model) *model {
	withoutState := m.Condition == stateLost && m.State == nil && m.View == nil
	if !withoutState || !m.Engine.Clean || m.Backup != nil {
		return nil
	}
	return lists.First(others, func(o *model) bool {
		reachesAsFar := !m.Span.Floor.IsAbove(o.Span.Ceiling)
		return o.Condition == sound && o.UUID == m.UUID && reachesAsFar
	})
}

// history returns the UUID of the history that the data belongs to. InnoDB
// decides; where its log could not be read, the pages may still show the
// history before the last one, so grastate.dat counts more.
func (m *model) history() galera.UUID {
	if m.unnamed() {
		return m.historyKey()
	}
	state := cmp.Or(m.State, &galera.StateFile{}).UUID
	if m.Engine.Exact {
		return cmp.Or(m.Engine.UUID, state)
	}
	sent := lists.First(m.Transfers, func(t ondisk.Transfer) bool { return !t.UUID.IsZero() })
	return cmp.Or(state, m.Engine.UUID, sent.UUID, cmp.Or(m.Cache, &ondisk.Cache{}).UUID)
}

// condition follows galera/src/replicator_smm.cpp and replicator_str.cpp, which
// say when the provider writes the zero UUID: in a state transfer, in a
// statement under total order isolation, and for good when it is inconsistent.
func (m *model) condition() (condition, string) {
	e := m.Engine
	if m.foundNoDonor() {
		return stateLost, "the node asked for a state transfer, and found no donor"
	}
	if m.SST != "" {
		return incomplete, path.Base(m.SST) + " exists: the SST to this node did not finish, so the files are an incomplete copy"
	}
	named := provider.HasHistory(m.State)
	noPosition := e.Exact && e.UUID.IsZero() && !m.unnamed() && !m.crashedInFirstBootstrap()
	switch {
	case e.Missing && (named || m.View != nil || m.Cache != nil):
		return incomplete, "the system tablespace is missing"
	case noPosition && m.View != nil:
		return incomplete, "the node was a member, but InnoDB has no position: its SST was interrupted early"
	case noPosition && named:
		return incomplete, fmt.Sprintf("grastate.dat has cluster UUID %s, but InnoDB has no position: "+
			"these files are incomplete or belong to another node", m.State.UUID)
	case m.UUID.IsZero():
		return fresh, "neither InnoDB nor the state files have a cluster UUID"
	}
	if signs := m.halfCopy(); signs != "" {
		return incomplete, "grastate.dat has no cluster UUID, and " + signs + ": the files are an incomplete copy of another node"
	}
	if lost, why := m.expelled(); lost {
		return inconsistent, why
	}
	if e.Beyond != nil && !m.isWritingRedo() {
		return backwards, fmt.Sprintf("the redo log is damaged, with %s after the damage; "+
			"the server treats the damage as the end of the log", prose.Count(uint64(e.Beyond.Mtrs), "mini-transaction"))
	}
	switch {
	case m.State == nil:
		return stateLost, "grastate.dat is missing"
	case m.stoppedUnnamed():
		return stateLost, "the node has application tables, but it last ran under the zero UUID"
	case m.unnamed():
		return stateLost, "the cluster restored its Primary Component while no node knew its position"
	case m.State.UUID.IsZero() && m.schemaChange() && !m.Node.Observed.OnlyFailedSinceShutdown(): // a join writes the zero UUID too
		return schemaChange, "a schema change (TOI) was running when the server crashed"
	case m.State.UUID.IsZero():
		return stateLost, "grastate.dat has no cluster UUID"
	}
	return sound, ""
}

// expelled reports whether the provider marked the state corrupt: the zero
// UUID, and either the error log says so, or the node left the group in good
// order, which a node that died in a schema change did not.
func (m *model) expelled() (bool, string) {
	if m.State == nil || m.State.Size == 0 || !m.State.UUID.IsZero() {
		return false, ""
	}
	if s := m.Log.Inconsistent; s != nil {
		return true, fmt.Sprintf("according to its error log, it left the cluster as inconsistent at %s", prose.Seqno(s.Seqno))
	}
	for _, f := range m.Failed {
		if d := m.Engine.Seqno - int64(f.Seqno); m.Engine.Exact && d >= -1 && d <= 1 {
			return true, fmt.Sprintf("%s contains write set %s, which failed to apply at the end of the data", f.File, prose.Number(f.Seqno))
		}
	}
	if m.View == nil && m.State.UUIDField.Present && !m.stoppedUnnamed() {
		return true, "grastate.dat has the zero UUID and gvwstate.dat is missing: the node left the cluster without a valid state"
	}
	return false, ""
}

// schemaChange reports whether a schema change is at the position or after it, or an
// unfinished one left its log entry or its tables behind.
func (m *model) schemaChange() bool {
	_, ok := m.nextSchemaChange()
	isLogged := m.Tables.Unfinished || len(m.Tables.Changing) > 0
	return ok || isLogged || len(m.AlterLeftovers()) > 0 || m.endsInFileOperation()
}

// nextSchemaChange returns the first one after the position, as far as the cache
// tells, or else the last one shortly before it: grastate.dat gets its UUID back only after
// later write sets may commit (galera/src/replicator_smm.cpp, to_isolation_end).
func (m *model) nextSchemaChange() (galera.Entry, bool) {
	const maxBacklog = 256 // write sets that flow control lets a node receive and not apply, generously
	position := m.Engine.Seqno
	if m.Cache != nil && m.View != nil && m.Engine.IsEncrypted() {
		position = max(position, int64(m.Cache.Received())-maxBacklog, 0)
	}
	if m.Cache != nil && position >= 0 {
		for e := range m.Cache.Index.Range(position+1, ondisk.MaxSeqno) {
			if e.TOI() {
				return e, true
			}
		}
		for seqno := position; seqno >= max(position-maxOvertaking, 0) && m.View != nil; seqno-- {
			if e, ok := m.Cache.At(uint64(seqno)); ok && e.TOI() {
				return e, true
			}
		}
	}
	return galera.Entry{}, false
}

// lastAcknowledged returns the last seqno that the node itself confirmed to a client, -1
// if its cache proves none.
func (m *model) lastAcknowledged() int64 {
	own, _ := m.self()
	for _, a := range slices.Backward(m.Cache.Answers) {
		if !own.IsZero() && own.SameProcess(a.Source) && a.Seqno > 0 {
			return a.Seqno
		}
	}
	return -1
}

func (m *model) position() analyze.Position {
	p := analyze.Position{Bound: analyze.None}
	if m.UUID.IsZero() {
		return p
	}
	p.History = m.historyName().String()
	switch {
	case m.Span.Exact():
		p.Bound = analyze.Exact
	case m.Span.Known:
		p.Bound = analyze.AtLeast
	}
	if m.Condition == backwards && p.Bound == analyze.Exact {
		p.Bound = analyze.AtLeast
	}
	p.Index = m.Span.Floor.LastProven()
	return p
}

// contradicted reports whether grastate.dat states a position that InnoDB
// does not have.
func (m *model) contradicted() bool {
	u, seqno, ok := m.SavedPosition()
	if m.Engine == nil {
		return false
	}
	inEngine := m.Engine.Exact && !m.Engine.UUID.IsZero() && !m.positionMayLag()
	if !ok {
		return inEngine && provider.HasHistory(m.State) && m.State.UUID != m.Engine.UUID
	}
	if inEngine {
		return u != m.Engine.UUID || seqno != m.Engine.Seqno
	}
	return m.hasCachedHistory() && uint64(seqno) > m.Span.Last() || m.Span.Known && m.Span.Floor.Exceeds(uint64(seqno))
}

// hasNoFiles reports whether the directory has neither InnoDB's files nor Galera's.
func (m *model) hasNoFiles() bool { return m.Condition == fresh && m.Engine.Missing && m.State == nil }

// needsRestore reports whether the directory is in place on no host.
func (m *model) needsRestore() bool { return m.Backup != nil || m.Node.BackupSet != nil }
