//go:build unix

package recovery_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/feature/nodestate"
)

const dockerVolume = "/var/lib/docker/volumes/db1/_data"

var (
	newClusterArgument = nodestate.StartOption{Name: nodestate.NewCluster, Value: "1", Source: nodestate.FromArgument}
	bitnamiVariable    = nodestate.StartOption{Name: nodestate.NewCluster, Value: "1", Source: nodestate.FromVariable, Variable: nodestate.BitnamiBootstrap}
	emptyAddress       = nodestate.StartOption{Name: nodestate.ClusterAddress, Value: "gcomm://", Source: nodestate.FromArgument}
	missingAddress     = nodestate.StartOption{Name: nodestate.ClusterAddress, Value: "gcomm://", Source: nodestate.FromUnset, Variable: nodestate.BitnamiAddress}
)

// removal returns the command that ends the bootstraps of a Compose service whose file is in dir.
func removal(dir string, members []string, options ...nodestate.StartOption) string {
	h := recovery.NewHost("db1", "mariadb", dockerVolume, "", "")
	h.Start = &nodestate.ContainerStart{
		Project: "shop", Options: options, Compose: &nodestate.Compose{Service: "db1", Dir: dir, Files: []string{filepath.Join(dir, "compose.yaml")}},
	}
	return recovery.Commands([]recovery.Action{recovery.BootstrapRemoval{Options: options, Members: members}.On(h, false)})[0].Run
}

func TestComposeFileLosesItsBootstrap(t *testing.T) {
	fixtures.FullTier(t) // it needs the sed of Linux
	const variable = nodestate.BitnamiBootstrap
	for _, test := range []struct {
		options      []nodestate.StartOption
		before, want string
	}{
		{[]nodestate.StartOption{newClusterArgument}, `command: ["--wsrep_new_cluster=ON"]`, `command: ["--skip-wsrep-new-cluster"]`},
		{[]nodestate.StartOption{emptyAddress}, "a: gcomm:// --b\r\nb: 'gcomm://'\nc: gcomm://[::1],d\nd: gcomm://${D}\ne: gcomm://",
			"a: gcomm://a,b --b\r\nb: 'gcomm://a,b'\nc: gcomm://[::1],d\nd: gcomm://${D}\ne: gcomm://a,b"},
		{[]nodestate.StartOption{bitnamiVariable}, "- " + variable + "=yes\n" + nodestate.BitnamiForce + `: "True"`, "- " + variable + "=no\n" + nodestate.BitnamiForce + `: "no"`},
		{[]nodestate.StartOption{bitnamiVariable, missingAddress}, variable + ": 'yes'", nodestate.BitnamiAddress + ": 'gcomm://a,b'"},
	} {
		h := newMockHost(t, map[string]string{"docker": ""})
		require.NoError(t, os.WriteFile(filepath.Join(h.dir, "compose.yaml"), []byte(test.before+"\n"), 0o600))
		h.must(removal(h.dir, []string{"a", "b"}, test.options...))
		assert.Equal(t, test.want+"\n", h.read("compose.yaml"))
		assert.Contains(t, h.read("calls"), "docker compose -p shop -f compose.yaml up --no-start --no-deps --pull never db1\n")
	}
}

func TestSettingOutsideTheComposeFile(t *testing.T) {
	h := newMockHost(t, map[string]string{"sed": "", "docker": `echo '{"Env":["` + nodestate.BitnamiBootstrap + `=yes"]}'`})
	out, ok := h.run(removal(h.dir, nil, bitnamiVariable))
	assert.False(t, ok)
	assert.Contains(t, out, ".env")
}

func TestRemovalWithoutUsableMembersIsATask(t *testing.T) {
	for _, members := range [][]string{nil, {"a#;e id"}} {
		assert.True(t, strings.HasPrefix(removal("/srv", members, emptyAddress), "# "), members)
	}
}

func TestJoinerWithBitnamisVariableIsRefused(t *testing.T) {
	for env, joins := range map[string]bool{
		nodestate.BitnamiBootstrap + "=yes": false, nodestate.BitnamiBootstrap + "=no": true,
		"MARIADB_EXTRA_FLAGS=--a --wsrep-new-cluster --b": false, "MARIADB_EXTRA_FLAGS=--skip-wsrep-new-cluster": true,
	} {
		h := newMockHost(t, map[string]string{"docker": `case $1 in ps) echo c1 ;; inspect) echo '{"Env":["` + env + `"]}' ;; esac`})
		_, started := h.run(lines("mariadb", dockerVolume, recovery.Action{Op: recovery.Start})[0])
		assert.Equal(t, joins, started, env)
	}
}

func TestPodsThatBootstrapFailTheTest(t *testing.T) {
	test := recovery.Commands(recovery.NewHost("n", "mariadb", "data-db-1", "", "").TestPodsJoin())[0].Run
	for template, passes := range map[string]bool{
		`{"name":"` + nodestate.BitnamiBootstrap + `","value":"yes"}`: false, `"export ` + nodestate.BitnamiBootstrap + `=yes"`: false,
		`"args":["--wsrep-new-cluster"]`: false, `"args":["--wsrep-cluster-address=gcomm://db"]`: true,
	} {
		_, ok := newMockHost(t, map[string]string{"kubectl": "echo '" + template + "'"}).run(test)
		assert.Equal(t, passes, ok, template)
	}
}

func TestFailedStartShowsTheLog(t *testing.T) {
	h := newMockHost(t, map[string]string{"docker": `case $1 in
		exec) if [ -e asked ]; then echo 'container is not running'; else : >asked; echo 'ERROR 2002'; fi; false ;;
		logs) echo 'Permission denied' ;;
		esac`})
	out, ok := h.run(lines("mariadb", dockerVolume, recovery.Action{Op: recovery.Check, Text: "SELECT 1"})[0])
	assert.False(t, ok)
	assert.Contains(t, out, "Permission denied")
	assert.Equal(t, 2, strings.Count(h.read("calls"), "docker exec"), "it waits only for a server that starts")
}

// TestStopOutlastsTheOperatorsRecovery: the last scale follows the reconciliation that was running.
func TestStopOutlastsTheOperatorsRecovery(t *testing.T) {
	stop := lines("mariadb", "storage-db-1", recovery.Action{Op: recovery.Stop})[0]
	h := newMockHost(t, map[string]string{"kubectl": `[ "$1 $2" = 'get mariadb' ] || exit 0
		if [ $(grep -c 'get mariadb' calls) -lt 3 ]; then echo GaleraNotReady; else echo Suspended; fi`})
	h.must(stop)
	assert.Regexp(t, `(?s)suspend.*(get mariadb [^\n]*\nkubectl scale sts db --replicas=0\n.*){3}delete pod`, h.read("calls"))

	h = newMockHost(t, map[string]string{"seq": "echo 1 2", "kubectl": `[ "$1 $2" != 'get mariadb' ] || echo GaleraNotReady`})
	_, ok := h.run(stop)
	assert.False(t, ok)
}

func TestUnitsThatCannotBeMasked(t *testing.T) {
	h := newMockHost(t, map[string]string{"systemctl": `[ $1 != list-unit-files ] || printf '%s enabled\n' ssh.service jujuagentd-machine-0.service`})
	h.must(lines("juju", "n1", recovery.Action{Op: recovery.Disable})[0])
	assert.Contains(t, h.read("calls"), "systemctl disable --now jujuagentd-machine-0.service\n")
}

func TestStopOfMicroK8sNamesItsContainers(t *testing.T) {
	stop := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: recovery.NewHost("n1", "microk8s", "n1", "", "")}})[0]
	assert.Contains(t, stop.Why, "containers")
}

func TestInstalledDirectoryKeepsTheHealthCheck(t *testing.T) {
	h := recovery.NewHost("db1", "mariadb", dockerVolume, "", "")
	commands := recovery.Commands([]recovery.Action{{Op: recovery.SetAside, Host: h, Path: h.Data}, {Op: recovery.PlaceTree, Host: h, Path: h.Data, From: "db1"}})
	assert.Contains(t, commands[0].Run, `cp -a "$d"/`+recovery.HealthCheckFile+` "$new"`)
}
