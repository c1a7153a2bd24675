//go:build trials

package raft

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

const serviceTimeout = 3 * time.Minute

// A configuration is what a seed decides about a cluster.
type configuration struct {
	size             int
	voters, standbys int  // the most that Incus assigns; further members are spares
	isStandalone     bool // a single daemon without clustering
	age              int  // log entries before the first round
	withCertificates bool // the copies include the key pairs
}

func drawConfiguration(random *rand.Rand, maxNodes int) configuration {
	c := configuration{
		size:             min(pick(random, 1, 1, 2, 3, 3, 3, 4, 4, 5, 5), maxNodes),
		voters:           pick(random, 3, 3, 3, 5),
		standbys:         pick(random, 0, 1, 2, 2),
		age:              pick(random, 0, 0, 0, 1000), // a snapshot is due every 1,024 entries
		withCertificates: random.IntN(2) == 0,
	}
	c.isStandalone = c.size == 1 && random.IntN(2) == 0
	if random.IntN(8) == 0 && c.size == 1 {
		c.age = 9300 // the log keeps 8,192 entries behind a snapshot, so it no longer starts at 1
	}
	return c
}

func (tr *trial) formCluster() {
	var options []string
	if tr.isStandalone {
		options = []string{"standalone"}
	}
	require.NoError(tr, tr.cluster.Up(tr.Context(), 1, options...))
	first := tr.cluster.Host(1)
	tr.members = []*testhost.Host{first}
	if !tr.isStandalone {
		settings := map[string]string{"cluster.max_voters": strconv.Itoa(tr.voters), "cluster.max_standby": strconv.Itoa(tr.standbys)}
		require.NoError(tr, tr.cluster.Request(tr.Context(), first, http.MethodPatch, "/1.0", map[string]any{"config": settings}, nil))
	}
	tr.writeEntries(tr.age)
	for len(tr.members) < tr.size {
		tr.join()
	}
}

// changeMembership sometimes adds or removes a member. It always replaces lost ones.
func (tr *trial) changeMembership() {
	switch draw := tr.random.IntN(8); {
	case tr.isStandalone:
	case len(tr.members) < tr.size || draw == 0 && len(tr.members) < *maxNodes:
		tr.join()
	case draw == 1 && len(tr.members) > 2:
		tr.remove(pick(tr.random, tr.members...))
	}
}

// join adds a new host, and checks snapshots of the cluster during and right after the join.
func (tr *trial) join() {
	h, err := tr.cluster.AddHost()
	require.NoError(tr, err)
	tr.notef("%s joins", h.Name)
	require.NoError(tr, h.Boot(tr.Context()))
	require.NoError(tr, h.Run(tr.Context(), "systemctl start incus.service"))
	sponsor, delay := pick(tr.random, tr.members...), time.Duration(tr.random.IntN(2000))*time.Millisecond
	joined := make(chan error, 1)
	go func() { joined <- tr.cluster.Join(tr.Context(), h, sponsor) }()
	time.Sleep(delay)
	tr.members = append(tr.members, h)
	during := tr.snapshot(tr.members)
	defer during.remove()
	require.NoError(tr, <-joined)
	after := tr.snapshot(tr.members)
	defer after.remove()
	tr.checkHealthy(duringJoin, during)
	tr.checkHealthy("right after a join", after)
}

// remove takes a running member out of the cluster.
func (tr *trial) remove(h *testhost.Host) {
	tr.notef("%s is removed", h.Name)
	tr.members = without(tr.members, h)
	require.NoError(tr, tr.members[0].Run(tr.Context(), "incus cluster remove "+h.Name))
	require.NoError(tr, h.PowerOff())
	tr.totals["members removed"]++
}

// forgetLostMembers removes the members from Incus that the plan has left behind.
func (tr *trial) forgetLostMembers() {
	if tr.isStandalone {
		return
	}
	require.NoError(tr, testhost.Retry(tr.Context(), serviceTimeout, func(ctx context.Context) error {
		listed, err := tr.cluster.Members(ctx, tr.members[0])
		for _, m := range listed {
			if err == nil && !slices.Contains(names(tr.members), m.Name) {
				err = tr.cluster.Request(ctx, tr.members[0], http.MethodDelete, "/1.0/cluster/members/"+m.Name+"?force=1", nil, nil)
			}
		}
		return err
	}))
}

// awaitOnline waits for the first heartbeat after a start. Until then Incus refuses changes of the membership.
func (tr *trial) awaitOnline() error {
	if tr.isStandalone {
		return nil
	}
	return testhost.Retry(tr.Context(), serviceTimeout, func(ctx context.Context) error {
		listed, err := tr.cluster.Members(ctx, tr.members[0])
		if err == nil && slices.ContainsFunc(listed, func(m clusters.Member) bool { return m.Status != "Online" }) {
			return fmt.Errorf("not all members are online: %v", listed)
		}
		return err
	})
}

func names(hosts []*testhost.Host) (out []string) {
	for _, h := range hosts {
		out = append(out, h.Name)
	}
	return out
}

func without(hosts []*testhost.Host, omitted ...*testhost.Host) []*testhost.Host {
	return slices.DeleteFunc(slices.Clone(hosts), func(h *testhost.Host) bool { return slices.Contains(omitted, h) })
}

// writeEntries makes the log longer.
func (tr *trial) writeEntries(count int) {
	require.NoError(tr, tr.cluster.LengthenLog(tr.Context(), tr.cluster.Host(1), count))
}
