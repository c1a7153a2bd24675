package powercut

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

// incus is a cluster of three voters. Raft syncs every entry, so there are no settings to draw.
type incus struct {
	*trial
	daemons *clusters.Incus
}

func newIncus(tr *trial) family {
	c := &incus{trial: tr, daemons: clusters.NewIncus()}
	tr.cluster = c.daemons.Cluster
	return c
}

func (c *incus) files() []string           { return []string{c.daemons.DatabaseDir()} }
func (c *incus) unit() string              { return "incus" }
func (c *incus) memberName(h *host) string { return h.Address + ":8443" }
func (c *incus) startsInTurn() bool        { return false }
func (c *incus) drawSettings() bool        { return true }
func (c *incus) tidy(hosts []*host) {
	for _, h := range hosts {
		c.run(h, "cd "+c.daemons.DatabaseDir()+" && rm -rf *.before-recovery* *.recovery-staged global/*.before-recovery*")
	}
}

func (c *incus) damages() []string {
	cd := "cd " + c.daemons.DatabaseDir() + "/global && "
	const segments = "{ ls -d 0* 2>/dev/null || echo metadata1; }" // a member that has joined need not have a closed one
	return []string{cd + "truncate -s -100 $(" + segments + " | tail -n 1)", cd + "truncate -s 5 metadata1", cd + "rm $(" + segments + " | head -n 1)"}
}

// measurePosition has no answer: a daemon prints none. A wrong winner shows as a missing write.
func (c *incus) measurePosition(*host) (int64, bool) { return 0, false }

// form fills the log of every other cluster, so that its first snapshot, at entry 1,024, falls among the outages.
func (c *incus) form() {
	require.NoError(c, c.cluster.Up(c.ctx, clusterSize))
	c.hosts = c.cluster.Hosts()
	if !c.oneIn(2) || *hasMistakes {
		return
	}
	for i := range 700 {
		request := map[string]string{"database": "global", "query": fmt.Sprintf("UPDATE profiles SET description = '%d' WHERE name = 'default'", i)}
		require.NoError(c, testhost.Retry(c.ctx, time.Minute, func(ctx context.Context) error { // the database is locked while a daemon writes
			return c.daemons.Request(ctx, c.hosts[0], http.MethodPost, "/internal/sql", request, nil)
		}))
	}
}

func (c *incus) kinds() []outageKind {
	return append(c.commonKinds(),
		outageKind{name: "a member returns", run: c.memberReturns, isFinal: true},
		outageKind{name: "a majority returns and forks", run: c.majorityReturns, isFinal: true})
}

func (c *incus) write(ctx context.Context, h *host) error {
	for ; ; pause(ctx, 2*writeInterval) {
		if err := c.daemons.CreateProfile(ctx, h); err != nil {
			return err
		}
	}
}

// awaitService waits until each member accepts a write. It asks no daemon that the plan has not started: that would start it.
func (c *incus) awaitService(hosts []*host) error {
	return testhost.Each(hosts, func(h *host) error {
		if !c.daemons.IsStarted(h) {
			return fmt.Errorf("the daemon of %s is not started", h.Name)
		}
		return testhost.Retry(c.ctx, serviceTimeout, func(ctx context.Context) error { return c.daemons.CreateProfile(ctx, h) })
	})
}

// read gets its answer from the leader that the host follows, so a difference means two leaders.
func (c *incus) read(h *host) (ids []string, tables map[string]string, err error) {
	ids, err = c.daemons.Profiles(c.ctx, h)
	slices.Sort(ids)
	return ids, map[string]string{"profiles": fmt.Sprintf("%d rows, %.6x", len(ids), sha256.Sum256(fmt.Append(nil, ids)))}, err
}

func (c *incus) hasOriginal(h *host) bool {
	found, _ := filepath.Glob(h.Path(c.daemons.DatabaseDir() + "/*.before-recovery*"))
	return len(found) > 0
}

// memberReturns recovers the cluster without one member. Its host boots when the others serve again.
func (c *incus) memberReturns() {
	absent, present := c.divide(1)
	_, newer := c.recoverWithout(absent, present)
	c.powerOn(absent...)
	c.recover(truth{present: c.hosts, sides: []side{{present, newer}}})
}

// majorityReturns recovers the cluster from one member. The other two return where they cannot reach it, elect a leader and
// accept writes. That must not be called healthy. All hosts then lose power again.
func (c *incus) majorityReturns() {
	absent, present := c.divide(2)
	older, newer := c.recoverWithout(absent, present)
	c.boot(absent...)
	require.NoError(c, c.cluster.Partition(c.ctx, absent...))
	c.notef("%v start again", names(absent))
	for _, h := range absent {
		c.run(h, "systemctl start --no-block incus.service")
	}
	older = append(older, c.writesDuring(func() { c.startLoad(absent)() })...)
	live := c.analyze(c.collect(c.hosts)).Answer
	if live.Kind == analyze.Fine || oracle.FormOf(live.Loses) == oracle.NothingLost {
		c.violatef("a good verdict on two leaders", "%s (%s)", live.Headline, live.Loses.Text)
	}
	c.cut(c.hosts...)
	c.recoverAll(truth{sides: []side{{present, newer}, {absent, older}}})
}
