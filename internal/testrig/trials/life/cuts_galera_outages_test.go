//go:build trials

package life

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
)

func (g *cutGalera) kinds() []outageKind {
	if g.site.has(withArbitrator) {
		return g.arbitratorKinds()
	}
	schemaChange := outageKind{name: "during schema changes", run: g.cutDuringSchemaChanges}
	return append(g.commonKinds(), schemaChange, schemaChange,
		outageKind{name: "a stale node", run: g.cutAfterDrop},
		outageKind{name: "a disabled unit", run: g.cutWithDisabledUnit},
		outageKind{name: "a full disk", run: g.fillDisk},
		outageKind{name: "no room for an SST", run: g.leaveNoRoom},
		outageKind{name: "a mount point", run: g.damageOnMountPoint},
		outageKind{name: "a long schema change", run: g.holdCommits},
		outageKind{name: "a fork whose caches do not overlap", run: g.forkByHand},
		outageKind{name: "a member returns", run: g.memberReturns})
}

// schemaChanges is the life of one table.
var schemaChanges = []string{
	"CREATE TABLE @ (id INT PRIMARY KEY)",
	"INSERT INTO @ VALUES (1), (2), (3)",
	"ALTER TABLE @ ADD extra INT DEFAULT 7",
	"CREATE INDEX by_extra ON @ (extra)",
	"ALTER TABLE @ FORCE",
	"RENAME TABLE @ TO @_renamed",
	"ALTER TABLE @_renamed MODIFY extra BIGINT, ALGORITHM = COPY",
	"TRUNCATE @_renamed",
	"DROP TABLE @_renamed",
}

// cutDuringSchemaChanges cuts the power during a drawn statement, or just after it.
func (g *cutGalera) cutDuringSchemaChanges() {
	stop := g.startCutLoad(g.drawWriters(g.members))
	ctx, cancel := context.WithCancel(g.ctx)
	defer cancel()
	h := pick(g.random, g.members...)
	last := g.random.IntN(len(schemaChanges))
	statement := func(i int) string {
		return strings.ReplaceAll(schemaChanges[i], "@", fmt.Sprintf("changed_%d", g.number))
	}
	for i := range last {
		require.NoError(g, g.exec(ctx, h, statement(i)))
	}
	if g.oneIn(2) {
		for _, h := range g.members {
			g.on(h, "sync")
		}
	}
	var client sync.WaitGroup
	if g.oneIn(3) {
		g.notef("just after %s on %s", statement(last), h.Name)
		require.NoError(g, g.exec(ctx, h, statement(last)))
	} else {
		g.notef("during %s on %s, or the statements after it", statement(last), h.Name)
		client.Go(func() {
			_ = g.connect(ctx, h, func(conn *sql.Conn) (err error) { // it ends with the cut
				for i := last; err == nil; i++ {
					_, err = conn.ExecContext(ctx, statement(i%len(schemaChanges)))
				}
				return err
			})
		})
		g.sleep(2*time.Millisecond, 60*time.Millisecond)
	}
	g.cut(g.members...)
	cancel()
	client.Wait()
	stop()
	g.recoverAll(truth{mayHaveDamage: true})
}

// forkByHand lets a node fall further behind than the caches reach. After the others have lost power, an operator bootstraps it.
func (g *cutGalera) forkByHand() {
	stale, others := g.divide(1)
	h := stale[0]
	g.stop(h)
	newer := g.writesDuring(func() {
		stop := g.startCutLoad(others)
		for i := range 12 { // 3 MiB
			require.NoError(g, g.exec(g.ctx, others[0], fmt.Sprintf("REPLACE INTO filler VALUES (%d, REPEAT('y', 262144))", i)))
			require.NoError(g, g.exec(g.ctx, others[0], "DELETE FROM filler"))
		}
		g.flushLogs(others...)
		if g.oneIn(2) { // otherwise the disks still have the caches from before
			for _, other := range others {
				g.on(other, "sync")
			}
		}
		g.cut(others...)
		stop()
	})
	g.notef("%s is bootstrapped by hand", h.Name)
	g.on(h, "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "+hostDataDir+"/grastate.dat && galera_new_cluster")
	own := g.writesDuring(func() {
		stop := g.startCutLoad(stale)
		g.flushLogs(h)
		if g.oneIn(3) {
			stop()
			g.stop(h)
		}
		g.cut(h)
		stop()
	})
	g.recoverAll(truth{sides: []side{{others, newer}, {stale, own}}})
}

// flushLogs makes the commits so far durable with any settings, so that the fork is on the disks.
func (g *cutGalera) flushLogs(hosts ...*host) {
	for _, h := range hosts {
		require.NoError(g, g.exec(g.ctx, h, "FLUSH LOCAL ENGINE LOGS"))
	}
}

// memberReturns recovers the cluster without one node, which may be ahead. Its host boots when the others serve again.
func (g *cutGalera) memberReturns() {
	absent, present := g.divide(1)
	_, newer := g.recoverWithout(absent, present)
	g.powerOn(absent...)
	g.givenUp = append(g.givenUp, g.recover(truth{present: g.members, sides: []side{{present, newer}}})...)
}
