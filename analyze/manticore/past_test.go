package manticore_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/manticore"
)

func assertPlain(t *testing.T, p analyze.Plan) {
	t.Helper()
	assert.Empty(t, p.Loses, p.Title)
	assert.Empty(t, p.Unproven, p.Title)
}

// stoppedAt is a cleanly stopped node whose seqno does not follow from its TID.
func stoppedAt(number, epoch, seqno, tid int) fstest.MapFS {
	return posts(number, tid, func(n *node) { n.clusters[0].epoch, n.clusters[0].seqno, n.clusters[0].memory = epoch, seqno, 0 })
}

func TestTIDsCompareOnlyWithinOneLifeOfATable(t *testing.T) {
	rebuilt := one(t, three(stoppedAt(1, 4, 78, 15), stoppedAt(2, 4, 78, 15), stoppedAt(3, 2, 61, 60)))
	assert.Equal(t, []string{"n1", "n2"}, rebuilt.Verdict.MostRecent)
	assertPlain(t, rebuilt.Plans[0])

	for name, stale := range map[string]fstest.MapFS{
		"one ALTER CLUSTER replaces no table": stoppedAt(3, 3, 61, 60),
		"the earlier epoch has more seqnos":   stoppedAt(3, 2, 91, 90),
	} {
		assert.False(t, one(t, three(stoppedAt(1, 4, 78, 15), stoppedAt(2, 4, 78, 15), stale)).Verdict.Decided, name)
	}
}

func TestBinlogOfAReplacedTableIsNeitherALeadNorAFork(t *testing.T) {
	receiver := func(number int) fstest.MapFS {
		m := posts(number, 2, nil)
		old := logOf("t1", table{tid: 6, content: func(tid int) string { return fmt.Sprint("old row ", tid) }})
		declaration := len(logOf("t1", table{}))
		log := m[data+"/binlog/binlog.0000"]
		log.Data = append(old, log.Data[declaration:]...)
		return m
	}

	c := one(t, three(receiver(1), posts(2, 2, nil), receiver(3)))
	require.Equal(t, "n2", c.Verdict.Recommended)
	p := c.Plans[0]
	assertPlain(t, p)
	assert.Equal(t, analyze.FateReset, p.FateOf("n1"))
	assert.True(t, slices.ContainsFunc(p.Steps, func(s analyze.Step) bool {
		return s.Node == "n1" && s.Op == analyze.LeaveOut && s.File == data+"/binlog/binlog.0000"
	}))
}

func TestDistributedTableIsNoMissingTable(t *testing.T) {
	member := func(number int, definition string) fstest.MapFS {
		m := posts(number, 9, func(n *node) { clean(n); n.clusters[0].tables = []string{"t1", "all"} })
		registry := m[data+"/manticore.json"]
		registry.Data = []byte(strings.Replace(string(registry.Data), `"indexes":{`, `"indexes":{`+definition, 1))
		return m
	}
	const defined = `"all":{"type":"distributed","locals":["t1"]},`

	c := one(t, three(member(1, defined), member(2, defined), member(3, defined)))
	assert.False(t, hasFinding(c, "LWM017"))
	assertPlain(t, c.Plans[0])
	assert.True(t, hasFinding(one(t, three(member(1, defined), member(2, defined), member(3, ""))), "LWM017"))
}

// standaloneWithChunks is stoppedWithChunks without a cluster. Its disk chunk has two dead rows.
func standaloneWithChunks() fstest.MapFS {
	m := stoppedWithChunks(1, 30)
	delete(m, data+"/grastate.dat")
	m[data+"/manticore.json"] = file(`{"clusters":{},"indexes":{"t1":{"type":"rt","path":"t1"}}}`)
	return m
}

func TestRecountIsADoubtOnlyIfDeletionsDoNotExplainIt(t *testing.T) {
	for name, c := range map[string]struct {
		before, commits      int
		wasMerged, isDoubted bool
	}{
		"dead rows explain it":         {30, 2, false, false},
		"more are missing":             {31, 2, false, true},
		"a flush left commits":         {30, 5, false, false},
		"a merge hid nothing":          {30, 2, true, false},
		"a merge may have hidden some": {30, 5, true, true},
	} {
		m := standaloneWithChunks()
		m["var/log/manticore/searchd.log"] = file(fmt.Sprintf(`[Sun] [1] starting daemon version '29.2.2' ...
[Sun] [1] WARNING: Detected wrong count of indexed documents: %d in meta vs 28 actually
[Sun] [1] binlog: replaying log /var/lib/manticore/binlog/binlog.0000
[Sun] [1] binlog: table t1: recovered from tid 20 to tid 22
[Sun] [1] binlog: replay stats: %d commits, 1 tables
[Sun] [1] shutdown complete
`, c.before, c.commits))
		if c.wasMerged {
			m = replaceInTree(m, "t1.0.", "t1.2.", `"chunk_names":[0]`, `"chunk_names":[2]`)
		}
		assert.Equal(t, c.isDoubted, one(t, map[string]fstest.MapFS{"n1": m}).Plans[0].Unproven != "", name)
	}
}

func TestRecountOfATableThatWasCreatedAnewIsSettled(t *testing.T) {
	m := standaloneWithChunks()
	m["var/log/manticore/searchd.log"] = file(`[Sun] [1] starting daemon version '29.2.2' ...
[Sun] [1] WARNING: Detected wrong count of indexed documents: 90 in meta vs 80 actually
[Sun] [1] binlog: table t1: recovered from tid 95 to tid 97
[Sun] [1] binlog: replay stats: 2 commits, 1 tables
[Sun] [1] shutdown complete
`)
	assertPlain(t, one(t, map[string]fstest.MapFS{"n1": m}).Plans[0])
}

// replaceInTree replaces pairs of texts in the names and in the content of files.
func replaceInTree(m fstest.MapFS, pairs ...string) fstest.MapFS {
	replacer := strings.NewReplacer(pairs...)
	out := fstest.MapFS{}
	for name, f := range m {
		out[replacer.Replace(name)] = file(replacer.Replace(string(f.Data)))
	}
	return out
}

func TestUnlistedChunkIsReportedIfTheTableCannotHaveItsDocuments(t *testing.T) {
	for documents, isReported := range map[int]bool{0: true, 20: false} {
		m := replaceInTree(standaloneWithChunks(), `"chunk_names":[0]`, `"chunk_names":[]`, `"total_documents":30`, fmt.Sprint(`"total_documents":`, documents))
		m[t1+".ram"].Data = ramChunk(documents)
		c := one(t, map[string]fstest.MapFS{"n1": m})
		assert.Equal(t, isReported, hasFinding(c, "LWM062"))
		assert.Equal(t, isReported, len(c.Plans[0].Loses) > 0)
	}
}

// collected judges hosts as a collection sees them. replies has the status and the size that each running server answers.
func collected(t *testing.T, hosts map[string]fstest.MapFS, booted time.Time, replies ...string) analyze.Plan {
	nodes := plantest.Read(t, manticore.System{}, analyzetest.Memory(hosts), analyze.Options{}).Nodes
	for i, answer := range replies {
		status, size, _ := strings.Cut(answer, " ")
		reply := &nodestate.Reply{Values: map[string]string{"cluster_posts_status": status, "cluster_posts_size": size}}
		reply.State = map[string]nodestate.State{"primary": nodestate.Serving, "non-primary": nodestate.NoQuorum}[status]
		nodes[i].Running = true
		nodes[i].Observed = analyze.Observation{Running: true, Opened: true, Facts: &nodestate.Facts{Storage: analyzetest.EmptyDisk(), Reply: reply, Booted: booted}}
	}
	clusters, err := manticore.System{}.Judge(t.Context(), nodes, analyze.Options{})
	require.NoError(t, err)
	return clusters[0].Plans[0]
}

func TestRepliesDecideWhoHasQuorum(t *testing.T) {
	for name, c := range map[string]struct {
		replies      []string
		plan, starts string
		isFine       bool
	}{
		"all are Primary":      {[]string{"primary 3", "primary 3", "primary 3"}, "join-n1", "", true},
		"none is":              {[]string{"non-primary 1", "non-primary 1", "non-primary 1"}, "force-primary-n1", "", false},
		"the first is cut off": {[]string{"non-primary 1", "primary 2", "primary 2"}, "join-n2", "", false},
		"one has not joined":   {[]string{"primary 2", "primary 2", "recovery-required 0"}, "join-n1", "n3", false},
	} {
		p := collected(t, three(inView(1, 30, 1, 2, 3), inView(2, 30, 1, 2, 3), inView(3, 30, 1, 2, 3)), time.Time{}, c.replies...)
		assert.Equal(t, c.plan, p.ID, name)
		assert.Equal(t, c.starts, nodesWith(p, analyze.Starts), name)
		assert.Equal(t, c.isFine, p.Kind == analyze.Fine, name)
	}
}

func TestEarlierCrashIsARiskOnlyUntilItIsSettled(t *testing.T) {
	created := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	const log = `[Wed Oct 21 10:00:00.000 2026] [1] starting daemon version '29.2.2' ...
[Thu Dec  3 10:00:00.000 2026] [1] starting daemon version '29.2.2' ...
[Thu Dec  3 10:00:00.000 2026] [1] binlog: replaying log /var/lib/manticore/binlog/binlog.0000
`
	transfer := "[Thu Dec  3 10:00:01.000 2026] [1] WARNING: Failed to prepare for incremental state transfer\n"
	hasRisk := func(booted time.Time, third fstest.MapFS, replies ...string) bool {
		hosts := three(inView(1, 30, 1, 2, 3), inView(2, 30, 1, 2, 3), third)
		for _, m := range hosts {
			m["var/log/manticore/searchd.log"] = file(log + transfer)
		}
		hosts["n1"]["var/log/manticore/searchd.log"] = file(log)
		return collected(t, hosts, booted, replies...).Basis.Condition() != ""
	}

	// The state UUID is from November.
	all := []string{"primary 3", "primary 3", "primary 3"}
	assert.True(t, hasRisk(created.AddDate(0, -1, 0), inView(3, 30, 1, 2, 3), all...), "a new history followed the boot")
	assert.False(t, hasRisk(created.AddDate(0, -2, 0), inView(3, 30, 1, 2, 3), all...), "the host kept its power")
	assert.False(t, hasRisk(created, inView(3, 30, 1, 2, 3), all...), "the history has survived the boot")
	assert.False(t, hasRisk(created.AddDate(0, -1, 0), posts(3, 30, clean), "primary 2", "primary 2"), "a member was stopped since")
	transfer = ""
	assert.False(t, hasRisk(time.Time{}, inView(3, 30, 1, 2, 3), all...), "the members joined without an SST")
}

func TestLeftoverIsADoubtUnlessItIsAnAncestor(t *testing.T) {
	withoutMemory := func(tid int, content func(int) string) fstest.MapFS {
		return posts(1, tid, func(n *node) {
			n.clusters[0].memory, n.clusters[0].nodes = 0, []string{address(1)}
			n.tables["t1"] = table{tid: tid, content: content}
		})
	}
	for name, c := range map[string]struct {
		leftover  fstest.MapFS
		isDoubted bool
	}{
		"ancestor": {withoutMemory(20, nil), false},
		"ahead":    {withoutMemory(40, nil), true},
		"forked":   {withoutMemory(20, func(tid int) string { return fmt.Sprint("other ", tid) }), true},
	} {
		host := withoutMemory(30, nil)
		for file, content := range c.leftover {
			if below, isData := strings.CutPrefix(file, data+"/"); isData {
				host[data+analyze.Aside+"/"+below] = content
			}
		}
		p := one(t, map[string]fstest.MapFS{"n1": host}).Plans[0]
		assert.Equal(t, c.isDoubted, strings.Contains(p.Provided, analyze.Aside), name)
	}
}

func TestASyncedMemberThatWasCollectedEarlierIsNotBehind(t *testing.T) {
	for offset, isLevel := range map[int64]bool{-2: true, +2: false} {
		hosts := three(inView(1, 30, 1, 2, 3), inView(2, 30, 1, 2, 3), inView(3, 20, 1, 2, 3))
		nodes := plantest.Read(t, manticore.System{}, analyzetest.Memory(hosts), analyze.Options{}).Nodes
		reply := &nodestate.Reply{State: nodestate.Serving, Values: map[string]string{
			"cluster_posts_status": "primary", "cluster_posts_size": "3", "cluster_posts_node_state": "synced",
		}}
		for i, second := range []int64{0, 0, offset} {
			nodes[i].Running = true
			nodes[i].Observed = analyze.Observation{Running: true, Opened: true, Facts: &nodestate.Facts{Reply: reply, Time: time.Unix(1e9+second, 0)}}
		}

		clusters, err := manticore.System{}.Judge(t.Context(), nodes, analyze.Options{})
		require.NoError(t, err)
		assert.Equal(t, isLevel, strings.HasPrefix(clusters[0].Nodes[2].Lacks, "synced"), offset)
	}
}

func TestAServerNeedsAQuorumInEachOfItsClusters(t *testing.T) {
	for status, failures := range map[string]int{"primary": 0, "non-primary": 1, "recovery-required": 1} {
		values := map[string]string{"cluster_posts_status": "primary", "cluster_users_status": status}
		facts := &nodestate.Facts{Storage: analyzetest.EmptyDisk(), Reply: &nodestate.Reply{State: nodestate.ManticoreState(values), Values: values}}
		n := &analyze.Node{Name: "n1", System: "manticore", Observed: analyze.Observation{Running: true, Opened: true, Facts: facts}}
		assert.Len(t, analyze.HealthEvidence(n)[0].Check().Fixable(), failures, status)
	}
}
