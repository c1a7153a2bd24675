//go:build trials

package raft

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
)

// The flags are those of the Galera trials, so that make can pass the same ones to both.
var (
	firstSeed = flag.Uint64("seed", 1, "seed of the first trial")
	count     = flag.Int("trials", 0, "number of trials, with consecutive seeds")
	budget    = flag.Duration("budget", 0, "wind down after this time; 0 means no limit")
	outages   = flag.Int("outages", 6, "outages in each trial")
	snapshots = flag.Int("snapshots", 5, "snapshots of the suspended daemons before each outage")
	damages   = flag.Int("damages", 5, "damaged copies after every other outage")
	maxNodes  = flag.Int("nodes", 5, "largest cluster")
	program   = flag.String("program", "", "absolute path of the lastwrite to try (default: build it)")
	keep      = flag.String("keep", "", "directory for the cases of failures (default: a new temporary directory)")
)

// A series is what consecutive trials share.
type series struct {
	program string // lastwrite
	start   time.Time
	totals  map[string]int
}

func (s *series) hasTime() bool { return *budget == 0 || time.Since(s.start) < *budget }

func (s *series) summary() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s.totals)) {
		fmt.Fprintf(&b, "%6d  %s\n", s.totals[name], name)
	}
	return b.String()
}

func newSeries(t *testing.T) *series {
	if runtime.GOOS != "linux" || os.Geteuid() != 0 {
		t.Skip("missing prerequisite: root on Linux")
	}
	s := &series{program: build.ProgramOr(t, *program), totals: map[string]int{}}
	s.start = time.Now()
	return s
}

func TestIncus(t *testing.T) {
	if *count == 0 {
		t.Skip("trials on test hosts run only with -trials")
	}
	s := newSeries(t)
	for seed := *firstSeed; seed < *firstSeed+uint64(*count) && s.hasTime(); seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			tr := newTrial(t, s, seed)
			for round := 0; round < *outages && s.hasTime(); round++ {
				if !tr.round(round%2 == 0) {
					break
				}
			}
		})
		t.Logf("totals after seed %d:\n%s", seed, s.summary())
	}
}

// A trial is one cluster on its way from outage to outage.
type trial struct {
	*testing.T
	*series
	configuration
	seed    uint64
	random  *rand.Rand
	cluster *clusters.Incus
	members []*testhost.Host
	scratch string
	backup  copySet  // a snapshot of this round, which the operator may restore
	lost    []string // acknowledged writes that earlier rounds gave up
	story   []string // what was done, for the case of a failure
}

func newTrial(t *testing.T, s *series, seed uint64) *trial {
	tr := &trial{T: t, series: s, seed: seed, random: rand.New(rand.NewPCG(seed, 1)), cluster: clusters.NewIncus(), scratch: t.TempDir()}
	tr.configuration = drawConfiguration(tr.random, *maxNodes)
	tr.notef("%+v", tr.configuration)
	tr.cluster.Relocate(filepath.Join(testhost.WorkDir(), "raft-trial"))
	require.NoError(t, tr.cluster.Destroy(), "the hosts of an interrupted run")
	t.Cleanup(func() { require.NoError(t, tr.cluster.Destroy()) })
	tr.formCluster()
	tr.totals["clusters"]++
	tr.totals[fmt.Sprintf("clusters of %d at first", tr.size)]++
	return tr
}

// round runs the workload, causes an outage, and recovers the cluster as the program says.
// It reports whether the cluster is fit for another round.
func (tr *trial) round(withDamage bool) bool {
	tr.changeMembership()
	load := tr.startWorkload()
	defer load.stop()
	tr.backup = copySet{}
	for i := 0; i < *snapshots && tr.hasTime(); i++ {
		load.advance(1 + tr.random.IntN(12))
		snapshot := tr.snapshot(tr.members)
		tr.checkHealthy("snapshot", snapshot)
		if i == 0 {
			tr.backup = snapshot
			defer snapshot.remove()
		} else {
			snapshot.remove()
		}
	}
	tr.causeOutage(load)
	load.stop()
	dead := tr.copyMembers(tr.members)
	defer dead.remove()
	tr.checkHealthy("after an outage", dead)
	if withDamage {
		tr.checkDamagedCopies(dead)
	}
	return tr.recover(tr.drawOperatorAction(dead))
}

func (tr *trial) notef(format string, args ...any) {
	tr.Helper()
	tr.story = append(tr.story, fmt.Sprintf(format, args...))
	tr.Logf("%s "+format, append([]any{time.Now().Format(time.TimeOnly)}, args...)...)
}

func pick[T any](random *rand.Rand, items ...T) T { return items[random.IntN(len(items))] }

// pickSome returns count of the items in random order.
func pickSome[T any](random *rand.Rand, count int, items []T) []T {
	shuffled := slices.Clone(items)
	random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	return shuffled[:count]
}

// violatef fails the trial, and saves the directories as a case that `lastwrite analyze` opens.
func (tr *trial) violatef(dirs []string, format string, args ...any) {
	tr.Helper()
	tr.totals["violations"]++
	if *keep != "" {
		require.NoError(tr, os.MkdirAll(*keep, 0o755))
	}
	saved, err := os.MkdirTemp(*keep, fmt.Sprintf("raft-trial-%d-", tr.seed))
	require.NoError(tr, err)
	for _, dir := range dirs {
		require.NoError(tr, testhost.Copy(tr.Context(), dir, filepath.Join(saved, filepath.Base(dir))))
	}
	text := fmt.Sprintf(format, args...)
	require.NoError(tr, os.WriteFile(filepath.Join(saved, "story.txt"), []byte(strings.Join(append(tr.story, text, ""), "\n")), 0o644))
	tr.Errorf("%s\nThe case is in %s. To repeat: make trials NAME=raft ARGS='-seed %d -trials 1 -outages %d -snapshots %d -damages %d -nodes %d'",
		text, saved, tr.seed, *outages, *snapshots, *damages, *maxNodes)
}
