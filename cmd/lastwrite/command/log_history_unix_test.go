//go:build unix

package command

import (
	"bytes"
	"encoding/json"
	"fmt"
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

// runWithoutGalera is what a server logs that commits some transactions with wsrep_on=OFF.
const runWithoutGalera = `2030-01-01 10:00:00 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 0 as process 7
2030-01-01 10:00:00 0 [Note] InnoDB: log sequence number 90000; transaction id 900
2030-01-01 10:00:00 0 [Note] /usr/sbin/mariadbd: ready for connections.
2030-01-01 10:05:00 0 [Note] InnoDB: Shutdown completed; log sequence number 99000; transaction id 950
2030-01-01 10:05:00 0 [Note] /usr/sbin/mariadbd: Shutdown complete
`

// takeLog removes the error log from a data directory, and returns it with a run without Galera at its end.
func takeLog(t *testing.T, dir string) string {
	name := filepath.Join(dir, "error.log")
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	require.NoError(t, os.Remove(name))
	return string(text) + runWithoutGalera
}

func ranWithoutGalera(c analyze.Cluster, node string) bool {
	return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG069" && f.Node == node })
}

func TestLogsOfAHostCountAsThoseOfItsCopy(t *testing.T) {
	fixtures.FullTier(t)
	for log, option := range map[string]string{
		"var/log/mysql/error.log.1":   "",
		"srv/logs/db.txt-20300102":    "log_error=/srv/logs/db.txt\n",
		"var/lib/mysql/container.log": "",
	} {
		t.Run(log, func(t *testing.T) {
			t.Parallel()
			c := newSetAsideCase(t, "galera", "clean-stop-one-by-one", "node1", "var/lib/mysql", "var/lib/mysql")
			c.write(filepath.Join(c.env.Root, "etc/my.cnf"), memberOptions+option)
			c.write(filepath.Join(c.env.Root, log), takeLog(t, c.data))
			for way, after := range c.answers("var/lib/mysql") {
				assert.True(t, ranWithoutGalera(after, "node1"), way)
			}
		})
	}
}

func TestDockersLogBelongsToItsVolume(t *testing.T) {
	fixtures.FullTier(t)
	const volume, container = "var/lib/docker/volumes/db/_data", "var/lib/docker/containers/0123"
	c := newSetAsideCase(t, "galera", "clean-stop-one-by-one", "node1", volume, volume)
	c.write(filepath.Join(c.env.Root, container, "config.v2.json"),
		`{"Name":"/db","MountPoints":{"/var/lib/mysql":{"Type":"volume","Name":"db","Destination":"/var/lib/mysql","RW":true}}}`)

	var records []byte
	for line := range bytes.Lines([]byte(takeLog(t, c.data))) {
		record, err := json.Marshal(map[string]string{"log": string(line)})
		require.NoError(t, err)
		records = append(append(records, record...), '\n')
	}
	c.write(filepath.Join(c.env.Root, container, "0123-json.log.1"), string(records))

	for way, after := range c.answers(volume) {
		assert.True(t, ranWithoutGalera(after, "node1"), way)
	}
}

func TestLogThatIsCalledAfterItsNode(t *testing.T) {
	c := fixtures.Open(t, "galera", "clean-stop-one-by-one")
	log := filepath.Join(c.Dir, "node1-error.log.1")
	require.NoError(t, os.WriteFile(log, []byte(takeLog(t, c.Node(t, "node1").Path)), 0o600))
	directories := lists.Map(c.Nodes, func(n fixtures.Node) invocation.Argument { return invocation.Argument{Path: n.Path} })

	for way, args := range map[string][]invocation.Argument{"in one folder": {{Path: c.Dir}}, "as a path": append(directories, invocation.Argument{Path: log})} {
		a, err := invocation.Analyse(t.Context(), testEnv(t), args, &invocation.InputOptions{Quiet: true, Texts: true})
		require.NoError(t, err)
		defer a.Close()

		require.Len(t, a.Result.Clusters, 1, way)
		assert.Len(t, a.Nodes(), 3, way)
		assert.True(t, ranWithoutGalera(a.Result.Clusters[0], "node1"), way)
	}
}

func TestDamagedLogIsReported(t *testing.T) {
	fixtures.FullTier(t)
	c := fixtures.Open(t, "galera", "clean-stop-one-by-one")
	log := filepath.Join(c.Node(t, "node1").Path, "error.log.1.gz")
	require.NoError(t, os.WriteFile(log, []byte("\x1f\x8b\x08\x00 cut"), 0o600))

	a := analyseTest(t, []invocation.Argument{{Path: c.Dir}})
	require.Len(t, a.Document.Notes, 1)
	assert.Equal(t, log, a.Document.Notes[0].Path)
	assert.Equal(t, analyze.Warning, a.Document.Notes[0].Severity)
	assert.True(t, a.Result.Clusters[0].Answer.Loses.Known, "the current log covers the outage")
}

func TestRotatedLogWithoutItsDirectoryIsOneNode(t *testing.T) {
	log := takeLog(t, fixtures.Open(t, "galera", "clean-stop-one-by-one").Node(t, "node1").Path)
	const aborted = "2030-01-02 10:00:00 7 [Warning] Aborted connection 7 to db: 'shop' (Got timeout reading communication packets)\n"

	for size, lines := range map[string]int{"short": 10, "long": 25_000} {
		dir := t.TempDir()
		noise := strings.Repeat(aborted, lines)
		var files []invocation.Argument
		for i, text := range []string{noise, noise, log} {
			name := filepath.Join(dir, strings.TrimSuffix(fmt.Sprint("error.log.", i), ".0"))
			require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
			files = append(files, invocation.Argument{Path: name})
		}

		for way, args := range map[string][]invocation.Argument{"folder": {{Path: dir}}, "wildcard": files} {
			a, err := invocation.Analyse(t.Context(), testEnv(t), args, &invocation.InputOptions{Quiet: true, Texts: true})
			require.NoError(t, err)
			defer a.Close()

			require.Len(t, a.Nodes(), 1, "%s, %s", size, way)
			assert.True(t, ranWithoutGalera(a.Result.Clusters[0], a.Nodes()[0].Name), "%s, %s", size, way)
		}
	}
}

func TestLogsOfAHostAreNotThoseOfAnotherDirectory(t *testing.T) {
	fixtures.FullTier(t)
	for name, tt := range map[string]struct{ dir, options string }{
		"a volume":          {"var/lib/docker/volumes/db/_data", ""},
		"datadir has moved": {"var/lib/mysql", memberOptions + "datadir=/srv/mysql\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newSetAsideCase(t, "galera", "clean-stop-one-by-one", "node1", tt.dir, tt.dir)
			c.write(filepath.Join(c.env.Root, "var/log/mysql/error.log"), takeLog(t, c.data))
			if tt.options != "" {
				c.write(filepath.Join(c.env.Root, "etc/my.cnf"), tt.options)
				fixtures.CopyTo(t, filepath.Join(c.env.Root, "srv/mysql"), c.peers[0].Path)
			}

			evidence, err := readOnHost(c.env, t.Context(), c.node, c.data, nil, analyze.PageBudget{})
			require.NoError(t, err)
			defer evidence.Close()

			for _, cluster := range evidence.Clusters {
				assert.NotContains(t, lists.Map(cluster.Findings, func(f analyze.Finding) string { return f.ID }), "LWG069")
			}

			// In the copy of the host, they belong to the configured directory.
			for _, cluster := range analyseTest(t, []invocation.Argument{{Path: c.env.Root}}).Result.Clusters {
				for _, n := range cluster.Nodes {
					isConfigured := tt.options != "" && n.Observed.Unused == nil
					assert.Equal(t, isConfigured, ranWithoutGalera(cluster, n.Name), n.Name)
				}
			}
		})
	}
}

func TestBinaryJournalOfACopiedHost(t *testing.T) {
	c := newSetAsideCase(t, "galera", "clean-stop-one-by-one", "node1", "var/lib/mysql", "var/lib/mysql")
	takeLog(t, c.data)
	journal := fixtures.Gunzip(t, "../../../parse/logs/journal/testdata/compact-zstd.journal.gz")
	c.write(filepath.Join(c.env.Root, "var/log/journal/0123/system.journal"), string(journal))

	log := analyseTest(t, []invocation.Argument{{Path: c.env.Root}}).Nodes()[0].Observed.Log
	require.NotNil(t, log)
	assert.Equal(t, "var/log/journal/0123/system.journal", log.Lines[0].File)
}
