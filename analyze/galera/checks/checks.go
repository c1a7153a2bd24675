package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// NodeChecks run on every data node before the ranking. The order matters three times:
// the first problem that needs a resync is the reason that a plan states, the first
// refusal is the start forecast, and fixes are applied in this order.
var NodeChecks = []check.Node[*state.Comparison, *state.Model]{
	checkServesAlone,
	checkCondition,
	checkRejected,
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
	checkDisabledEngines,
	checkProviderOptions,
	checkRefusedOptions,
	checkClusterName,
	checkWsrepOn,
	CheckRecoveryScript,
	checkCertificate,
	checkGaleraPackage,
	checkStunnel,
	checkArchivedLog,

	checkMovedFiles,
	checkFileOwners,
	checkFileModes,
	checkTablespaceConflicts,
	checkCopiedTablespaces,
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
	CheckPages,
	checkLoggedCorruption,
	checkRecordedDifference,

	checkBackup,
	checkLostHistory,
	CheckStateFiles,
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

// SurvivorChecks replace clusterChecks where the cluster continues from running servers.
var SurvivorChecks = []check.Cluster[*state.Group]{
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
	checkEarlierRejections,
	checkFailedTransfers,
	checkOperatorSettings,
	checkOtherClusters,
}

// ClusterChecks run after the ranking, and may read the verdict.
var ClusterChecks = []check.Cluster[*state.Group]{
	checkExchangedNames,
	checkStalled,
	checkArbitrators,
	checkNonMembers,
	checkReplicatingMembers,
	checkHistories,
	checkUnusableAhead,
	checkErased,
	checkEarlierRejections,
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
	checkOperatorSettings,
	checkOperatorRecovery,
	checkScenario,
	checkOtherClusters,
}
