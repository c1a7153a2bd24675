//go:build trials

package raft

import (
	"context"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// A workload is one client for each member. Each write needs a permit, so the clients are idle while the trial analyzes.
type workload struct {
	permits chan struct{}
	written chan struct{}
	stop    func()
}

func (tr *trial) startWorkload() *workload {
	ctx, cancel := context.WithCancel(tr.Context())
	var clients sync.WaitGroup
	w := &workload{permits: make(chan struct{}, 100), written: make(chan struct{}, 1)}
	w.stop = func() {
		cancel()
		clients.Wait()
	}
	for _, h := range tr.members {
		clients.Go(func() {
			for tr.cluster.IsStarted(h) {
				select {
				case <-ctx.Done():
					return
				case <-w.permits:
				}
				if tr.cluster.IsStarted(h) && tr.cluster.CreateProfile(ctx, h) == nil {
					select {
					case w.written <- struct{}{}:
					default:
					}
				}
			}
		})
	}
	return w
}

// advance returns after about this many acknowledged writes, with further ones in flight.
// Without a quorum it gives up soon.
func (w *workload) advance(writes int) {
	for range writes {
		for len(w.permits) < 4 {
			w.permits <- struct{}{}
		}
		select {
		case <-w.written:
		case <-time.After(3 * time.Second):
			return
		}
	}
}

// causeOutage takes members down one by one under load, and then the rest together.
// It leaves all hosts on, with no daemon running.
func (tr *trial) causeOutage(load *workload) {
	ctx := tr.Context()
	var isolated []*testhost.Host
	for _, h := range pickSome(tr.random, tr.random.IntN(len(tr.members)+1), tr.members) {
		load.advance(1 + tr.random.IntN(12))
		switch how := pick(tr.random, "kill", "stop", "partition"); {
		case how == "partition" && len(tr.members) > 1:
			tr.notef("%s is partitioned", h.Name)
			isolated = append(isolated, h)
			require.NoError(tr, tr.cluster.Partition(ctx, isolated...))
			if tr.random.IntN(2) == 0 { // an election takes 3 to 6 seconds
				load.advance(4)
				time.Sleep(6 * time.Second)
			}
		case how == "kill":
			tr.notef("%s is killed", h.Name)
			require.NoError(tr, h.PowerOff())
		default:
			tr.notef("%s is %s", h.Name, tr.stopDaemon(h))
		}
	}
	load.advance(1 + tr.random.IntN(12))
	tr.notef("the rest is killed")
	require.NoError(tr, testhost.Each(tr.members, (*testhost.Host).PowerOff))
	load.stop() // a client would start the daemon through its socket
	require.NoError(tr, testhost.Each(tr.members, func(h *testhost.Host) error { return h.Boot(ctx) }))
}

// stopDaemon shuts a daemon down, and returns how that ended. Without a quorum a shutdown can take minutes.
func (tr *trial) stopDaemon(h *testhost.Host) string {
	ctx, cancel := context.WithTimeout(tr.Context(), 15*time.Second)
	defer cancel()
	if tr.cluster.Stop(ctx, h) == nil {
		return "stopped"
	}
	require.NoError(tr, h.PowerOff())
	return "killed during its shutdown"
}
