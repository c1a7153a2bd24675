//go:build trials

package life

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const startIncus = "systemctl reset-failed; systemctl start --no-block incus.service"

func init() { families["incus"] = newIncus }

// incus is Debian 13's Incus, with the package's settings.
type incus struct {
	*life
	daemons *clusters.Incus
	changes int // numbers the objects and ports that events create
}

func newIncus(l *life) family {
	daemons := clusters.NewIncus()
	if l.site.has(incus7) {
		daemons = clusters.NewBackportedIncus()
	}
	l.cluster = daemons.Cluster
	return &incus{life: l, daemons: daemons}
}

func (c *incus) isUp(h *host) bool { return c.isActive(h, "incus") }

func (c *incus) dataDir() string { return c.daemons.DatabaseDir() }

func (c *incus) filesWithLogs() []string {
	return []string{c.dataDir(), "/var/lib/incus/*.crt", "/var/log/incus", "/var/log/journal"}
}

func (c *incus) form() {
	if c.site.has(standalone) {
		c.formStandalone()
		return
	}
	require.NoError(c, c.cluster.Up(c.ctx, 3))
	c.members = c.cluster.Hosts()
}

// formStandalone leaves a server with a snapshot, which is due after 1,024 entries.
func (c *incus) formStandalone() {
	require.NoError(c, c.cluster.Up(c.ctx, 1, "standalone"))
	c.members = c.cluster.Hosts()
	h := c.members[0]
	c.on(h, "incus config set core.https_address="+h.Address+":8443")
	require.NoError(c, c.daemons.LengthenLog(c.ctx, h, 1100))
}

func (c *incus) write(ctx context.Context, h *host) error {
	for ; ; pause(ctx, c.writeInterval(250*time.Millisecond)) {
		if err := c.daemons.CreateProfile(ctx, h); err != nil {
			return err
		}
	}
}

func (c *incus) awaitService(hosts []*host) error {
	return c.daemons.AwaitOnline(c.ctx, hosts, serviceTimeout)
}

// read gets its rows from the leader, whichever member is asked.
func (c *incus) read(h *host) (contents oracle.Contents, err error) {
	limit := serviceTimeout // roles change for a while after a start
	if c.site.has(standalone) {
		limit = 5 * time.Second
	}

	err = testhost.Retry(c.ctx, limit, func(ctx context.Context) (err error) {
		if contents.Writes, err = c.daemons.Profiles(ctx, h); err == nil {
			contents.Rows, err = c.daemons.Rows(ctx, h)
		}
		return err
	})
	return contents, err
}

// recoverByGuide is a plain start: Raft needs nothing else while a majority has its data.
func (c *incus) recoverByGuide(hosts []*host) error {
	return testhost.Each(hosts, func(h *host) error { return h.Run(c.ctx, startIncus) })
}

func (c *incus) outages() []step {
	all := append(c.commonOutages(), step{"the members have new addresses, and have not started yet", c.editAddress})
	return lists.Map(all, func(outage step) step {
		return step{outage.name, func() {
			require.NoError(c, testhost.Each(c.members, func(h *host) error { return h.Run(c.ctx, markBooted) }))
			outage.run()
		}}
	})
}

func (c *incus) isStarting(h *host) bool {
	return h.Run(c.ctx, "systemctl is-active incus | grep -qx activating") == nil
}

// startAtBoot starts the daemons of the hosts that have lost their mark in the outage.
func (c *incus) startAtBoot() {
	booted := lists.Where(c.members, func(h *host) bool { return h.Run(c.ctx, "[ ! -e /run/trial-booted ]") == nil })
	if len(booted) == 0 || !c.site.has(startsAtBoot) {
		return
	}

	c.notef("%v start their daemons at boot", names(booted))
	c.count("incus: outages with starts at boot")
	require.NoError(c, c.recoverByGuide(booted))

	isUp := func(ctx context.Context) error {
		return testhost.Each(booted, func(h *host) error { return h.Run(ctx, "systemctl --quiet is-active incus") })
	}
	if testhost.Retry(c.ctx, arrivalTime, isUp) == nil {
		c.count("incus: outages with starts at boot, after which all were up")
	}
}

// events are from lxc/incus doc/howto: cluster_form.md, cluster_manage.md, cluster_groups.md and cluster_recover.md.
func (c *incus) events() []step {
	return []step{
		{"rolling restart", c.restartInTurn},
		{"a member joins or is removed", c.changeSize},
		{"the leader is replaced by a new host", c.replaceLeader},
		{"a member is evacuated, rebooted and restored", c.maintain},
		{"roles, groups and settings change", c.changeRoles},
		{"an address is changed with cluster edit", c.moveMember},
		{"two voters are lost, and the quorum is recovered", c.recoverQuorum},
		{"enough writes for snapshots, and in time for compaction", c.writeMuch},
	}
}

func (c *incus) start(hosts ...*host) {
	require.NoError(c, c.recoverByGuide(hosts))
	require.NoError(c, c.awaitService(c.members))
}

// administer repeats a command that the cluster refuses while roles are being handed over.
func (c *incus) administer(h *host, command string) {
	c.Helper()
	c.record(h.Name + "# " + command)
	require.NoError(c, testhost.Retry(c.ctx, serviceTimeout, func(ctx context.Context) error { return h.Run(ctx, command+" </dev/null") }))
}

func (c *incus) restartInTurn() {
	for _, h := range shuffled(c.random, c.members) {
		c.stop(h)
		c.start(h)
	}
}

func (c *incus) changeSize() {
	if len(c.members) == 3 {
		c.join()
		return
	}
	leaving, _ := c.divide(1)
	c.remove(leaving[0])
}

func (c *incus) replaceLeader() {
	c.join()
	require.NoError(c, c.awaitService(c.members))
	c.remove(c.leader())
}

// join tries another host if the cluster refuses one, as it does while it changes a role. What the failed join has left stays.
func (c *incus) join() {
	for attempt := 1; ; attempt++ {
		h, err := c.cluster.AddHost()
		require.NoError(c, err)
		c.boot(h)
		c.on(h, "systemctl start incus.service")
		c.administer(c.members[0], "incus cluster add --quiet "+h.Name) // it fails until the first heartbeat after a recovery

		if err = c.daemons.Join(c.ctx, h, c.members[0]); err == nil {
			c.members = append(c.members, h)
			return
		}
		require.Less(c, attempt, 3, "%v", err)
		c.notef("the join of %s has failed", h.Name)
		c.retire(h)
	}
}

func (c *incus) remove(h *host) {
	c.members = slices.DeleteFunc(slices.Clone(c.members), func(member *host) bool { return member == h })
	c.administer(c.members[0], "! incus cluster list -f csv | grep -q '^"+h.Name+",' || incus cluster remove "+h.Name)
	c.retire(h)

	// Incus sometimes promotes no member in the place of a removed voter. The next outage would then be no ordinary one.
	if c.awaitVoters() != nil {
		c.notef("no member was promoted, so all are restarted")
		c.kill(c.members...)
		c.start(c.members...)
		require.NoError(c, c.awaitVoters())
	}
}

func (c *incus) awaitVoters() error {
	return testhost.Retry(c.ctx, 45*time.Second, func(ctx context.Context) error {
		listed, err := c.daemons.Members(ctx, c.members[0])
		if voters := lists.Where(listed, func(m clusters.Member) bool { return slices.Contains(m.Roles, "database") }); len(voters) < 3 {
			return errors.Join(err, fmt.Errorf("only %d members vote", len(voters)))
		}
		return nil
	})
}

// retire powers hosts off for good. Clones then need not copy their data.
func (c *incus) retire(hosts ...*host) {
	c.kill(hosts...)
	for _, h := range hosts {
		c.on(h, "rm -rf "+c.dataDir()+" /var/log/journal/*")
	}
	c.powerOff(hosts...)
}

func (c *incus) leader() (leader *host) {
	require.NoError(c, testhost.Retry(c.ctx, serviceTimeout, func(ctx context.Context) error {
		listed, err := c.daemons.Members(ctx, c.members[0])
		name := lists.First(listed, func(m clusters.Member) bool { return slices.Contains(m.Roles, "database-leader") }).Name
		if leader = lists.First(c.members, func(h *host) bool { return h.Name == name }); leader == nil {
			return errors.Join(err, errors.New("no member is the leader"))
		}
		return nil
	}))
	return leader
}

func (c *incus) maintain() {
	some, others := c.divide(1)
	h := some[0]
	c.administer(h, "incus cluster evacuate --force "+h.Name)
	c.stop(h)
	c.powerOff(h)
	c.load(others...)

	c.boot(h)
	require.NoError(c, c.recoverByGuide(some))
	c.administer(h, "incus cluster restore --force "+h.Name)
}

func (c *incus) changeRoles() {
	c.changes++
	some, _ := c.divide(1)
	h := some[0]
	c.administer(h, fmt.Sprintf("incus config set cluster.max_standby=%d", c.random.IntN(3)))
	c.on(h, fmt.Sprintf("incus cluster role add %[1]s event-hub || incus cluster role remove %[1]s event-hub", h.Name))
	c.on(h, fmt.Sprintf("incus cluster group create rack%d </dev/null && incus cluster group add %s rack%[1]d", c.changes, h.Name))
}

// editAddress gives one member a new port, by "cluster edit" on every member.
func (c *incus) editAddress() {
	c.changes++
	moved, _ := c.divide(1)
	c.stop(shuffled(c.random, c.members)...)
	for _, h := range c.members {
		c.on(h, c.daemons.EditMembers(fmt.Sprintf("s/ %s:[0-9]+/ %[1]s:%d/", moved[0].Address, 9000+c.changes)))
	}
}

func (c *incus) moveMember() {
	c.editAddress()
	c.start(c.members...)
}

// recoverQuorum lets the leader survive, which has every acknowledged write.
func (c *incus) recoverQuorum() {
	survivor := c.leader()
	lost := lists.Where(c.members, func(h *host) bool { return h != survivor })
	c.retire(lost...)
	c.kill(survivor) // without a quorum it does not react to a stop
	c.members = []*host{survivor}

	c.on(survivor, c.daemons.RecoverFromQuorumLoss())
	c.on(survivor, startIncus+" && incus admin waitready --timeout=200")
	for _, h := range lost {
		c.administer(survivor, "incus cluster remove --force --yes "+h.Name)
	}
	for len(c.members) < 3 {
		require.NoError(c, c.awaitService(c.members))
		c.join()
	}
}

// writeMuch causes three snapshots. The log keeps 8,192 entries behind the last one.
func (c *incus) writeMuch() {
	require.NoError(c, c.daemons.LengthenLog(c.ctx, c.leader(), 3500))
}
