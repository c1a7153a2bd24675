//go:build trials

package loopback

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// replaceMember removes a node from the running cluster. It joins again later, with its
// directory or with an empty one.
func (tr *trial) replaceMember(load *workload) {
	n, how := pick(tr.random, tr.cluster.Nodes...), pick(tr.random, "with its data", "empty")
	tr.notef("%s leaves, and joins again %s", n.Name, how)
	tr.totals["members that left and joined again, "+how]++
	load.retire[n]()
	tr.stop(n)
	load.advance(1 + tr.random.IntN(30))
	if how == "empty" {
		require.NoError(tr, n.Adopt(tr.Context(), tr.TempDir()))
	}
	require.NoError(tr, n.Join(tr.Context()))
	load.addClient(n)
}

// stop shuts a server down. MariaDB 10.11 sometimes hangs there under load, which ends the trial.
func (tr *trial) stop(n *realserver.Node) {
	ctx, cancel := context.WithTimeout(tr.Context(), time.Minute)
	defer cancel()
	if err := n.Stop(ctx); err != nil {
		tr.totals["trials that the server ended by hanging in its shutdown"]++
		tr.Skipf("the server failed, which says nothing about the analysis: %v", err)
	}
}

// A backup is a snapshot of one node's data directory.
type backup struct {
	node *realserver.Node
	dir  string
}

func (tr *trial) takeBackup() {
	require.NoError(tr, os.RemoveAll(tr.backup.dir))
	tr.backup = backup{pick(tr.random, tr.cluster.Nodes...), filepath.Join(tr.TempDir(), "data")}
	require.NoError(tr, realserver.CopyDir(tr.Context(), tr.backup.node.Dir, tr.backup.dir))
}

// causeOutage ends all servers under load: some leave one by one, the rest are killed together.
// It returns the nodes in the order in which they left. At least minLeavers leave by themselves.
func (tr *trial) causeOutage(load *workload, minLeavers int) []*realserver.Node {
	tr.shutDown = nil
	running := slices.Clone(tr.cluster.Nodes)
	tr.random.Shuffle(len(running), func(i, j int) { running[i], running[j] = running[j], running[i] })
	order := running
	for len(running) > 0 && (len(order)-len(running) < minLeavers || tr.random.IntN(5) < 3) {
		n, how := running[0], "clean stop"
		if running = running[1:]; len(running) > 1 { // the others keep the quorum
			how = pick(tr.random, "clean stop", "kill", "partition")
		}
		tr.notef("%s of %s", how, n.Name)
		tr.totals["outages, "+how+" of one node"]++
		if how != "clean stop" {
			for _, other := range running {
				tr.sql(other, "SET GLOBAL wsrep_provider_options = 'evs.suspect_timeout=PT5S'")
			}
		}
		load.advance(1)
		switch how {
		case "kill":
			n.Kill()
		case "partition":
			tr.sql(n, "SET GLOBAL wsrep_provider_options = 'gmcast.isolate=1'")
		default:
			tr.stop(n)
			tr.shutDown = append(tr.shutDown, n)
		}
		load.retire[n]()
		if len(running) > 0 {
			require.NoError(tr, running[0].WaitMembers(tr.Context(), len(running)))
			load.advance(tr.random.IntN(20))
		}
	}
	if len(running) > 0 {
		load.advance(1 + tr.random.IntN(10))
		tr.notef("kill of the remaining %d", len(running))
		tr.totals["outages, kill of all remaining nodes"]++
	}
	tr.cluster.Kill()
	return order
}

// An operatorAction is what an operator did between the outage and the analysis.
type operatorAction struct {
	omitted     *realserver.Node // is declared lost, and rejoins empty
	damaged     *realserver.Node // must not be chosen
	keepsWrites bool             // every acknowledged write is still on an intact node of one history
}

func (tr *trial) drawOperatorAction() (action operatorAction) {
	n := pick(tr.random, tr.cluster.Nodes...)
	choices := []string{"nothing", "nothing", "nothing", "delete grastate.dat"}
	if tr.nodes > 1 {
		choices = append(choices, "omit a node", "delete a table file", "truncate the redo log")
	}
	if tr.nodes > 1 && tr.backup.dir != "" {
		choices = append(choices, "restore a backup")
	}
	if tr.options.LogInDataDir { // without the error log nothing shows it
		choices = append(choices, "start alone")
	}
	choice := pick(tr.random, choices...)
	if choice == "restore a backup" {
		n = tr.backup.node
	}
	tr.notef("operator on %s: %s", n.Name, choice)
	tr.totals["operator actions, "+choice]++
	action.keepsWrites = choice == "nothing" || choice == "delete grastate.dat"
	switch choice {
	case "delete grastate.dat":
		require.NoError(tr, os.Remove(filepath.Join(n.Dir, "grastate.dat")))
	case "restore a backup":
		require.NoError(tr, n.Adopt(tr.Context(), tr.backup.dir))
	case "omit a node":
		action.omitted = n
	case "delete a table file":
		files, err := filepath.Glob(filepath.Join(n.Dir, "app", "ledger.*"))
		require.NoError(tr, err)
		require.NoError(tr, os.Remove(pick(tr.random, files...)))
		action.damaged = n
	case "truncate the redo log":
		require.NoError(tr, os.Truncate(filepath.Join(n.Dir, "ib_logfile0"), 0))
		action.damaged = n
	case "start alone":
		tr.writeWithoutGalera(n)
	}
	return action
}

func (tr *trial) writeWithoutGalera(n *realserver.Node) {
	require.NoError(tr, n.StartAlone(tr.Context()))
	session, err := n.Connect(tr.Context())
	require.NoError(tr, err)
	defer session.Close()
	for range 1 + tr.random.IntN(10) {
		require.NoError(tr, tr.ledger.write(session))
	}
	require.NoError(tr, n.Stop(tr.Context()))
}
