package cowsql

import (
	"cmp"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// nodeChecks run before the verdict, which reads their effects. A plan stops the
// node and applies their fixes in this order.
var nodeChecks = []check.Node[*parting, *member]{
	checkLocation,
	checkMetadata,
	checkClosedSegments,
	checkGaps,
	checkOpenSegments,
	checkOutdatedSegments,
	checkDumpAtLogEnd,
	checkIgnoredFiles,
	checkSnapshots,
	checkEntries,
	checkMalformedReplica,
	checkMemberLists,
	checkApplicationStart,
	checkPendingRecovery,
	checkIncompleteCopy,
	checkRecoveryEntries,
	checkLosingSide,
	checkMembership,
	checkStaleSoleVoter,
	checkCopyName,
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
	checkUnlistedMembers,
	checkSchemaVersions,
	checkFailedStart,
	checkRolledBackVoters,
	checkNewerDump,
	checkMalformedLogs,
}

// clusterChecks run after the verdict.
var clusterChecks = []check.Cluster[*group]{
	checkSeparateRecoveries,
	checkUndecidedForks,
	checkSettledDifferences,
	checkMissingMembers,
	checkMissingStandbys,
	checkMissingOpenSegment,
	checkUnloggedMembers,
	checkQuorum,
	checkHostAddresses,
	checkLeaderless,
	checkRanking,
}

// problemsWith returns all problems of the cluster if it continues from base, which
// is nil if no member has data.
func (g *group) problemsWith(base *member) check.Problems {
	all := append(analyze.Gather(g.members, func(m *member) []check.Problem { return m.Problems }), g.problems...)
	if base == nil {
		return all
	}
	for _, p := range check.RunNode(baseChecks, g, base) {
		if len(p.Fix) > 0 { // the data of the base is the same on every member
			p = p.With(check.OutsideData)
		}
		all = append(all, p)
	}
	return all
}

// examine runs the node checks, and adds the effects that hold for all of them: a copy of the
// base replaces only the raft directory, and whatever could not be read may be newer than that copy.
func (g *parting) examine(m *member) check.Problems {
	isOutside := func(a recovery.Action) bool { return a.Path == "" || path.Dir(a.Path) != m.live(m.host(), m.Data) }
	return lists.Map(check.RunNode(nodeChecks, g, m), func(p check.Problem) check.Problem {
		switch {
		case len(p.Fix) > 0 && !slices.ContainsFunc(p.Fix, isOutside):
			p = p.With(inRaftDirectory)
		case p.Has(check.NeedsFix|needsRewrite) && !p.Has(needsRebuild):
			p = p.With(check.OutsideData)
		}
		if p.Impact.LossUnknown != "" {
			p = p.With(check.MayBeAhead)
		}
		return p
	})
}

// escalateCausesOfFailingStart gives an error to a member whose start would fail or drop entries. Some faults of a raft
// directory are no errors by themselves: other releases tolerate them, or a snapshot has the entries of an ignored segment.
func (m *member) escalateCausesOfFailingStart() {
	fails := slices.Contains([]analyze.Outcome{analyze.Refuses, analyze.Crashes, analyze.Discards}, m.Node.Start.Outcome)
	if fails && !m.Node.Observed.Running {
		m.escalateFaults()
	}
}

// escalateFaults makes errors of the gravest faults of a raft directory, unless the member has an error.
func (m *member) escalateFaults() {
	if slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return p.Severity == analyze.Error }) {
		return
	}
	isFault := func(p check.Problem) bool { return p.ID != "" && p.Has(needsRebuild) }
	hasWarning := slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return isFault(p) && p.Severity == analyze.Warning })
	for i, p := range m.Problems {
		if isFault(p) && (p.Severity == analyze.Warning || !hasWarning) {
			m.Problems[i].Severity = analyze.Error
		}
	}
}

// runClusterChecks runs the checks that follow the verdict, and collects the findings.
func (g *group) runClusterChecks() {
	if len(g.serving) > 0 { // they are about the next election
		g.reported = lists.Where(g.problemsWith(g.member(g.verdict.Recommended)), func(p check.Problem) bool { return p.ID != "" })
		return
	}
	g.problems = check.RunCluster(clusterChecks, g)
	all := g.problemsWith(cmp.Or(g.newest(), g.refNode))
	reported := lists.Where(all, func(p check.Problem) bool { return p.ID != "" })
	g.reported = append(reported, checkCleanStop(g, reported)...)
	g.leadWithStoredWrites()
}
