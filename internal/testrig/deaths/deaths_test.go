//go:build trials

package deaths

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/report"
)

var deaths = flag.Bool("deaths", false, "let clusters of real hosts die, and bring them back by the printed steps")

// A death is a way in which a cluster of real hosts dies.
type death struct {
	name string
	die  func(h hosts)
	up   []string // option files that the hosts are made with
	with []string // packages that they have beside those of their cluster
	aftermath
}

// An aftermath is what a person has and knows after a death, if that is not the
// copies of all hosts and nothing else.
type aftermath struct {
	given   int      // copies, of the first hosts; 0 for all
	told    []string // options of lastwrite
	more    []string // what is copied of each host too, below its root
	back    int      // hosts that come back; 0 for all
	archive bool     // the recovery archive is tried too
	wrongly bool     // the script is used wrongly, and nothing else
	ssh     bool     // the script is run in one place, and nothing else
	garbd   string   // the host of the arbitrator, which only a person knows; its commands are typed, and nothing else
}

// hostDeaths are the deaths of a kind of cluster, by the program and the release
// that make it. After each of them every write that was acknowledged is still in
// some file.
func hostDeaths() map[string][]death {
	killed := death{name: "killed under load", die: func(h hosts) {
		h.under(8*time.Second, func() { h.run("kill") })
	}}
	twice := death{name: "a second outage after a recovery", die: func(h hosts) {
		killed.die(h)
		h.bringBack()
		killed.die(h)
	}}
	wrongly := death{name: "the script is used wrongly", die: killed.die, aftermath: aftermath{wrongly: true}}
	onePlace := death{name: "all are reached from one place", die: killed.die, aftermath: aftermath{ssh: true}}
	galera := []death{
		killed,
		wrongly,
		onePlace,
		{name: "killed one by one under load", die: func(h hosts) {
			h.under(12*time.Second, func() {
				for _, name := range h.names() {
					h.run("kill", name)
					time.Sleep(3 * time.Second)
				}
			})
		}},
		{name: "stopped one after another", die: func(h hosts) {
			h.run("load", "5")
			for _, name := range h.names() {
				h.run("stop", name)
			}
		}},
		twice,
		{name: "one stopped long before, then a power cut", die: func(h hosts) {
			h.run("stop", h.names()[1])
			h.under(8*time.Second, func() { h.run("kill") })
		}},
	}
	galera = append(galera, serverDeaths()...)
	cut := death{name: "the newest segment of one host is cut", die: func(h hosts) {
		h.under(8*time.Second, func() { h.run("kill") })
		h.run("on", h.names()[0], "cd /var/lib/*/database/global && truncate -s -100 $(ls -d 0* | tail -n 1)")
	}}
	raft := []death{
		killed,
		onePlace,
		{name: "one killed long before, then a power cut", die: func(h hosts) {
			h.run("kill", h.names()[1])
			h.under(12*time.Second, func() { h.run("kill") })
		}},
		twice,
		cut,
		{name: wrongly.name, die: cut.die, aftermath: wrongly.aftermath},
		{name: "somebody renamed the newest segment of every host", die: func(h hosts) {
			h.under(8*time.Second, func() { h.run("kill") })
			for _, name := range h.names() {
				h.run("on", name, "cd /var/lib/*/database/global && f=$(ls -d 0* 2>/dev/null | tail -n 1); mv ${f:-open-1} moved-away")
			}
		}},
		{name: "one host lost its database", die: func(h hosts) {
			h.under(8*time.Second, func() { h.run("kill") })
			h.run("on", h.names()[2], "rm -r /var/lib/*/database/global/*")
		}},
	}
	raft = append(raft, memberDeaths()...)
	search := []death{
		killed,
		{name: "searchd crashes everywhere under load", die: func(h hosts) {
			h.under(8*time.Second, func() { h.run("crash") })
		}},
		{name: "one killed long before, then a power cut", die: func(h hosts) {
			h.run("kill", h.names()[1])
			h.under(12*time.Second, func() { h.run("kill") })
		}},
		{name: "stopped one after another", die: func(h hosts) {
			for _, name := range h.names() {
				h.run("load", "4")
				h.run("stop", name)
			}
		}},
		{name: "a second outage after a recovery", die: func(h hosts) {
			h.under(8*time.Second, func() { h.run("crash") })
			h.bringBack()
			h.under(8*time.Second, func() { h.run("crash") })
		}},
	}
	pods := []death{
		killed,
		{name: "stopped under load", die: func(h hosts) {
			h.under(8*time.Second, func() {
				h.run("on", "host1", "kubectl -n shop scale sts db --replicas=0 && kubectl -n shop wait --for=delete pod --all --timeout=5m")
			})
			h.run("kill")
		}},
		twice,
	}
	all := map[string][]death{
		"dead-galera bullseye": galera, "dead-galera bookworm": galera, "dead-galera trixie": galera,
		"dead-incus": raft, "dead-incus --lxd": append(slices.Clone(raft), archiveDeath()), "dead-manticore": search, "dead-manticore --chart": search,
		"dead-kubernetes trixie": pods,
	}
	maps.Copy(all, environmentDeaths())
	return all
}

// TestDeaths lets clusters of real hosts die, each host with a systemd of its own,
// and types what the program prints, word for word: the commands of the first
// plan where the data lies, and those for repaired copies. Every host has to be
// back, with every write that was acknowledged.
//
// It takes minutes a death, and is run with -deaths, of which -run selects some:
//
//	go test -tags trials ./internal/testrig/deaths -deaths -run 'TestDeaths/dead-incus$/killed_under'
func TestDeaths(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "cluster\tdeath\tanswer\tcommands\tfailed\thosts back\twrites there")
	all := hostDeaths()
	for _, kind := range slices.Sorted(maps.Keys(all)) {
		t.Run(kind, func(t *testing.T) {
			program := hostsProgram(t, kind)
			for _, d := range all[kind] {
				t.Run(d.name, func(t *testing.T) {
					h := hosts{T: t, program: program, dir: t.TempDir(), aftermath: d.aftermath}
					t.Cleanup(h.down)
					if d.ssh {
						h.addSSH()
					}
					h.install(d.with)
					h.boot(d.up)
					d.die(h)
					if d.wrongly {
						h.wrongly()
						return
					}
					for _, back := range h.bringBack() {
						fmt.Fprintf(w, "%s\t%s\t%s\n", kind, d.name, back)
					}
				})
			}
		})
	}
	require.NoError(t, w.Flush())
	t.Logf("\n%s", table.String())
}

// down ends and removes the hosts.
func (h hosts) down() {
	_, _ = exec.Command(h.program[0], append(slices.Clone(h.program[1:]), "down")...).CombinedOutput()
}

// hosts is a cluster of real hosts.
type hosts struct {
	*testing.T
	program []string
	dir     string
	aftermath
}

// names lists the hosts.
func (h hosts) names() []string {
	if strings.HasSuffix(h.program[0], "dead-incus") {
		return []string{"server1", "server2", "server3"}
	}
	return []string{"node1", "node2", "node3"}
}

// pods tells whether they are pods, which have no shell of their own.
func (h hosts) pods() bool { return filepath.Base(h.program[0]) == "dead-kubernetes" }

// run has the program do something. Once the hosts have booted, a failure ends the test: it may be the result of a step.
func (h hosts) run(args ...string) string {
	h.Helper()
	out, err := h.try(h.program[0], append(slices.Clone(h.program[1:]), args...)...)
	require.NoError(h, err, "%s %s\n%s", filepath.Base(h.program[0]), strings.Join(args, " "), out)
	return out
}

// boot starts three hosts. Booting is the only thing that is ever retried: on a busy machine a host can be late.
func (h hosts) boot(options []string) {
	h.Helper()
	up := append([]string{"up", "3"}, options...)
	if h.pods() {
		programs := os.Getenv("KUBERNETES_BIN")
		if programs == "" {
			h.Skip("missing prerequisite: $KUBERNETES_BIN, a directory with etcd, coredns, kubectl, kubelet and the three servers of Kubernetes")
		}
		up = append(up, programs)
	}
	if out, err := h.try(h.program[0], slices.Concat(h.program[1:], up)...); err != nil {
		h.Logf("the hosts did not boot, trying once more: %v\n%s", err, out)
		_, _ = h.try(h.program[0], append(slices.Clone(h.program[1:]), "down")...) // the next boot reports what is left
		if out, err = h.try(h.program[0], slices.Concat(h.program[1:], up)...); err != nil {
			h.Skipf("missing prerequisite: test hosts that boot on this machine: %v\n%s", err, out)
		}
	}
}

func (h hosts) try(program string, args ...string) (string, error) {
	cmd := exec.CommandContext(h.Context(), program, args...)
	cmd.Dir = h.dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// under lets clients write for a while, and the cluster die before they end.
func (h hosts) under(load time.Duration, die func()) {
	writing := make(chan struct{})
	go func() {
		defer close(writing)
		_, _ = h.try(h.program[0], append(slices.Clone(h.program[1:]), "load", strconv.Itoa(int(load.Seconds())))...)
	}()
	time.Sleep(load / 2)
	die()
	<-writing
}

// A comeback is what came of printed commands.
type comeback struct {
	answer   string // its headline
	way      string // where the commands work: in place, or with repaired copies
	failed   int    // commands
	back     int    // hosts that answer
	awaited  int    // hosts that should
	there    int    // acknowledged writes that the host with the fewest has
	accepted int    // acknowledged writes
}

func (c comeback) String() string {
	return fmt.Sprintf("%s\t%s\t%d\t%d of %d\t%d of %d", c.answer, c.way, c.failed, c.back, c.awaited, c.there, c.accepted)
}

// bringBack types what the program prints about a cluster that died.
func (h hosts) bringBack() (all []comeback) {
	h.dir = h.TempDir()
	copies := strings.Fields(h.run("copy", "copies"))
	copies = copies[:cmp.Or(h.given, len(copies))]
	if h.ssh {
		return []comeback{h.overSSH(copies)}
	}
	h.addTo(copies)
	h.lastwrite("analyze", "-o", "json=report.json", "-o", "text=report.txt", h.told, copies)
	text, err := os.ReadFile(filepath.Join(h.dir, "report.json"))
	require.NoError(h, err)
	var doc report.Document
	require.NoError(h, json.Unmarshal(text, &doc))
	require.Len(h, doc.Clusters, 1)
	cluster := doc.Clusters[0]
	require.NotEmpty(h, cluster.Plans)

	inPlace := cluster.Plans[0].Commands
	if h.garbd != "" {
		inPlace = append(inPlace, analyze.Command{Node: h.names()[0], Run: allThree})
	}
	if !slices.ContainsFunc(inPlace, func(c analyze.Command) bool { return strings.Contains(c.Run, "OUT/") }) {
		h.writeNotes("in-place", inPlace)
		all = append(all, h.follow("in-place", cluster.Answer.Headline, "in place"))
	}
	if h.garbd != "" {
		return all
	}
	h.lastwrite("plan", "-o", "PLAN.json", h.told, copies)
	in, err := os.Open(filepath.Join(h.dir, "PLAN.json"))
	require.NoError(h, err)
	defer in.Close()
	f, err := repair.Read(in)
	require.NoError(h, err)
	if f.Plan.Placement != nil || len(all) == 0 {
		h.lastwrite("repair", "PLAN.json", "--out", "OUT", copies)
		all = append(all, h.follow("OUT", f.Plan.Title, "repaired copies"))
	}
	if h.archive {
		all = append(all, h.unpackArchive(f.Plan.Title))
	}
	if h.volumes() != "" {
		all = append(all, h.byOneRun(copies))
	} else {
		all = append(all, h.byScript(copies))
	}
	return all
}

// exitFindings is the status of a command that found something.
const exitFindings = 1

// lastwrite runs the program, which may have found something, but has to end.
func (h hosts) lastwrite(args ...any) {
	h.Helper()
	var words []string
	for _, a := range args {
		if list, ok := a.([]string); ok {
			words = append(words, list...)
		} else {
			words = append(words, a.(string))
		}
	}
	out, err := h.try("lastwrite", words...)
	h.Logf("lastwrite %s\n%s", strings.Join(words, " "), out)
	if exit := (*exec.ExitError)(nil); !errors.As(err, &exit) || exit.ExitCode() != exitFindings {
		require.NoError(h, err)
	}
}

// writeNotes writes commands as repair does beside its copies.
func (h hosts) writeNotes(dir string, commands []analyze.Command) {
	var b strings.Builder
	b.WriteString("\nSTEPS\n")
	var groups [][]analyze.Command
	for _, s := range phrase.Sequence(commands) {
		groups = append(groups, recovery.Blocks(s.Commands)...)
	}
	for i, group := range groups {
		c := group[0]
		c.Run = recovery.Pasted(group...)
		if h.garbd != "" && !slices.Contains(h.names(), strings.Split(c.Node, ", ")[0]) {
			c.Node = h.garbd
			c.Run = strings.Replace(c.Run, "systemctl start", "systemctl --quiet start", 1) // after the other, follow waits for a database
		}
		fmt.Fprintf(&b, "\n# Step %d on %s\n%s\n", i+1, c.Node, c.Run)
	}
	require.NoError(h, os.MkdirAll(filepath.Join(h.dir, dir), 0o755))
	require.NoError(h, os.WriteFile(filepath.Join(h.dir, dir, "restore-notes.txt"), []byte(b.String()), 0o644))
}

var (
	commandsFailed = regexp.MustCompile(`(?m)^(\d+) commands failed$`)
	writesThere    = regexp.MustCompile(`(?m)^\S+\d: (\d+) of (\d+) acknowledged writes are there$`)
)

// follow types the commands that lie in a directory, and looks at what came back.
func (h hosts) follow(dir, answer, way string) comeback {
	h.awaitUnits(dir)
	out := h.run("follow", dir)
	failed := 0
	if m := commandsFailed.FindStringSubmatch(out); m != nil {
		failed, _ = strconv.Atoi(m[1])
	}
	return h.came(out, answer, way, failed)
}

// awaitUnits adds a wait to the commands for Incus and LXD. They are started without
// one, and a host whose cluster is up already can still count as starting; the
// program that looks at the hosts asks none of these.
func (h hosts) awaitUnits(dir string) {
	if filepath.Base(h.program[0]) != "dead-incus" {
		return
	}
	unit := "incus.service"
	if slices.Contains(h.program, "--lxd") {
		unit = "lxd.service"
	}
	name := filepath.Join(h.dir, dir, "restore-notes.txt")
	notes, err := os.ReadFile(name)
	require.NoError(h, err)
	steps, _, _ := strings.Cut(string(notes), "\nOWNER AND MODE ")
	wait := fmt.Sprintf("\n# Step 99 on %s\ntimeout 90 sh -c 'until systemctl is-active -q %s; do sleep 1; done'\n", strings.Join(h.names(), ", "), unit)
	require.NoError(h, os.WriteFile(name, []byte(steps+wait), 0o644))
}

// came reads what the program says of hosts that were brought back.
func (h hosts) came(out, answer, way string, failed int) comeback {
	h.Logf("%s\n%s", way, out)
	c := comeback{answer: answer, way: way, failed: failed, awaited: cmp.Or(h.back, len(h.names()))}
	for i, m := range writesThere.FindAllStringSubmatch(out, -1) {
		there, _ := strconv.Atoi(m[1])
		c.accepted, _ = strconv.Atoi(m[2])
		if c.back++; i == 0 || there < c.there {
			c.there = there
		}
	}
	assert.Zero(h, c.failed, "commands that failed, %s", way)
	assert.Equal(h, c.awaited, c.back, "hosts that are back, %s", way)
	assert.Equal(h, c.accepted, c.there, "acknowledged writes, %s", way)
	return c
}
