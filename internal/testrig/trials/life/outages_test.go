//go:build trials

package life

import (
	"context"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// suspectTime is longer than the servers need to give up on a silent member.
const suspectTime = 9 * time.Second

// commonOutages are the outages of every family.
func (l *life) commonOutages() []step {
	return []step{
		{"all hosts lose power under load", l.cutAll},
		{"the hosts lose power one after another", l.cutInTurn},
		{"all servers are killed under load", l.killAll},
		{"all servers are stopped one after another", l.stopInTurn},
		{"the hosts lose power while one server is stopped for maintenance", l.cutDuringMaintenance},
		{"one server crashes, and the others are stopped later", l.stopAfterCrash},
	}
}

func (l *life) cutAll() {
	stop := l.startLoad(l.members...)
	l.powerOff(l.members...)
	stop()
	l.boot(l.members...)
}

func (l *life) cutInTurn() {
	stop := l.startLoad(l.members...)
	for i, h := range shuffled(l.random, l.members) {
		if i > 0 {
			time.Sleep(suspectTime)
		}
		l.powerOff(h)
	}
	stop()
	l.boot(l.members...)
}

func (l *life) killAll() {
	stop := l.startLoad(l.members...)
	l.kill(l.members...)
	stop()
}

func (l *life) stopInTurn() {
	stop := l.startLoad(l.members...)
	l.stop(shuffled(l.random, l.members)...)
	stop()
}

func (l *life) cutDuringMaintenance() {
	stopped, others := l.divide(1)
	l.stop(stopped...)
	stop := l.startLoad(others...)
	l.powerOff(l.members...)
	stop()
	l.boot(l.members...)
}

func (l *life) stopAfterCrash() {
	crashed, others := l.divide(1)
	l.kill(crashed...)
	l.load(others...)
	l.stop(others...)
}

// startLoad starts a client on each writer, and returns once they have had some writes acknowledged.
func (l *life) startLoad(writers ...*host) (stop func()) {
	wanted := len(l.acknowledged()) + 10 + l.random.IntN(20)
	stop = l.startWriters(writers...)
	require.Eventually(l, func() bool {
		now, _ := l.cluster.Ledger.Read()
		return len(now) >= wanted
	}, serviceTimeout, 100*time.Millisecond, "%v acknowledge no writes", names(writers))
	return stop
}

// startWriters starts a client on each host, which writes whenever its server answers.
func (l *life) startWriters(writers ...*host) (stop func()) {
	ctx, cancel := context.WithCancel(l.ctx)
	var clients sync.WaitGroup
	for _, h := range writers {
		clients.Go(func() {
			for ctx.Err() == nil && h.IsOn() {
				_ = l.family.write(ctx, h) // the server is gone, or refuses
				pause(ctx, 300*time.Millisecond)
			}
		})
	}
	stop = func() {
		cancel()
		clients.Wait()
	}
	l.Cleanup(stop)
	return stop
}

// writeInterval returns a client's pause between writes. A power cut has to meet writes that are not yet on a disk.
func (l *life) writeInterval(usual time.Duration) time.Duration {
	if l.site.has(losesPageCache) {
		return 20 * time.Millisecond
	}
	return usual
}

// load writes for a moment.
func (l *life) load(writers ...*host) { l.startLoad(writers...)() }

func (l *life) acknowledged() []string {
	ids, err := l.cluster.Ledger.Read()
	require.NoError(l, err)
	return ids
}

// stop shuts servers down cleanly, one after another.
func (l *life) stop(hosts ...*host) {
	for _, h := range hosts {
		l.record(h.Name + " stops")
		require.NoError(l, l.family.stopServer(h))
	}
}

// kill ends servers at once, and nothing starts them again.
func (l *life) kill(hosts ...*host) {
	l.notef("%v are killed", names(hosts))
	require.NoError(l, l.family.killServers(hosts))
}

// powerOff keeps the page cache, except at a site that loses it.
func (l *life) powerOff(hosts ...*host) {
	l.notef("%v lose power", names(hosts))
	if l.site.has(losesPageCache) {
		require.NoError(l, testhost.CutPower(l.ctx, lists.Where(hosts, (*host).IsOn)...))
		return
	}
	require.NoError(l, testhost.Each(hosts, (*host).PowerOff))
}

// boot powers hosts on. Their servers stay down.
func (l *life) boot(hosts ...*host) {
	require.NoError(l, testhost.Each(hosts, func(h *host) error { return h.Boot(l.ctx) }))

	// A host has a new MAC address after each boot.
	for _, h := range lists.Where(l.cluster.Hosts(), (*host).IsOn) {
		l.on(h, "ip neighbour flush all")
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
