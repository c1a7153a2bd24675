package state

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// UnexplainedOverwrites returns the overwrites of a member in this cluster that may have replaced newer tables.
func (r *Roster) UnexplainedOverwrites(m *Member) []ondisk.Overwrite {
	return lists.Where(m.Host.Overwrites(), func(o ondisk.Overwrite) bool {
		// The lines name no cluster.
		isOfCluster := len(m.Host.Parts) == 1 || o.NewUUID == m.UUID

		// A node that still has its old UUID never received the tables.
		if !isOfCluster || o.OldUUID != "" && m.UUID == o.OldUUID {
			return false
		}

		// A recovery returns the nodes of an accidental history to the original one, at a higher seqno.
		if o.OldSeqno == 0 && !o.LeadsToYoungerHistory() {
			return false
		}

		// A plan has compared the nodes before its reset or its bootstrap, and has stated its loss.
		if m.WasResetFor(o) {
			return false
		}
		return !slices.ContainsFunc(r.Members, func(peer *Member) bool { return peer.WasBootstrappedByPlan(o) || r.hasInherited(peer, o) })
	})
}

// hasPlannedHistory reports whether the steps of a recovery began the history that a member has joined.
func (r *Roster) hasPlannedHistory(m *Member) bool {
	return slices.ContainsFunc(m.Host.Overwrites(), func(o ondisk.Overwrite) bool {
		return o.NewUUID == m.UUID && slices.ContainsFunc(r.Members, func(peer *Member) bool { return peer.WasBootstrappedByPlan(o) })
	})
}

// hasInherited reports whether the history of m began on tables with all write sets of the overwritten node.
func (r *Roster) hasInherited(m *Member, o ondisk.Overwrite) bool {
	seqno, hasSeqno := m.LastSeqno()
	if !hasSeqno {
		return false
	}

	// The old seqno is logged unless the new history had reached it, so only an empty one shows it.
	if o.OldSeqno == 0 {
		return m.UUID == o.NewUUID && seqno == 0 && !o.FollowsCrash
	}

	// A surplus proves nothing: the tables may have had transactions before they were replicated.
	missing, isCounted := r.missingWriteSets(m, o)
	return isCounted && missing == 0
}

// missingWriteSets returns how many write sets of its present and earlier histories the tables of m do not account for.
// A write set advances one TID or cluster_epoch, which starts at 1, and both outlast a history (measured with 29.2.2).
func (r *Roster) missingWriteSets(m *Member, o ondisk.Overwrite) (missing int64, ok bool) {
	writeSets, hasSeqno := m.LastSeqno()
	sum, hasSum := m.Sum()
	if !hasSeqno || !hasSum || m.Entry == nil || m.Entry.Epoch == 0 {
		return 0, false
	}

	ends := r.earlierHistories(m.UUID)
	for _, end := range ends {
		writeSets += end
	}
	return writeSets - (sum + m.Entry.Epoch - 1), ends[o.OldUUID] >= o.OldSeqno
}

// OutlastingFounder returns the node that began the present history of m, if it had run beside m until m was shut down, and was
// shut down after it. It then had all tables of m, unless the network separated them, which searchd does not log.
func (r *Roster) OutlastingFounder(m *Member, o ondisk.Overwrite) *Member {
	founders := lists.Where(r.InHistory(m.UUID), func(peer *Member) bool { return !peer.IsJoiner() })
	if o.NewUUID != m.UUID || o.OldSeqno == 0 || len(founders) != 1 {
		return nil
	}
	founder := founders[0]

	own, isOwnClean := m.RunBeforeArrival()
	last, isLastClean := founder.RunBeforeArrival()
	if !isOwnClean || !isLastClean || !last.Started.Before(own.Stopping) || last.Stopping.Before(own.Stopped) {
		return nil
	}

	// Write sets that no table accounts for outweigh the clocks. But a table that has left the cluster took its TIDs with it.
	missing, isCounted := r.missingWriteSets(founder, o)
	if !isCounted || missing > m.CachedWithoutTID() && !founder.mayHaveReplacedTable() {
		return nil
	}
	return founder
}

// mayHaveReplacedTable reports whether the cluster has had more ALTER CLUSTER statements than it takes to add its tables.
func (m *Member) mayHaveReplacedTable() bool { return m.Entry.Epoch-1 > int64(len(m.Entry.Tables)) }

// earlierHistories returns the highest logged seqno of each history from which overwrites lead to uuid.
func (r *Roster) earlierHistories(uuid string) map[string]int64 {
	all := analyze.Gather(r.Members, func(m *Member) []ondisk.Overwrite { return m.Host.Overwrites() })
	ends := map[string]int64{}
	for queue := []string{uuid}; len(queue) > 0; queue = queue[1:] {
		for _, o := range lists.Where(all, func(o ondisk.Overwrite) bool { return o.NewUUID == queue[0] && o.LeadsToYoungerHistory() }) {
			if _, isSeen := ends[o.OldUUID]; !isSeen {
				queue = append(queue, o.OldUUID)
			}
			ends[o.OldUUID] = max(ends[o.OldUUID], o.OldSeqno)
		}
	}
	return ends
}

func (m *Member) isRecent(o ondisk.Overwrite) bool { return m.Host.IsRecent(ondisk.LoggedTime(o.Line)) }

// WasRecoveredFrom reports whether a plan has reunited the histories since an overwrite of m. Its report has stated the loss,
// while a node still had the old history to compare with.
func (r *Roster) WasRecoveredFrom(m *Member, o ondisk.Overwrite) bool {
	return slices.ContainsFunc(r.Counted(), func(peer *Member) bool { return peer.WasResetAfter(o, m.Host.UtcOffset()) })
}

// WasBegunByPlan reports whether the steps of a recovery bootstrapped a history, and have not yet restored the node list.
func (r *Roster) WasBegunByPlan(uuid string) bool {
	return slices.ContainsFunc(r.InHistory(uuid), func(m *Member) bool {
		return m.Entry != nil && len(m.Entry.Nodes) == 0 && slices.ContainsFunc(m.Host.Below(m.Host.Data), func(name string) bool {
			return strings.Contains(name, "manticore.json"+analyze.Aside)
		})
	})
}
