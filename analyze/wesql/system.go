package wesql

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/checks"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/plans"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// System is the WeSQL family.
type System struct{}

var _ analyze.Configurable = System{}

// Name returns "wesql".
func (System) Name() string { return "wesql" }

// Units returns how a consensus log counts.
func (System) Units() analyze.Units {
	return analyze.Units{Entry: "entry", Recovery: analyze.RecoveryTraits{MayBeAutomatic: true}}
}

// Servers returns nil: the files tell the release.
func (System) Servers() []string { return nil }

// Find returns the data directories of servers and the branches of object stores.
// A store inside of a data directory belongs to its node. What cannot be listed is
// left out here and reported by whoever reads it; the error is for the root.
func (System) Find(fsys fs.FS) ([]analyze.Candidate, error) {
	out := []analyze.Candidate{}
	err := analyze.Directories(fsys, func(name string, l analyze.Listing) bool {
		layout := ondisk.LayoutOf(fsys, name, l)
		if layout == "" {
			return true
		}
		c := analyze.Candidate{Dir: name, Data: ".", Product: "wesql", Layout: layout}
		switch layout {
		case ondisk.LayoutPlain:
			c.Product = "mysql"
			if !l.Dir("#innodb_redo") { // the host's option file may say where it is
				c.Dir, c.Data = ondisk.HostRoot(fsys, name)
			}
		case ondisk.LayoutServer:
			c.Dir, c.Data = ondisk.HostRoot(fsys, name)
		}
		out = append(out, c)
		return false
	})
	out = join(fsys, out)
	analyze.Separate(out)
	return out, err
}

// ConfiguredDirectory implements analyze.Configurable.
func (System) ConfiguredDirectory(machine fs.FS) (dir, product string) {
	m := &ondisk.Model{FS: machine, Data: "etc"}
	if m.Configure(); !m.Conf.WeSQL.ClusterInfo.Set {
		return "", ""
	}
	return m.Conf.DataDir.V, "wesql"
}

// join takes a directory that holds log files only, and the data directory
// without a log that is nearest to it, for one node, if nothing else is below
// what both are in.
func join(fsys fs.FS, all []analyze.Candidate) []analyze.Candidate {
	place := func(c analyze.Candidate) string { return path.Join(c.Dir, c.Data) }
	var data, logs []int
	for i, c := range all {
		l := analyze.List(fsys, place(c))
		switch {
		case c.Layout == ondisk.LayoutStore || place(c) == ".":
		case ondisk.LogIndex(fsys, place(c), l) == "":
			data = append(data, i)
		case !l.File("auto.cnf", "mysql.ibd", "ibdata1", "my.cnf") && !l.Dir("smartengine", "mysql"):
			logs = append(logs, i)
		}
	}
	for _, d := range data {
		for _, l := range logs {
			root := common(place(all[d]), place(all[l]))
			others := slices.IndexFunc(all, func(c analyze.Candidate) bool {
				return place(c) != place(all[d]) && place(c) != place(all[l]) && (root == "." || strings.HasPrefix(place(c), root+"/"))
			})
			if others >= 0 || all[l].Layout == "" {
				continue
			}
			c := &all[d]
			if host, _ := ondisk.HostRoot(fsys, place(*c)); ondisk.Depth(host) < ondisk.Depth(root) {
				root = host
			}
			c.Data = strings.TrimPrefix(place(*c), root+"/")
			c.Dir, c.Layout, c.Product = root, ondisk.LayoutServer, "wesql"
			all[l].Layout = "" // it is no candidate of its own any more
			break
		}
	}
	return slices.DeleteFunc(all, func(c analyze.Candidate) bool { return c.Layout == "" })
}

// common is the directory that both paths are in.
func common(a, b string) string {
	for a != "." && !strings.HasPrefix(b, a+"/") {
		a = path.Dir(a)
	}
	return a
}

// Open begins to read a node.
func (System) Open(name string, dir fs.FS, c analyze.Candidate, o analyze.Options) (analyze.Reading, error) {
	m := &ondisk.Model{Name: name, FS: dir, Data: c.Data, Layout: c.Layout, Where: c.Dir, Logs: map[string]ondisk.LogEvidence{}}
	if c.Layout != ondisk.LayoutStore {
		m.Configure()
	}
	if c.Layout == ondisk.LayoutServer {
		m.Locate()
	}
	return &ondisk.Reading{M: m, Options: o, Diagnose: checks.DiagnoseEngine}, nil
}

// Judge finds the clusters and judges each alone. Plain MySQL directories are
// reported one by one, without a rank.
func (System) Judge(ctx context.Context, nodes []*analyze.Node, o analyze.Options) ([]analyze.Cluster, error) {
	var all, plain []*ondisk.Model
	for _, n := range nodes {
		m := n.Model.(*ondisk.Model)
		m.Node = n
		if m.Layout == ondisk.LayoutPlain {
			plain = append(plain, m)
		} else {
			all = append(all, m)
		}
	}
	byName := func(a, b *ondisk.Model) int { return cmp.Compare(a.Name, b.Name) }
	slices.SortFunc(all, byName)
	slices.SortFunc(plain, byName)
	// Who belongs to whom shows only when all are compared with each other.
	compared := lists.Map(all, func(m *ondisk.Model) *analyze.Node { return m.Node })
	if err := analyze.Comparable(compared); err != nil {
		return nil, err
	}
	var out []analyze.Cluster
	for _, r := range state.Rosters(all, o) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		out = append(out, cluster(judge(r)))
	}
	out = append(out, lists.Map(plain, plainCluster)...)
	return out, nil
}

// judge takes a cluster through its stages.
func judge(r *state.Roster) *state.Group {
	c := r.Seated()
	for _, m := range c.Nodes {
		m.Problems = checks.Examine(c, m)
		m.Node.Start = m.Problems.Forecast(m.Node.Start)
	}
	g := &state.Group{Membership: c, Verdict: c.Decide()}
	for _, m := range g.Nodes {
		m.Node.Judged = g
	}
	return g
}

// cluster makes the cluster of the report.
func cluster(g *state.Group) analyze.Cluster {
	g.Problems = check.RunCluster(checks.ClusterChecks, g)
	c := analyze.Cluster{
		System: "wesql", Product: "wesql", Verdict: g.Verdict,
		Histories: g.Histories(), Findings: checks.AllProblems(g).Findings(), Plans: plans.Plans(g, plans.Drafts(g)...), Timeline: g.Timeline(),
	}
	c.Caveats = plans.BundleCaveats(c.Plans)
	if id := g.ClusterID(); id != state.NoCluster {
		c.Name = id
	}
	for _, m := range g.Nodes {
		c.Nodes = append(c.Nodes, m.Node)
		members, _ := m.Members()
		for _, a := range slices.Concat(members.Addresses(), g.Addr, g.Learners) {
			host, _, _ := strings.Cut(a, ":")
			c.AddPeer(a, host)
		}
	}
	return c
}

// plainCluster reports a MySQL directory that never was in a raft cluster.
func plainCluster(m *ondisk.Model) analyze.Cluster {
	g := &state.Group{Membership: &state.Membership{Roster: &state.Roster{Nodes: []*ondisk.Model{m}}}}
	m.Problems = checks.Examine(g.Membership, m)
	m.Node.Start = m.Problems.Forecast(m.Node.Start)
	m.Node.Standalone = true
	return analyze.Cluster{
		System: "wesql", Product: "mysql", Nodes: []*analyze.Node{m.Node}, Findings: checks.AllProblems(g).Findings(), Plans: plans.Plans(g, plans.DraftStandalone(g, m)),
		Verdict: analyze.Verdict{
			Decided: true, MostRecent: []string{m.Name}, MostRecentStartable: []string{m.Name}, Recommended: m.Name,
			Reason: fmt.Sprintf("%s is a MySQL directory without a consensus log, smartengine or Raft tables: "+
				"it was never in a Raft cluster, so it is not compared", m.Name),
		},
	}
}
