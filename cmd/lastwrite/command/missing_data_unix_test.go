//go:build unix

package command

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestHostWithoutDataCountsAsNotProvided(t *testing.T) {
	fixtures.FullTier(t)
	for _, tt := range []struct{ family, fixture, dir, file, content string }{
		{"cowsql", "lagging-node-stale", "var/lib/incus", "var/lib/incus/server.crt", ""},
		{"galera", "all-killed-under-load", "srv/db", "etc/my.cnf", "[mysqld]\ndatadir=/srv/db\nwsrep_on=ON\nwsrep_cluster_address=gcomm://a,b\n"},
		{"manticore", "clean-stop-staggered", "srv/db", "etc/manticoresearch/manticore.conf", "searchd {\n data_dir = /srv/db\n}\n"},
		{"wesql", "kubeblocks-volumes-log-beside-data", "srv/db", "etc/my.cnf", "[mysqld]\ndatadir=/srv/db\nraft_replication_cluster_info=a:1@1\n"},
	} {
		t.Run(tt.family, func(t *testing.T) {
			var output bytes.Buffer
			env, stored := testEnv(t), filepath.Join(t.TempDir(), "empty.tar.zst")
			env.Root, env.Stdout, env.Stderr = t.TempDir(), &output, &output
			require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(env.Root, tt.file)), 0o755))
			require.NoError(t, os.WriteFile(filepath.Join(env.Root, tt.file), []byte(tt.content), 0o644))
			require.Equal(t, invocation.ExitOK, Main([]string{"bundle", "empty=" + filepath.Join(env.Root, tt.dir), "-o", stored}, env), &output)

			peer := invocation.Argument{Name: "peer", Path: fixtures.Open(t, tt.family, tt.fixture).Nodes[0].Path}
			c := analyseTest(t, []invocation.Argument{peer, {Path: stored}}).Result.Clusters[0]
			assert.Equal(t, analyseTest(t, []invocation.Argument{peer}).Result.Clusters[0].Verdict, c.Verdict)
			assert.Contains(t, lists.Map(c.Findings, func(f analyze.Finding) string { return f.ID }), "LWX014")
			assert.False(t, slices.ContainsFunc(c.Answer.Now, func(x analyze.Command) bool { return x.On("empty") }))
			assert.Len(t, analyseTest(t, []invocation.Argument{{Path: stored}, {Name: "empty", Path: peer.Path}}).Nodes(), 1, "its data was provided later")

			for _, line := range []string{"analyze -v", "analyze -o html", "verify", "diff", "plan -o OUT.sh", "extract --node empty --out OUT"} {
				for _, inputs := range [][]string{{stored}, {stored, peer.String()}} {
					args := append(strings.Fields(strings.Replace(line, "OUT", filepath.Join(t.TempDir(), "out"), 1)), inputs...)
					assert.Contains(t, []int{invocation.ExitFindings, invocation.ExitUsage, invocation.ExitIncomplete}, Main(args, env), "%s", args)
				}
			}
			assert.NotContains(t, output.String(), "runtime error")
		})
	}
}
