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
	"github.com/lastwrite/lastwrite/analyze/manticore/checks"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/plans"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Judge finds the clusters of all hosts and judges each alone. A host that
// belongs to several clusters becomes a node in each of them.
func (System) Judge(ctx context.Context, nodes []*analyze.Node, o analyze.Options) ([]analyze.Cluster, error) {
	var hosts []*ondisk.Host
	for _, n := range nodes {
		h := n.Model.(*ondisk.Host)
		h.Node = n
		hosts = append(hosts, h)
	}
	slices.SortFunc(hosts, func(a, b *ondisk.Host) int { return cmp.Compare(a.Name, b.Name) })
	ondisk.SeparateEarlierLives(hosts)
	ondisk.ObserveServers(hosts)
	ondisk.FindTransfers(hosts)
	clusters, alone := state.Rosters(hosts, o)
	var gs []*state.Group
	for _, r := range clusters {
		if err := cmp.Or(ctx.Err(), analyze.Comparable(lists.Map(r.Members, func(m *state.Member) *analyze.Node { return m.Host.Node }))); err != nil {
			return nil, err
		}
		gs = append(gs, checks.Judge(r))
	}
	for _, g := range gs {
		g.All = gs
		g.Problems = check.RunCluster(checks.ClusterChecks, g)
	}
	var out []analyze.Cluster
	model := map[*ondisk.Host]*judged{}
	for _, h := range hosts {
		model[h] = &judged{Host: h}
	}
	for _, g := range gs {
		c := analyze.Cluster{
			System: "manticore", Product: "manticore", Name: g.Name, Verdict: g.Verdict,
			Histories: g.Histories(), Findings: checks.AllProblems(g).Findings(), Plans: plans.Plans(g, gs), Timeline: g.Timeline(),
		}
		if !g.Verdict.Decided && !g.IsRunning() {
			c.Never = plans.Never(g, nil)
		}
		for _, m := range g.Members {
			j := model[m.Host]
			j.in = append(j.in, seat{g, m})
			n := g.Node(m)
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
	return append(out, lists.Map(alone, aloneCluster)...), nil
}

// aloneCluster is the report on a host that is in no cluster.
func aloneCluster(h *ondisk.Host) analyze.Cluster {
	p := &ondisk.Part{Host: h}
	m := &state.Member{Part: p, Standing: state.Standing{Member: "no"}, Start: h.Start(p)}
	g := checks.Judge((&state.Roster{Members: []*state.Member{m}}))
	n := g.Node(m)
	n.Model = &judged{Host: h}
	verdict := analyze.Verdict{Reason: fmt.Sprintf("%s belongs to no replication cluster", h.Name)}
	var built []analyze.Plan
	switch {
	case !h.IsBackup && len(h.Tables)+len(h.PlainTables) > 0:
		built = plan.Build(plans.StandaloneDraft(g))
		n.Standalone = true
		n.Holds = plans.DescribeTables(h)
		verdict.Decided = true
		verdict.Recommended = h.Name
		verdict.MostRecent = []string{h.Name}
	case h.IsBackup:
		built = plan.Build(plans.AskToRestore(m))
		if len(h.LeftOut) > 0 {
			n.Caveats = append(n.Caveats, "the backup was made without "+prose.Join(h.LeftOut))
		}
	}
	return analyze.Cluster{
		System: "manticore", Product: "manticore", Plans: built, Nodes: []*analyze.Node{n}, Findings: m.Problems.Findings(),
		Verdict: verdict,
	}
}

// DataPremise implements analyze.DataWitness.
func (j *judged) DataPremise() analyze.Premise {
	claim := analyze.DataPresent.Of(j.Name)
	names := j.TableNames()
	old := j.TablesWhere(names, (*ondisk.Table).IsTooOld)
	unserved := j.Unserved(names)
	undecoded := lists.Where(slices.Sorted(maps.Keys(j.PlainTables)), func(name string) bool {
		header := j.Files.At(j.PlainTables[name] + ".sph").DiskChunk
		return header != nil && !header.Known && header.Damage == nil
	})
	switch {
	case len(j.Node.NewerFormats()) > 0:
		return claim.Unknown("its files are from a newer release than lastwrite knows", j.Damage(&j.Node.NewerFormats()[0])...)
	case len(old) > 0:
		return claim.Unknown(ondisk.TooOld(old))
	case len(undecoded) > 0:
		return claim.Unknown("table " + undecoded[0] + " has a format that lastwrite cannot check: of Sphinx, of Manticore before 5.0, or a newer one")
	case len(unserved) > 0:
		return claim.Contradicted(fmt.Sprintf("searchd cannot load table %s: %s", unserved[0], j.Tables[unserved[0]].Refused))
	case len(j.Unlocated) > 0:
		return claim.Contradicted("it has no files of table " + prose.Join(j.Unlocated))
	case len(names) == 0 && len(j.PlainTables) > 0:
		return claim.Shown("the header of each table was read", j.File(j.ChunkBases()[0]+".sph", "a plain table"))
	case len(names) == 0:
		return claim.Contradicted("it has no table")
	}
	return claim.Shown("the header of each table was decoded", analyze.Gather(names[:min(len(names), 8)], func(name string) []analyze.Evidence {
		meta := j.Tables[name].Meta
		return j.File(meta.File, prose.Count(meta.Documents, "document"))
	}))
}

// NamesDataDirectory reports whether the configuration of the server has the path of its data.
func (j *judged) NamesDataDirectory() bool {
	return j.Conf != nil && (j.Conf.DataDir.Value != "" || ondisk.PlainDataDir(j.Conf) != "")
}
