package state

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// JudgeAll judges the directories. Those without grastate.dat come last: whether such
// a node was voted out shows in the others.
func JudgeAll(models []*Model) {
	var stated, silent []*Model
	for _, m := range models {
		if m.Arbitrator || m.State != nil {
			m.Judge()
			stated = append(stated, m)
		} else {
			silent = append(silent, m)
		}
	}
	slices.SortFunc(stated, func(a, b *Model) int { return cmp.Compare(a.Name(), b.Name()) })
	for _, m := range silent {
		m.Judge(stated...)
		m.IsNamedByMember = m.Condition == Fresh && slices.ContainsFunc(models, func(o *Model) bool { return o.namesPeer(path.Base(m.Name())) })
	}
}

// Judge derives what follows from one directory. Of one without grastate.dat, others
// that were judged before tell whether the node was voted out.
func (m *Model) Judge(others ...*Model) {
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
		m.Condition = Inconsistent
		m.Why = fmt.Sprintf("it was shut down cleanly but has no grastate.dat, while %s has one and is at least as advanced: "+
			"the server removes this file when a node is voted out, or it was deleted to force an SST", o.Name())
	}
	if m.Condition == Inconsistent && m.VoteEvidence() != VoteProven && m.AbortedAhead() {
		m.reinstate()
	}
}

// votedOutBy returns a node that went on while m left cleanly and has no grastate.dat,
// nil if there is none. Percona XtraDB Cluster removes the file of a node that was voted
// out when it stops (percona/galera#315), and people delete it for the same end: the
// next start takes a full state transfer.
func (m *Model) votedOutBy(others []*Model) *Model {
	withoutState := m.Condition == StateLost && m.State == nil && m.View == nil
	if !withoutState || !m.Engine.Clean || m.Backup != nil {
		return nil
	}
	return lists.First(others, func(o *Model) bool {
		reachesAsFar := !m.Span.Floor.IsAbove(o.Span.Ceiling)
		return o.Condition == Sound && o.UUID == m.UUID && reachesAsFar
	})
}

// history returns the UUID of the history that the data belongs to. InnoDB
// decides; where its log could not be read, the pages may still show the
// history before the last one, so grastate.dat counts more.
func (m *Model) history() galera.UUID {
	if m.Unnamed() {
		return m.HistoryKey()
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
func (m *Model) condition() (Condition, string) {
	e := m.Engine
	if m.FoundNoDonor() {
		return StateLost, "the node asked for a state transfer, and found no donor"
	}
	if m.SST != "" {
		return Incomplete, path.Base(m.SST) + " exists: the SST to this node did not finish, so the files are an incomplete copy"
	}
	named := provider.HasHistory(m.State)
	noPosition := e.Exact && e.UUID.IsZero() && !m.Unnamed() && !m.CrashedInFirstBootstrap()
	switch {
	case e.Missing && (named || m.View != nil || m.Cache != nil):
		return Incomplete, "the system tablespace is missing"
	case noPosition && m.View != nil:
		return Incomplete, "the node was a member, but InnoDB has no position: its SST was interrupted early"
	case noPosition && named:
		return Incomplete, fmt.Sprintf("grastate.dat has cluster UUID %s, but InnoDB has no position: "+
			"these files are incomplete or belong to another node", m.State.UUID)
	case m.UUID.IsZero():
		return Fresh, "neither InnoDB nor the state files have a cluster UUID"
	}
	if signs := m.HalfCopy(); signs != "" {
		return Incomplete, "grastate.dat has no cluster UUID, and " + signs + ": the files are an incomplete copy of another node"
	}
	if lost, why := m.expelled(); lost {
		return Inconsistent, why
	}
	if e.Beyond != nil && !m.IsWritingRedo() {
		return Backwards, fmt.Sprintf("the redo log is damaged, with %s after the damage; "+
			"the server treats the damage as the end of the log", prose.Count(uint64(e.Beyond.Mtrs), "mini-transaction"))
	}
	switch {
	case m.State == nil:
		return StateLost, "grastate.dat is missing"
	case m.StoppedUnnamed():
		return StateLost, "the node has application tables, but it last ran under the zero UUID"
	case m.Unnamed():
		return StateLost, "the cluster restored its Primary Component while no node knew its position"
	case m.State.UUID.IsZero() && m.schemaChange() && !m.Node.Observed.OnlyFailedSinceShutdown(): // a join writes the zero UUID too
		return SchemaChange, "a schema change (TOI) was running when the server crashed"
	case m.State.UUID.IsZero():
		return StateLost, "grastate.dat has no cluster UUID"
	}
	return Sound, ""
}

// expelled reports whether the provider marked the state corrupt: the zero
// UUID, and either the error log says so, or the node left the group in good
// order, which a node that died in a schema change did not.
func (m *Model) expelled() (bool, string) {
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
	if m.View == nil && m.State.UUIDField.Present && !m.StoppedUnnamed() {
		return true, "grastate.dat has the zero UUID and gvwstate.dat is missing: the node left the cluster without a valid state"
	}
	return false, ""
}

// schemaChange reports whether a schema change is at the position or after it, or an
// unfinished one left its log entry or its tables behind.
func (m *Model) schemaChange() bool {
	_, ok := m.NextSchemaChange()
	isLogged := m.Tables.Unfinished || len(m.Tables.Changing) > 0
	return ok || isLogged || len(m.AlterLeftovers()) > 0 || m.endsInFileOperation()
}

// NextSchemaChange returns the first one after the position, as far as the cache
// tells, or else the last one shortly before it: grastate.dat gets its UUID back only after
// later write sets may commit (galera/src/replicator_smm.cpp, to_isolation_end).
func (m *Model) NextSchemaChange() (galera.Entry, bool) {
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
func (m *Model) lastAcknowledged() int64 {
	own, _ := m.Self()
	for _, a := range slices.Backward(m.Cache.Answers) {
		if !own.IsZero() && own.SameProcess(a.Source) && a.Seqno > 0 {
			return a.Seqno
		}
	}
	return -1
}

func (m *Model) position() analyze.Position {
	p := analyze.Position{Bound: analyze.None}
	if m.UUID.IsZero() {
		return p
	}
	p.History = m.HistoryName().String()
	switch {
	case m.Span.Exact():
		p.Bound = analyze.Exact
	case m.Span.Known:
		p.Bound = analyze.AtLeast
	}
	if m.Condition == Backwards && p.Bound == analyze.Exact {
		p.Bound = analyze.AtLeast
	}
	p.Index = m.Span.Floor.LastProven()
	return p
}

// Contradicted reports whether grastate.dat states a position that InnoDB
// does not have.
func (m *Model) Contradicted() bool {
	u, seqno, ok := m.SavedPosition()
	if m.Engine == nil {
		return false
	}
	inEngine := m.Engine.Exact && !m.Engine.UUID.IsZero() && !m.PositionMayLag()
	if !ok {
		return inEngine && provider.HasHistory(m.State) && m.State.UUID != m.Engine.UUID
	}
	if inEngine {
		return u != m.Engine.UUID || seqno != m.Engine.Seqno
	}
	return m.hasCachedHistory() && uint64(seqno) > m.Span.Last() || m.Span.Known && m.Span.Floor.Exceeds(uint64(seqno))
}

// hasNoFiles reports whether the directory has neither InnoDB's files nor Galera's.
func (m *Model) hasNoFiles() bool { return m.Condition == Fresh && m.Engine.Missing && m.State == nil }

// NeedsRestore reports whether the directory is in place on no host.
func (m *Model) NeedsRestore() bool { return m.Backup != nil || m.Node.BackupSet != nil }

// The effects that only this family's plans distinguish.
const (
	// NeedsTables: the server starts once the missing table files are restored.
	NeedsTables = check.FamilyEffect << iota
	// ExternalPaths: parts of the node were not copied. A plan checks that they are on the host.
	ExternalPaths
	// UnreplicatedWrites: every node that lacks these writes needs a full copy.
	UnreplicatedWrites
	// UnusableAhead: the files of an unusable node show transactions that a replay can restore.
	UnusableAhead
	// InexactPosition: only bounds of the position are known. For a joiner, the comparison with the base decides.
	InexactPosition
	// AlwaysBootstraps: every start of the node forms a cluster of its own.
	AlwaysBootstraps
	// InDefinition: the fix changes the definition of a container or pod, before any file of a node.
	InDefinition
	// DamagedTables: pages of tables are unreadable, and lastwrite dump can save the other rows.
	DamagedTables
	// RunningServer: the problem is seen in a running server, and not in its files.
	RunningServer
	// OtherTables: the node has other tables than the serving members.
	OtherTables
)

func (m *Model) ObstaclesOf(kind ondisk.ObstacleKind) []ondisk.Obstacle {
	// The images of containers correct the owner themselves, and a server that is up has shown that it may use its files.
	seen := &m.Node.Observed
	isStoppedOnHost := seen.Facts != nil && seen.Start == nil && !seen.Running
	return lists.Where(m.Obstacles, func(o ondisk.Obstacle) bool { return o.Kind() == kind && (!o.AllFiles || isStoppedOnHost) })
}

func (m *Model) InTheWay() []string {
	names := analyze.Gather(m.Obstacles, func(o ondisk.Obstacle) []string { return o.Without })
	return lists.Distinct(names, func(name string) string { return name })
}

// MinFreeBytes are needed for any start but that of a joiner. recover.sh has the same number.
const MinFreeBytes = 64 << 20

// hasFullDisk reports whether the host shows too little room for a start.
func (m *Model) hasFullDisk() bool {
	facts := m.Node.Observed.Facts
	return facts != nil && facts.Storage != nil && facts.Storage.Bytes > 0 && facts.Storage.FreeBytes < MinFreeBytes
}

// IsPartialBackup reports whether the tool's options left out tables that a server needs.
func (m *Model) IsPartialBackup() bool {
	return m.Backup != nil && m.Backup.Partial && (!m.HasPrivileges() || len(m.Engine.Gone) > 0)
}

func (m *Model) BackupTool() string {
	if m.Node.Product == ondisk.MariaDB {
		return "mariadb-backup"
	}
	return "xtrabackup"
}

// IsUnflushedCopy reports whether the node crashed with files that were copied to it and had not reached
// the disk. The server flushes each definition that it writes itself (sync_frm), and rsync does not.
func (m *Model) IsUnflushedCopy() bool {
	const least = 3
	return !m.Engine.Clean && m.Backup == nil && len(m.Tables.Zeroed) >= least
}

// UnflushedRefusal returns the error of an unflushed copy that no edit starts, "" for any other directory.
func (m *Model) UnflushedRefusal() string {
	obstacles := m.ObstaclesOf(ondisk.StartupFile)
	if !m.IsUnflushedCopy() || !slices.ContainsFunc(obstacles, func(o ondisk.Obstacle) bool { return o.Without == nil }) {
		return ""
	}
	return obstacles[0].Error
}

// maxOvertaking is how many write sets may commit while the thread of a schema change waits for a processor.
const maxOvertaking = 32

// endsInFileOperation reports whether the redo log of a crashed member creates, renames or deletes a
// file at its position or shortly before it. Unlike the gcache, that log survives a power failure.
func (m *Model) endsInFileOperation() bool {
	at := m.Engine.LastFileOperation
	return m.View != nil && at != nil && m.Engine.Seqno >= 0 && m.Engine.Seqno-*at <= maxOvertaking
}
