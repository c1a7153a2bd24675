package collect

import (
	"archive/tar"
	"bytes"
	"context"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestBootstrapSurvivesEveryLoginShell(t *testing.T) {
	assert.False(t, strings.ContainsAny(bootstrapScript(), "'\\!\n#"))
}

func TestSearchPlaces(t *testing.T) {
	places := searchPlaces(fstest.MapFS{
		"etc/mysql/mariadb.conf.d/50-server.cnf": {Data: []byte("[mysqld]\r\n#datadir = /old\r\ndatadir = \"/srv/db/\" # moved\r\n")},
		"etc/manticoresearch/manticore.conf":     {Data: []byte("searchd {\n\tdata_dir = /srv/search\n}\n")},
		"var/lib/docker/volumes/db1/_data/x":     {},
	})
	assert.Subset(t, places, []string{"srv/db", "srv/search", "var/lib/incus", "var/lib/docker/volumes/db1/_data"})
	assert.NotContains(t, places, "old")
}

func TestOnlyNamedDirectoriesAreSearchedDeeply(t *testing.T) {
	dir := fstest.MapFS{"a/b/c/d/e/manticore.json": {Data: []byte("{}")}}
	assert.True(t, hasClusterNode(dir, true))
	assert.False(t, hasClusterNode(dir, false))
}

func TestNamesOfSeveralDirectoriesOnOneHost(t *testing.T) {
	dirs := []string{"/var/lib/docker/volumes/a b/_data", "/var/lib/docker/volumes/c/_data", "/var/lib/incus"}
	for i, want := range []string{"a-b", "c", "incus"} {
		assert.Equal(t, want, label(dirs[i], dirs))
	}
}

func TestUncollectedMembers(t *testing.T) {
	m := &Manifest{Targets: []Record{{Name: "db1", Transport: SSH, Address: "ops@db1"}}}
	names, flags := m.Uncollected([]string{"10.0.0.3:8443", "db2", "one of a and b", "84738047-e604-11f1-b253-eafecd97094f"})
	assert.Len(t, names, 4)
	assert.Equal(t, []string{"--ssh=ops@10.0.0.3", "--ssh=ops@db2", "--ssh=ops@HOST"}, flags)
}

func TestTableFilesAreLeftOut(t *testing.T) {
	n := Node{Data: true, WithoutTables: true}
	for _, name := range []string{"shop/orders.ibd", "ibdata1", "undo001", "ib_logfile0", "mysql/db.MAD", "items/items.0.spd", "items/items.ram", "server.key"} {
		assert.False(t, n.HasFile(name), name)
	}
	for _, name := range []string{"galera.cache", "gcache.page.000001", "db1-bin.000007", "GRA_1_20.log", "shop/orders.frm", "items/items.meta", "binlog/items.0000"} {
		assert.True(t, n.HasFile(name), name)
	}
}

func TestNodeFiles(t *testing.T) {
	var archive fs.FS
	listing := fstest.MapFS{"d/same": {Data: []byte("??")}, "d/grown": {Data: []byte("?")}, "d/table": {}, "d/log": {}}
	dir, err := fs.Sub(NewNodeFiles(listing, func() fs.FS { return archive }, func(name string) bool { return name == "d/log" }), "d")
	require.NoError(t, err)
	archive = fstest.MapFS{"d/same": {Data: []byte("ab")}, "d/grown": {Data: []byte("ab")}, "d/log": {Data: []byte("ab")}}
	text, err := fs.ReadFile(dir, "same")
	require.NoError(t, err)
	assert.Equal(t, "ab", string(text))
	for name, want := range map[string]error{"grown": errChanged, "table": errNotCopied, "other": fs.ErrNotExist, "log": nil} {
		_, err := dir.Open(name)
		assert.ErrorIs(t, err, want, name)
	}
}

func TestAContainerCanRunWithoutItsServer(t *testing.T) {
	synced := []byte("2026-03-01 21:14:07 0 [Note] WSREP: Synchronized with group, ready for connections\n")
	assert.True(t, (&Container{Running: true, Log: synced}).Observe(analyze.Host{}).Running)
	assert.True(t, (&Container{Log: synced}).Observe(analyze.Host{}).Stopped)
	idle := (&Container{Running: true}).Observe(analyze.Host{})
	assert.False(t, idle.Running || idle.Stopped)
}

// hostAnswer returns what an agent sends, uncompressed: entries as pairs of name and content.
func hostAnswer(t testing.TB, entries ...string) []byte {
	var b bytes.Buffer
	a := &agent{out: tar.NewWriter(&b)}
	for i := 0; i < len(entries); i += 2 {
		require.NoError(t, a.send(entries[i], []byte(entries[i+1])))
	}
	require.NoError(t, a.out.Close())
	return b.Bytes()
}

func TestBadAnswersAreRefused(t *testing.T) {
	for want, entries := range map[string][]string{
		"not a valid node name": {nodeEntry, `{"name": "../x"}`, bundleEntry, "", endEntry, ""},
		"invalid file":          {nodeEntry, `{"name": "n"}`, bundleEntry, "", filePrefix + "../x", "", endEntry, ""},
		"ended early":           {nodeEntry, `{"name": "n"}`, bundleEntry, ""},
		"the agent's error":     {nodeEntry, `{"name": "n"}`, bundleEntry, "", endEntry, "the agent's error"},
	} {
		_, err := new(Target).receive(tar.NewReader(bytes.NewReader(hostAnswer(t, entries...))), t.TempDir(), true)
		assert.ErrorContains(t, err, want)
	}
}

func FuzzReadManifest(f *testing.F) {
	f.Add(`{"schema": "` + schema + `", "targets": [{"transport": "ssh", "address": "db1", "nodes": [{"name": "db1"}]}]}`)
	f.Add(`{"schema": "` + schema + `", "targets": [{"nodes": [{"name": "../db1"}]}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		m, err := readManifest(fstest.MapFS{ManifestName: {Data: []byte(text)}})
		if err != nil {
			return
		}
		for _, n := range m.Nodes() {
			assert.Equal(t, n.BundleFile(), filepath.Base(n.BundleFile()))
		}
	})
}

// TestAgentStopsWhenTheConnectionEnds: that is how it learns of Ctrl-C.
func TestAgentStopsWhenTheConnectionEnds(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{"var/lib/manticore/manticore.json": {Data: []byte("{}")}}))
	in, connection := io.Pipe()
	go func() { _, _ = io.WriteString(connection, `{"name": "db1"}`+"\n") }()
	stopped := false
	err := Serve(t.Context(), in, io.Discard, root, func(ctx context.Context, _, _ string, _ *Container, _ analyze.PageBudget) (*Evidence, error) {
		connection.Close()
		select {
		case <-ctx.Done():
			stopped = true
		case <-time.After(time.Minute):
		}
		return nil, context.Canceled
	})
	require.NoError(t, err)
	assert.True(t, stopped)
}

func TestADirectoryIsReadAgainUntilItSettles(t *testing.T) {
	for changing, want := range map[int]int{0: 1, 2: 3, 100: readAttempts} {
		synctest.Test(t, func(t *testing.T) {
			reads, closed := 0, 0
			a := &agent{read: func(context.Context, string, string, *Container, analyze.PageBudget) (*Evidence, error) {
				reads++
				return &Evidence{Unsettled: reads <= changing, Close: func() { closed++ }}, nil
			}}
			_, err := a.readSettled(t.Context(), Node{})
			require.NoError(t, err)
			assert.Equal(t, []int{want, want - 1}, []int{reads, closed})
		})
	}
}

// TestInterruptWritesNothing also checks that targets run in parallel: each waits for the interrupt.
func TestInterruptWritesNothing(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	connected, released := make(chan bool, 2), make(chan bool, 2)
	connect := func(ctx context.Context, _ bool) ([]string, func() error, error) {
		connected <- true
		<-ctx.Done()
		return nil, func() error { released <- true; return nil }, ctx.Err()
	}
	go func() { <-connected; <-connected; interrupt() }()
	parent := t.TempDir()
	targets := []Target{{record: Record{Name: "a"}, connect: connect}, {record: Record{Name: "b"}, connect: connect}}
	_, err := Run(ctx, filepath.Join(parent, "out"), targets, Options{Waiting: func([]string) {}})
	require.ErrorIs(t, err, context.Canceled)
	assert.Len(t, released, 2)
	left, err := os.ReadDir(parent)
	require.NoError(t, err)
	assert.Empty(t, left)
}
