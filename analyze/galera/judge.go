package galera

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Judge groups nodes into clusters and judges each.
func (System) Judge(ctx context.Context, nodes []*analyze.Node, o analyze.Options) ([]analyze.Cluster, error) {
	var models []*state.Model
	for _, n := range nodes {
		models = append(models, n.Model.(*state.Model))
	}
	for _, m := range models {
		m.ApplyContainerStart()
		m.ApplyRepliedFlushSettings()
		m.ForgetEarlierHistory()
	}
	state.JudgeAll(models)
	state.MarkVotedOutServers(models)
	readTables(models, o.Rows)
	state.MarkOtherProjects(models)
	var clusters []analyze.Cluster
	found := state.Rosters(models, o)
	for _, g := range found {
		if err := cmp.Or(ctx.Err(), analyze.Comparable(lists.Map(g.All, func(m *state.Model) *analyze.Node { return m.Node }))); err != nil {
			return nil, err
		}
		judged := judge(g, len(found))
		if judged.ReadNamesOfMissing() {
			judged = judge(g, len(found))
		}
		if changed, err := judged.AdmitRedoGap(ctx); err != nil {
			return nil, err
		} else if changed {
			judged = judge(g, len(found))
		}
		c := cluster(judged)
		namePlainServers(judged, &c)
		clusters = append(clusters, c)
	}
	slices.SortStableFunc(clusters, func(a, b analyze.Cluster) int {
		return cmp.Or(-cmp.Compare(len(a.Nodes), len(b.Nodes)), cmp.Compare(a.Nodes[0].Name, b.Nodes[0].Name))
	})
	return clusters, nil
}

// readTables reads what the tables of each node say by themselves. A command that compares no rows is spared a second pass over the
// redo log of a crashed node: its gvwstate.dat has the members, though not their names.
func readTables(models []*state.Model, rows analyze.RowReader) {
	for _, m := range models {
		if rows.Digests != nil || m.View == nil {
			m.ReadRecordedView(rows)
		}
		if rows.IsForBundle {
			m.ReadDigests(rows, lists.Where(models, func(o *state.Model) bool { return o.UUID == m.UUID }))
			m.DropGuessableDigests()
		}
	}
}

// judge takes a cluster through its stages: compare the nodes, check each, decide.
// clusters is how many were found.
func judge(g state.Roster, clusters int) *state.Group {
	for _, m := range g.Nodes {
		m.Twin = nil
	}
	g.ShareProduct()
	g.ExplainWaits()
	g.FindBranches()
	g.FindRejections()
	c := g.Compared()
	if c.FindOverwrites() {
		c = g.Compared()
	}
	if c.ReinstateCandidates() {
		c = g.Compared()
	}
	for _, m := range c.Nodes {
		m.Problems = check.RunNode(checks.NodeChecks, &c, m)
		if m.IsUp() || m.ServesAlone() { // the files of a running server are not of one point in time
			m.Problems = m.Problems.With(check.OutsideData | state.RunningServer)
		}
	}
	c.FindTwins()
	for _, m := range c.Nodes {
		m.Problems = append(m.Problems, checks.CheckTwin(m)...)
	}
	for _, m := range c.All {
		m.Node.Start = m.Start()
		m.Node.DespiteNewer = m.DespiteNewer()
		m.Node.Rejoins = state.ComesBack(m)
	}
	c.Failing = analyze.FailingServers(state.NodesOf(c.Nodes))
	missing := c.NotGiven()
	if len(c.Nodes) == 1 && c.Nodes[0].Node.BackupSet != nil { // a restore replaces the data of all members
		missing = nil
	}
	out := &state.Group{Comparison: c, Clusters: clusters, Histories: c.FormHistories(), Missing: missing, Up: c.ContinuingSurvivors()}
	if len(out.Up) > 0 {
		out.Verdict = state.DecideForSurvivors(out.Up, missing)
		analyze.AssessServers(state.NodesOf(c.Nodes), false)
		for _, m := range c.Nodes {
			if m.IsJoining() && out.Up[0].Node.Observed.State() != analyze.StateNoQuorum { // its files are being replaced
				m.Problems = m.Problems.With(check.OutsideData)
			}
		}
	} else if plans.IsRepairableServer(out) {
		out.Verdict = plans.DecideForServer(c.All[0])
	} else {
		out.Verdict = c.Decide(missing)
	}
	out.RollForward = out.FindRollForward()
	return out
}

// cluster runs the cluster checks and the plans, and makes the cluster of the report.
func cluster(g *state.Group) analyze.Cluster {
	for _, m := range g.All {
		m.Node.Facts = g.Facts(m)
		m.Node.Member = g.Member(m)
		m.Node.Lacks = g.Lacks(m)
		m.Node.DataBytes = m.DataBytes()
		m.Node.Rows = rowState(g, m)
		m.Node.SeqnoBeforeZero = g.PositionBeforeZero(m).Seqno
		m.Node.LastChanges = lastChanges(g, m)
		if len(g.Up) > 0 && m.IsDown() {
			m.Node.Lacks = cmp.Or(m.Node.Lacks, "stopped")
		}
		if slices.Contains(g.Up, m) {
			m.Node.Lacks = prose.Either(m.Engine != nil && m.Unnamed(), g.LacksFromBeforeZero(m), m.Node.Lacks)
		}
		if m.Aside() != "" && slices.ContainsFunc(g.Nodes, (*state.Model).IsPartlyRestored) { // the directory is no longer the state of its host
			m.Node.Holds, m.Node.Ending = "old data, set aside", analyze.EndingUnknown
		}
		if m.IsNewInstallation() {
			m.Node.Holds = "no tables; runs without Galera"
		}
		m.Draw(g)
	}
	applicable := checks.ClusterChecks
	if len(g.Up) > 0 {
		applicable = checks.SurvivorChecks
	}
	g.Problems = append(analyze.Gather(g.Nodes, func(m *state.Model) []check.Problem { return m.Problems }), check.RunCluster(applicable, g)...)
	products := slices.Sorted(slices.Values(lists.Distinct(g.Nodes, func(m *state.Model) string { return m.Node.Product })))
	c := analyze.Cluster{System: "galera", Name: g.Name(), Product: cmp.Or(strings.Join(products, ", "), "garbd"), Verdict: g.Verdict, Findings: g.Problems.Findings(), Timeline: g.Timeline(), Parted: g.Parted()}
	c.Nodes = lists.Map(g.All, func(m *state.Model) *analyze.Node { return m.Node })
	c.Histories = lists.Map(g.Histories, func(h state.History) analyze.History {
		return analyze.History{ID: h.ID, Nodes: state.Names(h.Nodes), Ranking: g.Ranking(h)}
	})
	c.Sides, c.WritingSides = g.Sides(), g.WritingSides()
	c.Plans = plans.Subject(g).Build(lists.Map(plans.WithOperator(g, plans.WithRollForward(g, plans.Drafts(g))), func(d plan.Draft) plan.Draft { return plans.CompleteDraft(g, d) })...)
	c.Outlook = plans.Outlook(g)
	c.IsRankedByPrevious = g.IsRankedByPrevious()
	c.Comparable = comparableSites(g.Nodes)
	g.AddPeers(&c)
	for _, m := range g.NonMembers {
		addNonMember(&c, m)
	}
	return c
}

// comparableSites returns the Primary members that a script can query. A pod has no place for the result.
func comparableSites(members []*state.Model) (sites []analyze.Site) {
	for _, m := range lists.Where(members, (*state.Model).IsPrimary) {
		if s := m.Host().Site(); s.Volume == nil && s.Probe != nil && s.Probe.Protocol == analyze.GaleraProtocol {
			sites = append(sites, s)
		}
	}
	if len(sites) < 2 {
		return nil
	}
	return sites
}

// addNonMember lists a server that is outside the cluster, with the errors that its files have on their own.
func addNonMember(c *analyze.Cluster, m *state.Model) {
	cluster(judge(state.NewRoster(analyze.Options{}, []*state.Model{m}), 1))
	damage := lists.Where(m.Problems, func(p check.Problem) bool {
		return p.Severity == analyze.Error && !p.Has(state.RunningServer|check.OutsideData|check.NeedsStateFile|state.UnreplicatedWrites)
	})
	if !m.IsWriterAlive() { // the files of a running server are not of one point in time
		c.Findings = append(c.Findings, check.Problems(damage).Findings()...)
	}
	n := m.Node
	n.Role = m.Role()
	n.Member = "no"
	n.Position = analyze.Position{Bound: analyze.None} // a seqno that came with a copy does not advance
	n.Picture = nil
	n.Empty = false
	n.Running = false
	n.Observed.IsAuxiliary = true
	c.Nodes = append(c.Nodes, n)
}
