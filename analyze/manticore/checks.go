package manticore

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// hostChecks examine the files that all clusters of a host share, before the verdict.
// Their order selects the reason that a plan gives for leaving a host out.
var hostChecks = []check.Node[*ranking, *member]{
	checkServerConf,
	checkRegistry,
	checkManifest,
	checkLastError,
	ifLogsAreRead(checkLogVersion),
	checkLogOutsideCopy,
	ifLogsAreRead(ifStopped(checkMissingLogs)),
	ifLogsAreRead(ifStopped(checkDamagedLogs)),
	ifLogsAreRead(ifStopped(checkUnlistedLogs)),
	ifLogsAreRead(checkTables),
	ifLogsAreRead(checkTableFiles),
	ifLogsAreRead(checkUnlistedChunks),
	ifStopped(checkPlainTables),
	ifLogsAreRead(checkHiddenTransactions),
	checkRefusedTables,
	checkSharedMemory,
	checkAuthFile,
}

// memberChecks examine a host in one cluster, before the verdict.
var memberChecks = []check.Node[*ranking, *member]{
	checkClusterEntry,
	checkStateFile,
	checkTableAccess,
	checkLoggedCorruption,
	checkRecordedDifference,
	ifStopped(checkPosition),
	checkSkips,
	ifStopped(checkStaleLog),
	checkSupersededLogs,
	ifLogsAreRead(checkDocumentCounts),
}

// clusterChecks run after the verdict.
var clusterChecks = []check.Cluster[*group]{
	checkPlainStarts,
	ifDown(checkOutage),
	ifDown(checkLargestSeqno),
	checkSafeToBootstrap,
	ifDown(checkStartOrder),
	checkCachedWriteSets,
	checkOverwrites,
	ifDown(checkForcedBootstrap),
	checkViews,
	checkLag,
	checkDivergence,
	checkTableLists,
	checkMissingMembers,
	checkServerIDs,
	checkSharedHosts,
}

// ifLogsAreRead skips a check on a host whose binlogs have a newer format.
func ifLogsAreRead(run check.Node[*ranking, *member]) check.Node[*ranking, *member] {
	return func(k *ranking, m *member) check.Problems {
		if m.Host.hasUnreadLogs {
			return nil
		}
		return run(k, m)
	}
}

// ifStopped skips a check that compares files with each other on a running node: they were read at different times.
func ifStopped(run check.Node[*ranking, *member]) check.Node[*ranking, *member] {
	return func(k *ranking, m *member) check.Problems {
		if m.isUp() {
			return nil
		}
		return run(k, m)
	}
}

// ifDown skips a check that is about bootstrapping while a member is running.
func ifDown(run check.Cluster[*group]) check.Cluster[*group] {
	return func(g *group) check.Problems {
		if g.isRunning() {
			return nil
		}
		return run(g)
	}
}

// judge compares the members, runs the node checks, and decides.
func (r *roster) judge() *group {
	k := r.compared().ranked()
	for _, m := range k.members {
		m.Problems = append(check.RunNode(hostChecks, k, m), check.RunNode(memberChecks, k, m)...)
		m.Start = m.Problems.Forecast(m.Start)
	}
	return &group{ranking: k, verdict: k.decide()}
}

// allProblems returns the problems of all members and of the cluster.
func (g *group) allProblems() check.Problems {
	return append(analyze.Gather(g.members, func(m *member) []check.Problem { return m.Problems }), g.problems...)
}
