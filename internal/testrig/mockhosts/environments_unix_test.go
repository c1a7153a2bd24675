//go:build unix

package mockhosts

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

// A runner is a way to run servers, with programs that stand for its own. Each notes
// what it was asked for, and calls one of these functions.
type runner struct {
	system, name string            // the case
	data         string            // where each host has the data directory
	files        map[string]string // of each host, beside the data
	given        string            // what lastwrite gets of each host
	writes       string            // the file that every start changes
	edits        string            // the file that the steps of the first host change
	first        string            // that host
	programs     map[string]string
}

const (
	serverFunctions = "#!/bin/sh\n" + answersAsPrimary + `up() { : >"$HOST/runs"; printf %s "$(date +%N) started" | dd of="$HOST/$WRITES" bs=512 seek=1 conv=notrunc 2>/dev/null; }
down() { [ -n "$STAYS" ] || rm -f "$HOST/runs"; }
asked() { [ -z "$STAYS" ] && [ -e "$HOST/runs" ] && answer_as_primary "$@" || ! echo ERROR 2003; }
if [ -n "$TWICE" ] && [ ! -e "$HOST/second" ] && [ -s "$HOST"/var/lib/lastwrite/*/*/busy/process ]; then
	TWICE='' sh "$HOST/recover.sh" --yes >"$HOST/second" 2>&1 # once, while the first run has the lock and waits for this
fi
`
	containerProgram = `case "$*" in
"ps -aq"* | "ps -q "*) echo db ;;
"ps -qf"*) echo galera-bundle-podman-0 ;;
ps*) [ ! -e "$HOST/runs" ] || echo db ;;
inspect*Labels*) echo "{} removed=false" ;;
inspect*json*) echo {} ;;
start*) up ;;
stop*) down ;;
run*) mariadbd 2>&1 ;;
exec*) asked "$@" ;;
esac`
	notRunning  = "echo resource galera is NOT running"
	unitProgram = `case $1 in start) up ;; stop | disable | mask) down ;; esac`
)

// runners are those for which a script is written, but for systemd and pods, which have
// tests of their own, and Podman, which takes the commands of Docker.
func runners() map[string]runner {
	shop := func(data string, programs map[string]string) runner {
		return runner{system: "galera", name: "grastate-deleted", data: data, given: data, writes: "ib_logfile0", edits: "grastate.dat", first: "node2", programs: programs}
	}
	pacemaker := shop("var/lib/mysql", map[string]string{"pcs": `case $2 in enable) up ;; disable) down ;; esac`, "crm_resource": notRunning, "mariadb": `asked "$@"`})
	pacemaker.given = ""
	pacemaker.files = map[string]string{"var/lib/pacemaker/cib/cib.xml": `<master id="shop-db"><primitive id="db" class="ocf" provider="heartbeat" type="galera"/></master>`}
	crm := pacemaker
	crm.programs = map[string]string{"pcs": "exit 127", "crm": `case "$*" in *start*) up ;; *stop*) down ;; esac`, "crm_resource": notRunning, "mariadb": `asked "$@"`}
	kolla := shop("var/lib/docker/volumes/mariadb/_data", map[string]string{"systemctl": unitProgram, "docker": `[ "$1" != exec ] || [ "$MYSQL_PWD" = se:cret ] || exit 1
` + containerProgram})
	kolla.given = ""
	kolla.files = map[string]string{"etc/kolla/mariadb/galera.cnf": "[mysqld]\ndatadir=/var/lib/mysql/\nwsrep_sst_auth=root:se:cret\n"}
	snap := runner{system: "cowsql", name: "open-segment-truncated", data: "var/snap/microk8s/current/var/kubernetes/backend", writes: "metadata1", edits: "open-1", first: "n1",
		programs: map[string]string{
			"microk8s": microK8sProgram,
			"snap":     unitProgram + `; echo Service; if [ -e "$HOST/runs" ]; then echo db on active; else echo db off inactive; fi`,
		}}
	return map[string]runner{
		"docker":    shop("var/lib/docker/volumes/db/_data", map[string]string{"docker": containerProgram}),
		"kolla":     kolla,
		"pacemaker": pacemaker,
		"crmsh":     crm,
		"snap":      snap,
	}
}

// A ranHost is a host on which a runner runs the server.
type ranHost struct {
	*testing.T
	runner
	shell []string
	dir   string
	env   []string
}

// cluster makes the hosts of a dead cluster, and the script for them.
func (r runner) cluster(t *testing.T) (dir string) {
	dir = t.TempDir()
	args := []string{"plan", "-o", filepath.Join(dir, "recover.sh")}
	for _, n := range openMeasured(t, r.system, r.name) {
		root := filepath.Join(dir, n.Name)
		moveNode(t, n, filepath.Join(root, r.data))
		if r.system == "cowsql" { // no copy holds it
			require.NoError(t, os.WriteFile(filepath.Join(root, r.data, "cluster.key"), []byte("key"), 0o600))
		}
		for name, text := range r.files {
			require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(text), 0o600))
		}
		args = append(args, n.Name+"="+filepath.Join(root, r.given))
	}
	status, said, errs := cli.Run(t, args...)
	require.Zero(t, status, "%s%s", said, errs)
	truncateDataFiles(t, dir)
	return dir
}

var systemTable = regexp.MustCompile(`/mysql/\w+\.(frm|MAD|MAI)$`)

// truncateDataFiles makes the hosts cheap to copy and to compare, once their script is written.
func truncateDataFiles(t *testing.T, dir string) {
	const known = 1 << 16 // more than the script looks at
	require.NoError(t, filepath.Walk(dir, func(name string, e os.FileInfo, err error) error {
		// The many system tables are named by no step. Those of the application stay.
		if err == nil && e.Mode().IsRegular() && systemTable.MatchString(name) {
			return os.Remove(name)
		}

		if err != nil || !e.Mode().IsRegular() || e.Size() <= known || e.Name() == "recover.sh" {
			return err
		}
		return os.Truncate(name, known)
	}))
}

// hosts copies the hosts of a cluster. Each gets the script, whose paths lead into the
// host's own directory.
func (r runner) hosts(t *testing.T, cluster string, shell []string) map[string]*ranHost {
	dir, out := t.TempDir(), map[string]*ranHost{}
	require.NoError(t, os.CopyFS(dir, os.DirFS(cluster)))
	text, err := os.ReadFile(filepath.Join(dir, "recover.sh"))
	require.NoError(t, err)
	roots, err := filepath.Glob(filepath.Join(dir, "*", r.data))
	require.NoError(t, err)
	for _, data := range roots {
		root := strings.TrimSuffix(data, "/"+r.data)
		out[filepath.Base(root)] = &ranHost{T: t, runner: r, shell: shell, dir: root}
	}
	for _, h := range out {
		own := strings.NewReplacer("/var/lib/", h.dir+"/var/lib/", "/var/snap/", h.dir+"/var/snap/", "/etc/kolla/", h.dir+"/etc/kolla/",
			"=/etc/systemd/system", "=$HOST/systemd", "=/run/lastwrite", "=$HOST/run").Replace(string(text))
		require.NoError(t, os.WriteFile(h.script(), []byte(own), 0o600))
		programs := map[string]string{
			"sleep": "exit 0", "sync": "exit 0", "chown": "exit 0", "df": "printf 'x\\n/dev/x 1 1 %s 1%% /\\n' \"${FREE:-999999}\"",
			"mariadbd": `DATA=$HOST/${WRITES%/*}; ` + recoveringServer,
			"date":     killed("+%s", "date"), "cp": killed("-aT", "cp"), // commands that edit files begin so
		}
		maps.Copy(programs, r.programs)
		require.NoError(t, os.Mkdir(filepath.Join(h.dir, "bin"), 0o700))
		for name, program := range programs {
			require.NoError(t, os.WriteFile(filepath.Join(h.dir, "bin", name), []byte(serverFunctions+program+"\n"), 0o700))
		}
	}
	return out
}

// killed is a program that ends the script when it gets an argument, if it should.
func killed(argument, program string) string {
	path, err := exec.LookPath(program)
	if err != nil {
		return ""
	}
	return `[ "$KILL$1" != "yes` + argument + `" ] || kill -9 $(cat "$HOST"/var/lib/lastwrite/*/*/busy/process)
exec ` + path + ` "$@"`
}

func (h *ranHost) script() string { return filepath.Join(h.dir, "recover.sh") }

// on runs a command line that begins with "sh", as a person would.
func (h *ranHost) on(line string) (int, string) {
	cmd := exec.CommandContext(h.Context(), "sh", "-c", strings.Replace(line, "sh ", strings.Join(h.shell, " ")+" ", 1))
	cmd.Env = append(os.Environ(), "PATH="+filepath.Join(h.dir, "bin")+":"+os.Getenv("PATH"), "HOST="+h.dir, "WRITES="+filepath.Join(h.data, h.writes))
	cmd.Env = append(cmd.Env, h.env...)
	out, _ := cmd.CombinedOutput()
	return cmd.ProcessState.ExitCode(), string(out)
}

// run runs the script, which has to end with a status and say something.
func (h *ranHost) run(status int, says, args string) {
	h.Helper()
	got, out := h.on("sh " + h.script() + " " + args)
	require.Equal(h, status, got, "%s", out)
	assert.Contains(h, out, says)
}

// files are those of the data directory with their content.
func (h *ranHost) files() map[string]uint64 {
	out := map[string]uint64{}
	list, err := cli.ReadTree(filepath.Join(h.dir, h.data))
	require.NoError(h, err)
	for name := range list {
		out[name] = list[name].Digest
	}
	return out
}

func (h *ranHost) change(name string, edit func(string) error) {
	require.NoError(h, edit(filepath.Join(h.dir, h.data, name)))
}

// TestEveryRunner uses the script rightly and wrongly in every environment. Whatever
// goes wrong, no file changes, and undo puts back what did.
func TestEveryRunner(t *testing.T) {
	t.Parallel()
	fixtures.Linux(t)
	misuses := map[string]struct {
		before func(h *ranHost)
		status int
		says   string
		args   string
	}{
		"on a foreign host": {func(h *ranHost) {
			h.change("", os.RemoveAll)
			h.change("", func(name string) error { return os.Mkdir(name, 0o700) })
			h.change("notes", func(name string) error { return os.WriteFile(name, []byte("mine"), 0o600) })
		}, 4, "none of the analyzed data directories", "--yes"},
		"on a directory that changed": {func(h *ranHost) {
			h.change(h.writes, func(name string) error {
				f, err := os.OpenFile(name, os.O_WRONLY, 0)
				require.NoError(h, err)
				defer f.Close()
				_, err = f.WriteAt([]byte("by a server"), 8)
				return err
			})
		}, 4, "Analyze again", "--yes"},
		"while the server runs": {func(h *ranHost) {
			h.env = append(h.env, "STAYS=yes")
			require.NoError(h, os.WriteFile(filepath.Join(h.dir, "runs"), nil, 0o600))
			h.change(h.writes, func(name string) error {
				f, err := os.Open(name)
				h.Cleanup(func() { f.Close() })
				return err
			})
		}, 1, "still use", "--yes --after 99"},
		"without room for copies": {nil, 1, "cannot write to", "--yes --after 99 --keep /dev/null/keep"},
	}

	// The fast tier has one runner of each kind: crmsh stands for Pacemaker, and containers have a test of their own.
	names := slices.Sorted(maps.Keys(runners()))
	for _, name := range fixtures.ByTier([]string{"crmsh", "snap"}, fixtures.Sample(names, 1)) {
		r := runners()[name]
		cluster := r.cluster(t)
		for misuse, m := range misuses {
			t.Run(name+" "+misuse, func(t *testing.T) {
				t.Parallel()
				h := r.hosts(t, cluster, []string{"sh"})[r.first]
				if m.before != nil {
					m.before(h)
				}
				before := h.files()
				h.run(m.status, m.says, m.args)
				assert.Equal(t, before, h.files())
			})
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shell := []string{"busybox", "sh"}
			if _, err := exec.LookPath(shell[0]); err != nil || !fixtures.IsFullTier() {
				shell = shell[1:]
			}
			hosts := r.hosts(t, cluster, shell)
			first := hosts[r.first]
			before := first.files()
			first.env = []string{"FREE=100", "KILL=yes", "TWICE=yes"}
			status, said := first.on("sh " + first.script() + " --yes --after 99")
			assert.Equal(t, 128+9, status, "%s", said)
			second, err := os.ReadFile(filepath.Join(first.dir, "second"))
			require.NoError(t, err)
			assert.Contains(t, string(second), "already running on this host")
			first.env = []string{"FREE=100"}
			first.run(1, "is full", "--yes --after 99")
			first.env = nil
			first.run(0, "files are restored", "undo")
			assert.Equal(t, before, first.files())

			p := operator.NewPerson(t, func(host, command string) (int, string) { return hosts[host].on(command) })
			for name, h := range hosts {
				p.Next[name] = "sh " + h.script() + " --yes"
			}
			for p.Round() {
			}
			assert.Zero(t, p.Failed)
			assert.FileExists(t, filepath.Join(first.dir, "runs"))
			assert.NotEqual(t, before, first.files())
			served := first.files()
			first.run(0, "All steps", "--yes") // a second time it does nothing
			assert.Equal(t, served, first.files())
			require.NoError(t, os.Remove(filepath.Join(first.dir, "runs")))
			first.run(4, "Nothing was restored", "undo")
			assert.Equal(t, served, first.files())
		})
	}
}

// microK8sProgram has replies that were recorded from kubectl 1.34.3 behind the snap's wrappers: stopped, without a quorum, and serving.
const microK8sProgram = `[ "$1" = kubectl ] || exit 1
exec >&2
if [ ! -e "$HOST/runs" ]; then
	! echo 'The connection to the server 127.0.0.1:16443 was refused - did you specify the right host or port?'
elif [ -n "$STAYS" ]; then
	! echo 'Error from server (Timeout): the server was unable to return a response in the time allotted, but may still be processing the request (get nodes)'
else
	echo 'No resources found'
fi`

// An interrupted typed step has left its temporary file, and the first start of each daemon fails inside an active snap.
func TestASnapServesDespiteALeftoverAndAnExit(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	fixtures.Linux(t)
	r := runners()["snap"]
	r.files = map[string]string{r.data + "/.incoming": "half a segment"}
	r.programs["microk8s"] = `[ -e "$HOST/restarted" ]`
	r.programs["systemctl"] = `case $1 in
restart) echo "$2" >"$HOST/restarted" ;;
show) [ ! -e "$HOST/runs" ] || [ -e "$HOST/restarted" ] || echo ActiveState=failed ;;
esac`
	hosts := r.hosts(t, r.cluster(t), []string{"sh"})

	p := operator.NewPerson(t, func(host, command string) (int, string) { return hosts[host].on(command) })
	for name, h := range hosts {
		p.Next[name] = "sh " + h.script() + " --yes"
	}
	for p.Round() {
	}

	assert.Zero(t, p.Failed)
	for _, h := range hosts {
		h.run(0, "Serving on", "--yes")
		assert.FileExists(t, filepath.Join(h.dir, "restarted"))
	}
}

// kolla's unit would start the container at a boot, whatever its restart policy is.
func TestKollasUnitIsHeld(t *testing.T) {
	t.Parallel()
	fixtures.Linux(t)
	r := runners()["kolla"]
	h := r.hosts(t, r.cluster(t), []string{"sh"})[r.first]
	hold := filepath.Join(h.dir, "systemd/kolla-mariadb-container.service.d/zz-lastwrite-hold.conf")

	h.env = []string{"FREE=100"}
	h.run(1, "A held service", "--yes --after 99")
	assert.FileExists(t, hold)

	h.env = nil
	h.run(0, "All steps", "--yes --after 99")
	assert.NoFileExists(t, hold)
}
