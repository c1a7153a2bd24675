package galera

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// Judge groups nodes into clusters and judges each.
func (System) Judge(ctx context.Context, nodes []*analyze.Node, o analyze.Options) ([]analyze.Cluster, error) {
	var models []*model
	for _, n := range nodes {
		models = append(models, n.Model.(*model))
	}
	for _, m := range models {
		m.applyContainerStart()
		m.applyRepliedFlushSettings()
		m.forgetEarlierHistory()
	}
	judgeAll(models)
	markVotedOutServers(models)
	readTables(models, o.Rows)
	markOtherProjects(models)
	var clusters []analyze.Cluster
	found := rosters(models, o)
	for _, g := range found {
		if err := cmp.Or(ctx.Err(), analyze.Comparable(lists.Map(g.all, func(m *model) *analyze.Node { return m.Node }))); err != nil {
			return nil, err
		}
		judged := g.judge(len(found))
		if judged.readNamesOfMissing() {
			judged = g.judge(len(found))
		}
		if changed, err := judged.admitRedoGap(ctx); err != nil {
			return nil, err
		} else if changed {
			judged = g.judge(len(found))
		}
		c := judged.cluster()
		judged.namePlainServers(&c)
		clusters = append(clusters, c)
	}
	slices.SortStableFunc(clusters, func(a, b analyze.Cluster) int {
		return cmp.Or(-cmp.Compare(len(a.Nodes), len(b.Nodes)), cmp.Compare(a.Nodes[0].Name, b.Nodes[0].Name))
	})
	return clusters, nil
}

// readTables reads what the tables of each node say by themselves. A command that compares no rows is spared a second pass over the
// redo log of a crashed node: its gvwstate.dat has the members, though not their names.
func readTables(models []*model, rows analyze.RowReader) {
	for _, m := range models {
		if rows.Digests != nil || m.View == nil {
			m.readRecordedView(rows)
		}
		if rows.IsForBundle {
			m.readDigests(rows, lists.Where(models, func(o *model) bool { return o.UUID == m.UUID }))
			m.dropGuessableDigests()
		}
	}
}

// judge takes a cluster through its stages: compare the nodes, check each, decide.
// clusters is how many were found.
func (g roster) judge(clusters int) *group {
	for _, m := range g.nodes {
		m.Twin = nil
	}
	g.shareProduct()
	g.shareSchemaChange()
	g.findBranches()
	c := g.compared()
	if c.findOverwrites() {
		c = g.compared()
	}
	if c.reinstateCandidates() {
		c = g.compared()
	}
	for _, m := range c.nodes {
		m.Problems = check.RunNode(nodeChecks, &c, m)
		if m.isUp() || m.servesAlone() { // the files of a running server are not of one point in time
			m.Problems = m.Problems.With(check.OutsideData | runningServer)
		}
	}
	c.findTwins()
	for _, m := range c.nodes {
		m.Problems = append(m.Problems, checkTwin(m)...)
	}
	for _, m := range c.all {
		m.Node.Start = m.start()
		m.Node.DespiteNewer = m.despiteNewer()
		m.Node.Rejoins = comesBack(m)
	}
	c.failing = analyze.FailingServers(nodesOf(c.nodes))
	missing := c.notGiven()
	if len(c.nodes) == 1 && c.nodes[0].Node.BackupSet != nil { // a restore replaces the data of all members
		missing = nil
	}
	out := &group{comparison: c, clusters: clusters, histories: c.formHistories(), missing: missing, up: c.continuingSurvivors()}
	if len(out.up) > 0 {
		out.verdict = decideForSurvivors(out.up, missing)
		analyze.AssessServers(nodesOf(c.nodes), false)
		for _, m := range c.nodes {
			if m.isJoining() && out.up[0].Node.Observed.State() != analyze.StateNoQuorum { // its files are being replaced
				m.Problems = m.Problems.With(check.OutsideData)
			}
		}
	} else if out.isRepairableServer() {
		out.verdict = decideForServer(c.all[0])
	} else {
		out.verdict = c.decide(missing)
	}
	out.rollForward = out.findRollForward()
	return out
}

// cluster runs the cluster checks and the plans, and makes the cluster of the report.
func (g *group) cluster() analyze.Cluster {
	for _, m := range g.all {
		m.Node.Facts = g.facts(m)
		m.Node.Member = g.member(m)
		m.Node.Lacks = g.lacks(m)
		m.Node.DataBytes = m.dataBytes()
		m.Node.Rows = g.rowState(m)
		m.Node.SeqnoBeforeZero = g.positionBeforeZero(m).seqno
		m.Node.LastChanges = g.lastChanges(m)
		if len(g.up) > 0 && m.isDown() {
			m.Node.Lacks = cmp.Or(m.Node.Lacks, "stopped")
		}
		if slices.Contains(g.up, m) {
			m.Node.Lacks = prose.Either(m.Engine != nil && m.unnamed(), g.lacksFromBeforeZero(m), m.Node.Lacks)
		}
		if m.aside() != "" && slices.ContainsFunc(g.nodes, (*model).isPartlyRestored) { // the directory is no longer the state of its host
			m.Node.Holds, m.Node.Ending = "old data, set aside", analyze.EndingUnknown
		}
		m.draw(g)
	}
	checks := clusterChecks
	if len(g.up) > 0 {
		checks = survivorChecks
	}
	g.problems = append(analyze.Gather(g.nodes, func(m *model) []check.Problem { return m.Problems }), check.RunCluster(checks, g)...)
	products := slices.Sorted(slices.Values(lists.Distinct(g.nodes, func(m *model) string { return m.Node.Product })))
	c := analyze.Cluster{System: "galera", Name: g.name(), Product: cmp.Or(strings.Join(products, ", "), "garbd"), Verdict: g.verdict, Findings: g.problems.Findings(), Timeline: g.timeline(), Parted: g.parted()}
	c.Nodes = lists.Map(g.all, func(m *model) *analyze.Node { return m.Node })
	c.Histories = lists.Map(g.histories, func(h history) analyze.History {
		return analyze.History{ID: h.ID, Nodes: names(h.Nodes), Ranking: g.ranking(h)}
	})
	c.Sides = g.sides()
	c.Plans = g.subject().Build(lists.Map(g.withOperator(withRollForward(g, g.drafts())), g.completeDraft)...)
	c.IsRankedByPrevious = g.isRankedByPrevious()
	g.addPeers(&c)
	for _, m := range g.nonMembers {
		addNonMember(&c, m)
	}
	return c
}

// addNonMember lists a server that is outside the cluster, with the errors that its files have on their own.
func addNonMember(c *analyze.Cluster, m *model) {
	newRoster(analyze.Options{}, []*model{m}).judge(1).cluster()
	damage := lists.Where(m.Problems, func(p check.Problem) bool {
		return p.Severity == analyze.Error && !p.Has(runningServer|check.OutsideData|check.NeedsStateFile|unreplicatedWrites)
	})
	if !m.isWriterAlive() { // the files of a running server are not of one point in time
		c.Findings = append(c.Findings, check.Problems(damage).Findings()...)
	}
	n := m.Node
	n.Role = m.role()
	n.Member = "no"
	n.Position = analyze.Position{Bound: analyze.None} // a seqno that came with a copy does not advance
	n.Picture = nil
	n.Empty = false
	n.Running = false
	n.Observed.IsAuxiliary = true
	c.Nodes = append(c.Nodes, n)
}
