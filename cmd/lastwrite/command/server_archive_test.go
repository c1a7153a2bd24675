package command_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func sourceNames(c analyze.Cluster) []string {
	return lists.Map(c.Sources, func(s analyze.DataSource) string { return s.Name })
}

func TestTarballIsASourceOfItsServer(t *testing.T) {
	fixtures.FullTier(t)
	f := folder{t, t.TempDir()}
	f.adopt(fixtures.Field(t, "cowsql", "incus-standalone-one-bit").Node(t, "server1").Path, "host1")
	f.tarball("host1")
	f.write("host2.tar.gz", f.read("host1.tar.gz"))
	server := f.path("host1")
	archive := f.path("host1.tar.gz")

	found := documentOf(t, archive, server).Clusters
	require.Len(t, found, 1)
	assert.Subset(t, sourceNames(found[0]), []string{"global", "host1.tar.gz"})
	assert.Equal(t, "host1", found[0].Plans[0].Base)

	for _, args := range [][]string{{"--backup=false", archive}, {"other=" + archive}, {f.path("host2.tar.gz")}} {
		assert.Empty(t, documentOf(t, append(args, server)...).Clusters[0].Sources, args)
	}

	f.remove("host1/database/global")
	restore := documentOf(t, server, archive).Clusters
	require.Len(t, restore, 1)
	assert.Equal(t, "host1.tar.gz", restore[0].Plans[0].Base)
	assert.NotEmpty(t, restore[0].Plans[0].Script)
	assert.Len(t, restore[0].Incident.Outages, 1)
}

func TestTarballsOfOtherMembersStayMembers(t *testing.T) {
	f := folder{t, t.TempDir()}
	names := []string{"ash", "birch", "cedar"}
	for i, n := range fixtures.Open(t, "cowsql", "clean-stop").Nodes {
		f.adopt(n.Path, names[i])
		f.tarball(names[i])
	}
	doc := documentOf(t, f.path("ash"), f.path("birch.tar.gz"), f.path("cedar.tar.gz"))
	require.Len(t, doc.Clusters, 1)
	assert.Equal(t, names, nodesOf(doc))
	assert.True(t, doc.Clusters[0].Answer.Loses.Known)
}

// The archive has the database of Incus 6.0.4 after a kill. Its segment 1031-1095, which only updated rows, was deleted before global was renamed.
func TestSegmentLostSoonAfterTheFirstSnapshot(t *testing.T) {
	fixtures.FullTier(t)
	c := documentOf(t, "testdata/lost-segment-after-snapshot.tar.zst").Clusters[0]
	assert.Contains(t, lists.Map(c.Findings, func(f analyze.Finding) string { return f.ID }), "LWC024")
	assert.Contains(t, sourceNames(c), "global.old/db.bin")
	assert.Regexp(t, "^nothing is lost", c.Answer.Loses.Text)
}

// The archive has the database of Incus 6.0.4 after a clean stop. Its snapshot is of index 1024, and segment 26-1025 was deleted.
func TestLostSegmentContainsTheSnapshot(t *testing.T) {
	const archive = "testdata/lost-segment-around-snapshot.tar.zst"
	c := documentOf(t, archive).Clusters[0]
	best := lists.First(c.Sources, func(s analyze.DataSource) bool { return s.Note == "best" })
	assert.Contains(t, best.Holds, analyze.ObjectCount{Kind: "instance", Count: 5})
	assert.Regexp(t, "^nothing is lost", c.Answer.Loses.Text)

	tree, err := source.Open(t.Context(), archive, source.Options{})
	require.NoError(t, err)
	defer tree.Close()
	f := folder{t, t.TempDir()}
	require.NoError(t, os.CopyFS(f.path("host"), tree.FS()))
	const dir = "host/var/lib/incus/database/global.old/"
	f.remove(dir+"db.bin", dir+"db.bin-wal")
	assert.Contains(t, documentOf(t, f.path("host")).Clusters[0].Answer.Headline, "0000000000000026-0000000000001025")

	f.remove(dir+"0000000000001026-0000000000001091", dir+"0000000000001092-0000000000001110")
	for _, segment := range []string{"0000000000000001-0000000000000001", "0000000000000002-0000000000000025"} {
		require.NoError(t, os.Rename(f.path(dir+segment), f.path(dir+segment+".before-recovery-1798549709")))
	}
	ignored := lists.Where(documentOf(t, f.path("host")).Clusters[0].Findings, func(x analyze.Finding) bool { return x.ID == "LWC019" })
	require.NotEmpty(t, ignored)
	for _, x := range ignored {
		assert.Equal(t, analyze.Info, x.Severity, "the snapshot has the entries of a segment that a recovery set aside")
	}
}

// The archive has a server that was repaired from db.bin and has run since. Its new segments end at the same index as the
// truncated one in its earlier copy, database.bak.
func TestRunAfterARepairDoesNotCompleteTheOldCopy(t *testing.T) {
	c := documentOf(t, "testdata/repaired-beside-its-damaged-copy.tar.zst").Clusters[0]
	assert.Equal(t, "global", lists.First(c.Sources, func(s analyze.DataSource) bool { return s.Note == "best" }).Name)
	assert.Equal(t, analyze.Begin, c.Answer.Kind)
	assert.Contains(t, c.Answer.Loses.Text, "the changes that only database.bak/global has", "its open segment has a fourth instance")
}

// The archive has a server after a repair from db.bin, a write and a restart. Its first snapshot and its log do not lead to the second.
func TestRepairFromTheDumpIsNoDamage(t *testing.T) {
	c := documentOf(t, "testdata/repaired-from-dump.tar.zst").Clusters[0]
	assert.Equal(t, analyze.Fine, c.Answer.Kind)
	assert.Regexp(t, "^nothing is lost", c.Answer.Loses.Text)
}

func TestDivergedCopiesAreADecisionUnderAnyName(t *testing.T) {
	fixtures.FullTier(t)
	c := fixtures.Field(t, "cowsql", "copy-before-and-live-directory")
	diverged := folder{t, t.TempDir()}
	equal := folder{t, t.TempDir()}
	for i, day := range []string{"monday", "friday"} {
		diverged.adopt(c.Nodes[i].Path, day)
		equal.adopt(c.Nodes[0].Path, day)
	}
	assert.Equal(t, analyze.Choose, documentOf(t, diverged.path("monday"), diverged.path("friday")).Clusters[0].Answer.Kind)
	assert.Len(t, documentOf(t, equal.path("monday"), equal.path("friday")).Clusters[0].Nodes, 1, "a series of backups")
}

func TestTheFoldersOfIncusArePartOfItsBackup(t *testing.T) {
	fixtures.FullTier(t)
	f := folder{t, t.TempDir()}
	f.adopt(fixtures.Field(t, "cowsql", "incus-standalone-one-bit").Node(t, "server1").Path, "incus-2026-12-01")
	f.write("incus-2026-12-01/images/image", []byte("data"))
	f.tarball("incus-2026-12-01")
	f.remove("incus-2026-12-01")
	f.write("notes/todo.txt", []byte("rotate"))

	_, out, _ := raftRun(t, nil, "verify", "--backup", f.path("."))
	assert.Contains(t, out, "not backups: notes.")
}

func TestTheRestoreOfOneServerHasOneHost(t *testing.T) {
	fixtures.FullTier(t)
	f := folder{t, t.TempDir()}
	f.adopt(fixtures.Field(t, "cowsql", "incus-standalone-one-bit").Node(t, "server1").Path, "nightly")
	f.tarball("nightly")
	f.remove("nightly")
	f.write("nightly.sql", []byte("PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\nCREATE TABLE schema (\n"+
		"    id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL,\n    version INTEGER NOT NULL,\n    updated_at DATETIME NOT NULL\n);\n"+
		"INSERT INTO schema VALUES(1,73,1767225600);\nCOMMIT;\n"))

	script := filepath.Join(t.TempDir(), "recover.sh")
	_, output := f.run(nil, "restore", f.dir, "-o", script)
	text, err := os.ReadFile(script)
	require.NoError(t, err, output)
	assert.Contains(t, string(text), "\nall_nodes='1'\n")
}
