//go:build trials

package raft

import (
	"context"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

var followsPages = flag.Bool("pages", false, "recover Incus and MicroK8s with one collection, the plan that its page prints, and one script")

// A pageTrial has three hosts, and an operator who types only the printed commands.
type pageTrial struct {
	*testing.T
	cluster *clusters.Cluster
	desk    *operator.Desk
	write   func(context.Context, *testhost.Host) error
	read    func(context.Context, *testhost.Host) ([]string, error)
}

func newPageTrial(t *testing.T, c *clusters.Cluster) *pageTrial {
	if !*followsPages {
		t.Skip("a trial on test hosts that runs only with -pages")
	}
	desk, err := operator.NewDesk(postmortem.TempDir(t), newSeries(t).program, func(text string) { t.Log(text) })
	require.NoError(t, err)

	c.Relocate(fmt.Sprint(c.Dir, "-", os.Getpid()))
	t.Cleanup(func() { assert.NoError(t, c.Destroy()) })
	require.NoError(t, c.Up(t.Context(), 3))
	return &pageTrial{T: t, cluster: c, desk: desk}
}

// collect returns the first page.
func (p *pageTrial) collect(name string) string {
	require.NoError(p, p.desk.Connect(p.Context(), p.cluster.Hosts()))
	page, _ := p.desk.Shell(p.Context(), "rm -f recover.sh; lastwrite collect --data --ssh server1,server2,server3 --out "+name)
	return page
}

func (p *pageTrial) planLine(page string) string {
	line := regexp.MustCompile(`(?m)^lastwrite plan .* -o recover\.sh$`).FindString(page)
	require.NotEmpty(p, line)
	return line
}

func (p *pageTrial) planAndRun(line string) {
	require.NoError(p, p.desk.RunScript(p.Context(), line+" && exec sh recover.sh --yes"))
}

// requireServing checks that hosts take a write, and have all acknowledged ones.
func (p *pageTrial) requireServing(hosts ...*testhost.Host) {
	for _, h := range hosts {
		require.NoError(p, testhost.Retry(p.Context(), 3*time.Minute, func(ctx context.Context) error { return p.write(ctx, h) }))
		acknowledged, err := p.cluster.Ledger.Read()
		require.NoError(p, err)
		stored, err := p.read(p.Context(), h)
		require.NoError(p, err)
		require.Empty(p, clusters.Missing(acknowledged, stored))
		p.Logf("%s has all %d acknowledged writes", h.Name, len(acknowledged))
	}
}

// loseMajority cuts the power of two hosts, and returns the third, whose server keeps running.
func (p *pageTrial) loseMajority() *testhost.Host {
	time.Sleep(3 * time.Second) // the survivor need not have been in the quorum of the last write
	require.NoError(p, testhost.Each(p.cluster.Hosts()[:2], (*testhost.Host).PowerOff))
	return p.cluster.Host(3)
}

// returnLostHosts starts them with their old data, and writes through the survivor for a while.
func (p *pageTrial) returnLostHosts(start string) (err error) {
	for _, h := range p.cluster.Hosts()[:2] {
		require.NoError(p, h.Boot(p.Context()))
		require.NoError(p, h.Run(p.Context(), start))
	}
	for end := time.Now().Add(90 * time.Second); err == nil && time.Now().Before(end); time.Sleep(5 * time.Second) {
		err = p.write(p.Context(), p.cluster.Host(3))
	}
	return err
}

func TestIncusSurvivorIsStillRunning(t *testing.T) {
	c := clusters.NewIncus()
	p := newPageTrial(t, c.Cluster)
	p.write, p.read = c.CreateProfile, c.Profiles
	for range 50 {
		require.NoError(t, p.write(t.Context(), c.Host(1)))
	}

	survivor := p.loseMajority()
	p.planAndRun(p.planLine(p.collect("incident")))
	p.requireServing(survivor)
}

func TestLXDLostHostsReturn(t *testing.T) {
	c := clusters.NewLXD()
	p := newPageTrial(t, c.Cluster)
	p.write, p.read = c.CreateProfile, c.Profiles
	p.requireServing(c.Hosts()...)

	survivor := p.loseMajority()
	p.planAndRun(p.planLine(p.collect("incident")))
	p.requireServing(survivor)

	require.NoError(t, p.returnLostHosts("systemctl start --no-block lxd.service"))
	p.requireServing(survivor)
}

const startDatastore = "systemctl start snap.microk8s.daemon-k8s-dqlite"

func newMicroK8sTrial(t *testing.T) (*pageTrial, *clusters.MicroK8s) {
	if os.Getenv("MICROK8S") == "" {
		t.Skip("missing prerequisite: $MICROK8S")
	}
	c := clusters.NewMicroK8s()
	p := newPageTrial(t, c.Cluster)
	p.write = func(ctx context.Context, h *testhost.Host) error { return c.CreateConfigMaps(ctx, h, 20) }
	p.read = c.ConfigMaps
	p.requireServing(c.Hosts()...)
	awaitVoters(t, c)
	return p, c
}

func awaitVoters(t *testing.T, c *clusters.MicroK8s) {
	require.Eventually(t, func() bool {
		members, _ := c.Dqlite(t.Context(), c.Host(3), ".cluster")
		return strings.Count(members, "voter") == 3
	}, 3*time.Minute, 2*time.Second)
}

func TestMicroK8sTornSegment(t *testing.T) {
	p, c := newMicroK8sTrial(t)

	// The stop closes the open segment. The other members keep serving.
	damaged := c.Host(2)
	require.NoError(t, damaged.Run(t.Context(), "systemctl stop snap.microk8s.daemon-k8s-dqlite",
		"cd "+clusters.MicroK8sBackend+" && truncate -s -1000 $(ls 0*-0* | tail -n 1)", startDatastore, "sleep 20"))
	p.requireServing(c.Host(1))

	p.collect("incident")
	p.planAndRun("lastwrite plan incident -o recover.sh")
	p.requireServing(c.Hosts()...)
	p.collect("repaired")

	// Every API server asks the leader. Only a quorum that needs the repaired member shows that it replicates.
	require.NoError(t, c.Host(3).PowerOff())
	p.requireServing(c.Host(1))
}

func TestMicroK8sLostHostsReturn(t *testing.T) {
	p, c := newMicroK8sTrial(t)
	survivor := p.loseMajority()
	p.planAndRun(p.planLine(p.collect("incident")))
	p.requireServing(survivor)
	p.collect("recovered")

	require.NoError(t, p.returnLostHosts(startDatastore))
	p.requireServing(survivor)
	p.collect("returned")

	// The new port must not keep out hosts that join again.
	require.NoError(t, testhost.Each(c.Hosts()[:2], func(h *testhost.Host) error { return c.Stop(t.Context(), h) }))
	for _, h := range c.Hosts()[:2] {
		require.NoError(t, c.Join(t.Context(), h, survivor))
	}
	awaitVoters(t, c)
	p.requireServing(survivor)
}
