package command

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io/fs"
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
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/clutter"
	"github.com/lastwrite/lastwrite/repair"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// TestBlocks checks the width of all steps of every case, and pastes their edits into shells.
func TestBlocks(t *testing.T) {
	shells := pasteShells(t)
	for _, family := range bundledFamilies {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 1) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				var args []argument
				for _, n := range fixtures.Open(t, family, name).Nodes {
					args = append(args, argument{name: n.Name, path: n.Path})
				}
				a := analyseTest(t, args)
				for _, c := range a.result.Clusters {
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
		}
	}
}

// A pasteShell is a shell with the programs that it finds.
type pasteShell struct{ program, path string }

func pasteShells(t *testing.T) []pasteShell {
	stubs := t.TempDir() // the servers' users do not exist here
	require.NoError(t, os.Symlink("/bin/true", filepath.Join(stubs, "chown")))
	require.NoError(t, os.Symlink("/bin/true", filepath.Join(stubs, "systemctl"))) // nor do their services
	require.NoError(t, os.Symlink("/bin/true", filepath.Join(stubs, "snap")))
	usual := stubs + ":" + os.Getenv("PATH")
	if !fixtures.IsFullTier() {
		return []pasteShell{{"sh", usual}}
	}
	busybox, applets := fixtures.Program(t, "busybox"), t.TempDir()
	require.NoError(t, exec.Command(busybox, "--install", "-s", applets).Run())
	return []pasteShell{{"dash", usual}, {"bash", usual}, {filepath.Join(applets, "sh"), stubs + ":" + applets}}
}

func pastePlan(t *testing.T, a *analysis, p *analyze.Plan, shells []pasteShell) {
	work := t.TempDir()
	if recovery.TakesCopies(p) {
		in, err := a.nodeFiles()
		require.NoError(t, err)
		require.NoError(t, repair.Execute(t.Context(), &repair.File{Plan: *p}, in, filepath.Join(work, "OUT"), func(int64) {}, func(string) error { return nil }))
	}
	for _, n := range a.nodes() {
		var edits [][]analyze.Command
		for _, group := range pastedGroups(p.Commands) {
			if c := group[0]; !c.On(n.Name) || c.Work == nil {
				continue
			}
			needsServer := func(c analyze.Command) bool { return c.Work.Reads || c.Work.Server >= analyze.Starts }
			if slices.ContainsFunc(group, needsServer) {
				break
			}
			if b := group[0].Block; b != nil && b.Merges {
				edits = append(edits, group)
			}
		}
		if len(edits) == 0 {
			continue
		}
		site := lists.First(edits[0][0].Work.Sites, func(s analyze.Site) bool { return s.Node == n.Name })
		for _, sh := range shells {
			h := newPasteHost(t, sh, work, n, site)
			for _, group := range edits {
				out, err := h.paste(group)
				require.NoError(t, err, "%s, %s, %s:\n%s", p.ID, n.Name, sh.program, out)
				if testsFiles(group) {
					h.assertRefuses(group, "pasted again")
				}
			}
			if testsFiles(edits[0]) {
				h = newPasteHost(t, sh, work, n, site)
				h.runServer()
				h.assertRefuses(edits[0], "after a run of the server")
			}
		}
	}
}

// testsNodeOnly matches the guards that a run of the server does not falsify.
var testsNodeOnly = regexp.MustCompile(`is-active|snap services|my_uuid`)

func testsFiles(group []analyze.Command) bool {
	return slices.ContainsFunc(group[0].Block.Guards, func(guard string) bool { return !testsNodeOnly.MatchString(guard) })
}

// A pasteHost has the files of a node below a directory that stands for its root.
type pasteHost struct {
	*testing.T
	sh               pasteShell
	work, root, data string
}

// maxPastedFile is the size above which a file keeps only that size.
const maxPastedFile = 256 << 10

func newPasteHost(t *testing.T, sh pasteShell, work string, n *analyze.Node, site analyze.Site) *pasteHost {
	h := &pasteHost{T: t, sh: sh, work: work, root: t.TempDir()}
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
	return h
}

func (h *pasteHost) walk(dir string, visit func(name string, size int64)) {
	require.NoError(h, filepath.Walk(dir, func(name string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			visit(name, info.Size())
		}
		return err
	}))
}

func (h *pasteHost) content(name string, size int64) []byte {
	if size > maxPastedFile {
		return nil
	}
	b, err := os.ReadFile(name)
	require.NoError(h, err)
	return b
}

// hostPath matches the start of every path of a host but /dev.
var hostPath = regexp.MustCompile(`([ =])(/[a-ce-z]|/da|DATA_DIR)`)

func (h *pasteHost) paste(group []analyze.Command) (string, error) {
	block := hostPath.ReplaceAllString(recovery.Pasted(group...), "${1}"+h.root+"/${2}")
	cmd := exec.Command(h.sh.program)
	cmd.Dir = h.work
	cmd.Env = []string{"PATH=" + h.sh.path}
	cmd.Stdin = strings.NewReader("in_volume() { shift; \"$@\"; }\n" + block + "\n")
	out, err := cmd.CombinedOutput()
	return recovery.Pasted(group...) + "\n" + string(out), err
}

func (h *pasteHost) assertRefuses(group []analyze.Command, when string) {
	state := func() (files []string) {
		h.walk(h.root, func(name string, size int64) {
			files = append(files, fmt.Sprint(name, size, crc32.ChecksumIEEE(h.content(name, size))))
		})
		return files
	}
	before := state()
	out, err := h.paste(group)
	require.Error(h, err, "%s, %s:\n%s", when, h.sh.program, out)
	require.Equal(h, before, state(), "%s:\n%s", when, out)
}

// runServer leaves what the servers of all families would: a later seqno, a later term, and longer logs.
func (h *pasteHost) runServer() {
	metadata := make([]byte, 32)
	binary.LittleEndian.PutUint64(metadata[16:], 1000)
	written := map[string][]byte{"grastate.dat": []byte("seqno:   7777777\nsafe_to_bootstrap: 0\n"), "metadata1": metadata, "metadata2": metadata}
	written["9000000000000000-9000000000000001"] = nil
	written["9000000000000002-9000000000000003"] = nil
	h.walk(h.data, func(name string, size int64) {
		require.NoError(h, os.Truncate(name, size+1))
		if content, ok := written[filepath.Base(name)]; ok {
			require.NoError(h, os.WriteFile(name, content, 0o600))
		}
	})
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
			actions := []recovery.Action{{Op: recovery.SetAside, Host: host, Path: host.Data}, {Op: recovery.PlaceTree, Host: host, Path: host.Data, From: "n1"}}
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
