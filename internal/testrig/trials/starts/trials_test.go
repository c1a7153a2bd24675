//go:build trials

package starts

import (
	"context"
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

var (
	isEnabled    = flag.Bool("starts", false, "run the trials")
	seed         = flag.Uint64("seed", 1, "seed of the order of the causes and of the times of collection")
	keep         = flag.String("keep", "", "absolute path of the directory for collections, screens and journals (default: a new temporary directory)")
	programPath  = flag.String("program", "", "absolute path of a static lastwrite to test (default: build one)")
	isInjectOnly = flag.Bool("inject-only", false, "only check that each cause keeps the server from joining")
)

// A fault is a cause of a failed start. Its scripts run on the victim while the server is stopped.
type fault struct {
	name     string
	ids      string // the correct IDs of causes, or of findings that replace their sentence, separated by spaces
	evidence string // a regular expression for a quotation that reveals the cause

	prepare      string // runs earlier, while the server is up
	inject, undo string
	// injectPeers and undoPeers run on the other members.
	injectPeers, undoPeers string
	hangsAfter             time.Duration // for a start that waits instead of failing
	isDamage               bool          // of files that a plan may repair or replace; undo would then harm them
	endsCluster            bool          // the answer is only graded, and the next trial gets a new cluster
	isOutage               bool          // no member serves, and a plan without errors has status 0
}

// A control is a situation in which nothing is wrong.
type control struct {
	name string
	run  func(*trial)
}

func TestStarts(t *testing.T) {
	if !*isEnabled {
		t.Skip("trials on test hosts run only with -starts")
	}
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		t.Skip("missing prerequisite: root on Linux")
	}
	program, results := *programPath, *keep
	if !*isInjectOnly {
		program = build.ProgramOr(t, program)
	}
	if results == "" {
		var err error
		results, err = os.MkdirTemp("", "trials-starts") //nolint:usetesting // the results outlive the test
		require.NoError(t, err)
	}
	t.Log("results are in", results)
	for _, p := range []product{mariaDB, incus} {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			s := &site{product: p, program: program, results: filepath.Join(results, p.name), cluster: p.newCluster(), totals: map[string]int{}}
			s.cluster.Relocate(filepath.Join(testhost.WorkDir(), "starts-"+p.name))
			t.Cleanup(func() { require.NoError(t, s.cluster.Destroy()) })
			s.runAll(t)
		})
	}
}

// runAll runs the faults and the controls in random order on one cluster, so that each meets the logs of the earlier ones.
func (s *site) runAll(t *testing.T) {
	s.markers = newMarkers(rand.New(rand.NewPCG(*seed, 1)))
	steps := map[string]func(*trial){}
	for set, faults := range s.faults {
		for _, f := range faults {
			steps[set+"/"+f.name] = func(tr *trial) { tr.runFault(f) }
		}
	}
	for _, c := range s.controls {
		if !*isInjectOnly {
			steps["control/"+c.name] = c.run
		}
	}
	names := slices.Sorted(maps.Keys(steps))
	for _, i := range rand.New(rand.NewPCG(*seed, 0)).Perm(len(names)) {
		name := names[i]
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(*seed, uint64(crc32.ChecksumIEEE([]byte(name)))))
			tr := &trial{T: t, site: s, random: random, dir: filepath.Join(s.results, name)}
			require.NoError(t, os.MkdirAll(tr.dir, 0o755))
			tr.ensureHealthy()
			steps[name](tr)
		})
	}
	var summary strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s.totals)) {
		fmt.Fprintf(&summary, "%4d  %s\n", s.totals[name], name)
	}
	t.Logf("%s, seed %d:\n%s", s.name, *seed, &summary)
}

// A trial is one fault or control.
type trial struct {
	*testing.T
	*site
	random *rand.Rand
	dir    string
}

// restartCycle is longer than RestartSec and a failing start, so that a collection can meet any phase of a restart loop.
const restartCycle = 8 * time.Second

func (tr *trial) sleepUpTo(limit time.Duration) {
	time.Sleep(time.Duration(tr.random.Int64N(int64(limit))))
}

func (tr *trial) runFault(f fault) {
	tr.isClean = false
	tr.markers.drawMistypedLine(tr.random)
	tr.makeUntidy()
	tr.onVictim(f.prepare, tr.halt)
	tr.onPeers(tr.write)
	tr.onPeers(f.injectPeers)
	tr.onVictim(f.inject, "systemctl start --no-block "+tr.unit)
	tr.awaitFailure(f)
	var a *answer
	if !*isInjectOnly {
		tr.sleepUpTo(restartCycle)
		a = tr.collect("failed")
		tr.check("markers", tr.verifyNoLeak("failed"))
	}
	removeCause := sync.OnceFunc(func() {
		if f.endsCluster {
			return
		}
		tr.onVictim(f.undo, "reset_settings")
		tr.onPeers(f.undoPeers)
		tr.isClean = true
	})
	if hasStarted := tr.isServing(time.Second); hasStarted || a == nil {
		removeCause()
		require.False(tr, hasStarted, "the injected cause did not keep the server from joining")
		return
	}
	result := a.grade(tr.victim().Name, f)
	tr.totals["causes "+string(result)]++
	if a.reveals(f) {
		tr.totals["causes revealed"]++
	}
	tr.Logf("%s, revealed %t, exit status %d: %+v", result, a.reveals(f), a.exitStatus, a.status(tr.victim().Name))
	assert.Contains(tr, []grade{named, quoted}, result, a.screen)
	assert.True(tr, a.exitStatus != 0 || f.isOutage, a.screen)
	if !f.endsCluster && tr.check("steps", tr.follow(a, f, removeCause)) {
		tr.isClean = true
		tr.checkHealthy("just repaired")
	}
}

// awaitFailure waits until a start has ended, or has hung for long enough.
func (tr *trial) awaitFailure(f fault) {
	if f.hangsAfter > 0 {
		time.Sleep(f.hangsAfter)
		return
	}
	const ended = `ActiveState=(failed|active)|NRestarts=[1-9]|Result=[^s]|Result=signal|^Job=$`
	require.NoError(tr, testhost.Retry(tr.Context(), 3*time.Minute, func(ctx context.Context) error {
		time.Sleep(time.Second)
		return tr.victim().Run(ctx, "systemctl show -p ActiveState,NRestarts,Result,Job "+tr.unit+" | grep -E '"+ended+"'")
	}))
}

// check counts the outcome of a check, and reports whether it passed.
func (tr *trial) check(name string, err error) bool {
	if assert.NoError(tr, err, name) {
		tr.totals[name+": passed"]++
		return true
	}
	tr.totals[name+": FAILED"]++
	return false
}

// checkHealthy collects from a cluster whose members all serve.
func (tr *trial) checkHealthy(name string) {
	tr.check("control, "+name, tr.collect("healthy").verifyHealthy())
}

func healthyUnderLoad(tr *trial) {
	ctx, stop := context.WithCancel(tr.Context())
	done := make(chan error)
	go func() { done <- tr.cluster.Load(ctx) }()
	defer func() {
		stop()
		assert.NoError(tr, <-done)
	}()
	time.Sleep(time.Second)
	tr.sleepUpTo(3 * time.Second)
	tr.checkHealthy("under load")
}
