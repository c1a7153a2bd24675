package command

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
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

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// cutCases are those of the fast tier: for each system, one whose plan changes files.
var cutCases = map[string][]string{
	"cowsql": {"closed-segment-checksum-middle"}, "galera": {"grastate-deleted"}, "manticore": {"torn-log-tail"}, "wesql-synthetic": {"engine-damage"},
}

// TestCutPlans lets each command of a plan fail, and cuts the plan before each. The plan of a new analysis must lead to the data of the whole plan.
func TestCutPlans(t *testing.T) {
	for _, family := range bundledFamilies {
		sample := fixtures.ByTier(nil, fixtures.Sample(fixtures.Cases(family), 3))
		for _, name := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(cutCases[family], sample)))) {
			t.Run(family+"/"+name, func(t *testing.T) {
				if family != "galera" {
					fixtures.FullTier(t)
				}
				t.Parallel()
				cutPlan(t, fixtures.Open(t, family, name))
			})
		}
	}
}

var installedCases = map[string]string{
	"cowsql": "metadata-damaged", "galera": "clean-stop-one-by-one", "manticore": "clean-stop-staggered", "wesql-synthetic": "three-node-leader-crash",
}

// TestCopiesOnNewHosts installs the repaired copies into empty directories, and refuses those of another node.
func TestCopiesOnNewHosts(t *testing.T) {
	fixtures.FullTier(t)
	for family, name := range installedCases {
		t.Run(family, func(t *testing.T) {
			t.Parallel()
			hosts := newCutHosts(t, fixtures.Open(t, family, name), true)
			plan := hosts.plan(nil, true)
			whole := hosts.clone()
			whole.follow(plan)
			for _, dir := range hosts.replacedDirectories(whole) {
				entries, err := os.ReadDir(dir)
				require.NoError(t, err)
				for _, e := range lists.Where(entries, func(e fs.DirEntry) bool { return filepath.Ext(e.Name()) != ".cnf" }) {
					require.NoError(t, os.RemoveAll(filepath.Join(dir, e.Name())))
				}
			}
			first := lists.First(plan.steps, func(s cutStep) bool { return strings.Contains(s.block, "OUT/") })
			other := lists.First(plan.Promise, func(p analyze.Promise) bool { return p.Node != first.node }).Node
			exchange := func() {
				for _, rename := range [][2]string{{first.node, "swapped"}, {other, first.node}, {"swapped", other}} {
					require.NoError(t, os.Rename(filepath.Join(plan.work, "OUT", rename[0]), filepath.Join(plan.work, "OUT", rename[1])))
				}
			}
			exchange()
			out, err := hosts.paste(plan, first, noFault)
			require.Error(t, err, first.block)
			assert.Contains(t, out, "is that of another node")
			exchange()
			hosts.follow(plan)
			assert.Equal(t, whole.state(false), hosts.state(false))
		})
	}
}

// replacedDirectories returns those that a plan has set aside in a clone.
func (h *cutHosts) replacedDirectories(after *cutHosts) (dirs []string) {
	after.walk(func(name string, info fs.FileInfo) {
		if dir, ok := strings.CutSuffix(name, analyze.Aside); ok && info.IsDir() {
			dirs = append(dirs, h.dir+dir)
		}
	})
	require.NotEmpty(h, dirs)
	return dirs
}

func cutPlan(t *testing.T, c *fixtures.Case) {
	hosts := newCutHosts(t, c, false)
	if hosts == nil {
		return
	}
	plan := hosts.plan(nil, false)
	whole := hosts.clone()
	whole.follow(plan)
	tried := map[string]bool{hosts.state(true): true}
	for _, step := range plan.steps {
		for _, fault := range []string{failsOnce, isDisconnected} {
			for call := 1; ; call++ {
				cut := hosts.clone()
				out, _ := cut.paste(plan, step, fmt.Sprintf(fault, call))
				if state := cut.state(true); !tried[state] {
					tried[state] = true
					cut.continueTo(whole, plan, fmt.Sprintf("%s with the fault %q in call %d:\n%s\n%s", step.node, fault, call, step.block, out))
				}
				require.NoError(t, os.RemoveAll(cut.dir))
				if !strings.Contains(out, injectedFault) {
					break
				}
			}
		}
		hosts.mustPaste(plan, step)
	}
	t.Logf("%d states", len(tried)-1)
}

// The faults are tests of the number of a call. After a disconnection nothing runs any more, not even the handling of the error.
const (
	failsOnce      = "-eq %d"
	isDisconnected = "-ge %d"
	noFault        = "-eq 0"
	injectedFault  = "injected fault"
)

// faultyShell counts the calls of the programs that change files. A failed cp, head or printf leaves an empty file, as on a full disk.
// truncate must not change a file that other copies of the host link to. rsync copies from the directory of the base: the
// addresses in a case are not ours, so no program that connects anywhere is in the search path.
const faultyShell = `exec 3>&2
fails() { echo >>"$CALLS"; [ "$(wc -l <"$CALLS")" $FAULT ] && echo '` + injectedFault + `' >&3; }
cp() { if fails; then command cp --attributes-only --no-clobber "$@"; return 1; fi; command cp "$@"; }
mv() { ! fails && command mv "$@"; }
rm() { ! fails && command rm "$@"; }
rmdir() { ! fails && command rmdir "$@"; }
mkdir() { ! fails && command mkdir "$@"; }
mktemp() { ! fails && command mktemp "$@"; }
sed() { case $1 in -i*) ! fails ;; esac && command sed "$@"; }
head() { { [ ! -f /proc/self/fd/1 ] || ! fails; } && command head "$@"; }
printf() { { [ ! -f /proc/self/fd/1 ] || ! fails; } && command printf "$@"; }
truncate() { ! fails && command cp "$3" "$3.own" && command mv "$3.own" "$3" && command truncate "$@"; }
rsync() {
	for word; do case $word in *:/*) from=$BASE${word#*:} ;; esac; done
	cp -aT "$from" "$word" || return
	for option; do case $option in --exclude=*) command rm -f "$word/${option#*=}" ;; esac; done
}
chown() { :; }
sync() { :; }
systemctl() { [ "$1" != show ] || echo ActiveState=inactive; }
snap() { :; }
galera_new_cluster() { :; }
mariadbd() { echo "Recovered position: $POSITION"; }
`

const filePrograms = "awk cat chmod cmp cp cut date find grep head ls mkdir mktemp mountpoint mv od paste readlink realpath rm rmdir sed " +
	"sha256sum sort stat tail tr truncate uniq wc"

// cutHosts has a directory for each node that stands for the root of its host.
type cutHosts struct {
	*testing.T
	dir       string
	nodes     []string
	programs  string // the only directory of the search path
	checksums map[syscall.Stat_t]uint64
}

// A cutStep is a block on one of its hosts.
type cutStep struct{ node, block string }

type cutRecovery struct {
	analyze.Plan
	cluster *analyze.Cluster
	hosts   string // the directory that was analyzed
	work    string // has OUT
	steps   []cutStep
}

// cutProcesses serves all analyses of the hosts, on which no server ever runs.
var cutProcesses source.ProcessScan

func analyseHosts(t *testing.T, args []invocation.Argument) *invocation.Analysis {
	env := testEnv(t)
	env.Processes = &cutProcesses
	a, err := invocation.Analyse(t.Context(), env, args, &invocation.InputOptions{Quiet: true, LiveOK: true, Host: "systemd", NoDigests: true})
	require.NoError(t, err)
	return a
}

func changesFiles(c analyze.Command) bool {
	return c.Work != nil && (c.Changes || len(c.Spec.Object.Files) > 0)
}

// newCutHosts moves the files of a case to the paths that its plan names. It returns nil if the plan changes no file.
func newCutHosts(t *testing.T, c *fixtures.Case, installsCopies bool) *cutHosts {
	a := analyseHosts(t, lists.Map(c.Nodes, func(n fixtures.Node) invocation.Argument { return invocation.Argument{Name: n.Name, Path: n.Path} }))
	a.Close()
	if len(a.Result.Clusters) == 0 || len(a.Result.Clusters[0].Plans) == 0 {
		return nil
	}
	commands := a.Result.Clusters[0].Plans[0].Commands
	if installsCopies {
		commands = a.Result.Clusters[0].Plans[0].Placement
	}
	if !slices.ContainsFunc(commands, changesFiles) {
		return nil
	}
	sites := analyze.Gather(commands, func(c analyze.Command) []analyze.Site { return cmp.Or(c.Work, &analyze.Work{}).Sites })
	h := &cutHosts{T: t, dir: t.TempDir(), programs: t.TempDir(), checksums: map[syscall.Stat_t]uint64{}}
	for name := range strings.FieldsSeq(filePrograms) {
		program, err := exec.LookPath(name)
		if err != nil {
			t.Skipf("missing prerequisite: %s is not installed", name)
		}
		require.NoError(t, os.Symlink(program, filepath.Join(h.programs, name)))
	}
	for _, n := range c.Nodes {
		root := filepath.Join(h.dir, n.Name)
		from, to := n.Path, filepath.Join(root, "var/lib/app")
		if site := lists.First(sites, func(s analyze.Site) bool { return s.Node == n.Name }); site.Data != "" && !strings.HasPrefix(site.Data, c.Dir) {
			from, to = filepath.Join(a.Node(n.Name).Path, site.Below), filepath.Join(root, site.Data)
		}
		for from != n.Path && to != root && filepath.Base(from) == filepath.Base(to) { // with the files around it
			from, to = filepath.Dir(from), filepath.Dir(to)
		}
		require.NoError(t, os.MkdirAll(filepath.Dir(to), 0o700))
		require.NoError(t, os.Rename(from, to))
		if _, err := os.Stat(n.Path); err == nil { // options and logs
			out, err := exec.Command("cp", "-aT", n.Path, root).CombinedOutput()
			require.NoError(t, err, "%s", out)
		}
		h.nodes = append(h.nodes, n.Name)
	}
	return h
}

func (h *cutHosts) walk(visit func(name string, info fs.FileInfo)) {
	require.NoError(h, filepath.Walk(h.dir, func(name string, info fs.FileInfo, err error) error {
		if err == nil {
			visit(strings.TrimPrefix(name, h.dir), info)
		}
		return err
	}))
}

// clone links the files that no step overwrites.
func (h *cutHosts) clone() *cutHosts {
	copied := *h
	copied.dir = h.TempDir()
	h.walk(func(name string, info fs.FileInfo) {
		from, to := h.dir+name, copied.dir+name
		switch {
		case info.IsDir():
			require.NoError(h, os.MkdirAll(to, 0o700))
		case info.Size() > 4096 || !info.Mode().IsRegular() || filepath.Ext(name) == ".frm":
			require.NoError(h, os.Link(from, to))
		default:
			content, err := os.ReadFile(from)
			require.NoError(h, err)
			require.NoError(h, os.WriteFile(to, content, 0o600))
			require.NoError(h, os.Chtimes(to, info.ModTime(), info.ModTime()))
		}
	})
	return &copied
}

var (
	leftoverPath = regexp.MustCompile(`\.before-recovery|\.recovery-staged|\.incoming-`)
	drawnSuffix  = regexp.MustCompile(`(\.before-recovery|\.incoming)-\w+`)
)

// state describes the names and the content of all files.
func (h *cutHosts) state(withLeftovers bool) string {
	var lines []string
	h.walk(func(name string, info fs.FileInfo) {
		if !withLeftovers && leftoverPath.MatchString(name) {
			return
		}
		stat := info.Sys().(*syscall.Stat_t)
		key := syscall.Stat_t{Ino: stat.Ino, Size: stat.Size, Mtim: stat.Mtim}
		sum, isKnown := h.checksums[key]
		if info.Mode().IsRegular() && (!isKnown || stat.Nlink == 1) {
			var err error
			sum, err = fixtures.Digest(h.dir + name)
			require.NoError(h, err)
			h.checksums[key] = sum
		}
		lines = append(lines, fmt.Sprint(drawnSuffix.ReplaceAllString(name, "$1-"), " ", sum))
	})
	return strings.Join(lines, "\n")
}

func (h *cutHosts) analyse() *invocation.Analysis {
	return analyseHosts(h.T, lists.Map(h.nodes, func(node string) invocation.Argument {
		return invocation.Argument{Name: node, Path: filepath.Join(h.dir, node)}
	}))
}

// plan analyzes the hosts. If the answer is a choice, it takes the side of an earlier plan.
func (h *cutHosts) plan(earlier *cutRecovery, installsCopies bool) *cutRecovery {
	a := h.analyse()
	defer a.Close()
	c := &a.Result.Clusters[0]
	require.NotEmpty(h, c.Plans, c.Answer.Headline)
	at := 0
	if earlier != nil && (c.Answer.Kind == analyze.Choose || c.Plans[0].ID == "decide") {
		at = max(0, slices.IndexFunc(c.Plans, func(p analyze.Plan) bool { return p.Base == earlier.Base }))
	}
	r := &cutRecovery{Plan: c.Plans[at], cluster: c, hosts: h.dir, work: h.TempDir()}
	if installsCopies {
		r.Commands = r.Placement
	}
	if answer.TakesCopies(&r.Plan) {
		in, err := nodeFiles(a)
		require.NoError(h, err)
		out := filepath.Join(r.work, "OUT")
		require.NoError(h, repair.Execute(h.Context(), &repair.File{Plan: r.Plan}, in, out, func(int64) {}, func(string) error { return nil }))
	}
	for _, group := range pastedGroups(r.Commands) {
		first := group[0]
		isPreparation := first.Work != nil && first.Spec.IsHarmless() && !first.Check && strings.Contains(first.Run, "rmdir ")
		for _, node := range lists.Where(h.nodes, first.On) {
			if changesFiles(first) || isPreparation {
				r.steps = append(r.steps, cutStep{node, recovery.Pasted(group...)})
			}
		}
	}
	return r
}

var absolutePath = regexp.MustCompile(`([ =])/(var|etc|srv|opt|home|mnt|data|dev/shm)\b`)

func (h *cutHosts) paste(r *cutRecovery, step cutStep, fault string) (string, error) {
	const placeholder = "\x00"
	block := strings.ReplaceAll(step.block, r.hosts, placeholder)
	block = absolutePath.ReplaceAllString(block, "${1}"+filepath.Join(h.dir, step.node)+"/${2}")
	calls := filepath.Join(r.work, "calls")
	require.NoError(h, os.WriteFile(calls, nil, 0o600))
	ctx, cancel := context.WithTimeout(h.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", faultyShell+strings.ReplaceAll(block, placeholder, h.dir))
	cmd.Dir = r.work
	cmd.WaitDelay = time.Second
	cmd.Env = []string{"PATH=" + h.programs, "BASE=" + filepath.Join(h.dir, r.Base), "CALLS=" + calls, "FAULT=" + fault}
	if n := lists.First(r.cluster.Nodes, func(n *analyze.Node) bool { return n.Name == step.node }); n != nil {
		cmd.Env = append(cmd.Env, "POSITION="+mockPosition(n))
	}
	out, err := cmd.CombinedOutput()
	require.NoError(h, ctx.Err(), block)
	return string(out), err
}

func (h *cutHosts) mustPaste(r *cutRecovery, step cutStep) {
	out, err := h.paste(r, step, noFault)
	require.NoError(h, err, "%s: %s\n%s\n%s", step.node, r.Title, step.block, out)
}

func (h *cutHosts) follow(r *cutRecovery) {
	for _, step := range r.steps {
		h.mustPaste(r, step)
	}
}

// continueTo follows a new analysis. Where that leaves other files than the whole plan, their best position must be no lower.
func (h *cutHosts) continueTo(whole *cutHosts, original *cutRecovery, story string) {
	next := h.plan(original, false)
	defer os.RemoveAll(next.work)
	story += "\nthe new answer: " + next.cluster.Answer.Headline + "\n" + next.cluster.Answer.Loses.Text
	if len(original.Loses) > 0 && len(next.steps) > 0 {
		assert.NotEmpty(h, next.StatedLosses(), "the loss is no longer stated after %s", story)
	}
	for _, step := range next.steps {
		if out, err := h.paste(next, step, noFault); !assert.NoError(h, err, "after %s\n%s: %s\n%s", story, step.node, step.block, out) {
			return
		}
	}
	if h.state(false) == whole.state(false) {
		return
	}
	bootstraps := slices.ContainsFunc(next.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Server() == analyze.Forms })
	want := whole.outcome(bootstraps)
	got := h.outcome(bootstraps)
	assert.Equal(h, want.history, got.history, "after %s", story)
	assert.GreaterOrEqual(h, got.index, want.index, "after %s", story)
	kept := lists.Where(got.failing, func(node string) bool { return !next.FateOf(node).IsReplaced() }) // the others get their data from a server
	assert.Subset(h, want.failing, kept, "after %s", story)
}

// A cutOutcome is the data from which the servers would continue, and the servers that would not start.
type cutOutcome struct {
	history string
	index   uint64
	failing []string // nodes
}

// outcome ignores a refused bootstrap unless the plan has one: that is the first forecast for a Galera node.
func (h *cutHosts) outcome(bootstraps bool) (o cutOutcome) {
	a := h.analyse()
	defer a.Close()
	c := a.Result.Clusters[0]
	for _, n := range c.Nodes {
		if n.Position.Index >= o.index && !n.Observed.Leftovers.HasData() {
			o.index = n.Position.Index
			o.history = n.Position.History
		}
		isIrrelevant := !bootstraps && strings.Contains(n.Start.Error, "safe to bootstrap")
		if slices.Contains([]analyze.Outcome{analyze.Refuses, analyze.Crashes}, n.Start.Outcome) && !isIrrelevant && !n.Observed.Leftovers.HasData() {
			o.failing = append(o.failing, n.Name)
		}
	}
	return o
}
