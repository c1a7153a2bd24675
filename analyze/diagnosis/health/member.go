package health

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	// minFreeBytes is the size of a Raft segment, which is allocated at once (cowsql/raft src/uv.h UV__MAX_SEGMENT_SIZE,
	// src/uv_prepare.c). With less, the other servers are a few writes from a full disk too.
	minFreeBytes  = 8 << 20
	minFreeInodes = 4

	// advisedFreeBytes leaves more than minFreeBytes after a Raft member has allocated its segment and two spare ones.
	advisedFreeBytes = 64 << 20

	// maxQueue is the number of waiting write sets that still counts as a moment's delay.
	maxQueue = 1000

	// flowControlQueue is the default of gcs.fc_limit. With a longer queue, a Synced node would pause the others.
	flowControlQueue = 16
)

// A Member is one server, with what the comparison with its peers has shown.
type Member struct {
	nodestate.Evidence
	Family string

	IsFarBehind         bool // by more than the moments of reading explain
	ServesApart         bool // as a cluster of its own
	HasLoggedCorruption bool
}

// Check applies the rule to one member.
func (m *Member) Check() Gaps {
	gaps := m.CheckService()
	if len(gaps) == 0 {
		gaps = m.checkAccess()
	}
	if len(gaps) == 0 {
		gaps = m.checkProgress()
	}

	// Of a server that was not even queried, it is no news that its disk was not seen.
	room := m.CheckRoom()
	if len(gaps) > 0 {
		room = room.Failed()
	}

	// The blocker of a Galera server already names its full disk.
	if len(gaps.In(HasRoom)) == 0 {
		gaps = slices.Concat(room, gaps)
	}

	if m.HasLoggedCorruption {
		gaps = append(gaps, m.fails(IsIntact, "has logged corruption", "have logged corruption")...)
	}
	return gaps
}

// CheckService returns at most one gap: why the server is not known to answer as a member with a quorum. Only a reply shows that it does.
func (m *Member) CheckService() Gaps {
	switch state := m.State(); {
	case m.Stopped:
		return m.fails(Answers, "is down", "are down")
	case !m.Running:
		return m.fails(Answers, "is not known to be running", "are not known to be running")
	case m.IsOutdated:
		return m.unseen(Answers, "was read before the cluster changed", "were read before the cluster changed")
	case state == nodestate.Stalled:
		return m.blockedCommits()
	case m.Stuck != "":
		return m.fails(KeepsUp, "takes no part in the cluster", "take no part in the cluster")
	case state.IsStarting():
		return m.fails(Answers, "is still starting", "are still starting")
	case !state.IsUp(), m.ServesApart:
		return m.fails(HasQuorum, "runs outside the cluster", "run outside the cluster")
	case state == nodestate.NoQuorum:
		gaps := m.fails(HasQuorum, "has no quorum", "have no quorum")
		gaps[0].Fix = "Restore the network between this node and the other members."
		return gaps
	case len(m.ClustersWithoutQuorum()) > 0:
		where := " no quorum in cluster " + prose.Join(m.ClustersWithoutQuorum())
		gaps := m.fails(HasQuorum, "has"+where, "have"+where)
		gaps[0].Fix = "Follow the steps for that cluster."
		return gaps
	case m.IsStalled():
		gaps := m.fails(Answers, "runs, but answers no query", "run, but answer no query")
		gaps[0].Fix = "Restore any broken connection to the other members."
		gaps[0].RestartIf = "the network works and it still does not answer"
		return gaps
	case m.Disagreement() != "":
		return m.fails(Answers, "serves, but "+m.Disagreement(), "serve, but for each, "+m.Disagreement())
	case m.Facts.IsBusy(), m.Facts.IsUnanswered():
		return m.unseen(Answers, "was too busy to answer a query", "were too busy to answer a query")
	case m.Service() != nodestate.Serves && m.Facts.WasLoginRefused():
		return m.unseen(Answers, "was not queried, because the login was denied", "were not queried, because the login was denied")
	case m.Service() != nodestate.Serves:
		return m.unseen(Answers, "was not queried", "were not queried")
	}
	return nil
}

func (m *Member) blockedCommits() Gaps {
	condition := Commits
	if m.CommitBlocker().IsAboutSpace() {
		condition = HasRoom
	}

	why := m.CommitBlocker().Clause
	return m.fails(condition, "cannot commit: "+why, "cannot commit: on each, "+why)
}

func (m *Member) reply() *nodestate.Reply {
	return cmp.Or(cmp.Or(m.Facts, &nodestate.Facts{}).Reply, &nodestate.Reply{})
}

func (m *Member) checkAccess() (gaps Gaps) {
	switch reply := m.reply(); {
	case reply.RejectsQueries:
		gaps = m.fails(TakesQueries, "rejects queries", "reject queries")
		gaps[0].Fix = "Unless it is closed for maintenance, run SET GLOBAL wsrep_reject_queries = NONE there."
	case reply.IsInMaintenance:
		gaps = m.fails(IsInService, "is in maintenance mode, so proxies send it no clients", "are in maintenance mode, so proxies send them no clients")
		gaps[0].Fix = "Once its maintenance is over, run SET GLOBAL pxc_maint_mode = DISABLED there."
	}
	return gaps
}

// checkProgress is for a server that has answered. One that catches up needs time, and no fix.
func (m *Member) checkProgress() Gaps {
	values := m.Facts.Reply.Values
	if values["read_only_leader"] == "1" { // only WeSQL has it, whose followers take no writes either
		gaps := m.fails(KeepsUp, "leads, but takes no writes", "lead, but take no writes")
		gaps[0].Fix = "Wait until a data node has applied its log, and is the leader."
		return gaps
	}

	if gaps := m.CheckSync(); len(gaps) > 0 {
		return gaps
	}
	if m.IsFarBehind || m.reply().Queue() > maxQueue || values["wsrep_local_state_comment"] == "Joined" {
		return m.fails(KeepsUp, "has not caught up with the others", "have not caught up with the others")
	}
	return nil
}

// CheckSync returns a gap if a desynced Galera server stays behind the others. That is the price of a backup or of a
// state transfer, so it is no error while no client waits.
func (m *Member) CheckSync() Gaps {
	reply := m.reply()

	// Without the process list, one look cannot tell the short lock of a backup from a hung one.
	mayBeFrozen := reply.Activity == nil && reply.Queue() > flowControlQueue
	queued := prose.Count(reply.Queue(), "write set")

	switch {
	case !reply.IsDesynced() || reply.Queue() == 0:
	case reply.Frozen:
		rest := " none of the " + queued + " in "
		return m.fails(IsSynced, "is desynced, and applies"+rest+"its queue", "are desynced, and apply"+rest+"their queues")
	case mayBeFrozen, reply.Queue() > maxQueue:
		return m.fails(IsSynced, "is desynced, and has yet to apply "+queued, "are desynced, and have yet to apply "+queued)
	}
	return nil
}

// CheckRoom returns at most one gap: why the file system of the data directory is not known to take writes.
func (m *Member) CheckRoom() Gaps {
	disk := cmp.Or(m.Facts, &nodestate.Facts{}).Storage
	if disk == nil || disk.Bytes == 0 {
		return m.unseen(HasRoom, "has an unknown amount of free space", "have an unknown amount of free space")
	}

	var shortage, fix string
	switch where := cmp.Or(disk.MountPoint, disk.Path); {
	case disk.ReadOnly: // the server may have another mount of the directory
		return m.unseen(HasRoom, "seems to be on a read-only file system", "seem to be on read-only file systems")
	case disk.FreeBytes < minFreeBytes:
		shortage = fmt.Sprintf("%s has %s free", where, prose.Size(disk.FreeBytes))
		fix = fmt.Sprintf("%s Leave at least %s free.", disk.SpaceAdvice(), prose.Size(advisedFreeBytes))
	case disk.Inodes > 0 && disk.FreeInodes < minFreeInodes:
		shortage = where + " has no free inodes"
		fix = "Delete unneeded files on " + where + ", but no files of the database."
	default:
		return nil
	}

	gaps := m.fails(HasRoom, "has a full disk: "+shortage, "have full disks: "+shortage)
	gaps[0].Fix = fix

	// cowsql repeats a failed allocation (cowsql/raft src/uv_prepare.c uvPrepareRetryTimerCb). Not every release of the library is known to.
	if m.Family == "cowsql" && m.Running {
		gaps[0].RestartIf = "writes still fail a minute later"
	}
	return gaps
}

func (m *Member) fails(c Condition, one, many string) Gaps {
	return Gaps{{Member: m.Node, Condition: c, one: one, many: many}}
}

func (m *Member) unseen(c Condition, one, many string) Gaps {
	return Gaps{{Member: m.Node, Condition: c, IsUnseen: true, one: one, many: many}}
}
