//go:build trials

package suites

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// Directories in the private /run of the first stage.
const (
	runDir     = "/run/suites"
	varDir     = runDir + "/var" // of mariadb-test-run
	scratchDir = "/run/scratch"  // replaces runDir for the server that examines a snapshot
)

// A snapshot is a copy of varDir at one moment of a test, with what servers made of it.
type snapshot struct {
	Test  string
	Nodes map[string]*node // by directory name, such as mysqld.1
	dir   string
}

// truthFile holds a snapshot's fields. It is written last.
const truthFile = "truth.json"

// A recorder runs tests and takes snapshots.
type recorder struct {
	*testing.T
	random   *rand.Rand
	start    time.Time
	recorded map[string]int      // snapshots by test
	servers  map[string][]string // the last command line of each node
	taken    chan snapshot
}

// record is the first stage. It runs as process 1 of new PID, mount and network namespaces,
// so the tests reach nothing but their own servers, and none of these outlives it.
func record(t *testing.T) {
	const setup = `ip link set lo up && mount -t tmpfs tmpfs /run && mount -t tmpfs tmpfs /dev/shm && install -d -o mysql "$@"`
	out, err := exec.CommandContext(t.Context(), "sh", "-c", setup, "sh", runDir, scratchDir).CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.NoError(t, syscall.Setrlimit(syscall.RLIMIT_CORE, &syscall.Rlimit{}))

	r := &recorder{
		T: t, random: rand.New(rand.NewPCG(*seed, 0)), start: time.Now(),
		recorded: map[string]int{}, servers: map[string][]string{}, taken: make(chan snapshot, *count**moments),
	}
	examined := make(chan struct{})
	go func() {
		defer close(examined)
		for s := range r.taken {
			assert.NoError(t, s.examine(t.Context()), s.dir)
		}
	}()
	defer func() {
		close(r.taken)
		<-examined
	}()
	if *only != "" {
		r.runBatch(strings.Split(*only, ","))
		return
	}
	for tests := shuffleTests(r.random); !r.isDone(); {
		engine, cluster := tests.draw(engineSuites), tests.draw(clusterSuites)
		require.NotEmpty(t, slices.Concat(engine, cluster), "the suites have only %d suitable tests", len(r.recorded))
		r.runBatch(engine)
		r.runBatch(cluster)
	}
}

func (r *recorder) isDone() bool {
	return len(r.recorded) >= *count || *budget > 0 && time.Since(r.start) > *budget
}

// singleNode makes a cluster of the server of an engine suite.
var singleNode = []string{
	"--innodb", "--wsrep-on=ON", "--wsrep-provider=/usr/lib/galera/libgalera_smm.so", "--wsrep-cluster-address=gcomm://",
	"--wsrep-node-address=127.0.0.1", "--wsrep-provider-options=gcache.size=4M", "--loose-binlog-format=row",
}

// runner returns a call of mariadb-test-run. Whether its tests pass does not matter.
func (r *recorder) runner(tests []string, options ...string) *exec.Cmd {
	options = append(options, "--vardir="+varDir, "--force", "--retry=0", "--max-test-fail=0", "--max-save-core=1", "--max-save-datadir=1",
		"--nowarnings", "--nocheck-testcases", "--testcase-timeout=1", "--mysqld=--disable-performance-schema")
	if !strings.HasPrefix(tests[0], "galera") {
		for _, option := range singleNode {
			options = append(options, "--mysqld="+option)
		}
	}
	cmd := exec.CommandContext(r.Context(), asMySQL[0], slices.Concat(asMySQL[1:], []string{"perl", "mariadb-test-run.pl"}, options, tests)...)
	cmd.Dir, cmd.Env = *suiteDir, append(os.Environ(), "MTR_BUILD_THREAD=300", "TMPDIR="+runDir, "HOME="+runDir)
	return cmd
}

var listedCombination = regexp.MustCompile(`(?m)^(\w+\.\S+) '(.*)'$`)

// withCombinations selects one combination of options for each test that has several.
func (r *recorder) withCombinations(tests []string) (selected []string) {
	out, err := r.runner(tests, "--dry-run").CombinedOutput()
	require.NoError(r, err, "%s", out)
	combinations := map[string][]string{}
	for _, match := range listedCombination.FindAllStringSubmatch(string(out), -1) {
		combinations[match[1]] = append(combinations[match[1]], match[2])
	}
	for _, test := range tests {
		if all := slices.Sorted(slices.Values(combinations[test])); len(all) > 0 {
			test += "," + all[r.random.IntN(len(all))]
		}
		selected = append(selected, test)
	}
	return selected
}

func (r *recorder) runBatch(tests []string) {
	if len(tests) == 0 || r.isDone() {
		return
	}
	log, err := os.OpenFile(filepath.Join(*keep, "mariadb-test-run.log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	require.NoError(r, err)
	defer log.Close()
	cmd := r.runner(r.withCombinations(tests))
	cmd.Stdout, cmd.Stderr = log, log
	require.NoError(r, cmd.Start())
	root := cmd.Process.Pid
	for watched := 0; statFields(fmt.Sprintf("/proc/%d/stat", root))[0] != "Z" && !r.isDone(); time.Sleep(50 * time.Millisecond) {
		tree := processTree(root)
		r.noteServers(tree)
		for pid, args := range tree {
			file := optionValue(args, "--test-file=")
			if pid != watched && strings.Contains(file, "suite/") && strings.HasSuffix(args[0], "test") {
				watched = pid
				r.watch(root, pid, file)
			}
		}
	}
	processTree(root).signal(syscall.SIGKILL)
	_ = cmd.Wait() // tests may fail
}

func (r *recorder) noteServers(tree processes) {
	for _, args := range tree {
		if suffix := optionValue(args, "--defaults-group-suffix="); suffix != "" && filepath.Base(args[0]) == "mariadbd" {
			r.servers["mysqld"+suffix] = args
		}
	}
}

// watch takes snapshots when the output of a test reaches random shares of its expected length.
// A test that is skipped or fails before that is not counted.
func (r *recorder) watch(root, client int, file string) {
	_, stem, _ := strings.Cut(strings.TrimSuffix(file, ".test"), "suite/")
	suiteName, _, _ := strings.Cut(stem, "/")
	test, output := suiteName+"."+filepath.Base(stem), filepath.Join(varDir, "log", filepath.Base(stem)+".log")
	expected := fileSize(filepath.Join(*suiteDir, "suite", strings.Replace(stem, "/t/", "/r/", 1)+".result"))
	var marks []int64
	for range *moments {
		marks = append(marks, int64((0.1+0.85*r.random.Float64())*float64(expected)))
	}
	initial := fileSize(output) // a test of another suite may have had this name
	for ; len(marks) > 0 && len(commandLine(client)) > 0; time.Sleep(5 * time.Millisecond) {
		if written := fileSize(output); written != initial && written > slices.Min(marks) {
			marks = slices.DeleteFunc(marks, func(mark int64) bool { return mark < written })
			r.takeSnapshot(root, client, test)
		}
	}
}

func (r *recorder) takeSnapshot(root, client int, test string) {
	stopped, ok := suspendTree(root)
	defer stopped.signal(syscall.SIGCONT)
	if !ok || len(stopped[client]) == 0 { // after a test, the runner may be deleting the directories
		return
	}
	r.noteServers(stopped)
	r.recorded[test]++
	s := snapshot{Test: test, Nodes: map[string]*node{}, dir: filepath.Join(*keep, fmt.Sprintf("%d-%s-%d", *seed, test, r.recorded[test]))}
	require.NoError(r, os.Mkdir(s.dir, 0o755))
	for _, part := range glob(varDir + "/*") {
		if !slices.Contains([]string{"install.db", "std_data", "log"}, filepath.Base(part)) {
			require.NoError(r, realserver.CopyDir(r.Context(), part, s.dir))
		}
	}
	for name, args := range r.servers {
		if !strings.Contains(readText(s.dir+"/my.cnf"), "["+name+"]") || len(glob(s.dataDir(name))) == 0 {
			continue
		}
		s.Nodes[name] = &node{Args: args}
		log := readText(filepath.Join(varDir, "log", name+".err")) // earlier runs may be those of another directory
		lastRun := strings.LastIndex(log[:max(strings.LastIndex(log, "Starting MariaDB"), 0)], "\n") + 1
		require.NoError(r, os.WriteFile(s.errorLog(name), []byte(log[lastRun:]), 0o644))
	}
	r.Logf("%s %d %s", time.Now().Format(time.TimeOnly), len(r.recorded), test)
	r.taken <- s
}

func (s snapshot) dataDir(name string) string  { return filepath.Join(s.dir, name, "data") }
func (s snapshot) errorLog(name string) string { return filepath.Join(s.dir, name, "error.log") }
