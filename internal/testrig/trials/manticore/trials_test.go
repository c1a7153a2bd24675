//go:build trials

package manticore

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// The flags are named like those of the other trials, so that make can pass the same ones to all.
var (
	firstSeed = flag.Uint64("seed", 1, "seed of the first trial")
	count     = flag.Int("trials", 0, "number of trials, with consecutive seeds")
	budget    = flag.Duration("budget", 0, "wind down after this time; 0 means no limit")
	rounds    = flag.Int("outages", 6, "outages in each trial")
	maxNodes  = flag.Int("nodes", 4, "largest cluster")
	typed     = flag.Int("typed", 25, "percentage of the plans whose steps are typed instead of run by recover.sh")
	only      = flag.String("only", "", "draw only the outages whose name contains this text")
	keep      = flag.String("keep", "", "directory for the cases of failures (default: a new temporary directory)")
	program   = flag.String("program", "", "the lastwrite to test (default: build it)")
)

type host = testhost.Host

func TestManticore(t *testing.T) {
	runTrials(t, (*trial).round, func(tr *trial) {
		tr.createHosts(min(*maxNodes, pick(tr.random, 2, 3, 3, 3, 3, 4)), tr.oneIn(4), false)
		tr.query(tr.hosts[0], schema)
		tr.awaitSynced(tr.hosts)
	})
}

func runTrials(t *testing.T, round, setUp func(*trial)) {
	switch {
	case *count == 0:
		t.Skip("trials on test hosts run only with -trials")
	case runtime.GOOS != "linux" || os.Geteuid() != 0:
		t.Skip("missing prerequisite: root on Linux")
	case os.Getenv("MANTICORE") == "":
		t.Skip("missing prerequisite: $MANTICORE")
	}
	built := build.ProgramOr(t, *program)
	start, totals := time.Now(), map[string]int{}
	hasTime := func() bool { return *budget == 0 || time.Since(start) < *budget }
	for seed := *firstSeed; seed < *firstSeed+uint64(*count) && hasTime(); seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			tr := &trial{T: t, program: built, seed: seed, random: rand.New(rand.NewPCG(seed, 1)), totals: totals, dir: t.TempDir()}
			setUp(tr)
			for i := 0; i < *rounds && hasTime(); i++ {
				require.NoError(t, os.RemoveAll(tr.dir))
				require.NoError(t, os.Mkdir(tr.dir, 0o700))
				round(tr)
			}
		})
	}
	for _, name := range slices.Sorted(maps.Keys(totals)) {
		t.Logf("%6d  %s", totals[name], name)
	}
}

// A trial is one cluster on its way from outage to outage. It ends at its first violation.
type trial struct {
	*testing.T
	random   *rand.Rand
	totals   map[string]int
	cluster  *clusters.Manticore
	hosts    []*host
	seed     uint64
	program  string // lastwrite
	injected int    // faults so far
	lastID   int
	dir      string // the operator's working directory in this round
	story    []string
	tables   tableTruth // of the current outage

	losesRegistry bool // every outage empties manticore.json on all nodes
	expectsStop   bool // a node is primary without one of its tables
}

func (tr *trial) createHosts(size int, isChart, hasImages bool) {
	t := tr.T
	tr.notef("%d nodes, layout of the Helm chart: %t", size, isChart)
	tr.cluster = clusters.NewManticore(isChart)
	tr.cluster.HasImages = hasImages
	tr.cluster.Relocate(filepath.Join(testhost.WorkDir(), fmt.Sprintf("manticore-trial-%d", *firstSeed)))
	require.NoError(t, tr.cluster.Destroy(), "the hosts of an interrupted run")
	t.Cleanup(func() {
		defer func() { require.NoError(t, tr.cluster.Destroy()) }()
		if t.Failed() {
			tr.saveCase(tr.seed)
		}
	})
	require.NoError(t, tr.cluster.Up(t.Context(), size))
	tr.hosts = tr.cluster.Hosts()
	tr.totals["clusters"]++
}

func (tr *trial) round() {
	tr.commit(&side{hosts: tr.hosts}, 2+tr.random.IntN(10))
	kind := pick(tr.random, lists.Where(outageKinds, func(k outageKind) bool { return strings.Contains(k.name, *only) })...)
	tr.notef("OUTAGE: %s", kind.name)
	tr.recover(kind.cause(tr))
	tr.totals["executed plans"]++
	tr.totals["executed plans after: "+kind.name]++
	tr.notef("recovered")
}

// saveCase keeps the collection, the script and the servers' logs of a failed round.
func (tr *trial) saveCase(seed uint64) {
	tr.totals["failed trials"]++
	if *keep != "" {
		require.NoError(tr, os.MkdirAll(*keep, 0o755))
	}
	saved, err := os.MkdirTemp(*keep, fmt.Sprintf("manticore-trial-%d-", seed))
	require.NoError(tr, err)
	require.NoError(tr, os.CopyFS(saved, os.DirFS(tr.dir)))
	require.NoError(tr, os.WriteFile(filepath.Join(saved, "story.txt"), []byte(strings.Join(tr.story, "\n")+"\n"), 0o644))
	for _, h := range tr.hosts {
		if log, err := os.ReadFile(h.Path("/var/log/manticore/searchd.log")); err == nil {
			require.NoError(tr, os.WriteFile(filepath.Join(saved, h.Name+".log"), log, 0o644))
		}
	}
	tr.Logf("The case is in %s. To repeat: make trials NAME=manticore ARGS='-run %s -seed %d -trials 1 -outages %d -nodes %d -typed %d -only %q'",
		saved, filepath.Dir(tr.Name()), seed, *rounds, *maxNodes, *typed, *only)
}

func (tr *trial) notef(format string, args ...any) {
	tr.Helper()
	tr.story = append(tr.story, fmt.Sprintf(format, args...))
	tr.Logf("%s "+format, append([]any{time.Now().Format(time.TimeOnly)}, args...)...)
}

func (tr *trial) oneIn(n int) bool { return tr.random.IntN(n) == 0 }

func pick[T any](random *rand.Rand, items ...T) T { return items[random.IntN(len(items))] }

// divide returns count of the hosts and the others, in random order.
func (tr *trial) divide(count int) (some, others []*host) {
	all := slices.Clone(tr.hosts)
	tr.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all[:count:count], all[count:]
}

func names(hosts []*host) []string { return lists.Map(hosts, func(h *host) string { return h.Name }) }

func (tr *trial) run(h *host, script string) string {
	tr.Helper()
	out, err := h.Output(tr.Context(), script)
	require.NoError(tr, err)
	return out
}

func (tr *trial) query(h *host, statements string) string {
	tr.Helper()
	out, err := tr.cluster.Query(tr.Context(), h, statements)
	require.NoError(tr, err)
	return out
}

func (tr *trial) awaitSynced(hosts []*host) {
	tr.Helper()
	if len(tr.hosts) == 1 {
		return
	}
	require.NoError(tr, tr.cluster.AwaitSynced(tr.Context(), 90*time.Second, hosts))
}
