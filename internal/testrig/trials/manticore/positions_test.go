//go:build trials

package manticore

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

// These trials aim at records that outlive what they describe: a position in shared memory, the end of a cache, and a binlog.

func threeNodes(hasImages bool) func(*trial) {
	return func(tr *trial) { tr.createHosts(3, false, hasImages) }
}

func (tr *trial) reinstall(settings ...string) {
	require.NoError(tr, tr.cluster.Reinstall(tr.Context(), settings...))
	tr.query(tr.hosts[0], schema)
	tr.commit(&side{hosts: tr.hosts}, 2+tr.random.IntN(10))
}

// insertOrders commits that many new documents, one at a time.
func (tr *trial) insertOrders(count int, serving ...*host) {
	tr.awaitSynced(serving)
	var statements strings.Builder
	for range count {
		tr.lastID++
		fmt.Fprintf(&statements, "INSERT INTO posts:orders (id, note, qty) VALUES (%d, %s, %d);", tr.lastID, tr.text(), count)
	}
	tr.query(serving[0], statements.String())
	tr.awaitSynced(serving)
}

// follow executes a plan, and requires these documents on all nodes.
func (tr *trial) follow(p analyze.Plan, want documents) {
	tr.notef("%s: %s", p.ID, p.Title)
	if tr.random.IntN(100) < *typed {
		tr.typeSteps(p)
	} else {
		out, status := tr.runScript(p)
		require.Zero(tr, status, out)
	}
	tr.requireEverywhere(want)
	tr.totals["executed plans"]++
}

func (tr *trial) requireEverywhere(want documents) {
	tr.awaitSynced(tr.hosts)
	for _, h := range tr.hosts {
		require.Equal(tr, want, tr.documents(h, "items", "orders"), "the documents of %s", h.Name)
	}
}

// TestKilledJoiner kills a node whose binlog is written once a second. The control is the manual's plain start after the same outage.
func TestKilledJoiner(t *testing.T) {
	runTrials(t, func(tr *trial) {
		tr.reinstall("binlog_flush = 0")
		victim, others := tr.divide(1)
		outage := func() documents {
			tr.insertOrders(30, tr.hosts...)
			tr.underLoad(func() { tr.end(kill, victim...) })
			tr.insertOrders(3, others...)
			return tr.documents(others[0], "items", "orders")
		}

		want := outage()
		if tr.seed%2 == 1 {
			tr.collect("")
		} else {
			tr.underLoad(func() { tr.collect("") })
			tr.totals["collections under writes"]++
		}
		tr.follow(tr.analyze("").Plans[0], want)
		require.Equal(tr, tr.documents(others[0], "writes"), tr.documents(victim[0], "writes"))

		outage()
		tr.run(victim[0], "systemctl start manticore")
		tr.awaitSynced(tr.hosts)
		if !maps.Equal(tr.documents(others[0], "orders", "writes"), tr.documents(victim[0], "orders", "writes")) {
			tr.totals["controls that left a synced node with other documents"]++
		}
	}, threeNodes(false))
}

// TestLaggingCaches cuts the power after a batch that the binlogs have synced and the caches have not.
func TestLaggingCaches(t *testing.T) {
	runTrials(t, func(tr *trial) {
		tr.reinstall("binlog_flush = 1")
		stopped, serving := tr.divide(int(tr.seed % 2))
		tr.insertOrders(3, tr.hosts...)
		tr.end(cleanStop, stopped...)
		tr.awaitSynced(serving)
		for _, h := range tr.hosts {
			tr.run(h, "sync --file-system /var/lib/manticore")
		}

		tr.insertOrders(30, serving...)
		want, before := tr.documents(serving[0], "items", "orders"), tr.cluster.Status(tr.Context(), serving[0])
		tr.end(powerCut, tr.hosts...)

		screen, _ := tr.collect("")
		require.NotContains(tr, screen, "LWM019")
		tr.follow(tr.analyze("").Plans[0], want)

		after := tr.cluster.Status(tr.Context(), serving[0])
		if after["state_uuid"] == before["state_uuid"] {
			require.Equal(tr, before["last_committed"], after["last_committed"], "seqnos are used twice")
		}
		screen, status := tr.collect("")
		require.Zero(tr, status, screen)
		require.True(tr, tr.analyze("").Answer.Loses.Known, screen)
	}, threeNodes(true))
}

// TestStaleBinlog lets an SST overwrite the only node with the last transactions. They must come back, and survive its next restart.
func TestStaleBinlog(t *testing.T) {
	runTrials(t, func(tr *trial) {
		tr.reinstall()
		tr.insertOrders(3, tr.hosts...) // an SST from an empty table would leave the old documents in place
		newest, behind := tr.divide(1)
		tr.end(pick(tr.random, cleanStop, kill), behind[0])
		tr.awaitSynced([]*host{behind[1], newest[0]})
		tr.end(cleanStop, behind[1])
		tr.insertOrders(25, newest...)
		want := tr.documents(newest[0], "items", "orders")
		tr.end(kill, newest...)

		// The second plain start bootstraps, and the node that it found closed joins after a restart.
		tr.run(behind[1], "systemctl start manticore")
		tr.run(behind[0], "systemctl start manticore")
		tr.run(behind[1], "systemctl restart manticore")
		tr.awaitSynced(behind)
		tr.run(newest[0], fmt.Sprintf(`sed -i 's/"nodes":\[[^]]*\]/"nodes":["%s:9312"]/; s/_on_startup":true/_on_startup":false/' `+
			`/var/lib/manticore/manticore.json && rm /var/lib/manticore/gvwstate.dat && systemctl start manticore`, behind[0].Address))

		// With even seeds, clients go on writing, and use the ID of the last lost document again.
		conflicts := int(1 - tr.seed%2)
		tr.lastID -= conflicts
		tr.insertOrders(5*conflicts, tr.hosts...)
		overwritten := tr.documents(behind[0], "items", "orders")
		maps.Copy(want, overwritten)
		require.Len(tr, overwritten, len(want)-25+conflicts)

		screen, _ := tr.collect("--data")
		p := tr.analyze("").Plans[0]
		require.Equal(tr, "stop-"+newest[0].Name, p.ID, screen)
		require.Len(tr, p.Save, 1, screen)
		require.Contains(tr, screen, p.Save[0])
		saved, _ := tr.lastwrite(strings.TrimPrefix(p.Save[0], "lastwrite "))
		tr.notef("%s\n%s", screen, saved)

		tr.end(cleanStop, newest...)
		tr.collect("--data")
		tr.follow(tr.analyze("").Plans[0], overwritten)
		tr.run(newest[0], "systemctl restart manticore")
		tr.requireEverywhere(overwritten)

		tr.replay("replay.sql")
		tr.requireEverywhere(want)
	}, threeNodes(false))
}
