//go:build trials

package loopback

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

var (
	firstSeed = flag.Uint64("seed", 1, "seed of the first trial")
	count     = flag.Int("trials", 0, "number of trials, with consecutive seeds; 0 runs one short trial")
	budget    = flag.Duration("budget", 0, "wind down after this time; 0 means no limit")
	outages   = flag.Int("outages", 6, "outages in each trial")
	snapshots = flag.Int("snapshots", 5, "snapshots of the suspended servers before each outage")
	damages   = flag.Int("damages", 5, "damaged copies after every other outage")
	maxNodes  = flag.Int("nodes", 3, "largest cluster")
	keep      = flag.String("keep", "", "directory for the cases of failures (default: a new temporary directory)")
)

// A size is the amount of work in one trial.
type size struct {
	outages, snapshots, damages, maxNodes int
	start                                 time.Time
}

func (s size) flags() string {
	return fmt.Sprintf("-outages %d -snapshots %d -damages %d -nodes %d", s.outages, s.snapshots, s.damages, s.maxNodes)
}

func (s size) hasTime() bool { return *budget == 0 || time.Since(s.start) < *budget }

func TestGalera(t *testing.T) {
	server := realserver.Available(t)
	work := size{*outages, *snapshots, *damages, *maxNodes, time.Now()}
	if *count == 0 {
		work = size{outages: 1, snapshots: 5, damages: 3, maxNodes: 2, start: time.Now()}
	}
	totals := tally{}
	for seed := *firstSeed; seed < *firstSeed+uint64(max(*count, 1)) && work.hasTime(); seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			tr := newTrial(t, server, seed, work, totals, drawConfiguration)
			for round := 0; round < work.outages && work.hasTime(); round++ {
				if !tr.round(round%2 == 0) {
					break
				}
			}
		})
		t.Logf("totals after seed %d:\n%s", seed, totals)
	}
	t.Logf("MariaDB %s", server.Version)
}

// A tally counts what the trials have checked.
type tally map[string]int

const violationsKey = "violations"

func (y tally) String() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(y)) {
		fmt.Fprintf(&b, "%6d  %s\n", y[name], name)
	}
	return b.String()
}

// A trial is one cluster on its way from outage to outage.
type trial struct {
	*testing.T
	configuration
	cluster  *realserver.Cluster
	version  string // of the server
	seed     uint64
	random   *rand.Rand
	work     size
	totals   tally
	ledger   ledger
	spare    *realserver.Node   // starts the damaged copies
	backup   backup             // the last one that was taken
	shutDown []*realserver.Node // stopped cleanly in the last outage
	story    []string           // what was done, for the case of a failure
	repeat   string             // the command that draws the same again
}

func newTrial(t *testing.T, server *realserver.Server, seed uint64, work size, totals tally, draw func(*rand.Rand, int, bool) configuration) *trial {
	tr := &trial{T: t, version: server.Version, seed: seed, random: rand.New(rand.NewPCG(seed, 0)), work: work, totals: totals}
	tr.repeat = fmt.Sprintf("make trials NAME=galera ARGS='-seed %d -trials 1 %s'", seed, work.flags())
	tr.configuration = draw(tr.random, work.maxNodes, server.CanBackUp())
	tr.notef("%s", tr.configuration)
	tr.cluster = server.NewCluster(t, tr.nodes, tr.options)
	require.NoError(t, tr.cluster.Nodes[0].Bootstrap(t.Context()))
	tr.sql(tr.cluster.Nodes[0], tr.schema.create())
	require.NoError(t, tr.cluster.JoinOthers(t.Context()))
	tr.spare = tr.cluster.NewSpare(t)
	totals["clusters"]++
	return tr
}

// round runs the workload, causes an outage, and recovers the cluster as the analysis says.
// It reports whether the cluster is fit for another round.
func (tr *trial) round(withDamage bool) bool {
	load := tr.startWorkload()
	defer load.stop()
	if tr.nodes > 1 && tr.work.outages > 1 && tr.random.IntN(4) == 0 {
		tr.replaceMember(load)
	}
	for i := 0; i < tr.work.snapshots && tr.work.hasTime(); i++ {
		load.advance(1 + tr.random.IntN(25))
		require.NoError(tr, tr.cluster.Suspended(tr.Context(), func() {
			tr.checkHealthy("snapshot")
			if i == 0 && (tr.backup.dir == "" || tr.random.IntN(2) == 0) {
				tr.takeBackup()
			}
		}))
	}
	tr.causeOutage(load, 0)
	load.stop()
	tr.checkHealthy("after an outage")
	if withDamage {
		tr.checkDamagedCopies()
	} else {
		tr.checkExtraction()
	}
	return tr.recover(tr.drawOperatorAction())
}

func (tr *trial) notef(format string, args ...any) {
	tr.Helper()
	tr.story = append(tr.story, fmt.Sprintf(format, args...))
	tr.Logf("%s "+format, append([]any{time.Now().Format(time.TimeOnly)}, args...)...)
}

func (tr *trial) sql(n *realserver.Node, statements string) string {
	tr.Helper()
	out, err := n.SQL(tr.Context(), statements)
	require.NoError(tr, err)
	return out
}

func pick[T any](random *rand.Rand, items ...T) T { return items[random.IntN(len(items))] }

// violatef fails the trial, and saves directories as a case that `lastwrite analyze` opens.
func (tr *trial) violatef(dirs []string, format string, args ...any) {
	tr.Helper()
	tr.totals[violationsKey]++
	if *keep != "" {
		require.NoError(tr, os.MkdirAll(*keep, 0o755))
	}
	saved, err := os.MkdirTemp(*keep, fmt.Sprintf("trial-%d-", tr.seed))
	require.NoError(tr, err)
	for _, dir := range dirs {
		require.NoError(tr, realserver.CopyDir(tr.Context(), dir, filepath.Join(saved, filepath.Base(dir))))
	}
	text := fmt.Sprintf(format, args...)
	require.NoError(tr, os.WriteFile(filepath.Join(saved, "story.txt"), []byte(strings.Join(append(tr.story, text, ""), "\n")), 0o644))
	tr.Errorf("%s\nThe case is in %s. To repeat: %s", text, saved, tr.repeat)
}
