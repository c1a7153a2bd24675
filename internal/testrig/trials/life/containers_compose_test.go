//go:build trials

package life

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var (
	composeOutages = flag.Int("compose", 0, "outages under Docker Compose")
	dockerHosts    = flag.Int("hosts", 1, "sites that share these outages")
	restartsStack  = flag.Bool("restart", true, "also recover each stack after down and up")
	typesSteps     = flag.Bool("typed", false, "even seeds paste the steps for the outage too, and not only after the restart")
)

// A composeOutage is one draw.
type composeOutage struct {
	clusters.Stack
	Behind      string // the node that is killed first
	IsDamaged   bool   // that node loses its system tablespace
	IsRemoved   bool   // the stack is down when the operator arrives
	IsRebooted  bool   // or else its host has lost power, and the restart policies have had their effect
	IsTyped     bool
	StopsDaemon bool // between the analysis and the script
}

func drawComposeOutage(seed uint64) composeOutage {
	r := rand.New(rand.NewPCG(seed, 0))
	nodes := []string{"db1", "db2", "db3"}
	leftovers := []clusters.Leftover{
		clusters.NewClusterOption, clusters.EmptyAddress, clusters.EmptyAddressFile, clusters.BootstrapVariable, clusters.BootstrapVariable, clusters.VariableNoAddress,
	}
	o := composeOutage{
		Stack:  clusters.Stack{HasBindMounts: r.IntN(2) == 0, First: nodes[r.IntN(3)], Leftover: leftovers[r.IntN(len(leftovers))]},
		Behind: nodes[r.IntN(3)], IsDamaged: r.IntN(2) == 0, IsRemoved: r.IntN(4) == 0, IsTyped: seed%2 == 0,
	}
	if r.IntN(2) == 0 { // the case that has lost data
		o.Behind = o.First
	}
	o.StopsDaemon = !o.IsTyped && r.IntN(3) == 0

	o.Addresses = []clusters.AddressList{clusters.AllMembers, clusters.AllMembers, clusters.OnlyFirst}[r.IntN(3)]
	if o.IsBitnami() && r.IntN(3) == 0 {
		o.Addresses = clusters.FirstAndWildcard
	}
	o.RestartPolicy = []string{"no", "on-failure", "unless-stopped", "always"}[r.IntN(4)]
	o.IsRebooted = !o.IsRemoved && r.IntN(4) == 0
	o.drawSite(r, seed)
	if o.IsRebooted && o.Leftover == clusters.BootstrapVariable && o.Behind == o.First {
		// Bitnami's forced bootstrap of the stale node would overwrite the others at the boot, before anybody is asked.
		o.Behind = nodes[(slices.Index(nodes, o.First)+1)%len(nodes)]
	}
	return o
}

func (o *composeOutage) drawSite(r *rand.Rand, seed uint64) {
	o.SSTMethod = []string{"rsync", "mariabackup"}[r.IntN(2)]
	o.Password = []clusters.Password{clusters.InVariable, clusters.InFile, clusters.Random, clusters.Changed}[r.IntN(4)]
	o.HasProbes = r.IntN(2) == 0

	// Every third stack can come back by itself after its reboot, and the methods take turns there.
	if seed%3 == 0 {
		o.IsRebooted, o.IsRemoved, o.IsTidied = true, false, true
		o.Leftover, o.Addresses = clusters.NewClusterOption, clusters.AllMembers
		o.RestartPolicy = []string{"unless-stopped", "always"}[r.IntN(2)]
		o.SSTMethod = []string{"mariabackup", "rsync"}[seed%2]
	}

	if o.IsBitnami() { // it has no random password, and no account for a health check
		o.SSTMethod = "mariabackup"
		o.Password = []clusters.Password{clusters.InVariable, clusters.InFile}[r.IntN(2)]
	} else if r.IntN(3) == 0 {
		o.IsSpread, o.Addresses = true, clusters.AllMembers
		o.IsTyped, o.IsRemoved = false, false
	}
}

// TestCompose: every acknowledged row is back on every node at the first attempt, and again after "down" and "up".
func TestCompose(t *testing.T) {
	r := newStackRun(t, *composeOutages)
	for number := range *dockerHosts {
		t.Run(fmt.Sprint("host", number+1), func(t *testing.T) {
			t.Parallel()
			site := clusters.NewCompose(*suite, filepath.Join(testhost.WorkDir(), fmt.Sprint("trial-compose-", number+1)))
			t.Cleanup(func() { require.NoError(t, site.Destroy()) })
			require.NoError(t, site.Boot(r.ctx))
			stackOperator{T: t, run: r, cluster: site.Cluster}.installProgram()
			for i := number; i < *composeOutages; i += *dockerHosts {
				seed := *firstSeed + uint64(i)
				t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { r.runComposeOutage(t, site, drawComposeOutage(seed)) })
			}
		})
	}
}

func (r *run) runComposeOutage(t *testing.T, site *clusters.Compose, outage composeOutage) {
	t.Logf("%+v", outage)
	ctx := r.ctx
	o := stackOperator{T: t, run: r, cluster: site.Cluster, targets: "--docker"}
	if outage.Password == clusters.Random || outage.Password == clusters.Changed {
		o.login = "export MYSQL_PWD=" + clusters.RootPassword + "; "
	}
	if outage.IsSpread {
		o.targets = "--ssh host1,host2,host3"
	}
	defer o.keepIfFailed(dockerVolumes)
	defer func() {
		if t.Failed() {
			logs, _ := o.host().Output(ctx, "cd shop; docker ps -a; docker compose logs --tail 25 2>&1") // they only explain the failure
			t.Log(logs)
		}
	}()
	require.NoError(t, site.Form(ctx, outage.Stack))
	second, err := site.SecondDatabase(ctx)
	require.NoError(t, err)
	crash := func(nodes ...string) func() { return func() { require.NoError(t, site.Crash(ctx, nodes)) } }
	others := slices.DeleteFunc([]string{"db1", "db2", "db3"}, func(node string) bool { return node == outage.Behind })
	if outage.IsRebooted {
		// The clients end first: servers that restore their view by themselves never get the commits that were under way.
		o.underLoad(crash(outage.Behind), func() {})
	} else {
		o.underLoad(crash(outage.Behind), crash(others...))
	}
	if outage.IsDamaged {
		require.NoError(t, site.HostOf(outage.Behind).Run(ctx, "truncate -s 1M "+outage.DataDir(outage.Behind)+"/ibdata1"))
	}
	if outage.IsRebooted {
		o.enter("sleep 2")
		require.NoError(t, site.Reboot(ctx))
		o.enter("sleep 45") // an operator is not faster
	}
	if outage.IsRemoved {
		o.enter("cd shop && docker compose down")
		require.Contains(t, strings.Join(strings.Fields(o.collect("nothing")), " "), "docker compose create")
		o.enter("cd shop && docker compose create")
	}
	t.Log("without lastwrite:", servedUUIDs(ctx, site))

	bringBack := func(dir string, isTyped bool, beforeScript string) {
		answer := o.awaitAnswer(dir)
		require.NotEqual(t, analyze.Choose, answer.Kind, "there was no fork")
		switch {
		case len(answer.Now)+len(answer.Then) == 0: // the servers have come back by themselves
		case isTyped:
			o.pasteScreen(dir)
		case strings.Contains(answer.Headline, "Ending that interrupts"):
			o.underLoad(func() { o.planAndRun(dir, beforeScript) })
		default:
			o.planAndRun(dir, beforeScript)
		}
		o.requireAllRows()
		t.Log("recovered:", dir, servedUUIDs(ctx, site))
	}
	stopsDaemon := outage.StopsDaemon && !outage.IsRebooted // it would stop the servers that have come back
	bringBack("outage", outage.IsTyped && *typesSteps, prose.If(stopsDaemon, "systemctl stop docker.socket docker.service"))
	if slices.Contains(servedUUIDs(ctx, site), zeroUUID) { // a node has joined by rsync
		bringBack("zero", false, "")
	}
	require.NotContains(t, servedUUIDs(ctx, site), zeroUUID)
	o.requireConfirmed("outage")
	if !outage.IsBitnami() && outage.SSTMethod == "rsync" { // mariabackup's script deletes the file
		require.NoError(t, site.CheckHealth(ctx))
	}

	if *restartsStack {
		o.underLoad(func() {})
		require.NoError(t, site.OnAll(ctx, "cd shop && docker compose down --timeout 120"))
		require.NoError(t, site.OnAll(ctx, "cd shop && docker compose up --detach && sleep 10"))
		bringBack("restart", outage.IsTyped, "")
	}
	after, err := site.SecondDatabase(ctx)
	require.NoError(t, err)
	require.Equal(t, second, after)
}

// servedUUIDs returns the cluster UUID of each node that answers a query of the table.
func servedUUIDs(ctx context.Context, site *clusters.Compose) (uuids []string) {
	for _, node := range []string{"db1", "db2", "db3"} {
		out, err := site.Query(ctx, node, "SELECT 1 FROM real_load.writes LIMIT 0; SHOW STATUS LIKE 'wsrep_cluster_state_uuid'")
		if _, uuid, _ := strings.Cut(out, "\t"); err == nil {
			uuids = append(uuids, cmp.Or(uuid, zeroUUID)) // a joiner reports none for that
		}
	}
	return uuids
}
