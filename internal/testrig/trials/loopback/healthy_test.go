//go:build trials

package loopback

import (
	"os"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// analyze runs the analysis on the directories of nodes, which have to be of one cluster.
func (tr *trial) analyze(nodes []*realserver.Node, o analyze.Options) analyze.Cluster {
	sources := lists.Map(nodes, func(n *realserver.Node) analyze.Source {
		if tr.withHost {
			return analyze.Folder{Node: n.Name, Dir: os.DirFS(n.Home)}
		}
		return analyze.Folder{Node: n.Name, Dir: os.DirFS(n.Dir)}
	})
	result, err := pipeline.Run(tr.Context(), sources, []analyze.System{galera.System{}}, o)
	require.NoError(tr, err)
	require.Empty(tr, result.Problems)
	require.Len(tr, result.Clusters, 1)
	return result.Clusters[0]
}

func homes(nodes ...*realserver.Node) []string {
	return lists.Map(nodes, func(n *realserver.Node) string { return n.Home })
}

// accusations returns the errors of an analysis. LWG008 is none: it states that
// grastate.dat has the zero UUID during a schema change, which checkHealthy confirms.
func accusations(c analyze.Cluster) []analyze.Finding {
	return lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error && f.ID != "LWG008" })
}

// checkHealthy holds the first property: directories that only a server has touched get
// no error, together or alone, and verify accepts each as a backup.
func (tr *trial) checkHealthy(when string) {
	nodes := tr.cluster.Nodes
	tr.totals["healthy directories"] += len(nodes)
	tr.totals["healthy directories, "+when] += len(nodes)
	analyses := []analyze.Cluster{tr.analyze(nodes, analyze.Options{Deep: true})}
	if len(nodes) > 1 {
		analyses = append(analyses, tr.analyze([]*realserver.Node{pick(tr.random, nodes...)}, analyze.Options{}))
	}
	for _, n := range nodes {
		state, err := realserver.ReadState(n.Dir)
		require.NoError(tr, err)
		reported := slices.ContainsFunc(analyses[0].Findings, func(f analyze.Finding) bool { return f.ID == "LWG008" && f.Node == n.Name })
		if reported && state.UUID != realserver.ZeroUUID {
			tr.violatef(homes(nodes...), "%s: %s was in no schema change", when, n.Name)
		}
		if reported {
			tr.totals["healthy directories, inside a schema change"]++
		}
	}
	for _, c := range analyses {
		if wrong := accusations(c); len(wrong) > 0 {
			tr.violatef(homes(nodes...), "%s, %d nodes: false error %s on %q: %s", when, len(c.Nodes), wrong[0].ID, wrong[0].Node, wrong[0].Detail)
			return
		}
	}
	alone := analyses[len(analyses)-1:]
	if n := verify.Clusters(report.Tool{}, alone, nil).Nodes[0]; !n.Restorable {
		tr.violatef(homes(nodes...), "%s: verify rejects %s: %s", when, n.Name, n.How)
	}
}
