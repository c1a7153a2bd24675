package checks

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
)

// ServerChecks examine the directory of a server before the verdict. Their order
// selects the reason that a plan gives for replacing a node, and the order of fixes.
var ServerChecks = []check.Node[*state.Membership, *ondisk.Model]{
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
var storeChecks = []check.Node[*state.Membership, *ondisk.Model]{
	checkArchivedLog,
	checkStoredMembership,
}

// PlainChecks examine a MySQL directory that never was in a cluster.
var PlainChecks = []check.Node[*state.Membership, *ondisk.Model]{
	checkPlainMySQL,
	checkSystemTablespaces,
	checkUnfinishedClone,
	checkPlainSystemFiles,
	checkPlainTablespaces,
	checkPlainRedoLog,
	checkRedoLog,
	checkPages,
}

// ClusterChecks run after the verdict.
var ClusterChecks = []check.Cluster[*state.Group]{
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

// Examine runs the node checks on a directory: one that was read, or one that a plan
// would write.
func Examine(c *state.Membership, m *ondisk.Model) (found check.Problems) {
	switch m.Layout {
	case ondisk.LayoutPlain:
		return check.RunNode(PlainChecks, c, m)
	case ondisk.LayoutServer:
		found = check.RunNode(ServerChecks, c, m)
	}
	if m.Store != nil {
		found = append(found, check.RunNode(storeChecks, c, m)...)
	}
	return found
}

// AllProblems returns the problems of all nodes and of the cluster.
func AllProblems(g *state.Group) check.Problems {
	return append(analyze.Gather(g.Nodes, func(m *ondisk.Model) []check.Problem { return m.Problems }), g.Problems...)
}
