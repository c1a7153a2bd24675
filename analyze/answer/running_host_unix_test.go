//go:build unix

package answer_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// localServers are the products and environments whose stop is typed on the host of the server.
var localServers = []struct{ product, dir, kind string }{
	{"mariadb", "n", "systemd"}, {"manticore", "n", "systemd"}, {"wesql", "n", "systemd"}, {"incus", "n", "systemd"}, {"k3s", "n", "systemd"},
	{"lxd", "n", "snap"}, {"microk8s", "n", "snap"},
	{"mariadb", "/var/lib/docker/volumes/data/_data", "docker"}, {"mariadb", "/var/lib/containers/storage/volumes/data/_data", "podman"},
}

func managers(body string) map[string]string {
	programs := map[string]string{"uname": "cat name"}
	for _, name := range strings.Fields("systemctl snap microk8s docker podman kubectl") {
		programs[name] = body
	}
	return programs
}

func runningNode(name, hostName string) *analyze.Node {
	return &analyze.Node{Name: name, Observed: analyze.Observation{Running: true, Facts: &nodestate.Facts{HostName: hostName}}}
}

// TestAStopOnAnotherHostDoesNothing: db10 is stopped, and db1 has to keep serving.
func TestAStopOnAnotherHostDoesNothing(t *testing.T) {
	h := newMockHost(t, managers("echo c1"))
	identities := func(on *recovery.Host) []recovery.Guard {
		return []recovery.Guard{recovery.UntilStop(recovery.HasIdentity(filepath.Join(h.dir, "view"), "my_uuid", on.Node+"-"))}
	}
	collected := []*analyze.Node{runningNode("db1", "db1"), runningNode("db10", "db10")}
	copied := []*analyze.Node{runningNode("db1", ""), runningNode("db10", "")}

	for _, server := range localServers {
		for _, nodes := range [][]*analyze.Node{collected, copied} {
			stop := recovery.Action{Op: recovery.Stop, Host: recovery.NewHost("db10", server.product, server.dir, server.kind, "")}
			stop.Host.Live = h.dir
			command := recovery.Commands(recovery.GuardedStops([]recovery.Action{stop}, nodes, identities))[0]
			assert.NotContains(t, command.Why, "check the host")

			for _, host := range []string{"db1", "db10"} {
				setup := fmt.Sprintf("echo %[1]s >name; echo my_uuid: %[1]s-x >view; : >calls; ", host)
				for _, form := range []string{command.Spec.Code.Script, recovery.Pasted(command)} {
					out, ok := h.run(setup + form)
					assert.Equal(t, host == "db10", ok, "%v on %s: %s", server, host, out)
					assert.Equal(t, host == "db10", strings.Contains(h.read("calls"), "stop"), "%v on %s", server, host)
				}
			}
		}
	}
}

func TestStopsOfOneStepShareTheirTest(t *testing.T) {
	hosts := []*recovery.Host{recovery.NewHost("a", "incus", "a", "", ""), recovery.NewHost("b", "incus", "b", "", "")}
	stops := recovery.Each(hosts, recovery.Action{Op: recovery.Stop})
	commands := func(nodes ...*analyze.Node) []analyze.Command {
		return recovery.Commands(recovery.GuardedStops(stops, nodes, nil))
	}

	named := commands(runningNode("a", "one"), runningNode("b", "two"))
	require.Len(t, named, 1)
	h := newMockHost(t, managers("echo ActiveState=inactive"))
	for host, passes := range map[string]bool{"one": true, "two": true, "a host of another cluster": false} {
		_, ok := h.run("echo " + host + " >name; " + named[0].Run)
		assert.Equal(t, passes, ok, host)
	}

	assert.Contains(t, commands(runningNode("a", "localhost"), runningNode("b", "localhost"), runningNode("c", "localhost"))[0].Why, "would also stop c")
	assert.Equal(t, recovery.Commands(stops)[0].Run, commands(&analyze.Node{Name: "a"}, &analyze.Node{Name: "b"})[0].Run, "no server runs")
}

func TestAnEditAfterTheStopTestsTheHostName(t *testing.T) {
	h := newMockHost(t, managers("echo ActiveState=inactive"))
	var actions []recovery.Action
	for _, node := range []string{"a", "b"} {
		on := recovery.NewHost(node, "mariadb", node, "", "")
		actions = append(actions, recovery.Action{Op: recovery.Write, Host: on, Path: filepath.Join(h.dir, "state"), Lines: []string{node}})
	}
	lostByTheStop := func(*recovery.Host) []recovery.Guard {
		return []recovery.Guard{recovery.HasIdentity("/view", "my_uuid", "")}
	}
	first := recovery.Commands(recovery.Guarded(actions, recovery.WithHostNames(lostByTheStop, []*analyze.Node{runningNode("a", "one"), runningNode("b", "two")})))[0]

	out, ok := h.run("echo two >name; " + first.Run)
	assert.False(t, ok)
	assert.Contains(t, out, "this is not a")
	assert.NotContains(t, first.Why, "check the host")
}

// TestAFailedQueryIsNoStop lets each manager fail without an answer.
func TestAFailedQueryIsNoStop(t *testing.T) {
	const stopped = `case $* in *ActiveState*) echo ActiveState=inactive ;; services*) echo Service; echo lxd enabled inactive ;;
		*pvc* | images*) echo found ;; *State.Running*) echo false ;; esac`
	others := []struct{ product, dir, kind string }{{"mariadb", "n", "docker"}, {"mariadb", "data-db-1", "kubernetes"}}

	for body, isStopped := range map[string]bool{stopped: true, "echo 'cannot connect' >&2; exit 1": false, "exit 127": false} {
		h := newMockHost(t, managers(body))
		for _, server := range append(others, localServers...) {
			on := recovery.NewHost("db", server.product, server.dir, server.kind, "")
			on.Data = h.dir
			file := filepath.Join(h.dir, "state")
			commands := recovery.Commands([]recovery.Action{
				{Op: recovery.Stop, Host: on}, {Op: recovery.Remove, Host: on, Path: file, Guards: []recovery.Guard{recovery.Exists(file)}},
			})
			edit := commands[len(commands)-1]

			for _, form := range []string{edit.Run, recovery.Pasted(edit)} {
				out, _ := h.run(`in_volume() { shift; "$@"; }; echo kept >state; ` + form)
				assert.Equal(t, isStopped, h.read("state") == "", "%v, %s: %s", server, body, out)
			}
			_, ok := h.run(commands[0].Run)
			assert.True(t, isStopped || !ok, "the stop of %v has succeeded", server)
		}
	}
}
