package checks

import (
	"cmp"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// NodeChecks run before the verdict, which reads their effects. A plan stops the
// node and applies their fixes in this order.
var NodeChecks = []check.Node[*state.Parting, *state.Member]{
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
var baseChecks = []check.Node[*state.Group, *state.Member]{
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
var clusterChecks = []check.Cluster[*state.Group]{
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
	checkUnreachable,
	checkRanking,
}

// ProblemsWith returns all problems of the cluster if it continues from base, which
// is nil if no member has data.
func ProblemsWith(g *state.Group, base *state.Member) check.Problems {
	all := append(analyze.Gather(g.Members, func(m *state.Member) []check.Problem { return m.Problems }), g.Problems...)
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

// Examine runs the node checks, and adds the effects that hold for all of them: a copy of the
// base replaces only the raft directory, and whatever could not be read may be newer than that copy.
func Examine(g *state.Parting, m *state.Member) check.Problems {
	isOutside := func(a recovery.Action) bool { return a.Path == "" || path.Dir(a.Path) != m.Live(m.Host(), m.Data) }
	return lists.Map(check.RunNode(NodeChecks, g, m), func(p check.Problem) check.Problem {
		switch {
		case len(p.Fix) > 0 && !slices.ContainsFunc(p.Fix, isOutside):
			p = p.With(InRaftDirectory)
		case p.Has(check.NeedsFix|NeedsRewrite) && !p.Has(NeedsRebuild):
			p = p.With(check.OutsideData)
		}
		if p.Impact.LossUnknown != "" {
			p = p.With(check.MayBeAhead)
		}
		return p
	})
}

// EscalateCausesOfFailingStart gives an error to a member whose start would fail or drop entries. Some faults of a raft
// directory are no errors by themselves: other releases tolerate them, or a snapshot has the entries of an ignored segment.
func EscalateCausesOfFailingStart(m *state.Member) {
	fails := slices.Contains([]analyze.Outcome{analyze.Refuses, analyze.Crashes, analyze.Discards}, m.Node.Start.Outcome)
	if fails && !m.Node.Observed.Running {
		EscalateFaults(m)
	}
}

// EscalateFaults makes errors of the gravest faults of a raft directory, unless the member has an error.
func EscalateFaults(m *state.Member) {
	if slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return p.Severity == analyze.Error }) {
		return
	}
	isFault := func(p check.Problem) bool { return p.ID != "" && p.Has(NeedsRebuild) }
	hasWarning := slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return isFault(p) && p.Severity == analyze.Warning })
	for i, p := range m.Problems {
		if isFault(p) && (p.Severity == analyze.Warning || !hasWarning) {
			m.Problems[i].Severity = analyze.Error
		}
	}
}

// RunClusterChecks runs the checks that follow the verdict, and collects the findings.
func RunClusterChecks(g *state.Group) {
	if len(g.Serving) > 0 { // the others are about the next election
		g.Problems = checkUnreachable(g)
		g.Reported = lists.Where(ProblemsWith(g, g.Member(g.Verdict.Recommended)), func(p check.Problem) bool { return p.ID != "" })
		return
	}
	g.Problems = check.RunCluster(clusterChecks, g)
	all := ProblemsWith(g, cmp.Or(g.Newest(), g.RefNode))
	reported := lists.Where(all, func(p check.Problem) bool { return p.ID != "" })
	g.Reported = append(reported, checkCleanStop(g, reported)...)
	g.LeadWithStoredWrites()
}
