//go:build trials

package pods

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

var (
	kubernetesDir = flag.String("kubernetes", "", "directory with the programs of Kubernetes, etcd and CoreDNS")
	operatorDir   = flag.String("operator", "", "directory with mariadb-operator, crds.yaml, role.yaml and docker-entrypoint.sh")
	program       = flag.String("program", "", "the lastwrite to test, instead of a new build")
	keepsSite     = flag.Bool("keep", false, "leave Kubernetes running for the next run")
	typesSteps    = flag.Bool("typed", false, "type the steps instead of running the script")
	patience      = flag.Duration("patience", 7*time.Minute, "how long the control leaves an outage to the operator")
)

// A site is the Kubernetes in which all clusters of a test run.
type site struct {
	*clusters.KubernetesSite
	program string
	current *clusters.Pods // the one cluster that runs
}

func startSite(t *testing.T) *site {
	t.Helper()
	if *kubernetesDir == "" || *operatorDir == "" {
		t.Skip("this trial needs -kubernetes and -operator")
	}

	s := &site{KubernetesSite: clusters.NewKubernetesSite("trixie"), program: build.ProgramOr(t, *program)}
	t.Cleanup(func() {
		s.removeCluster(t)
		if !*keepsSite {
			require.NoError(t, s.Destroy())
		}
	})
	require.NoError(t, s.Start(t.Context(), *kubernetesDir, *operatorDir))
	return s
}

// A cluster is that of one test, whose administrator works in a directory on the host.
type cluster struct {
	*clusters.Pods
	t           *testing.T
	collections int
	downSince   time.Time
	isControl   bool // lastwrite gives no warning before the outage

	hasLostWrites bool // so its ledger is of no use to the next test
}

func (s *site) removeCluster(t *testing.T) {
	t.Helper()
	if s.current != nil {
		require.NoError(t, s.current.Remove(context.WithoutCancel(t.Context())))
		s.current = nil
	}
}

// cluster returns one with the default settings. It is that of the last test, with its past, if that has recovered one of this kind.
func (s *site) cluster(t *testing.T, hasOperator bool) *cluster {
	t.Helper()
	return s.clusterFor(t, outage{hasOperator: hasOperator})
}

// clusterFor is cluster with the settings that an outage needs.
func (s *site) clusterFor(t *testing.T, o outage) *cluster {
	t.Helper()
	if s.current == nil || s.current.HasOperator != o.hasOperator || s.current.LacksTLS != o.lacksTLS {
		s.removeCluster(t)
		s.current = s.Pods("shop"+strconv.FormatInt(time.Now().Unix(), 36), o.hasOperator)
		s.current.LacksTLS = o.lacksTLS
		require.NoError(t, s.current.Create(t.Context()))
	}

	c := &cluster{Pods: s.current, t: t}
	t.Cleanup(func() {
		if t.Failed() || c.hasLostWrites {
			s.removeCluster(t)
		}
	})

	require.NoError(t, os.MkdirAll(c.Host.Path(c.dir()), 0o755))
	require.NoError(t, testhost.Copy(t.Context(), s.program, c.Host.Path(c.dir()+"/lastwrite")))

	if o.hasOperator {
		c.setRecovery(`"enabled":true`)
	} else {
		c.kubectl(`patch service db -p '{"spec":{"publishNotReadyAddresses":false}}'`)
	}
	c.write("db-0")
	return c
}

func (c *cluster) dir() string { return "/root/" + path.Base(c.t.Name()) + "-" + c.Namespace }

// enter runs a command line of the administrator, and appends the screen to the file transcript.
func (c *cluster) enter(line string) (screen string, status int) {
	c.t.Helper()
	script := fmt.Sprintf("cd %s; PATH=$PWD:$PATH; date '+--- %%T' >>transcript; set -o pipefail\n{ %s; } 2>&1 | tee -a transcript", c.dir(), line)
	cmd := c.Host.Command(c.t.Context(), script)
	out, err := cmd.Output()
	require.NotNil(c.t, cmd.ProcessState, err)
	return string(out), cmd.ProcessState.ExitCode()
}

func (c *cluster) must(line string) string {
	c.t.Helper()
	screen, status := c.enter(line)
	require.Zero(c.t, status, "%s\n%s", line, screen)
	return strings.TrimSpace(screen)
}

func (c *cluster) kubectl(arguments string) string {
	c.t.Helper()
	return c.must(c.Kubectl(arguments))
}

func (c *cluster) acknowledged() []string {
	ids, err := c.Ledger.Read()
	require.NoError(c.t, err)
	return ids
}

// write returns once a pod has acknowledged at least 100 more writes.
func (c *cluster) write(pod string) {
	c.t.Helper()
	goal := len(c.acknowledged()) + 100
	require.NoError(c.t, testhost.Retry(c.t.Context(), 2*time.Minute, func(ctx context.Context) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		go func() {
			defer cancel()
			for ids := []string{}; ctx.Err() == nil && len(ids) < goal; time.Sleep(100 * time.Millisecond) {
				ids, _ = c.Ledger.Read() // the caller reports an error
			}
		}()

		err := c.Write(ctx, pod)
		if len(c.acknowledged()) < goal {
			return fmt.Errorf("too few writes on %s: %w", pod, err)
		}
		return nil
	}))
}

// lostWrites returns the most acknowledged writes that any pod lacks.
func (c *cluster) lostWrites() (lost int) {
	c.t.Helper()
	for _, pod := range c.Names {
		stored, err := c.StoredWrites(c.t.Context(), pod)
		require.NoError(c.t, err)
		lost = max(lost, len(clusters.Missing(c.acknowledged(), stored)))
	}
	return lost
}

func (c *cluster) uuid() string {
	c.t.Helper()
	row, err := c.Query(c.t.Context(), "db-0", "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'")
	require.NoError(c.t, err)
	return row
}

func (c *cluster) signal(name string, pods ...string) {
	c.t.Helper()
	require.NoError(c.t, c.Signal(c.t.Context(), name, pods...))
}
