//go:build unix

package mockhosts

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// kubectl stands for the program. Its volumes are directories, in which it runs what
// helper pods do. A pod that is there is a file, and its server writes when it starts.
const kubectl = "#!/bin/sh\n" + answersAsPrimary + `call=$* newline='
'
printf '%s\n' "${call%%"$newline"*}" >>"$CLUSTER/calls"
[ "$1" != -n ] || shift 2
start() {
	[ -z "$STARTS" ] || exit 1
	! grep -qs True "$CLUSTER/pods/$1" || return 0
	[ ! -e "$CLUSTER/pods/data-$1-lastwrite" ] || { echo "a helper still has the volume of $1" >&2; exit 1; }
	echo "$1 ${READY-True}" >"$CLUSTER/pods/$1"
	[ -z "$READY" ] || sed -i 's/^seqno:.*/seqno:   -1/' "$CLUSTER/volumes/data-$1/grastate.dat"
	dd if=/dev/urandom of="$CLUSTER/volumes/data-$1/ib_logfile0" bs=512 seek=8 count=1 conv=notrunc 2>/dev/null
}
case "$1 $2" in
"get pvc") test -d "$CLUSTER/volumes/$3" && echo "$3" ;;
"get sts") case $5 in *containers}) echo '[{}]' ;; *) echo "${WHEN_SCALED-Retain}" ;; esac ;;
"get service") printf Nonetrue ;;
"wait pod") test -e "$CLUSTER/pods/$3" ;;
"get pod") test ! -e "$CLUSTER/pods/$3" || exec cat "$CLUSTER/pods/$3" ;;
"delete pod") [ -n "$STAYS" ] || for pod; do rm -f "$CLUSTER/pods/$pod"; done ;;
"scale sts") for i in $(seq 0 $((${4#*=} - 1))); do start "$3-$i"; done ;;
"patch sts")
	first=$(echo "$6" | sed 's/.*"start":\([0-9]*\).*/\1/') count=$(echo "$6" | sed 's/.*"replicas":\([0-9]*\).*/\1/')
	for i in $(seq "$first" $((first + count - 1))); do start "$3-$i"; done
	;;
exec\ db-?)
	grep -qs True "$CLUSTER/pods/$2" || exit 1
	answer_as_primary "$@"
	;;
run\ *) [ -z "$HELPERS" ] && [ -d "$CLUSTER/volumes/${2%-*}" ] && : >"$CLUSTER/pods/$2" ;;
exec\ *-lastwrite)
	[ -e "$CLUSTER/pods/$2" ] || exit 1
	[ "$6" != touch ] || exit 0
	volume=$CLUSTER/volumes/${2%-*}
	here() { sed "s,/volume,$volume,g; s,/tmp/recover.sh,$volume.sh,g"; }
	while [ "$1" != -- ]; do shift; done
	shift 5 # with the entrypoint
	for word; do
		shift
		case $word in */volume* | */tmp/recover.sh* | *"$newline") word=$(printf '%s\n' "$word" | here) ;; esac
		set -- "$@" "$word"
	done
	here | DATA=$volume "$@"
	;;
*) echo "kubectl: what is $*?" >&2; exit 1 ;;
esac
`

// A podCluster is one of pods that are gone, with the script that brings it back.
type podCluster struct {
	*testing.T
	shell       []string
	dir, script string
	env         []string
}

// withPods calls test for every shell.
func withPods(t *testing.T, script string, volumes []string, test func(c *podCluster)) {
	fixtures.Linux(t)
	for _, shell := range fixtures.ShellsFor(t) {
		t.Run(shell, func(t *testing.T) {
			words := strings.Fields(shell)
			if _, err := exec.LookPath(words[0]); err != nil {
				t.Skip(err)
			}
			c := &podCluster{T: t, shell: words, dir: t.TempDir(), script: script}
			for _, dir := range []string{"bin", "pods"} {
				require.NoError(t, os.Mkdir(filepath.Join(c.dir, dir), 0o700))
			}
			for _, v := range volumes {
				require.NoError(t, os.CopyFS(filepath.Join(c.dir, "volumes", filepath.Base(v)), os.DirFS(v)))
			}
			require.NoError(t, os.WriteFile(filepath.Join(c.dir, "bin/kubectl"), []byte(kubectl), 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(c.dir, "bin/mariadbd"), []byte("#!/bin/sh\n"+recoveringServer+"\n"), 0o700))
			for _, idle := range []string{"sleep", "sync"} {
				require.NoError(t, os.WriteFile(filepath.Join(c.dir, "bin", idle), []byte("#!/bin/sh\n"), 0o700))
			}
			test(c)
		})
	}
}

// podScript is podScriptWithData with volumes that are cheap to copy and to compare.
func podScript(t *testing.T) (script string, volumes []string) {
	text, nodes := shareScript("pods", func() (_ string, nodes []scriptNode) {
		script, volumes := podScriptWithData(t)
		for _, volume := range volumes {
			heads := fileHeads(t, volume)
			for name, table := range fileHeads(t, filepath.Join(volume, "t")) {
				heads["t/"+name] = table
			}
			nodes = append(nodes, scriptNode{filepath.Base(volume), heads})
		}

		text, err := os.ReadFile(script)
		require.NoError(t, err)
		return string(text), nodes
	})

	dir := t.TempDir()
	script = filepath.Join(dir, "recover.sh")
	require.NoError(t, os.WriteFile(script, []byte(text), 0o600))
	for _, n := range nodes {
		volume := filepath.Join(dir, n.Name)
		require.NoError(t, os.CopyFS(volume, n.heads))
		volumes = append(volumes, volume)
	}
	return script, volumes
}

// podScriptWithData writes the script for three pods, and returns it with their volumes.
func podScriptWithData(t *testing.T) (script string, volumes []string) {
	from := t.TempDir()
	for i, n := range openMeasured(t, "galera", "grastate-deleted") {
		volume := filepath.Join(from, fmt.Sprintf("data-db-%d", i))
		moveNode(t, n, volume)
		volumes = append(volumes, volume)
	}
	script = filepath.Join(from, "recover.sh")
	status, out, errs := cli.Run(t, append([]string{"plan", "-o", script}, volumes...)...)
	require.Zero(t, status, "%s%s", out, errs)
	assert.Contains(t, string(out), "run it once, on a machine with kubectl")
	return script, volumes
}

func TestPodScriptNamesItsContext(t *testing.T) {
	t.Parallel()
	_, volumes := podScriptWithData(t)
	script := filepath.Join(t.TempDir(), "recover.sh")
	status, out, errs := cli.Run(t, append([]string{"plan", "--context", "east", "-o", script}, volumes...)...)
	require.Zero(t, status, "%s%s", out, errs)

	withPods(t, script, nil, func(c *podCluster) {
		said := c.run(4, "--yes")
		assert.Contains(c, said, "Is this the right cluster? The steps use the context east.")
		assert.NotContains(c, said, "current-context")
	})
}

// run runs the script where kubectl is.
func (c *podCluster) run(status int, args ...string) string {
	c.Helper()
	args = append(append(c.shell[1:len(c.shell):len(c.shell)], c.script, "--keep", filepath.Join(c.dir, "keep")), args...)
	cmd := exec.Command(c.shell[0], args...)
	cmd.Env = append(os.Environ(), "PATH="+filepath.Join(c.dir, "bin")+":"+os.Getenv("PATH"), "CLUSTER="+c.dir)
	cmd.Env = append(cmd.Env, c.env...)
	out, _ := cmd.CombinedOutput()
	require.Equal(c, status, cmd.ProcessState.ExitCode(), "%s", out)
	return string(out)
}

// files are those of all volumes.
func (c *podCluster) files() map[string]uint64 {
	tree, err := cli.ReadTree(filepath.Join(c.dir, "volumes"))
	require.NoError(c, err)
	out := map[string]uint64{}
	for name, f := range tree {
		if !strings.HasSuffix(name, ".sh") { // of helper pods
			out[name] = f.Digest
		}
	}
	return out
}

// changes are the calls that do something to pods.
func (c *podCluster) changes() string {
	text, err := os.ReadFile(filepath.Join(c.dir, "calls"))
	require.NoError(c, err)
	var out []string
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); words[0] != "get" && !strings.Contains(line, "-lastwrite") && words[0] != "exec" && words[0] != "logs" {
			out = append(out, strings.Join(words, " "))
		}
	}
	return strings.Join(out, "\n")
}

func (c *podCluster) volume(i int) string {
	return filepath.Join(c.dir, fmt.Sprintf("volumes/data-db-%d", i))
}

// TestPodsComeBack: one run does all steps of all pods, and a second one nothing.
func TestPodsComeBack(t *testing.T) {
	t.Parallel()
	script, volumes := podScript(t)
	withPods(t, script, volumes, func(c *podCluster) {
		before := c.files()
		assert.Contains(c, c.run(0, "--dry-run"), "in_volume data-db-1 ")
		assert.Empty(c, cmp.Diff(before, c.files()))
		c.run(0, "--yes")
		state, err := os.ReadFile(filepath.Join(c.volume(1), "grastate.dat"))
		require.NoError(c, err)
		assert.Contains(c, string(state), "seqno:   681")
		const all = "scale sts db --replicas=0\n" +
			"delete pod --ignore-not-found --timeout=15m db-0 db-1 db-2\n" +
			`patch sts db --type=merge -p {"spec":{"ordinals":{"start":1},"replicas":1}}` + "\n" +
			`patch sts db --type=merge -p {"spec":{"ordinals":{"start":0},"replicas":3}}`
		assert.Equal(c, all, c.changes())
		c.run(0, "--yes")
		assert.Equal(c, all, c.changes())

		after := c.files()
		assert.Contains(c, c.run(1, "undo"), "still use")
		require.NoError(c, os.RemoveAll(filepath.Join(c.dir, "pods")))
		require.NoError(c, os.Mkdir(filepath.Join(c.dir, "pods"), 0o700))
		assert.Contains(c, c.run(4, "undo"), "Nothing was restored")
		assert.Empty(c, cmp.Diff(after, c.files()))
	})
}

// TestPodsShareHelpers: each volume has one helper until the bootstrap, and none is left.
func TestPodsShareHelpers(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	script, volumes := podScript(t)
	withPods(t, script, volumes, func(c *podCluster) {
		c.untilStart()
		calls, err := os.ReadFile(filepath.Join(c.dir, "calls"))
		require.NoError(c, err)
		assert.Equal(c, len(volumes), strings.Count(string(calls), "\nrun "))

		c.run(0, "undo")
		left, err := os.ReadDir(filepath.Join(c.dir, "pods"))
		require.NoError(c, err)
		assert.Empty(c, left)
	})
}

// TestFailedPodStartKeepsTheSeqno: the next automatic start would have none, so the pod goes, and the next run recovers it again.
func TestFailedPodStartKeepsTheSeqno(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	script, volumes := podScript(t)
	withPods(t, script, volumes, func(c *podCluster) {
		c.env = []string{"READY=1:CrashLoopBackOff False"}
		c.run(1, "--yes")
		assert.NoFileExists(c, filepath.Join(c.dir, "pods/db-1"))

		c.env = nil
		c.run(0, "--yes")
		state, err := os.ReadFile(filepath.Join(c.volume(1), "grastate.dat"))
		require.NoError(c, err)
		assert.Contains(c, string(state), "seqno:   681")
	})
}

// TestRestartedPodsAreRetested: a pod that was seen starting may have changed its files, but not its seqno.
func TestRestartedPodsAreRetested(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	for limit, status := range map[string]int{"681": 0, "680": 4, "''": 4} {
		script, volumes := podScript(t)
		text, err := os.ReadFile(script)
		require.NoError(t, err)
		role := "\twas_starting=yes restart_limit=" + limit + "\n"
		require.NoError(t, os.WriteFile(script, []byte(strings.ReplaceAll(string(text), "\trestart_limit=681\n", role)), 0o600))

		withPods(t, script, volumes, func(c *podCluster) {
			require.NoError(c, os.WriteFile(filepath.Join(c.volume(1), "aria_log_control"), []byte("of a later start"), 0o600))
			c.run(status, "--yes")
			assert.Equal(c, status == 0, strings.Contains(c.changes(), "patch sts"))
		})
	}
}

// untilStart runs the script up to the first start of a server, which fails.
func (c *podCluster) untilStart() {
	c.Helper()
	c.env = []string{"STARTS=no"}
	assert.Contains(c, c.run(1, "--yes"), "The command failed")
	c.env = nil
}

// TestPodsAreUndone puts all volumes back before a server has started.
func TestPodsAreUndone(t *testing.T) {
	t.Parallel()
	script, volumes := podScript(t)
	withPods(t, script, volumes, func(c *podCluster) {
		before := c.files()
		c.untilStart()
		assert.NotEqual(c, before, c.files())
		assert.Contains(c, c.run(0, "undo"), "files are restored")
		assert.Empty(c, cmp.Diff(before, c.files()))
		c.run(0, "--yes")
	})
}

// TestPodsKeepEarlierBackups: the volumes have the notes of an earlier recovery. The next script must
// not take them for its own interrupted steps, and restore or delete their files.
func TestPodsKeepEarlierBackups(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	script, volumes := podScript(t)
	text, err := os.ReadFile(script)
	require.NoError(t, err)
	earlier := script + ".earlier"
	require.NoError(t, os.WriteFile(earlier, []byte(strings.Replace(string(text), "\nid=", "\nid=earlier", 1)), 0o600))
	withPods(t, earlier, volumes, func(c *podCluster) {
		c.untilStart()
		const notes = "lost+found"
		used := filepath.Join(c.dir, "used")
		for i, analyzed := range volumes {
			require.NoError(c, os.Rename(c.volume(i), used))
			require.NoError(c, os.CopyFS(c.volume(i), os.DirFS(analyzed)))
			if _, err := os.Stat(filepath.Join(used, notes)); err == nil {
				require.NoError(c, os.Rename(filepath.Join(used, notes), filepath.Join(c.volume(i), notes)))
			}
			require.NoError(c, os.RemoveAll(used))
		}
		require.DirExists(c, filepath.Join(c.volume(1), notes))
		before := c.files()
		c.script = script
		c.untilStart()
		c.run(0, "undo")
		assert.Empty(c, cmp.Diff(before, c.files()))
	})
}

// TestPodsAreRefused uses the script where the pods are not as they have to be: no
// volume changes.
func TestPodsAreRefused(t *testing.T) {
	t.Parallel()
	script, volumes := podScript(t)
	const scaled = "scale sts db --replicas=0\ndelete pod --ignore-not-found --timeout=15m db-0 db-1 db-2"
	write := func(c *podCluster) {
		f, err := os.OpenFile(filepath.Join(c.volume(2), "ib_logfile0"), os.O_WRONLY, 0)
		require.NoError(c, err)
		_, err = f.WriteAt([]byte("a new checkpoint"), 4096)
		require.NoError(c, err)
		require.NoError(c, f.Close())
	}
	pod := func(c *podCluster, state string) {
		require.NoError(c, os.WriteFile(filepath.Join(c.dir, "pods/db-0"), []byte(state+"\n"), 0o600))
	}
	for name, test := range map[string]struct {
		before func(c *podCluster)
		status int
		says   string
		calls  string
	}{
		"another cluster":        {func(c *podCluster) { require.NoError(c, os.Rename(c.volume(1), c.volume(7))) }, 4, "Is this the right cluster?", ""},
		"scaling deletes claims": {func(c *podCluster) { c.env = []string{"WHEN_SCALED=Delete"} }, 1, "would delete the volumes", ""},
		"a pod serves":           {func(c *podCluster) { pod(c, "db-0 True") }, 4, "the pod db-0 is serving", ""},
		"a pod does not stop":    {func(c *podCluster) { pod(c, "db-0 False"); c.env = []string{"STAYS=yes"} }, 1, "still use", scaled},
		"a volume changed since": {write, 4, "ib_logfile0", scaled},
		"helper pods do not run": {func(c *podCluster) { c.env = []string{"HELPERS=no"} }, 1, "could not be read through a helper pod", scaled},
		"its log has no room":    {func(c *podCluster) { require.NoError(c, os.WriteFile(filepath.Join(c.dir, "keep"), nil, 0o600)) }, 1, "cannot write to", ""},
	} {
		t.Run(name, func(t *testing.T) {
			withPods(t, script, volumes, func(c *podCluster) {
				test.before(c)
				before := c.files()
				assert.Contains(c, c.run(test.status, "--yes"), test.says)
				assert.Empty(c, cmp.Diff(before, c.files()))
				assert.Equal(c, test.calls, c.changes())
			})
		})
	}
}

// TestPodsThatNobodyStops: a plan may start servers whose pods are there and wait.
func TestPodsThatNobodyStops(t *testing.T) {
	t.Parallel()
	script, volumes := podScript(t)
	text, err := os.ReadFile(script)
	require.NoError(t, err)
	text = regexp.MustCompile(`(?s)\nkind recovers|\nrun (stops|edits) .*?\nEND`).ReplaceAll(text, nil)
	require.NoError(t, os.WriteFile(script, text, 0o600))
	withPods(t, script, volumes, func(c *podCluster) {
		require.NoError(c, os.WriteFile(filepath.Join(c.dir, "pods/db-1"), []byte("db-1 False\n"), 0o600))
		c.run(0, "--yes")
		assert.Contains(c, c.run(0, "undo"), "files are restored")
	})
}

// TestPodScriptIsClean has shellcheck read the script.
func TestPodScriptIsClean(t *testing.T) {
	t.Parallel()
	check := fixtures.Program(t, "shellcheck")
	script, _ := podScript(t)
	out, err := exec.Command(check, "--shell", "sh", script).CombinedOutput()
	assert.NoError(t, err, "%s", out)
}

// TestPodPositionDecides: a bootstrapped pod that lacks transactions stops the rest.
func TestPodPositionDecides(t *testing.T) {
	t.Parallel()
	script, volumes := podScript(t)
	withPods(t, script, volumes, func(c *podCluster) {
		c.env = []string{"REACHES=680"}
		assert.Contains(c, c.run(4, "--yes"), "It is missing transactions")
		assert.NotContains(c, c.changes(), `"replicas":3`)
	})
}

// TestBundlesMakeTheSameScript: evidence is enough to recognise a volume later.
func TestBundlesMakeTheSameScript(t *testing.T) {
	t.Parallel()
	script, volumes := podScriptWithData(t)
	dir := t.TempDir()
	again, args := filepath.Join(dir, "recover.sh"), []string{"plan"}
	for _, v := range volumes {
		name := filepath.Base(v)
		file := filepath.Join(dir, name+".tar.zst")
		status, out, errs := cli.Run(t, "bundle", name+"="+v, "-o", file)
		require.NotEqual(t, 2, status, "%s%s", out, errs)
		args = append(args, file)
	}
	status, out, errs := cli.Run(t, append(args, "-o", again)...)
	require.Zero(t, status, "%s%s", out, errs)
	want, err := os.ReadFile(script)
	require.NoError(t, err)
	got, err := os.ReadFile(again)
	require.NoError(t, err)

	assert.Empty(t, cmp.Diff(string(want), string(got)))
}
