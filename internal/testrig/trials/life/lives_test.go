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
	lives       = flag.Int("lives", 2, "lives of each family, which run at the same time")
	outages     = flag.Int("outages", 10, "outages of one life")
	events      = flag.Int("events", 2, "events before each outage")
	keep        = flag.String("keep", "", "directory for the evidence of answers that are not plain and right (default: the temporary directory)")
	program     = flag.String("program", "", "the statically linked lastwrite to test (default: build it)")
)

// plainShare is the percentage of answers that must be plain and right on each route.
const plainShare = 90

// families has the constructor of each family. The files of the families fill it.
var families = map[string]func(*life) family{}

// A run is what all lives share.
type run struct {
	ctx     context.Context // ends at an interrupt, so that the hosts are removed
	program string

	mutex  sync.Mutex
	totals map[string]int
}

func TestLives(t *testing.T) {
	if *familyNames == "" {
		t.Skip("lives run only with -families")
	}
	if os.Geteuid() != 0 {
		t.Skip("missing prerequisite: root")
	}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	r := &run{ctx: ctx, program: build.ProgramOr(t, *program), totals: map[string]int{}}

	names := strings.Split(*familyNames, ",")
	var running sync.WaitGroup
	for _, name := range names {
		require.Contains(t, families, name)
		for i := range *lives {
			seed := *firstSeed + uint64(i)
			running.Go(func() {
				t.Run(fmt.Sprintf("%s/seed=%d", name, seed), func(t *testing.T) { newLife(t, r, name, seed).live() })
			})
		}
	}
	running.Wait()

	t.Logf("totals:\n%s", r.summary())
	for _, name := range names {
		for _, route := range routes {
			plain := r.totals[gradeKey(name, route.name, oracle.Plain)]
			assert.GreaterOrEqual(t, 100*plain, plainShare**lives**outages, "%s, %s: %d answers are plain and right", name, route.name, plain)
		}
	}
}

func gradeKey(family, route string, grade oracle.Grade) string {
	return fmt.Sprintf("%s: %s: %s", family, route, grade)
}

func (r *run) count(name string) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.totals[name]++
}

func (r *run) summary() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(r.totals)) {
		fmt.Fprintf(&b, "%6d  %s\n", r.totals[name], name)
	}
	return b.String()
}
