//go:build trials

package life

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	// resetQuorum has two forms. With Debian 13's wsrep-provider plugin the server refuses the guide's statement, and has a variable for it.
	resetQuorum = `mariadb -e "SET GLOBAL wsrep_provider_options = \"pc.bootstrap=YES\"" || mariadb -e "SET GLOBAL wsrep_provider_pc_bootstrap = 1"`

	// meetingTime is longer than listening servers need to find each other and to form a cluster.
	meetingTime = 8 * time.Second
)

func (g *galera) resume() {
	first := g.members[0]
	require.NoError(g, g.bootstrap(first))
	require.NoError(g, g.enterOnAll(g.members[1:], g.startCommand()))
	require.NoError(g, g.awaitService(g.members))
	require.NoError(g, g.endBootstrap(first, g.members))
}

func (g *galera) startEnabled(h *host) error {
	if g.site.has(inContainer) {
		return h.Run(g.ctx, "docker start db")
	}
	return h.Run(g.ctx, "systemctl start --no-block mariadb")
}

// awaitSettled tells the two kinds of starts apart. With a saved view a server waits without a limit, and otherwise for 30 seconds.
func (g *galera) awaitSettled(h *host) {
	_, noView := os.Stat(h.Path(g.dataDir() + "/gvwstate.dat"))
	g.await(arrivalTime, func() bool { return isListening(h) })
	if noView == nil {
		g.await(meetingTime, func() bool { return g.isServing(g.ctx, h) })
		return
	}

	g.await(arrivalTime, func() bool { return !isListening(h) || g.isServing(g.ctx, h) })
	g.await(meetingTime, func() bool { return g.restarts(h) > 0 || !g.site.has(inContainer) && !g.hasProcess(h) })
}

func (g *galera) restarts(h *host) int {
	if g.site.has(inContainer) {
		return g.numberFrom(h, "docker inspect --format '{{.RestartCount}}' db")
	}
	return g.numberFrom(h, "systemctl show --value --property NRestarts mariadb")
}

func (g *galera) isServing(ctx context.Context, h *host) bool {
	if !isListening(h) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	rows, _ := g.query(ctx, h, "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_cluster_status', 'wsrep_ready')") // no answer is no service
	return slices.Equal(rows, []string{"wsrep_cluster_status\tPrimary", "wsrep_ready\tON"})
}

func (g *galera) writeOnce(ctx context.Context, h *host) error {
	return g.connect(ctx, h, func(conn *sql.Conn) error {
		_, err := g.writeAfter(ctx, conn, 0)
		return err
	})
}

func (g *galera) storedWrites(ctx context.Context, h *host) ([]string, error) {
	return g.query(ctx, h, "SET wsrep_sync_wait = 15; SELECT id FROM shop.writes")
}

// followGuide joins a Primary Component if there is one, resets the quorum of a server that still answers, or else bootstraps.
func (g *galera) followGuide(inventory) error {
	_ = g.enterOnAll(g.members, g.besideServer(`mariadb --connect-timeout=3 -NBe "SHOW STATUS LIKE \"wsrep_cluster_status\""`)) // it fails where none runs
	serving := lists.Where(g.members, func(h *host) bool { return g.isServing(g.ctx, h) })
	if len(serving) > 0 {
		return g.joinInTurn(serving)
	}

	// No listed outage leaves more than one, so there are no positions to compare.
	if up := g.runningMembers(); len(up) > 0 {
		if _, err := g.enter(up[0], g.besideServer(resetQuorum)); err != nil {
			return err
		}
		return g.joinInTurn(up)
	}

	if err := g.stopByGuide(g.members...); err != nil {
		return err
	}
	_ = g.readPositions(g.members) // a node whose recovery fails ranks last
	serving, err := g.bootstrapMostAdvanced(g.members)
	if err != nil {
		return err
	}
	if err := g.joinInTurn(serving); err != nil {
		return err
	}
	return g.endBootstrap(serving[0], g.members)
}

func (g *galera) stopByGuide(hosts ...*host) error {
	if g.site.has(inContainer) {
		return g.enterOnAll(hosts, fmt.Sprint("docker stop --time ", *stopPatience, " db"))
	}
	return g.stopOrKill(hosts, "mariadb")
}

// joinInTurn starts the other members. One that fails is emptied, so that it gets an SST.
func (g *galera) joinInTurn(serving []*host) error {
	for _, h := range except(g.members, names(serving)...) {
		if g.join(h) == nil {
			continue
		}
		if err := g.stopByGuide(h); err != nil {
			return err
		}
		if _, err := g.enter(h, "rm -rf "+g.dataDir()+"/*"); err != nil {
			return err
		}
		if err := g.join(h); err != nil {
			return err
		}
	}
	return nil
}

func (g *galera) join(h *host) error {
	if _, err := g.enter(h, g.startCommand()); err != nil {
		return err
	}

	// A joiner that fails closes its port, also if its server keeps running. A unit's start has waited for the port to open.
	if g.site.has(inContainer) {
		g.await(arrivalTime, func() bool { return isListening(h) || g.restarts(h) > 0 })
	}
	g.await(time.Minute, func() bool { return !isListening(h) || g.isServing(g.ctx, h) })
	if !g.isServing(g.ctx, h) {
		return errors.New(h.Name + " does not join")
	}
	return nil
}
