package command

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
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

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// pastedCases are those of the fast tier.
var pastedCases = map[string][]string{
	"cowsql": {"incus-layout"}, "galera": {"all-killed-under-load"}, "manticore": {"torn-log-tail"}, "wesql-synthetic": {"engine-damage"},
}

// TestBlocks checks the width of all steps of every case, and pastes them into shells: where they belong, and by mistake.
// Outside the sample it uses one shell.
func TestBlocks(t *testing.T) {
	allShells := pasteShells(t)
	for _, family := range bundledFamilies {
		sample := fixtures.Sample(fixtures.Cases(family), 1)
		for _, name := range fixtures.ByTier(pastedCases[family], fixtures.Sample(fixtures.Cases(family), 5)) {
			shells := allShells
			if !slices.Contains(sample, name) {
				shells = allShells[:1]
			}
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				var args []invocation.Argument
				for _, n := range fixtures.Open(t, family, name).Nodes {
					args = append(args, invocation.Argument{Name: n.Name, Path: n.Path})
				}
				a := analyseTest(t, args)
				for _, c := range a.Result.Clusters {
					assertNarrow(t, slices.Concat(c.Answer.Now, c.Answer.Then))
					for _, p := range c.Plans {
						assertNarrow(t, slices.Concat(p.Commands, p.Placement))
						pastePlan(t, a, &p, shells)
					}
				}
			})
		}
	}
}

func pastedGroups(commands []analyze.Command) [][]analyze.Command {
	return analyze.Gather(phrase.Sequence(commands), func(s phrase.Step) [][]analyze.Command { return recovery.Blocks(s.Commands) })
}

// unbreakable matches a line with one task, lastwrite command, path or SQL statement.
var unbreakable = regexp.MustCompile(`^(# .*|lastwrite .*| *(\S*/\S*|["'][A-Z]{3,} .*["'])( \\| &&| \|\|)?)$`)

// temporaryInput matches the long directory into which a case is unpacked.
var temporaryInput = regexp.MustCompile(`[\w/.-]*/TestBlocks[^/]*/\d+`)

func assertNarrow(t *testing.T, commands []analyze.Command) {
	for _, group := range pastedGroups(commands) {
		for line := range strings.SplitSeq(recovery.Pasted(group...), "\n") {
			line = temporaryInput.ReplaceAllString(line, "/srv")
			assert.True(t, len(line) <= 100 || unbreakable.MatchString(line), line)
			assert.NotRegexp(t, `die .*\|\| exit|^[( ] \w+_\w+ [^&]* && `, line, "each guard has a line of its own")
		}
	}
}

// A pasteShell is a shell with the programs that it finds.
type pasteShell struct{ program, path string }

// hostStubs stand for the programs that need users, services and a cluster. The file started counts as a change of the host.
var hostStubs = map[string]string{
	"chown": "", "sync": "", "galera_new_cluster": `echo >>"$ROOT/started"`,
	"systemctl": `if [ -e "$ROOT/running" ]; then echo active; elif [ "$1" = show ]; then echo ActiveState=inactive; else echo >>"$ROOT/started"; fi`,
	"mariadbd":  `echo "Recovered position: $POSITION"`,
	"date":      `echo $$`, // the time differs at every call, so that a repeated backup never has the same name by luck
	"kubectl":   `case $* in *"get pvc"*) echo claim ;; *) [ ! -e "$ROOT/running" ] || echo pod/db ;; esac`,
	"snap":      `echo Service; if [ -e "$ROOT/running" ]; then echo db enabled active; else echo db enabled inactive; fi`,
	"docker": `if [ -e "$ROOT/running" ]; then echo true; elif [ "$1" = start ]; then echo >>"$ROOT/started"
		elif [ "$1" = run ]; then mariadbd; elif [ "$2" = -aq ]; then echo db; elif [ "$3" = "{{json .Config}}" ]; then echo {}
		elif [ "$1" = inspect ]; then echo false; fi`,
}

// mockPosition is what the stub of a server recovers. These tests are about the shell, so it agrees with the analysis.
func mockPosition(n *analyze.Node) string {
	return fmt.Sprint(n.Position.History, ":", n.Position.Index)
}

func pasteShells(t *testing.T) []pasteShell {
	stubs := t.TempDir()
	for name, text := range hostStubs {
		require.NoError(t, os.WriteFile(filepath.Join(stubs, name), []byte("#!/bin/sh\n"+text+"\n"), 0o700))
	}
	usual := stubs + ":" + os.Getenv("PATH")
	if !fixtures.IsFullTier() {
		return []pasteShell{{"sh", usual}}
	}
	busybox, applets := fixtures.Program(t, "busybox"), t.TempDir()
	require.NoError(t, exec.Command(busybox, "--install", "-s", applets).Run())
	return []pasteShell{{"dash", usual}, {"bash", usual}, {filepath.Join(applets, "sh"), stubs + ":" + applets}}
}

func pastePlan(t *testing.T, a *invocation.Analysis, p *analyze.Plan, shells []pasteShell) {
	work := t.TempDir()
	if answer.TakesCopies(p) {
		in, err := nodeFiles(a)
		require.NoError(t, err)
		require.NoError(t, repair.Execute(t.Context(), &repair.File{Plan: *p}, in, filepath.Join(work, "OUT"), func(int64) {}, func(string) error { return nil }))
	}
	sites := map[string]analyze.Site{}
	for _, c := range lists.Where(p.Commands, func(c analyze.Command) bool { return c.Work != nil }) {
		for _, s := range c.Work.Sites {
			sites[s.Node] = s
		}
	}
	for i, sh := range shells {
		hosts := map[string]*pasteHost{} // until their servers start
		for _, n := range a.Nodes() {
			if site, ok := sites[n.Name]; ok && slices.ContainsFunc(p.Commands, isPasted) {
				hosts[n.Name] = newPasteHost(t, sh, work, n, site)
			}
		}
		for _, group := range pastedGroups(p.Commands) {
			for _, name := range group[0].Nodes() {
				if h := hosts[name]; h != nil && isPasted(group[0]) {
					if i == 0 {
						h.assertRefusesMistakes(p, group, hosts)
					}
					h.assertRunsOnce(p, group)
				}
			}
			for _, c := range lists.Where(group, needsServer) {
				maps.DeleteFunc(hosts, func(name string, _ *pasteHost) bool { return c.On(name) || c.Remote })
			}
		}
	}
}

func needsServer(c analyze.Command) bool {
	return c.Work != nil && (c.Spec.Traits.Has(step.CopiesNode) || c.Server() >= analyze.Starts)
}

// isPasted reports whether a command changes files without a server, or is a start that has tests.
func isPasted(c analyze.Command) bool {
	if c.Work == nil || c.Block == nil || c.Spec.Traits.Has(step.CopiesNode) {
		return false
	}
	return c.Block.Merges || len(c.Block.Guards) > 0 && (len(c.Spec.Object.Files) > 0 || needsServer(c))
}

// onlyAdds reports whether commands make copies or directories, and leave all data as it is.
func onlyAdds(group []analyze.Command) bool {
	return len(group[0].Block.Guards) == 0 && !slices.ContainsFunc(group, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.Moves) || c.Spec.EditsText() })
}

func onlyBacksUp(group []analyze.Command) bool {
	return len(group) == 1 && strings.HasPrefix(group[0].Does, "back up ")
}

// assertRefusesMistakes runs a group, as a block and as its first line of JSON, where it must change nothing.
func (h *pasteHost) assertRefusesMistakes(p *analyze.Plan, group []analyze.Command, hosts map[string]*pasteHost) {
	var sheet recovery.Sheet
	if block := sheet.Block(group...); sheet.Definitions() != "" {
		h.assertUnchangedBy(block, p.ID+": without the functions")
	}

	if onlyAdds(group) {
		return
	}
	first := group[0]
	text := recovery.Pasted(group...) + "\n" + first.Run
	for name, other := range hosts {
		doesTheSame := slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On(name) && c.Run == first.Run })
		fate := p.FateOf(name)
		isOverwrittenToo := first.Server() == analyze.Starts && (fate == analyze.FateResynced || fate.IsReplaced())
		if !doesTheSame && !isOverwrittenToo && !first.Remote && !slices.Equal(h.analyzed, other.analyzed) { // a command for a pod names its volume
			other.assertUnchangedBy(strings.ReplaceAll(text, h.node.Path, other.node.Path), p.ID+": the step of "+h.node.Name+" on "+name)
		}
	}
	if !onlyBacksUp(group) { // the plan need not stop the server for that
		h.whileRunning(func() { h.assertUnchangedBy(text, p.ID+": while the server runs") }) // a start then does nothing
	}
	if !strings.Contains(first.Why, "cannot test") {
		later := h.clone()
		later.runServer()
		later.assertRefuses(text, p.ID+": after a run of the server")
	}
}

func (h *pasteHost) assertRunsOnce(p *analyze.Plan, group []analyze.Command) {
	out, err := h.paste(group)
	require.NoError(h, err, "%s, %s, %s:\n%s", p.ID, h.node.Name, h.sh.program, out)
	switch {
	case onlyAdds(group):
	case onlyBacksUp(group):
		before := h.state(h.root)
		_, _ = h.paste(group)
		require.Subset(h, h.state(h.root), before, "%s: a second backup only adds a copy", p.ID)
	case slices.ContainsFunc(group, needsServer):
		h.whileRunning(func() { h.assertUnchangedBy(recovery.Pasted(group...), p.ID+": started again") })
	default:
		again := recovery.Pasted(group...)
		if group[0].Spec.EditsText() {
			again += "\n" + group[0].Run
		}
		h.assertUnchangedBy(again, p.ID+": a second time") // a removal succeeds again
	}
}

// A pasteHost has the files of a node below a directory that stands for its root.
type pasteHost struct {
	*testing.T
	sh               pasteShell
	work, root, data string
	node             *analyze.Node
	analyzed         []string // the state of its data directory before the first step
}

// maxPastedFile is the size above which a file keeps only that size and its start.
const maxPastedFile = 256 << 10

func newPasteHost(t *testing.T, sh pasteShell, work string, n *analyze.Node, site analyze.Site) *pasteHost {
	h := &pasteHost{T: t, sh: sh, work: work, root: t.TempDir(), node: n}
	h.data = filepath.Join(h.root, site.Data)
	from, into := filepath.Join(n.Path, site.Below), h.data
	for from != filepath.Clean(n.Path) && filepath.Base(from) == filepath.Base(into) { // with the files around it, such as local.db
		from, into = filepath.Dir(from), filepath.Dir(into)
	}
	h.walk(from, func(name string, size int64) {
		if strings.HasSuffix(name, ".frm") || strings.HasPrefix(filepath.Ext(name), ".MA") { // hundreds, which no step names
			return
		}
		to := filepath.Join(into, strings.TrimPrefix(name, from))
		require.NoError(t, os.MkdirAll(filepath.Dir(to), 0o700))
		require.NoError(t, os.WriteFile(to, h.content(name, size), 0o600))
		require.NoError(t, os.Truncate(to, size))
	})
	h.analyzed = h.state(into)
	return h
}

func (h *pasteHost) clone() *pasteHost {
	other := *h
	other.root = h.TempDir()
	other.data = filepath.Join(other.root, strings.TrimPrefix(h.data, h.root))
	require.NoError(h, exec.Command("cp", "-a", h.root+"/.", other.root).Run())
	return &other
}

// whileRunning lets the service manager report the server, and has a file of the data directory open.
func (h *pasteHost) whileRunning(test func()) {
	require.NoError(h, os.WriteFile(filepath.Join(h.root, "running"), nil, 0o600))
	defer os.Remove(filepath.Join(h.root, "running"))
	if held, err := os.Create(filepath.Join(h.data, "held")); err == nil { // a step may have renamed the directory
		defer os.Remove(held.Name())
		defer held.Close()
	}
	test()
}

func (h *pasteHost) walk(dir string, visit func(name string, size int64)) {
	require.NoError(h, filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			visit(name, info.Size())
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	}))
}

func (h *pasteHost) content(name string, size int64) []byte {
	if size > maxPastedFile {
		size = analyze.FingerprintBytes
	}
	f, err := os.Open(name)
	require.NoError(h, err)
	defer f.Close()
	b := make([]byte, size)
	_, err = io.ReadFull(f, b)
	require.NoError(h, err)
	return b
}

// hostPath matches the start of every path of a host but /proc and /dev/null.
var hostPath = regexp.MustCompile(`([ =])(/[a-ce-oq-z]|/da|/dev/shm|DATA_DIR)`)

func (h *pasteHost) paste(group []analyze.Command) (string, error) {
	return h.run(recovery.Pasted(group...))
}

func (h *pasteHost) run(text string) (string, error) {
	cmd := exec.Command(h.sh.program)
	cmd.Dir = h.work
	cmd.Env = []string{"PATH=" + h.sh.path, "ROOT=" + h.root}
	if h.node != nil {
		cmd.Env = append(cmd.Env, "POSITION="+mockPosition(h.node))
	}
	cmd.Stdin = strings.NewReader("in_volume() { shift; \"$@\"; }; as_server() { in_volume \"$@\"; }\n" + hostPath.ReplaceAllString(text, "${1}"+h.root+"/${2}") + "\n")
	out, err := cmd.CombinedOutput()
	return text + "\n" + string(out), err
}

func (h *pasteHost) state(dir string) (files []string) {
	h.walk(dir, func(name string, size int64) {
		files = append(files, fmt.Sprint(strings.TrimPrefix(name, dir), size, crc32.ChecksumIEEE(h.content(name, size))))
	})
	return files
}

// assertUnchangedBy returns what the text printed.
func (h *pasteHost) assertUnchangedBy(text, mistake string) string {
	before := h.state(h.root)
	out, _ := h.run(text)
	require.True(h, slices.Equal(before, h.state(h.root)), "%s, %s:\n%s", mistake, h.sh.program, out)
	return strings.TrimPrefix(out, text)
}

func (h *pasteHost) assertRefuses(text, mistake string) {
	require.Contains(h, h.assertUnchangedBy(text, mistake), "STOP: ", "%s, %s:\n%s", mistake, h.sh.program, text)
}

// runServer leaves what the servers of all families would: a later seqno, a later term, and longer logs.
func (h *pasteHost) runServer() {
	metadata := make([]byte, 32)
	binary.LittleEndian.PutUint64(metadata[16:], 1000)
	written := map[string][]byte{"grastate.dat": []byte("seqno:   7777777\nsafe_to_bootstrap: 0\n"), "metadata1": metadata, "metadata2": metadata}
	written["gvwstate.dat"] = []byte("my_uuid: 77777777-0000\n")
	written["9000000000000000-9000000000000001"] = nil
	written["9000000000000002-9000000000000003"] = nil
	h.walk(h.data, func(name string, size int64) {
		require.NoError(h, os.Truncate(name, size+1))
		if content, ok := written[filepath.Base(name)]; ok {
			require.NoError(h, os.WriteFile(name, content, 0o600))
		}
	})
	require.NoError(h, os.MkdirAll(h.data, 0o700))
	for name, content := range written {
		require.NoError(h, os.WriteFile(filepath.Join(h.data, name), content, 0o600))
	}
}

// A copy from exFAT is writable for everybody, and has the files of Finder.
func TestInstalledCopyHasSafeModesAndNoClutter(t *testing.T) {
	for _, sh := range pasteShells(t) {
		for _, kind := range []string{"systemd", "kubernetes"} {
			host := recovery.NewHost("n1", "mariadb", "data-db-1", kind, "")
			h := &pasteHost{T: t, sh: sh, work: t.TempDir(), root: t.TempDir()}
			h.data = filepath.Join(h.root, host.Data)
			setup := exec.Command("sh", "-ec", `mkdir -p "$0" OUT/n1/shop OUT/n1/.Trashes; : >"$0/old"; cd OUT/n1
				touch shop/t.frm shop/._t.frm .DS_Store .Trashes/x; chmod -R 777 .`, h.data)
			setup.Dir = h.work
			require.NoError(t, setup.Run())
			copied := &recovery.Replacement{From: "n1"}
			actions := []recovery.Action{
				{Op: recovery.SetAside, Host: host, Path: host.Data, Replacement: copied},
				{Op: recovery.PlaceTree, Host: host, Path: host.Data, From: "n1", Replacement: copied},
			}
			for _, group := range pastedGroups(lists.Where(recovery.Commands(actions), func(c analyze.Command) bool { return c.Changes })) {
				out, err := h.paste(group)
				require.NoError(t, err, out)
			}
			for _, name := range []string{".", "shop", "shop/t.frm"} {
				info, err := os.Stat(filepath.Join(h.data, name))
				require.NoError(t, err)
				assert.Zero(t, info.Mode()&0o017, "%s on %s", name, kind)
			}
			h.walk(h.data, func(name string, _ int64) { assert.False(t, clutter.Is(name), name) })
		}
	}
}
