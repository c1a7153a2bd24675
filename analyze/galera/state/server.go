package state

import (
	"strconv"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
)

// IsUp reports whether the server runs as a member, with or without a quorum.
func (m *Model) IsUp() bool { return m.Node.Observed.IsUp() && !m.UUID.IsZero() && !m.ServesAlone() }

// ServesAlone reports whether the server of a former member runs without replication, on its old data or on a new installation.
func (m *Model) ServesAlone() bool {
	return m.Node.Observed.ServesAlone() && (!m.UUID.IsZero() || m.IsNamedByMember && m.Role() == RoleMember)
}

// IsNewInstallation reports whether the server of a member runs without replication on a directory that has neither a history nor tables.
func (m *Model) IsNewInstallation() bool {
	return m.ServesAlone() && m.UUID.IsZero() && !m.HasUserTables()
}

func (m *Model) IsPrimary() bool { return m.IsUp() && m.Node.Observed.State() == analyze.StateServing }

// IsJoining reports whether the server was seen in a start or a transfer that may complete without help.
func (m *Model) IsJoining() bool { return m.Node.Status.IsInProgress() && m.Node.Status.Observed }

// IsWaiting reports whether the server was seen in a start that has not found a Primary Component.
// Its data is still that of the run before.
func (m *Model) IsWaiting() bool { return m.Node.Observed.AwaitsCluster() }

// IsDown reports whether no server was seen on the directory, not even a waiting one.
func (m *Model) IsDown() bool { return !m.Node.Observed.Running }

// IsOutsideCluster reports whether the server is down or waiting, so that the files are those of its last run as a member.
func (m *Model) IsOutsideCluster() bool { return m.IsDown() || m.IsWaiting() }

// IsChangingSchema reports whether the server was seen executing a schema change, however short.
func (m *Model) IsChangingSchema() bool {
	reply := m.Node.Observed.Reply()
	return reply.Waits().SchemaChange != nil || reply.ChangesSchema
}

// longSchemaChange is the age from which the files alone show that a schema change is an outage. A collection watches as long.
const longSchemaChange = 5 * time.Second

// blockingSchemaChange returns the schema change for which the commits of the server wait, or nil.
func (m *Model) blockingSchemaChange() *nodestate.SchemaChange {
	reply := m.Node.Observed.Reply()
	if reply.State != nodestate.Serving { // without a quorum, it would commit nothing anyway
		return nil
	}
	if reply.Activity == nil {
		return m.schemaChangeWithoutProcessList()
	}

	change := reply.Activity.SchemaChange
	if change == nil || !reply.Frozen {
		return nil
	}

	// A client can also alter a temporary table, or use wsrep_on=OFF or the method RSU. That holds no other commit.
	holdsWriteSet := !reply.IsDesynced() && (reply.HasBacklog() || m.hasUncommittedWriteSets())
	if change.IsReplicated || holdsWriteSet || reply.Activity.WaitingWrites > 0 {
		return change
	}
	return nil
}

// schemaChangeWithoutProcessList is for a bundle of an earlier release, or a server that has refused the query.
func (m *Model) schemaChangeWithoutProcessList() *nodestate.SchemaChange {
	seen := &m.Node.Observed
	if !m.AlterStarted.IsZero() && !seen.Reply().IsDesynced() && m.hasUncommittedWriteSets() {
		if age := seen.Facts.ReadAt().Sub(m.AlterStarted); age >= longSchemaChange {
			return &nodestate.SchemaChange{Kind: "ALTER TABLE", Seconds: uint32(age / time.Second)}
		}
	}

	if seen.Reply().Frozen && seen.Reply().ChangesSchema {
		return &nodestate.SchemaChange{}
	}
	return nil
}

// hasUncommittedWriteSets reports whether the gcache has a later seqno than the server has answered as committed.
func (m *Model) hasUncommittedWriteSets() bool {
	committed, err := strconv.ParseUint(m.Node.Observed.Reply().Values["wsrep_last_committed"], 10, 64)
	return err == nil && m.Cache != nil && m.Cache.Last > committed
}

// IsWriterAlive reports whether the process that last committed to the directory still runs.
func (m *Model) IsWriterAlive() bool {
	o := &m.Node.Observed
	hasServed := o.ServesAlone() || o.Last != nil && o.Last.WasUp
	return o.IsUp() || !m.IsDown() && hasServed
}

// IsWritingRedo reports whether a server, member or not, may have written past the end of the redo log that was read.
func (m *Model) IsWritingRedo() bool { return m.Node.Observed.IsUp() || m.ServesAlone() }

// WasShutDown reports whether the node left no commit unflushed. A clean InnoDB alone does not show that: --wsrep-recover,
// which the units run before each start, also shuts it down cleanly after a crash, but leaves seqno -1 in grastate.dat.
// So does a start that finds no cluster after a shutdown, which only the log tells from that.
func (m *Model) WasShutDown() bool {
	isStillOpen := provider.HasHistory(m.State) && !provider.HasPosition(m.State) && !m.Node.Observed.OnlyStartedSinceShutdown()
	return m.hasClosedCache() && !isStillOpen
}

func (m *Model) HasCrashed() bool { return !m.IsWriterAlive() && !m.WasShutDown() }

// WasStartedAfterCrash reports whether a start has run the crash recovery, and has not served. It has rolled back prepared
// transactions and reset a short cache, which were the signs of lost commits.
func (m *Model) WasStartedAfterCrash() bool {
	return m.HasCrashed() && (m.Engine.Clean || m.IsWaiting() || m.logsStartAfterCrash())
}

// logsStartAfterCrash reports whether the log shows a start after a run that served and was not shut down.
// The end of such a start can leave the files of a clean shutdown.
func (m *Model) logsStartAfterCrash() bool {
	last := m.Node.Observed.Last
	if last == nil || last.WasUp || last.Served == nil {
		return false
	}
	return last.Served.Ending == analyze.OutageCrash || last.Served.Ending == analyze.OutageUnknown
}

// HasKeptPageCache reports whether the host saw the crash of its server, and has not booted since.
func (m *Model) HasKeptPageCache() bool {
	o := &m.Node.Observed
	if o.Facts == nil || o.Facts.Booted.IsZero() || o.Last == nil || o.Last.Served == nil {
		return false
	}
	return o.Last.Served.Ending == analyze.OutageCrash && o.Last.File == analyze.JournalLog && o.Facts.Booted.Before(o.Last.Served.Time)
}
