package servers

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/report"
)

// A galeraReport is what the program says about one cluster.
type galeraReport struct {
	cluster analyze.Cluster
}

// A galeraNode is what it says about a node.
type galeraNode struct {
	analyze.Node
	facts galeraFacts
}

// galeraFacts are the facts that are compared with the server.
type galeraFacts struct {
	RecoveredPosition string `json:"recovered_position"`
	GCache            *struct {
		First uint64 `json:"first"`
		Last  uint64 `json:"last"`
	} `json:"gcache"`
	JoinsBy map[string]string `json:"joins_by"` // by donor: ist or sst
}

// cache is the usable range of the write-set cache, zero if there is none.
func (f galeraFacts) cache() realserver.Range {
	if f.GCache == nil {
		return realserver.Range{}
	}
	return realserver.Range{First: int64(f.GCache.First), Last: int64(f.GCache.Last)}
}

// readGalera analyses the directories of one cluster, or of a part of it: what
// a plan writes has no directory for members that fetch everything, and one
// that is left out may have been ahead.
func readGalera(t *testing.T, paths ...string) galeraReport {
	t.Helper()
	status, stdout, stderr := cli.Run(t, append([]string{"analyze", "-o", "json"}, paths...)...)
	var doc report.Document
	require.NoError(t, json.Unmarshal(stdout, &doc), "analyze %s\n%s", strings.Join(paths, " "), stderr)
	if status == invocation.ExitIncomplete {
		require.True(t, slices.ContainsFunc(doc.Clusters, func(c analyze.Cluster) bool { return c.Answer.Kind == analyze.Wait }),
			"analyze %s\n%s", strings.Join(paths, " "), stderr)
	}
	for _, input := range doc.Inputs {
		require.True(t, input.Unchanged, "%s changed", input.Path)
	}
	require.Len(t, doc.Clusters, 1)
	require.Equal(t, "galera", doc.Clusters[0].System)
	return galeraReport{cluster: doc.Clusters[0]}
}

// node is the report on one node.
func (r galeraReport) node(t *testing.T, name string) galeraNode {
	t.Helper()
	i := slices.IndexFunc(r.cluster.Nodes, func(n *analyze.Node) bool { return n.Name == name })
	require.GreaterOrEqual(t, i, 0, "no node %s in the report", name)
	n := galeraNode{Node: *r.cluster.Nodes[i]}
	facts, err := json.Marshal(n.Facts)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(facts, &n.facts))
	return n
}

// commandOutput runs a command line that has to succeed.
func commandOutput(t *testing.T, args ...string) []byte {
	t.Helper()
	status, stdout, stderr := cli.Run(t, args...)
	require.Contains(t, []int{invocation.ExitOK, invocation.ExitFindings}, status, "lastwrite %s\n%s", strings.Join(args, " "), stderr)
	return stdout
}
