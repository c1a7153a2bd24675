//go:build unix

package mockhosts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// docker stands for the program. Each container is named after its volume, a server
// that starts writes there, and a file says that it runs.
const docker = "#!/bin/sh\n" + answersAsPrimary + `case "$*" in
"ps -aq"* | "ps -q"*) echo "$*" | sed 's/.*=//' ;;
inspect*Restart*) cat "$HOST/$4.policy" 2>/dev/null || echo always:0 ;;
inspect*Labels*) echo '{} removed=false' ;;
inspect*) if [ "$4" = "$BOOTSTRAPS" ]; then echo '{"Cmd":["--wsrep-new-cluster"]}'; else echo '{}'; fi ;;
update*) echo "${2#*=}:0" >"$HOST/$3.policy" ;;
ps*) [ ! -e "$HOST/${3#*=}.runs" ] || echo "${3#*=}" ;;
stop*) [ -n "$STAYS" ] || rm -f "$HOST/$2.runs"; echo "$*" >>"$HOST/calls" ;;
start*)
	: >"$HOST/$2.runs"
	echo "$*" >>"$HOST/calls"
	dd if=/dev/urandom of="$HOST/docker/volumes/$2/_data/ib_logfile0" bs=512 seek=8 count=1 conv=notrunc 2>/dev/null
	;;
commit*) echo image ;;
rmi* | images*) ;;
run*) exec 2>&1; DATA=$HOST/docker/volumes/$(echo "$*" | sed -n 's/.*--volumes-from \([^ ]*\).*/\1/p')/_data; ` + recoveringServer + ` ;;
exec*) ! grep -qs hangs "$HOST/$4.runs" && answer_as_primary "$@" || ! echo ERROR 2003 ;;
*) echo "docker: what is $*?" >&2; exit 1 ;;
esac
`

// TestContainersComeBack runs the script on a machine that has all containers: for one
// of them, which is undone before a start, then for all in one run.
func TestContainersComeBack(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	fixtures.Linux(t)
	from := t.TempDir()
	args := []string{"plan", "-o", filepath.Join(from, "recover.sh")}
	for _, n := range openMeasured(t, "galera", "grastate-deleted") {
		data := filepath.Join(from, "docker/volumes", n.Name, "_data")
		moveNode(t, n, data)
		args = append(args, data)
	}
	status, out, errs := cli.Run(t, args...)
	require.Zero(t, status, "%s%s", out, errs)
	truncateDataFiles(t, from)
	text, err := os.ReadFile(args[2])
	require.NoError(t, err)
	for _, shell := range fixtures.ShellsFor(t) {
		t.Run(shell, func(t *testing.T) {
			t.Parallel()
			words := strings.Fields(shell)
			if _, err := exec.LookPath(words[0]); err != nil {
				t.Skip(err)
			}
			host := t.TempDir()
			script, volumes := filepath.Join(host, "recover.sh"), filepath.Join(host, "docker/volumes")
			require.NoError(t, os.CopyFS(volumes, os.DirFS(filepath.Join(from, "docker/volumes"))))
			require.NoError(t, os.WriteFile(script, []byte(strings.ReplaceAll(string(text), "/var/lib/docker/volumes", volumes)), 0o600))
			require.NoError(t, os.Mkdir(filepath.Join(host, "bin"), 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(host, "bin/docker"), []byte(docker), 0o700))
			for _, idle := range []string{"systemctl", "sleep", "sync"} {
				require.NoError(t, os.WriteFile(filepath.Join(host, "bin", idle), []byte("#!/bin/sh\n"), 0o700))
			}
			run := func(status int, env string, args ...string) string {
				t.Helper()
				cmd := exec.Command(words[0], append(append(words[1:len(words):len(words)], script, "--keep", filepath.Join(host, "keep")), args...)...)
				cmd.Env = append(os.Environ(), "PATH="+filepath.Join(host, "bin")+":"+os.Getenv("PATH"), "HOST="+host, env)
				said, _ := cmd.CombinedOutput()
				require.Equal(t, status, cmd.ProcessState.ExitCode(), "%s", said)
				return string(said)
			}
			before, err := cli.ReadTree(volumes)
			require.NoError(t, err)
			policy := func() string {
				text, _ := os.ReadFile(filepath.Join(host, "node1.policy"))
				return string(text)
			}
			require.NoError(t, os.WriteFile(filepath.Join(host, "node1.runs"), []byte("hangs"), 0o600))
			assert.Contains(t, run(1, "STAYS=yes", "--yes", "--node", "node1"), "still use")
			run(5, "", "--yes", "--node", "node1")
			assert.FileExists(t, filepath.Join(volumes, "node1/_data/grastate.dat"))
			assert.Equal(t, "no:0\n", policy(), "a reboot must not start the container")
			run(0, "", "undo", "--node", "node1")
			assert.Equal(t, "always:0\n", policy())
			now, err := cli.ReadTree(volumes)
			require.NoError(t, err)
			assert.Len(t, now, len(before))
			for name := range before { // directories got another time
				assert.Equal(t, before[name].Digest, now[name].Digest, name)
			}

			assert.Contains(t, run(1, "BOOTSTRAPS=node3", "--yes"), "bootstraps at every start")
			assert.NoFileExists(t, filepath.Join(host, "node3.runs"))
			assert.FileExists(t, filepath.Join(host, "node1.runs"), "a joiner's options keep no other node down")

			assert.Contains(t, run(0, "", "--yes"), "All steps are done")
			assert.Equal(t, "always:0\n", policy())
			calls, err := os.ReadFile(filepath.Join(host, "calls"))
			require.NoError(t, err)
			assert.True(t, strings.HasSuffix(string(calls), "stop node1\nstop node2\nstop node3\nstart node2\nstart node1\nstart node3\n"), "%s", calls)
			assert.Contains(t, run(1, "", "undo", "--node", "node1"), "still use")
			run(0, "", "cleanup", "--yes")
		})
	}
}
