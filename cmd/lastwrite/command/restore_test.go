package command_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
)

func (f folder) onlyCluster(args ...string) analyze.Cluster {
	_, output := f.run(nil, append([]string{"analyze", "-o", "json"}, args...)...)
	var doc report.Document
	require.NoError(f.t, json.Unmarshal([]byte(output), &doc), output)
	require.Len(f.t, doc.Clusters, 1)
	return doc.Clusters[0]
}

func TestRestoreShowsBothSidesOfItsPoint(t *testing.T) {
	fixtures.FullTier(t)
	f := unpackFolder(t)
	page := f.onlyCluster("--until", "35", f.dir).Plans[0].Restore
	assert.Contains(t, page.LastIn, "shop.orders (GTID 0-1-35)")
	assert.Contains(t, page.LeftOut, "(GTID 0-1-36)")
	assert.EqualValues(t, 6, page.LeftOutCount, "those of the next log too")
	assert.Equal(t, []string{"shop"}, page.Databases)

	page = f.onlyCluster("--until", "33", f.dir).Plans[0].Restore
	assert.Contains(t, page.LeftOut, "(GTID 0-1-34)", "it is in the next log")

	page = f.onlyCluster(f.dir).Plans[0].Restore
	assert.Contains(t, page.LastIn, "(GTID 0-1-41)")
	assert.Empty(t, page.LeftOut)
}

func TestRestoreHasItsOwnPage(t *testing.T) {
	fixtures.FullTier(t)
	f := unpackFolder(t)
	for _, format := range []string{"text", "markdown", "html"} {
		_, page := f.run(nil, "analyze", "-v", "-o", format, "--until", "35", f.dir)
		assert.Contains(t, page, "at least 6 transactions", format)
		for _, ofOutage := range []string{"most advanced", "Forecast", "time of the outage"} {
			assert.NotContains(t, page, ofOutage, format)
		}
	}

	incident := f.onlyCluster("--until", "35", f.dir).Incident
	require.Len(t, incident.Outages, 1, "programs of earlier releases read it")
	assert.NotContains(t, incident.Summary, incident.Outages[0].Text)
}

// The drill of the backup trial runs such scripts.
func TestRestoreHasAScript(t *testing.T) {
	f := unpackFolder(t)
	for want, options := range map[string][]string{
		"node 2 'every other node' ":                  nil,
		"preset_targets='db2=ops@db2\ndb1=db1'":       {"--ssh", "ops@db2,db1"},
		"node 1 a_db /var/lib/docker/volumes/a_db/_d": {"--host", "docker", "--onto", "a_db,/srv/b"},
	} {
		file := filepath.Join(t.TempDir(), "recover.sh")
		status, output := f.run(nil, append([]string{"plan", f.dir, "-o", file}, options...)...)
		require.Zero(t, status, output)
		script, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.Contains(t, string(script), want)
		assert.Regexp(t, `\sbase=1\s`, string(script))
		assert.Regexp(t, `\srestore_id=\w`, string(script))
	}
	for _, options := range [][]string{{"--onto", "ops@db1"}, {"--onto", "db1,db1"}, {"--host", "docker", "--onto", "a;b"}, {"--host", "docker"}} {
		status, output := f.run(nil, append([]string{"plan", f.dir, "-o", filepath.Join(t.TempDir(), "recover.sh")}, options...)...)
		assert.NotZero(t, status)
		assert.Contains(t, output, "--onto")
	}
}

func TestLoneArchiveIsAskedAbout(t *testing.T) {
	fixtures.FullTier(t)
	f := folder{t, t.TempDir()}
	fixtures.CopyTo(t, f.path("db3-2026-03-14"), fixtures.Open(t, "galera", "clean-stop-one-by-one").Nodes[0].Path)
	f.tarball("db3-2026-03-14")
	archive := f.path("db3-2026-03-14.tar.gz")
	input := archive
	offers := func(options ...string) (lines string) {
		a := f.onlyCluster(append(options, input)...).Answer
		for _, c := range append(a.Now, a.Then...) {
			lines += c.Run + "\n"
		}
		return lines
	}
	assert.Contains(t, offers(), " --backup\n")
	assert.NotContains(t, offers(), "galera_new_cluster")
	assert.Contains(t, offers("--backup"), "gzip -dc | tar -xf")
	assert.NotContains(t, offers("--backup=false"), " --backup\n")

	require.NoError(t, os.RemoveAll(f.path("db3-2026-03-14")))
	input = filepath.Join(t.TempDir(), "bundle.tar.zst")
	status, output := f.run(nil, "bundle", f.dir, "-o", input)
	assert.Zero(t, status, output)
	assert.Contains(t, offers(), "db3-2026-03-14.tar.gz --backup\n")
	assert.Contains(t, offers("--backup"), "db3-2026-03-14.tar.gz --backup\n")
	assert.NotContains(t, offers("--backup=false"), "tar.gz --backup\n")
}
