package wesql

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// serverChecks examine the directory of a server before the verdict. Their order
// selects the reason that a plan gives for replacing a node, and the order of fixes.
var serverChecks = []check.Node[*membership, *model]{
	checkSelfRebuild,
	checkInnoDBFiles,
	checkRedoLog,
	checkUndoTablespaces,
	checkPages,
	checkLoggedCorruption,
	checkEngineDirectory,
	checkUnappliedEntries,
	checkEngine,
	checkPreparedTransactions,
	checkLogIndex,
	checkUnlistedLogs,
	checkChecksums,
	checkLogStructure,
	checkLogGaps,
	checkLogTail,
	checkTruncatedLog,
	checkSkippedEntries,
	checkTablesAhead,
	checkRaftRow,
	checkOwnMembership,
	checkOptionFile,
	checkTableNameCase,
	checkOneTimeOptions,
	checkVerifyChecksum,
	checkInterruptedRebuild,
}

// storeChecks examine an object store, in a directory of its own or inside a node's.
var storeChecks = []check.Node[*membership, *model]{
	checkArchivedLog,
	checkStoredMembership,
}

// plainChecks examine a MySQL directory that never was in a cluster.
var plainChecks = []check.Node[*membership, *model]{
	checkPlainMySQL,
	checkSystemTablespaces,
	checkUnfinishedClone,
	checkPlainSystemFiles,
	checkPlainTablespaces,
	checkPlainRedoLog,
	checkRedoLog,
	checkPages,
}

// clusterChecks run after the verdict.
var clusterChecks = []check.Cluster[*group]{
	checkShutdown,
	checkLag,
	checkForks,
	checkForcedLeaders,
	checkMemberLists,
	checkServerUUIDs,
	checkMissingMembers,
	checkOnlyLoggers,
	checkQuorum,
	checkSnapshots,
	checkArchiveEnd,
}

// examine runs the node checks on a directory: one that was read, or one that a plan
// would write.
func (c *membership) examine(m *model) (found check.Problems) {
	switch m.Layout {
	case layoutPlain:
		return check.RunNode(plainChecks, c, m)
	case layoutServer:
		found = check.RunNode(serverChecks, c, m)
	}
	if m.Store != nil {
		found = append(found, check.RunNode(storeChecks, c, m)...)
	}
	return found
}

// allProblems returns the problems of all nodes and of the cluster.
func (g *group) allProblems() check.Problems {
	return append(analyze.Gather(g.nodes, func(m *model) []check.Problem { return m.Problems }), g.problems...)
}
