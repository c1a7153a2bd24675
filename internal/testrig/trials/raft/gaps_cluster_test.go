//go:build trials

package raft

import (
	"os"
	"path/filepath"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A demoCluster is three voters of dqlite-demo. The last one stops early.
type demoCluster struct {
	demoServer
	addresses []string
}

func (c demoCluster) home() string       { return filepath.Join(c.dir, "data") }
func (c demoCluster) raftDirs() []string { return c.addresses }

func (c demoCluster) start() (log string, isUp bool) {
	if _, err := os.Stat(c.home()); err != nil {
		c.form("data", c.addresses)
		return "", true
	}

	for _, address := range c.addresses {
		c.demo.start("data", address)
	}
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
		if len(lists.Where(c.running, hasExited)) > 0 {
			return "a member has exited", false
		}
		if c.await(time.Second) == nil {
			return "", true
		}
	}
	return "a member takes no write", false
}

// stop kills all members: one that stops cleanly hands its role over, which waits for the others.
func (c demoCluster) stop() { c.kill() }

func (c demoCluster) stopOne() {
	last := len(c.running) - 1
	require.NoError(c, c.running[last].Process.Kill())
	_ = c.running[last].Wait() // it was killed

	c.running, c.apis = c.running[:last], c.apis[:last]
	require.NoError(c, c.await(time.Minute))
}
