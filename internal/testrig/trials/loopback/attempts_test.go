//go:build trials

package loopback

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var attemptClusters = flag.Int("attempts", 0, "number of clusters whose outages are followed by common advice, with consecutive seeds")

// TestEarlierAttempts lets an operator follow common advice after each outage, and only then analyzes the directories.
func TestEarlierAttempts(t *testing.T) {
	if *attemptClusters == 0 {
		t.Skip("runs only with -attempts")
	}
	server := realserver.Available(t)
	work := size{outages: *outages, maxNodes: *maxNodes, start: time.Now()}
	totals := tally{}
	for seed := *firstSeed; seed < *firstSeed+uint64(*attemptClusters) && work.hasTime(); seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			tr := newTrial(t, server, seed, work, totals, drawLedgerConfiguration)
			tr.repeat = fmt.Sprintf("make trials NAME=attempts ARGS='-seed %d -attempts 1 -outages %d'", seed, work.outages)
			for round := 0; round < work.outages && work.hasTime(); round++ {
				load := tr.startWorkload()
				load.advance(5 + tr.random.IntN(25))
				stalest := tr.causeOutage(load, pick(tr.random, 0, 1, 1, 1, 1))[0]
				load.stop()
				tr.followAdvice(stalest)
				if !tr.recoverAfterAttempts() {
					break
				}
			}
		})
	}
	t.Logf("MariaDB %s:\n%s", server.Version, totals)
}

// drawLedgerConfiguration returns a cluster with only the ledger, so that each transaction is one write and losses can be counted exactly.
func drawLedgerConfiguration(random *rand.Rand, maxNodes int, canBackUp bool) configuration {
	c := drawConfiguration(random, maxNodes, canBackUp)
	c.nodes = min(pick(random, 2, 3, 3, 3, 3), maxNodes)
	c.schema = nil
	c.options.Encrypted = false
	c.options.Init = nil
	c.options.UndoTablespaces = 0
	c.options.Provider["evs.suspect_timeout"] = "PT20S"
	c.options.Provider["pc.wait_prim_timeout"] = "PT30S"
	return c
}

// followAdvice makes one or two attempts to bring the cluster back, and ends all servers. The bootstrap that does harm is drawn more often than the others.
func (tr *trial) followAdvice(stalest *realserver.Node) {
	advice := []string{"forced bootstrap", "deleted grastate.dat", "deleted galera.cache", "restarts"}
	attempts := []string{pick(tr.random, advice[0], advice[0], pick(tr.random, advice...))}
	if tr.random.IntN(4) > 0 {
		attempts = append(attempts, pick(tr.random, advice...))
	}
	for _, attempt := range attempts {
		tr.notef("attempt: %s", attempt)
		tr.totals["attempts, "+attempt]++
		switch attempt {
		case "forced bootstrap":
			tr.endServers()
			tr.forceBootstrap(pick(tr.random, stalest, pick(tr.random, tr.cluster.Nodes...)))
			tr.writeSometimes()
			tr.startOthers()
		case "deleted grastate.dat":
			tr.deleteAndRetry("grastate.dat")
		case "deleted galera.cache":
			tr.deleteAndRetry("galera.cache")
		default:
			tr.startOthers()
			tr.startOthers()
		}
		tr.writeSometimes()
	}
	tr.endServers()
}

func (tr *trial) runningNodes() []*realserver.Node {
	return lists.Where(tr.cluster.Nodes, (*realserver.Node).Running)
}

func (tr *trial) stoppedNodes() []*realserver.Node {
	return slices.DeleteFunc(slices.Clone(tr.cluster.Nodes), (*realserver.Node).Running)
}

func (tr *trial) endServers() {
	running := tr.runningNodes()
	if len(running) == 0 {
		return
	}
	how := pick(tr.random, "clean stop", "kill")
	tr.notef("%s of the %d running", how, len(running))
	if how == "clean stop" {
		for _, n := range running {
			tr.stop(n)
		}
	}
	tr.cluster.Kill()
}

var unsafeToBootstrap = regexp.MustCompile(`safe_to_bootstrap: *0`)

func (tr *trial) forceBootstrap(n *realserver.Node) {
	name := filepath.Join(n.Dir, "grastate.dat")
	if state, err := os.ReadFile(name); err == nil {
		require.NoError(tr, os.WriteFile(name, unsafeToBootstrap.ReplaceAll(state, []byte("safe_to_bootstrap: 1")), 0o600))
	}
	err := tr.startAsUnit([]*realserver.Node{n}, "--wsrep-new-cluster")
	tr.notef("%s is bootstrapped, serves: %t", n.Name, err == nil)
	if err != nil {
		n.Kill()
	}
}

// deleteAndRetry deletes a file on one or all of the nodes that are down, and mostly starts them again.
func (tr *trial) deleteAndRetry(file string) {
	if len(tr.stoppedNodes()) == 0 {
		tr.endServers()
	}
	nodes := tr.stoppedNodes()
	if tr.random.IntN(2) == 0 {
		nodes = []*realserver.Node{pick(tr.random, nodes...)}
	}
	for _, n := range nodes {
		tr.notef("%s of %s is deleted", file, n.Name)
		if err := os.Remove(filepath.Join(n.Dir, file)); !errors.Is(err, fs.ErrNotExist) {
			require.NoError(tr, err)
		}
	}
	if tr.random.IntN(3) > 0 {
		tr.startOthers()
	}
}

// startOthers starts the nodes that are down, and kills those that neither serve nor give up in time.
func (tr *trial) startOthers() {
	patience := 45 * time.Second // more than pc.wait_prim_timeout
	if len(tr.runningNodes()) > 0 {
		patience = 3 * time.Minute
	}
	nodes := lists.Where(tr.stoppedNodes(), func(n *realserver.Node) bool { return tr.launchAsUnit(n) == nil })
	ctx, cancel := context.WithTimeout(tr.Context(), patience)
	defer cancel()
	for _, n := range nodes {
		err := n.WaitSynced(ctx)
		tr.notef("%s is started, serves: %t, is running: %t", n.Name, err == nil, n.Running())
		if err != nil {
			n.Kill()
		}
	}
}

// writeSometimes lets the application write, if a server takes writes.
func (tr *trial) writeSometimes() {
	running := tr.runningNodes()
	if len(running) == 0 || tr.random.IntN(2) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(tr.Context(), time.Minute)
	defer cancel()
	session, err := pick(tr.random, running...).Connect(ctx)
	if err != nil {
		return
	}
	defer session.Close()
	written := 0
	for wanted := 1 + tr.random.IntN(pick(tr.random, 4, 25)); written < wanted && tr.ledger.write(session) == nil; {
		written++
	}
	tr.notef("%d writes", written)
}
