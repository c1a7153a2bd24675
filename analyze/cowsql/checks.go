package cowsql

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// nodeChecks run before the verdict, which reads their effects. A plan stops the
// node and applies their fixes in this order.
var nodeChecks = []check.Node[*parting, *member]{
	checkMetadata,
	checkClosedSegments,
	checkGaps,
	checkOpenSegments,
	checkOutdatedSegments,
	checkDumpAtLogEnd,
	checkIgnoredFiles,
	checkSnapshots,
	checkEntries,
	checkMemberLists,
	checkApplicationStart,
	checkPendingRecovery,
	checkIncompleteCopy,
	checkRecoveryEntries,
	checkLosingSide,
	checkMembership,
	checkStaleSoleVoter,
}

// baseChecks run after the verdict. They examine the cluster as it is if the data of
// one member, the base, is kept: the newest member for the report, and its own base for
// each plan. A plan applies their fixes in this order, and takes the first title.
var baseChecks = []check.Node[*group, *member]{
	checkVersions,
	checkUnknownIdentity,
	checkClusterCertificate,
	checkCertificateExpiry,
	checkKeyPairs,
	checkTrustStore,
	checkSettings,
	checkMemberRows,
	checkSchemaVersions,
	checkFailedStart,
	checkRolledBackVoters,
	checkNewerDump,
}

// clusterChecks run after the verdict.
var clusterChecks = []check.Cluster[*group]{
	checkSeparateRecoveries,
	checkUndecidedForks,
	checkMissingMembers,
	checkMissingStandbys,
	checkMissingOpenSegment,
	checkQuorum,
	checkRanking,
}

// problemsWith returns all problems of the cluster if it continues from base, which
// is nil if no member has data.
func (g *group) problemsWith(base *member) (all, ofBase check.Problems) {
	if base != nil {
		ofBase = check.RunNode(baseChecks, g, base)
	}
	ofNodes := analyze.Gather(g.members, func(m *member) []check.Problem { return m.Problems })
	return slices.Concat(ofNodes, g.problems, ofBase), ofBase
}

// runClusterChecks runs the checks that follow the verdict, and collects the findings.
func (g *group) runClusterChecks() {
	g.problems = check.RunCluster(clusterChecks, g)
	all, _ := g.problemsWith(cmp.Or(g.newest(), g.refNode))
	reported := lists.Where(all, func(p check.Problem) bool { return p.ID != "" })
	g.findings = check.Problems(append(reported, checkCleanStop(g, reported)...)).Findings()
}
