package powercut

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// patience is how long the operator waits for a block before a new analysis.
const patience = 2 * time.Minute

// A paste is one block of the screen, with the hosts that it names. Without hosts it runs on the operator's machine.
type paste struct {
	analyze.Command
	text  string
	hosts []*host
}

// mistakeKinds are outages in which the operator pastes the blocks of the screen, and makes one mistake.
func (tr *trial) mistakeKinds() []outageKind {
	kind := func(name string, attempt func()) outageKind {
		return outageKind{name: name, run: func() { tr.recoverDespite(name, attempt) }}
	}
	return []outageKind{
		kind("wrong host", tr.pasteOnWrongHost), kind("skipped step", tr.skipStep), kind("old blocks", tr.pasteOldBlocks),
		kind("swapped names", tr.swapNames), kind("full disk", tr.pasteOnFullDisk), kind("dropped connection", tr.dropConnection),
	}
}

// recoverDespite kills the servers, lets the operator make a first attempt, and then follows new analyses. No write may be lost:
// the commits were synced, and an intact node has all of them.
func (tr *trial) recoverDespite(mistake string, attempt func()) {
	tr.useCopies = false
	if mistake == "old blocks" && tr.lastPastes == nil {
		tr.killServers()
		require.True(tr, tr.pasteAll(tr.readScreen(tr.collect(tr.hosts))), "a printed step has failed")
		require.NoError(tr, tr.family.awaitService(tr.hosts))
	}
	intact := tr.killServers()
	attempt()
	r, _ := tr.decide(truth{present: tr.hosts}, intact)
	if len(r.plan().Commands) > 0 {
		tr.count(mistake + ": a second plan was needed")
	}
	tr.execute(r, tr.hosts)
	require.NoError(tr, tr.family.awaitService(tr.hosts), "the cluster does not serve after the plan")
	acknowledged := tr.acknowledged()
	missing := clusters.Missing(acknowledged, tr.checkTables(tr.hosts))
	tr.add(tr.familyName+": acknowledged writes looked up", len(acknowledged))
	tr.notef("%d of %d acknowledged writes are missing", len(missing), len(acknowledged))
	if err := oracle.CheckLoss(r.Answer.Loses, missing, acknowledged); err != nil {
		tr.violatef("lost writes", "%v", err)
	}
	if !tr.Failed() {
		tr.family.tidy(tr.hosts)
	}
}

// killServers ends all servers under load. One may have left earlier, and one may be damaged. It returns the other hosts.
func (tr *trial) killServers() (intact []*host) {
	odd, others := tr.divide(1)
	isStale := tr.oneIn(2)
	writers := tr.hosts
	if isStale {
		tr.stop(odd...)
		writers = others
	}
	stop := tr.startLoad(writers)
	require.NoError(tr, tr.cluster.Crash(tr.ctx, names(writers)))
	stop()
	damage := pick(tr.random, tr.family.damages()...)
	tr.notef("the servers were killed; %s is stale: %t; its damage: %s", odd[0].Name, isStale, damage)
	tr.run(odd[0], damage)
	return others
}

// readScreen returns the blocks of an analysis. They are the old blocks of the next outage.
func (tr *trial) readScreen(arguments string) (pastes []paste) {
	r := tr.analyze(arguments)
	for _, step := range phrase.Sequence(slices.Concat(r.Answer.Now, r.Answer.Then)) {
		for _, group := range recovery.Blocks(step.Commands) {
			c := group[0]
			if c.Task() != "" {
				continue
			}
			hosts := lists.Where(tr.hosts, func(h *host) bool { return c.On(h.Name) })
			pastes = append(pastes, paste{c, recovery.Pasted(group...), hosts})
		}
	}
	tr.lastPastes = pastes
	return pastes
}

// pasteAll pastes blocks until one fails, and reports whether none did.
func (tr *trial) pasteAll(pastes []paste) bool {
	return !slices.ContainsFunc(pastes, func(p paste) bool { return !tr.pasteWithin(p, patience) })
}

// pasteWithin pastes a block on all its hosts at once, and reports whether it has succeeded everywhere.
func (tr *trial) pasteWithin(p paste, limit time.Duration) bool {
	if len(p.hosts) == 0 {
		_, status := tr.shell(p.text)
		if out := filepath.Join(tr.dir, "OUT"); strings.HasPrefix(p.text, "lastwrite repair") && status == 0 {
			require.NoError(tr, testhost.Each(tr.hosts, func(h *host) error { return tr.cluster.Deliver(tr.ctx, out, h) }))
			require.NoError(tr, os.RemoveAll(out))
		}
		return status <= 1
	}
	ctx, cancel := context.WithTimeout(tr.ctx, limit)
	defer cancel()
	tr.story = append(tr.story, time.Now().Format(time.TimeOnly)+" "+strings.Join(names(p.hosts), ", ")+"# "+p.text)
	var mutex sync.Mutex
	err := testhost.Each(p.hosts, func(h *host) error {
		out, err := h.Command(ctx, p.text).CombinedOutput()
		mutex.Lock()
		defer mutex.Unlock()
		tr.story = append(tr.story, string(out))
		if err != nil {
			tr.notef("%q has failed on %s: %v: %s", p.Does, h.Name, err, strings.TrimSpace(string(out)))
		}
		return err
	})
	return err == nil
}

// drawPaste returns the position of a block that acts on a host, and that fits if any does.
func (tr *trial) drawPaste(pastes []paste, fits func(paste) bool) int {
	var acting, fitting []int
	for i, p := range pastes {
		if len(p.hosts) > 0 && !p.Check {
			acting = append(acting, i)
			if fits(p) {
				fitting = append(fitting, i)
			}
		}
	}
	require.NotEmpty(tr, acting, "the answer has no step")
	if len(fitting) == 0 {
		fitting = acting
	}
	return pick(tr.random, fitting...)
}

// isDecisive reports whether a block changes files or bootstraps.
func isDecisive(p paste) bool { return p.Changes || strings.Contains(p.text, "galera_new_cluster") }

// pasteOnWrongHost mixes up two terminals. After a refusal the operator pastes the block where it belongs, and otherwise continues.
func (tr *trial) pasteOnWrongHost() {
	pastes := tr.readScreen(tr.collect(tr.hosts))
	at := tr.drawPaste(pastes, func(p paste) bool { return isDecisive(p) && len(p.hosts) < len(tr.hosts) })
	wrong := pastes[at]
	others := lists.Where(tr.hosts, func(h *host) bool { return !slices.Contains(wrong.hosts, h) })
	if len(others) == 0 {
		tr.count("wrong host: every block was for all hosts")
		tr.pasteAll(pastes)
		return
	}
	if !tr.pasteAll(pastes[:at]) {
		return
	}
	wrong.hosts = []*host{pick(tr.random, others...)}
	tr.notef("MISTAKE: %q goes to %s", wrong.Does, wrong.hosts[0].Name)
	if tr.pasteWithin(wrong, patience) {
		tr.count("wrong host: the block ran")
		at++
	} else {
		tr.count("wrong host: the block refused")
	}
	tr.pasteAll(pastes[at:])
}

func (tr *trial) skipStep() {
	pastes := tr.readScreen(tr.collect(tr.hosts))
	at := tr.drawPaste(pastes, isDecisive)
	tr.notef("MISTAKE: %q on %v is skipped", pastes[at].Does, names(pastes[at].hosts))
	tr.pasteAll(slices.Concat(pastes[:at], pastes[at+1:]))
}

// pasteOldBlocks pastes the blocks of the previous outage. Its repaired copies are still on the hosts.
func (tr *trial) pasteOldBlocks() {
	tr.notef("MISTAKE: the blocks of the previous outage are pasted")
	if !tr.pasteAll(lists.Where(tr.lastPastes, func(p paste) bool { return len(p.hosts) > 0 })) {
		tr.count("old blocks: one stopped")
	}
}

// swapNames saves the archives of two hosts under each other's names.
func (tr *trial) swapNames() {
	tr.installSSH()
	archives := tr.copyWithTar(tr.hosts, "swapped")
	two, _ := tr.divide(2)
	tr.notef("MISTAKE: the archives of %v are swapped", names(two))
	out, status := tr.shell(fmt.Sprintf("cd swapped && mv %[1]s.tar other && mv %[2]s.tar %[1]s.tar && mv other %[2]s.tar", two[0].Name, two[1].Name))
	require.Zero(tr, status, out)
	earlier := tr.lastPastes
	pastes := tr.readScreen(archives)
	tr.lastPastes = earlier
	if !slices.ContainsFunc(pastes, func(p paste) bool { return len(p.hosts) > 0 && !p.Check }) {
		tr.count("swapped names: the answer gave no steps")
	} else if !tr.pasteAll(pastes) {
		tr.count("swapped names: a block stopped")
	}
}

// pasteOnFullDisk fills the disk of a host just before a block. The operator frees it after the first failure.
func (tr *trial) pasteOnFullDisk() {
	pastes := tr.readScreen(tr.collect(tr.hosts))
	at := tr.drawPaste(pastes, isDecisive)
	if !tr.pasteAll(pastes[:at]) {
		return
	}
	h := pick(tr.random, pastes[at].hosts...)
	tr.notef("MISTAKE: the disk of %s is full before %q", h.Name, pastes[at].Does)
	tr.run(h, "fallocate --length $(df --output=avail / | tail -n 1)K /filler; cat /dev/zero >>/filler || true")
	if !tr.pasteAll(pastes[at:]) {
		tr.count("full disk: a block stopped")
	}
	tr.run(h, "rm /filler")
}

// dropConnection kills a block after some milliseconds, and abandons the plan.
func (tr *trial) dropConnection() {
	pastes := tr.readScreen(tr.collect(tr.hosts))
	at := tr.drawPaste(pastes, isDecisive)
	if tr.pasteAll(pastes[:at]) {
		limit := time.Duration(20+tr.random.IntN(300)) * time.Millisecond
		tr.notef("MISTAKE: the connection drops %s into %q", limit, pastes[at].Does)
		tr.pasteWithin(pastes[at], limit)
	}
}
