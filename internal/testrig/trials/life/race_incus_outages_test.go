//go:build trials

package life

import (
	"fmt"
	"time"

	"github.com/stretchr/testify/require"
)

// staggeredKills leaves logs of different lengths, and daemons that nothing starts.
func (c *incus) staggeredKills() scene {
	first, others := c.divide(1)
	c.load(c.members...)
	c.kill(first...)
	c.cutWhileWriting(others...)
	return scene{disabled: names(c.members)}
}

// twoStayOff lets the survivor, which may be a follower, receive the last write.
func (c *incus) twoStayOff() scene {
	survivor, lost := c.divide(1)
	c.load(c.members...)
	pause(c.ctx, time.Second)
	c.powerOff(lost...)
	require.True(c, c.await(time.Minute, func() bool { return !c.isServing(c.ctx, survivor[0]) }), "the survivor keeps its quorum")

	// These entries expire before a person arrives. Until then, connections to the lost hosts hang instead of failing.
	c.on(survivor[0], "ip neighbour flush all")
	return scene{inventory: inventory{lost: names(lost)}}
}

// newAddresses boots the hosts in another subnet.
func (c *incus) newAddresses() scene {
	c.load(c.members...)
	pause(c.ctx, time.Second) // cluster edit is safe only on logs of one length
	c.powerOff(c.members...)

	addresses := map[string]string{}
	for i, h := range c.members {
		addresses[h.Name] = fmt.Sprint("10.0.1.", i+1)
	}
	return scene{inventory: inventory{addresses: addresses}, afterBoot: func() {
		for _, h := range c.members {
			c.on(h, "ip address flush dev eth0 && ip address add "+addresses[h.Name]+"/24 dev eth0")
		}
	}}
}

func (c *incus) writeSome(h *host) {
	for range 20 + c.random.IntN(40) {
		require.NoError(c, c.writeOnce(c.ctx, h))
	}
}

// tornSegment cuts the end off the segment that the last shutdown has closed.
func (c *incus) tornSegment() scene {
	h := c.members[0]
	c.writeSome(h)
	c.stop(h)
	c.on(h, fmt.Sprintf("cd %s/global && truncate --size -%d $(ls 0* | tail -n 1)", c.dataDir(), 100+c.random.IntN(4000)))
	return scene{}
}

// pastLastSnapshot removes the segments that connect the snapshot with those of the last two runs.
func (c *incus) pastLastSnapshot() scene {
	h := c.members[0]
	earlier, err := h.Output(c.ctx, "echo "+c.dataDir()+"/global/0*")
	require.NoError(c, err)
	c.writeSome(h)
	c.stop(h)

	c.resume()
	c.writeSome(h)
	c.kill(h)
	c.on(h, "rm "+earlier)
	return scene{}
}
