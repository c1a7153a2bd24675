//go:build unix

package answer_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

const dockerVolume = "/var/lib/docker/volumes/db1/_data"

func TestJoinerWithBitnamisVariableIsRefused(t *testing.T) {
	for env, joins := range map[string]bool{
		nodestate.BitnamiBootstrap + "=yes": false, nodestate.BitnamiBootstrap + "=no": true,
		"MARIADB_EXTRA_FLAGS=--a --wsrep-new-cluster --b": false, "MARIADB_EXTRA_FLAGS=--skip-wsrep-new-cluster": true,
	} {
		h := newMockHost(t, map[string]string{"docker": `case $1 in ps) echo c1 ;; inspect) echo '{"Env":["` + env + `"]}' ;; esac`})
		_, started := h.run(commandLines("mariadb", dockerVolume, recovery.Action{Op: recovery.Start})[0])
		assert.Equal(t, joins, started, env)
	}
}

func TestPodsThatBootstrapFailTheTest(t *testing.T) {
	test := recovery.Commands(recovery.NewHost("n", "mariadb", "data-db-1", "", "").TestPodsJoin())[0].Run
	for template, passes := range map[string]bool{
		`{"name":"` + nodestate.BitnamiBootstrap + `","value":"yes"}`: false, `"export ` + nodestate.BitnamiBootstrap + `=yes"`: false,
		`"args":["--wsrep-new-cluster"]`: false, `"args":["--wsrep-cluster-address=gcomm://db"]`: true,
	} {
		_, ok := newMockHost(t, map[string]string{"kubectl": "echo '[" + template + "]'"}).run(test)
		assert.Equal(t, passes, ok, template)
	}
}

func TestFailedStartShowsTheLog(t *testing.T) {
	h := newMockHost(t, map[string]string{"docker": `case $1 in
		exec) if [ -e asked ]; then echo 'container is not running'; else : >asked; echo 'ERROR 2002'; fi; false ;;
		logs) echo 'Permission denied' ;;
		esac`})
	out, ok := h.run(commandLines("mariadb", dockerVolume, recovery.Action{Op: recovery.Check, Text: "SELECT 1"})[0])
	assert.False(t, ok)
	assert.Contains(t, out, "Permission denied")
	assert.Equal(t, 2, strings.Count(h.read("calls"), "docker exec"), "it waits only for a server that starts")
}

// TestStopOutlastsTheOperatorsRecovery: the last scale follows the reconciliation that was running.
func TestStopOutlastsTheOperatorsRecovery(t *testing.T) {
	stop := commandLines("mariadb", "storage-db-1", recovery.Action{Op: recovery.Stop})[0]
	h := newMockHost(t, map[string]string{"kubectl": `[ "$1 $2" = 'get mariadb' ] || exec echo Retain
		if [ $(grep -c 'get mariadb' calls) -lt 4 ]; then echo GaleraNotReady; else echo Suspended; fi`})
	h.must(stop)
	assert.Regexp(t, `(?s)suspend.*(get mariadb [^\n]*\nkubectl scale sts db --replicas=0\n.*){3}delete pod`, h.read("calls"))

	h = newMockHost(t, map[string]string{"seq": "echo 1 2", "kubectl": `[ "$1 $2" = 'get mariadb' ] && echo GaleraNotReady || echo Retain`})
	_, ok := h.run(stop)
	assert.False(t, ok)
}

func TestUnitsThatCannotBeMasked(t *testing.T) {
	h := newMockHost(t, map[string]string{"systemctl": `[ $1 != list-unit-files ] || printf '%s enabled\n' ssh.service jujuagentd-machine-0.service`})
	h.must(commandLines("juju", "n1", recovery.Action{Op: recovery.Disable})[0])
	assert.Contains(t, h.read("calls"), "systemctl disable --now jujuagentd-machine-0.service\n")
}

func TestStopOfMicroK8sKeepsItsContainers(t *testing.T) {
	stop := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: recovery.NewHost("n1", "microk8s", "n1", "", "")}})[0]
	assert.Equal(t, "snap stop --disable microk8s", stop.Run)
}

func TestInstalledDirectoryKeepsTheHealthCheck(t *testing.T) {
	h := recovery.NewHost("db1", "mariadb", dockerVolume, "", "")
	commands := recovery.Commands(do.Replace(do.Directory{Host: h, Path: h.Data, From: "db1"}))
	assert.Contains(t, commands[0].Run, `cp -a "$d"/`+recovery.HealthCheckFile+` "$new"`)
}
