package manticore_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestOrderOfStarts: a report warns of nodes that are just started where rows
// or the cluster would be lost by it, and does not where nothing would.
func TestOrderOfStarts(t *testing.T) {
	alone := func(n *node) {
		clean(n)
		n.clusters[0].nodes, n.clusters[0].alone, n.clusters[0].safe = []string{address(1)}, true, 1
	}
	beginner := func(n *node) { n.clusters[0].nodes, n.clusters[0].safe = []string{""}, 1 }
	asksFirst := func(n *node) { n.clusters[0].nodes = []string{address(1)} }
	for name, tt := range map[string]struct {
		hosts  map[string]fstest.MapFS
		server string
		says   string // of the warning, "" without one
		never  string // why the others must not be started first
	}{
		"one is behind": {
			hosts: three(posts(1, 30, nil), posts(2, 30, nil), posts(3, 12, nil)),
			says:  "If the second node is n3, all nodes lose 18 transactions.", never: "before n1 is up: the node could bootstrap itself, and cluster \"posts\" would lose up to 18 transactions",
		},
		"stopped one after the other": {
			hosts: three(posts(1, 9, clean), posts(2, 30, clean), posts(3, 14, clean)),
			says:  "If the second node is n1, all nodes lose 21 transactions.", never: "before n2 is up: the node could bootstrap itself, and cluster \"posts\" would lose up to 21 transactions",
		},
		"all are equal":      {hosts: three(posts(1, 9, nil), posts(2, 9, nil), posts(3, 9, nil)), says: "A joining node loses", never: "a new cluster UUID"},
		"an older server":    {hosts: three(posts(1, 30, nil), posts(2, 30, nil), posts(3, 12, nil)), server: "28.3.1"},
		"what a plan leaves": {hosts: three(posts(1, 30, beginner), posts(2, 30, asksFirst), posts(3, 12, asksFirst))},
		"one node":           {hosts: map[string]fstest.MapFS{"n1": posts(1, 30, nil)}},
		"the last member":    {hosts: map[string]fstest.MapFS{"n1": posts(1, 30, alone)}},
		"all others left it": {hosts: three(posts(1, 30, alone), posts(2, 9, left), posts(3, 9, left))},
	} {
		t.Run(name, func(t *testing.T) {
			c := run(t, tt.hosts, analyze.Options{Server: tt.server})[0]
			i := slices.IndexFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWM046" })
			require.NotEmpty(t, c.Plans)
			if tt.says == "" {
				assert.Negative(t, i)
				assert.Empty(t, c.Plans[0].Never)
				return
			}
			require.GreaterOrEqual(t, i, 0)
			assert.Contains(t, c.Findings[i].Detail, tt.says)
			require.NotEmpty(t, c.Plans[0].Never)
			assert.Contains(t, c.Plans[0].Never[0].Why, tt.never)
			assert.Contains(t, c.Plans[0].Title, "Stop all nodes, bootstrap cluster ")
			assert.Equal(t, "systemctl mask --now manticore", c.Plans[0].Commands[0].Run)
		})
	}
}

// TestNoPlanMakesTwoClusters carries out every plan of every case: all members are
// kept from starting first, one node begins each cluster, and the others cannot
// begin another one, in whatever order they are started.
func TestNoPlanMakesTwoClusters(t *testing.T) {
	cases := fixtures.Cases("manticore")
	if len(cases) == 0 {
		t.Skip("no manticore cases: neither in fixtures nor in $LASTWRITE_TEST_DATA/corpus")
	}
	for _, name := range cases {
		nodes, _ := analyzetest.Case(t, "manticore", name)
		for _, c := range run(t, nodes.Load(t), analyze.Options{}) {
			for _, p := range c.Plans {
				if len(p.Commands) == 0 || p.Kind == analyze.Begin { // that of a neighbour, or nothing has to be changed
					continue
				}
				members := map[string]bool{}
				files := analyzetest.CarryOut(t, p, nodes)
				for _, x := range run(t, files, analyze.Options{}) {
					var begin []string
					for _, n := range x.Nodes {
						members[n.Name] = true
						if n.Start.Error == "" {
							begin = append(begin, n.Name)
						}
					}
					assert.Len(t, begin, 1, "%s, %s: %s", name, p.Title, x.Name)
					assert.False(t, slices.ContainsFunc(x.Findings, func(f analyze.Finding) bool { return f.ID == "LWM046" }), "%s, %s", name, p.Title)
				}
				assert.Regexp(t, `^(systemctl mask --now manticore$|.*whenScaled.* && kubectl scale sts \S+ --replicas=0 )`, p.Commands[0].Run, name)
				assert.ElementsMatch(t, slices.Collect(maps.Keys(members)), strings.Split(p.Commands[0].Node, ", "), name)
			}
		}
	}
}

// TestWritesAfterAPlainStart: a new history that began on old tables goes on
// counting their transactions. A higher TID does not make it the newest.
func TestWritesAfterAPlainStart(t *testing.T) {
	for written, newest := range map[string][]string{"0": {"n1"}, "3": nil, "12": nil} {
		in := real(t, "plain-starts-after-clean-stop")
		for _, name := range []string{"n2", "n3"} {
			tid := map[string]string{"0": "12", "3": "15", "12": "24"}[written]
			replaced(t, in[name], header, `"tid":12`, `"tid":`+tid)
			replaced(t, in[name], state, "seqno:   0", "seqno:   "+written)
		}
		c := one(t, in)
		assert.Equal(t, newest, c.Verdict.MostRecent, "%s write sets later: %s", written, c.Verdict.Reason)
		if len(newest) > 0 {
			continue
		}
		require.Len(t, c.Plans, 2, "n2 and n3 are equal")
		assert.Equal(t, analyze.Choose, answer.Answer(&c, nil, "", false).Kind)
		for _, p := range c.Plans {
			for _, l := range p.Loses {
				if p.Base == "n1" {
					assert.Equal(t, "transactions 13 to "+map[string]string{"3": "15", "12": "24"}[written]+" of table t1", l.Text)
				} else {
					assert.Equal(t, analyze.Loss{Node: "n1", Entries: 7, Text: "transactions 13 to 19 of table t1"}, l)
				}
			}
		}
	}
}

// TestCrashedAfterPlainStarts: a node that was overwritten with older data is no
// equal choice, also where a crash left no seqno. What was written after that is.
func TestCrashedAfterPlainStarts(t *testing.T) {
	crash := func(in map[string]fstest.MapFS, nodes ...string) {
		for _, name := range nodes {
			replaced(t, in[name], state, "seqno:   "+map[bool]string{true: "20", false: "0"}[name == "n1"], "seqno:   -1")
		}
	}
	for _, crashed := range [][]string{{"n2"}, {"n3"}, {"n2", "n3"}, {"n1", "n2", "n3"}} {
		in := real(t, "plain-starts-after-clean-stop")
		crash(in, crashed...)
		c := one(t, in)
		assert.Equal(t, []string{"n1"}, c.Verdict.MostRecent, "%s: %s", crashed, c.Verdict.Reason)
	}

	in := real(t, "plain-starts-after-clean-stop")
	crash(in, "n2", "n3")
	written := real(t, "split-brain-after-boot")["n1"][data+"/galera.cache"] // 4 write sets of a new history
	in["n3"][data+"/galera.cache"] = written
	replaced(t, in["n3"], data+"/galera.cache", "f13710fe-fa3a-11f1-bbe9-a36a46e8fab3", "622ac03f-fa39-11f1-828f-fac7c06147b3")
	for _, name := range []string{"n2", "n3"} {
		replaced(t, in[name], header, `"tid":12`, `"tid":16`)
	}
	c := one(t, in)
	assert.False(t, c.Verdict.Decided, c.Verdict.Reason)
	for _, p := range c.Plans {
		assert.NotEmpty(t, p.Loses, p.Title)
	}
}

// TestEverybodyWasOverwritten: nobody holds the old history any more, and what
// its last cache has is still counted by its own numbers.
func TestEverybodyWasOverwritten(t *testing.T) {
	in := real(t, "plain-starts-after-clean-stop")
	delete(in, "n1")
	clusters := run(t, in, analyze.Options{Lost: []string{"127.0.0.1:27062"}})
	assert.Equal(t, []string{"n2", "n3"}, clusters[0].Verdict.MostRecent)
	analyzetest.AssertFindings(t, clusters,
		want{ID: "LWM046"}, want{ID: "LWM047", Node: "n2", Says: "write sets 14 to 25 (12 transactions)"})
	assert.EqualValues(t, 12, clusters[0].Plans[0].Loses[0].Entries)
}

// TestLastOfANewHistory: safe_to_bootstrap: 1 does not make a node the newest
// whose history began after an accident.
func TestLastOfANewHistory(t *testing.T) {
	for name, nodes := range map[string][]string{"plain-starts-after-clean-stop": {"n3"}, "split-brain-after-boot": {"n1", "n3"}} {
		in := real(t, name)
		given := map[string]fstest.MapFS{}
		for _, n := range nodes {
			given[n] = in[n]
		}
		c := one(t, given)
		assert.True(t, c.Verdict.Provisional, name)
	}
}

// TestLocalWritesBeforeTheCluster: a table that counted transactions before it was
// added to the cluster does not look like a new history on old tables.
func TestLocalWritesBeforeTheCluster(t *testing.T) {
	in := real(t, "clean-stop-staggered")
	delete(in, "n3") // it was the first to stop
	for name, tid := range map[string]string{"n1": "19", "n2": "24"} {
		replaced(t, in[name], header, `"tid":`+tid, `"tid":1`+tid)
	}
	c := one(t, in)
	assert.Equal(t, []string{"n2"}, c.Verdict.MostRecent)
	assert.Equal(t, []string{"127.0.0.1:27162"}, c.Verdict.Missing)
	assert.False(t, c.Verdict.Provisional, "n2 was the last to stop")
}

// TestTimeline: the logs tell how the newest node was overwritten.
func TestTimeline(t *testing.T) {
	c := one(t, real(t, "plain-starts-after-clean-stop"))
	var told []string
	for _, m := range c.Timeline {
		if strings.HasPrefix(m.Time, "2026-12-17") {
			told = append(told, m.Node+" "+m.Text)
		}
	}
	assert.Equal(t, []string{
		"n1 starts", "n1 finds no other node and does not " +
			"join the cluster", "n3 starts", "n2 starts", "n2 is overwritten with data that may be older", "n2 requests an SST",
		"n1 was shut down", "n2 was shut down", "n3 was shut down",
	}, told)
}

// TestAddressesOfContainers: Docker gives them in the order of the starts, so a
// node that joins asks by name, or everybody.
func TestAddressesOfContainers(t *testing.T) {
	for name, want := range map[string][]string{
		"manticore-%d:9312": {"manticore-2:9312"},
		"172.18.0.%d:9312":  {"172.18.0.1:9312", "172.18.0.2:9312", "172.18.0.3:9312"},
	} {
		var list []string
		for n := 1; n <= 3; n++ {
			list = append(list, fmt.Sprintf(name, n))
		}
		in := map[string]fstest.MapFS{}
		for n := 1; n <= 3; n++ {
			in[fmt.Sprintf("manticore-%d", n)] = movedLog(posts(n, 10+boolean(n == 2), func(x *node) { x.clusters[0].nodes = list }), "binlog")
		}
		c := run(t, in, analyze.Options{Host: "docker"})[0]
		require.Equal(t, "manticore-2", c.Plans[0].Base)
		files := analyzetest.CarryOut(t, c.Plans[0], analyzetest.Memory(in))
		var written struct {
			Clusters map[string]struct{ Nodes []string }
		}
		require.NoError(t, json.Unmarshal(files["manticore-3"][data+"/manticore.json"].Data, &written))
		assert.Equal(t, want, written.Clusters["posts"].Nodes)
		told := slices.ContainsFunc(c.Plans[0].Commands, func(x analyze.Command) bool { return strings.Contains(x.Why, "Two that start together") })
		assert.Equal(t, len(want) > 1, told)
	}
}
