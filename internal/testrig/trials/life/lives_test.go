//go:build trials

package life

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

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

var (
	familyNames = flag.String("families", "", "the families to try, separated by commas: galera, incus, manticore")
	firstSeed   = flag.Uint64("seed", 1, "seed of the first life of each family; the next ones count up")
	lives       = flag.Int("lives", 2, "lives of each family")
	atOnce      = flag.Int("clusters", 4, "clusters that run at the same time")
	draw        = flag.Uint64("draw", 1, "seed of the table of sites, and of the order of events and outages")
	outages     = flag.Int("outages", 10, "outages of one life")
	events      = flag.Int("events", 2, "events before each outage")
	scriptShare = flag.Int("script", 50, "percentage of the plans that recover.sh executes")
	keep        = flag.String("keep", "", "directory for the evidence of answers that are not plain and right (default: the temporary directory)")
	only        = flag.String("only", "", "a regular expression for the names of aimed recoveries, long outages, power cuts, mistakes or procedures")
	suite       = flag.String("suite", "trixie", "the Debian release whose MariaDB runs")
	program     = flag.String("program", "", "the statically linked lastwrite to test (default: build it)")
)

// families has the constructor of each family. The files of the families fill it.
var families = map[string]func(*life) family{}

// A run is what all lives share.
type run struct {
	ctx     context.Context // ends at an interrupt, so that the hosts are removed
	program string
	places  chan struct{} // has an element for each running cluster
	running sync.WaitGroup

	mutex  sync.Mutex
	totals map[string]int
}

// newRun skips the test without root. It logs the totals at the end.
func newRun(t *testing.T) *run {
	if os.Geteuid() != 0 {
		t.Skip("missing prerequisite: root")
	}

	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	r := &run{ctx: ctx, program: build.ProgramOr(t, *program), places: make(chan struct{}, *atOnce), totals: map[string]int{}}
	t.Cleanup(func() {
		stop()
		t.Logf("totals:\n%s", r.summary())
	})
	return r
}

// start runs a function that makes one cluster at a time, as soon as there is a place for it.
func (r *run) start(work func()) {
	r.places <- struct{}{}
	r.running.Go(func() {
		defer func() { <-r.places }()
		work()
	})
}

// liveOut replaces a cluster whose life ends early, so that its site has all its outages.
func (r *run) liveOut(t *testing.T, familyName string, seed uint64, s site) {
	for done := 0; done < *outages && r.ctx.Err() == nil; {
		before := done
		t.Run(fmt.Sprintf("%s/seed=%d", familyName, seed), func(t *testing.T) {
			l := newLife(t, r, familyName, seed, s)
			l.number = before
			defer func() { done = l.number }()
			l.live()
		})
		if done == before { // the cluster has not formed, or -run omits it
			return
		}
	}
}

func TestLives(t *testing.T) {
	if *familyNames == "" {
		t.Skip("lives run only with -families")
	}
	r := newRun(t)
	sites := drawSites(*draw)

	names := strings.Split(*familyNames, ",")
	for _, name := range names {
		require.Contains(t, families, name)
	}

	live := r.liveOut
	if *isLong {
		live = r.liveLong
	}
	for i := range *lives {
		seed := *firstSeed + uint64(i)
		for _, name := range names {
			r.start(func() { live(t, name, seed, sites[seed%siteCount]) })
		}
	}
	r.running.Wait()
	if *isLong {
		return
	}

	distances, err := checkShares(r.totals, names, *lives**outages)
	t.Log("\n" + distances)
	assert.NoError(t, err)
}

func gradeKey(family, route string, grade oracle.Grade) string {
	return fmt.Sprintf("%s: %s: %s", family, route, grade)
}

func (r *run) count(name string) { r.add(name, 1) }

func (r *run) add(name string, n int) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.totals[name] += n
}

func (r *run) summary() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(r.totals)) {
		fmt.Fprintf(&b, "%6d  %s\n", r.totals[name], name)
	}
	return b.String()
}
