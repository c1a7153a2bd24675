//go:build trials

package raft

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	servers = flag.Int("servers", 0, "number of single servers with a past, with consecutive seeds")
	isMet   = flag.Bool("met", false, "with -servers: the daemon has been started on a damaged segment")
)

// A past is a single server, with the instances that the real daemon listed for each of its intact sources.
type past struct {
	*site
	sources map[string][]string

	hasLostOpenSegments bool // nothing may be left of the last run
}

// TestSingleServer damages a server, makes one wrong attempt to repair it, and then follows the answer.
func TestSingleServer(t *testing.T) {
	runSites(t, *servers, func(uint64) int { return 1 }, func(s *site) {
		p := &past{site: s, sources: map[string][]string{}}
		p.live()
		if *isMet {
			p.meetDamage()
		} else {
			p.damage()
			p.attemptRepair()
		}
		p.recoverServer()
	})
}

func (p *past) draw(what string, options ...string) string {
	option := pick(p.random, options...)
	p.notef("%s: %s", what, option)
	p.totals[what+": "+option]++
	return option
}

func (p *past) stopCleanly() {
	p.sources["db.bin"] = p.served(p.first)
	p.run(stopUnits)
}

func (p *past) live() {
	patchedAt := p.random.IntN(3) // 2 means never
	for run := range 2 {
		p.work()
		p.stopCleanly()
		if run == patchedAt { // the daemon makes global.bak before it runs a patch
			p.run("echo 'DELETE FROM warnings;' > " + databaseDir + "/patch.global.sql")
			p.sources["global.bak"] = slices.Clone(p.instances)
			p.totals["with global.bak"]++
		}
		p.run(startAndWait)
	}
	p.work()
	if p.draw("db.bin", "fresh", "old") == "fresh" {
		p.stopCleanly()
	} else {
		p.run(killDaemon)
	}
	p.sources["log"] = p.instances
}

func (p *past) segments() []string {
	files, err := filepath.Glob(p.first.Path(p.cluster.DatabaseDir() + "/global/0*-0*"))
	require.NoError(p, err)
	return files
}

func (p *past) damage() {
	segments := p.segments()
	victim := segments[len(segments)-1-p.random.IntN(min(3, len(segments)-1))]
	switch p.draw("damage", "none", "lost segment", "truncated segment") {
	case "none":
		return
	case "lost segment":
		require.NoError(p, os.Remove(victim))
	default:
		require.NoError(p, os.Truncate(victim, 5000))
	}
	delete(p.sources, "log")
}

func (p *past) attemptRepair() {
	const inDatabase = "cd " + databaseDir + " && "
	attempt := p.draw("attempt", "moved directory", "fresh start", "fresh database directory", "deleted segments",
		"deleted segments after a copy", "deleted segments after a copy, and a start")
	switch attempt {
	case "moved directory":
		p.run(inDatabase + "mv global global.old")
	case "fresh start":
		p.run(inDatabase+"mv global global.broken", startAndWait, stopUnits)
	case "fresh database directory":
		p.run("cd /var/lib/incus && mv database database.broken", startAndWait, stopUnits)
	default:
		if attempt == "deleted segments" {
			delete(p.sources, "log")
			p.hasLostOpenSegments = true
		} else {
			p.run("cd /var/lib/incus && cp -a database database.bak")
		}
		segments := p.segments()
		for _, file := range segments[len(segments)-pick(p.random, 0, 1, 2, len(segments)):] {
			require.NoError(p, os.Remove(file))
		}
		p.run(inDatabase + "rm -f global/open-*")
		if strings.HasSuffix(attempt, "a start") { // it fails if a gap is left
			p.run("systemctl reset-failed; systemctl start --no-block incus.service; incus admin waitready --timeout=15 || true")
			p.run(killDaemon)
		}
	}
}

func missingInstances(c analyze.Cluster, plan string) []string {
	return lists.First(c.ObjectLosses, func(l analyze.ObjectLoss) bool {
		return l.Plan == plan && l.Effect == analyze.ObjectDisappears && l.Kind == "instance"
	}).Names
}

func (p *past) recoverServer() {
	p.archive("server1.tar")
	c := p.answer("server1.tar")
	require.Len(p, c.Nodes, 1)
	if c.Answer.Kind == analyze.Choose {
		p.totals["answers with a choice"]++
		c = p.answer("server1.tar", "--plan", c.Answer.Choices[0].Plan)
	}
	require.NotEmpty(p, c.Plans, "db.bin is always a source")
	p.carryOut(c, "")
	served := p.served(p.first)
	for name, instances := range p.sources {
		assert.Subset(p, served, instances, "the instances of %s", name)
	}
	best := lists.First(c.Sources, func(s analyze.DataSource) bool { return s.Note == "best" })
	assert.Contains(p, best.Holds, analyze.ObjectCount{Kind: "instance", Count: len(served)}, "the announced number")
	missing := clusters.Missing(p.instances, served)
	named := missingInstances(c, c.Plans[0].ID)
	assert.Subset(p, missing, named, "the instances that were announced as missing")
	if strings.HasPrefix(c.Answer.Loses.Text, "nothing") && len(missing) > 0 {
		assert.True(p, p.hasLostOpenSegments, "the answer says %q", c.Answer.Loses.Text)
		assert.Contains(p, c.Answer.Loses.Text, analyze.NoOpenSegmentDeleted, "the condition that does not hold")
		p.totals["deleted open segments that only the condition covered"]++
	}
	for _, loss := range c.Plans[0].Loses {
		assert.NotContains(p, loss.Text, "only global.bak has", "the daemon continued from that copy")
	}
	p.totals["instances served"] += len(served)
	p.totals["instances missing"] += len(missing)
	p.totals["instances missing, and named"] += len(named)
	p.notef("%d of %d instances; named as missing: %v", len(served), len(p.instances), named)

	require.NoError(p, p.cluster.CreateProfile(p.Context(), p.first))
	p.run(stopUnits, startAndWait)
	assert.Equal(p, served, p.served(p.first), "after a write and a restart")

	p.run(pick(p.random, stopUnits, killDaemon))
	p.archive("recovered.tar")
	after := p.answer("recovered.tar")
	assert.Empty(p, errorFindings([]analyze.Cluster{after}), "the recovered server is healthy")
	if c.Answer.Loses.Kind == analyze.LosesNothing {
		assert.NotEqual(p, analyze.LosesData, after.Answer.Loses.Kind, "a recovery without a loss leaves none")
	}
}
