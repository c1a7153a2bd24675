//go:build unix

package answer_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// A mockHost runs printed lines in a shell whose programs are mocks. Each mock logs its
// arguments, and may keep state in the current directory.
type mockHost struct {
	*testing.T
	dir string
}

func newMockHost(t *testing.T, programs map[string]string) mockHost {
	h := mockHost{t, t.TempDir()}
	require.NoError(t, os.Mkdir(filepath.Join(h.dir, "bin"), 0o700))
	programs["sleep"] = ""
	for name, body := range programs {
		text := "#!/bin/sh\nprintf '%s\\n' \"" + name + " $*\" >>calls\n" + body + "\n"
		require.NoError(t, os.WriteFile(filepath.Join(h.dir, "bin", name), []byte(text), 0o700))
	}
	return h
}

// run returns what the line printed, and whether it succeeded.
func (h mockHost) run(line string) (string, bool) {
	cmd := exec.CommandContext(h.Context(), "sh", "-c", line)
	cmd.Dir, cmd.Env = h.dir, append(os.Environ(), "PATH="+filepath.Join(h.dir, "bin")+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}

func (h mockHost) must(line string) {
	h.Helper()
	out, ok := h.run(line)
	require.True(h, ok, "%s\n%s", line, out)
}

func (h mockHost) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(h.dir, name)) // a mock that was not called wrote nothing
	return string(text)
}

// TestContainerStart: only the one container of a volume is started, and a joiner only if it
// does not bootstrap. A stop works with any number of containers.
func TestContainerStart(t *testing.T) {
	const volume, ordinary = "/var/lib/docker/volumes/db1/_data", `{"Cmd":["--wsrep-cluster-address=gcomm://a,b"]}`
	for name, test := range map[string]struct {
		op                          recovery.Op
		containers, config, refusal string
	}{
		"a joiner":             {recovery.Start, "c1", ordinary, ""},
		"after compose down":   {recovery.Bootstrap, "", ordinary, "docker compose create"},
		"a second container":   {recovery.Start, "c1 c2", ordinary, "remove the others"},
		"the option":           {recovery.Start, "c1", `{"Cmd":["mariadbd","--wsrep-new-cluster"]}`, "bootstraps at every start"},
		"kolla's variable":     {recovery.Start, "c1", `{"Env":["BOOTSTRAP_ARGS=--wsrep-new-cluster"]}`, "bootstraps at every start"},
		"an empty address":     {recovery.Start, "c1", `{"Cmd":["--wsrep_cluster_address=gcomm://"]}`, "bootstraps at every start"},
		"the base may have it": {recovery.Bootstrap, "c1", `{"Cmd":["--wsrep-new-cluster"]}`, ""},
		"on a condition":       {recovery.Start, "c1", `{"Cmd":["sh","-c","test -d x || o=--wsrep-new-cluster; mariadbd $o"]}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			h := newMockHost(t, map[string]string{"docker": `case $1 in
				ps) for c in ` + test.containers + `; do echo $c; done ;;
				inspect) echo '` + test.config + `' ;;
				*) test $# -gt 1 ;;
				esac`})
			got := commandLines("mariadb", volume, recovery.Action{Op: recovery.Stop}, recovery.Action{Op: test.op})
			h.must(got[0])
			out, started := h.run(got[1])
			assert.Equal(t, test.refusal == "", started, out)
			assert.Contains(t, out, test.refusal)
			assert.Equal(t, started, strings.Contains(h.read("calls"), "docker start"))
		})
	}
}

// TestPerconaJoiner: Percona's entrypoint bootstraps a container that has no members to join.
func TestPerconaJoiner(t *testing.T) {
	start := commandLines("percona-xtradb-cluster", "/var/lib/docker/volumes/db1/_data", recovery.Action{Op: recovery.Start})[0]
	for env, joins := range map[string]bool{
		`"CLUSTER_NAME=shop"`:                      false,
		`"CLUSTER_NAME=shop","CLUSTER_JOIN="`:      false,
		`"CLUSTER_NAME=shop","CLUSTER_JOIN=node2"`: true,
		`"MYSQL_ROOT_PASSWORD=x"`:                  true, // an option file names the members
	} {
		h := newMockHost(t, map[string]string{"docker": `case $1 in ps) echo c1 ;; inspect) echo '{"Env":[` + env + `]}' ;; esac`})
		out, started := h.run(start)
		assert.Equal(t, joins, started, "%s: %s", env, out)
		assert.Equal(t, joins, strings.Contains(h.read("calls"), "docker start"), env)
	}
}

// TestPacemakerStop: a cluster that the agent has recovered is not stopped, and a manager
// that is off is no error.
func TestPacemakerStop(t *testing.T) {
	host := recovery.NewHost("n1", "mariadb", "n1", "pacemaker", "")
	stop := recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: host}})[0].Run
	for locate, want := range map[string]struct{ succeeds, disables bool }{
		"echo resource galera is running on: n1":          {true, true},
		"echo resource galera is running on: n1 Promoted": {false, false},
		"echo resource galera is running on: n1 Master":   {false, false},
		"echo not connected >&2; exit 102":                {true, false},
	} {
		h := newMockHost(t, map[string]string{"pcs": "", "crm_resource": `[ $1 != --locate ] || { ` + locate + "; }"})
		out, ok := h.run(stop)
		assert.Equal(t, want.succeeds, ok, "%s: %s", locate, out)
		assert.Equal(t, want.disables, strings.Contains(h.read("calls"), "pcs resource disable galera"), locate)
	}
}

// TestConfirmationAwaitsJoiners: Pacemaker starts the other nodes some time after the first.
func TestConfirmationAwaitsJoiners(t *testing.T) {
	first, second := recovery.NewHost("n1", "mariadb", "n1", "pacemaker", ""), recovery.NewHost("n2", "mariadb", "n2", "pacemaker", "")
	c := cluster(analyze.Plan{Base: "n1", Commands: recovery.Commands([]recovery.Action{{Op: recovery.Bootstrap, Host: first}, {Op: recovery.Start, Host: second, Later: true}})})
	then := answer.Answer(c, nil, "", false).Then
	for attempts, confirmed := range map[string]bool{"1 2 3": true, "1 150": false} {
		h := newMockHost(t, map[string]string{"seq": "echo " + attempts, "mariadb": `printf 'wsrep_cluster_size\t%s\n' $(($(grep -c ^mariadb calls) - 1))`})
		out, ok := h.run(then[len(then)-1].Run)
		assert.Equal(t, confirmed, ok, out)
		assert.Equal(t, confirmed, out == "wsrep_cluster_size\t2\n", out)
	}
}

// TestWaitFindsALateContainer: TripleO's container starts some time after the command that enables it.
func TestWaitFindsALateContainer(t *testing.T) {
	host := recovery.NewHost("n1", "mariadb", "n1", "pacemaker", "")
	host.Object = "galera-bundle"
	h := newMockHost(t, map[string]string{
		"timeout": `shift; exec "$@"`,
		"podman":  `[ $(wc -l <calls) -lt 20 ] || kill $PPID; case $1 in ps) [ $(wc -l <calls) -lt 5 ] || echo c1 ;; exec) [ $2 = c1 ] ;; esac`,
	})
	h.must(recovery.Commands([]recovery.Action{{Op: recovery.Check, Host: host, Text: "SELECT 1"}})[0].Run)
	assert.Contains(t, h.read("calls"), "podman exec c1 mariadb -e SELECT 1\n")
}

// TestAutoRecoveryIsRestored: it is as it was afterwards, also if steps are typed twice.
func TestAutoRecoveryIsRestored(t *testing.T) {
	got := commandLines("percona-xtradb-cluster", "datadir-shop-pxc-2", recovery.Action{Op: recovery.Stop}, recovery.Action{Op: recovery.Settle})
	for before, after := range map[string]string{"false": "false", "true": "true", "": "true"} {
		h := newMockHost(t, map[string]string{"kubectl": `case "$*" in
			get*whenScaled*) echo Retain ;;
			get*spec.pxc.autoRecovery*) cat setting ;;
			get*annotations*) cat annotation ;;
			annotate*) printf yes >annotation ;;
			patch*'"autoRecovery":false'*) printf false >setting ;;
			patch*':null}'*'"autoRecovery":true'*) printf true >setting; : >annotation ;;
			esac`})
		h.must(": >annotation; printf '" + before + "' >setting")
		h.must(got[0] + " && " + got[0])
		assert.Equal(t, "false", h.read("setting"))
		h.must(got[1] + " && " + got[1])
		assert.Equal(t, after, h.read("setting"), before)
		assert.Empty(t, h.read("annotation"))
	}
}

// TestHelperPod: the pod inherits what the stateful set has, and is valid without the rest.
func TestHelperPod(t *testing.T) {
	host := recovery.NewHost("n", "mariadb", "data-db-1", "kubernetes/shop/server", "")
	got := recovery.Commands([]recovery.Action{{Op: recovery.Remove, Host: host, Path: "/volume/tc.log"}, {Op: recovery.Query, Host: host, Text: "x"}})
	assert.Contains(t, got[2].Run, "exec db-1 -c server ")
	for environment, user := range map[string]string{"": `"runAsUser":1001`, "HELPER_USER=7\n": `"runAsUser":7`} {
		h := newMockHost(t, map[string]string{"kubectl": `case $3 in
			get) printf '%s\n' registry/db:1 '' '{"limits":{"cpu":"2"}}' '{"runAsUser":1001}' '' '' '' '[{"key":"a b"}]' ;;
			*) for a; do case $a in --overrides=*) printf %s "${a#*=}" >pod ;; esac; done ;;
			esac`})
		h.must(environment + got[0].Run + "\n" + got[1].Run)
		require.True(t, json.Valid([]byte(h.read("pod"))), h.read("pod"))
		for _, field := range []string{user, `"image":"registry/db:1"`, `"resources":{"limits"`, `"tolerations":[{"key":"a b"}]`, `"claimName":"data-db-1"`} {
			assert.Contains(t, h.read("pod"), field)
		}
		assert.Contains(t, h.read("calls"), `@.name=="server"`)
		assert.True(t, strings.HasSuffix(h.read("calls"), " rm -f /volume/tc.log\n"), h.read("calls"))
	}
}

// TestDirectoriesStayOnTheirDisk: a symbolic link and a mount point stay where they are, and the old files are kept.
func TestDirectoriesStayOnTheirDisk(t *testing.T) {
	renew := []recovery.Action{{Op: recovery.Renew, Also: "missing"}, {Op: recovery.CarryOver, Lines: []string{"*.pem"}}}
	key := recovery.Action{Op: recovery.PutBack, Path: "ca.pem"}
	for name, test := range map[string]struct {
		actions          []recovery.Action
		mountpoint, kept string
	}{
		"renewed":     {renew, "exit 1", "disk/db.before-recovery"},
		"mount point": {renew, "exit 0", "disk/db/lost+found/.before-recovery-*"},
		"hard links":  {renew, "exit 0", "disk/db/before-recovery-*-sst_in_progress/.before-recovery-*"},
		"emptied":     {[]recovery.Action{{Op: recovery.SetAside}, {Op: recovery.Empty}, key}, "exit 1", "disk/db.before-recovery"},
		"replaced":    {[]recovery.Action{{Op: recovery.Replace, From: "n1", Replacement: &recovery.Replacement{From: "n1", Keys: []string{"ca.pem"}}}}, "exit 1", "disk/db.before-recovery"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newMockHost(t, map[string]string{"chown": "", "sync": "", "mountpoint": test.mountpoint})
			if _, gnu := h.run("cp --version | grep GNU"); !gnu {
				t.Skip("missing prerequisite: GNU coreutils")
			}
			h.must("mkdir -p disk/db OUT/n1 && ln -s disk/db mysql && touch mysql/ca.pem mysql/ibdata1")
			host := recovery.NewHost("n1", "mariadb", "n1", "", "")
			host.Data, host.Spared = filepath.Join(h.dir, "mysql"), "lost+found"
			var actions []recovery.Action
			for _, a := range test.actions {
				a.Host, a.Path = host, filepath.Join(host.Data, a.Path)
				actions = append(actions, a)
			}
			for _, c := range recovery.Commands(actions) {
				h.must(c.Run)
			}
			h.must("[ -L mysql ] && [ -f disk/db/ca.pem ] && [ ! -e mysql/ibdata1 ] && ls " + test.kept + "/ibdata1")
		})
	}
}

// TestStopKeepsAnAnonymousVolume: the engine deletes it together with a container that was run with --rm.
func TestStopKeepsAnAnonymousVolume(t *testing.T) {
	stop := commandLines("mariadb", "docker/volumes/"+strings.Repeat("ab", 32)+"/_data", recovery.Action{Op: recovery.Stop})[0]
	for autoRemove, stops := range map[string]bool{"true": false, "false": true} {
		h := newMockHost(t, map[string]string{"docker": "echo " + autoRemove})
		_, ok := h.run(stop)
		assert.Equal(t, stops, ok)
		assert.Equal(t, stops, strings.Contains(h.read("calls"), "docker stop"))
	}
}

// TestFailedScaleGivesNoAdviceToForce: a wrong namespace is no stuck pod.
func TestFailedScaleGivesNoAdviceToForce(t *testing.T) {
	out, ok := newMockHost(t, map[string]string{"kubectl": "exit 1"}).run(commandLines("mariadb", "data-db-1", recovery.Action{Op: recovery.Stop})[0])
	assert.False(t, ok)
	assert.Empty(t, out)
}

// TestJujuUnitIsNamed: a pattern would start no unit that is stopped.
func TestJujuUnitIsNamed(t *testing.T) {
	h := newMockHost(t, map[string]string{"systemctl": `[ $1 != list-unit-files ] || echo jujud-machine-11.service enabled enabled`})
	h.must(commandLines("juju", "n1", recovery.Action{Op: recovery.Start})[0])
	assert.Contains(t, h.read("calls"), "systemctl start jujud-machine-11.service\n")
}

// TestKeysAreCarriedOver: the new directory gets them, also if both steps are typed twice, and nothing else.
func TestKeysAreCarriedOver(t *testing.T) {
	h := newMockHost(t, map[string]string{"chown": ""})
	if _, gnu := h.run("cp --version | grep GNU"); !gnu {
		t.Skip("missing prerequisite: GNU coreutils")
	}
	data := filepath.Join(h.dir, "mysql")
	h.must("mkdir -p mysql/tls mysql/shop && touch mysql/ca.pem mysql/tls/node.key mysql/ibdata1 mysql/shop/t.ibd")
	got := commandLines("mariadb", "n1", recovery.Action{Op: recovery.Renew, Path: data}, recovery.Action{Op: recovery.CarryOver, Path: data, Lines: []string{"*.key", "*.pem"}})
	h.must(got[1]) // without an original, as after a mount point could not be renamed
	for range 2 {
		h.must(got[0])
		h.must(got[1])
		files, _ := h.run("find mysql -type f | sort")
		assert.Equal(t, "mysql/ca.pem\nmysql/tls/node.key\n", files)
	}
}
