package galera

import "github.com/lastwrite/lastwrite/analyze/internal/check"

// nodeChecks run on every data node before the ranking. The order matters three times:
// the first problem that needs a resync is the reason that a plan states, the first
// refusal is the start forecast, and fixes are applied in this order.
var nodeChecks = []check.Node[*comparison, *model]{
	checkServesAlone,
	checkCondition,
	checkOverwritten,
	checkUnflushedCopy,
	checkRedoDamage,
	checkInnoDBRefusal,
	checkRedoMismatch,

	checkOptionFiles,
	checkBootstrapOptions,
	checkContainerBootstrap,
	checkContainerAddress,
	checkClonedIdentity,
	checkRecoveryOptions,
	checkProviderOptions,
	checkRefusedOptions,
	checkClusterName,
	checkWsrepOn,
	checkCertificate,

	checkMovedFiles,
	checkFileOwners,
	checkFileModes,
	checkTablespaceConflicts,
	checkTablespaceIDs,
	checkStartupFiles,
	checkRelease,
	checkSystemDatabase,

	checkStaleTables,
	checkTableFiles,
	checkUnexplainedDefinitions,
	checkCrashedTables,
	checkDiscardedTables,
	checkFullTextFiles,
	checkWsrepSchema,
	checkAriaLog,
	checkLaggingPosition,
	checkUndoTablespaces,
	checkHoles,
	checkPages,
	checkLoggedCorruption,

	checkBackup,
	checkLostHistory,
	checkStateFiles,
	checkPosition,
	checkCache,
	checkUnreplicatedWrites,
	checkOfflineUpgrade,
	checkExternalPaths,
	checkRenamedDatadir,
	checkFullDisk,
	checkLeftovers,
	checkUnfinishedReplay,
}

// survivorChecks replace clusterChecks where the cluster continues from running servers.
var survivorChecks = []check.Cluster[*group]{
	checkExchangedNames,
	checkStalled,
	checkRunningHistory,
	checkRunningTables,
	checkArbitrators,
	checkNonMembers,
	checkReplicatingMembers,
	checkHistories,
	checkUnusableAhead,
	checkErased,
	checkFailedTransfers,
	checkOtherClusters,
}

// clusterChecks run after the ranking, and may read the verdict.
var clusterChecks = []check.Cluster[*group]{
	checkExchangedNames,
	checkStalled,
	checkArbitrators,
	checkNonMembers,
	checkReplicatingMembers,
	checkHistories,
	checkUnusableAhead,
	checkErased,
	checkBackfill,
	checkUncomparedTables,
	checkRollForward,
	checkSafeToBootstrap,
	checkQuorum,
	checkLeftBehind,
	checkSavedView,
	checkCopies,
	checkMissingMembers,
	checkLag,
	checkUncommitted,
	checkFailedTransfers,
	checkNameService,
	checkScenario,
	checkOtherClusters,
}
