//go:build trials

package life

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// pastePatience is how long the operator waits for a block before a new analysis.
const pastePatience = 2 * time.Minute

// A paste is one block of the screen, with the hosts that it names. Without hosts it runs on the operator's machine.
type paste struct {
	analyze.Command
	text  string
	hosts []*host
}

// mistakeKinds are outages in which the operator pastes the blocks of the screen, and makes one mistake.
func (l *cutLife) mistakeKinds() []outageKind {
	kind := func(name string, attempt func()) outageKind {
		return outageKind{name: name, run: func() { l.recoverDespite(name, attempt) }}
	}
	return []outageKind{
		kind("wrong host", l.pasteOnWrongHost), kind("skipped step", l.skipStep), kind("old blocks", l.pasteOldBlocks),
		kind("swapped names", l.swapNames), kind("full disk", l.pasteOnFullDisk), kind("dropped connection", l.dropConnection),
	}
}

// recoverDespite kills the servers, lets the operator make a first attempt, and then follows new analyses. No write may be lost:
// the commits were synced, and an intact node has all of them.
func (l *cutLife) recoverDespite(mistake string, attempt func()) {
	l.useCopies = false
	if mistake == "old blocks" && l.lastPastes == nil {
		l.killAndDamage()
		require.True(l, l.pasteAll(l.readScreen(l.gather(l.members))), "a printed step has failed")
		require.NoError(l, l.database.awaitService(l.members))
	}
	intact := l.killAndDamage()
	attempt()
	r, _ := l.decide(truth{present: l.members}, intact)
	if len(r.Plans[0].Commands) > 0 {
		l.tally(mistake + ": a second plan was needed")
	}
	l.execute(r, l.members)
	require.NoError(l, l.database.awaitService(l.members), "the cluster does not serve after the plan")
	acknowledged := l.acknowledged()
	missing := clusters.Missing(acknowledged, l.checkTables(l.members))
	l.add(l.familyName+": acknowledged writes looked up", len(acknowledged))
	l.notef("%d of %d acknowledged writes are missing", len(missing), len(acknowledged))
	if err := oracle.CheckLoss(r.Answer.Loses, missing, acknowledged); err != nil {
		l.violatef("lost writes", "%v", err)
	}
	if !l.Failed() {
		l.database.tidy(l.members)
	}
}

// killAndDamage ends all servers under load. One may have left earlier, and one may be damaged. It returns the other hosts.
func (l *cutLife) killAndDamage() (intact []*host) {
	odd, others := l.divide(1)
	isStale := l.oneIn(2)
	writers := l.members
	if isStale {
		l.stop(odd...)
		writers = others
	}
	stop := l.startCutLoad(writers)
	require.NoError(l, l.cluster.Crash(l.ctx, names(writers)))
	stop()
	damage := pick(l.random, l.database.damages()...)
	l.notef("the servers were killed; %s is stale: %t; its damage: %s", odd[0].Name, isStale, damage)
	l.on(odd[0], damage)
	return others
}

// readScreen returns the blocks of an analysis. They are the old blocks of the next outage.
func (l *cutLife) readScreen(arguments string) (pastes []paste) {
	r := l.analyze(arguments)
	for _, step := range phrase.Sequence(slices.Concat(r.Answer.Now, r.Answer.Then)) {
		for _, group := range recovery.Blocks(step.Commands) {
			c := group[0]
			if c.Task() != "" {
				continue
			}
			hosts := lists.Where(l.members, func(h *host) bool { return c.On(h.Name) })
			pastes = append(pastes, paste{c, recovery.Pasted(group...), hosts})
		}
	}
	l.lastPastes = pastes
	return pastes
}

// pasteAll pastes blocks until one fails, and reports whether none did.
func (l *cutLife) pasteAll(pastes []paste) bool {
	return !slices.ContainsFunc(pastes, func(p paste) bool { return !l.pasteWithin(p, pastePatience) })
}

// pasteWithin pastes a block on all its hosts at once, and reports whether it has succeeded everywhere.
func (l *cutLife) pasteWithin(p paste, limit time.Duration) bool {
	if len(p.hosts) == 0 {
		_, status := l.desk.Shell(l.ctx, p.text)
		if out := filepath.Join(l.desk.Dir, "OUT"); strings.HasPrefix(p.text, "lastwrite repair") && status == 0 {
			require.NoError(l, testhost.Each(l.members, func(h *host) error { return l.cluster.Deliver(l.ctx, out, h) }))
			require.NoError(l, os.RemoveAll(out))
		}
		return status <= 1
	}
	ctx, cancel := context.WithTimeout(l.ctx, limit)
	defer cancel()
	l.record(strings.Join(names(p.hosts), ", ") + "# " + p.text)
	err := testhost.Each(p.hosts, func(h *host) error {
		out, err := h.Command(ctx, p.text).CombinedOutput()
		l.record(string(out))
		if err != nil {
			l.notef("%q has failed on %s: %v: %s", p.Does, h.Name, err, strings.TrimSpace(string(out)))
		}
		return err
	})
	return err == nil
}

// drawPaste returns the position of a block that acts on a host, and that fits if any does.
func (l *cutLife) drawPaste(pastes []paste, fits func(paste) bool) int {
	var acting, fitting []int
	for i, p := range pastes {
		if len(p.hosts) > 0 && !p.Check {
			acting = append(acting, i)
			if fits(p) {
				fitting = append(fitting, i)
			}
		}
	}
	require.NotEmpty(l, acting, "the answer has no step")
	if len(fitting) == 0 {
		fitting = acting
	}
	return pick(l.random, fitting...)
}

// isDecisive reports whether a block changes files or bootstraps.
func isDecisive(p paste) bool { return p.Changes || strings.Contains(p.text, "galera_new_cluster") }

// pasteOnWrongHost mixes up two terminals. After a refusal the operator pastes the block where it belongs, and otherwise continues.
func (l *cutLife) pasteOnWrongHost() {
	pastes := l.readScreen(l.gather(l.members))
	at := l.drawPaste(pastes, func(p paste) bool { return isDecisive(p) && len(p.hosts) < len(l.members) })
	wrong := pastes[at]
	others := lists.Where(l.members, func(h *host) bool { return !slices.Contains(wrong.hosts, h) })
	if len(others) == 0 {
		l.tally("wrong host: every block was for all hosts")
		l.pasteAll(pastes)
		return
	}
	if !l.pasteAll(pastes[:at]) {
		return
	}
	wrong.hosts = []*host{pick(l.random, others...)}
	l.notef("MISTAKE: %q goes to %s", wrong.Does, wrong.hosts[0].Name)
	if l.pasteWithin(wrong, pastePatience) {
		l.tally("wrong host: the block ran")
		at++
	} else {
		l.tally("wrong host: the block refused")
	}
	l.pasteAll(pastes[at:])
}

func (l *cutLife) skipStep() {
	pastes := l.readScreen(l.gather(l.members))
	at := l.drawPaste(pastes, isDecisive)
	l.notef("MISTAKE: %q on %v is skipped", pastes[at].Does, names(pastes[at].hosts))
	l.pasteAll(slices.Concat(pastes[:at], pastes[at+1:]))
}

// pasteOldBlocks pastes the blocks of the previous outage. Its repaired copies are still on the hosts.
func (l *cutLife) pasteOldBlocks() {
	l.notef("MISTAKE: the blocks of the previous outage are pasted")
	if !l.pasteAll(lists.Where(l.lastPastes, func(p paste) bool { return len(p.hosts) > 0 })) {
		l.tally("old blocks: one stopped")
	}
}

// swapNames saves the archives of two hosts under each other's names.
func (l *cutLife) swapNames() {
	require.NoError(l, l.desk.Connect(l.ctx, l.allHosts()))
	archives := l.copyWithTar(l.members, "swapped")
	two, _ := l.divide(2)
	l.notef("MISTAKE: the archives of %v are swapped", names(two))
	out, status := l.desk.Shell(l.ctx, fmt.Sprintf("cd swapped && mv %[1]s.tar other && mv %[2]s.tar %[1]s.tar && mv other %[2]s.tar", two[0].Name, two[1].Name))
	require.Zero(l, status, out)
	earlier := l.lastPastes
	pastes := l.readScreen(archives)
	l.lastPastes = earlier
	if !slices.ContainsFunc(pastes, func(p paste) bool { return len(p.hosts) > 0 && !p.Check }) {
		l.tally("swapped names: the answer gave no steps")
	} else if !l.pasteAll(pastes) {
		l.tally("swapped names: a block stopped")
	}
}

// pasteOnFullDisk fills the disk of a host just before a block. The operator frees it after the first failure.
func (l *cutLife) pasteOnFullDisk() {
	pastes := l.readScreen(l.gather(l.members))
	at := l.drawPaste(pastes, isDecisive)
	if !l.pasteAll(pastes[:at]) {
		return
	}
	h := pick(l.random, pastes[at].hosts...)
	l.notef("MISTAKE: the disk of %s is full before %q", h.Name, pastes[at].Does)
	l.on(h, "fallocate --length $(df --output=avail / | tail -n 1)K /filler; cat /dev/zero >>/filler || true")
	if !l.pasteAll(pastes[at:]) {
		l.tally("full disk: a block stopped")
	}
	l.on(h, "rm /filler")
}

// dropConnection kills a block after some milliseconds, and abandons the plan.
func (l *cutLife) dropConnection() {
	pastes := l.readScreen(l.gather(l.members))
	at := l.drawPaste(pastes, isDecisive)
	if l.pasteAll(pastes[:at]) {
		limit := time.Duration(20+l.random.IntN(300)) * time.Millisecond
		l.notef("MISTAKE: the connection drops %s into %q", limit, pastes[at].Does)
		l.pasteWithin(pastes[at], limit)
	}
}
