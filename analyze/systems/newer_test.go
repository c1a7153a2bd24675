package systems_test

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A raised version is a number in the files of a case that the next change of a
// format will raise.
type raised struct {
	family, of, what string
	file             string              // pattern of the file's name
	raise            func([]byte) []byte // returns nil for a file that does not have the number
	remains          analyze.Remainder
}

// little raises a number whose lowest byte comes first.
func little(at, size int) func([]byte) []byte {
	return func(b []byte) []byte {
		if len(b) < at+size || b[at] > 64 || !parse.IsZero(b[at+1:at+size]) { // compressed, for example
			return nil
		}
		b[at]++
		return b
	}
}

// nextLog gives a binlog of Manticore, or their list, the version after the newest one.
func nextLog(b []byte) []byte {
	if len(b) < 8 {
		return nil
	}
	b[4] = manticore.LogVersion + 1
	return b
}

// text replaces a version that is written out.
func text(from, to string) func([]byte) []byte {
	return func(b []byte) []byte {
		if !strings.Contains(string(b), from) {
			return nil
		}
		return []byte(strings.Replace(string(b), from, to, 1))
	}
}

// redo raises the format of an InnoDB redo log, whose header has a checksum.
func redo(b []byte) []byte {
	if len(b) < 512 {
		return nil
	}
	b[3]++
	binary.BigEndian.PutUint32(b[508:], crc32.Checksum(b[:508], crc32.MakeTable(crc32.Castagnoli)))
	return b
}

// binaryLog raises the version in the format description that begins a binary log.
func binaryLog(b []byte) []byte {
	const magic, header, version = 4, 19, 4
	if len(b) < magic+header+2 || b[magic+header] != version {
		return nil
	}
	event := b[magic:][:binary.LittleEndian.Uint32(b[magic+9:])]
	event[header]++
	end, flags := len(event)-4, event[17]
	event[17] &^= 1 // the checksum is that of a closed log
	binary.LittleEndian.PutUint32(event[end:], crc32.ChecksumIEEE(event[:end]))
	event[17] = flags
	return b
}

// extents raises the version in both headers of a data file of smartengine.
func extents(b []byte) []byte {
	const first, second = 0, 16 << 10
	if len(b) < second+16 {
		return nil
	}
	for _, at := range []int{first, second} {
		for b[at]&0x80 != 0 { // the size before it
			at++
		}
		b[at+1]++
	}
	return b
}

// member sets a number in a JSON file.
func member(key, to string) func([]byte) []byte {
	pattern := regexp.MustCompile(`"` + key + `":\d+`)
	return func(b []byte) []byte { return pattern.ReplaceAll(b, []byte(`"`+key+`":`+to)) }
}

var (
	nextState = text("version: 2.1", "version: 2.2")
	nextTable = member("meta_version", strconv.Itoa(manticore.TableMetaVersion+1))
)

var nextReleases = []raised{
	{"cowsql", "kill9-under-load", "segments", `^(open-\d+|\d{16}-\d{16})$`, little(0, 8), analyze.StateRemains},
	{"cowsql", "kill9-under-load", "metadata", `^metadata[12]$`, little(0, 8), analyze.StepsRemain},
	{"cowsql", "varied-sql-workload", "descriptions of snapshots", `^snapshot-.*\.meta$`, little(0, 8), analyze.StateRemains},
	{"cowsql", "varied-sql-workload", "snapshots", `^snapshot-[\d-]+$`, little(0, 8), analyze.PositionRemains},
	{"galera", "clean-stop-one-by-one", "the redo log", `^ib_logfile0$`, redo, analyze.StepsRemain},
	{"galera", "clean-stop-one-by-one", "the saved state", `^grastate\.dat$`, nextState, analyze.StepsRemain},
	{"galera", "tassta-f-all-stopped", "the redo log", `^ib_logfile0$`, redo, analyze.StepsRemain},
	{"galera", "all-killed-under-load", "the redo log", `^ib_logfile0$`, redo, analyze.StepsRemain},
	{"galera", "all-killed-under-load", "the saved state", `^grastate\.dat$`, nextState, analyze.RankRemains},
	{"galera", "donor-killed-while-paused", "the redo log", `^ib_logfile0$`, redo, analyze.StateRemains},
	{"galera", "split-brain-two-bootstraps-same-uuid", "the saved state", `^grastate\.dat$`, nextState, analyze.PositionRemains},
	{"manticore", "clean-stop-staggered", "the list of logs", `^binlog\.meta$`, nextLog, analyze.StepsRemain},
	{"manticore", "clean-stop-staggered", "tables", `^t1\.meta$`, nextTable, analyze.StepsRemain},
	{"manticore", "clean-stop-staggered", "the saved state", `^grastate\.dat$`, nextState, analyze.StepsRemain},
	{"manticore", "all-killed-one-behind", "the list of logs", `^binlog\.meta$`, nextLog, analyze.StateRemains},
	{"manticore", "all-killed-one-behind", "the transaction log", `^binlog\.\d+$`, nextLog, analyze.StateRemains},
	{"manticore", "all-killed-one-behind", "tables", `^t1\.meta$`, nextTable, analyze.StepsRemain},
	{"manticore", "all-killed-one-behind", "shared memory", `^mcrpl_`, little(4, 4), analyze.RankRemains},
	{"cases/manticore", "bulk-import-before-a-power-cut", "disk chunks", `\.sph$`, member("index_format_version", "75"), analyze.StepsRemain},
	{"cases/manticore", "bulk-import-before-a-power-cut", "the transaction log", `^binlog\.`, nextLog, analyze.StateRemains},
	{"wesql", "single-node-default-config-kill9", "the redo log", `^#ib_redo\d+$`, redo, analyze.StepsRemain},
	{"wesql", "single-node-default-config-kill9", "the consensus log", `^master-bin\.\d+$`, binaryLog, analyze.StateRemains},
	{"wesql", "kubeblocks-volumes-log-beside-data", "the consensus log", `^mysql-bin\.\d+$`, binaryLog, analyze.StateRemains},
	{"wesql", "kubeblocks-volumes-log-beside-data", "tables", `^\d+\.sst$`, extents, analyze.StepsRemain},
	{"wesql", "split-brain-forced-single", "the redo log", `^#ib_redo\d+$`, redo, analyze.PositionRemains},
	{"wesql", "split-brain-forced-single", "the consensus log", `^master-bin\.\d+$`, binaryLog, analyze.StateRemains},
	{"wesql", "split-brain-forced-single", "tables", `^\d+\.sst$`, extents, analyze.PositionRemains},
}

// on returns the nodes with the number raised, and the names of those files.
func (r raised) on(t *testing.T, nodes analyzetest.Nodes) (analyzetest.Nodes, []string) {
	t.Helper()
	out, pattern := analyzetest.Nodes{}, regexp.MustCompile(r.file)
	var written []string
	for node, dir := range nodes {
		files := fstest.MapFS{}
		require.NoError(t, fs.WalkDir(dir, ".", func(name string, e fs.DirEntry, err error) error {
			if err != nil || !pattern.MatchString(e.Name()) {
				return err
			}
			b, err := fs.ReadFile(dir, name)
			if b = r.raise(b); b != nil {
				files[name] = &fstest.MapFile{Data: b}
				written = append(written, e.Name())
			}
			return err
		}))
		out[node] = replacedFiles{dir, files}
	}
	require.NotEmpty(t, written, "no file has the number")
	return out, written
}

// replacedFiles gives some files another content of the same size.
type replacedFiles struct {
	fs.FS
	files fstest.MapFS
}

func (r replacedFiles) Open(name string) (fs.File, error) {
	if r.files[name] != nil {
		return r.files.Open(name)
	}
	return r.FS.Open(name)
}

// TestNewerReleases: the release that wrote a file reads it. Whoever does not know its format may not call it
// damaged, give up what it holds, let a node begin that is behind, write into it, or promise anything.
func TestNewerReleases(t *testing.T) {
	fixtures.FullTier(t)
	for _, r := range nextReleases {
		t.Run(r.family+", "+r.of+", "+r.what, func(t *testing.T) {
			t.Parallel()
			nodes, _ := analyzetest.Case(t, r.family, r.of)
			before := nodes.Run(t, systems.All(), analyze.Options{})[0]
			newer, written := r.on(t, nodes)
			c := newer.Run(t, systems.All(), analyze.Options{})[0]
			a := answer.Answer(&c, nil, "", false)

			assertNoMoreConfident(t, before, c)
			assert.False(t, a.Loses.Known, a.Loses.Text)
			assert.NotEqual(t, analyze.Restore, a.Kind, a.Headline)
			assert.Zero(t, a.Loses.Entries, a.Headline)
			assert.True(t, slices.ContainsFunc(written, func(name string) bool { return strings.Contains(c.Plans[0].Unproven, name) }), c.Plans[0].Unproven)
			for _, x := range append(a.Now, a.Then...) {
				for _, file := range x.Spec.Object.Files {
					assert.NotContains(t, written, path.Base(file), x.Run)
				}
			}

			assert.Equal(t, r.remains >= analyze.RankRemains, c.Verdict.Decided)
			assert.Equal(t, r.remains == analyze.StepsRemain, c.Verdict.Decided && c.Plans[0].ID == before.Plans[0].ID, c.Plans[0].ID)
			assert.Empty(t, c.Plans[0].Steps)
			for i, n := range c.Nodes {
				if r.remains >= analyze.PositionRemains && before.Nodes[i].Position.Bound != analyze.None {
					assert.NotEqual(t, analyze.None, n.Position.Bound, n.Name)
				}
			}
		})
	}
}

func assertNoMoreConfident(t *testing.T, before, after analyze.Cluster) {
	t.Helper()
	assert.Contains(t, append([]string{""}, before.Verdict.MostRecent...), after.Verdict.Recommended)
	for i, n := range after.Nodes {
		old := before.Nodes[i]
		assert.Contains(t, []analyze.Outcome{old.Start.Outcome, analyze.Unknown}, n.Start.Outcome, n.Name)
		assert.Contains(t, []string{old.Start.Error, ""}, n.Start.Error, n.Name)
		assert.LessOrEqual(t, n.Position.Index, old.Position.Index, n.Name)
		if n.Position.Bound == analyze.Exact {
			assert.Equal(t, old.Position, n.Position, n.Name)
		}
	}
}

func TestNewerCacheKeepsTheRanking(t *testing.T) {
	for _, name := range []string{"all-killed-under-load", "clean-stop-one-by-one"} {
		nodes, _ := analyzetest.Case(t, "galera", name)
		newer, _ := raised{file: `^galera\.cache$`, raise: text("Version: 2", "Version: 3")}.on(t, nodes)
		c := newer.Run(t, systems.All(), analyze.Options{})[0]

		assert.True(t, c.Verdict.Decided, name)
		assertNoMoreConfident(t, nodes.Run(t, systems.All(), analyze.Options{})[0], c)
	}
}

// The stopped node may be ahead, so its files must outlast the plan.
func TestNodeWithNewerFilesJoinsAQuorum(t *testing.T) {
	for _, r := range []raised{
		{family: "cowsql", of: "kill9-under-load", file: `^(open-\d+|\d{16}-\d{16})$`, raise: little(0, 8)},
		{family: "galera", of: "all-killed-under-load", file: `^ib_logfile0$`, raise: redo},
		{family: "manticore", of: "all-killed-one-behind", file: `^binlog\.`, raise: nextLog},
		{family: "wesql", of: "kubeblocks-volumes-log-beside-data", file: `^mysql-bin\.\d+$`, raise: binaryLog},
	} {
		nodes, _ := analyzetest.Case(t, r.family, r.of)
		newer, _ := r.on(t, nodes)
		names := slices.Sorted(maps.Keys(nodes))
		running, stopped := names[:2], names[2]
		c := newer.Run(t, systems.All(), analyze.Options{Running: running})[0]
		p := c.Plans[0]

		assert.Contains(t, running, p.Base, r.family)
		assert.NotEmpty(t, p.Unproven, r.family)
		assert.Equal(t, c.Units.Seqnos, p.FateOf(stopped).IsReplaced(), "%s: only a state transfer needs the files set aside", r.family)
		assert.True(t, slices.ContainsFunc(p.Commands, func(x analyze.Command) bool { return x.On(stopped) }), r.family)
		for _, x := range p.Commands {
			assert.False(t, (x.Changes || x.Server() == analyze.Stops) && slices.ContainsFunc(running, x.On), x.Run)
		}
	}
}

func TestNewerManticoreTableWithOtherFiles(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "manticore", "clean-stop-staggered")
	newer, _ := raised{file: `^t1\.meta$`, raise: nextTable}.on(t, nodes)

	otherLayout, _ := raised{file: `^t1\.ram$`, raise: func(b []byte) []byte { return bytes.Repeat([]byte{0xff}, len(b)) }}.on(t, newer)
	assert.Equal(t, "continue-from-n2", otherLayout.Run(t, systems.All(), analyze.Options{})[0].Plans[0].ID)

	// An SST from the newest node would spread the loss of its documents.
	files := newer.Load(t)
	delete(files["n2"], "var/lib/manticore/t1/t1.ram")
	assert.Equal(t, "newer-lastwrite", analyzetest.Memory(files).Run(t, systems.All(), analyze.Options{})[0].Plans[0].ID)
}

func TestRunningManticoreWithNewerLogsKeepsItsPlan(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "manticore", "all-killed-one-behind")
	newer, _ := raised{file: `^binlog\.(meta|\d+)$`, raise: nextLog}.on(t, nodes)
	all := analyze.Options{Running: []string{"n1", "n2", "n3"}}

	assert.Equal(t, nodes.Run(t, systems.All(), all)[0].Plans[0].ID, newer.Run(t, systems.All(), all)[0].Plans[0].ID)
}
