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
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

const startLine = "starting daemon version '29.2.2' ..."

var allRunning = analyze.Options{Running: []string{"n1", "n2", "n3"}}

// inNewHistory is one of two running nodes whose history began at a TID, and has no write set.
func inNewHistory(number, tid int, log string) fstest.MapFS {
	files := posts(number, tid, func(n *node) {
		n.clusters[0] = cluster{name: "posts", uuid: uuidB, seqno: -1, memory: 1, tables: []string{"t1"}, members: []int{1, 2}}
		n.tables["t1"] = table{tid: tid, flushed: tid}
	})
	files[memory].Data[len(files[memory].Data)-108] = 0 // the seqno
	if log != "" {
		files["var/log/manticore/searchd.log"] = file(log + loggedOn(22, "accepting connections"))
	}
	return files
}

// closedAt is a node whose start has failed after a clean stop.
func closedAt(seqno, tid int) fstest.MapFS {
	files := stoppedAt(3, 2, seqno, tid)
	files["var/log/manticore/searchd.log"] = file(loggedOn(20, startLine) +
		loggedOn(20, "WARNING: remote version check failed: cluster 'posts', failed to fetch donor user from any node") + loggedOn(20, "accepting connections"))
	return files
}

func TestNewHistoryAfterACleanStop(t *testing.T) {
	start := loggedOn(22, startLine)
	joined := func(seqno int) string { return start + movedBack(seqno, uuidA, uuidB) }

	for name, c := range map[string]struct {
		tid                   int
		founderLog, joinerLog string
		old                   fstest.MapFS
		plan                  string // "" for a decision
		isPlain               bool
	}{
		"it began on older tables":       {20, start, joined(36), closedAt(36, 35), "continue-from-n3", true},
		"on equal tables":                {35, start, joined(36), closedAt(36, 35), "join-n1", true},
		"on newer tables":                {40, start, joined(39), closedAt(36, 35), "join-n1", true},
		"the joiner had the newest":      {35, start, joined(39), closedAt(36, 35), "join-n1", false},
		"it forgot its position":         {35, start, start + sstRequest(zero, uuidB), closedAt(36, 35), "join-n1", false},
		"no log shows what it had":       {35, "", "", closedAt(36, 35), "join-n1", false},
		"the founder has run in between": {20, loggedOn(21, startLine) + start, joined(36), closedAt(36, 35), "", false},
		"it was never in the older one":  {35, start, joined(3), closedAt(3, 23), "", false},
	} {
		t.Run(name, func(t *testing.T) {
			got := run(t, three(inNewHistory(1, c.tid, c.founderLog), inNewHistory(2, c.tid, c.joinerLog), c.old), allRunning)[0]
			require.Equal(t, c.plan != "", got.Verdict.Decided, got.Verdict.Reason)
			if c.plan == "" {
				return
			}

			p := got.Plans[0]
			assert.Equal(t, c.plan, p.ID)
			assert.Empty(t, p.Loses)
			assert.Equal(t, c.isPlain, p.Provided+p.Unproven == "", p.Provided+p.Unproven)
		})
	}
}

func TestNewHistoryWithATableThatWasRebuiltMeanwhile(t *testing.T) {
	for epoch, isDecided := range map[int]bool{1: true, 4: false} {
		joiner := inNewHistory(2, 5, loggedOn(22, startLine)+movedBack(43, uuidA, uuidB))
		v := run(t, three(inNewHistory(1, 5, ""), joiner, stoppedAt(3, epoch, 36, 35)), allRunning)[0].Verdict
		assert.Equal(t, isDecided, v.Decided)
		assert.NotContains(t, v.MostRecent, "n3")
	}
}

func TestServingNodesAreResetOnlyWithoutNewWrites(t *testing.T) {
	c := run(t, three(inNewHistory(1, 20, ""), inNewHistory(2, 20, ""), closedAt(36, 35)), allRunning)[0]
	p := c.Plans[0]
	for _, name := range []string{"n1", "n2"} {
		at := slices.IndexFunc(p.Commands, func(x analyze.Command) bool { return x.On(name) && strings.Contains(x.Run, zero) })
		assert.Regexp(t, `grep [^&]*seqno:[^&\d]*0`, p.Commands[at].Run)
	}
	assert.NotEmpty(t, answer.NoScriptFor(&c, &p), "it would refuse the stop")
	assert.Equal(t, uint64(15), countedLoss(c.Plans[1]), "to keep the serving side")
}

func TestNodeWhosePeersBeganANewHistoryDoesNotServe(t *testing.T) {
	c := run(t, three(inNewHistory(1, 30, ""), inNewHistory(2, 30, ""), inView(3, 30, 3, 1, 2)), allRunning)[0]
	assert.Equal(t, nodestate.DoesNotServe, c.Nodes[2].Observed.Service())
	assert.Equal(t, "n3", nodesWith(c.Plans[0], analyze.Stops))
}

func TestResetAfterAnOverwriteEndsItsWarning(t *testing.T) {
	for day, isDoubted := range map[int]bool{21: true, 23: false} {
		reset := restartedAs(1, uuidB, "")
		reset[fmt.Sprint(data, "/galera.cache.before-recovery-", time.Date(2026, time.November, day, 0, 0, 0, 0, time.UTC).Unix())] = file("x")
		assertOverwriteDoubted(t, isDoubted, one(t, three(reset, restartedAs(2, uuidB, ""), restartedAs(3, uuidB, sstRequest(uuidA, uuidB)))))
	}
}

func TestRecreationContinuesOnTheMostAdvancedNode(t *testing.T) {
	unlisted := func(number, tid int) fstest.MapFS {
		return posts(number, tid, func(n *node) { clean(n); n.clusters[0].gone = true })
	}
	p := run(t, three(unlisted(1, 9), unlisted(2, 30), unlisted(3, 9)), allRunning)[0].Plans[0]
	require.Equal(t, "recreate", p.ID)
	assert.Equal(t, "n2", p.Commands[0].Node)
	assert.NotEmpty(t, p.Unproven)
}
