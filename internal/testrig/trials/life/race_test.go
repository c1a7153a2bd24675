//go:build trials

package life

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	isRace       = flag.Bool("race-outages", false, "run the race against the vendors' guides")
	stopPatience = flag.Int("patience", 10, "race: the seconds after which the guide's operator kills a server that does not stop; at least 1")
	onlyRoute    = flag.String("route", "", "race: run only this route, lastwrite or guide, and store no result")
)

// The routes of a race.
const guideRoute, lastwriteRoute = "guide", "lastwrite"

// A racer is a family that takes part in the race. Its methods act on life.members.
type racer interface {
	// resume starts a cluster that was stopped cleanly, its first member last.
	resume()
	// startEnabled does what a boot does on a host whose server is enabled.
	startEnabled(h *host) error
	// awaitSettled waits until the start at boot has succeeded, has failed, or keeps waiting for other members.
	awaitSettled(h *host)
	// restarts returns how often the manager of a server has started it again.
	restarts(h *host) int
	// isServing reports whether a load balancer would send clients to a host. It starts no server, and writes nothing.
	isServing(ctx context.Context, h *host) bool
	// writeOnce makes one write, and adds it to the ledger.
	writeOnce(ctx context.Context, h *host) error
	// storedWrites returns the writes that a host has, even if other tables are unreadable.
	storedWrites(ctx context.Context, h *host) ([]string, error)
	// followGuide recovers the cluster as the vendor says, from what the hosts show.
	followGuide(known inventory) error
}

// An inventory is all that the operators of both routes are told.
type inventory struct {
	lost      []string          // hosts that will not return
	addresses map[string]string // by host, if the hosts have new ones
}

// A scene is the state of the hosts after an outage, apart from their disks.
type scene struct {
	inventory
	disabled  []string // their servers do not start at boot
	early     string   // its server listens before the others start
	afterBoot func()   // runs before any server starts
}

// A race is one listed outage on its way through both routes.
type race struct {
	*life
	racer
	outage listedOutage
	number uint64 // in the list
	out    string // the directory of its transcripts
}

// TestRace recovers each listed outage by the README's route and by the vendor's guide.
func TestRace(t *testing.T) {
	if !*isRace {
		t.Skip("the race runs only with -race-outages")
	}
	r := newRun(t)
	book := openResults(t, r.program)
	snapshots := snapshotDir(t)

	for i, outage := range listedOutages {
		t.Run(outage.fullName(), func(t *testing.T) {
			require.NoError(t, r.ctx.Err())
			l := newLife(t, r, outage.family, *firstSeed, outage.site)
			l.needSSH()
			c := &race{life: l, racer: l.family.(racer), outage: outage, number: uint64(i), out: book.newDir(t, outage.name)}

			result := c.runRoutes(c.snapshotIn(snapshots))
			if *onlyRoute == "" && r.ctx.Err() == nil {
				book.add(t, result)
				assert.NoError(t, result.check())
			}
		})
	}

	results := book.read(t)
	t.Logf("all results of this program in %s:\n%s", book.file(), resultTable(results))
	t.Log("\n" + phaseTable(results))

	distances, err := checkMedians(results)
	t.Log("\n" + distances)
	assert.NoError(t, err)
}

// runRoutes lets the routes take turns in going first.
func (c *race) runRoutes(formed *testhost.Network) raceResult {
	result := raceResult{Outage: c.outage.name, Family: c.outage.family, Category: c.outage.category, Seed: c.seed, Files: c.out}
	order := []string{guideRoute, lastwriteRoute}
	if (c.seed+c.number)%2 == 0 {
		slices.Reverse(order)
	}

	stage := c.prepareStage(formed)
	for _, route := range lists.Where(order, func(route string) bool { return route == cmp.Or(*onlyRoute, route) }) {
		known := c.arrive(stage)
		if route == guideRoute {
			result.Guide = c.timeRoute(route, func() error { return c.followGuide(known) })
		} else {
			result.Lastwrite = c.timeRoute(route, func() error { return c.followReadme(known, &result.Announced) })
		}
		require.NoError(c, c.cluster.Destroy())
	}
	return result
}

// prepareStage returns the function that gives a route new hosts in the state of the outage.
func (c *race) prepareStage(formed *testhost.Network) func() scene {
	cause := func(dir string) scene {
		c.moveToClones(formed, dir, nil)
		c.family.keepDown(c.members)
		c.resume()
		c.notef("OUTAGE: %s, at a site with %s", c.outage.name, c.site)
		c.random = rand.New(rand.NewPCG(c.seed, c.number))
		return c.outage.cause(c.family)
	}
	if c.outage.hasSurvivor { // a clone would not have its memory
		return func() scene { return cause("hosts") }
	}

	s := cause("dead")
	dead := c.cluster.Network
	require.NoError(c, dead.Shutdown())
	c.Cleanup(func() { c.keepDisks(dead) })
	return func() scene {
		c.moveToClones(dead, "hosts", s.lost)
		c.completeBoot(s)
		return s
	}
}

// arrive stages the outage. An ordinary one counts only if it needs an operator.
func (c *race) arrive(stage func() scene) inventory {
	for attempt := 1; ; attempt++ {
		s := stage()
		c.members = except(c.members, s.lost...)
		if c.outage.category == hard || len(c.servingMembers()) == 0 {
			return s.inventory
		}

		c.notef("the cluster has come back by itself")
		c.count("race: outages that were staged again, because they needed no operator")
		require.Less(c, attempt, 3, "the outage does not arise")
		require.NoError(c, c.cluster.Destroy())
	}
}

// completeBoot starts the enabled servers, and returns when they have settled.
func (c *race) completeBoot(s scene) {
	if s.afterBoot != nil {
		s.afterBoot()
	}
	c.family.keepDown(c.members)
	if !c.site.has(startsAtBoot) {
		return
	}

	enabled := except(c.members, s.disabled...)
	c.notef("%v start their servers at boot", names(enabled))
	require.NoError(c, testhost.Each(enabled, func(h *host) error {
		if s.early != "" && h.Name != s.early {
			c.await(arrivalTime, func() bool { return isListening(c.member(s.early)) })
		}
		err := c.startEnabled(h)
		c.awaitSettled(h)
		return err
	}))
}

func (c *race) servingMembers() []*host {
	serves := make([]bool, len(c.members))
	_ = testhost.Each(c.members, func(h *host) error { // it returns no error
		serves[slices.Index(c.members, h)] = c.isServing(c.ctx, h)
		return nil
	})
	return lists.Where(c.members, func(h *host) bool { return serves[slices.Index(c.members, h)] })
}

// keepDisks saves the data directories that both routes of a failed race have started from.
func (c *race) keepDisks(dead *testhost.Network) {
	if !c.Failed() || c.ctx.Err() != nil {
		return
	}
	for _, h := range dead.Hosts() {
		found, _ := filepath.Glob(filepath.Join(dead.Dir, h.Name, "disk", "*", c.family.dataDir())) // the pattern is valid
		for _, dir := range found {
			assert.NoError(c, testhost.Copy(context.WithoutCancel(c.ctx), dir, filepath.Join(c.out, "dead-"+h.Name)))
		}
	}
}

// await polls until a condition holds or the time is up, and reports whether it holds.
func (l *life) await(limit time.Duration, holds func() bool) bool {
	for deadline := time.Now().Add(limit); !holds(); pause(l.ctx, pollInterval) {
		if time.Now().After(deadline) || l.ctx.Err() != nil {
			return false
		}
	}
	return true
}

func (l *life) member(name string) *host {
	return lists.First(l.members, func(h *host) bool { return h.Name == name })
}

func except(hosts []*host, names ...string) []*host {
	return lists.Where(hosts, func(h *host) bool { return !slices.Contains(names, h.Name) })
}

// clusterListener matches a socket of proc_net(5) that listens on Galera's port 4567 or on Incus's port 8443.
var clusterListener = regexp.MustCompile(`:(11D7|20FB) 0+:0000 0A `)

func isListening(h *host) bool {
	sockets, _ := os.ReadFile(h.Path("/proc/1/net/tcp")) // a host that is off has none
	return clusterListener.Match(sockets)
}

// numberFrom returns the number that a command prints, or 0.
func (l *life) numberFrom(h *host, command string) (number int) {
	out, _ := h.Output(l.ctx, command)
	_, _ = fmt.Sscan(out, &number)
	return number
}

// stopOrKill stops units as docker stop does. A server that waits for its cluster ignores the signal until systemd's timeout of many minutes.
func (l *life) stopOrKill(hosts []*host, service string, sockets ...string) error {
	stop := "systemctl stop " + strings.Join(append(sockets, service), " ")
	return testhost.Each(hosts, func(h *host) error {
		_, err := l.enter(h, fmt.Sprint("timeout ", *stopPatience, " ", stop))
		if err != nil {
			_, err = l.enter(h, "systemctl kill --signal=KILL "+service+"; "+stop)
		}
		return err
	})
}
