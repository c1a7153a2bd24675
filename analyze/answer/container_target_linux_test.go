package answer_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

var (
	newClusterArgument = nodestate.StartOption{Name: nodestate.NewCluster, Value: "1", Source: nodestate.FromArgument}
	bitnamiVariable    = nodestate.StartOption{Name: nodestate.NewCluster, Value: "1", Source: nodestate.FromVariable, Variable: nodestate.BitnamiBootstrap}
	emptyAddress       = nodestate.StartOption{Name: nodestate.ClusterAddress, Value: "gcomm://", Source: nodestate.FromArgument}
	missingAddress     = nodestate.StartOption{Name: nodestate.ClusterAddress, Value: "gcomm://", Source: nodestate.FromUnset, Variable: nodestate.BitnamiAddress}
)

func addressOf(members string) nodestate.StartOption {
	return nodestate.StartOption{Name: nodestate.ClusterAddress, Value: "gcomm://" + members, Source: nodestate.FromArgument}
}

// mockCompose creates its one container from compose.yaml and the file "shell", which stands for the exported variables.
const mockCompose = `case $* in
	*'config -q') [ ! -e warnings ] || cat warnings >&2 ;;
	*'config --hash'*) echo db1 $(cksum <compose.yaml); echo other $(grep -s shared compose.yaml) ;;
	*'config db1') echo services:; cat compose.yaml shell ;;
	*'up --no-start'*) cat compose.yaml shell >container ;;
	*ps\ *) echo c1 ;;
	*'json .Config'*) sed 's/.*/"&"/; s/ /","/g' container | paste -sd, - | sed 's/.*/{&}/' ;;
	inspect*) echo image=db; [ -e describes ] && cat container ;;
	esac; true`

type stack struct {
	mockHost
	host *recovery.Host
}

func newStack(t *testing.T, definition string, options ...nodestate.StartOption) stack {
	s := stack{newMockHost(t, map[string]string{"docker": mockCompose}), recovery.NewHost("db1", "mariadb", dockerVolume, "", "")}
	s.host.Start = &nodestate.ContainerStart{
		Project: "shop", Options: options, Compose: &nodestate.Compose{Service: "db1", Dir: s.dir, Files: []string{filepath.Join(s.dir, "compose.yaml")}},
	}
	require.NoError(t, os.WriteFile(filepath.Join(s.dir, "compose.yaml"), []byte(definition+"\n"), 0o600))
	s.must("echo PASSWORD=secret >shell; cat compose.yaml shell >container")
	return s
}

// change returns the action that brings the service to the target state.
func (s stack) change(members ...string) recovery.Action {
	return recovery.BootstrapRemoval{Options: s.host.Start.Options, Members: members}.On(s.host, false)
}

func (s stack) step(members ...string) string {
	return recovery.Commands([]recovery.Action{s.change(members...)})[0].Run
}

func TestComposeFileReachesTheTargetState(t *testing.T) {
	const variable = nodestate.BitnamiBootstrap
	for _, test := range []struct {
		options      []nodestate.StartOption
		before, want string
	}{
		{[]nodestate.StartOption{newClusterArgument}, `command: ["--wsrep_new_cluster=ON"]`, `command: ["--skip-wsrep-new-cluster"]`},
		{[]nodestate.StartOption{emptyAddress}, "a: gcomm:// --b\r\nb: 'gcomm://'\nc: gcomm://[::1],d\nd: gcomm://${D}\ne: gcomm://",
			"a: gcomm://a,b --b\r\nb: 'gcomm://a,b'\nc: gcomm://[::1],d\nd: gcomm://${D}\ne: gcomm://a,b"},
		{[]nodestate.StartOption{addressOf("a")}, "a: gcomm://a\nb: gcomm://a?x=1\nc: gcomm://a2\nd: gcomm://a.net\ne: gcomm://",
			"a: gcomm://a,b\nb: gcomm://a,b?x=1\nc: gcomm://a2\nd: gcomm://a.net\ne: gcomm://"},
		{[]nodestate.StartOption{addressOf("a:4567,0.0.0.0:4567")}, `x: "gcomm://a:4567,0.0.0.0:4567"`, `x: "gcomm://a,b"`},
		{[]nodestate.StartOption{bitnamiVariable}, "- " + variable + "=yes\n" + nodestate.BitnamiForce + `: "True"`,
			"- " + variable + "=no\n" + nodestate.BitnamiForce + `: "no"`},
		{[]nodestate.StartOption{bitnamiVariable, missingAddress}, variable + ": 'yes'", nodestate.BitnamiAddress + ": 'gcomm://a,b'"},
	} {
		s := newStack(t, test.before, test.options...)
		for range 2 { // the step of the next member finds the file edited
			s.must(s.step("a", "b"))
			assert.Equal(t, test.want+"\n", s.read("compose.yaml"))
		}
		assert.Contains(t, s.read("calls"), "docker compose -p shop -f compose.yaml up --no-start --no-deps --pull never db1\n")
	}
}

func TestOnlyTheMembersServicesAreEdited(t *testing.T) {
	const definition = `x-common: &common
  command: %[1]s
services:

  # the shop
  db1:
    command: %[1]s
  db10:
    environment:
      db1: x
    command: %[2]s
  "db2":
    command: %[1]s
  old-db2:
    command: %[2]s
x-last: %[1]s`
	const before, after = "--wsrep-new-cluster", "--skip-wsrep-new-cluster"
	for _, lineEnd := range []string{"\n", "\r\n"} {
		text := strings.ReplaceAll(definition, "\n", lineEnd)
		s := newStack(t, fmt.Sprintf(text, before, before), newClusterArgument)
		target := recovery.BootstrapRemoval{Options: s.host.Start.Options, Services: []string{"db1", "db2"}}

		// The container of the mock has the whole file, so the step's last check fails.
		s.run(recovery.Commands([]recovery.Action{target.On(s.host, false)})[0].Run)
		assert.Equal(t, fmt.Sprintf(text, after, before)+"\n", s.read("compose.yaml"))
	}
}

func TestASharedSettingIsNotEdited(t *testing.T) {
	const definition = "x-shared: &shared --wsrep-new-cluster"
	s := newStack(t, definition, newClusterArgument)
	serving := recovery.BootstrapRemoval{Options: s.host.Start.Options}.WhileServing(s.host)
	for _, step := range []string{s.step(), recovery.Commands(serving)[0].Run} {
		out, ok := s.run(step)
		assert.False(t, ok)
		assert.Contains(t, out, "other services share")
		assert.Equal(t, definition+"\n", s.read("compose.yaml"))
	}
	assert.NotContains(t, s.read("calls"), "up --no-start")
}

func TestNothingElseMayChangeInAContainer(t *testing.T) {
	const definition = "command=mariadbd --wsrep-cluster-address=gcomm:// --wsrep-new-cluster"
	s := newStack(t, definition, newClusterArgument, emptyAddress)
	s.must(`: >describes; echo 'The "DB_PW" variable is not set. Defaulting to a blank string.' >warnings`)
	_, ok := s.run(s.step("a", "b"))
	require.False(t, ok)
	assert.Equal(t, definition+"\n", s.read("compose.yaml"), "an unset variable is found before any change")

	s.must("rm warnings; echo PASSWORD=other >shell")
	out, ok := s.run(s.step("a", "b"))
	require.False(t, ok)
	assert.Contains(t, out, "PASSWORD=")
	assert.NotContains(t, out+s.read(".lastwrite-db1"), "secret")

	_, ok = s.run(s.step("a", "b"))
	assert.False(t, ok, "the second attempt still compares with the original")

	s.must("echo PASSWORD=secret >shell")
	s.must(s.step("a", "b"))
	assert.NoFileExists(t, filepath.Join(s.dir, ".lastwrite-db1"))
}

func TestSettingOutsideTheComposeFile(t *testing.T) {
	for setting, option := range map[string]nodestate.StartOption{nodestate.BitnamiBootstrap + "=yes": bitnamiVariable, "ADDRESS=gcomm://a": addressOf("a")} {
		s := newStack(t, "env_file: db.env", option)
		s.must("echo " + setting + " >shell")
		out, ok := s.run(s.step("a", "b"))
		assert.False(t, ok, setting)
		assert.Contains(t, out, ".env", setting)
	}
}

func TestChangedDataIsNotBlamedOnTheDefinition(t *testing.T) {
	s := newStack(t, "command: --wsrep-new-cluster", newClusterArgument)
	s.must("echo 'seqno: 7' >state")
	command := recovery.Commands(recovery.Guarded([]recovery.Action{s.change()}, func(*recovery.Host) []recovery.Guard {
		return []recovery.Guard{recovery.HasValue(filepath.Join(s.dir, "state"), "seqno", "-1")}
	}))[0]

	for _, form := range []string{command.Run, recovery.Pasted(command)} {
		out, ok := s.run(form)
		assert.False(t, ok)
		assert.Equal(t, "STOP: the data has changed, or cannot be tested: analyze again\n", out)
	}
}

func TestContainersMayShareAMountedFile(t *testing.T) {
	s := newStack(t, "")
	s.must(`printf '# was gcomm://a,b\nwsrep_cluster_address = gcomm://a\n' >galera.cnf`)
	address := addressOf("a")
	address.Source, address.HostFile = nodestate.FromFile, filepath.Join(s.dir, "galera.cnf")
	target := recovery.BootstrapRemoval{Options: []nodestate.StartOption{address}, Members: []string{"a", "b"}}

	for range 2 {
		s.must(recovery.Pasted(recovery.Commands([]recovery.Action{target.InMountedFile(s.host, address)})...))
		assert.Equal(t, "# was gcomm://a,b\nwsrep_cluster_address = gcomm://a,b\n", s.read("galera.cnf"))
	}
}

func TestTargetWithoutUsableMembersIsATask(t *testing.T) {
	for _, members := range [][]string{nil, {"a#;e id"}} {
		assert.True(t, strings.HasPrefix(newStack(t, "", emptyAddress).step(members...), "# "), members)
	}
}

func TestServingContainerIsLeftAsItIs(t *testing.T) {
	s := newStack(t, nodestate.BitnamiBootstrap+": 'yes'", bitnamiVariable)
	before := s.read("container")
	step := recovery.Commands(recovery.BootstrapRemoval{Options: s.host.Start.Options}.WhileServing(s.host))[0].Run

	s.must(step)
	assert.Equal(t, nodestate.BitnamiBootstrap+": 'no'\n", s.read("compose.yaml"))
	assert.Equal(t, before, s.read("container"))

	s.must("echo '" + nodestate.BitnamiBootstrap + ": yes' >>shell")
	s.must("! " + step)
}
