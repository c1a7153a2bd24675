//go:build unix

package recovery

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A deployment is three nodes in one environment. dir is the path of a copy, with a verb for the number of its node.
type deployment struct{ kind, product, dir string }

// deployments has every kind of host, and the products and operators for which a kind has commands of their own.
func deployments() []deployment {
	all := []deployment{
		{"systemd", "incus", "n%d"}, {"systemd", "percona-xtradb-cluster", "n%d"}, {"systemd", "manticore", "n%d"}, {"systemd", "wesql", "n%d"},
		{"snap", "microk8s", "n%d"}, {"docker", "manticore", "docker/volumes/n%d/_data"},
		{"kubernetes", "mariadb", "storage-db-%d"}, {"kubernetes", "percona-xtradb-cluster", "datadir-db-pxc-%d"},
		{"kubernetes", "mariadb", "mysql-db-a-galera-%d"}, {"kubernetes", "mariadb", "mysql-data-mariadb-server-%d"},
		{"kubernetes", "wesql", "data-shop-mysql-%d"}, {"kubernetes", "wesql", "data-wesql-%d-0"},
	}
	for _, kind := range Kinds() {
		all = append(all, deployment{kind, prose.Either(Kind(kind).UsesSnaps(), "lxd", "mariadb"), "data-db-%d"})
	}
	return all
}

func (d deployment) hosts() []*Host {
	return lists.Map([]int{0, 1, 2}, func(n int) *Host { return NewHost(fmt.Sprint("n", n), d.product, fmt.Sprintf(d.dir, n), d.kind, "") })
}

func (d deployment) isGalera() bool {
	return d.product == "mariadb" || d.product == "percona-xtradb-cluster"
}

func stepsIn(terminal Session, actions ...[]Action) []*step.Step {
	terminal.isProcedure = true
	return lists.Map(CommandsOf(slices.Concat(actions...), terminal), func(c analyze.Command) *step.Step { return &c.Spec })
}

// TestEnvironmentContract has what plans and the audit expect of every environment.
func TestEnvironmentContract(t *testing.T) {
	for _, d := range deployments() {
		t.Run(d.kind+"/"+d.product, func(t *testing.T) {
			assertRecoveryLeavesNothing(t, d.hosts(), Stop)
			assertRecoveryLeavesNothing(t, d.hosts(), Disable)
			assertStopStatesItsReach(t, d.hosts())
			if d.isGalera() {
				assertBootstrapIsNoPlainStart(t, d.hosts())
			}
			assertFailsWithoutPrograms(t, d.hosts())
		})
	}
}

func assertRecoveryLeavesNothing(t *testing.T, hosts []*Host, stop Op) {
	base, joiners, isHeld := hosts[2:], hosts[:2], stop == Disable
	steps := stepsIn(Session{servers: hosts},
		Each(hosts, Action{Op: stop}), Each(base, Action{Op: Bootstrap, Unlock: isHeld}),
		Each(joiners, Action{Op: Start, Unlock: isHeld, Later: true}), Each(base, Action{Op: Settle, Later: true}))

	var left []step.Leftover
	var effects step.Effect
	for _, s := range steps {
		assert.NotZero(t, s.Effect, s.Code.Line)
		assert.False(t, effects.Has(step.Starts) && slices.Contains(s.Reach.Stops, base[0].Node), "it stops the first node again: %s", s.Code.Line)
		effects |= s.Effect

		for _, removed := range s.Removes {
			left = slices.DeleteFunc(left, removed.Is)
		}
		for _, setting := range s.Leaves {
			assert.NotEmpty(t, setting.Remedy, setting.Setting)
		}
		left = append(left, s.Leaves...)

		if setsSomething.MatchString(s.Code.Identity) {
			assert.NotEmpty(t, left, "it does not state what it leaves: %s", s.Code.Line)
		}
	}

	assert.True(t, effects.Has(step.Stops) && effects.Has(step.Starts))
	assert.Empty(t, left)
}

// A plain start of Galera only looks for its cluster.
func assertBootstrapIsNoPlainStart(t *testing.T, hosts []*Host) {
	if hosts[0].Bare() && !hosts[0].Managed() { // the plan writes a saved view, from which a plain start forms the cluster
		return
	}
	commands := func(op Op) []string {
		steps := stepsIn(Session{servers: hosts}, Each(hosts[:1], Action{Op: op}))
		return lists.Map(steps, func(s *step.Step) string { return s.Code.Identity })
	}

	// A start may have guards around the same command.
	start := strings.Join(commands(Start), "\n")
	isPartOfStart := func(command string) bool { return strings.Contains(start, command) }
	assert.NotEmpty(t, slices.DeleteFunc(commands(Bootstrap), isPartOfStart), "the bootstrap does no more than %s", start)
}

// These patterns are an independent reading of the commands, with which the statements of an environment have to agree.
var (
	setsSomething = regexp.MustCompile(`mask --now|--disable|--restart=no|--ban|"(suspend|pause)":true|InPod":"|"start":[1-9]|deploy \S+ --replicas=0`)
	stopsAll      = regexp.MustCompile(`sts \S*[a-z] --replicas=0|"replicas":0|"pause":true|resource (disable|stop)`)
)

func assertStopStatesItsReach(t *testing.T, hosts []*Host) {
	stop := Each(hosts[:1], Action{Op: Stop})
	for _, s := range stepsIn(Session{servers: hosts}, stop) {
		assert.Equal(t, stopsAll.MatchString(s.Code.Identity), slices.Contains(s.Reach.Stops, hosts[1].Node), s.Code.Line)
		assert.Contains(t, s.Reason, s.Reach.Workloads)
	}

	for _, s := range stepsIn(Session{servers: hosts, Survivors: hosts[1:]}, stop) {
		assert.NotRegexp(t, stopsAll, s.Code.Identity, "beside running servers")
		assert.Subset(t, []string{hosts[0].Node}, s.Reach.Stops)
	}
}

// A command that did nothing must not look like a success, and a question without an answer proves no stop.
func assertFailsWithoutPrograms(t *testing.T, hosts []*Host) {
	h := hosts[0]
	lines := []string{h.StoppedGuard("").Test().Line()}
	for _, op := range []Op{Stop, Disable, Bootstrap, Query} {
		steps := stepsIn(Session{servers: hosts}, []Action{{Op: op, Host: h, Text: prose.If(op == Query, "SELECT 1")}})
		require.NotEmpty(t, steps, "operation %d", op)
		lines = append(lines, steps[len(steps)-1].Code.Line)
	}

	for _, line := range lines {
		assert.NoError(t, exec.CommandContext(t.Context(), "/bin/sh", "-n", "-c", line).Run(), line)

		cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", line)
		cmd.Dir = t.TempDir()
		cmd.Env = []string{"PATH=" + cmd.Dir}
		assert.Error(t, cmd.Run(), line)
	}
}
