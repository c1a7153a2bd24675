//go:build trials

package pods

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// An outage is caused on a healthy cluster.
type outage struct {
	name        string
	hasOperator bool
	lacksTLS    bool
	cause       func(*cluster)
	getsNewUUID bool
}

var outages = []outage{
	{name: "P1-stale-first-pod", cause: func(c *cluster) {
		c.kubectl(`patch service db -p '{"spec":{"publishNotReadyAddresses":true}}'`)
		c.killWithStalePod("db-0")
	}},
	{name: "P2-zero-uuid", getsNewUUID: true, cause: func(c *cluster) {
		c.kubectl(`patch service db -p '{"spec":{"publishNotReadyAddresses":true}}'`)
		c.killAndAwaitView()
	}},
	{name: "P3-hidden-names", cause: func(c *cluster) {
		c.kubectl(`patch sts db -p '{"spec":{"ordinals":{"start":1},"replicas":2}}'`)
		c.kubectl("wait pod db-0 --for=delete --timeout=3m")
		c.write("db-1")
		c.kubectl("scale sts db --replicas=0")
		c.kubectl("wait pod db-2 db-1 --for=delete --timeout=3m")
		c.downSince = time.Now()
		c.kubectl(`patch sts db -p '{"spec":{"ordinals":{"start":0},"replicas":3}}'`)
		time.Sleep(20 * time.Second)
	}},
	{name: "O1-all-killed", hasOperator: true, cause: func(c *cluster) { c.killWithStalePod("db-0") }},
	{name: "O2-disabled", hasOperator: true, cause: func(c *cluster) {
		c.setRecovery(`"enabled":false`)
		c.killWithStalePod("db-0")
	}},
	{name: "O3-empty-volume", hasOperator: true, cause: func(c *cluster) {
		c.setRecovery(`"enabled":false`)
		c.killWithStalePod("db-0", "find "+c.DataDir("db-0")+" -mindepth 1 -delete")
	}},
	{name: "O4-damaged-redo", hasOperator: true, cause: func(c *cluster) {
		c.killWithStalePod("db-0", "dd if=/dev/urandom bs=4096 count=3 conv=notrunc of="+c.DataDir("db-0")+"/ib_logfile0")
		c.kubectl("wait job db-0-recovery --for=create --timeout=5m")
		time.Sleep(30 * time.Second)
	}},

	// The forced pod erases the others about a minute after the outage, so its warning has to come while the cluster is healthy.
	{name: "O5-forced-pod", hasOperator: true, cause: func(c *cluster) {
		c.setRecovery(`"forceClusterBootstrapInPod":"db-0"`)
		if !c.isControl {
			c.follow()
		}
		c.killWithStalePod("db-0")
	}},

	// With TLS, a restarted server often takes itself for another node with its UUID, and deletes its view. The operator then recovers.
	{name: "O6-servers-killed", hasOperator: true, cause: func(c *cluster) {
		c.killServers()
		time.Sleep(15 * time.Second)
	}},
	{name: "O7-zero-uuid", hasOperator: true, lacksTLS: true, getsNewUUID: true, cause: (*cluster).killAndAwaitView},
}

// killAndAwaitView returns once the killed servers have restored their view.
func (c *cluster) killAndAwaitView() {
	c.t.Helper()
	c.killServers()
	c.kubectl("wait pods --for=condition=Ready --timeout=3m " + strings.Join(c.Names, " "))
	require.NoError(c.t, c.AwaitReady(c.t.Context(), 3*time.Minute))
}

// killServers kills all servers at once, and waits until their containers have restarted.
func (c *cluster) killServers() {
	c.t.Helper()
	const restarts = `{.status.containerStatuses[?(@.name=="mariadb")].restartCount}`
	before := map[string]int{}
	for _, pod := range c.Names {
		count, err := strconv.Atoi(c.kubectl("get pod " + pod + " -o jsonpath='" + restarts + "'"))
		require.NoError(c.t, err)
		before[pod] = count
	}

	c.signal("KILL", c.Names...)
	c.downSince = time.Now()

	for pod, count := range before {
		c.kubectl(fmt.Sprintf("wait pod %s --for=jsonpath='%s'=%d --timeout=3m", pod, restarts, count+1))
	}
}

func (c *cluster) setRecovery(field string) {
	c.kubectl(`patch mariadb db --type=merge -p '{"spec":{"galera":{"recovery":{` + field + `}}}}'`)
}

// killWithStalePod freezes a server while the others take writes, and then kills and replaces all pods. damage runs while all are frozen.
func (c *cluster) killWithStalePod(stale string, damage ...string) {
	c.t.Helper()
	c.signal("STOP", stale)
	c.write(map[bool]string{true: "db-2", false: "db-1"}[stale == "db-1"])

	c.signal("STOP", c.Names...)
	for _, line := range damage {
		c.must(line)
	}

	c.kubectl("delete pods --force " + strings.Join(c.Names, " "))
	c.signal("KILL", c.Names...)
	c.downSince = time.Now()
}

// TestOutages follows the first answer to each outage. The control then leaves them to the operator.
func TestOutages(t *testing.T) {
	s := startSite(t)
	for _, o := range outages {
		t.Run(o.name, func(t *testing.T) {
			c := s.clusterFor(t, o)
			uuid := c.uuid()
			o.cause(c)
			c.recoverFrom(o, uuid)
		})
	}

	for _, o := range outages[3:8] { // O1 to O5
		t.Run("alone-"+o.name, func(t *testing.T) { s.cluster(t, true).leaveToOperator(o) })
	}
}

func (c *cluster) recoverFrom(o outage, uuid string) {
	t, begun := c.t, time.Since(c.downSince).Round(time.Second)
	settings, served := c.settings(), c.timeService(20*time.Minute)
	plan := c.follow()
	t.Logf("%s: begun after %s; a pod served after %s, and all after %s", plan, begun, <-served, time.Since(c.downSince).Round(time.Second))

	assert.Zero(t, c.lostWrites(), "of %d", len(c.acknowledged()))
	hasEndedZeroUUID := strings.Contains(plan, "new-uuid") // any outage can lead there, if the pods restore their view in time
	assert.True(t, hasEndedZeroUUID || !o.getsNewUUID, plan)
	assert.Equal(t, hasEndedZeroUUID, uuid != c.uuid())
	assert.NotContains(t, c.uuid(), "00000000-0000-")
	assert.Equal(t, settings, c.settings())
	c.requireNoLeftovers()
}

// leaveToOperator expects the operator to be right exactly where our answer is to wait. If it is stuck, our steps take over.
func (c *cluster) leaveToOperator(o outage) {
	t, uuid, isAwaited := c.t, c.uuid(), strings.HasPrefix(o.name, "O1")
	c.isControl = true
	o.cause(c)

	limit := *patience
	if isAwaited {
		limit = 10 * time.Minute // as long as our answer tells the user to wait
	}

	served := <-c.timeService(limit)
	if served == 0 {
		t.Logf("no pod served within %s", time.Since(c.downSince).Round(time.Second))
		assert.False(t, isAwaited)
		c.recoverFrom(o, uuid)
		return
	}

	require.NoError(t, c.AwaitReady(t.Context(), 10*time.Minute))
	lost := c.lostWrites()
	c.hasLostWrites = lost > 0
	t.Logf("a pod served after %s; %d of %d writes were lost", served, lost, len(c.acknowledged()))
	assert.Equal(t, isAwaited, lost == 0)
}

// timeService sends the time from the outage until a server's pod is Ready, or 0 after the limit.
func (c *cluster) timeService(limit time.Duration) <-chan time.Duration {
	const template = `{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\n"}`
	watch := c.Kubectl("get pods --watch -o jsonpath='" + template + "'")

	served := make(chan time.Duration, 1)
	go func() {
		defer close(served)
		if c.Host.Run(c.t.Context(), fmt.Sprintf("grep -qx 'db-. True' <(exec timeout %.0f %s 2>&1) && kill $!", limit.Seconds(), watch)) == nil {
			served <- time.Since(c.downSince).Round(time.Second)
		}
	}()
	return served
}

// settings returns those that a recovery must leave as they were.
func (c *cluster) settings() string {
	if c.HasOperator {
		return c.kubectl("get mariadb db -o jsonpath='{.spec.replicas} {.spec.galera.recovery.enabled}'")
	}
	return c.kubectl("get service db -o jsonpath={.spec}")
}

func (c *cluster) requireNoLeftovers() {
	c.t.Helper()
	require.NoError(c.t, c.AwaitReady(c.t.Context(), 5*time.Minute))
	require.Equal(c.t, "db-0 db-1 db-2", c.kubectl("get pods -o jsonpath='{.items[*].metadata.name}'"))
	require.Empty(c.t, c.must("find /volumes/"+c.Namespace+" -name 1-bootstrap.cnf"))
	if c.HasOperator {
		require.Contains(c.t, []string{"", "false"}, c.kubectl("get mariadb db -o jsonpath={.spec.suspend}{.spec.galera.recovery.forceClusterBootstrapInPod}"))
	}
}
