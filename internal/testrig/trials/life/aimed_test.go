//go:build trials

package life

import (
	"database/sql"
	"flag"
	"fmt"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var isAimed = flag.Bool("aimed", false, "run the aimed outages: shifted positions, the README's uses, and sequences")

const jointStart = "restore-primary-component"

// An aimedOutage leaves three stopped nodes, of which the last is the most advanced.
type aimedOutage struct {
	name string
	run  func(g *galera)
}

var (
	crashInOneView  = aimedOutage{"crash", (*galera).crashAtUnequalSeqnos}
	cleanStops      = aimedOutage{"stops", (*galera).stopAtUnequalSeqnos}
	crashAfterAStop = aimedOutage{"stop-then-crash", (*galera).crashAfterStop}
)

func newAimedRun(t *testing.T) *run {
	if !*isAimed {
		t.Skip("aimed outages run only with -aimed")
	}
	return newRun(t)
}

// aim lets a new cluster die, runs its control, and leaves the recoveries to a function. They run on clones.
func (r *run) aim(t *testing.T, name string, s site, outage func(*galera), recoverAll func(*galera, expectation)) {
	r.start(func() {
		t.Run(name, func(t *testing.T) {
			g := newLife(t, r, "galera", *firstSeed, s).family.(*galera)
			g.notef("site: %s", s)
			g.form()
			g.load(g.members...)
			outage(g)

			expected := g.runControl()
			require.NoError(g, g.desk.Connect(g.ctx, g.members))
			recoverAll(g, expected)
		})
	})
}

// attempt runs one recovery, unless -only omits it. The function returns what has happened, and an error for a failure.
func (g *galera) attempt(name string, try func() (string, error)) {
	name = g.Name() + "/" + name
	if !regexp.MustCompile(*only).MatchString(name) {
		return
	}

	g.record("RECOVERY " + name)
	outcome, err := try()
	if err != nil {
		outcome = "FAILED"
		g.Errorf("%s: %v", name, err)
	}
	g.count(fmt.Sprintf("%s: %s", g.site[0], outcome))
	g.notef("RESULT %s: %s", name, outcome)
}

// onClones connects the desk to new clones of the dead hosts for one recovery.
func (g *galera) onClones(try func(clones []*host) (string, error)) (outcome string, err error) {
	g.withClones(func(clones []*host) {
		require.NoError(g, g.desk.Connect(g.ctx, clones))
		outcome, err = try(clones)
	})
	return outcome, err
}

// writeThrough commits transactions through one connection, and returns as soon as the last is acknowledged.
func (g *galera) writeThrough(h *host, count int) {
	acknowledged := g.acknowledged()
	var previous int64
	_, err := fmt.Sscan(acknowledged[len(acknowledged)-1], &previous)
	require.NoError(g, err)

	require.NoError(g, g.connect(g.ctx, h, func(conn *sql.Conn) (err error) {
		for i := 0; i < count && err == nil; i++ {
			previous, err = g.writeAfter(g.ctx, conn, previous)
		}
		return err
	}))
}

// whilePaused runs a function while a member, which has all earlier transactions, receives further ones without applying them.
func (g *galera) whilePaused(h *host, during func()) {
	require.NoError(g, g.connect(g.ctx, h, func(conn *sql.Conn) error {
		_, err := conn.ExecContext(g.ctx, "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM shop.writes; FLUSH TABLES WITH READ LOCK")
		if err == nil {
			during()
		}
		return err
	}))
}

// crashAtUnequalSeqnos leaves the members of one view at N-3, N-1 and N. A shift by one can thus hide which is the most advanced.
func (g *galera) crashAtUnequalSeqnos() {
	first, second, last := g.members[0], g.members[1], g.members[2]
	g.whilePaused(first, func() {
		g.writeThrough(last, 2)
		g.whilePaused(second, func() {
			time.Sleep(2 * time.Second) // an applier does not wait for its redo log
			g.cutAfterCommit()
		})
	})
	g.boot(g.members...)
	g.keepDown(g.members)

	// A pause saves the position, which a node that is merely slow does not.
	for _, h := range []*host{first, second} {
		g.on(h, "sed -i 's/^seqno:.*/seqno:   -1/' "+g.dataDir()+"/grastate.dat")
	}
}

// stopAtUnequalSeqnos stops the members in order, and writes after each stop.
func (g *galera) stopAtUnequalSeqnos() {
	for _, h := range g.members {
		g.writeThrough(g.members[2], 1)
		g.stop(h)
	}
}

// cutAfterCommit cuts the power just after a commit on the last member. With a binary log, InnoDB then has that transaction as prepared.
// The redo log gets its commit within a second, so the trial prolongs that second.
func (g *galera) cutAfterCommit() {
	last := g.members[2]
	g.exec(last, "SET GLOBAL innodb_flush_log_at_timeout = 600")
	g.writeThrough(last, 1)
	g.powerOff(g.members...)
}

// crashAfterStop leaves the first member behind, and outside the view of the others.
func (g *galera) crashAfterStop() {
	g.stop(g.members[0])
	g.writeThrough(g.members[2], 4)
	g.cutAfterCommit()
	g.boot(g.members...)
	g.keepDown(g.members)
}
