package manticore

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// unexplainedOverwrites returns the overwrites of a member in this cluster that may have replaced newer tables.
func (r *roster) unexplainedOverwrites(m *member) []overwrite {
	return lists.Where(m.Host.overwrites(), func(o overwrite) bool {
		// The lines name no cluster.
		isOfCluster := len(m.Host.Parts) == 1 || o.newUUID == m.UUID

		// A node that still has its old UUID never received the tables.
		if !isOfCluster || o.oldUUID != "" && m.UUID == o.oldUUID {
			return false
		}

		// A recovery returns the nodes of an accidental history to the original one, at a higher seqno.
		if o.oldSeqno == 0 && !o.leadsToYoungerHistory() {
			return false
		}

		// A plan has compared the nodes before its reset or its bootstrap, and has stated its loss.
		if m.wasResetFor(o) {
			return false
		}
		return !slices.ContainsFunc(r.members, func(peer *member) bool { return peer.wasBootstrappedByPlan(o) || r.hasInherited(peer, o) })
	})
}

// hasInherited reports whether the history of m began on tables with all write sets of the overwritten node.
func (r *roster) hasInherited(m *member, o overwrite) bool {
	seqno, hasSeqno := m.lastSeqno()
	if !hasSeqno {
		return false
	}

	// The old seqno is logged unless the new history had reached it, so only an empty one shows it.
	if o.oldSeqno == 0 {
		return m.UUID == o.newUUID && seqno == 0 && !o.followsCrash
	}

	// A surplus proves nothing: the tables may have had transactions before they were replicated.
	missing, isCounted := r.missingWriteSets(m, o)
	return isCounted && missing == 0
}

// missingWriteSets returns how many write sets of its present and earlier histories the tables of m do not account for.
// A write set advances one TID or cluster_epoch, which starts at 1, and both outlast a history (measured with 29.2.2).
func (r *roster) missingWriteSets(m *member, o overwrite) (missing int64, ok bool) {
	writeSets, hasSeqno := m.lastSeqno()
	sum, hasSum := m.sum()
	if !hasSeqno || !hasSum || m.Entry == nil || m.Entry.Epoch == 0 {
		return 0, false
	}

	ends := r.earlierHistories(m.UUID)
	for _, end := range ends {
		writeSets += end
	}
	return writeSets - (sum + m.Entry.Epoch - 1), ends[o.oldUUID] >= o.oldSeqno
}

// outlastingFounder returns the node that began the present history of m, if it had run beside m until m was shut down, and was
// shut down after it. It then had all tables of m, unless the network separated them, which searchd does not log.
func (r *roster) outlastingFounder(m *member, o overwrite) *member {
	founders := lists.Where(r.inHistory(m.UUID), func(peer *member) bool { return !peer.isJoiner() })
	if o.newUUID != m.UUID || o.oldSeqno == 0 || len(founders) != 1 {
		return nil
	}
	founder := founders[0]

	own, isOwnClean := m.runBeforeArrival()
	last, isLastClean := founder.runBeforeArrival()
	if !isOwnClean || !isLastClean || !last.started.Before(own.stopping) || last.stopping.Before(own.stopped) {
		return nil
	}

	// Write sets that no table accounts for outweigh the clocks. But a table that has left the cluster took its TIDs with it.
	missing, isCounted := r.missingWriteSets(founder, o)
	if !isCounted || missing > m.cachedWithoutTID() && !founder.mayHaveReplacedTable() {
		return nil
	}
	return founder
}

// mayHaveReplacedTable reports whether the cluster has had more ALTER CLUSTER statements than it takes to add its tables.
func (m *member) mayHaveReplacedTable() bool { return m.Entry.Epoch-1 > int64(len(m.Entry.Tables)) }

// earlierHistories returns the highest logged seqno of each history from which overwrites lead to uuid.
func (r *roster) earlierHistories(uuid string) map[string]int64 {
	all := analyze.Gather(r.members, func(m *member) []overwrite { return m.Host.overwrites() })
	ends := map[string]int64{}
	for queue := []string{uuid}; len(queue) > 0; queue = queue[1:] {
		for _, o := range lists.Where(all, func(o overwrite) bool { return o.newUUID == queue[0] && o.leadsToYoungerHistory() }) {
			if _, isSeen := ends[o.oldUUID]; !isSeen {
				queue = append(queue, o.oldUUID)
			}
			ends[o.oldUUID] = max(ends[o.oldUUID], o.oldSeqno)
		}
	}
	return ends
}

func (m *member) isRecent(o overwrite) bool { return m.Host.isRecent(loggedTime(o.line)) }

// wasRecoveredFrom reports whether a plan has reunited the histories since an overwrite of m. Its report has stated the loss,
// while a node still had the old history to compare with.
func (r *roster) wasRecoveredFrom(m *member, o overwrite) bool {
	return slices.ContainsFunc(r.counted(), func(peer *member) bool { return peer.wasResetAfter(o, m.Host.utcOffset()) })
}

// wasBegunByPlan reports whether the steps of a recovery bootstrapped a history, and have not yet restored the node list.
func (r *roster) wasBegunByPlan(uuid string) bool {
	return slices.ContainsFunc(r.inHistory(uuid), func(m *member) bool {
		return m.Entry != nil && len(m.Entry.Nodes) == 0 && slices.ContainsFunc(m.Host.Below(m.Host.Data), func(name string) bool {
			return strings.Contains(name, "manticore.json"+analyze.Aside)
		})
	})
}
