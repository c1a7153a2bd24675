package command

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report/text"
)

// TestScreenIsConsistent covers screens on which one line could contradict another.
func TestScreenIsConsistent(t *testing.T) {
	fixtures.FullTier(t)
	for name, tt := range map[string]struct{ family, fixture, has, lacks string }{
		"a start that only cowsql survives is conditional": {"cowsql", "snapshot-meta-damaged",
			"If your application uses dqlite (ldd or its go.mod tells), analyze again with --server dqlite. If it uses cowsql, start all 3 nodes", ""},
		"a healthy cluster of an unknown library starts unconditionally": {"cowsql", "kill9-under-load", "Start all 3 nodes as they are.", "--server"},
		"a repaired node does not look healthy":                          {"cowsql", "metadata-damaged", "n1 term 3, entry 188 most advanced crashed? needs repair", ""},
		"an interrupted joiner cannot be ahead":                          {"galera", "joiner-killed-during-sst", "node3 - incomplete data", "position unknown"},
		"a node behind the fork has no side":                             {"galera", "split-brain-two-bootstraps-same-uuid", "node2 seqno 602 on neither side", ""},
		"a salvaged node is not bootstrapped":                            {"galera", "damaged-redo-and-undo-files", "cannot be bootstrapped", "bootstrap node"},
		"nodes with all missing transactions are named":                  {"galera", "grastate-deleted", "253 transactions that only node1 and node2 have", ""},
		"a node that loses transactions is not merely behind": {"manticore", "plain-starts-after-clean-stop",
			"n2 seqno 13 behind, but has 5 extra transactions in its gcache", ""},
		"a loss names its cluster":       {"manticore", "two-clusters-opposite-winners", `cluster "beta" would lose up to 8 transactions`, ""},
		"the object store is not a node": {"wesql-synthetic", "data-node-lost", "2 nodes analyzed", "not a member"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := analyseTest(t, []invocation.Argument{{Path: fixtures.Open(t, tt.family, tt.fixture).Dir}})
			var b bytes.Buffer
			require.NoError(t, text.Render(&b, a.Document, text.Options{Width: 200}))
			screen := strings.Join(strings.Fields(b.String()), " ")
			assert.Contains(t, screen, tt.has)
			if tt.lacks != "" {
				assert.NotContains(t, screen, tt.lacks)
			}
		})
	}
}
