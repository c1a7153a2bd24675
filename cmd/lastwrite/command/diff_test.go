package command_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// A diffAnswer is what tests look at of diff's JSON.
type diffAnswer struct {
	Schema    string
	System    string
	Identical bool
	Sections  []struct {
		Title     string
		History   string
		Identical bool
		Equal     uint64
		Different uint64
		First     uint64     `json:"first_difference"`
		OnlyA     []diffOnly `json:"only_a"`
		OnlyB     []diffOnly `json:"only_b"`
		Facts     []diffFact
	}
	Facts []diffFact
}

type diffOnly struct {
	First, Last uint64
	Why         string
	Holds       []struct {
		Noun string
		N    uint64
	}
}

type diffFact struct{ Key, Value string }

// lines has one line for each section and each fact that compares the nodes.
func (d *diffAnswer) lines() (out []string) {
	for _, s := range d.Sections {
		line := fmt.Sprintf("%s: %s %d=%d", s.Title, s.History, s.Equal, s.Different)
		if s.Identical {
			line += " identical"
		}
		if s.First > 0 {
			line += fmt.Sprint(" from ", s.First)
		}
		for i, side := range [][]diffOnly{s.OnlyA, s.OnlyB} {
			for _, o := range side {
				line += fmt.Sprintf(" %s:%s", "ab"[i:i+1], o.Why)
				if o.First > 0 {
					line += fmt.Sprintf(" %d-%d", o.First, o.Last)
				}
				for _, h := range o.Holds {
					if h.Noun != "byte" {
						line += fmt.Sprintf(" %d %s", h.N, h.Noun)
					}
				}
			}
		}
		out = append(out, line)
	}
	for _, f := range d.Facts {
		out = append(out, f.Key+"="+f.Value)
	}
	return out
}

func TestDiff(t *testing.T) {
	fixtures.FullTier(t)
	for _, tt := range fixtures.Sample([]struct {
		name, a, b string
		status     int
		want       string // one line for each section and fact
	}{
		{"cowsql/clean-stop", "n1", "n3", 0, `
			Logs: same 68=0 identical
			Databases at entry 68:  0=0 identical`},
		{"cowsql/replicas-diverged-silently", "n1", "n2", 1, `
			Logs: diverged 112=1 from 68
			Databases at entry 113:  0=0
			Table audit of database demo at entry 113:  0=0 a:rows 1 row`},
		{"cowsql/split-brain-two-recoveries", "n1", "n2", 1, `
			Logs: forked 66=7 from 67 a:forked 67-73 6 transaction 1 configuration b:forked 67-73 6 transaction 1 configuration
			Databases at entry 66:  0=0 identical
			Databases at entry 73:  0=0
			Table kv of database demo at entry 73:  0=0 a:rows 6 row b:rows 6 row`},
		{"cowsql/term-conflict-highest-index-loses", "n1", "n2", 1, `
			Logs: forked 75=4 from 76 a:forked 76-84 1 transaction 8 barrier b:forked 76-79 3 transaction 1 barrier
			Databases at entry 75:  0=0 identical
			Databases at entry 84 of n1 and 79 of n2:  0=0
			Table kv of database demo at entry 84 of n1 and 79 of n2:  0=0 b:rows 3 row
			Table u of database t00 at entry 84 of n1 and 79 of n2:  0=0 a:rows 1 row`},
		{"cowsql/lagging-node-stale", "n2", "n1", 1, `
			Logs: same 76=0 b:behind 77-196 120 transaction
			Databases at entry 76:  0=0 identical
			Databases at entry 76 of n2 and 196 of n1:  0=0
			Table kv of database demo at entry 76 of n2 and 196 of n1:  0=0 b:rows 120 row`},
		{"cowsql/closed-segment-gap-no-snapshot", "n2", "n3", 1, `
			Logs: same 113=0 b:missing 42-77 35 transaction 1 barrier
			Databases at entry 41:  0=0 identical
			Databases at entry 41 of n2 and 149 of n3:  0=0
			Table kv of database demo at entry 41 of n2 and 149 of n3:  0=0 b:rows 105 row`},
		{"cowsql/closed-segment-gap-past-snapshot", "n1", "n3", 1, `
			Logs: same 55=0 identical a:compacted 242-281
			Databases at entry 280:  0=0 identical
			Databases at entry 336 of n1 and 280 of n3:  0=0
			Table kv of database demo at entry 336 of n1 and 280 of n3:  0=0 a:rows 56 row`},
		{"cowsql/dqlite-cluster-lz4-snapshot", "n1", "n2", 0, `
			Logs: same 85=0 identical a:compacted 121-121
			Databases at entry 206:  0=0 identical`},
		{"cowsql/foreign-cluster-directory", "n1", "n3", 1, `
			Logs: none 0=0`},
		{"cowsql/first-closed-segment-lost-open-left", "n1", "n2", 1, `
			Logs: none 0=75 from 1`},
		{"cowsql/five-nodes-voter-standby-spare", "n5", "n1", 1, `
			Logs: unknown 0=0 b:behind 1-79 71 transaction 8 configuration
			Databases: unknown 0=0`},
		{"galera/all-killed-under-load", "node1", "node2", 0, `
			Write-set caches: same 947=0 identical
			a_joins_b=ist
			b_joins_a=ist`},
		{"galera/clean-stop-one-by-one", "node1", "node3", 1, `
			Write-set caches: same 671=0 b:committed 673-674 2 view change
			a_joins_b=ist
			b_joins_a=sst`},
		{"galera/minority-pc-bootstrap", "node1", "node2", 1, `
			Write-set caches: same 427=0 a:committed 430-691 261 transaction 1 view change
			a_joins_b=sst
			b_joins_a=ist`},
		{"galera/split-brain-two-bootstraps-same-uuid", "node1", "node2", 1, `
			Write-set caches: same 599=1 from 602 a:committed 602-892 290 transaction 1 view change b:committed 602-602 1 view change
			a_joins_b=sst
			b_joins_a=ist`},
		{"galera/split-brain-isolated-pc-bootstrap", "node1", "node3", 1, `
			Write-set caches: forked 276=292 from 620 a:committed 620-911 291 transaction 1 view change b:committed 620-1504 884 transaction 1 view change
			a_joins_b=ist
			b_joins_a=sst
			silent_ist=true`},
		{"galera/joiner-killed-during-sst", "node1", "node3", 1, `
			Write-set caches: none 0=0
			a_joins_b=none
			b_joins_a=sst`},
		{"manticore/all-killed-one-behind", "n1", "n2", 0, `
			Cluster posts f0f4bb30-e609-11f1-bec5-42e34c715013: same 36=0 identical
			Table t1: same 35=0 identical`},
		{"manticore/all-killed-one-behind", "n3", "n1", 1, `
			Cluster posts f0f4bb30-e609-11f1-bec5-42e34c715013: same 21=0 b:received 22-36
			Table t1: same 20=0 b:behind 21-35 15 transaction`},
		{"manticore/left-cluster-local-writes", "n1", "n3", 1, `
			Cluster posts eea7d657-e609-11f1-92b7-7fadfbc6c804: forked 11=0 a:received 12-15
			Table t1: forked 10=4 from 11 a:behind 11-14 4 transaction b:behind 11-19 9 transaction`},
		{"manticore/two-clusters-opposite-winners", "n1", "n3", 1, `
			Cluster alpha 108e197f-e60a-11f1-8544-5f3aff5327e8: none 0=0
			Cluster beta 11444926-e60a-11f1-8b52-5f7704277e87: none 0=0`},
		{"wesql/split-brain-forced-single", "node1", "node2", 1, `
			Consensus logs: forked 43=13 from 44 a:forked 44-79 35 transaction 1 no-op b:forked 44-56 12 transaction 1 no-op
			b_follows_a=unknown
			a_follows_b=unknown
			election=a`},
		{"wesql/split-brain-forced-single", "node1", "node3", 0, `
			Consensus logs: same 79=0 identical
			b_follows_a=nothing
			a_follows_b=nothing
			election=either`},
		{"wesql/missing-middle-log-file", "node2", "node3", 1, `
			Consensus logs: same 67=0 b:missing 44-64 21 transaction
			b_follows_a=nothing
			a_follows_b=nothing
			election=either`},
		{"wesql-synthetic/bit-rot-and-missing-file", "node1", "node3", 1, `
			Consensus logs: diverged 8=1 from 6 a:behind 10-11 2 transaction
			b_follows_a=appends
			a_follows_b=deletes
			election=a`},
		{"wesql-synthetic/data-node-lost", "logger1", "objectstore", 1, `
			Consensus logs: same 13=0 a:behind 14-18 5 transaction`},
	}, 10) {
		t.Run(tt.name+" "+tt.a+" "+tt.b, func(t *testing.T) {
			family, name, _ := strings.Cut(tt.name, "/")
			c := fixtures.Open(t, family, name)
			status, stdout, stderr := raftRun(t, []string{c.Dir}, "diff", c.Dir, "--node", tt.a, "--node", tt.b, "-o", "json")
			assert.Equal(t, tt.status, status, stderr)
			assert.Empty(t, stderr)
			var got diffAnswer
			require.NoError(t, json.Unmarshal([]byte(stdout), &got), stdout)
			assert.Equal(t, "lastwrite.diff/2", got.Schema)
			assert.Equal(t, strings.TrimSuffix(family, "-synthetic"), got.System)
			assert.Equal(t, tt.status == 0, got.Identical)
			assert.Empty(t, gocmp.Diff(strings.Split(strings.ReplaceAll(strings.TrimSpace(tt.want), "\t", ""), "\n"), got.lines()))
			assert.NotRegexp(t, `"(sections|facts|differences|only_[ab]|holds|more)": null`, stdout, "lists are never null")
			assert.NotContains(t, stdout, `"key": "row"`, "rows are shown on request only")

			_, text, _ := raftRun(t, nil, "diff", c.Dir, "--node", tt.a, "--node", tt.b)
			assertNarrow(t, text)
		})
	}
}

// assertNarrow fails if a line is too wide. Paths of the test are long.
func assertNarrow(t *testing.T, text string) {
	t.Helper()
	for line := range strings.Lines(text) {
		if line = strings.TrimSuffix(line, "\n"); !strings.Contains(line, os.TempDir()) {
			assert.LessOrEqual(t, len(line), 80, line)
		}
	}
}

func TestDiffNamesTheRowsThatAReplicaLacks(t *testing.T) {
	fixtures.FullTier(t)
	c := fixtures.Open(t, "cowsql", "replicas-diverged-silently")
	file := filepath.Join(t.TempDir(), "diff.json")
	status, stdout, stderr := raftRun(t, []string{c.Dir}, "diff", c.Dir, "--node", "n1", "--node", "n2", "--rows", "-o", "text", "-o", "json="+file)
	assert.Equal(t, 1, status, stderr)
	assert.Contains(t, stdout, "only on n1: id=1, note='paid invoice 4711'\n")
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	assert.Contains(t, string(data), "paid invoice 4711")

	status, stdout, _ = raftRun(t, nil, "diff", c.Dir, "--node", "n1", "--node", "n2")
	assert.Equal(t, 1, status)
	assert.NotContains(t, stdout, "invoice", "without --rows no content is shown")
}

// TestDiffShowsNoContent: of what differs kind, size, time and place are shown,
// and nothing that a client wrote.
// TestDamageIsToldWithEqualData: a directory that no server opens may still have
// the history and the databases of a sound one.
func TestDamageIsToldWithEqualData(t *testing.T) {
	fixtures.FullTier(t)
	nodes := fixtures.Open(t, "cowsql", "closed-segment-checksum-middle").Nodes
	const damage = "A closed segment in the middle of the log is damaged (LWC012)"
	status, out, _ := raftRun(t, nil, "diff", nodes[0].Path, nodes[1].Path)
	assert.Equal(t, 0, status)
	assert.Contains(t, out, "no difference")
	assert.Equal(t, 1, strings.Count(out, "\n  error: "+damage), "%s", out)
	_, out, _ = raftRun(t, nil, "extract", nodes[0].Path, "--out", filepath.Join(t.TempDir(), "out"))
	assert.Contains(t, out, damage)
	_, out, _ = raftRun(t, nil, "extract", nodes[1].Path, "--out", filepath.Join(t.TempDir(), "out"))
	assert.NotContains(t, out, "error")
}

func TestDiffShowsNoContent(t *testing.T) {
	c := fixtures.Open(t, "wesql", "split-brain-forced-single")
	status, stdout, stderr := raftRun(t, nil, "diff", c.Dir, "--node", "node1", "--node", "node2", "--limit", "0")
	assert.Equal(t, 1, status, stderr)
	assert.Contains(t, stdout, "master-bin.000001 at byte 16070\n")
	assert.NotContains(t, strings.ToUpper(stdout), "INSERT")
}

// TestDiffEscapesNames: names of clusters and tables come out of the files.
func TestDiffEscapesNames(t *testing.T) {
	c := fixtures.Open(t, "manticore", "all-killed-one-behind")
	a, b := c.Node(t, "n1").Path, c.Node(t, "n3").Path
	for _, dir := range []string{a, b} {
		require.NoError(t, filepath.WalkDir(dir, func(name string, _ os.DirEntry, err error) error {
			if filepath.Base(name) != "manticore.json" {
				return err
			}
			text, err := os.ReadFile(name)
			require.NoError(t, err)
			return os.WriteFile(name, []byte(strings.ReplaceAll(string(text), `"posts"`, `"po\u001b[2Jsts\u202e"`)), 0o600)
		}))
	}
	status, stdout, stderr := raftRun(t, nil, "diff", a, b)
	assert.Equal(t, 1, status, stderr)
	assert.NotContains(t, stdout, "\x1b")
	assert.NotContains(t, stdout, "\u202e")
	assert.Contains(t, stdout, `po\x1b[2Jsts\u202e`)
}

// TestDiffOfBundles: a bundle has the digests, and not the entries.
func TestDiffOfBundles(t *testing.T) {
	fixtures.FullTier(t)
	for _, tt := range []struct{ family, name, a, b, want string }{
		{"wesql", "split-brain-forced-single", "node1", "node2", "their content is not in the bundle\n"},
		{"cowsql", "lagging-node-stale", "n1", "n2", "The databases are not in the bundle."},
	} {
		c := fixtures.Open(t, tt.family, tt.name)
		file := filepath.Join(t.TempDir(), "ticket.tar.zst")
		status, _, stderr := raftRun(t, nil, "bundle", c.Dir, "-o", file)
		require.Zero(t, status, stderr)
		status, stdout, stderr := raftRun(t, nil, "diff", file, "--node", tt.a, "--node", tt.b)
		assert.Equal(t, 1, status, stderr)
		assert.Contains(t, strings.Join(strings.Fields(stdout), " "), strings.TrimSpace(tt.want))
	}
}

func TestDiffRefuses(t *testing.T) {
	c := fixtures.Open(t, "cowsql", "clean-stop")
	n1 := c.Node(t, "n1").Path
	galera := fixtures.Open(t, "galera", "tassta-c-all-down-unclean")
	node1, garbd := galera.Node(t, "node1").Path, galera.Node(t, "garbd").Path
	for _, tt := range []struct {
		name   string
		args   []string
		status int
		want   string
	}{
		{"one node", []string{n1}, 3, "diff compares two nodes"},
		{"several nodes", []string{n1, c.Dir}, 3, "choose one for each side with --node: "},
		{"no node", []string{n1, t.TempDir()}, 4, "no node was recognized"},
		{"markdown", []string{n1, n1, "-o", "markdown"}, 3, "the format must be one of text, json"},
		{"html", []string{n1, n1, "-o", "html"}, 3, "--output html: the format must be one of text, json"},
		{"limit", []string{n1, n1, "--limit", "-1"}, 3, "not be negative"},
		{"three paths", []string{n1, n1, n1}, 3, "diff compares two nodes"},
		{"arbitrator", []string{node1, garbd}, 3, "is an arbitrator: it has no data to compare"},
		{"families", []string{node1, n1}, 3, "they cannot be compared"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			status, stdout, stderr := raftRun(t, []string{c.Dir}, append([]string{"diff"}, tt.args...)...)
			assert.Equal(t, tt.status, status, stderr)
			assert.Contains(t, stderr, tt.want)
			assert.Empty(t, stdout)
		})
	}
}
