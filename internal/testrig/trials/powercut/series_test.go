package powercut

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

var (
	firstSeed     = flag.Uint64("seed", 1, "seed of the first cluster of each family; the next ones count up")
	galeraOutages = flag.Int("galera", 0, "number of outages of Galera clusters")
	incusOutages  = flag.Int("incus", 0, "number of outages of Incus clusters")
	perCluster    = flag.Int("outages", 6, "outages of one cluster")
	sideBySide    = flag.Int("clusters", 5, "clusters that run at the same time")
	scriptShare   = flag.Int("script", 50, "percentage of the outages that recover.sh recovers; the steps of the others are typed")
	bootShare     = flag.Int("boot", 75, "percentage of Galera's outages after which the units start at boot")
	copyShare     = flag.Int("copies", 33, "percentage of Galera's outages that are analyzed from tar copies instead of a collection")
	healthChecks  = flag.Int("collections", 1, "collections of each new Galera cluster under load, which must raise no alarm")
	hasMistakes   = flag.Bool("mistakes", false, "kill the servers instead of cutting the power, and let the operator make one mistake in each recovery")
	only          = flag.String("only", "", "draw only the outages whose name matches this regular expression")
	budget        = flag.Duration("budget", 0, "begin no outage after this time; 0 means no limit")
	keep          = flag.String("keep", "", "directory for the cases of failures (default: the temporary directory)")
	program       = flag.String("program", "", "the statically linked lastwrite to test (default: build it)")
	suite         = flag.String("suite", "trixie", "the Debian release whose MariaDB runs")
	memoryDir     = flag.String("images", "/dev/shm", "directory for the disk images and the copies; a tmpfs is fastest")
)

// A series is what all clusters of a run share.
type series struct {
	ctx     context.Context // ends at an interrupt, so that the hosts are removed
	program string
	start   time.Time

	mutex  sync.Mutex
	totals map[string]int
}

// A quota is the work that is left for one family.
type quota struct {
	name      string
	newFamily func(*trial) family
	total     int
	left      int
	nextSeed  uint64
}

func TestPowerCuts(t *testing.T) {
	if *galeraOutages+*incusOutages == 0 {
		t.Skip("power cuts run only with -galera or -incus")
	}
	if missing := testhost.MissingForImages(); missing != "" {
		t.Skip("missing prerequisite: " + missing)
	}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	s := &series{ctx: ctx, program: build.ProgramOr(t, *program), start: time.Now(), totals: map[string]int{}}
	if !*hasMistakes && !t.Run("the cut loses unsynced writes", s.checkCut) {
		return
	}
	quotas := []*quota{
		{name: "galera", newFamily: newGalera, total: *galeraOutages, left: *galeraOutages, nextSeed: *firstSeed},
		{name: "incus", newFamily: newIncus, total: *incusOutages, left: *incusOutages, nextSeed: *firstSeed},
	}
	var workers sync.WaitGroup
	for range *sideBySide {
		workers.Go(func() {
			for s.runCluster(t, quotas) {
			}
		})
	}
	workers.Wait()
	t.Logf("totals after %s:\n%s", time.Since(s.start).Round(time.Second), s.summary())
	for _, q := range quotas {
		require.GreaterOrEqual(t, 2*s.totals[q.name+": "+hostsWithLoss], s.totals[q.name+": "+hostsCut],
			"most cuts lost nothing: another program of this machine calls sync")
	}
}

// runCluster takes one cluster through its outages. It returns false if no work was left.
func (s *series) runCluster(t *testing.T, quotas []*quota) bool {
	q, seed, outages := s.claim(quotas)
	if outages == 0 {
		return false
	}
	begun := 0
	t.Run(fmt.Sprintf("%s/seed=%d", q.name, seed), func(t *testing.T) {
		tr := newTrial(t, s, q, seed, outages)
		for _, kind := range tr.drawKinds() {
			if !s.hasTime() {
				return
			}
			begun++
			if !tr.runOutage(kind) {
				return
			}
		}
	})
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if begun > 0 { // otherwise a cluster that cannot be formed would be tried for ever
		q.left += outages - begun
	}
	return true
}

// claim returns the family that is furthest from its total, with the seed and the number of outages for its next cluster.
func (s *series) claim(quotas []*quota) (q *quota, seed uint64, outages int) {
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
	outages = min(q.left, *perCluster)
	q.left -= outages
	q.nextSeed++
	return q, q.nextSeed - 1, outages
}

func (s *series) hasTime() bool {
	return s.ctx.Err() == nil && (*budget == 0 || time.Since(s.start) < *budget)
}

func (s *series) add(name string, n int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.totals[name] += n
}

func (s *series) summary() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s.totals)) {
		fmt.Fprintf(&b, "%6d  %s\n", s.totals[name], name)
	}
	return b.String()
}

// newMemoryDir returns a directory below -images that is removed after the test.
func newMemoryDir(t *testing.T) string {
	dir, err := os.MkdirTemp(*memoryDir, "power-cuts-")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	return dir
}
