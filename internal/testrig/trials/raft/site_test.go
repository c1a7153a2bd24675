//go:build trials

package raft

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	startAndWait = "systemctl reset-failed; systemctl start --no-block incus.service && incus admin waitready --timeout=120"
	stopUnits    = "systemctl stop incus.service && systemctl stop incus.socket"
	killDaemon   = "systemctl kill --signal=KILL incus.service; systemctl stop incus.service incus.socket"
)

var isLXD = flag.Bool("lxd", false, "run -servers and -drills with Debian's LXD instead of Incus")

// inLXD translates the commands of a site, which are written for Incus.
var inLXD = strings.NewReplacer("incus admin", "lxd", "incus create", "lxc init", "incus storage", "lxc storage", "incus", "lxd")

// A site is a trial with instances, whose operator does only what the answer says.
type site struct {
	*trial
	first     *testhost.Host
	instances []string // all that were created
}

// runSites runs a trial for each of the first seeds, on as many new hosts as size returns.
func runSites(t *testing.T, count int, size func(seed uint64) int, run func(*site)) {
	if count == 0 {
		t.Skip("trials on test hosts run only with -servers or -drills")
	}
	all := newSeries(t)
	for seed := *firstSeed; seed < *firstSeed+uint64(count) && all.hasTime(); seed++ {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) {
			tr := &trial{T: t, series: all, seed: seed, random: rand.New(rand.NewPCG(seed, 2)), cluster: clusters.NewIncus(), scratch: t.TempDir()}
			if *isLXD {
				tr.cluster = clusters.NewLXD()
			}
			tr.cluster.Relocate(filepath.Join(testhost.WorkDir(), "raft-trial"+prose.If(*isLXD, "-lxd")))
			require.NoError(t, tr.cluster.Destroy(), "the hosts of an interrupted run")
			t.Cleanup(func() {
				assert.NoError(t, tr.cluster.Destroy())
				if t.Failed() {
					postmortem.Keep(t, tr.scratch, *keep, filepath.Base(t.Name()))
				}
			})
			require.NoError(t, tr.cluster.Up(t.Context(), size(seed), prose.If(size(seed) == 1, "standalone")))
			s := &site{trial: tr, first: tr.cluster.Host(1)}
			if size(seed) > 1 {
				for _, h := range tr.cluster.Hosts() {
					s.run("incus storage create pool dir --target " + h.Name)
				}
			}
			s.run("incus storage create pool dir")
			run(s)
		})
	}
	t.Logf("totals:\n%s", all.summary())
}

func (s *site) run(scripts ...string) {
	s.Helper()
	if *isLXD {
		scripts = lists.Map(scripts, inLXD.Replace)
	}
	require.NoError(s, s.first.Run(s.Context(), scripts...))
}

// work creates instances, and sometimes enough entries for a snapshot.
func (s *site) work() {
	for range 1 + s.random.IntN(2) {
		name := fmt.Sprintf("c%02d", len(s.instances)+1)
		s.run("incus create --empty --storage pool " + name + " </dev/null")
		s.instances = append(s.instances, name)
	}
	s.writeEntries(pick(s.random, 0, 0, 0, 0, 0, 0, 50, 1050))
}

func (s *site) served(h *testhost.Host) []string {
	var urls []string
	require.NoError(s, testhost.Retry(s.Context(), time.Minute, func(ctx context.Context) error {
		return s.cluster.Request(ctx, h, http.MethodGet, "/1.0/instances", nil, &urls)
	}))
	return slices.Sorted(slices.Values(lists.Map(urls, path.Base)))
}

// archive copies the database directories of the first host into a tarball on the operator's machine.
func (s *site) archive(name string) {
	s.run("cd / && { tar -cSf /root/copy.tar var/lib/incus/database* || [ $? = 1 ]; }") // 1: a file changed while it was read
	target := filepath.Join(s.scratch, name)
	require.NoError(s, os.MkdirAll(filepath.Dir(target), 0o755))
	require.NoError(s, testhost.Copy(s.Context(), s.first.Path("/root/copy.tar"), target))
}

// answer analyzes the inputs, which have to be of one server or cluster.
func (s *site) answer(args ...string) analyze.Cluster {
	found := s.analyze(nil, append(args, "--redact", "none")...)
	require.Len(s, found, 1)
	s.notef("%s (%s)", found[0].Answer.Headline, found[0].Answer.Loses.Text)
	return found[0]
}

// follow runs the printed steps, and returns the first failure.
func (s *site) follow(a analyze.Answer) error {
	ctx, cancel := context.WithTimeout(s.Context(), 3*time.Minute)
	defer cancel()
	all := s.cluster.Hosts()
	for _, c := range slices.Concat(a.Now, a.Then) {
		var err error
		hosts := lists.Where(all, func(h *testhost.Host) bool { return len(all) == 1 || c.On(h.Name) })
		switch {
		case c.Node == "" && c.Task() != "":
			err = testhost.Each(all, func(h *testhost.Host) error { return s.cluster.Deliver(ctx, filepath.Join(s.scratch, "OUT"), h) })
		case c.Node == "":
			cmd := exec.CommandContext(ctx, "sh", "-c", `lastwrite() { "$0" "$@"; }; `+c.Run, s.program)
			cmd.Dir = s.scratch
			if out, failure := cmd.CombinedOutput(); failure != nil {
				err = fmt.Errorf("%w: %s", failure, out)
			}
		case c.Task() != "" || len(hosts) == 0:
			err = errors.New("no host can run this step")
		case c.Check && strings.Contains(c.Run, "is-active"): // the steps continue only if the daemon is down
			if hosts[0].Run(ctx, c.Run) == nil {
				err = errors.New("the daemon is up")
			}
		default:
			err = testhost.Each(hosts, func(h *testhost.Host) error { return h.Run(ctx, c.Run) })
		}
		if err != nil {
			return fmt.Errorf("%s: %s: %w", c.Node, c.Run, err)
		}
	}
	return nil
}

// carryOut follows the answer. For one seed in four, on a single host, it runs recover.sh instead.
func (s *site) carryOut(c analyze.Cluster, scriptFlags string) {
	if s.seed%4 != 3 {
		require.NoError(s, s.follow(c.Answer))
		return
	}
	s.totals["by recover.sh"]++
	require.NoError(s, s.follow(analyze.Answer{Now: []analyze.Command{{Run: c.Plans[0].Script}}}))
	require.NoError(s, testhost.Copy(s.Context(), filepath.Join(s.scratch, "recover.sh"), s.first.Path("/root/recover.sh")))
	s.run("timeout 150 sh recover.sh --yes " + scriptFlags + " >&2")
}
