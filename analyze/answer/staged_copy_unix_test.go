//go:build unix

package answer_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// forms are the texts that an operator can type for some commands.
var forms = map[string]func([]analyze.Command) []string{
	"run": func(all []analyze.Command) []string {
		return lists.Map(all, func(c analyze.Command) string { return c.Run })
	},
	"pasted": func(all []analyze.Command) []string {
		return lists.Map(recovery.Blocks(all), func(group []analyze.Command) string { return recovery.Pasted(group...) })
	},
}

// TestFilesAndClonesAreCopiedBeforeAnyRename types all commands of an installation, first on a disk that takes a part of each copy.
func TestFilesAndClonesAreCopiedBeforeAnyRename(t *testing.T) {
	const fillsDisk = `for to; do :; done; [ ! -e "${0%/*}/full" ] || { [ -d "$to" ] || echo part >"$to"; exit 1; }; `
	for form, typed := range forms {
		h := newMockHost(t, map[string]string{"chown": "", "sync": "", "cp": fillsDisk + `PATH=${PATH#*:} exec cp "$@"`, "rsync": fillsDisk + `echo new >"$to/log"`})
		if _, gnu := h.run("cp --version | grep GNU"); !gnu {
			t.Skip("missing prerequisite: GNU coreutils")
		}
		h.must("mkdir -p host/db host/clone OUT/n1 && echo new | tee OUT/n1/a OUT/n1/b && cd host && echo old | tee db/a db/a-wal db/b clone/log")
		host := recovery.NewHost("n1", "wesql", "n1", "", "")
		host.Data = filepath.Join(h.dir, "host/clone")
		in := func(file string) string { return filepath.Join(h.dir, "host", file) }
		files := []recovery.Action{
			do.SetAside{Path: in("db/a-wal")}.On(host),
			do.ReplaceFile{Path: in("db/a"), From: "n1/a"}.On(host), do.ReplaceFile{Path: in("db/b"), From: "n1/b"}.On(host),
		}
		clone := do.Replace(do.Directory{Host: host, Path: in("clone"), Clone: do.Clone{Source: host, SourcePath: in("clone")}})
		lines := typed(slices.Concat(recovery.Commands(files), recovery.Commands(clone)))
		content := func(filter string) []string {
			out, _ := h.run("cd host && grep -r --exclude=calls . . | " + filter + " | LC_ALL=C sort")
			return strings.Fields(out)
		}
		before := content("cat")
		h.must(`touch "${PATH%%:*}/full"`)
		for _, line := range lines {
			out, ok := h.run(line)
			assert.False(t, ok, line)
			assert.Contains(t, out, "STOP: ", line)
		}
		assert.Equal(t, before, content("cat"), form)

		h.must(`rm "${PATH%%:*}/full"`)
		for _, line := range lines {
			h.must(line)
		}
		assert.Equal(t, []string{"./clone/log:new", "./db/a:new", "./db/b:new"}, content("grep -v before-recovery"), form)
		assert.Len(t, content("grep before-recovery.*:old"), len(before), form)
	}
}

// TestAFailedCopyChangesNothing types all commands for a node with two directories, first on a full disk.
func TestAFailedCopyChangesNothing(t *testing.T) {
	for form, typed := range forms {
		for _, place := range []string{"directory", "mount point"} {
			t.Run(form+" "+place, func(t *testing.T) {
				h := newMockHost(t, map[string]string{"chown": "", "sync": "", "cp": `[ ! -e full ] || exit 1; PATH=${PATH#*:} exec cp "$@"`})
				if _, gnu := h.run("cp --version | grep GNU"); !gnu {
					t.Skip("missing prerequisite: GNU coreutils")
				}
				h.must("mkdir -p host/data/db host/log OUT/n1/data/db OUT/n1/log && touch full host/data/db/old host/data/ca.key host/log/old OUT/n1/data/db/new OUT/n1/log/new")
				host := recovery.NewHost("n1", "mariadb", "n1", "", "")
				host.Data = filepath.Join(h.dir, "host/data")
				if place == "mount point" {
					host.Mount = host.Data
				}
				log := filepath.Join(h.dir, "host/log")
				lines := typed(recovery.Commands(do.Replace(
					do.Directory{Host: host, Path: host.Data, From: "n1/data", Keys: []string{"ca.key"}}, do.Directory{Host: host, Path: log, From: "n1/log"},
				)))
				files := func(filter string) []string {
					out, _ := h.run("cd host && find . -mindepth 2 " + filter + " | LC_ALL=C sort")
					return strings.Fields(out)
				}
				before := files("")
				for _, line := range lines {
					out, ok := h.run(line)
					assert.False(t, ok, line)
					assert.NotEmpty(t, out, line)
				}
				assert.Equal(t, before, files(""))

				h.must("rm full")
				for _, line := range lines {
					h.must(line)
				}
				assert.Equal(t, []string{"./data/ca.key", "./data/db/new", "./log/new"}, files("-type f ! -path '*.before-recovery*'"))
				assert.Len(t, files("-name old"), 2)
			})
		}
	}
}

// A node that would lead alone loses its directory before the others start, and gets the new one afterwards.
func TestAnEarlyRenameStaysEarly(t *testing.T) {
	first, second := do.ReplaceInParts(do.Directory{Path: "/db", From: "n1"})
	got := commandLines("wesql", "n1", first[0], recovery.Action{Op: recovery.Start}, second[0])
	assert.Regexp(t, `^.*cp -aT .*\n.*mv -T "\$d" .*\nsystemctl start mysqld\n.*mv -T "\$d".recovery-staged "\$d" .*$`, strings.Join(got, "\n"))
}

// TestTheGroupKeepsItsAccess: in Bitnami's image the directory belongs to root, and the server has only its group.
func TestTheGroupKeepsItsAccess(t *testing.T) {
	for name, ops := range map[string][]recovery.Op{
		"renewed": {recovery.Renew}, "emptied": {recovery.SetAside, recovery.Empty}, "replaced": nil,
	} {
		h := newMockHost(t, map[string]string{"chown": "", "sync": "", "mountpoint": "exit 1"})
		if _, gnu := h.run("cp --version | grep GNU"); !gnu || name == "replaced" && os.Getuid() != 0 {
			continue
		}
		h.must("mkdir -p OUT/n1 && mkdir -m 775 data")
		host := recovery.NewHost("n1", "mariadb", "volumes/db/_data", "", "")
		host.Data = filepath.Join(h.dir, "data")
		actions := lists.Map(ops, func(op recovery.Op) recovery.Action {
			return recovery.Action{Op: op, Host: host, Path: host.Data, From: "n1"}
		})
		if name == "replaced" {
			actions = do.Replace(do.Directory{Host: host, Path: host.Data, From: "n1"})
		}
		for _, c := range recovery.Commands(actions) {
			h.must(c.Run)
		}
		out, _ := h.run("ls -ld data")
		assert.Regexp(t, "^drwxrwx", out, name)
	}
}
