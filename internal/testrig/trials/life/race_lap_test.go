//go:build trials

package life

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

const (
	pollInterval = 200 * time.Millisecond
	probeTimeout = 3 * time.Second
	// lateService is how long after the last command a member may still begin to serve.
	lateService = 45 * time.Second
)

// A lap is one timed recovery.
type lap struct {
	mutex      sync.Mutex
	began      time.Time // moved forward by each pause
	pausedAt   time.Time
	transcript io.Writer
	commands   int
	writes     []float64 // when each member has acknowledged its first write, in order
	marks      []mark
}

func (p *lap) locked(do func()) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	do()
}

// seconds needs the lock.
func (p *lap) seconds() float64 {
	return float64(cmp.Or(p.pausedAt, time.Now()).Sub(p.began).Milliseconds()) / 1000
}

// offTheClock runs a function of the rig that is no part of the operator's work.
func (p *lap) offTheClock(do func()) {
	p.locked(func() { p.pausedAt = time.Now() })
	do()
	p.locked(func() { p.began, p.pausedAt = p.began.Add(time.Since(p.pausedAt)), time.Time{} })
}

func (p *lap) transcribe(text string) {
	p.locked(func() {
		for line := range strings.SplitSeq(text, "\n") {
			fmt.Fprintf(p.transcript, "%s %6.1f  %s\n", time.Now().Format(time.TimeOnly), p.seconds(), line)
			if phase := phaseBegunBy(line); phase != "" {
				p.marks = append(p.marks, mark{phase, p.seconds()})
			}
		}
	})
}

func (p *lap) writers() (count int) {
	p.locked(func() { count = len(p.writes) })
	return count
}

func (l *life) countCommands(count int) {
	if l.lap != nil {
		l.lap.locked(func() { l.lap.commands += count })
	}
}

// timeRoute runs the first attempt of a route, and measures its outcome on the servers.
func (c *race) timeRoute(route string, follow func() error) routeResult {
	transcript, err := os.Create(filepath.Join(c.out, route+".txt"))
	require.NoError(c, err)
	defer transcript.Close()
	c.clearDesk()
	defer c.connectOverSSH(*hasSlowLink)()
	if *isInstalled {
		c.installProgram()
	}

	// Clients of a side that still serves would change the loss while the routes are compared.
	holdsClients := c.outage.category == hard && len(c.servingMembers()) > 0
	result := routeResult{FirstWrite: never, AllMembers: never, Load: loadAverage()}
	c.lap = &lap{began: time.Now(), transcript: transcript}
	defer func() { c.lap = nil }()
	c.notef("ROUTE: %s", route)

	failure := c.withClients(holdsClients, func() error {
		defer c.lap.locked(func() { result.End = c.lap.seconds() })
		return follow()
	})
	if failure != nil {
		result.Failure = lastLines(failure.Error(), 6)
	}
	result.IsFinished, result.Commands = failure == nil, c.lap.commands
	if times := c.lap.writes; len(times) > 0 {
		result.FirstWrite = times[0]
		if route == lastwriteRoute {
			result.Phases = phaseSeconds(c.lap.marks, result.FirstWrite)
		}
		if len(times) == len(c.members) {
			result.AllMembers = slices.Max(times)
		}
	}

	c.measureRows(&result)
	if c.outage.category == donor {
		result.IntactCopies = c.countIntactCopies()
	}
	c.notef("RESULT of %s: %+v", route, result)
	c.saveLogs("server", c.members)
	require.NoError(c, testhost.Copy(c.ctx, c.desk.Dir, filepath.Join(c.out, route)))
	return result
}

// withClients runs a recovery while a client of each member tries to write. It fails unless all of them succeed.
func (c *race) withClients(areHeld bool, follow func() error) error {
	ctx, cancel := context.WithCancel(c.ctx)
	var clients sync.WaitGroup
	defer clients.Wait()
	defer cancel()
	start := sync.OnceFunc(func() {
		for _, h := range c.members {
			clients.Go(func() { c.writeFirst(ctx, h) })
		}
	})

	if !areHeld {
		start()
	}
	if err := follow(); err != nil {
		return err
	}

	start()
	if !c.await(lateService, func() bool { return c.lap.writers() == len(c.members) && len(c.servingMembers()) == len(c.members) }) {
		return errors.New("all commands have succeeded, but not every member accepts writes")
	}
	return nil
}

func (c *race) writeFirst(ctx context.Context, h *host) {
	for ; ctx.Err() == nil; pause(ctx, pollInterval) {
		if c.isServing(ctx, h) && c.writeOnce(ctx, h) == nil {
			c.lap.locked(func() { c.lap.writes = append(c.lap.writes, c.lap.seconds()) })
			c.record("CLIENT: " + h.Name + " has acknowledged a write")
			return
		}
	}
}

// measureRows compares each serving member with the ledger. Every member has taken a write, so equal rows also prove one cluster.
func (c *race) measureRows(result *routeResult) {
	ctx, cancel := context.WithTimeout(c.ctx, time.Minute)
	defer cancel()
	acknowledged := c.acknowledged()
	result.Acknowledged, result.Lost = len(acknowledged), unmeasured

	readable := 0
	for _, h := range c.servingMembers() {
		stored, err := c.storedWrites(ctx, h)
		if err != nil {
			c.notef("the writes of %s are unreadable: %v", h.Name, err)
			continue
		}
		readable++
		result.Lost = max(result.Lost, len(clusters.Missing(acknowledged, stored)))
	}
	if readable < len(c.members) {
		return
	}

	_, err := c.readAll(c.members)
	if result.HasEqualRows = err == nil; err != nil {
		c.notef("the rows are not equal: %v", err)
	}
}

func loadAverage() (load float64) {
	text, _ := os.ReadFile("/proc/loadavg") // it only qualifies a result
	_, _ = fmt.Sscan(string(text), &load)
	return load
}
