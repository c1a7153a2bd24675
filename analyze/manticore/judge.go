package manticore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// Judge finds the clusters of all hosts and judges each alone. A host that
// belongs to several clusters becomes a node in each of them.
func (System) Judge(ctx context.Context, nodes []*analyze.Node, o analyze.Options) ([]analyze.Cluster, error) {
	var hosts []*host
	for _, n := range nodes {
		h := n.Model.(*host)
		h.Node = n
		hosts = append(hosts, h)
	}
	slices.SortFunc(hosts, func(a, b *host) int { return cmp.Compare(a.Name, b.Name) })
	separateEarlierLives(hosts)
	observeServers(hosts)
	findTransfers(hosts)
	clusters, alone := rosters(hosts, o)
	var gs []*group
	for _, r := range clusters {
		if err := cmp.Or(ctx.Err(), analyze.Comparable(lists.Map(r.members, func(m *member) *analyze.Node { return m.Host.Node }))); err != nil {
			return nil, err
		}
		gs = append(gs, r.judge())
	}
	for _, g := range gs {
		g.all = gs
		g.problems = check.RunCluster(clusterChecks, g)
	}
	var out []analyze.Cluster
	model := map[*host]*judged{}
	for _, h := range hosts {
		model[h] = &judged{host: h}
	}
	for _, g := range gs {
		c := analyze.Cluster{
			System: "manticore", Product: "manticore", Name: g.name, Verdict: g.verdict,
			Histories: g.histories(), Findings: g.allProblems().Findings(), Plans: g.plans(gs), Timeline: g.timeline(),
		}
		if !g.verdict.Decided && !g.isRunning() {
			c.Never = g.never(nil)
		}
		for _, m := range g.members {
			j := model[m.Host]
			j.in = append(j.in, seat{g, m})
			n := g.node(m)
			n.Model = j
			c.Nodes = append(c.Nodes, n)
			if m.Entry != nil {
				for _, a := range m.Entry.Nodes {
					host, _, _ := strings.Cut(a, ":")
					c.AddPeer(a, host)
				}
			}
		}
		out = append(out, c)
	}
	return append(out, lists.Map(alone, (*host).aloneCluster)...), nil
}

// aloneCluster is the report on a host that is in no cluster.
func (h *host) aloneCluster() analyze.Cluster {
	p := &part{Host: h}
	m := &member{part: p, standing: standing{Member: "no"}, Start: h.start(p)}
	g := (&roster{members: []*member{m}}).judge()
	n := g.node(m)
	n.Model = &judged{host: h}
	verdict := analyze.Verdict{Reason: fmt.Sprintf("%s belongs to no replication cluster", h.Name)}
	var plans []analyze.Plan
	switch {
	case !h.IsBackup && len(h.Tables)+len(h.PlainTables) > 0:
		plans = plan.Build(standaloneDraft(g))
		n.Standalone = true
		n.Holds = h.describeTables()
		verdict.Decided = true
		verdict.Recommended = h.Name
		verdict.MostRecent = []string{h.Name}
	case h.IsBackup:
		plans = plan.Build(askToRestore(m))
		if len(h.LeftOut) > 0 {
			n.Caveats = append(n.Caveats, "the backup was made without "+prose.Join(h.LeftOut))
		}
	}
	return analyze.Cluster{
		System: "manticore", Product: "manticore", Plans: plans, Nodes: []*analyze.Node{n}, Findings: m.Problems.Findings(),
		Verdict: verdict,
	}
}

// DataPremise implements analyze.DataWitness.
func (j *judged) DataPremise() analyze.Premise {
	claim := analyze.DataPresent.Of(j.Name)
	names := j.tableNames()
	old := j.tablesWhere(names, (*table).isTooOld)
	unserved := j.unserved(names)
	undecoded := lists.Where(slices.Sorted(maps.Keys(j.PlainTables)), func(name string) bool {
		header := j.files.at(j.PlainTables[name] + ".sph").DiskChunk
		return header != nil && !header.Known && header.Damage == nil
	})
	switch {
	case len(j.Node.NewerFormats()) > 0:
		return claim.Unknown("its files are from a newer release than lastwrite knows", j.damage(&j.Node.NewerFormats()[0])...)
	case len(old) > 0:
		return claim.Unknown(tooOld(old))
	case len(undecoded) > 0:
		return claim.Unknown("table " + undecoded[0] + " has a format that lastwrite cannot check: of Sphinx, of Manticore before 5.0, or a newer one")
	case len(unserved) > 0:
		return claim.Contradicted(fmt.Sprintf("searchd cannot load table %s: %s", unserved[0], j.Tables[unserved[0]].Refused))
	case len(j.Unlocated) > 0:
		return claim.Contradicted("it has no files of table " + prose.Join(j.Unlocated))
	case len(names) == 0 && len(j.PlainTables) > 0:
		return claim.Shown("the header of each table was read", j.file(j.chunkBases()[0]+".sph", "a plain table"))
	case len(names) == 0:
		return claim.Contradicted("it has no table")
	}
	return claim.Shown("the header of each table was decoded", analyze.Gather(names[:min(len(names), 8)], func(name string) []analyze.Evidence {
		meta := j.Tables[name].Meta
		return j.file(meta.File, prose.Count(meta.Documents, "document"))
	}))
}
