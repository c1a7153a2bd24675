package command_test

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/backupstream"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/report"
)

// sampleFolder has a chain and four binary logs. fixtures/README.md lists the positions and rows that the server had.
const sampleFolder = "../../../fixtures/sample/backup-folder.tar.zst"

// A folder is a copy of sampleFolder that a test may change.
type folder struct {
	t   *testing.T
	dir string
}

func unpackFolder(t *testing.T) folder {
	t.Helper()
	tree, err := source.Open(t.Context(), sampleFolder, source.Options{})
	require.NoError(t, err)
	defer tree.Close()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, tree.FS()))
	return folder{t, filepath.Join(dir, "backup")}
}

// link makes a copy of hard links, which the other methods replace and never write to.
func (f folder) link(t *testing.T) folder {
	t.Helper()
	other := folder{t, t.TempDir()}
	require.NoError(t, fs.WalkDir(os.DirFS(f.dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		} else if e.IsDir() {
			return os.MkdirAll(other.path(name), 0o755)
		}
		return os.Link(f.path(name), other.path(name))
	}))
	return other
}

func (f folder) path(name string) string { return filepath.Join(f.dir, name) }

func (f folder) read(name string) []byte {
	content, err := os.ReadFile(f.path(name))
	require.NoError(f.t, err)
	return content
}

func (f folder) remove(names ...string) {
	for _, name := range names {
		require.NoError(f.t, os.RemoveAll(f.path(name)))
	}
}

func (f folder) write(name string, content []byte) {
	f.remove(name)
	require.NoError(f.t, os.MkdirAll(filepath.Dir(f.path(name)), 0o755))
	require.NoError(f.t, os.WriteFile(f.path(name), content, 0o600))
}

func (f folder) truncate(name string, size int) { f.write(name, f.read(name)[:size]) }

func (f folder) flip(name string, offset int) {
	content := f.read(name)
	content[offset] ^= 1
	f.write(name, content)
}

func (f folder) gzipped(content []byte) []byte {
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	_, err := w.Write(content)
	require.NoError(f.t, err)
	require.NoError(f.t, w.Close())
	return out.Bytes()
}

// stream removes a directory, and returns its files as a stream.
func (f folder) stream(dir string) []byte {
	defer f.remove(dir)
	return backupstream.Of(f.t, os.DirFS(f.path(dir)))
}

func (f folder) tarball(dir string) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	require.NoError(f.t, w.AddFS(os.DirFS(f.path(dir))))
	require.NoError(f.t, w.Close())
	f.write(dir+".tar.gz", f.gzipped(out.Bytes()))
}

// compress gives a directory the form of --compress, which leaves the checkpoints and the .meta files plain.
func (f folder) compress(dir string) {
	require.NoError(f.t, fs.WalkDir(os.DirFS(f.dir), dir, func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && !strings.HasSuffix(name, ".meta") && e.Name() != "xtrabackup_checkpoints" {
			f.write(name+".qp", backupstream.Qpress(f.read(name)))
			f.remove(name)
		}
		return err
	}))
}

// run has a clock, an hour after the last transaction of the folder, and standard input.
func (f folder) run(stdin []byte, args ...string) (status int, output string) {
	var out bytes.Buffer
	status = command.Main(args, invocation.Env{
		Stdin: bytes.NewReader(stdin), Stdout: &out, Stderr: &out, TempDir: f.t.TempDir(),
		Now:      func() time.Time { return time.Date(2026, 12, 28, 5, 51, 32, 0, time.UTC) },
		Getenv:   func(string) string { return "" },
		Terminal: func(io.Writer) (int, bool) { return 0, false },
	})
	return status, out.String()
}

func TestVerifyFolderWithOneChange(t *testing.T) {
	fixtures.FullTier(t)
	original := unpackFolder(t)
	encrypted := append([]byte("Salted__"), make([]byte, 100)...)
	for name, tt := range map[string]struct {
		change   func(folder)
		position string
		bad      []string // backups, the newest first
		gap      string
	}{
		"none":                {func(folder) {}, "seqno 41", nil, ""},
		"no logs":             {func(f folder) { f.remove("binlogs") }, "seqno 29", nil, ""},
		"no last log":         {func(f folder) { f.remove("binlogs/binlog.000004") }, "seqno 37", nil, ""},
		"no log before use":   {func(f folder) { f.remove("binlogs/binlog.000001") }, "seqno 41", nil, ""},
		"no first log in use": {func(f folder) { f.remove("binlogs/binlog.000002") }, "seqno 29", nil, "binlog.000002"},
		"no middle log":       {func(f folder) { f.remove("binlogs/binlog.000003") }, "seqno 33", nil, "binlog.000003"},
		"truncated log":       {func(f folder) { f.truncate("binlogs/binlog.000003", 700) }, "seqno 34", nil, "binlog.000003"},
		"damaged log":         {func(f folder) { f.flip("binlogs/binlog.000003", 800) }, "seqno 34", nil, "binlog.000003"},
		"empty last log":      {func(f folder) { f.truncate("binlogs/binlog.000004", 0) }, "seqno 37", nil, "binlog.000004"},
		"no middle increment": {func(f folder) { f.remove("inc1", "binlogs") }, "seqno 14", []string{"inc2"}, ""},
		"logs bridge a gap":   {func(f folder) { f.remove("inc1") }, "seqno 41", []string{"inc2"}, ""},
		"damaged delta": {func(f folder) {
			f.flip("inc1/shop/orders.ibd.delta", 20_000)
			f.remove("binlogs")
		}, "seqno 14", []string{"inc2", "inc1"}, ""},
		"zeroed system tablespace": {func(f folder) {
			f.write("full/mysql/wsrep_cluster.ibd", make([]byte, 1<<16))
			f.remove("inc1", "inc2", "binlogs")
		}, "", []string{"full"}, ""},
		"renamed table copied as a new one": {func(f folder) {
			f.remove("inc2", "binlogs", "inc1/shop/old.ibd.delta", "inc1/shop/old.ibd.meta")
			f.write("inc1/shop/other.new", f.read("full/shop/old.ibd"))
		}, "seqno 14", []string{"inc1"}, ""},
		"no delta":           {func(f folder) { f.remove("inc2/shop/items.ibd.delta", "inc2/shop/items.ibd.meta") }, "seqno 41", []string{"inc2"}, ""},
		"empty tarball":      {func(f folder) { f.write("today.tar.gz", nil) }, "seqno 41", []string{"today"}, ""},
		"encrypted stream":   {func(f folder) { f.write("today.xb.gz.enc", encrypted) }, "seqno 41", []string{"today"}, ""},
		"encrypted key file": {func(f folder) { f.write("keys.enc", encrypted) }, "seqno 41", nil, ""},
		"compressed files":   {func(f folder) { f.compress("inc2") }, "seqno 41", nil, ""},
		"stream beside its --extra-lsndir": {func(f folder) {
			checkpoints := f.read("inc2/xtrabackup_checkpoints")
			f.write("inc2.xb", f.stream("inc2"))
			f.write("inc2/xtrabackup_checkpoints", checkpoints)
			f.remove("binlogs")
		}, "seqno 29", nil, ""},
		"truncated archive beside its directory": {func(f folder) {
			f.tarball("inc2")
			f.truncate("inc2.tar.gz", 2000)
		}, "seqno 41", []string{"inc2.tar.gz"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			if tt.gap == "" && name != "none" {
				fixtures.FullTier(t)
			}
			t.Parallel()
			f := original.link(t)
			tt.change(f)
			status, v := verifyJSON(t, "--deep", "--as-of", "2026-12-28T06:00", f.dir)
			assert.Equal(t, tt.position, cmp.Or(v.Backups.Newest, &report.RestorePoint{}).Position)
			var bad []string
			for _, b := range v.Backups.Entries {
				if b.Verdict != report.BackupGood {
					bad = append(bad, b.Name)
				}
			}
			assert.Equal(t, tt.bad, bad)
			gap := ""
			if i := slices.IndexFunc(v.Backups.Gaps, func(g report.LogGap) bool { return g.IsFault }); i >= 0 {
				gap = v.Backups.Gaps[i].Log
			}
			assert.Equal(t, tt.gap, gap)
			assert.Equal(t, tt.bad == nil && tt.gap == "", status == 0)
		})
	}
}

func TestVerifyNamesDamagedFilesWithoutDeep(t *testing.T) {
	const removed = -1
	original := unpackFolder(t)
	for _, tt := range []struct {
		file string
		size int
	}{
		{"mysql/gtid_slave_pos.ibd", removed}, {"mysql/gtid_slave_pos.frm", removed}, {"mysql/transaction_registry.ibd", 0}, {"mysql/proc.MAD", removed},
		{"mysql/global_priv.MAD", 8192}, {"shop/countries.MAI", 7000}, {"shop/countries.MAI", 8192}, {"shop/countries.MAD", 8192},
	} {
		f := original.link(t)
		if tt.size == removed {
			f.remove("full/" + tt.file)
		} else {
			f.truncate("full/"+tt.file, tt.size)
		}
		status, v := verifyJSON(t, f.path("full"))
		assert.Equal(t, 1, status, tt)
		require.Len(t, v.Nodes[0].Problems, 1, tt)
		assert.Contains(t, v.Nodes[0].Problems[0].Detail, tt.file)
	}
}

// The older file is from a backup of the same node at seqno 7.
func TestVerifyFindsOlderTableInArchive(t *testing.T) {
	fixtures.FullTier(t)
	f := unpackFolder(t)
	f.write("full/shop/orders.ibd", fixtures.Gunzip(t, "testdata/older-orders.ibd.gz"))
	f.tarball("full")
	for _, name := range []string{"full", "full.tar.gz"} {
		status, v := verifyJSON(t, "--deep", f.path(name))
		assert.Equal(t, 1, status, name)
		assert.Contains(t, v.Nodes[0].How, "page 9 of shop/orders.ibd", name)
	}
	status, output := f.run(f.stream("full"), "verify", "--deep", "-")
	assert.Equal(t, 0, status)
	assert.Contains(t, output, "the redo log was not applied")
}

// A table that is rebuilt during a backup has its predecessor in the .ibd file, and itself in the .new file.
func TestTableRebuiltDuringBackup(t *testing.T) {
	f := unpackFolder(t)
	predecessor := f.read("full/shop/old.ibd")
	copy(predecessor[34:], "\x00\x00\x00\x63\x00\x00\x00\x63") // the two tablespace IDs of the first page
	f.write("full/shop/orders.new", f.read("full/shop/orders.ibd"))
	f.write("full/shop/orders.ibd", predecessor)
	status, output := f.run(nil, "analyze", f.path("full"))
	assert.Equal(t, 0, status, output)
	status, output = f.run(nil, "dump", "--table", "shop.orders", f.path("full"))
	assert.Equal(t, 0, status)
	assert.Contains(t, output, "shop.orders: 405 rows")
}

func TestUntilAndMaxAge(t *testing.T) {
	fixtures.FullTier(t)
	f := unpackFolder(t)
	for until, want := range map[string][2]string{
		"35": {"inc2", "seqno 35"}, "0-1-25": {"inc1", "seqno 25"}, "binlog.000002:760": {"inc1", "seqno 21"},
		"2026-12-28 04:51:30Z": {"inc2", "seqno 37"}, "2026-12-28T05:51:30+01:00": {"inc2", "seqno 37"},
	} {
		status, v := verifyJSON(t, "--until", until, f.dir)
		assert.Equal(t, 0, status, until)
		assert.Equal(t, want, [2]string{v.Backups.Newest.Backup, v.Backups.Newest.Position}, until)
	}
	for option, want := range map[string]int{"--until=3": 1, "--until=99": 1, "--until=noon": 3, "--max-age=1h": 0, "--max-age=59m": 1, "--max-age=26": 3} {
		status, output := f.run(nil, "verify", option, f.dir)
		assert.Equal(t, want, status, "%s\n%s", option, output)
	}
}

func TestChainIsReadAsOfItsLastIncrement(t *testing.T) {
	f := unpackFolder(t)
	f.write("full.xb.gz", f.gzipped(f.stream("full")))
	status, output := f.run(nil, "dump", "--table", "shop.orders", "--table", "shop.renamed", "--table", "shop.items", f.dir)
	assert.Equal(t, 0, status)
	for _, line := range []string{"shop.orders: 417 rows", "shop.renamed: 1 row", "shop.items: 2 rows"} {
		assert.Contains(t, output, line)
	}
}

func TestTwoCopiesOfOneChainAreCompared(t *testing.T) {
	fixtures.FullTier(t)
	f := unpackFolder(t)
	_, output := f.run(nil, "diff", "--tables", "a="+f.dir, "b="+f.link(t).dir)
	assert.Contains(t, output, "shop.orders: no divergence; 417 rows")
}

func TestStepsForFolderAndPipe(t *testing.T) {
	f := unpackFolder(t)
	commands := func(stdin []byte, args ...string) (lines string) {
		status, output := f.run(stdin, append([]string{"analyze", "-o", "json"}, args...)...)
		require.Equal(t, 0, status, output)
		var doc report.Document
		require.NoError(t, json.Unmarshal([]byte(output), &doc))
		require.Len(t, doc.Clusters[0].Nodes, 1)
		for _, step := range slices.Concat(doc.Clusters[0].Answer.Now, doc.Clusters[0].Answer.Then) {
			lines += step.Run + "\n"
		}
		return lines
	}
	assert.Regexp(t, `(?s)--prepare.*--incremental-dir.*--incremental-dir.*--start-position=2787 .*binlog.000003'? >.*systemctl stop.*--binary-mode`,
		commands(nil, "--until", "35", f.dir))
	assert.Regexp(t, `(?s)# write the same input to \S+/stdin\n.*cat stdin \| mbstream -x`, commands(f.stream("full"), "-"))
}

func TestFormsThatAreNotReadAreNamed(t *testing.T) {
	f := folder{t, t.TempDir()}
	encrypted := append([]byte("age-encryption.org/v1\n"), make([]byte, 100)...)
	dump := []byte("-- MariaDB dump 10.19\n")
	f.write("streams/monday.xb.age", encrypted)
	f.write("tarballs/monday.tar.gz.age", encrypted)
	f.write("all.sql", dump)
	f.write("all.sql.gz", f.gzipped(dump))
	for _, tt := range [][3]string{
		{"verify", "streams", "age -d"}, {"verify", "tarballs", "age -d"}, {"rank", "all.sql", "an SQL dump"}, {"rank", "all.sql.gz", "an SQL dump"},
	} {
		status, output := f.run(nil, tt[0], f.path(tt[1]))
		assert.NotZero(t, status, tt)
		assert.Contains(t, output, tt[2], tt)
	}
}

func TestHTMLOfFolder(t *testing.T) {
	f := unpackFolder(t)
	f.remove("binlogs/binlog.000003")
	_, page := f.run(nil, "verify", "-o", "html", f.dir)
	assert.Equal(t, 3, strings.Count(page, `<rect class="backup-good"`))
	assert.Equal(t, 1, strings.Count(page, `<rect class="backup-gap"`))
	assert.NotContains(t, page, "No cluster found")
}

func TestVerifyFindsFilesThatDoNotBelongTogether(t *testing.T) {
	f := unpackFolder(t)
	verdict := func() int {
		status, _ := f.run(nil, "verify", f.path("full"))
		return status
	}
	f.write("full/shop/stale.TRN", []byte("TYPE=TRIGGERNAME\ntrigger_table=dropped\n"))
	f.write("full/shop/audit.TRN", []byte("TYPE=TRIGGERNAME\ntrigger_table=orders\n"))
	assert.Equal(t, invocation.ExitFindings, verdict(), "the triggers of a table are lost")
	f.write("full/shop/orders.TRG", []byte("TYPE=TRIGGERS\n"))
	assert.Equal(t, invocation.ExitOK, verdict())
	f.write("full/ib_logfile0", f.read("inc2/ib_logfile0"))
	_, output := f.run(nil, "verify", f.path("full"))
	assert.Contains(t, output, "not of one backup")
}

func TestRenamedSystemTablespaceIsNotMissing(t *testing.T) {
	f := unpackFolder(t)
	f.write("full/backup-my.cnf", bytes.ReplaceAll(f.read("full/backup-my.cnf"), []byte("ibdata1"), []byte("system1")))
	require.NoError(t, os.Rename(f.path("full/ibdata1"), f.path("full/system1")))
	status, output := f.run(nil, "verify", f.path("full"))
	assert.Equal(t, invocation.ExitIncomplete, status, output)

	f.remove("full/system1")
	status, output = f.run(nil, "verify", f.path("full"))
	assert.Equal(t, invocation.ExitFindings, status, output)
}

func TestIncrementsMayOutliveTheirBase(t *testing.T) {
	fixtures.FullTier(t)
	f := unpackFolder(t)
	f.remove("binlogs", "inc1")
	status, output := f.run(nil, "verify", "--as-of", "end", f.dir)
	require.Equal(t, 1, status, "a link after the oldest full backup is missing\n%s", output)

	stamp := regexp.MustCompile(`_time = \d{4}-\d\d-\d\d`)
	f.write("inc2/xtrabackup_info", stamp.ReplaceAll(f.read("inc2/xtrabackup_info"), []byte("_time = 2026-11-01")))
	old := time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)
	files, err := filepath.Glob(f.path("inc2/*"))
	require.NoError(t, err)
	for _, name := range files {
		require.NoError(t, os.Chtimes(name, old, old))
	}

	status, output = f.run(nil, "verify", "--as-of", "end", f.dir)
	assert.Zero(t, status, output)
}
