//go:build unix

package script

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// stoppedDaemon stands for the rest of a script, on a host whose Docker daemon is off.
const stoppedDaemon = `
keep=$PWD/keep state=$PWD all_nodes=1 engine=docker engine_volume=/srv/db1
say() { printf '%s\n' "$@"; }
stop() { say "$2"; exit "$1"; }
locate() { :; }
flush() { :; }
note() { :; }
docker() { :; }
sed() { if [ "$1" = -i ]; then command sed "$2" "$3" >edited && mv edited "$3"; else command sed "$@"; fi; }
systemctl() {
	case $* in
	*LoadState*) say LoadState=loaded ;;
	*ActiveState*) say ActiveState=inactive ;;
	*ExecStart*) cat unit ;;
	start*) : >started ;;
	esac
}
`

func TestStoppedDaemonStartsOnlyWithHeldContainers(t *testing.T) {
	const always = `{"RestartPolicy":{"Name":"always","MaximumRetryCount":0}}`
	for name, test := range map[string]struct{ file, text, root string }{
		"the default":         {"etc/docker/daemon.json", `{"data-root": ""}`, "var/lib/docker"},
		"daemon.json":         {"etc/docker/daemon.json", "{\r\n  \"data-root\" : \"HOST/data\",\r\n  \"debug\": true\r\n}", "data"},
		"a flag of the unit":  {"unit", "ExecStart={ path=/usr/bin/dockerd ; argv[]=/usr/bin/dockerd --data-root HOST/data -H fd:// ; }\n", "data"},
		"an environment file": {"etc/default/docker", "#DOCKER_OPTS='--data-root=/old'\nDOCKER_OPTS='--data-root=HOST/data'\n", "data"},
		"an unknown place":    {"unit", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			host := filepath.Join(t.TempDir(), "host")
			write := func(file, text string) {
				require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(host, file)), 0o700))
				require.NoError(t, os.WriteFile(filepath.Join(host, file), []byte(text), 0o600))
			}
			write(test.file, strings.ReplaceAll(test.text, "HOST", host))
			for id, source := range map[string]string{"database": "/srv/db1", "other": "/srv/db10"} {
				write(filepath.Join(test.root, "containers", id, "config.v2.json"), `{"Source":"`+source+`"}`)
				write(filepath.Join(test.root, "containers", id, "hostconfig.json"), always)
			}
			code := strings.NewReplacer("/etc/", host+"/etc/", "/var/lib/", host+"/var/lib/").Replace(source("containers"))
			cmd := exec.CommandContext(t.Context(), "sh", "-c", code+stoppedDaemon+"hold_containers")
			cmd.Dir = host
			out, err := cmd.CombinedOutput()
			if test.root == "" {
				require.Error(t, err)
				assert.NoFileExists(t, filepath.Join(host, "started"))
				return
			}
			require.NoError(t, err, "%s", out)
			assert.FileExists(t, filepath.Join(host, "started"))
			for file, want := range map[string]string{
				test.root + "/containers/database/hostconfig.json": `"Name":"no"`,
				test.root + "/containers/other/hostconfig.json":    always,
				"keep/restart-policies/database":                   "always",
			} {
				text, err := os.ReadFile(filepath.Join(host, file))
				require.NoError(t, err)
				assert.Contains(t, string(text), want, file)
			}
		})
	}
}

// TestJoinerIsCheckedWithoutTheDaemon: the refusal comes before the first change, and no client wakes the daemon.
func TestJoinerIsCheckedWithoutTheDaemon(t *testing.T) {
	const check = `docker() { : >woken; }
started=no which=1 base=2 self=db1
ask_joinable='! docker inspect -f x $(docker ps -aq) | grep -q new-cluster'
require_startable`
	for command, passes := range map[string]bool{"--wsrep-new-cluster": false, "mariadbd": true} {
		host := t.TempDir()
		dir := filepath.Join(host, "docker/containers/1")
		require.NoError(t, os.MkdirAll(dir, 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "config.v2.json"), []byte(`{"Source":"/srv/db1","Cmd":["`+command+`"]}`), 0o600))
		code := strings.NewReplacer("/etc/", host+"/etc/", "/var/lib/", host+"/").Replace(source("containers"))
		cmd := exec.CommandContext(t.Context(), "sh", "-c", code+stoppedDaemon+check)
		cmd.Dir = host
		out, err := cmd.CombinedOutput()
		assert.Equal(t, passes, err == nil, "%s: %s", command, out)
		assert.NoFileExists(t, filepath.Join(host, "woken"))
	}
}
