//go:build trials

package life

import (
	"flag"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

var (
	galeraOutages = flag.Int("galera", 0, "power cuts: number of outages of Galera clusters")
	incusOutages  = flag.Int("incus", 0, "power cuts: number of outages of Incus clusters")
	bootShare     = flag.Int("boot", 75, "power cuts: percentage of Galera's outages after which the units start at boot")
	copyShare     = flag.Int("copies", 33, "power cuts: percentage of Galera's outages that are analyzed from tar copies instead of a collection")
	healthChecks  = flag.Int("collections", 1, "power cuts: collections of each new Galera cluster under load, which must raise no alarm")
	hasMistakes   = flag.Bool("mistakes", false, "power cuts: kill the servers instead of cutting the power, and let the operator make one mistake in each recovery")
	budget        = flag.Duration("budget", 0, "power cuts: begin no outage after this time; 0 means no limit")
	memoryDir     = flag.String("images", "/dev/shm", "power cuts: directory for the disk images and the copies; a tmpfs is fastest")
)

// A series is a run that deals a number of outages to as many clusters as they need.
type series struct {
	*run
	began time.Time
}

// A quota is the work that is left for one family.
type quota struct {
	name     string
	total    int
	left     int
	nextSeed uint64
}

func TestPowerCuts(t *testing.T) {
	if *galeraOutages+*incusOutages == 0 {
		t.Skip("power cuts run only with -galera or -incus")
	}
	if missing := testhost.MissingForImages(); missing != "" {
		t.Skip("missing prerequisite: " + missing)
	}
	s := &series{newRun(t), time.Now()}
	if !*hasMistakes && !t.Run("the cut loses unsynced writes", s.checkCut) {
		return
	}
	quotas := []*quota{
		{name: "galera", total: *galeraOutages, left: *galeraOutages, nextSeed: *firstSeed},
		{name: "incus", total: *incusOutages, left: *incusOutages, nextSeed: *firstSeed},
	}
	var workers sync.WaitGroup
	for range *atOnce {
		workers.Go(func() {
			for s.runCluster(t, quotas) {
			}
		})
	}
	workers.Wait()

	for _, q := range quotas {
		require.GreaterOrEqual(t, 2*s.totals[q.name+": "+hostsWithLoss], s.totals[q.name+": "+hostsCut],
			"most cuts lost nothing: another program of this machine calls sync")
	}
}

// runCluster takes one cluster through its outages. It returns false if no work was left.
func (s *series) runCluster(t *testing.T, quotas []*quota) bool {
	q, seed, count := s.claim(quotas)
	if count == 0 {
		return false
	}
	begun := 0
	t.Run(fmt.Sprintf("%s/seed=%d", q.name, seed), func(t *testing.T) {
		l := newCutLife(t, s.run, q.name, seed, count)
		for _, kind := range l.drawKinds() {
			if !s.hasTime() {
				return
			}
			begun++
			if !l.runOutage(kind) {
				return
			}
		}
	})
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if begun > 0 { // otherwise a cluster that cannot be formed would be tried for ever
		q.left += count - begun
	}
	return true
}

// claim returns the family that is furthest from its total, with the seed and the number of outages for its next cluster.
func (s *series) claim(quotas []*quota) (q *quota, seed uint64, count int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, other := range quotas {
		if other.left > 0 && (q == nil || other.left*q.total > q.left*other.total) {
			q = other
		}
	}
	if q == nil || !s.hasTime() {
		return nil, 0, 0
	}
	count = min(q.left, *outages)
	q.left -= count
	q.nextSeed++
	return q, q.nextSeed - 1, count
}

func (s *series) hasTime() bool {
	return s.ctx.Err() == nil && (*budget == 0 || time.Since(s.began) < *budget)
}
