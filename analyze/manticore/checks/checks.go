package checks

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
)

// hostChecks examine the files that all clusters of a host share, before the verdict.
// Their order selects the reason that a plan gives for leaving a host out.
var hostChecks = []check.Node[*state.Ranking, *state.Member]{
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
	checkScratchName,
}

// MemberChecks examine a host in one cluster, before the verdict.
var MemberChecks = []check.Node[*state.Ranking, *state.Member]{
	checkClusterEntry,
	checkStateFile,
	checkTableAccess,
	checkNamelessTables,
	checkLoggedCorruption,
	checkRecordedDifference,
	ifStopped(checkPosition),
	checkSkips,
	ifStopped(checkStaleLog),
	checkSupersededLogs,
	ifLogsAreRead(checkDocumentCounts),
}

// ClusterChecks run after the verdict.
var ClusterChecks = []check.Cluster[*state.Group]{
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
func ifLogsAreRead(run check.Node[*state.Ranking, *state.Member]) check.Node[*state.Ranking, *state.Member] {
	return func(k *state.Ranking, m *state.Member) check.Problems {
		if m.Host.HasUnreadLogs {
			return nil
		}
		return run(k, m)
	}
}

// ifStopped skips a check that compares files with each other on a running node: they were read at different times.
func ifStopped(run check.Node[*state.Ranking, *state.Member]) check.Node[*state.Ranking, *state.Member] {
	return func(k *state.Ranking, m *state.Member) check.Problems {
		if m.IsUp() {
			return nil
		}
		return run(k, m)
	}
}

// ifDown skips a check that is about bootstrapping while a member is running.
func ifDown(run check.Cluster[*state.Group]) check.Cluster[*state.Group] {
	return func(g *state.Group) check.Problems {
		if g.IsRunning() {
			return nil
		}
		return run(g)
	}
}

// Judge compares the members, runs the node checks, and decides.
func Judge(r *state.Roster) *state.Group {
	k := r.Compared().Ranked()
	for _, m := range k.Members {
		m.Problems = append(check.RunNode(hostChecks, k, m), check.RunNode(MemberChecks, k, m)...)
		m.Start = m.Problems.Forecast(m.Start)
	}
	return &state.Group{Ranking: k, Verdict: k.Decide()}
}

// AllProblems returns the problems of all members and of the cluster.
func AllProblems(g *state.Group) check.Problems {
	return append(analyze.Gather(g.Members, func(m *state.Member) []check.Problem { return m.Problems }), g.Problems...)
}
