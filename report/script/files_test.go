//go:build unix

package script

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// TestFilesComeBack runs commands on a data directory as the script does, and undoes
// them. Each has the word for what it does and its files before a colon. They are
// worded as package recovery words them.
func TestFilesComeBack(t *testing.T) {
	fixtures.Linux(t)
	programs := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(programs, "sync"), []byte("#!/bin/sh\n"), 0o700))
	t.Setenv("PATH", programs+":"+os.Getenv("PATH"))

	const empties = `moves .: d=$(mktemp -d -p %s .before-recovery-XXXX) && find . -mindepth 1 -maxdepth 1 ! -name '.before-recovery*' ! -name lost+found -exec mv -t "$d" {} +`
	const stage = "edits shop.recovery-staged: mkdir shop.recovery-staged && echo 2 > shop.recovery-staged/table"
	inside := strings.ReplaceAll(empties, "%s", ".")
	spared := strings.ReplaceAll(strings.ReplaceAll(empties, "%s", "lost+found"), ": ", ": mkdir -p lost+found && ")
	for name, commands := range map[string][]string{
		"a file is edited twice":                {"edits state: sed -i.before-recovery-1 s/1/2/ state", "edits state: sed -i.before-recovery-2 s/2/3/ state"},
		"a file is made":                        {"edits new: echo 1 > new"},
		"a file is set aside":                   {"moves state: mv -T state state.before-recovery"},
		"a file gets another name":              {"moves state other: mv state other"},
		"a directory is renewed, and filled":    {"moves shop: mv -T shop shop.before-recovery && mkdir shop", "edits shop: echo 1 > shop/a", "edits shop/a: echo 2 > shop/a"},
		"a file in a directory that goes later": {"edits shop/table: echo 1 > shop/table", "moves shop: mv -T shop shop.before-recovery"},
		"a staged directory is switched":        {stage, "moves shop: mv -T shop shop.before-recovery && mv -T shop.recovery-staged shop"},
		"a staged directory is installed later": {stage, "moves shop: mv -T shop shop.before-recovery", "edits shop: mv -T shop.recovery-staged shop"},
		"a mount point is emptied":              {inside},
		"a mount point is emptied, and filled":  {inside, "edits .: mkdir shop && echo 1 > shop/table && echo 1 > more", "edits state: echo 2 > state"},
		"where a transfer spares a directory":   {spared, "edits .: mkdir shop && echo 1 > shop/table"},
		"the old files have hard links":         {spared + ` && cp -al lost+found "${d##*.}-sst_in_progress"`},
		"a mount point is emptied twice":        {spared, "edits .: echo 1 > state", spared},
	} {
		for _, shell := range fixtures.Shells() {
			t.Run(name+" "+shell, func(t *testing.T) {
				words := strings.Fields(shell)
				if _, err := exec.LookPath(words[0]); err != nil {
					t.Skip(err)
				}
				data := filepath.Join(t.TempDir(), "data")
				require.NoError(t, os.MkdirAll(filepath.Join(data, "shop"), 0o700))
				for _, file := range []string{"state", "shop/table", ".hidden"} {
					require.NoError(t, os.WriteFile(filepath.Join(data, file), []byte("1 "+file+"\n"), 0o600))
				}
				before := content(t, data)
				run := func(text string) error {
					cmd := exec.Command(words[0], append(words[1:len(words):len(words)], "-c", "cd "+data+"\nstate=../state started=no volume=\n"+
						"say() { printf '%s\\n' \"$@\"; }; stop() { say \"$2\"; exit \"$1\"; }; analyzed=\n"+
						selectLines(source("files")+source("backups"), features{"edits": true, "directories": true})+text)...)
					out, err := cmd.CombinedOutput()
					if err != nil {
						t.Logf("%s", out)
					}
					return err
				}
				for i, c := range commands {
					work, command, _ := strings.Cut(c, ": ")
					how, paths, _ := strings.Cut(work, " ")
					paths = data + "/" + strings.ReplaceAll(paths, " ", " "+data+"/")
					require.NoError(t, run("run=$state/"+string(rune('1'+i))+"\nback_up "+how+" "+strings.ReplaceAll(paths, "/.", "")+"\n("+command+") || exit 1\nrecord_result"))
				}
				assert.NotEqual(t, before, content(t, data))
				require.NoError(t, run("undoable && put_back"))
				assert.Equal(t, before, content(t, data))

				require.NoError(t, run("run=$state/1\nback_up edits "+data+"/state && record_result"))
				require.NoError(t, os.WriteFile(filepath.Join(data, "state"), []byte("by a server"), 0o600))
				assert.Error(t, run("undoable"))
			})
		}
	}
}

// MariaDB moves the content of each folder into a new one with an encoded name.
func TestCleanupReportsWhatItDeletes(t *testing.T) {
	fixtures.Linux(t)
	const scenario = `say() { printf '%s\n' "$@"; }; state=state
mkdir -p state/1 d/lost+found/.before-recovery-abcdef d/before-recovery-abcdef-sst_in_progress d/moved.before-recovery d/old.before-recovery
ls -d d/*/.before* d/*before* | with_inodes >state/1/1.originals
mkdir d/lost@002bfound d/before@002drecovery@002dabcdef@002dsst_in_progress
mv d/lost+found/.before* d/lost@002bfound && rmdir d/lost+found d/before-*
mv d/moved.before-recovery d/elsewhere
mv d/old.before-recovery d/old.before-recovery-1700000000
delete_originals`

	cmd := exec.CommandContext(t.Context(), "sh", "-c", selectLines(source("backups")+source("cleanup"), features{})+scenario)
	cmd.Dir = t.TempDir()
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)

	left, _ := filepath.Glob(filepath.Join(cmd.Dir, "d/*"))
	assert.Equal(t, []string{filepath.Join(cmd.Dir, "d/elsewhere")}, left)
	assert.Equal(t, 3, strings.Count(string(out), "Deleted "))
	assert.Contains(t, string(out), "not deleted: d/moved.before-recovery")
}

// content is that of all files, by their names, and of directories.
func content(t *testing.T, dir string) map[string]string {
	t.Helper()
	out := map[string]string{}
	require.NoError(t, filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			out[name] = "directory"
			return err
		}
		text, err := os.ReadFile(name)
		out[name] = string(text)
		return err
	}))
	return out
}
