package incident

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// tableCounts compares the tables of all servers with those that a node had during the outage.
type tableCounts struct {
	lacking, unexplained []string
	isUnchanged          bool
}

func (k *confirmation) countTables(base *analyze.Node) (counts tableCounts, ok bool) {
	counts.isUnchanged = true
	for _, n := range k.servers {
		counter, canCount := n.Model.(analyze.TableCounter)
		if !canCount || base == nil {
			return counts, false
		}

		count, isExplained := counter.TransactionsSince(k.now.Name, base)
		if count < 0 {
			counts.lacking = append(counts.lacking, n.Name)
		}
		if !isExplained {
			counts.unexplained = append(counts.unexplained, n.Name)
		}
		counts.isUnchanged = counts.isUnchanged && count == 0 && isExplained
	}
	return counts, len(k.servers) > 0
}

// withTables completes what the entries show of a kept history by the counters of the tables. history is the UUID that its base had.
func (k *confirmation) withTables(kept keptHistory, history string) keptHistory {
	counts, ok := k.countTables(k.earlierNode(kept.base))
	if !ok {
		return kept
	}

	// Both sides of a split brain can have equal counters, so only a script's record says which one was kept.
	var run nodestate.Record
	if len(k.runs) > 0 {
		run = k.runs[len(k.runs)-1]
	}
	isRecorded, hadOneSide := run.Base == kept.base, k.before.Verdict.Decided
	areExplained := len(counts.unexplained) == 0

	switch present := k.servers[0].Position.History; {
	case len(counts.lacking) > 0:
		// That is no accusation: the plan may have stated this loss, and a running server need not have written its last commits.
		kept.unproven = counts.lacking
	case present == history:
		// A stale node that was bootstrapped reaches the same counters with new writes.
		isFromBase := isRecorded || hadOneSide && counts.isUnchanged
		kept.compared = kept.compared || areExplained && isFromBase
		kept.unproven = lists.Where(kept.unproven, func(name string) bool { return slices.Contains(counts.unexplained, name) })
		kept.needsQuiet = !areExplained
	case areExplained && (isRecorded || hadOneSide):
		return keptHistory{base: kept.base, compared: true, source: "the tables of " + kept.base}
	case isRecorded && wasCreatedDuring(present, run):
		return keptHistory{base: kept.base, needsQuiet: true}
	}
	return kept
}

// wasCreatedDuring reports whether the time in a cluster UUID lies within a finished run. A record has whole seconds.
func wasCreatedDuring(history string, run nodestate.Record) bool {
	id, _ := galera.ParseUUID(history)
	created, isDated := id.Time()
	return isDated && created.After(run.Begun) && created.Before(run.Finished.Add(time.Second))
}
