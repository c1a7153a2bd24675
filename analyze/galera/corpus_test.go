package galera

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/fixtures"
)

// An overlay is a directory with some files replaced, and others gone.
type overlay struct {
	fs.FS
	over fstest.MapFS
	gone func(name string) bool
}

func (o overlay) Open(name string) (fs.File, error) {
	if _, ok := o.over[name]; ok {
		return o.over.Open(name)
	}
	if o.gone != nil && o.gone(name) {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	f, err := o.FS.Open(name)
	if err != nil {
		return o.over.Open(name)
	}
	return f, nil
}

// ReadDir merges both listings.
func (o overlay) ReadDir(name string) ([]fs.DirEntry, error) {
	list, err := fs.ReadDir(o.FS, name)
	out := slices.DeleteFunc(list, func(e fs.DirEntry) bool {
		p := path.Join(name, e.Name())
		_, replaced := o.over[p]
		return replaced || o.gone != nil && o.gone(p)
	})
	more, err2 := fs.ReadDir(o.over, name)
	for _, e := range more {
		if !slices.ContainsFunc(out, func(x fs.DirEntry) bool { return x.Name() == e.Name() }) {
			out = append(out, e)
		}
	}
	slices.SortFunc(out, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	if err != nil && err2 != nil {
		return nil, err
	}
	return out, nil
}

// judgedAs is the one cluster that nodes are.
func judgedAs(t *testing.T, nodes analyzetest.Nodes, o analyze.Options) analyze.Cluster {
	t.Helper()
	clusters := nodes.Run(t, []analyze.System{System{}}, o)
	require.Len(t, clusters, 1)
	return clusters[0]
}

// A truth is what the real servers said about a case.
type truth struct {
	MostRecent []string             `json:"most_recent"`
	Common     uint64               `json:"common_seqno_before_split"`
	Nodes      map[string]nodeTruth `json:"nodes"`
	Restart    []struct {
		Bootstrapped string `json:"bootstrapped"`
		Joiners      map[string]struct {
			Transfer string `json:"transfer"`
		} `json:"joiners"`
	} `json:"restart"`
}

type nodeTruth struct {
	Recover *struct {
		RC       int     `json:"rc"`
		Position *string `json:"position"`
	} `json:"wsrep_recover"`
	Starts     *bool    `json:"starts"`
	StartError string   `json:"start_error"`
	Bootstraps *bool    `json:"bootstraps_as_found"`
	Refusal    string   `json:"bootstrap_refusal"`
	Cache      []uint64 `json:"gcache_range_by_provider"`
	AsIs       *struct {
		UUID          string `json:"cluster_state_uuid"`
		LastCommitted int64  `json:"last_committed"`
	} `json:"bootstrap_as_is"`
}

// damaged are the cases in which damage hides the answer.
var damaged = []string{"damaged-checkpoints-and-system-tablespace", "damaged-redo-and-undo-files"}

// TestCorpus holds the analysis of every case against what the real servers
// said about it, carries every plan out, and looks for the findings that the
// case is for.
func TestCorpus(t *testing.T) {
	cases := fixtures.Cases("galera")
	if len(cases) == 0 {
		t.Skip("no galera cases: neither in fixtures nor in $LASTWRITE_TEST_DATA/corpus")
	}
	for _, name := range fixtures.Sample(cases, 7) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, measured := analyzetest.Case(t, "galera", name)
			tr := new(truth)
			require.NoError(t, json.Unmarshal(measured, tr))
			c := judgedAs(t, nodes, analyze.Options{})
			if !slices.Contains(damaged, name) {
				assert.ElementsMatch(t, tr.MostRecent, c.Verdict.MostRecent)
				assert.Equal(t, len(tr.MostRecent) > 0, c.Verdict.Decided)
				assert.Equal(t, c.Verdict.Decided, slices.Contains(tr.MostRecent, c.Verdict.Recommended))
			}
			for _, n := range c.Nodes {
				assertNode(t, n, tr.Nodes[n.Name])
			}
			assertSplit(t, c, tr)
			assertTransfers(t, c, tr)
			for _, s := range corpusSightings()[name] {
				assertExpected(t, c, s)
			}
			for _, p := range c.Plans {
				t.Run(p.ID, func(t *testing.T) { assertPlan(t, nodes, p) })
			}
		})
	}
}

// assertTransfers compares with real restarts of the whole cluster.
func assertTransfers(t *testing.T, c analyze.Cluster, tr *truth) {
	t.Helper()
	for _, r := range tr.Restart {
		for joiner, j := range r.Joiners {
			facts := nodeOf(t, c, joiner).Facts.(*state.Facts)
			assert.Equal(t, strings.ToLower(j.Transfer), facts.JoinsBy[r.Bootstrapped], "%s joins %s", joiner, r.Bootstrapped)
		}
	}
}

func nodeOf(t *testing.T, c analyze.Cluster, name string) *analyze.Node {
	t.Helper()
	i := slices.IndexFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == name })
	require.GreaterOrEqual(t, i, 0, name)
	return c.Nodes[i]
}

func assertNode(t *testing.T, n *analyze.Node, tr nodeTruth) {
	t.Helper()
	facts := n.Facts.(*state.Facts)
	if tr.Recover != nil && tr.Recover.RC == 0 && tr.Recover.Position != nil {
		want, _, _ := strings.Cut(*tr.Recover.Position, ",")
		got, _, _ := strings.Cut(facts.RecoveredPosition, ",")
		assert.Equal(t, want, got, n.Name)
	}
	if len(tr.Cache) == 2 && assert.NotNil(t, facts.Gcache, n.Name) {
		assert.Equal(t, tr.Cache, []uint64{facts.Gcache.First, facts.Gcache.Last}, n.Name)
	}
	if tr.Bootstraps != nil {
		assert.Equal(t, *tr.Bootstraps, n.Start.Outcome == analyze.Clean || n.Start.Outcome == analyze.Discards, n.Name)
		if strings.Contains(tr.Refusal, "It may not be safe") {
			assert.Equal(t, strings.TrimPrefix(tr.Refusal, "[ERROR] "), n.Start.Error, n.Name)
		}
	}
	if tr.Starts != nil && !*tr.Starts {
		var said []string
		for _, o := range n.Start.Others {
			said = append(said, "[ERROR] "+o.Error)
		}
		assert.Contains(t, append(said, "[ERROR] "+n.Start.Error), tr.StartError, n.Name)
	}
	if tr.AsIs != nil && tr.AsIs.UUID != "" && facts.Grastate != nil {
		same := tr.AsIs.UUID == facts.Grastate.UUID
		assert.Equal(t, same, !slices.ContainsFunc([]string{"never-joined", "incomplete", "state-file-lost", "killed-in-schema-change"}, func(c string) bool { return c == facts.Condition }), n.Name)
	}
}

// assertSplit checks the seqno from which histories differ.
func assertSplit(t *testing.T, c analyze.Cluster, tr *truth) {
	t.Helper()
	if tr.Common == 0 {
		return
	}
	i := slices.IndexFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG015" })
	require.GreaterOrEqual(t, i, 0)
	assert.Contains(t, c.Findings[i].Detail, fmt.Sprintf("up to seqno %d and differ", tr.Common))
}

// assertPlan carries a plan out over the inputs and analyses the result.
func assertPlan(t *testing.T, nodes analyzetest.Nodes, p analyze.Plan) {
	t.Helper()
	require.NotEmpty(t, p.Commands)
	if len(p.Promise) == 0 {
		assert.Empty(t, p.Steps)
		return
	}
	copies := analyzetest.Nodes{}
	for node, dir := range nodes {
		kept := map[string]bool{}
		over := fstest.MapFS{}
		for _, s := range p.Steps {
			switch {
			case s.Node != node:
			case s.Op == analyze.Copy:
				require.Equal(t, []analyze.Part{{Node: node, File: s.File, Length: -1}}, s.Parts)
				kept[s.File] = true
			case s.Op == analyze.Write:
				over[s.File] = &fstest.MapFile{Data: s.Parts[0].Data, Mode: 0o660}
			}
		}
		if len(over) == 0 {
			continue
		}
		copies[node] = overlay{dir, over, func(name string) bool {
			info, err := fs.Stat(dir, name)
			return err == nil && !info.IsDir() && !kept[name]
		}}
	}
	require.Len(t, copies, len(p.Promise))
	c := judgedAs(t, copies, analyze.Options{})
	able := 0
	for _, promise := range p.Promise {
		n := nodeOf(t, c, promise.Node)
		assert.True(t, promise.Kept(n.Position), "%s: %+v", n.Name, n.Position)
		assert.Equal(t, promise.Error, n.Start.Error, n.Name)
		assert.Empty(t, n.Start.Others, n.Name)
		facts := n.Facts.(*state.Facts)
		if promise.Error == "" {
			able++
			assert.Equal(t, p.Base, n.Name)
		} else {
			assert.Equal(t, "ist", facts.JoinsBy[p.Base], n.Name)
		}
		startsTogether := func(c analyze.Command) bool { return c.On(n.Name) && !c.Later && c.Server() == analyze.Starts }
		assert.Equal(t, slices.ContainsFunc(p.Commands, startsTogether), facts.Gvwstate != nil, "%s keeps its view only for a joint start", n.Name)
	}
	assert.Equal(t, 1, able, "one node may be bootstrapped")
}
