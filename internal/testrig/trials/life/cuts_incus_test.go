//go:build trials

package life

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

// cutIncus is a cluster of three voters. Raft syncs every entry, so there are no settings to draw.
type cutIncus struct {
	*cutLife
	daemons *clusters.Incus
}

func newCutIncus(l *cutLife) cutFamily { return &cutIncus{l, l.family.(*incus).daemons} }

func (c *cutIncus) files() []string           { return []string{c.daemons.DatabaseDir()} }
func (c *cutIncus) unit() string              { return "incus" }
func (c *cutIncus) memberName(h *host) string { return h.Address + ":8443" }
func (c *cutIncus) startsInTurn() bool        { return false }
func (c *cutIncus) drawSettings() bool        { return true }
func (c *cutIncus) tidy(hosts []*host) {
	for _, h := range hosts {
		c.on(h, "cd "+c.daemons.DatabaseDir()+" && rm -rf *.before-recovery* *.recovery-staged global/*.before-recovery*")
	}
}

func (c *cutIncus) damages() []string {
	cd := "cd " + c.daemons.DatabaseDir() + "/global && "
	const segments = "{ ls -d 0* 2>/dev/null || echo metadata1; }" // a member that has joined need not have a closed one
	return []string{cd + "truncate -s -100 $(" + segments + " | tail -n 1)", cd + "truncate -s 5 metadata1", cd + "rm $(" + segments + " | head -n 1)"}
}

// measurePosition has no answer: a daemon prints none. A wrong winner shows as a missing write.
func (c *cutIncus) measurePosition(*host) (int64, bool) { return 0, false }

// form fills the log of every other cluster, so that its first snapshot, at entry 1,024, falls among the outages.
func (c *cutIncus) form() {
	c.family.form()
	if c.oneIn(2) && !*hasMistakes {
		require.NoError(c, c.daemons.LengthenLog(c.ctx, c.members[0], 700))
	}
}

func (c *cutIncus) kinds() []outageKind {
	return append(c.commonKinds(),
		outageKind{name: "a member returns", run: c.memberReturns, isFinal: true},
		outageKind{name: "a majority returns and forks", run: c.majorityReturns, isFinal: true})
}

// awaitService waits until each member accepts a write. It asks no daemon that the plan has not started: that would start it.
func (c *cutIncus) awaitService(hosts []*host) error {
	return testhost.Each(hosts, func(h *host) error {
		if !c.daemons.IsStarted(h) {
			return fmt.Errorf("the daemon of %s is not started", h.Name)
		}
		return testhost.Retry(c.ctx, serviceTimeout, func(ctx context.Context) error { return c.daemons.CreateProfile(ctx, h) })
	})
}

// read gets its answer from the leader that the host follows, so a difference means two leaders.
func (c *cutIncus) read(h *host) (ids []string, tables map[string]string, err error) {
	ids, err = c.daemons.Profiles(c.ctx, h)
	slices.Sort(ids)
	return ids, map[string]string{"profiles": fmt.Sprintf("%d rows, %.6x", len(ids), sha256.Sum256(fmt.Append(nil, ids)))}, err
}

func (c *cutIncus) hasOriginal(h *host) bool {
	found, _ := filepath.Glob(h.Path(c.daemons.DatabaseDir() + "/*.before-recovery*"))
	return len(found) > 0
}

// memberReturns recovers the cluster without one member. Its host boots when the others serve again.
func (c *cutIncus) memberReturns() {
	absent, present := c.divide(1)
	_, newer := c.recoverWithout(absent, present)
	c.powerOn(absent...)
	c.recover(truth{present: c.members, sides: []side{{present, newer}}})
}

// majorityReturns recovers the cluster from one member. The other two return where they cannot reach it, elect a leader and
// accept writes. That must not be called healthy. All hosts then lose power again.
func (c *cutIncus) majorityReturns() {
	absent, present := c.divide(2)
	older, newer := c.recoverWithout(absent, present)
	c.bootAfterCut(absent...)
	require.NoError(c, c.cluster.Partition(c.ctx, absent...))
	c.notef("%v start again", names(absent))
	for _, h := range absent {
		c.on(h, "systemctl start --no-block incus.service")
	}
	older = append(older, c.writesDuring(func() { c.startCutLoad(absent)() })...)
	live := c.analyze(c.gather(c.members)).Answer
	if live.Kind == analyze.Fine || oracle.FormOf(live.Loses) == oracle.NothingLost {
		c.violatef("a good verdict on two leaders", "%s (%s)", live.Headline, live.Loses.Text)
	}
	c.cut(c.members...)
	c.recoverAll(truth{sides: []side{{present, newer}, {absent, older}}})
}
